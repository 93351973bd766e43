minor_changes:
  - node_network - A bridge takes ``hwaddress``.
  - pve_validate - It names the counterparts of more variables of lae.proxmox.
bugfixes:
  - pve_validate - An even number of monitors is a warning. So is a bridge or port that the inventory does not list, under ``merged``.
  - node_network - Under ``merged``, an interface can build on a bridge, bond or VLAN of the node that ``config`` does not list.
  - pve_validate - It no longer proposes an unrelated variable for an unknown one.
  - pve_validate - It refuses the entries of ``pve_certificate_domains`` that Proxmox VE refuses, such as a wildcard domain.
  - pve_gather - OSDs that ``pve_ceph_osds`` cannot describe, such as those on partitions or behind multipath, are left out with a note.
  - pve_gather - S3 users and buckets with settings that the collection lacks, such as a suspension or object lock, are left out with a note.
  - ceph_osd - A DB disk that is too small for the default sizes is refused before any OSD is created.
  - pve_certificate - A change of ``pve_certificate_account`` orders a new certificate.
  - certificate - It replaces a staging certificate of Let's Encrypt if the node has a production account.
  - node_settings - It takes the name of a node away from an address in ``/etc/hosts`` that the node no longer has.

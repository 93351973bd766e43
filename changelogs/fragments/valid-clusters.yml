minor_changes:
  - node_network - A bridge takes ``hwaddress``.
  - pve_validate - It names the counterparts of more variables of lae.proxmox.
bugfixes:
  - pve_validate - An even number of monitors is a warning. So is a bridge or port that the inventory does not list, under ``merged``.
  - pve_validate - It refuses the entries of ``pve_certificate_domains`` that Proxmox VE refuses, such as a wildcard domain.
  - pve_gather - OSDs on partitions or behind multipath are left out with a note, and no longer gathered as whole disks.
  - ceph_osd - A DB disk that is too small for the default sizes is refused before any OSD is created.
  - pve_certificate - A change of ``pve_certificate_account`` orders a new certificate.
  - node_settings - It takes the name of a node away from an address in ``/etc/hosts`` that the node no longer has.

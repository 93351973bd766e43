---
breaking_changes:
  - install.yml - a machine on a tagged-only port can be installed, because the installer itself uses the tag of ``network.vlan``
    in ``pve_install_answer``. If your DHCP server is in the untagged network, set ``pve_install_dhcp_vlan`` to ``0``.
  - install.yml - no machine is erased that Ansible could not log in to, or whose network ``site.yml`` would refuse. Set
    ``ansible_user`` to ``root``, and add the interface or correct the VLAN tag that the error names.
minor_changes:
  - install.yml - says every two minutes what it has last seen of each machine, and what is still missing. So do the waits for a
    login in other playbooks.
  - install.yml - ``filter`` and ``filter-match`` select the members of the installer's bond.
  - install.yml - ``pve_install_address`` can be an IPv6 address with the image of Proxmox VE 9.3.
bugfixes:
  - Disks - a SATA disk behind a SAS controller loses its ``ata-`` name with Proxmox VE 9.3. OSDs, storages and the preflight find
    it by model and serial number, ``new.yml`` and ``gather.yml`` choose its ``wwn-`` name, and the preflight and ``upgrade.yml``
    name the entries to change.
  - install.yml - the installer finds such a disk with and without the udev rules of ``multipath-tools``.
  - install.yml - a comment of an SSH key that is not ASCII no longer keeps an installer before 9.3 from reporting.
  - install.yml - an installation that cannot succeed fails at once instead of at its timeout. This covers options that the
    installer does not know, a missing NIC, btrfs on several disks before 9.3, a report without a host key, and a denied login.
  - install.yml - ``subscription-key``, ``bond`` and ``vlan`` are checked for the product and the installer of each image.

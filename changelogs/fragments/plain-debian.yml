---
minor_changes:
  - >-
    The preflight checks report a CD or DVD that is still a package source (``apt_cdrom``), and a ``grub-pc`` whose boot disk is
    not set or is missing (``grub_devices``). An installation or upgrade that would fail because of this GRUB setting stops
    before it changes any package.
bugfixes:
  - >-
    On plain Debian and on backup servers, a new bridge or bond gets the MAC address of its first port instead of a generated one.
  - >-
    ``inet6 auto`` in ``/etc/network/interfaces``, and ``method6: auto``, work before Proxmox's packages are installed.
    A bridge that gets ``method6: auto`` in addition to IPv4 accepts router advertisements.

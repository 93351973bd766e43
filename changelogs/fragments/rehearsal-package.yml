minor_changes:
  - rehearsal - you no longer need a clone. ``pip install 'git+URL#subdirectory=rehearsal'`` installs the commands ``pve-rehearse`` and
    ``pve-rack``, and the rehearsal uses the installed collection. ``make rehearse``, ``tools/rehearse`` and ``python3 -m rack``
    work as before.
  - rehearsal - a VLAN-aware bridge needs QEMU only if an interface, a guest or an SDN zone uses a VLAN. Otherwise, the twin has
    containers with a plain bridge, and the summary says so. Select the backend ``metal`` to keep the bridge VLAN-aware.
bugfixes:
  - documentation - the page about the stand-in for Proxmox is part of the collection's archive, where links to it were dead.
  - rehearsal - on a twin of Proxmox VE 8, the HA service of a node ended as soon as it had a running HA guest.

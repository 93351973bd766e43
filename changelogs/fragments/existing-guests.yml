---
minor_changes:
  - "pve_guest, vm, container - ``state: absent`` removes one guest, together with ``pve_guest_remove`` or ``allow_remove``."
  - vm, container - add the options ``create_only``, ``adapt`` and ``unique_name``, and the result ``created``.
bugfixes:
  - >-
    pve_guest - built-in defaults and the implied preset ``linux`` no longer change or start existing guests. To go on enforcing
    them, set ``running: true``, ``onboot: true``, ``memory: 2G`` or ``bridge: vmbr0`` in ``pve_guest_defaults``, and
    ``preset: linux`` in the entry of a guest.
  - pve_guest - ``iso`` and ``image`` no longer replace a disk or an address.
  - pve_guest - ``disk`` grows the boot disk of a VM without ``scsi0``.
  - pve_guest - clones keep the bridge, interface name and disk options of their source, and ignore ``image``.
  - pve_guest - ``address`` and ``ssh_keys`` in an entry also apply to a VM with a cloud-init drive and no ``image``.
  - pve_guest - remove the old VLAN tag and gateway when a guest moves to an untagged network or to DHCP.
  - >-
    pve_guest - ``networks``, ``ipconfig`` and ``rootfs`` no longer discard ``address``, ``vlan`` and ``disk``. For a guest
    without a first interface, set ``net0: null``.
  - pve_guest - with ``vlan_octet``, a changed address is refused instead of creating a second guest of the same name.
  - pve_guest - convert and clone a template only after its packages are installed.
  - pve_guest - the state ``deleted`` no longer creates templates with packages and their clones.
  - "pve_guest - ``template: 'false'`` no longer stops a guest. A mistyped boolean or ``discard`` is an error."
  - vm, container - ``merged`` keeps omitted keys of ``features``, ``agent`` and ``startup``. Use null to remove a key.
  - vm, container - ``replaced`` and ``overridden`` no longer reset ``protection``, or the options of clones and imported VMs.
  - vm, container - null removes a device or one of its keys from every guest of a run, not only from the first that changes.
  - vm - refuse a CD drive in the slot of a disk, and keep the ``format`` of disks.
  - vm - accept VMs with a physical disk or no EFI disk.
  - guest_migrate - refuse an empty ``all_of`` or ``storage``.

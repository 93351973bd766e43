---
minor_changes:
  - >-
    pve_guest - ``state: absent`` removes a single guest that is also in ``pve_guest_remove``.
  - >-
    vm, container - add ``move_volumes`` and more settings, such as ``args``, ``virtiofs``, ``env`` and ``lxc``, which no state
    resets. They warn if cloud-init will regenerate host keys.
  - >-
    pve_guest - adds snippets, OCI images, ``locale``, ``address6`` and shared IPv6 addresses.
  - >-
    guest_firewall - manages the firewall of guests, also as ``firewall`` in ``pve_guests``.
breaking_changes:
  - >-
    pve_guest - built-in defaults no longer change or start existing guests. To enforce them, set ``running: true``, ``onboot:
    true``, ``memory: 2G`` or ``bridge: vmbr0`` in ``pve_guest_defaults``, and ``preset: linux`` in a guest's entry.
  - >-
    pve_guest - ``networks``, ``ipconfig`` and ``rootfs`` no longer discard ``address``, ``vlan`` and ``disk``. For a guest
    without a first interface, set ``net0: null``.
  - >-
    vm, container - ``merged`` keeps omitted keys of ``features``, ``agent`` and ``startup``. Use null to remove a key.
    ``replaced`` and ``overridden`` no longer reset ``protection`` or ``bios``.
bugfixes:
  - >-
    pve_firewall - an enabled firewall is valid as it is gathered. Rules that Proxmox VE ignores no longer block other changes
    or count as a way in, and ``merged`` keeps them in security groups. The port ``0``, which Proxmox VE drops, is refused.
  - >-
    vm, container - what Proxmox VE has accepted no longer blocks other changes, edits keep unknown keys, and a slot can change
    to another sort of device. Gathering names what it leaves out.
  - >-
    pve_guest - ``iso`` and ``image`` no longer replace a disk or an address, and clones keep the settings of their source. With
    ``vlan_octet``, a changed address is refused instead of creating a second guest.

---
major_changes:
  - >-
    pve_guest - manages VMs and containers, with images, templates, clones, imports from VMware, packages, shared addresses
    and NetBox. Modules migrate guests and manage snapshots, and the inventory plugin ``guests`` makes them hosts.
breaking_changes:
  - >-
    pve_guest - built-in defaults no longer change or start existing guests. To enforce them, set ``running: true``,
    ``onboot: true``, ``memory: 2G`` or ``bridge: vmbr0`` in ``pve_guest_defaults``, and ``preset: linux`` in a guest's
    entry.
  - >-
    pve_guest - ``networks``, ``ipconfig`` and ``rootfs`` no longer discard ``address``, ``vlan`` and ``disk``. For a guest
    without a first interface, set ``net0: null``.
  - >-
    vm, container - ``merged`` keeps omitted keys of ``features``, ``agent`` and ``startup``. Use null to remove a key.
minor_changes:
  - >-
    pve_guest - ``state: absent`` removes a single guest that is also in ``pve_guest_remove``.
  - >-
    vm, container - add the remaining settings, such as ``args``, ``virtiofs``, ``env`` and ``lxc``, which no state resets, and
    ``move_volumes``. They warn if cloud-init will regenerate host keys.
  - >-
    pve_guest - adds snippets, OCI images, ``locale``, ``address6`` and shared IPv6 addresses.
  - >-
    guest_firewall - manages the firewall of guests, also as ``firewall`` in ``pve_guests``. Pairs get what VRRP and the IP
    filter need.
bugfixes:
  - >-
    pve_firewall - an enabled firewall is valid as it is gathered. Rules that Proxmox VE ignores no longer block other changes
    or count as a way in, and ``merged`` keeps them in security groups. The port ``0``, which Proxmox VE drops, is refused.
  - >-
    vm, container - what Proxmox VE has accepted no longer blocks other changes, edits keep unknown keys, and a slot can change
    to another sort of device. Gathering names what it leaves out.
  - >-
    pve_guest - ``iso`` and ``image`` no longer replace a disk or an address, clones keep the settings of their source, and
    ``replaced`` and ``overridden`` keep ``protection``. With ``vlan_octet``, a changed address no longer creates a second
    guest.

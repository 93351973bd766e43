---
bugfixes:
  - >-
    node_network - refuses to take the uplink or a VLAN from a running guest because an option is omitted. List the option, or set
    it to ``[]`` or ``false``. The plan names the guests that a change disconnects, so approve such a plan again.
  - >-
    node_network - adds ``bridge_vids: 2-4094`` to a VLAN-aware bridge that lacks the line, and so passes no VLANs. Earlier releases
    have gathered this value for such a bridge. Remove it from the inventory if the bridge should stay as it is.
  - >-
    node_network - adds a listed ``bond_miimon: 100`` to a bond that lacks the line, and so does not notice a failed link. Earlier
    releases have gathered this value for such a bond. Remove it from the inventory if the bond uses ARP monitoring.

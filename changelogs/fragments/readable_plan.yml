---
minor_changes:
  - The plan shows a change of the network with one line for each interface, and says which of them carry corosync, Ceph or the
    controller's connection. What several hosts have in common appears once. A new VLAN or a comment is no longer marked with
    ``!``.
  - The plan sums up every new object, and the packages of a new guest. A guest's line has its bridges and VLANs, and that of its
    removal has the volumes that it loses.
  - The plan no longer marks a prune or sync job on an empty datastore with ``!``, nor the removal of a job, an HA object or the
    definition of a storage without an encryption key.
  - A run prints its changes in the words of the plan, with the name of a guest and the node of a new one. The verdict is the last
    line of ``plan.yml``.
  - The preview of ``upgrade.yml`` gives the reasons for each reboot, and shows what happens to the guests. It names the guests
    that are in the way on all nodes, each once, with the value for ``pve_upgrade_guests`` that lets them be interrupted.
bugfixes:
  - An approved change of one interface no longer covers the same change of another interface. This needs a plan of this release.
  - The plan's advice for removing a guest names ``pve_guests`` unless the inventory declares its guests in another list, and no
    longer asks to overwrite ``pve_guest_remove`` or ``pve_untracked``.
  - Removing the interface to which Ansible is connected is also refused if Ansible uses ``sudo``.

---
minor_changes:
  - Runs that write resources take turns. The second run names the first, waits, and checks its approved plan again.
  - pve_guest - ``pve_guest_limit`` limits a plan or a run to guests, by name, VMID or tag.
  - plan - a change that interrupts is shown in full, and a new guest is shown with its node, size, storages and addresses.

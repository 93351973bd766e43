---
minor_changes:
  - Concurrent runs that configure resources take turns. The second run shows who started the first, waits for its turn, and then
    checks its approved plan again.
  - pve_guest - ``pve_guest_limit`` limits a plan or a run to the guests that you select by name, VMID or tag.
  - plan - a disruptive change is shown in full, and a new guest is shown with its node, size, storages and addresses.

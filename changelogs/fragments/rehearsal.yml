---
major_changes:
  - In a clone, ``make rehearse`` runs your unchanged inventory, or a change to it, on a virtual twin that cannot reach your machines.
    It is also a Molecule scenario for your CI. See ``docs/rehearsal.md``.

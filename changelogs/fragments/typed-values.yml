---
minor_changes:
  - Sizes, lists, choices, netmasks, MAC addresses and SSH keys accept more forms, such as ``memory=2 GiB``. See docs/values.md.
  - The validation reads what hosts share only once, and its time grows linearly with users and ACLs.
  - validate_inventory - new options ``fail`` and ``partial``.
bugfixes:
  - The playbook of a single phase validates the variables that are set.
  - The validation refuses numbers with a leading zero, which YAML reads as octal, and repeated keys, which it drops.
  - The validation refuses circles of clones and impossible VLAN ranges, and warns of guests with at most 64 MiB of memory.
  - vm - a text with several SSH keys no longer changes the VM in every run, and a comma in a comment no longer splits a key.

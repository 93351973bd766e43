---
bugfixes:
  - Inventories and playbooks for the first release work again. docs/deprecated.md lists the old names and their successors.

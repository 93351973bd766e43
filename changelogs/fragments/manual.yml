---
minor_changes:
  - >-
    Modules that are only parts of the playbooks are marked as internal in their documentation, and left out of the README. They keep
    working.
  - >-
    The manual lists the supported releases, and compares the collection with three other tools.

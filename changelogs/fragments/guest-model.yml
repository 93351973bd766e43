---
bugfixes:
  - >-
    Migrations, drains, the recovery of a node and the checks of firewalls and SDN find the storage of a disk that is written as
    ``file=STORAGE:VOLUME``.
  - vm - ``before`` and ``after`` keep the ``format`` of a disk that the item does not list.

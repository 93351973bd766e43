---
major_changes:
  - >-
    ``shutdown.yml`` turns a whole cluster off in the order of HA, guests, Ceph and nodes. ``startup.yml`` turns it on again,
    through the BMCs where there are some, and starts exactly the guests that ran before.

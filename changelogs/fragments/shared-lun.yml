---
bugfixes:
  - Validation and the preflight check ``disk_unique`` refuse a LUN that two hosts claim for local storage, OSDs or datastores.

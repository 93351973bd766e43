---
bugfixes:
  - Validation and the preflight check ``disk_unique`` refuse a LUN that two hosts claim for local storage, OSDs or datastores.
  - pve_storage, node_storage - a node no longer joins a local storage that another node has on the same LUN.

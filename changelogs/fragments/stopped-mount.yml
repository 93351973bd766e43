---
bugfixes:
  - >-
    node_storage, pbs_disk - the stopped mount unit of a listed file system is started, unless the mount would hide files.
    It ended ``site.yml`` before users and guests.

bugfixes:
  - pve_ceph - a machine without Proxmox VE stops the run before anything changes. ``ceph.yml`` gave it a repository whose key
    was missing, which made ``apt update`` fail.

---
minor_changes:
  - vm, container - without ``full``, a clone of a template is a full clone if its storage does not support linked clones. Such a
    clone used to fail.
bugfixes:
  - >-
    guest_migrate, node_maintenance - refuse before the first guest stops if Proxmox cannot migrate a volume, because of its
    snapshots, its linked clones or the type of the target storage. The error of a failed migration includes its cause.
  - >-
    vm, container, guest_restore, replication_job - refuse operations that a storage does not support before making any change,
    even in check mode. Examples are the removal of a template with linked clones, a volume that cannot be replicated, and an
    unlimited volume on LVM.
  - vm, container - a volume whose size was rounded up by its storage no longer makes every run fail.
  - container - round new sizes up to whole MiB, and remove linked clones on ZFS before their template.

---
bugfixes:
  - >-
    vm, container, guest_restore - refuse to remove or replace a guest if another guest uses one of its volumes, because Proxmox
    would delete that volume. The check does not run with ``api_host``.

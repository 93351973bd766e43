bugfixes:
  - all modules that use the API - a change could fail with a lost connection if it came five seconds after the call before it, just
    as Proxmox VE closed the idle connection.

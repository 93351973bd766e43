minor_changes:
  - Hosts with arm64 and Debian 13 are accepted, and new ARM VMs get a CPU type and firmware that suit them. This follows Proxmox's source,
    and has not run on such a machine.

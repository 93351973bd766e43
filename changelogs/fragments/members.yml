minor_changes:
  - vm, container - The new option ``pool`` puts a guest into a resource pool, which the same run may create. It also works in
    ``pve_guests`` and ``pve_guest_defaults``.
  - pool - The plan marks a change that takes a member out of a pool. The plan and the run name the backup jobs and permissions
    that the member loses.
bugfixes:
  - pool, user, backup_job, ha_rule, firewall_ipset, hardware_mapping - With the state ``merged``, the members of a pool or IP set,
    the groups of a user, the guests of a backup job or HA rule, and the nodes of a mapping keep what somebody else has added. A
    member that an earlier run has listed is still removed when you delete it from the list. To remove all unlisted members, use
    ``replaced``.

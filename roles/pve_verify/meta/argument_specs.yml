---
argument_specs:
  main:
    short_description: Verify that a cluster is healthy
    description:
      - Reads all nodes without changing them and reports every problem at once.
    options:
      pve_verify_cluster_name:
        type: str
        description: Expected name of the cluster, empty for standalone nodes. Defaults to C(pve_cluster_name).
      pve_verify_members:
        type: list
        elements: str
        description: Inventory names of the nodes that must be online. Defaults to the hosts of the play.
      pve_verify_services:
        type: list
        elements: str
        default:
          - pve-cluster
          - pvedaemon
          - pveproxy
          - pvestatd
          - pvescheduler
          - pve-firewall
          - pve-ha-crm
          - pve-ha-lrm
        description: >-
          Systemd units that must be active. In a cluster, C(corosync) is added. C(pve-firewall), C(pve-ha-crm) and
          C(pve-ha-lrm) may be disabled.
      pve_verify_ceph_mons:
        type: list
        elements: str
        description: >-
          Inventory names of the hosts that run a Ceph monitor. An empty list skips the Ceph checks. Defaults to
          C(pve_ceph_mons).
      pve_verify_ha_guests:
        type: list
        elements: str
        description: Guests that HA must manage, such as C(vm:110). Defaults to the guests in C(pve_ha_guests).
      pve_verify_known:
        type: dict
        default: {}
        version_added: 0.4.0
        description: >-
          Problems that the verification, the health monitor and the report accept, each with a reason. Each key is the ID of a
          problem, such as V(inactive/nas). V(*) is a wildcard after the first slash.
      pve_verify_checks:
        type: list
        elements: dict
        default: []
        description: Your own checks, as JMESPath queries on the JSON report from the C(pve_report) role.
        options:
          name:
            type: str
            required: true
            description: Name of the check.
          query:
            type: str
            required: true
            description: JMESPath expression.
          expect:
            type: raw
            default: true
            description: Expected result of the query.
          message:
            type: str
            description: Message to show if the result differs.
      pve_verify_backup_max_age:
        type: str
        description: >-
          Fail if a guest in a backup job has no intact backup younger than this, such as V(2d), or has a mount point on which
          C(backup) is not set. C(site.yml) skips this check, because new guests have no backups yet.
      pve_verify_drill_max_age:
        type: str
        description: >-
          Fail if a guest in a backup job has no successful drill younger than this, such as V(5w), or if its last drill has
          failed. C(site.yml) skips this check.
      pve_verify_notifications:
        type: bool
        default: false
        version_added: 0.3.0
        description: >-
          Have each node and backup server send a test message to all targets in use, and fail if one does not accept it.
          C(site.yml) skips this check.

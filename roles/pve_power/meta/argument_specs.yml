---
argument_specs:
  main:
    version_added: 0.2.0
    short_description: Shut a whole cluster down, and start it again
    description:
      - Stops HA, the guests, Ceph and the nodes in this order. With C(tasks_from=startup), it starts them again.
      - Run it on all nodes at once, as C(playbooks/shutdown.yml) and C(playbooks/startup.yml) do.
    options:
      pve_power_confirm:  # generated
        type: str
        description: Name of the cluster, or of a standalone node. A shutdown requires it, except in check mode. Playbooks
          only take it as an extra variable.
      pve_power_force:  # generated
        type: list
        elements: int
        default: []
        description: VMIDs of guests that may be stopped forcibly if they are paused or do not shut down in time. They lose
          unsaved data.
      pve_power_skip:  # generated
        type: list
        elements: int
        default: []
        description: VMIDs of guests to leave stopped at startup, even though they were running before the shutdown.
      pve_power_others:
        type: list
        elements: str
        default: []
        description: Other inventory hosts, such as backup servers, to power off after the nodes and to power on before them.
      pve_power_offline:
        type: list
        elements: str
        default: []
        description: >-
          Hosts that are already powered off and should stay off, such as a broken node. Only as an extra variable, it also
          lets C(recover.yml) go on although the BMC of such a node fails.
      pve_power_bmc:
        type: dict
        description: BMC of the machine. By default, the BMC at C(pve_install_bmc_address), if any.
        options:
          address:
            type: str
            required: true
            description: Host name or IP address, optionally with a port.
          protocol:
            type: str
            choices: [redfish, ipmi]
            description: Protocol of the BMC. The default is V(redfish).
          username:
            type: str
            required: true
            description: User name.
          password:
            type: str
            required: true
            no_log: true
            description: Password.
          validate_certs:
            type: bool
            description: Whether to validate the certificate of the BMC. Validation is enabled by default.
          ca_path:
            type: path
            description: File on the controller with the CA certificates to trust, instead of the system's trust store.
          serial:
            type: str
            description: Serial number or Dell service tag of the machine. Required if the BMC manages several machines.
      pve_power_ceph_accept:
        type: list
        elements: str
        default: "{{ pve_ceph_health_accept | default([]) }}"
        description: Ceph health checks to ignore, such as V(POOL_NO_REDUNDANCY).
      pve_power_timeout:
        type: int
        default: 900
        description: >-
          Timeout in seconds for each wait, such as for a machine to boot or power off, for Ceph, or for a guest to start.

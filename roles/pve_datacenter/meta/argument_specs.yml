---
argument_specs:
  main:
    short_description: Configure datacenter options, metric servers, notifications and replication
    description:
      - Node options apply to each host, everything else to the whole cluster.
      - The role only manages the settings that you define.
    options:
      pve_datacenter_state:
        type: str
        choices: [merged, replaced, overridden]
        default: merged
        description: >-
          How the lists are applied. V(merged) adds and updates items. V(replaced) also resets omitted options to their
          defaults, and V(overridden) also removes unlisted items.
      pve_datacenter_options:
        type: dict
        description: Datacenter options, in the same format as the C(config) option of the M(baremetal.proxmox.datacenter_options)
          module.
      pve_datacenter_node_options:
        type: dict
        description: Node options, in the same format as the C(config) option of the M(baremetal.proxmox.node_options) module.
      pve_datacenter_metric_servers:
        type: list
        elements: dict
        description: Metric servers, in the same format as the C(config) option of the M(baremetal.proxmox.metric_server)
          module.
      pve_datacenter_notification_targets:
        type: list
        elements: dict
        description: Notification targets, in the same format as the C(config) option of
          the M(baremetal.proxmox.notification_target) module.
      pve_datacenter_notification_matchers:
        type: list
        elements: dict
        description: Notification matchers, in the same format as the C(config) option of
          the M(baremetal.proxmox.notification_matcher) module.
      pve_datacenter_replication_jobs:
        type: list
        elements: dict
        description: Replication jobs, in the same format as the C(config) option of the M(baremetal.proxmox.replication_job)
          module.
      pve_datacenter_node_dns:
        type: dict
        description: DNS resolvers, in the same format as the C(config) option of the M(baremetal.proxmox.node_dns) module.

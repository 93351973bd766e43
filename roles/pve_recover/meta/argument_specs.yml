---
argument_specs:
  main:
    version_added: 0.6.0
    short_description: Recover from the loss of a node
    description:
      - Brings back the guests of nodes that are off, and removes those nodes on request.
      - C(playbooks/recover.yml) also takes back a node with a new boot disk.
    options:
      pve_recover_node:
        type: list
        elements: str
        default: []
        description: >-
          The lost node, or several.
      pve_recover_confirm:
        type: list
        elements: str
        default: []
        description: >-
          The same nodes again, as an extra variable. Without this, nothing is changed.
      pve_recover_guests:  # generated
        type: list
        elements: str
        default: []
        description: VMIDs or names of the only guests to bring back. By default, all. A listed guest also goes on if it
          loses a volume, if a newer copy is out of reach, if its disks may have changed places since the backup, if its
          backup may not fit on a thin storage, or if its node lacks a snippet or free memory.
      pve_recover_exclude:  # generated
        type: list
        elements: str
        default: []
        description: VMIDs or names of guests that wait for the repair of their node.
      pve_recover_remove:
        type: list
        elements: str
        default: []
        description: >-
          Lost nodes that never return. They are removed from the cluster and from Ceph, even if that has lost its quorum.
      pve_recover_host_key:
        type: list
        elements: str
        default: []
        description: >-
          Fingerprint of the SSH host key of a newly installed node, as its console shows it.
      pve_recover_ignore_addresses:  # generated
        type: list
        elements: str
        default: []
        description: Addresses of the lost nodes or their guests that other machines have now.
      pve_recover_storages:  # generated
        type: dict
        default: {}
        description: For restores, the new storage for each old one. The key V(*) stands for all others.
      pve_recover_workers:  # generated
        type: int
        default: 4
        description: Number of restores, and of starts, that run on each node at once.
      pve_recover_timeout:  # generated
        type: int
        default: 600
        description: Time in seconds to wait for HA to recover its guests, and for replication to a node that is back.

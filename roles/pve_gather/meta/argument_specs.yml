---
argument_specs:
  main:
    short_description: Generate an inventory from a running cluster
    description:
      - Reads the hosts and writes an inventory to the controller. Nothing is changed on the hosts.
      - With the new inventory, the other roles find nothing to change.
    options:
      pve_gather_directory:
        type: path
        description: >-
          Directory on the controller to write the inventory or the project to. Defaults to C(gathered), or C(rack) with
          O(pve_gather_project_from).
      pve_gather_overwrite:
        type: bool
        default: false
        description: Overwrite existing files that differ. Otherwise the role fails without writing anything.
      pve_gather_project_from:
        type: str
        version_added: 0.6.0
        description: >-
          Generate a project that installs this collection from the given Git repository. This takes the place of
          O(pve_gather_project) and O(pve_gather_collection_url).
      pve_gather_project:
        type: bool
        default: false
        description: >-
          Generate a complete project for the command line, Molecule and AWX. The inventory is written to the project's
          C(inventory) directory.
      pve_gather_collection_url:
        type: str
        description: Git repository from which the project installs this collection. Required with O(pve_gather_project).
      pve_gather_collection_version:
        type: str
        default: HEAD
        description: Branch, tag or commit in that repository. The project pins the commit.
      pve_gather_groups:
        type: dict
        description: >-
          The hosts to put in each group of the new inventory (C(pve) and C(pbs)). Defaults to all hosts of the play in
          C(pve).
      pve_gather_keep:
        type: list
        elements: str
        default:
          - pve_networks
          - pve_preflight_requirements
          - pve_preflight_overrides
          - pve_host_keyring_url
          - pve_host_keyring_checksum
          - pve_host_packages
          - pve_host_reboot
          - pve_cluster_join
          - pve_ceph_keyring
          - pve_ceph_health_accept
          - pve_ha_watchdog_check
          - pbs_server_keyring_url
          - pbs_server_keyring_checksum
          - pbs_server_packages
          - pbs_server_disks
          - pbs_server_mounts
        description: Variables that cannot be read from a host and are copied from the current inventory.

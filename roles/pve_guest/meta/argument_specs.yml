---
argument_specs:
  main:
    short_description: Manage guests
    description:
      - Downloads images, and creates, changes and removes the virtual machines and containers of a cluster.
    options:
      pve_guests:
        type: list
        elements: dict
        description: >-
          Virtual machines and containers with a C(name) and a C(kind), V(vm) or V(container). The README of the role lists
          the other keys.
      pve_guest_vmid:
        type: str
        choices: [given, vlan_octet]
        default: given
        description: >-
          How the VMID is chosen for an entry in O(pve_guests) that has no C(vmid). V(vlan_octet) is the VLAN times 1000 plus
          the last octet of the IPv4 address, such as 30066 for 192.168.30.66 in VLAN 30. V(given) requires a C(vmid).
      pve_guest_defaults:
        type: dict
        default: {}
        description: Default values for the entries in O(pve_guests), such as C(storage) and C(ssh_keys).
      pve_guest_netbox:
        type: dict
        description: Connection to NetBox, which reserves the addresses of guests with C(address=netbox).
        options:
          url:
            type: str
            required: true
            description: URL of NetBox, such as V(https://netbox.example.org).
          token:
            type: str
            no_log: true
            description: >-
              API token, which may view prefixes, and view, add and delete IP addresses. Defaults to the environment variable
              E(NETBOX_TOKEN).
          validate_certs:
            type: bool
            default: true
            description: Verify the certificate of NetBox.
          ca_path:
            type: path
            description: File on the controller with trusted CA certificates. Defaults to those of the system.
          vrf:
            type: str
            description: Name or route distinguisher of the VRF, or V(global), for prefixes that NetBox has several times.
      pve_guest_storages:
        type: dict
        default: {}
        description: >-
          Storages that guests may use, as lists by tag. V(*) applies to all guests. The first storage is the default for
          entries in O(pve_guests). To preserve the order in AWX, write the entries as a list.
      pve_guest_pairs:
        type: list
        elements: dict
        default: []
        description: Guests of O(pve_guests) on different nodes that share an address.
        options:
          name:
            type: str
            required: true
            description: Name of the pair.
          address:
            type: str
            required: true
            description: The shared IPv4 or IPv6 address. Its last byte is the VRRP router ID.
          guests:
            type: list
            elements: str
            required: true
            description: Names of the guests, in the order in which they take over the address.
          check:
            type: dict
            version_added: 0.3.0
            description: A guest only has the address while all of these succeed in it.
            options:
              service:
                type: str
                description: A systemd unit that has to be active.
              port:
                type: int
                description: A TCP port that has to accept connections.
              command:
                type: str
                description: A shell command that has to succeed within five seconds. It runs as root.
      pve_guest_state:
        type: str
        choices: [merged, replaced, overridden, deleted]
        default: merged
        description: >-
          How the lists are applied. V(merged) adds and updates guests, V(replaced) also resets omitted options to their
          defaults, V(overridden) also removes guests that are not listed, V(deleted) removes the listed guests.
      pve_guest_files_remove:
        type: list
        elements: str
        version_added: 0.5.0
        description: Images and snippets that C(state=absent) may delete, each by its volume ID, such as C(local:iso/old.iso).
      pve_guest_remove:
        type: list
        elements: str
        default: []
        description: >-
          Guests that may be removed with their data. List each guest by VMID and name, such as V(120 dns).
      pve_guest_limit:
        type: list
        elements: str
        version_added: 0.5.0
        description: >-
          Limits the plan or the run to these guests, each by name, by VMID, or as V(tag:NAME). Set it with C(-e).
      pve_guest_workers:
        type: int
        version_added: 0.5.0
        description: >-
          Maximum number of parallel tasks on each node for creating, removing or migrating guests. V(1) handles one guest
          at a time. The default is two, except that migrations follow the datacenter option C(max_workers).
      pve_guest_rebuild:
        type: list
        elements: str
        default: []
        version_added: 0.5.0
        description: >-
          Guests that may be rebuilt, which destroys their data. List each guest by VMID and name, such as V(120 dns).
      pve_guest_ignore_volumes:
        type: list
        elements: str
        default: []
        version_added: 0.6.0
        description: >-
          New guests that may be created although their storage already has volumes with their VMID. List each guest by VMID and
          name, such as V(120 dns).
      pve_guest_exclude_tags:
        type: list
        elements: str
        default: []
        version_added: 0.6.0
        description: >-
          Tags of the guests that another tool manages, such as Terraform. C(gather.yml) and C(patch.yml) leave these guests out,
          and C(site.yml) neither changes nor removes them.
      pve_guest_exclude_pools:
        type: list
        elements: str
        default: []
        version_added: 0.6.0
        description: Pools whose guests are excluded in the same way, including the guests of their nested pools.
      pve_guest_remove_backup_max_age:
        type: str
        description: >-
          Only remove or rebuild a guest that has a backup of all its volumes that is younger than this, such as V(12h) or V(7d).
      pve_guest_protect_backups:
        type: bool
        default: true
        description: >-
          Refuse to create a guest that has the VMID and name of a backup, unless O(pve_guest_rebuild) or C(pve_restore_exclude)
          names it. The run then protects the latest backup, so that backups of the empty guest do not prune it.
      pve_guest_firewall_state:
        type: str
        choices: [merged, replaced]
        default: merged
        description: >-
          How the firewalls of guests are applied. V(merged) adds and updates. V(replaced) also resets omitted options, and
          removes unlisted rules, aliases and IP sets. Guests without a listed firewall keep theirs.
      pve_guest_firewalls:
        type: list
        elements: dict
        description: Firewalls of guests, in the same format as the C(config) option of the M(baremetal.proxmox.guest_firewall)
          module.
      pve_guest_images:
        type: list
        elements: dict
        description: Images, in the same format as the C(config) option of the M(baremetal.proxmox.guest_image) module.
      pve_guest_snippets:
        type: list
        elements: dict
        description: Snippets, in the same format as the C(config) option of the M(baremetal.proxmox.guest_snippet) module.
      pve_guest_containers:
        type: list
        elements: dict
        description: Containers, in the same format as the C(config) option of the M(baremetal.proxmox.container) module.
      pve_guest_vms:
        type: list
        elements: dict
        description: VMs, in the same format as the C(config) option of the M(baremetal.proxmox.vm) module.

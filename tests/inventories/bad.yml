---
# Each case changes base.yml and lists everything that validate says of it: all errors and all warnings, in order.
#
#   set, unset   SCOPE.VARIABLE.KEY…, where SCOPE is all, pve (the group) or a host
#   without      hosts that are taken away
#   inventory    another one than base.yml
#   extra        variables of the command line; arguments: other words of it

# ---- names of variables

- name: a misspelt variable of the group
  set: {pve.pve_storge_definitions: []}
  errors:
    - >-
      pve1, pve2, pve3: pve_storge_definitions: unknown variable (did you mean `pve_storage_definitions`?)
- name: a misspelt variable of one host
  set: {pve2.pve_host_adress: 192.0.2.12}
  errors:
    - >-
      pve2: pve_host_adress: unknown variable (did you mean `pve_host_address`?)
- name: a misspelt variable of all
  set: {all.pve_cluster_nam: prod}
  errors:
    - >-
      pve1, pve2, pve3: pve_cluster_nam: unknown variable (did you mean `pve_cluster_name`?)
- name: a misspelt variable of the command line
  extra: {pve_cluster_votse: 1}
  errors:
    - >-
      pve1, pve2, pve3: pve_cluster_votse: unknown variable (did you mean `pve_cluster_votes`?)
- name: a variable that is like none
  set: {pve.pve_xyzzy: true}
  errors:
    - >-
      pve1, pve2, pve3: pve_xyzzy: unknown variable
- name: a variable of another product
  set: {all.pbs_datastores: []}
  errors:
    - >-
      pve1, pve2, pve3: pbs_datastores: unknown variable (did you mean `pbs_server_datastores`?)
- name: a variable of a host outside the group
  inventory:
    all:
      hosts: {desk: {pve_cluster_nmae: prod}}
      children:
        pve:
          hosts: {pve1: {ansible_host: 192.0.2.11}}
          vars: {pve_cluster_name: prod}
  errors:
    - >-
      desk: pve_cluster_nmae: unknown variable (did you mean `pve_cluster_name`?)
- name: a misspelt key in a link
  set: {pve2.pve_cluster_links: [{number: 0, adress: 198.51.100.12}, {number: 1, address: 192.0.2.12}]}
  errors:
    - >-
      pve2: pve_cluster_links[0].adress: unknown key (did you mean `address`?)
- name: a misspelt key in a network
  set: {pve.pve_networks.cluster.gatway: 198.51.100.1}
  errors:
    - >-
      pve1, pve2, pve3: pve_networks.cluster.gatway: unknown key (did you mean `gateway`?)
- name: a misspelt key in a disk of Ceph
  set: {pve1.pve_ceph_osds: [{device: /dev/disk/by-id/a, db_devise: /dev/disk/by-id/b}]}
  errors:
    - >-
      pve1: pve_ceph_osds[0].db_devise: unknown key (did you mean `db_device`?)
- name: a misspelt key in a storage
  set: {pve.pve_storage_definitions.0.exprot: /export/pve}
  errors:
    - >-
      pve1, pve2, pve3: pve_storage_definitions[nas].exprot: unknown key (did you mean `export`?)
- name: a misspelt key in an interface
  set: {pve.pve_network_interfaces.6.bridge_port: [eno1]}
  errors:
    - >-
      pve1, pve2, pve3: pve_network_interfaces[vmbr0].bridge_port: unknown key (did you mean `bridge_ports`?)

# ---- types and choices

- name: a number in words
  set: {pve.pve_host_reboot_timeout: ten minutes}
  errors:
    - >-
      pve1, pve2, pve3: pve_host_reboot_timeout: expected an integer, found 'ten minutes'
- name: a choice that is none
  set: {pve.pve_host_repository: community}
  errors:
    - >-
      pve1, pve2, pve3: pve_host_repository: expected one of no-subscription, enterprise, test, none, found 'community'
- name: another choice that is none
  set: {pve1.pve_cluster_join: token}
  errors:
    - >-
      pve1: pve_cluster_join: expected one of ticket, password, ssh, found 'token'
- name: a list that is a dict
  set: {pve.pve_cluster_links: {number: 0}}
  errors:
    - >-
      pve1, pve2, pve3: pve_cluster_links: expected a list, found a dictionary
- name: an item that is no dict
  set: {pve.pve_cluster_links.0: 198.51.100.12}
  errors:
    - >-
      pve1, pve2, pve3: pve_cluster_links[0]: expected a dictionary, found '198.51.100.12'. Required keys: number, address
- name: a required key is missing in a list
  set: {pve3.pve_cluster_links: [{number: 0}, {number: 1, address: 192.0.2.13, priority: 10}]}
  errors:
    - >-
      pve3: pve_cluster_links[0].address: required. Address of this node on the link
- name: a boolean where a text belongs
  set: {pve.pve_cluster_name: true}
  errors:
    - >-
      pve1, pve2, pve3: pve_cluster_name: expected a string, found true. Put it in quotes if you mean text
- name: a list where a text belongs
  set: {pve.pve_host_domain: [example.org]}
  errors:
    - >-
      pve1, pve2, pve3: pve_host_domain: expected a string, found a list
- name: null for a required variable
  set: {pve.pve_cluster_name: null}
  errors:
    - >-
      pve1, pve2, pve3: pve_cluster_name: required for more than one node. Give each standalone node its own inventory
- name: a network that is only a text
  set: {pve.pve_networks.cluster: 198.51.100.0/24}
  errors:
    - >-
      pve1, pve2, pve3: pve_networks.cluster: expected a dictionary, found '198.51.100.0/24'. Required keys: cidr
- name: networks as a list
  set: {pve.pve_networks: [192.0.2.0/24]}
  errors:
    - >-
      pve1, pve2, pve3: pve_networks: expected a dictionary, found a list
- name: a purpose that is none
  set: {pve.pve_networks.cluster.purposes: [cluster, corosync]}
  errors:
    - >-
      pve1, pve2, pve3: pve_networks.cluster.purposes[1]: expected one of management, cluster, storage, ceph_public,
      ceph_cluster, migration, backup, guests, found 'corosync'
- name: an MTU in words
  set: {pve.pve_networks.storage.mtu: jumbo}
  errors:
    - >-
      pve1, pve2, pve3: pve_networks.storage.mtu: expected an integer, found 'jumbo'
- name: a required variable is missing
  unset: [pve.pve_cluster_name]
  errors:
    - >-
      pve1, pve2, pve3: pve_cluster_name: required for more than one node. Give each standalone node its own inventory
- name: an option of a storage of the wrong type
  set: {pve.pve_storage_definitions.0.disable: perhaps}
  errors:
    - >-
      pve1, pve2, pve3: pve_storage_definitions[nas].disable: expected true or false, found 'perhaps'
- name: a number without end
  set: {pve1.pve_cluster_votes: .inf}
  errors:
    - >-
      pve1: pve_cluster_votes: expected an integer, found inf

# ---- templates

- name: a template with a variable that one host lacks
  unset: [pve2.cluster_address]
  errors:
    - >-
      pve2: pve_cluster_links: templating failed: 'cluster_address' is undefined
    - >-
      pve2: pve_network_interfaces: templating failed: 'cluster_address' is undefined
- name: a template with an error in it
  set: {pve.pve_cluster_name: "{{ 'prod' | upper( }}"}
  errors:
    - >-
      pve1, pve2, pve3: pve_cluster_name: templating failed: Syntax error in template: unexpected '}', expected ')'
- name: a template that needs facts
  set: {pve.pve_host_address: "{{ ansible_facts['default_ipv4']['address'] }}"}
  errors:
    - >-
      pve1, pve2, pve3: pve_host_address: templating failed: object of type 'dict' has no attribute 'default_ipv4'
- name: a filter that does not exist
  set: {pve1.pve_host_domain: "{{ 'a' | to_domain }}"}
  errors:
    - >-
      pve1: pve_host_domain: templating failed: Syntax error in template: No filter named 'to_domain'
- name: a template that refers to itself
  set: {pve.pve_cluster_name: "{{ pve_cluster_name }}"}
  errors:
    - >-
      pve1, pve2, pve3: pve_cluster_name: templating failed: Recursive loop detected in template: maximum recursion
      depth exceeded

# ---- the group

- name: a group that does not exist
  extra: {pve_hosts: pvee}
  errors:
    - >-
      inventory: pve_hosts: no hosts in group `pvee` (did you mean `pve`?). Select the group with -e pve_hosts=GROUP
- name: an empty group
  inventory: {all: {hosts: {pve1: {ansible_host: 192.0.2.11}}, children: {pve: {hosts: {}}}}}
  errors:
    - >-
      inventory: pve_hosts: no hosts in group `pve`. Select the group with -e pve_hosts=GROUP
- name: an inventory without hosts
  inventory: {all: {children: {pve: {hosts: {}}}}}
  errors:
    - >-
      inventory: pve_hosts: no hosts in group `pve`. Select the group with -e pve_hosts=GROUP
- name: the group's name in the inventory
  set: {all.pve_hosts: pve}
  errors:
    - >-
      pve1, pve2, pve3: pve_hosts: only valid as an extra variable (-e), not in the inventory. Playbooks select their
      hosts before they read inventory variables

# ---- names that Proxmox takes

- name: an underscore in a node name
  set: {pve2.pve_host_name: pve_2}
  errors:
    - >-
      pve2: pve_host_name: expected at most 63 letters, digits and hyphens, not beginning or ending with a hyphen, found
      'pve_2'
    - >-
      pve1, pve2, pve3: pve_storage_definitions[nas].nodes: no node `pve2` (did you mean `pve_2`?)
- name: a node name that ends with a hyphen
  set: {pve2.pve_host_name: pve2-}
  errors:
    - >-
      pve2: pve_host_name: expected at most 63 letters, digits and hyphens, not beginning or ending with a hyphen, found
      'pve2-'
    - >-
      pve1, pve2, pve3: pve_storage_definitions[nas].nodes: no node `pve2` (did you mean `pve2-`?)
- name: a node name with its domain
  set: {pve2.pve_host_name: pve2.example.org}
  errors:
    - >-
      pve2: pve_host_name: expected at most 63 letters, digits and hyphens, not beginning or ending with a hyphen, found
      'pve2.example.org'
    - >-
      pve1, pve2, pve3: pve_storage_definitions[nas].nodes: no node `pve2` (did you mean `pve2.example.org`?)
- name: a node name of digits
  set: {pve2.pve_host_name: "2"}
  errors:
    - >-
      pve2: pve_host_name: '2' has no letter and can be mistaken for an IP address
    - >-
      pve1, pve2, pve3: pve_storage_definitions[nas].nodes: no node `pve2` (did you mean `pve3`?)
- name: a node name that is too long
  set: {pve2.pve_host_name: a123456789012345678901234567890123456789012345678901234567890123}
  errors:
    - >-
      pve2: pve_host_name: expected at most 63 letters, digits and hyphens, not beginning or ending with a hyphen, found
      'a123456789012345678901234567890123456789012345678901234567890123'
    - >-
      pve1, pve2, pve3: pve_storage_definitions[nas].nodes: no node `pve2` (did you mean `pve3`?)
- name: a node called localhost
  set: {pve2.pve_host_name: localhost}
  errors:
    - >-
      pve2: pve_host_name: 'localhost' is reserved
    - >-
      pve1, pve2, pve3: pve_storage_definitions[nas].nodes: no node `pve2` (did you mean `pve3`?)
- name: a node name twice
  set: {pve2.pve_host_name: pve1}
  errors:
    - >-
      pve1: pve_host_name: 'pve1' is also used by pve2
    - >-
      pve2: pve_host_name: 'pve1' is also used by pve1
    - >-
      pve1, pve2, pve3: pve_storage_definitions[nas].nodes: no node `pve2` (did you mean `pve3`?)
- name: a node name twice, in capitals
  set: {pve3.pve_host_name: PVE1}
  errors:
    - >-
      pve1: pve_host_name: 'pve1' is also used by pve3
    - >-
      pve3: pve_host_name: 'pve1' is also used by pve1
- name: inventory names that are addresses
  inventory:
    all: {children: {pve: {hosts: {192.0.2.11: {}, 192.0.2.12: {}}, vars: {pve_cluster_name: prod}}}}
  errors:
    - >-
      192.0.2.11: pve_host_name: expected at most 63 letters, digits and hyphens, not beginning or ending with a hyphen,
      found '192.0.2.11'. Set pve_host_name, or rename the host in the inventory
    - >-
      192.0.2.12: pve_host_name: expected at most 63 letters, digits and hyphens, not beginning or ending with a hyphen,
      found '192.0.2.12'. Set pve_host_name, or rename the host in the inventory
  warnings:
    - >-
      192.0.2.11: pve_cluster_votes: 2 votes: if one node fails, the other loses quorum. Add a node, or set pve_cluster_qdevice
- name: inventory names with underscores
  inventory:
    all: {children: {pve: {hosts: {pve_1: {ansible_host: 192.0.2.11}}, vars: {pve_cluster_name: prod}}}}
  errors:
    - >-
      pve_1: pve_host_name: expected at most 63 letters, digits and hyphens, not beginning or ending with a hyphen,
      found 'pve_1'. Set pve_host_name, or rename the host in the inventory
- name: a domain with an underscore
  set: {pve.pve_host_domain: my_lab.example.org}
  errors:
    - >-
      pve1, pve2, pve3: pve_host_domain: expected a domain such as example.org, found 'my_lab.example.org'
- name: a cluster name that is too long
  set: {pve.pve_cluster_name: production-cluster}
  errors:
    - >-
      pve1, pve2, pve3: pve_cluster_name: expected at most 15 letters, digits and hyphens, not beginning or ending with
      a hyphen, found 'production-cluster'
- name: a cluster name with a blank
  set: {pve.pve_cluster_name: my cluster}
  errors:
    - >-
      pve1, pve2, pve3: pve_cluster_name: expected at most 15 letters, digits and hyphens, not beginning or ending with
      a hyphen, found 'my cluster'
- name: a cluster name that begins with a hyphen
  set: {pve.pve_cluster_name: -prod}
  errors:
    - >-
      pve1, pve2, pve3: pve_cluster_name: expected at most 15 letters, digits and hyphens, not beginning or ending with
      a hyphen, found '-prod'
- name: two cluster names
  set: {pve3.pve_cluster_name: test}
  errors:
    - >-
      pve3: pve_cluster_name: expected 'prod' as on pve1, found 'test'. It must be the same on all nodes
- name: another cluster name for the host role
  set: {pve1.pve_host_cluster_name: lab}
  errors:
    - >-
      pve1: pve_host_cluster_name: expected 'prod' as in pve_cluster_name, found 'lab'
- name: a storage name that begins with a digit
  set: {pve.pve_storage_definitions.1.storage: 2nd}
  errors:
    - >-
      pve1, pve2, pve3: pve_storage_definitions[2nd].storage: expected a storage ID (letters, digits, '-', '_' and '.',
      at least two characters), found '2nd'
- name: a storage name of one letter
  set: {pve.pve_storage_definitions.1.storage: b}
  errors:
    - >-
      pve1, pve2, pve3: pve_storage_definitions[b].storage: expected a storage ID (letters, digits, '-', '_' and '.', at
      least two characters), found 'b'
- name: a name for an interface that is too long
  set: {pve2.pve_network_interfaces: [{name: enp65s0f0np0vlan123456, addresses: [192.0.2.12/24]}]}
  errors:
    - >-
      pve2: pve_network_interfaces[enp65s0f0np0vlan123456].name: 'enp65s0f0np0vlan123456' is not a valid interface name.
      Use letters, digits and _, starting with a letter; .TAG or :NUMBER may follow
  warnings:
    - >-
      pve2: pve_cluster_links[0].address: no interface in pve_network_interfaces has the address 198.51.100.12
    - >-
      pve2: pve_ceph_network: this host has no address in 203.0.113.0/24 for its Ceph daemons. Its addresses:
      192.0.2.12, 198.51.100.12
- name: a bond with another name
  set: {pve.pve_network_interfaces.4.name: team0, pve.pve_network_interfaces.5.name: team0.30}
  errors:
    - >-
      pve1, pve2, pve3: pve_network_interfaces[team0].name: expected a bond name such as bond0, found 'team0'. Proxmox
      recognizes no other names

# ---- settings of the host, times, what has to answer

- name: settings of the host that no machine takes
  set:
    pve.pve_host_timezone: Europe Vienna
    pve.pve_host_watchdog: softdog; reboot
    pve.pve_host_modules: [vfio, vfio pci]
    pve.pve_host_module_blacklist: [nouveau, "no/such"]
    pve.pve_host_ntp_servers: ["", time.example.org]
    pve.pve_host_packages: [Postfix, chrony, "ifupdown2=3.3.0"]
    pve.pve_host_repository_url: mirror/debian
    pve.pve_host_keyring_url: https://mirror.example.org/key.gpg
    pve.pve_host_keyring_checksum: "136673"
    pve.pve_host_swappiness: 500
    pve.pve_host_reboot_timeout: 0
    pve.pve_cluster_timeout: -1
    pve.pve_network_confirm_timeout: 0
  errors:
    - >-
      pve1, pve2, pve3: pve_host_timezone: expected a time zone such as Europe/Vienna, found 'Europe Vienna'
    - >-
      pve1, pve2, pve3: pve_host_ntp_servers[0]: expected an address or a host name, optionally followed by chrony options,
      found ''
    - >-
      pve1, pve2, pve3: pve_host_modules[1]: expected the name of a kernel module, found 'vfio pci'
    - >-
      pve1, pve2, pve3: pve_host_module_blacklist[1]: expected the name of a kernel module, found 'no/such'
    - >-
      pve1, pve2, pve3: pve_host_swappiness: expected 0 to 200, found 500
    - >-
      pve1, pve2, pve3: pve_host_watchdog: expected the name of a kernel module such as ipmi_watchdog, found 'softdog;
      reboot'
    - >-
      pve1, pve2, pve3: pve_network_confirm_timeout: expected 1 or more, found 0
    - >-
      pve1, pve2, pve3: pve_host_packages[0]: expected a Debian package name, found 'Postfix'
    - >-
      pve1, pve2, pve3: pve_host_repository_url: expected a URL, found 'mirror/debian'
    - >-
      pve1, pve2, pve3: pve_host_keyring_checksum: expected a checksum such as sha256:DIGEST, found '136673'
    - >-
      pve1, pve2, pve3: pve_host_reboot_timeout: expected 1 or more, found 0
    - >-
      pve1, pve2, pve3: pve_cluster_timeout: expected 1 or more, found -1
- name: no time to read a host
  set: {pve.pve_read_timeout: 0}
  errors:
    - >-
      pve1, pve2, pve3: pve_read_timeout: expected 1 or more, found 0
- name: no time to read a backup server
  inventory:
    all:
      children:
        pve:
          hosts: {pve1: {ansible_host: 192.0.2.11}}
        pbs:
          hosts:
            pbs1: {ansible_host: 192.0.2.31, pve_read_timeout: 0}
            pbs2: {ansible_host: 192.0.2.32, pve_read_timeout: 3m}
  errors:
    - >-
      pbs2: pve_read_timeout: expected an integer, found '3m'
    - >-
      pbs1: pve_read_timeout: expected 1 or more, found 0
- name: names of a SAN that it does not take
  set:
    pve1.pve_host_iscsi_initiator: pve1.example.org
    pve.pve_host_multipath_wwids: [/dev/disk/by-id/scsi-3600144f]
  errors:
    - >-
      pve1: pve_host_iscsi_initiator: expected a name such as iqn.2026-01.org.example:pve1, found 'pve1.example.org'
    - >-
      pve1, pve2, pve3: pve_host_multipath_wwids[0]: expected a WWID such as 3600144f028f88a0000005037a95d0001, found
      '/dev/disk/by-id/scsi-3600144f'
- name: one initiator name for two nodes
  set:
    pve1.pve_host_iscsi_initiator: iqn.2026-01.org.example:pve
    pve2.pve_host_iscsi_initiator: iqn.2026-01.org.example:pve
  errors:
    - >-
      pve1: pve_host_iscsi_initiator: 'iqn.2026-01.org.example:pve' is also used by pve2
    - >-
      pve2: pve_host_iscsi_initiator: 'iqn.2026-01.org.example:pve' is also used by pve1
- name: a key of somebody's own without a checksum
  set: {pve.pve_host_keyring_url: 'http://mirror.example.org/key.gpg'}
  errors:
    - >-
      pve1, pve2, pve3: pve_host_keyring_checksum: required with pve_host_keyring_url, or anyone on the network path
      could replace the key. Set it to a checksum such as sha256:DIGEST
- name: a key of a backup server without a checksum
  inventory:
    all:
      children:
        pve:
          hosts: {pve1: {ansible_host: 192.0.2.11}}
          vars: {pve_cluster_name: prod}
        pbs:
          hosts: {pbs1: {ansible_host: 192.0.2.31}}
          vars: {pbs_server_keyring_url: 'https://mirror.example.org/key.gpg'}
  errors:
    - >-
      pbs1: pbs_server_keyring_checksum: required with pbs_server_keyring_url, or anyone on the network path could
      replace the key. Set it to a checksum such as sha256:DIGEST
- name: a checksum that comes the same way as the key
  set:
    pve.pve_host_keyring_url: http://mirror.example.org/key.gpg
    pve.pve_host_keyring_checksum: sha256:http://mirror.example.org/SHA256SUMS
  errors:
    - >-
      pve1, pve2, pve3: pve_host_keyring_checksum: expected a checksum such as sha256:DIGEST, found
      'sha256:http://mirror.example.org/SHA256SUMS'
- name: a time zone that nobody knows
  set: {pve.pve_host_timezone: Europe/Viena, pve.pve_host_swappiness: -1}
  errors:
    - >-
      pve1, pve2, pve3: pve_host_swappiness: expected 0 to 200, found -1
  warnings:
    - >-
      pve1, pve2, pve3: pve_host_timezone: no time zone `Europe/Viena` on the controller (did you mean `Europe/Vienna`?)
- name: kernel settings that no kernel takes
  set:
    pve.pve_host_cmdline: [intel_iommu=on iommu=pt, quiet]
    pve.pve_host_cmdline_absent: [quiet, "a$b"]
    pve.pve_host_module_options: {kvm: [ignore_msrs=1], "vfio pci": ids=10de:1eb8}
    pve.pve_host_sysctl: {vm.swappiness: {value: 10}, "net ipv4": 1, kernel.pid_max: null}
  errors:
    - >-
      pve1, pve2, pve3: pve_host_cmdline[0]: expected a single parameter without spaces, quotes, \, $, ` or #, found
      'intel_iommu=on iommu=pt'
    - >-
      pve1, pve2, pve3: pve_host_cmdline_absent[1]: expected a single parameter without spaces, quotes, \, $, ` or #, found
      'a$b'
    - >-
      pve1, pve2, pve3: pve_host_module_options.kvm: expected module options in one line such as 'ids=10de:1eb8', found
      ['ignore_msrs=1']
    - >-
      pve1, pve2, pve3: pve_host_module_options.vfio pci: expected the name of a kernel module, found 'vfio pci'
    - >-
      pve1, pve2, pve3: pve_host_sysctl.vm.swappiness: expected a number or one line of text, found {'value': 10}
    - >-
      pve1, pve2, pve3: pve_host_sysctl.net ipv4: expected a kernel setting such as net.ipv4.ip_forward, found 'net ipv4'
    - >-
      pve1, pve2, pve3: pve_host_sysctl.kernel.pid_max: expected a number or one line of text, found null
    - >-
      pve1, pve2, pve3: pve_host_cmdline: also in pve_host_cmdline_absent: quiet
- name: sizes of the cache of ZFS
  set: {pve1.pve_host_zfs_arc_max: 8 apples, pve2.pve_host_zfs_arc_max: 1G, pve2.pve_host_zfs_arc_min: 8G}
  errors:
    - >-
      pve1: pve_host_zfs_arc_max: expected a size such as 8G, found '8 apples'
    - >-
      pve2: pve_host_zfs_arc_max: expected more than pve_host_zfs_arc_min, found '1G'
- name: pings to nowhere
  set: {pve.pve_network_confirm_pings: [{address: 10.0.0.300}, {address: 192.0.2.1, mtu: 90000}]}
  errors:
    - >-
      pve1, pve2, pve3: pve_network_confirm_pings[0].address: expected an IP address, found '10.0.0.300'
    - >-
      pve1, pve2, pve3: pve_network_confirm_pings[1].mtu: expected 1280 to 65520, found 90000
- name: hosts to verify that are none of the group
  set: {pve.pve_verify_members: [pve1, pve4]}
  errors:
    - >-
      pve1, pve2, pve3: pve_verify_members[1]: no host `pve4` in pve (did you mean `pve3`?)

# ---- addresses

- name: an address that is none
  set: {pve2.ansible_host: 192.0.2.256}
  errors:
    - >-
      pve2: pve_cluster_links[1].address: expected an IP address, found '192.0.2.256'
    - >-
      pve2: ansible_host: expected an IP address, found '192.0.2.256'. Set ansible_host or pve_host_address
    - >-
      pve2: pve_network_interfaces[vmbr0].addresses: expected an address with its prefix such as 192.0.2.11/24, found
      '192.0.2.256/24'
- name: a name instead of an address
  set: {pve2.ansible_host: pve2.example.org}
  errors:
    - >-
      pve2: pve_cluster_links[1].address: expected an IP address, found 'pve2.example.org'
    - >-
      pve2: ansible_host: expected an IP address, found 'pve2.example.org'. Set ansible_host or pve_host_address
    - >-
      pve2: pve_network_interfaces[vmbr0].addresses: expected an address with its prefix such as 192.0.2.11/24, found
      'pve2.example.org/24'
- name: no address at all
  inventory: {all: {children: {pve: {hosts: {pve1: {}}, vars: {pve_cluster_name: prod}}}}}
  errors:
    - >-
      pve1: pve_host_address: expected an IP address, found 'pve1'. Set ansible_host or pve_host_address
- name: a loopback address
  set: {pve2.pve_host_address: 127.0.1.1}
  errors:
    - >-
      pve2: pve_host_address: other nodes cannot reach 127.0.1.1
  warnings:
    - >-
      pve2: pve_host_address: no interface in pve_network_interfaces has the address 127.0.1.1
- name: an IPv6 address in an unusual form
  set: {pve2.pve_host_address: "2001:DB8::12"}
  errors:
    - >-
      pve2: pve_host_address: expected the canonical form '2001:db8::12', found '2001:DB8::12'
  warnings:
    - >-
      pve2: pve_host_address: no interface in pve_network_interfaces has the address 2001:db8::12
- name: an address of two machines
  set: {pve3.ansible_host: 192.0.2.12}
  errors:
    - >-
      pve2: ansible_host: 192.0.2.12 is also assigned to pve3
    - >-
      pve3: ansible_host: 192.0.2.12 is also assigned to pve2
- name: an address of two machines in another network
  set: {pve3.storage_address: 203.0.113.11}
  errors:
    - >-
      pve1: pve_network_interfaces[bond0.30].addresses: 203.0.113.11 is also assigned to pve3
    - >-
      pve3: pve_network_interfaces[bond0.30].addresses: 203.0.113.11 is also assigned to pve1
- name: an address of a machine that is another's link
  set: {pve3.cluster_address: 192.0.2.11}
  errors:
    - >-
      pve3: pve_cluster_links[0].address: 192.0.2.11 is not in 198.51.100.0/24, the network of link 0 on pve1
    - >-
      pve1: ansible_host: 192.0.2.11 is also assigned to pve3
    - >-
      pve3: pve_cluster_links[0].address: 192.0.2.11 is also assigned to pve1
  warnings:
    - >-
      pve3: pve_cluster_links[1].address: link 0 is in the same network, 192.0.2.0/24. Use a separate network for each
      link, so that one can fail
- name: a machine twice, by its name
  inventory:
    all:
      children:
        pve:
          hosts:
            pve1: {ansible_host: node.example.org, pve_host_address: 192.0.2.11}
            pve2: {ansible_host: node.example.org, pve_host_address: 192.0.2.12}
            pve3: {ansible_host: three.example.org, pve_host_address: 192.0.2.13}
          vars: {pve_cluster_name: prod}
  errors:
    - >-
      pve1: ansible_host: 'node.example.org' is also the address of pve2
    - >-
      pve2: ansible_host: 'node.example.org' is also the address of pve1
- name: an address outside its network
  set: {pve2.cluster_address: 198.51.10.12}
  errors:
    - >-
      pve2: pve_cluster_links[0].address: 198.51.10.12 is not in management (192.0.2.0/24), cluster (198.51.100.0/24) or
      storage (203.0.113.0/24)
    - >-
      pve2: pve_network_interfaces[eno2].addresses: 198.51.10.12 is not in management (192.0.2.0/24), cluster
      (198.51.100.0/24) or storage (203.0.113.0/24)
- name: a management address in another declared network
  set: {pve2.pve_host_address: 198.51.100.12}
  errors:
    - >-
      pve2: pve_host_address: 198.51.100.12 is not in management (192.0.2.0/24)
- name: the address of the network
  set: {pve2.cluster_address: 198.51.100.0}
  errors:
    - >-
      pve2: pve_cluster_links[0].address: 198.51.100.0 is the network address of cluster (198.51.100.0/24), not a host
      address
    - >-
      pve2: pve_network_interfaces[eno2].addresses: 198.51.100.0 is the network address of 198.51.100.0/24, not a host
      address
- name: the broadcast address
  set: {pve2.cluster_address: 198.51.100.255}
  errors:
    - >-
      pve2: pve_cluster_links[0].address: 198.51.100.255 is the broadcast address of cluster (198.51.100.0/24), not a
      host address
    - >-
      pve2: pve_network_interfaces[eno2].addresses: 198.51.100.255 is the broadcast address of 198.51.100.0/24, not a
      host address
- name: a prefix that is not the network's
  set: {pve.pve_network_interfaces.1.addresses: ["{{ cluster_address }}/16"]}
  errors:
    - >-
      pve1: pve_network_interfaces[eno2].addresses: expected 198.51.100.11/24 as in pve_networks.cluster, found
      198.51.100.11/16
    - >-
      pve2: pve_network_interfaces[eno2].addresses: expected 198.51.100.12/24 as in pve_networks.cluster, found
      198.51.100.12/16
    - >-
      pve3: pve_network_interfaces[eno2].addresses: expected 198.51.100.13/24 as in pve_networks.cluster, found
      198.51.100.13/16
- name: an address without its prefix
  set: {pve.pve_network_interfaces.1.addresses: ["{{ cluster_address }}"]}
  errors:
    - >-
      pve1: pve_network_interfaces[eno2].addresses: expected an address with its prefix such as 192.0.2.11/24, found
      '198.51.100.11'
    - >-
      pve2: pve_network_interfaces[eno2].addresses: expected an address with its prefix such as 192.0.2.11/24, found
      '198.51.100.12'
    - >-
      pve3: pve_network_interfaces[eno2].addresses: expected an address with its prefix such as 192.0.2.11/24, found
      '198.51.100.13'
- name: a NIC of two machines
  set: {pve.pve_network_interfaces.0.match: {mac: "52:54:00:00:00:01"}}
  errors:
    - >-
      pve2, pve3: pve_network_interfaces[eno1].match.mac: 52:54:00:00:00:01 is already used by pve1
- name: an IPv4 address in the form of IPv6
  set: {pve2.pve_host_address: "::ffff:192.0.2.12"}
  errors:
    - >-
      pve2: pve_host_address: other nodes cannot reach ::ffff:192.0.2.12
  warnings:
    - >-
      pve2: pve_host_address: no interface in pve_network_interfaces has the address ::ffff:192.0.2.12

# ---- networks

- name: a network without its prefix
  set: {pve.pve_networks.cluster.cidr: 198.51.100.0}
  errors:
    - >-
      pve1, pve2, pve3: pve_networks.cluster.cidr: expected a network in CIDR notation such as 192.0.2.0/24, found
      '198.51.100.0'
- name: a network with host bits
  set: {pve.pve_networks.cluster.cidr: 198.51.100.11/24}
  errors:
    - >-
      pve1, pve2, pve3: pve_networks.cluster.cidr: expected the network address 198.51.100.0/24, found
      '198.51.100.11/24'
- name: a network with a prefix that is too long
  set: {pve.pve_networks.cluster.cidr: 198.51.100.0/33}
  errors:
    - >-
      pve1, pve2, pve3: pve_networks.cluster.cidr: expected a network in CIDR notation such as 192.0.2.0/24, found
      '198.51.100.0/33'
- name: networks that overlap
  set: {pve.pve_networks.backup: {cidr: 203.0.112.0/22}}
  errors:
    - >-
      pve1, pve2, pve3: pve_networks.backup.cidr: 203.0.112.0/22 overlaps with storage (203.0.113.0/24)
- name: a network twice
  set: {pve.pve_networks.migration: {cidr: 198.51.100.0/24}}
  errors:
    - >-
      pve1, pve2, pve3: pve_networks.migration.cidr: 198.51.100.0/24 overlaps with cluster (198.51.100.0/24)
- name: a gateway outside its network
  set: {pve.pve_networks.cluster.gateway: 198.51.101.1}
  errors:
    - >-
      pve1, pve2, pve3: pve_networks.cluster.gateway: 198.51.101.1 is not in 198.51.100.0/24
- name: a gateway that is the network
  set: {pve.pve_networks.cluster.gateway: 198.51.100.0}
  errors:
    - >-
      pve1, pve2, pve3: pve_networks.cluster.gateway: 198.51.100.0 is the network address of 198.51.100.0/24, not a host
      address
- name: a gateway that is a broadcast address
  set: {pve.pve_networks.cluster.gateway: 198.51.100.255}
  errors:
    - >-
      pve1, pve2, pve3: pve_networks.cluster.gateway: 198.51.100.255 is the broadcast address of 198.51.100.0/24, not a
      host address
- name: a gateway of the other family
  set: {pve.pve_networks.cluster.gateway: "fd00::1"}
  errors:
    - >-
      pve1, pve2, pve3: pve_networks.cluster.gateway: expected an IPv4 address, found 'fd00::1'
- name: a gateway that is a machine
  set: {pve.pve_networks.cluster.gateway: 198.51.100.13}
  errors:
    - >-
      pve1, pve2, pve3: pve_networks.cluster.gateway: 198.51.100.13 belongs to pve3
      (pve_network_interfaces[eno2].addresses), not to a router
- name: an interface with another gateway than its network
  set: {pve2.pve_network_interfaces: [{name: eno1, addresses: [192.0.2.12/24], gateway: 192.0.2.254}]}
  errors:
    - >-
      pve2: pve_network_interfaces[eno1].gateway: expected 192.0.2.1 as in pve_networks.management.gateway, found
      192.0.2.254
  warnings:
    - >-
      pve2: pve_cluster_links[0].address: no interface in pve_network_interfaces has the address 198.51.100.12
    - >-
      pve2: pve_ceph_network: this host has no address in 203.0.113.0/24 for its Ceph daemons. Its addresses:
      192.0.2.12, 198.51.100.12
- name: an interface whose gateway is another machine
  set: {pve.pve_network_interfaces.6.gateway: 192.0.2.12}
  errors:
    - >-
      pve1, pve3: pve_network_interfaces[vmbr0].gateway: 192.0.2.12 belongs to pve2
      (pve_network_interfaces[vmbr0].addresses), not to a router
    - >-
      pve2: pve_network_interfaces[vmbr0].gateway: expected 192.0.2.1 as in pve_networks.management.gateway, found
      192.0.2.12
    - >-
      pve2: pve_network_interfaces[vmbr0].gateway: 192.0.2.12 is the interface's own address
- name: a VLAN of a network that is none
  set: {pve.pve_networks.cluster.vlan: 4095}
  errors:
    - >-
      pve1, pve2, pve3: pve_networks.cluster.vlan: expected 1 to 4094, found 4095
- name: the speed of a network in Gbit/s
  set: {pve.pve_networks.cluster.speed: 25}
  errors:
    - >-
      pve1, pve2, pve3: pve_networks.cluster.speed: expected Mbit/s from 100 to 1600000, found 25
- name: the speed of a network with a unit
  set: {pve.pve_networks.cluster.speed: 25G}
  errors:
    - >-
      pve1, pve2, pve3: pve_networks.cluster.speed: expected an integer, found '25G'
- name: an MTU of a network that is too small
  set: {pve.pve_networks.cluster.mtu: 576}
  errors:
    - >-
      pve1, pve2, pve3: pve_networks.cluster.mtu: expected 1280 to 65520, found 576
- name: networks that differ between hosts
  set: {pve2.pve_networks: {all: {cidr: 192.0.0.0/8}}}
  errors:
    - >-
      pve2: pve_networks: differs from pve1. It must be the same on all nodes
    - >-
      pve2: pve_cluster_links[1].address: 192.0.2.12 is not in 192.0.2.0/24, the network of link 1 on pve1
    - >-
      pve2: pve_cluster_links[0].address: 198.51.100.12 is not in all (192.0.0.0/8)
    - >-
      pve2: pve_network_interfaces[eno2].addresses: 198.51.100.12 is not in all (192.0.0.0/8)
    - >-
      pve2: pve_network_interfaces[bond0.30].addresses: 203.0.113.12 is not in all (192.0.0.0/8)
    - >-
      pve2: pve_network_interfaces[vmbr0].addresses: expected 192.0.2.12/8 as in pve_networks.all, found 192.0.2.12/24
    - >-
      pve2: pve_ceph_network: required, unless a network in pve_networks has the purpose ceph_public

# ---- interfaces

- name: two default gateways
  set: {pve.pve_network_interfaces.1.gateway: 198.51.100.1}
  errors:
    - >-
      pve1, pve2, pve3: pve_network_interfaces[vmbr0].gateway: eno2 already has a default gateway
- name: a gateway that the interface cannot reach
  set: {pve.pve_network_interfaces.6.gateway: 198.51.100.1}
  errors:
    - >-
      pve1, pve2, pve3: pve_network_interfaces[vmbr0].gateway: 198.51.100.1 is not in 192.0.2.0/24
- name: a NIC in a bond and in a bridge
  set: {pve.pve_network_interfaces.6.bridge_ports: [eno1, eno3]}
  errors:
    - >-
      pve1, pve2, pve3: pve_network_interfaces[vmbr0].bridge_ports: eno3 is already used by bond0
- name: a NIC in two bonds
  set: {pve.pve_network_interfaces.7: {name: bond1, type: bond, slaves: [eno4, eno5]}}
  errors:
    - >-
      pve1, pve2, pve3: pve_network_interfaces[bond1].slaves: eno4 is already used by bond0
- name: a bond in two bridges
  set: {pve.pve_network_interfaces.7: {name: vmbr1, type: bridge, bridge_ports: [eno1]}}
  errors:
    - >-
      pve1, pve2, pve3: pve_network_interfaces[vmbr1].bridge_ports: eno1 is already used by vmbr0
- name: a bridge over a bond that is not listed
  set: {pve.pve_network_interfaces.6.bridge_ports: [bond7], pve.pve_network_state: overridden}
  errors:
    - >-
      pve1, pve2, pve3: pve_network_interfaces[vmbr0].bridge_ports: no interface `bond7` (did you mean `bond0`?)
- name: an interface twice
  set: {pve.pve_network_interfaces.7: {name: eno1}}
  errors:
    - >-
      pve1, pve2, pve3: pve_network_interfaces[eno1]: listed twice
- name: a VLAN tag that is too large
  set: {pve.pve_network_interfaces.7: {name: vlan5000, type: vlan, vlan_raw_device: eno1}}
  errors:
    - >-
      pve1, pve2, pve3: pve_network_interfaces[vlan5000].vlan_id: expected 1 to 4094, found 5000
- name: VLANs of a bridge out of range
  set: {pve.pve_network_interfaces.6.bridge_vids: 2-5000}
  errors:
    - >-
      pve1, pve2, pve3: pve_network_interfaces[vmbr0].bridge_vids: expected VLAN tags or ranges from 2 to 4094, found
      '2-5000'
- name: VLANs on a bridge that is not VLAN-aware
  unset: [pve.pve_network_interfaces.6.bridge_vlan_aware]
  errors:
    - >-
      pve1, pve2, pve3: pve_network_interfaces[vmbr0].bridge_vids: only valid on a VLAN-aware bridge. Set
      bridge_vlan_aware
- name: a child with a larger MTU than its parent
  set: {pve.pve_network_interfaces.7: {name: eno1.40, type: vlan, mtu: 9000}}
  errors:
    - >-
      pve1, pve2, pve3: pve_network_interfaces[eno1.40].mtu: 9000 exceeds the MTU of eno1 (1500). Set mtu: 9000 on each
      layer below it: eno1
- name: an MTU that is out of range
  set: {pve.pve_network_interfaces.2.mtu: 100}
  errors:
    - >-
      pve1, pve2, pve3: pve_network_interfaces[eno3].mtu: expected 1280 to 65520, found 100
- name: a storage interface with the usual MTU
  unset: [pve.pve_network_interfaces.2.mtu, pve.pve_network_interfaces.3.mtu, pve.pve_network_interfaces.4.mtu]
  errors:
    - >-
      pve1, pve2, pve3: pve_network_interfaces[bond0.30].mtu: expected 9000 as in pve_networks.storage.mtu, found 1500
- name: the VLAN of another network
  set: {pve.pve_network_interfaces.5.name: bond0.31}
  errors:
    - >-
      pve1, pve2, pve3: pve_network_interfaces[bond0.31].vlan_id: expected 30 as in pve_networks.storage.vlan, found 31
- name: a type that is none
  set: {pve.pve_network_interfaces.0.type: ethernet}
  errors:
    - >-
      pve1, pve2, pve3: pve_network_interfaces[eno1].type: expected one of eth, bond, bridge, vlan, alias, OVSBridge,
      OVSBond, OVSIntPort, OVSPort, found 'ethernet'
    - >-
      pve1, pve2, pve3: pve_network_interfaces[vmbr0].bridge_ports: eno1 is of type ethernet, expected eth, bond or vlan
- name: a mode of a bond that is none
  set: {pve.pve_network_interfaces.4.bond_mode: lacp}
  errors:
    - >-
      pve1, pve2, pve3: pve_network_interfaces[bond0].bond_mode: expected one of balance-rr, active-backup, balance-xor,
      broadcast, 802.3ad, balance-tlb, balance-alb, found 'lacp'. 802.3ad is LACP
- name: a port of an OVS bridge that is not there
  set: {pve.pve_network_interfaces.7: {name: vmbr9, type: OVSBridge, ovs_ports: [bond9]}, pve.pve_network_state: overridden}
  errors:
    - >-
      pve1, pve2, pve3: pve_network_interfaces[vmbr9].ovs_ports: no interface `bond9` (did you mean `bond0`?)
- name: an interface without a name
  set: {pve.pve_network_interfaces.7: {type: bridge}}
  errors:
    - >-
      pve1, pve2, pve3: pve_network_interfaces[7]: interface without a name
- name: types of options of interfaces
  set:
    pve.pve_network_interfaces.6.bridge_stp: perhaps
    pve.pve_network_interfaces.0.comments: [a, b]
    pve.pve_network_interfaces.7: {name: vmbr1, bridge_ports: {eno7: true}, autostart: maybe}
    pve.pve_network_interfaces.4.slaves: [eno3, [eno4]]
  errors:
    - >-
      pve1, pve2, pve3: pve_network_interfaces[eno1].comments: expected a string, found a list
    - >-
      pve1, pve2, pve3: pve_network_interfaces[bond0].slaves[1]: expected a string, found a list
    - >-
      pve1, pve2, pve3: pve_network_interfaces[vmbr0].bridge_stp: expected true or false, found 'perhaps'
    - >-
      pve1, pve2, pve3: pve_network_interfaces[vmbr1].bridge_ports: expected a list, found a dictionary
    - >-
      pve1, pve2, pve3: pve_network_interfaces[vmbr1].autostart: expected true or false, found 'maybe'
- name: devices in a circle
  set:
    pve.pve_network_interfaces.7: {name: bond7, slaves: [bond8]}
    pve.pve_network_interfaces.8: {name: bond8, slaves: [bond7]}
  errors:
    - >-
      pve1, pve2, pve3: pve_network_interfaces[bond7]: depends on itself: bond7 > bond8 > bond7
- name: a MAC address without quotes
  set: {pve2.pve_network_interfaces: [{name: nic0, match: {mac: 12:34:56:10:20:30}}]}
  errors:
    - >-
      pve2: pve_network_interfaces[nic0].match.mac: expected a MAC address such as 52:54:00:12:34:56, found 9783973230.
      Put it in quotes
  warnings:
    - >-
      pve2: ansible_host: no interface in pve_network_interfaces has the address 192.0.2.12
    - >-
      pve2: pve_cluster_links[0].address: no interface in pve_network_interfaces has the address 198.51.100.12
    - >-
      pve2: pve_cluster_links[1].address: no interface in pve_network_interfaces has the address 192.0.2.12
    - >-
      pve2: pve_ceph_network: this host has no address in 203.0.113.0/24 for its Ceph daemons. Its addresses:
      192.0.2.12, 198.51.100.12
- name: a bridge without ports in a declared network
  set: {pve.pve_network_interfaces.7: {name: vmbr1, bridge_ports: [], addresses: [203.0.113.99/24], mtu: 9000}}
  errors:
    - >-
      pve1: pve_network_interfaces[vmbr1].addresses: 203.0.113.99 is also assigned to pve2, pve3
    - >-
      pve2: pve_network_interfaces[vmbr1].addresses: 203.0.113.99 is also assigned to pve1, pve3
    - >-
      pve3: pve_network_interfaces[vmbr1].addresses: 203.0.113.99 is also assigned to pve1, pve2
- name: lists where there is one text, and the other way round
  set:
    pve.pve_network_interfaces.7: {name: int1, type: OVSIntPort, ovs_bridge: [vmbr1]}
    pve.pve_network_interfaces.8: {name: vlan9, vlan_raw_device: {eno1: 9}}
    pve.pve_network_interfaces.9: {name: eno9, method: [dhcp], routes: {to: 10.0.0.0/8, via: 192.0.2.9}}
  errors:
    - >-
      pve1, pve2, pve3: pve_network_interfaces[eno9].method: expected one of static, dhcp, manual, found '['dhcp']'
    - >-
      pve1, pve2, pve3: pve_network_interfaces[int1].ovs_bridge: no OVS bridge `['vmbr1']`
    - >-
      pve1, pve2, pve3: pve_network_interfaces[vlan9].vlan_raw_device: expected a string, found a dictionary
    - >-
      pve1, pve2, pve3: pve_network_interfaces[eno9].routes: expected a list, found a dictionary

# ---- the links of corosync, and votes

- name: a link less on one node
  set: {pve3.pve_cluster_links: [{number: 0, address: 198.51.100.13}]}
  errors:
    - >-
      pve3: pve_cluster_links: expected links 0, 1 as on pve1, pve2, found link 0
- name: other link numbers on one node
  set: {pve3.pve_cluster_links: [{number: 0, address: 198.51.100.13}, {number: 2, address: 192.0.2.13}]}
  errors:
    - >-
      pve3: pve_cluster_links: expected links 0, 1 as on pve1, pve2, found links 0, 2
- name: a link number twice
  set: {pve.pve_cluster_links.1.number: 0}
  errors:
    - >-
      pve1, pve2, pve3: pve_cluster_links[1].number: link 0 is listed twice
- name: a link number that is too large
  set: {pve.pve_cluster_links.1.number: 8}
  errors:
    - >-
      pve1, pve2, pve3: pve_cluster_links[1].number: expected 0 to 7, found 8
- name: an address for two links
  set: {pve.pve_cluster_links.0.address: "{{ ansible_host }}"}
  errors:
    - >-
      pve1: pve_cluster_links[1].address: 192.0.2.11 is already the address of link 0
    - >-
      pve2: pve_cluster_links[1].address: 192.0.2.12 is already the address of link 0
    - >-
      pve3: pve_cluster_links[1].address: 192.0.2.13 is already the address of link 0
  warnings:
    - >-
      pve1, pve2, pve3: pve_cluster_links[1].address: link 0 is in the same network, 192.0.2.0/24. Use a separate
      network for each link, so that one can fail
- name: a link in two networks
  set:
    pve2.pve_cluster_links: [{number: 0, address: 203.0.113.12}, {number: 1, address: 192.0.2.12}]
    pve.pve_network_interfaces.4.bond_lacp_rate: fast
  errors:
    - >-
      pve2: pve_cluster_links[0].address: 203.0.113.12 is not in 198.51.100.0/24, the network of link 0 on pve1
- name: a name as the address of a link
  set: {pve2.cluster_address: pve2-corosync}
  errors:
    - >-
      pve2: pve_cluster_links[0].address: expected an IP address, found 'pve2-corosync'
    - >-
      pve2: pve_network_interfaces[eno2].addresses: expected an address with its prefix such as 192.0.2.11/24, found
      'pve2-corosync/24'
- name: a loopback address as the address of a link
  set: {pve2.cluster_address: 127.0.0.1}
  errors:
    - >-
      pve2: pve_cluster_links[0].address: other nodes cannot reach 127.0.0.1
    - >-
      pve2: pve_network_interfaces[eno2].addresses: 127.0.0.1/24 cannot be assigned to an interface
- name: a priority that is too large
  set: {pve.pve_cluster_links.0.priority: 256}
  errors:
    - >-
      pve1, pve2, pve3: pve_cluster_links[0].priority: expected 0 to 255, found 256
- name: an address of a link that no interface has
  set: {pve.pve_network_state: overridden}
  unset: [pve.pve_network_interfaces.1.addresses]
  errors:
    - >-
      pve1: pve_cluster_links[0].address: no interface in pve_network_interfaces has the address 198.51.100.11
    - >-
      pve2: pve_cluster_links[0].address: no interface in pve_network_interfaces has the address 198.51.100.12
    - >-
      pve3: pve_cluster_links[0].address: no interface in pve_network_interfaces has the address 198.51.100.13
- name: no vote
  set: {pve2.pve_cluster_votes: 0}
  errors:
    - >-
      pve2: pve_cluster_votes: expected 1 or more, found 0
  warnings:
    - >-
      pve1: pve_cluster_votes: 2 votes: without 1 of them, the cluster has no quorum. Add a node, or set pve_cluster_qdevice
- name: a node id twice
  set: {pve1.pve_cluster_nodeid: 1, pve2.pve_cluster_nodeid: 1}
  errors:
    - >-
      pve2: pve_cluster_nodeid: 1 is already the node ID of pve1
- name: a member that is not in the group
  extra: {pve_cluster_members: [pve1, pve2, pve33]}
  errors:
    - >-
      pve1, pve2, pve3: pve_cluster_members[2]: no host `pve33` in pve (did you mean `pve3`?)
- name: a join with a password that is not there
  set: {pve.pve_cluster_join: password}
  errors:
    - >-
      pve1, pve2, pve3: pve_cluster_root_password: required because pve_cluster_join is 'password'. Set it to root's
      password on the cluster members

# ---- Ceph

- name: a monitor that is not in the group
  set: {pve.pve_ceph_mons: [pve1, pve2, pve4]}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_mons[2]: no host `pve4` in pve (did you mean `pve3`?)
- name: a monitor twice
  set: {pve.pve_ceph_mons: [pve1, pve2, pve2]}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_mons[2]: `pve2` is listed twice
- name: other monitors on one host
  set: {pve2.pve_ceph_mons: [pve1, pve2, pve3, pve1, pve2]}
  errors:
    - >-
      pve2: pve_ceph_mons: differs from pve1. It must be the same on all nodes
    - >-
      pve2: pve_ceph_mons[3]: `pve1` is listed twice
    - >-
      pve2: pve_ceph_mons[4]: `pve2` is listed twice
- name: a disk by its kernel name
  set: {pve1.pve_ceph_osds: [{device: /dev/sdb}]}
  errors:
    - >-
      pve1: pve_ceph_osds[0].device: expected a stable path (/dev/disk/by-id/… or /dev/disk/by-path/…), found '/dev/sdb'
- name: a faster disk by its kernel name
  set: {pve.pve_ceph_osds.0.db_device: /dev/nvme0n1}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_osds[0].db_device: expected a stable path (/dev/disk/by-id/… or /dev/disk/by-path/…),
      found '/dev/nvme0n1'
- name: a disk twice
  set: {pve.pve_ceph_osds.1.device: /dev/disk/by-id/nvme-one}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_osds[1].device: /dev/disk/by-id/nvme-one is already used by pve_ceph_osds[0]
- name: a disk for data and for a database
  set: {pve.pve_ceph_osds.0.db_device: /dev/disk/by-path/pci-0000:01:00.0-nvme-1}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_osds[0].db_device: /dev/disk/by-path/pci-0000:01:00.0-nvme-1 is the data disk of
      pve_ceph_osds[1]
- name: disks without monitors
  unset: [pve.pve_ceph_mons]
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_mons: required because pve_ceph_osds is set
- name: sizes without a device
  set:
    pve.pve_ceph_osds.0: {device: /dev/disk/by-id/nvme-one, db_size: 60}
    pve.pve_ceph_osds.1: {device: /dev/disk/by-id/b, wal_device: /dev/disk/by-id/c, wal_size: 0}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_osds[0].db_size: only valid with db_device
    - >-
      pve1, pve2, pve3: pve_ceph_osds[1].wal_size: expected 0.5 GiB or more, found 0
- name: a manager that is not in the group
  set: {pve.pve_ceph_mgrs: [pve1, pve5]}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_mgrs[1]: no host `pve5` in pve (did you mean `pve3`?)
- name: a metadata server twice
  set: {pve.pve_ceph_mds: [pve1, pve2, pve1]}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_mds[2]: `pve1` is listed twice
- name: object gateways on a host that is not there, with a strange address
  set: {pve.pve_ceph_rgw: [pve1, pve5], pve.pve_ceph_rgw_address: 192.0.2.300}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_rgw[1]: no host `pve5` in the inventory (did you mean `pve3`?)
    - >-
      pve1, pve2, pve3: pve_ceph_rgw_address: expected an IPv4 address without a prefix, found '192.0.2.300'
- name: S3 users without a gateway, and a bucket of nobody
  set:
    pve.pve_ceph_rgw_users: [{name: backup}]
    pve.pve_ceph_rgw_buckets: [{name: pbs, owner: restic}]
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_rgw: required because pve_ceph_rgw_users is set
- name: a monitor that is to go and to be there
  set: {pve.pve_ceph_mons_remove: [pve3]}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_mons_remove[0]: `pve3` is still listed in pve_ceph_mons
- name: no network for Ceph
  set: {pve.pve_networks.storage.purposes: [storage]}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_network: required, unless a network in pve_networks has the purpose ceph_public
- name: two networks for Ceph
  set: {pve.pve_networks.cluster.purposes: [cluster, ceph_public]}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_network: 2 networks have the purpose ceph_public: cluster (198.51.100.0/24), storage
      (203.0.113.0/24). Set this variable to one of them
- name: a network for Ceph that is none
  set: {pve.pve_ceph_network: storage}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_network: expected a network in CIDR notation such as 192.0.2.0/24, found 'storage'
- name: an address in the place of a network for Ceph
  set: {pve.pve_ceph_network: 203.0.113.11/24}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_network: expected the network address 203.0.113.0/24, found '203.0.113.11/24'
- name: a network for Ceph without an address of one host
  set:
    pve.pve_network_state: overridden
    pve3.pve_network_interfaces:
      - {name: eno1, addresses: ["{{ ansible_host }}/24"]}
      - {name: eno2, addresses: ["{{ cluster_address }}/24"]}
  errors:
    - >-
      pve3: pve_ceph_network: this host has no address in 203.0.113.0/24 for its Ceph daemons. Its addresses:
      192.0.2.13, 198.51.100.13
- name: a network for Ceph that differs between hosts
  set: {pve.pve_ceph_cluster_network: 198.51.100.0/24, pve2.pve_ceph_cluster_network: 203.0.113.0/24}
  errors:
    - >-
      pve2: pve_ceph_cluster_network: expected '198.51.100.0/24' as on pve1, found '203.0.113.0/24'. It must be the same
      on all nodes
- name: more copies than hosts
  set: {pve.pve_ceph_pools: [{name: vms, size: 4}]}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_pools[vms].size: 4 copies need 4 hosts with OSDs, found 3.
      While a lost node awaits its replacement, add PG_DEGRADED and TOO_FEW_OSDS to pve_ceph_health_accept
- name: the default number of copies on two hosts
  set: {pve3.pve_ceph_osds: [], pve.pve_ceph_pools: [{name: vms}, {name: small, size: 2}]}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_pools[vms].size: 3 copies (the default) need 3 hosts with OSDs, found 2.
      While a lost node awaits its replacement, add PG_DEGRADED and TOO_FEW_OSDS to pve_ceph_health_accept
- name: pools that wait for the replacement of a lost node
  set:
    pve3.pve_ceph_osds: []
    pve.pve_ceph_health_accept: [PG_DEGRADED]
    pve.pve_ceph_pools: [{name: vms}, {name: strict, min_size: 3}, {name: bulk, erasure_coding: {k: 3, m: 1}}]
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_pools[strict].min_size: 3 would block all I/O, because the number of hosts with OSDs is 2.
      Lower it until OSDs are added
    - >-
      pve1, pve2, pve3: pve_ceph_pools[bulk].erasure_coding: k=3 and m=1 need 4 hosts with OSDs, found 2
  warnings:
    - >-
      pve1, pve2, pve3: pve_ceph_pools[vms].size: 3 copies (the default) need 3 hosts with OSDs, found 2. The pool stays degraded
      until OSDs are added
    - >-
      pve1, pve2, pve3: pve_ceph_pools[strict].size: 3 copies (the default) need 3 hosts with OSDs, found 2. The pool stays
      degraded until OSDs are added
- name: more copies than disks
  set:
    pve.pve_ceph_crush_rules: [{name: any, type: replicated, failure_domain: osd}]
    pve.pve_ceph_pools: [{name: vms, size: 6, crush_rule: any}, {name: all, size: 7, crush_rule: any}]
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_pools[all].size: 7 copies need 7 OSDs, found 6.
      While a lost node awaits its replacement, add PG_DEGRADED and TOO_FEW_OSDS to pve_ceph_health_accept
- name: more parts than hosts
  set: {pve.pve_ceph_pools: [{name: bulk, erasure_coding: {k: 4, m: 2}}]}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_pools[bulk].erasure_coding: k=4 and m=2 need 6 hosts with OSDs, found 3
- name: a misspelt key in a pool
  set: {pve.pve_ceph_pools: [{name: vms, autoscale: 'on'}, {name: more, sizes: 2}]}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_pools[vms].autoscale: unknown key (did you mean `pg_autoscale_mode`?)
    - >-
      pve1, pve2, pve3: pve_ceph_pools[more].sizes: unknown key (did you mean `size`?)
- name: settings of a pool that are none
  set:
    pve.pve_ceph_pools:
      - {name: vms, size: 8, min_size: 9, pg_autoscale_mode: always, target_size: much}
      - {name: bulk, erasure_coding: {k: 1, n: 2}}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_pools[vms].size: 8 copies need 8 hosts with OSDs, found 3.
      While a lost node awaits its replacement, add PG_DEGRADED and TOO_FEW_OSDS to pve_ceph_health_accept
    - >-
      pve1, pve2, pve3: pve_ceph_pools[vms].min_size: 9 is more than the pool's size of 8
    - >-
      pve1, pve2, pve3: pve_ceph_pools[vms].pg_autoscale_mode: expected one of on, off, warn, found 'always'
    - >-
      pve1, pve2, pve3: pve_ceph_pools[vms].size: expected 1 to 7, found 8
    - >-
      pve1, pve2, pve3: pve_ceph_pools[vms].min_size: expected 1 to 7, found 9
    - >-
      pve1, pve2, pve3: pve_ceph_pools[vms].target_size: expected a size such as 500G, found 'much'
    - >-
      pve1, pve2, pve3: pve_ceph_pools[bulk].erasure_coding.k: expected 2 or more, found 1
- name: more parts than hosts, in Proxmox's own words
  set:
    pve.pve_ceph_pools:
      - {name: bulk, erasure_coding: 'k=3,m=1'}
      - {name: flat, erasure_coding: 'k=4,m=2,failure-domain=osd'}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_pools[bulk].erasure_coding: k=3 and m=1 need 4 hosts with OSDs, found 3.
      While a lost node awaits its replacement, add PG_DEGRADED and TOO_FEW_OSDS to pve_ceph_health_accept
- name: a pool twice
  set: {pve.pve_ceph_pools: [{name: vms}, {name: vms, size: 2}]}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_pools[vms]: listed twice
- name: a data pool of CephFS that is not listed
  set:
    pve.pve_ceph_pools: [{name: vms}, {name: bulk, erasure_coding: {k: 2, m: 1}}]
    pve.pve_ceph_filesystems: [{name: cephfs, data_pools: [bulk-data, blk]}]
    pve.pve_ceph_mds: [pve1, pve2]
  warnings:
    - >-
      pve1, pve2, pve3: pve_ceph_filesystems[cephfs].data_pools: no Ceph pool `blk` (did you mean `bulk`?). pve_ceph_pools does
      not list it, so it must exist already
- name: a setting of Ceph for nobody
  set: {pve.pve_ceph_settings: [{who: pve1, name: osd_memory_target, value: 4G}]}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_settings[pve1 osd_memory_target].who: expected global, mon, mgr, osd, mds or client, with an
      optional .ID and an optional mask such as /class:ssd, found 'pve1'
- name: a flag of Ceph that is none
  set: {pve.pve_ceph_flags: {noout: true, nowhere: true}}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_flags.nowhere: unknown flag. Valid flags: nobackfill, nodeep-scrub, nodown, noin,
      noout, norebalance, norecover, noscrub, notieragent, noup, pause, noautoscale
- name: a pool that is to go and to be there
  set: {pve.pve_ceph_pools: [{name: vms}], pve.pve_ceph_pools_remove: [vms]}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_pools_remove[0]: `vms` is still listed in pve_ceph_pools
- name: a file system without a metadata server
  set: {pve.pve_ceph_filesystems: [{name: cephfs}]}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_mds: required because pve_ceph_filesystems is set
- name: a file system without a standby
  set: {pve.pve_ceph_filesystems: [{name: cephfs}], pve.pve_ceph_mds: [pve1]}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_mds: expected at least 2 hosts, one of them as standby, found 1. Add a host, or accept
      MDS_INSUFFICIENT_STANDBY in pve_ceph_health_accept
- name: pools without Ceph
  unset: [pve.pve_ceph_mons, pve.pve_ceph_osds]
  set: {pve.pve_ceph_pools: [{name: vms}]}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_mons: required because pve_ceph_pools is set
- name: a disk to wipe
  set: {pve1.pve_ceph_osds: [{device: /dev/disk/by-id/a, wipe: true}], pve2.ceph_allow_wipe: true}
  errors:
    - >-
      pve2: ceph_allow_wipe: only valid as an extra variable (-e), not in the inventory. Consent to wipe disks is given
      for a single run
  warnings:
    - >-
      pve1: pve_ceph_osds[0].wipe: ignored without -e ceph_allow_wipe=true. Remove it once the disk is wiped
- name: several OSDs on a disk with a faster one
  set: {pve.pve_ceph_osds.0.osds_per_device: 2, pve.pve_ceph_osds.1.osds_per_device: 0}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_osds[0].osds_per_device: cannot be combined with db_device
    - >-
      pve1, pve2, pve3: pve_ceph_osds[1].osds_per_device: expected 1 or more, found 0
- name: a disk that is to go and to be there
  set: {pve.pve_ceph_osds_remove: [/dev/disk/by-id/nvme-one, /dev/sdq]}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_osds_remove[0]: /dev/disk/by-id/nvme-one is still listed in pve_ceph_osds[0]
    - >-
      pve1, pve2, pve3: pve_ceph_osds_remove[1]: expected a stable path (/dev/disk/by-id/… or /dev/disk/by-path/…),
      found '/dev/sdq'
- name: a dead OSD replaced twice
  set:
    pve1.pve_ceph_osds: [{device: /dev/disk/by-id/a, replaces: [3]}]
    pve2.pve_ceph_osds: [{device: /dev/disk/by-id/b, replaces: [4, 3]}]
  errors:
    - >-
      pve2: pve_ceph_osds[0].replaces: OSD 3 is already replaced by pve_ceph_osds[0].replaces on pve1
- name: a release of Ceph that is none
  set: {pve.pve_ceph_release: nautilus}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_release: expected one of quincy, reef, squid, tentacle, umbrella, found 'nautilus'
- name: a health check in small letters
  set: {pve.pve_ceph_health_accept: [OSDMAP_FLAGS, noout]}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_health_accept[1]: expected a health check such as OSDMAP_FLAGS, found 'noout'
- name: a secret of another Ceph in a wrong place
  set: {pve.pve_ceph_external: [{storage: far, type: rbd, monhost: [192.0.2.99], keyring: [s3cr3t-keyring]}]}
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_external[0].keyring: expected a string, found a list

# ---- storage

- name: a storage without what its type needs
  unset: [pve.pve_storage_definitions.0.server, pve.pve_storage_definitions.0.export]
  errors:
    - >-
      pve1, pve2, pve3: pve_storage_definitions[nas].server: required for type nfs
    - >-
      pve1, pve2, pve3: pve_storage_definitions[nas].export: required for type nfs
- name: a setting of another type
  set: {pve.pve_storage_definitions.1.export: /export}
  errors:
    - >-
      pve1, pve2, pve3: pve_storage_definitions[backup].export: not an option of type dir; it has bwlimit, content,
      content_dirs, create_base_path, create_subdirs, disable, format, is_mountpoint, max_protected_backups, maxfiles,
      mkdir, nodes, path, preallocation, prune_backups, shared, snapshot_as_volume_chain
- name: a type of storage that is none
  set: {pve.pve_storage_definitions.0.type: nfs4}
  errors:
    - >-
      pve1, pve2, pve3: pve_storage_definitions[nas].type: expected one of btrfs, cephfs, cifs, dir, esxi, glusterfs, iscsi,
      iscsidirect, lvm, lvmthin, nfs, nvmeof, pbs, rbd, zfs, zfspool, found 'nfs4'
- name: a storage twice
  set: {pve.pve_storage_definitions.1.storage: nas}
  errors:
    - >-
      pve1, pve2, pve3: pve_storage_definitions[nas]: listed twice
- name: content that the type does not take
  set: {pve.pve_storage_definitions.0.content: [isos]}
  errors:
    - >-
      pve1, pve2, pve3: pve_storage_definitions[nas].content[0]: expected one of images, rootdir, vztmpl, iso, backup,
      snippets, import, none, vm-vol, vm-state, ct-vol, found 'isos'
- name: content that another type takes
  set: {pve.pve_storage_definitions.2: {storage: fast, type: lvmthin, vgname: pve, thinpool: data, content: [iso]}}
  errors:
    - >-
      pve1, pve2, pve3: pve_storage_definitions[fast].content: expected one of images, rootdir, vm-vol, vm-state, ct-vol for
      type lvmthin, found 'iso'
- name: a server that is none
  set: {pve.pve_storage_definitions.0.server: "nas 1"}
  errors:
    - >-
      pve1, pve2, pve3: pve_storage_definitions[nas].server: expected an address or a host name, found 'nas 1'
- name: a path that is relative
  set: {pve.pve_storage_definitions.1.path: srv/backup}
  errors:
    - >-
      pve1, pve2, pve3: pve_storage_definitions[backup].path: expected an absolute path, found 'srv/backup'
- name: a storage on a node that is not there
  set: {pve.pve_storage_definitions.0.nodes: [pve1, pve22]}
  errors:
    - >-
      pve1, pve2, pve3: pve_storage_definitions[nas].nodes: no node `pve22` (did you mean `pve2`?)
- name: a wrong word in a retention
  set: {pve.pve_storage_definitions.1.prune_backups: {keep_dayly: 7}}
  errors:
    - >-
      pve1, pve2, pve3: pve_storage_definitions[backup].prune_backups: unknown key `keep_dayly` (did you mean
      `keep_daily`?)
- name: a schedule without quotes
  set: {pve.pve_backup_jobs: [{id: nightly, storage: backup, all: true, schedule: 1320}]}
  errors:
    - >-
      pve1, pve2, pve3: pve_backup_jobs[nightly].schedule: expected a calendar event such as 'mon..fri 02:30', found
      '1320'. Put times in quotes, or YAML reads them as numbers
- name: a port that is too large
  set: {pve.pve_storage_definitions.2: {storage: pbs1, type: pbs, server: 192.0.2.30, datastore: d, port: 70000}}
  errors:
    - >-
      pve1, pve2, pve3: pve_storage_definitions[pbs1].port: expected 1 to 65535, found 70000
- name: a local pool with the type of ZFS over iSCSI
  set: {pve.pve_storage_definitions.2: {storage: tank, type: zfs, pool: rpool/data, content: [images]}}
  errors:
    - >-
      pve1, pve2, pve3: pve_storage_definitions[tank].type: zfs requires portal, target, blocksize, iscsiprovider. For a
      pool of the node itself, use zfspool
- name: storage that differs between hosts
  set: {pve3.pve_storage_definitions: []}
  errors:
    - >-
      pve3: pve_storage_definitions: differs from pve1. It must be the same on all nodes
- name: an illegal name does not hide the rest
  set:
    pve.pve_storage_definitions.0: {storage: my nas, type: nfs, server: 192.0.2.20, content: [rootdir], nodes: [pve9]}
    pve.pve_storage_definitions.1: {storage: b, type: dir, path: srv, prune_backups: {keep-dayly: 7}}
    pve.pve_mapping_resources: [{id: g, type: pci, map: [{node: pve1, path: "01:00", id: 10DE}]}, {id: u-b, type: usb}]
  errors:
    - >-
      pve1, pve2, pve3: pve_storage_definitions[my nas].storage: expected a storage ID (letters, digits, '-', '_' and
      '.', at least two characters), found 'my nas'
    - >-
      pve1, pve2, pve3: pve_storage_definitions[b].storage: expected a storage ID (letters, digits, '-', '_' and '.', at
      least two characters), found 'b'
    - >-
      pve1, pve2, pve3: pve_storage_definitions[b].path: expected an absolute path, found 'srv'
    - >-
      pve1, pve2, pve3: pve_storage_definitions[b].prune_backups: unknown key `keep-dayly` (did you mean `keep_daily`?)
    - >-
      pve1, pve2, pve3: pve_storage_definitions[my nas].export: required for type nfs
    - >-
      pve1, pve2, pve3: pve_storage_definitions[my nas].nodes: no node `pve9` (did you mean `pve3`?)
    - >-
      pve1, pve2, pve3: pve_mapping_resources[g].id: expected at least two letters, digits, '-' and '_', beginning with
      a letter, found 'g'
    - >-
      pve1, pve2, pve3: pve_mapping_resources[g].map[0].id: expected vendor and device ID in lower case, such as
      10de:1eb8, found '10DE'
    - >-
      pve1, pve2, pve3: pve_mapping_resources[g].map[0].path: expected PCI addresses such as 0000:01:00.0, separated by
      semicolons, found '01:00'
    - >-
      pve1, pve2, pve3: pve_mapping_resources[u-b].map: required for type usb

# ---- hardware mappings

- name: a mapping on a node that is not there
  set: {pve.pve_mapping_resources: [{id: gpu, type: pci, map: [{node: pve4, path: "0000:01:00.0", id: "10de:1eb8"}]}]}
  errors:
    - >-
      pve1, pve2, pve3: pve_mapping_resources[gpu].map[0].node: no node `pve4` (did you mean `pve3`?)
- name: a mapping without its type
  set: {pve.pve_mapping_resources: [{id: gpu, map: [{node: pve1, path: "0000:01:00.0", id: "10de:1eb8"}]}]}
  errors:
    - >-
      pve1, pve2, pve3: pve_mapping_resources[gpu].type: required, one of dir, pci, usb
- name: a mapping of a device with a wrong address
  set: {pve.pve_mapping_resources: [{id: gpu, type: pci, map: [{node: pve1, path: "01:00.0", id: "10de:1eb8"}]}]}
  errors:
    - >-
      pve1, pve2, pve3: pve_mapping_resources[gpu].map[0].path: expected PCI addresses such as 0000:01:00.0, separated by
      semicolons, found '01:00.0'
- name: a mapping without devices
  set: {pve.pve_mapping_resources: [{id: stick, type: usb}]}
  errors:
    - >-
      pve1, pve2, pve3: pve_mapping_resources[stick].map: required for type usb
- name: a mapping twice
  set:
    pve.pve_mapping_resources:
      - {id: stick, type: usb, map: [{node: pve1, id: "0529:0001"}]}
      - {id: stick, type: usb, map: [{node: pve2, id: "0529:0001"}]}
      - {id: stick, type: dir, map: [{node: pve2, path: /srv}]}
  errors:
    - >-
      pve1, pve2, pve3: pve_mapping_resources[stick]: listed twice

# ---- preflight

- name: a limit of preflight that is none
  set: {pve.pve_preflight_requirements: {memory_gb: 64}}
  errors:
    - >-
      pve1, pve2, pve3: pve_preflight_requirements.memory_gb: unknown limit (did you mean `memory_gib`?)
- name: a finding of preflight that is none
  set: {pve2.pve_preflight_overrides: {kvm_usabel: nothing runs there}}
  errors:
    - >-
      pve2: pve_preflight_overrides.kvm_usabel: unknown check (did you mean `kvm_usable`?)
- name: a finding of preflight accepted without a reason
  set: {pve2.pve_preflight_overrides: {kvm_usable: ""}}
  errors:
    - >-
      pve2: pve_preflight_overrides.kvm_usable: expected the reason for accepting this finding, found ''
- name: levels of preflight that are none
  set: {pve.pve_preflight_requirements: {levels: warn}}
  errors:
    - >-
      pve1, pve2, pve3: pve_preflight_requirements.levels: expected a dictionary of checks and levels, found 'warn'

# ---- secrets are not shown

- name: a wrong secret
  set: {pve.pve_cluster_root_password: [hunter22]}
  errors:
    - >-
      pve1, pve2, pve3: pve_cluster_root_password: expected a string, found a list
- name: a secret in a wrong place
  set: {pve.pve_cluster_root_password: hunter22, pve.pve_cluster_name: hunter22-hunter22}
  errors:
    - >-
      pve1, pve2, pve3: pve_cluster_name: expected at most 15 letters, digits and hyphens, not beginning or ending with
      a hyphen, found 'a hidden value'
- name: a secret that is a word of other sentences
  set: {pve.pve_cluster_root_password: node, pve.pve_storage_definitions.0.nodes: [pve9]}
  errors:
    - >-
      pve1, pve2, pve3: pve_storage_definitions[nas].nodes: no node `pve9` (did you mean `pve3`?)
- name: a wrong secret in a storage
  set: {pve.pve_storage_definitions.0.password: [s3cr3t-word], pve.pve_storage_definitions.0.keyring: s3cr3t-keyring}
  errors:
    - >-
      pve1, pve2, pve3: pve_storage_definitions[nas].password: expected a string, found a list
    - >-
      pve1, pve2, pve3: pve_storage_definitions[nas].keyring: not an option of type nfs; it has bwlimit, content,
      content_dirs, create_base_path, create_subdirs, disable, export, format, max_protected_backups, maxfiles, mkdir,
      nodes, options, path, preallocation, prune_backups, server, snapshot_as_volume_chain
- name: a subscription key that is none, a secret
  set: {pve1.pve_host_subscription_key: correct-horse-battery}
  errors:
    - >-
      pve1: pve_host_subscription_key: expected a Proxmox VE subscription key such as pve2c-0123456789,
      found a hidden value

# ---- many at once

- name: several faults of several kinds
  set:
    pve.pve_host_reboot_timeout: soon
    pve.pve_storge_state: merged
    pve1.pve_host_name: pve_1
    pve2.cluster_address: 198.51.10.12
    pve3.ansible_host: 192.0.2.12
    pve.pve_networks.storage.gateway: 203.0.114.1
    pve.pve_network_interfaces.6.bridge_ports: [eno1, eno3]
    pve.pve_ceph_osds.1.device: /dev/sdc
    pve.pve_storage_definitions.1.path: srv
  errors:
    - >-
      pve1, pve2, pve3: pve_host_reboot_timeout: expected an integer, found 'soon'
    - >-
      pve1, pve2, pve3: pve_storge_state: unknown variable (did you mean `pve_storage_state`?)
    - >-
      pve1, pve2, pve3: pve_networks.storage.gateway: 203.0.114.1 is not in 203.0.113.0/24
    - >-
      pve1: pve_host_name: expected at most 63 letters, digits and hyphens, not beginning or ending with a hyphen, found
      'pve_1'
    - >-
      pve2: ansible_host: 192.0.2.12 is also assigned to pve3
    - >-
      pve3: ansible_host: 192.0.2.12 is also assigned to pve2
    - >-
      pve2: pve_cluster_links[0].address: 198.51.10.12 is not in management (192.0.2.0/24), cluster (198.51.100.0/24) or
      storage (203.0.113.0/24)
    - >-
      pve2: pve_network_interfaces[eno2].addresses: 198.51.10.12 is not in management (192.0.2.0/24), cluster
      (198.51.100.0/24) or storage (203.0.113.0/24)
    - >-
      pve1, pve2, pve3: pve_network_interfaces[vmbr0].bridge_ports: eno3 is already used by bond0
    - >-
      pve1, pve2, pve3: pve_ceph_osds[1].device: expected a stable path (/dev/disk/by-id/… or /dev/disk/by-path/…),
      found '/dev/sdc'
    - >-
      pve1, pve2, pve3: pve_storage_definitions[backup].path: expected an absolute path, found 'srv'
    - >-
      pve1, pve2, pve3: pve_storage_definitions[nas].nodes: no node `pve1` (did you mean `pve_1`?)

# ---- access

- name: access that the tables refuse
  set:
    pve.pve_access_users:
      - {userid: alice, groups: [ops]}
      - {userid: bob@pve, password: canary, enabel: true}
    pve.pve_access_roles: [{roleid: Operator, privs: [audit]}]
    pve.pve_access_realms: [{realm: corp, type: ldap, server1: ldap.example.org, mode: ldaps, verify: true}]
    pve.pve_access_acls: [{path: /, ugid: root@pam, roleid: Operator}]
    pve.pve_access_pools: [{poolid: a/1}]
    pve.pve_access_tokens: [{tokenid: deploy, regenerate: sometimes}]
  errors:
    - >-
      pve1, pve2, pve3: pve_access_roles[Operator].privs: expected a privilege such as VM.Audit, found 'audit'
    - >-
      pve1, pve2, pve3: pve_access_realms[corp].base_dn: required for type ldap
    - >-
      pve1, pve2, pve3: pve_access_realms[corp].user_attr: required for type ldap
    - >-
      pve1, pve2, pve3: pve_access_users[bob@pve].enabel: unknown key (did you mean `enable`?)
    - >-
      pve1, pve2, pve3: pve_access_users[alice].userid: expected a user such as alice@pve, with at most 64 characters,
      found 'alice'
    - >-
      pve1, pve2, pve3: pve_access_users[bob@pve].password: expected 8 to 64 characters, found a value that is not shown
    - >-
      pve1, pve2, pve3: pve_access_tokens[deploy].regenerate: expected one of never, lost, always, found 'sometimes'
    - >-
      pve1, pve2, pve3: pve_access_tokens[deploy].tokenid: expected a token such as alice@pve!deploy, found 'deploy'
    - >-
      pve1, pve2, pve3: pve_access_acls[/ root@pam Operator].ugid: root@pam always has all permissions, so Proxmox
      stores no entries for it
  warnings:
    - >-
      pve1, pve2, pve3: pve_access_pools[a/1].poolid: no pool `a`. pve_access_pools does not list it, so it must exist
      already
- name: names that no list has, where only the lists count
  set:
    pve.pve_access_state: overridden
    pve.pve_access_realms: []
    pve.pve_access_groups: [{groupid: operators}]
    pve.pve_access_roles: []
    pve.pve_access_users:
      - {userid: alice@corp, groups: [operator]}
    pve.pve_access_tokens: [{tokenid: bob@pve!x1}]
    pve.pve_access_acls:
      - {path: /, ugid: admins, roleid: Opera}
  errors:
    - >-
      pve1, pve2, pve3: pve_access_users[alice@corp].groups: no group `operator` (did you mean `operators`?)
    - >-
      pve1, pve2, pve3: pve_access_users[alice@corp].userid: no realm `corp`
    - >-
      pve1, pve2, pve3: pve_access_tokens[bob@pve!x1].tokenid: no user `bob@pve`
    - >-
      pve1, pve2, pve3: pve_access_acls[/ admins Opera].roleid: no role `Opera`
    - >-
      pve1, pve2, pve3: pve_access_acls[/ admins Opera].ugid: no group `admins`
  warnings:
    - >-
      pve1, pve2, pve3: pve_access_tokens[bob@pve!x1]: bob@pve!x1 has no permissions. Grant it a role, or set privsep: false
- name: names that no list has, and the cluster perhaps
  set:
    pve.pve_access_groups: []
    pve.pve_access_users:
      - {userid: alice@corp, groups: [operators], email: nobody}
  errors:
    - >-
      pve1, pve2, pve3: pve_access_users[alice@corp].email: expected an email address, found 'nobody'
  warnings:
    - >-
      pve1, pve2, pve3: pve_access_users[alice@corp].groups: no group `operators`. pve_access_groups does not list it,
      so it must exist already

# ---- access that does not fit

- name: passwords where none are kept, a realm that cannot be synchronised, two files in one
  set:
    pve.pve_access_realms:
      - {realm: sso, type: openid, issuer_url: 'https://sso.example.org', client_id: pve, default: true}
      - {realm: pve, default: true}
    pve.pve_access_realm_sync_jobs: [{id: all, realm: sso, schedule: hourly, scope: both}]
    pve.pve_access_users: [{userid: alice@sso, password: canary-alice}, {userid: bob@pve}]
    pve.pve_access_tokens:
      - {tokenid: bob@pve!one, secret_file: /root/token, privsep: false}
      - {tokenid: bob@pve!two, secret_file: /root/token, privsep: false}
  errors:
    - >-
      pve1, pve2, pve3: pve_access_users[alice@sso].password: only valid in realms pam and pve, not in `sso`
    - >-
      pve1, pve2, pve3: pve_access_realm_sync_jobs[all].realm: expected a realm of type ad or ldap, found `sso` of type
      openid
    - >-
      pve1, pve2, pve3: pve_access_realms: only one realm can be the default, found sso, pve
    - >-
      pve1, pve2, pve3: pve_access_tokens[bob@pve!two].secret_file: /root/token is already the secret file of
      bob@pve!one

- name: rights of a directory's group and of its user
  set:
    pve.pve_access_state: overridden
    pve.pve_access_realms:
      - realm: corp
        type: ldap
        server1: 192.0.2.20
        mode: ldaps
        verify: true
        base_dn: dc=example,dc=org
        user_attr: uid
        sync: missing
        sync_defaults_options: {remove_vanished: acl}
    pve.pve_access_realm_sync_jobs: [{id: all, realm: corp, schedule: hourly, scope: both}]
    pve.pve_access_groups: []
    pve.pve_access_users: [{userid: bob@corp, groups: [admins-corp]}]
    pve.pve_access_acls:
      - {path: /, ugid: admins-corp, roleid: Administrator}
      - {path: /vms, ugid: alice@corp, roleid: PVEVMAdmin}
  warnings:
    - >-
      pve1, pve2, pve3: pve_access_acls[/].ugid: admins-corp gets this role back after a sync of the realm corp has
      revoked it. Add entry to remove_vanished
    - >-
      pve1, pve2, pve3: pve_access_acls[/vms].ugid: alice@corp gets this role back after a sync of the realm corp has
      revoked it. Grant it to a group of the directory
    - >-
      pve1, pve2, pve3: pve_access_users[bob@corp].groups: a sync sets the members of admins-corp. Take that out of the
      inventory

# ---- HA, notifications, replication

- name: places of HA that are each no good
  set:
    pve.pve_ha_guests: [{sid: 'vm:110'}, {sid: 'vm:111', max_restart: many}, {sid: 'vm:111'}, {sid: 'qemu:3', stat: started}]
    pve.pve_ha_placement:
      - {name: fast, how: pin, guests: ['vm:110'], nodes: [pve1, pve4]}
      - {name: nowhere, how: prefer, guests: ['vm:110']}
      - {name: alone, how: apart, guests: ['vm:110']}
      - {name: strange, how: together, guests: ['vm:110', 'ct:300'], nodes: [pve1]}
  errors:
    - >-
      pve1, pve2, pve3: pve_ha_guests[vm:111].max_restart: expected an integer, found 'many'
    - >-
      pve1, pve2, pve3: pve_ha_guests[qemu:3].stat: unknown key (did you mean `state`?)
    - >-
      pve1, pve2, pve3: pve_ha_guests[vm:111]: listed twice
    - >-
      pve1, pve2, pve3: pve_ha_guests[qemu:3].sid: expected a guest such as vm:100 or ct:101, found 'qemu:3'
    - >-
      pve1, pve2, pve3: pve_ha_placement[fast].nodes: no node `pve4` (did you mean `pve3`?)
    - >-
      pve1, pve2, pve3: pve_ha_placement[nowhere].nodes: required for `prefer`
    - >-
      pve1, pve2, pve3: pve_ha_placement[alone].guests: expected 2 or more guests, found 1
    - >-
      pve1, pve2, pve3: pve_ha_placement[strange].nodes: not valid for `together`
    - >-
      pve1, pve2, pve3: pve_ha_placement[strange].guests: not in pve_ha_guests: ct:300
- name: a way of placing that does not exist
  set:
    pve.pve_ha_guests: [{sid: 'vm:110'}]
    pve.pve_ha_placement: [{name: strange, how: beside, guests: ['vm:110']}]
  errors:
    - >-
      pve1, pve2, pve3: pve_ha_placement[0].how: expected one of pin, prefer, exclude, avoid, together, apart, found 'beside'
- name: places of HA that do not exist together
  set:
    pve.pve_ha_guests: [{sid: 'vm:110'}, {sid: 'vm:111'}, {sid: 'vm:112'}, {sid: 'ct:120'}]
    pve.pve_ha_placement:
      - {name: couple, how: together, guests: ['vm:110', 'vm:111']}
      - {name: rivals, how: apart, guests: ['vm:111', 'vm:110']}
      - {name: many, how: apart, guests: ['vm:110', 'vm:111', 'vm:112', 'ct:120']}
      - {name: here, how: pin, guests: ['ct:120'], nodes: [pve1]}
      - {name: there, how: prefer, guests: ['ct:120'], nodes: [pve2]}
  errors:
    - >-
      pve1, pve2, pve3: pve_ha_placement[many]: keeps 4 HA resources apart, but the cluster has 3 nodes
    - >-
      pve1, pve2, pve3: pve_ha_placement[here]: node affinity rule 'there' already contains ct:120
    - >-
      pve1, pve2, pve3: pve_ha_placement[there]: node affinity rule 'here' already contains ct:120
    - >-
      pve1, pve2, pve3: pve_ha_placement[many]: vm:110, vm:111 are kept together by 'couple', but apart by 'many'
    - >-
      pve1, pve2, pve3: pve_ha_placement[rivals]: vm:110, vm:111 are kept together by 'couple', but apart by 'rivals'
- name: guests that are to be apart on one node
  set:
    pve.pve_ha_guests: [{sid: 'vm:110'}, {sid: 'vm:111'}]
    pve.pve_ha_placement:
      - {name: rivals, how: apart, guests: ['vm:111', 'vm:110']}
      - {name: here, how: pin, guests: ['vm:110', 'vm:111'], nodes: [pve1]}
  errors:
    - >-
      pve1, pve2, pve3: pve_ha_placement[rivals]: 'rivals' keeps vm:110, vm:111 apart, but too few nodes are left by
      'here': pve1
- name: datacenter lists that the tables refuse
  set:
    pve.pve_datacenter_options: {keybord: de, mac_prefix: 'zz', ha: {shutdown_policy: migrate}, max_workers: -1}
    pve.pve_ha_shutdown_policy: failover
    pve.pve_datacenter_node_options: {startall_onboot_delay: soon}
    pve.pve_datacenter_metric_servers:
      - {id: influx, type: influxdb, port: 8086, token: canary-influx, server: metrics, proto: tls}
    pve.pve_datacenter_notification_targets: [{name: mail, type: smtp, server: mail.example.org, password: canary-smtp}]
    pve.pve_datacenter_notification_matchers: [{name: all, match_severity: [bad], target: [mial]}]
    pve.pve_datacenter_replication_jobs: [{id: 100-0, type: local, target: pve9, schedule: now and then}]
  errors:
    - >-
      pve1, pve2, pve3: pve_datacenter_options.keybord: unknown key (did you mean `keyboard`?)
    - >-
      pve1, pve2, pve3: pve_datacenter_options.mac_prefix: expected the prefix of a unicast MAC address, found 'ZZ'
    - >-
      pve1, pve2, pve3: pve_datacenter_options.max_workers: expected 1 to 2147483648, found -1
    - >-
      pve1, pve2, pve3: pve_datacenter_metric_servers[influx].proto: expected one of udp, tcp, found 'tls'
    - >-
      pve1, pve2, pve3: pve_datacenter_node_options.startall_onboot_delay: expected an integer, found 'soon'
    - >-
      pve1, pve2, pve3: pve_datacenter_notification_targets[mail].from_address: required for type smtp
    - >-
      pve1, pve2, pve3: pve_datacenter_notification_matchers[all].match_severity[0]: expected severities separated by
      commas (info, notice, warning, error, unknown), found 'bad'
    - >-
      pve1, pve2, pve3: pve_datacenter_replication_jobs[100-0].schedule: expected a calendar event such as 'mon..fri
      02:30', found 'now and then'
    - >-
      pve1, pve2, pve3: pve_datacenter_replication_jobs[100-0].target: no node `pve9` (did you mean `pve3`?)
    - >-
      pve1, pve2, pve3: pve_datacenter_options.ha.shutdown_policy: expected 'failover' as in pve_ha_shutdown_policy,
      found 'migrate'
  warnings:
    - >-
      pve1, pve2, pve3: pve_datacenter_notification_matchers[all].target: no notification target `mial` (did you mean
      `mail`?). pve_datacenter_notification_targets does not list it, so it must exist already
- name: what stays though an overridden list lacks it
  set:
    pve.pve_storage_state: overridden
    pve.pve_storage_definitions: [{storage: nas, type: dir, path: /srv/nas}]
    pve.pve_datacenter_notification_matchers: [{name: all, target: [mail-to-root]}]
    pve.pve_backup_jobs: [{id: nightly, schedule: "02:00", storage: usbdisk, all: true}]
    pve.pve_ceph_pools_state: overridden
    pve.pve_ceph_pools: [{name: vm}]
    pve.pve_ceph_filesystems: [{name: cephfs, data_pools: [cephfs_ec]}]
    pve.pve_ceph_mds: [pve1, pve2]
  errors: []
  warnings:
    - >-
      pve1, pve2, pve3: pve_backup_jobs[nightly].storage: no storage `usbdisk`. pve_storage_definitions does not list it,
      so it must exist already
    - >-
      pve1, pve2, pve3: pve_ceph_filesystems[cephfs].data_pools: no Ceph pool `cephfs_ec`. pve_ceph_pools does not list it,
      so it must exist already
- name: a name beside the identifier
  set: {pve.pve_access_groups: [{groupid: operators, name: Operators}]}
  errors:
    - >-
      pve1, pve2, pve3: pve_access_groups[operators].name: unknown key. Valid keys: comment, groupid, state
- name: null is not the empty list
  set:
    pve.pve_datacenter_state: overridden
    pve.pve_datacenter_notification_targets: null
    pve.pve_datacenter_options: null
    pve.pve_access_users: null
  errors:
    - >-
      pve1, pve2, pve3: pve_datacenter_options: null with state overridden. Use {} to remove everything
    - >-
      pve1, pve2, pve3: pve_datacenter_notification_targets: null with state overridden. Use [] to remove everything
- name: a secret in the place of a list
  set: {pve.pve_datacenter_notification_targets: canary-secret}
  errors:
    - >-
      pve1, pve2, pve3: pve_datacenter_notification_targets: expected a list, found a string
- name: targets that only the list could have
  set:
    pve.pve_datacenter_state: overridden
    pve.pve_datacenter_notification_targets: []
    pve.pve_datacenter_notification_matchers: [{name: all, target: [mail, mail-to-root]}]
  errors:
    - >-
      pve1, pve2, pve3: pve_datacenter_notification_matchers[all].target: no notification target `mail`
- name: another HA on one node
  set:
    pve2.pve_ha_guests: [{sid: 'vm:110'}]
  errors:
    - >-
      pve2: pve_ha_guests: differs from pve1. It must be the same on all nodes

# ---- software-defined networks

- name: fabrics and plugins that are no good
  set:
    pve.pve_host_packages: [frr, frr-pythontools]
    pve.pve_sdn_state: overridden
    pve.pve_sdn_ipams: [{ipam: netbox, type: netbox, url: netbox.example.org, token: [hush-hush]}]
    pve.pve_sdn_dns: [{dns: pdns, type: powerdns, url: "https://ns.example.org", kye: hush-hush}]
    pve.pve_sdn_fabrics: [{id: mesh, protocol: openfabric, ip_prefix: 10.15.15.0/24}]
    pve.pve_sdn_fabric_nodes:
      - {fabric_id: mesh, node_id: pve1, ip: 10.15.16.1}
      - {fabric_id: mesh, node_id: pve4, ip: 10.15.15.4}
      - {fabric_id: mush, node_id: pve2}
      - {fabric_id: mesh, node_id: pve3, ip: "", interfaces: ens19}
    pve.pve_sdn_zones: [{zone: tunnel, type: vxlan, fabric: other, ipam: netbix, dns: bind}]
  errors:
    - >-
      pve1, pve2, pve3: pve_sdn_dns[pdns].kye: unknown key (did you mean `key`?)
    - >-
      pve1, pve2, pve3: pve_sdn_ipams[netbox].token: expected a string, found a list
    - >-
      pve1, pve2, pve3: pve_sdn_ipams[netbox].url: expected a URL that begins with http:// or https://, found
      'netbox.example.org'
    - >-
      pve1, pve2, pve3: pve_sdn_zones[tunnel].ipam: no IPAM plugin `netbix` (did you mean `netbox`?)
    - >-
      pve1, pve2, pve3: pve_sdn_zones[tunnel].dns: no DNS plugin `bind`
    - >-
      pve1, pve2, pve3: pve_sdn_zones[tunnel].fabric: no fabric `other`
    - >-
      pve1, pve2, pve3: pve_sdn_fabric_nodes[mesh pve3].interfaces: expected a list, found a string
    - >-
      pve1, pve2, pve3: pve_sdn_fabric_nodes[mesh pve3].ip: expected an IP address, found ''
    - >-
      pve1, pve2, pve3: pve_sdn_fabric_nodes[mesh pve4].node_id: no node `pve4` (did you mean `pve3`?)
    - >-
      pve1, pve2, pve3: pve_sdn_fabric_nodes[mush pve2].fabric_id: no fabric `mush` (did you mean `mesh`?)
    - >-
      pve1, pve2, pve3: pve_sdn_fabric_nodes[mesh pve1].ip: 10.15.16.1 is not in 10.15.15.0/24
- name: zones, vnets and subnets that are no good
  set:
    pve.pve_sdn_zones:
      - {zone: toolongname, type: simple}
      - {zone: lan, type: vlan}
      - {zone: tunnel, type: vxlan}
      - {zone: ring, type: token}
      - {zone: inner, type: simple, bridge: vmbr0, nodes: [pve1, pve4]}
    pve.pve_sdn_vnets:
      - {vnet: web, zone: lan, tag: 99999999}
      - {vnet: db}
    pve.pve_sdn_subnets:
      - {vnet: db, subnet: 10.0.0.1/24}
      - {vnet: db, subnet: 10.1.0.0/24, gateway: 10.2.0.1}
      - vnet: db
        subnet: 10.3.0.0/24
        dhcp_range:
          - {start_address: 10.3.0.9, end_address: 10.3.0.1}
          - {start_address: 10.4.0.1, end_address: 10.4.0.9}
  errors:
    - >-
      pve1, pve2, pve3: pve_sdn_zones[ring].type: expected one of simple, vlan, qinq, vxlan, evpn, found 'token'
    - >-
      pve1, pve2, pve3: pve_sdn_zones[toolongname].zone: expected 2 to 8 letters and digits, starting with a letter,
      found 'toolongname'
    - >-
      pve1, pve2, pve3: pve_sdn_zones[lan].bridge: required for type vlan
    - >-
      pve1, pve2, pve3: pve_sdn_zones[tunnel]: requires either peers or fabric
    - >-
      pve1, pve2, pve3: pve_sdn_zones[inner].bridge: not an option of type simple; it has dhcp, dns, dnszone, ipam, mtu,
      nodes, reversedns
    - >-
      pve1, pve2, pve3: pve_sdn_zones[inner].nodes: no node `pve4` (did you mean `pve3`?)
    - >-
      pve1, pve2, pve3: pve_sdn_vnets[web].tag: expected 1 to 16777215, found 99999999
    - >-
      pve1, pve2, pve3: pve_sdn_vnets[db].zone: required for a new VNet
    - >-
      pve1, pve2, pve3: pve_sdn_subnets[db 10.0.0.1/24].subnet: expected a network, found '10.0.0.1/24'. Use 10.0.0.0/24
    - >-
      pve1, pve2, pve3: pve_sdn_subnets[db 10.1.0.0/24].gateway: 10.2.0.1 is not in 10.1.0.0/24
    - >-
      pve1, pve2, pve3: pve_sdn_subnets[db 10.3.0.0/24].dhcp_range: the range from 10.3.0.9 to 10.3.0.1 ends before it
      starts
    - >-
      pve1, pve2, pve3: pve_sdn_subnets[db 10.3.0.0/24].dhcp_range: 10.4.0.1 is not in 10.3.0.0/24
    - >-
      pve1, pve2, pve3: pve_sdn_subnets[db 10.3.0.0/24].dhcp_range: 10.4.0.9 is not in 10.3.0.0/24
- name: zones, vnets and subnets that do not go together
  set:
    pve.pve_host_packages: [frr, frr-pythontools]
    pve.pve_sdn_state: overridden
    pve.pve_sdn_controllers:
      - {controller: core, type: evpn, asn: 65000, peers: [192.0.2.11, 192.0.2.12, 192.0.2.13]}
      - {controller: edge, type: bgp, node: pve9, asn: 65000, peers: [192.0.2.11]}
    pve.pve_sdn_zones:
      - {zone: lan, type: vlan, bridge: vmbr0}
      - {zone: inner, type: simple}
      - {zone: deep, type: evpn, controller: core, vrf_vxlan: 1000, exitnodes: [pve1, pve5], exitnodes_primary: pve2}
      - {zone: deeper, type: evpn, controller: edge, vrf_vxlan: 1000}
      - {zone: deepest, type: evpn, controller: cores, vrf_vxlan: 1002}
    pve.pve_sdn_vnets:
      - {vnet: v1, zone: lan, tag: 30}
      - {vnet: v2, zone: lan, tag: 30}
      - {vnet: v3, zone: lan}
      - {vnet: v4, zone: inner, tag: 4}
      - {vnet: v5, zone: deep, tag: 5000, vlanaware: true}
      - {vnet: v6, zone: deeper, tag: 5000}
      - {vnet: v7, zone: innr}
    pve.pve_sdn_subnets:
      - {vnet: v5, subnet: 10.5.0.0/24}
      - {vnet: v4, subnet: 10.6.0.0/24}
      - {vnet: v9, subnet: 10.7.0.0/24}
  errors:
    - >-
      pve1, pve2, pve3: pve_sdn_controllers[edge].node: no node `pve9` (did you mean `pve3`?)
    - >-
      pve1, pve2, pve3: pve_sdn_zones[deep].exitnodes: no node `pve5` (did you mean `pve3`?)
    - >-
      pve1, pve2, pve3: pve_sdn_zones[deepest].controller: no controller `cores` (did you mean `core`?)
    - >-
      pve1, pve2, pve3: pve_sdn_vnets[v7].zone: no zone `innr` (did you mean `inner`?)
    - >-
      pve1, pve2, pve3: pve_sdn_subnets[v9 10.7.0.0/24].vnet: no VNet `v9`
    - >-
      pve1, pve2, pve3: pve_sdn_zones[deep].exitnodes_primary: 'pve2' is not in exitnodes
    - >-
      pve1, pve2, pve3: pve_sdn_zones[deeper].controller: controller 'edge' has type bgp, but type evpn is required
    - >-
      pve1, pve2, pve3: pve_sdn_zones[deeper].vrf_vxlan: 1000 is already used by zone 'deep'
    - >-
      pve1, pve2, pve3: pve_sdn_vnets[v2].tag: 30 is already used by VNet 'v1'
    - >-
      pve1, pve2, pve3: pve_sdn_vnets[v3].tag: required in zone 'lan' of type vlan
    - >-
      pve1, pve2, pve3: pve_sdn_vnets[v4].tag: not supported in zone 'inner' of type simple
    - >-
      pve1, pve2, pve3: pve_sdn_vnets[v5].vlanaware: not supported in zone 'deep' of type evpn
    - >-
      pve1, pve2, pve3: pve_sdn_vnets[v6].tag: 5000 is already used by VNet 'v5'
    - >-
      pve1, pve2, pve3: pve_sdn_subnets[v5 10.5.0.0/24].vnet: VNet 'v5' is VLAN-aware, so it cannot have subnets
- name: tunnels that leave out a node
  set:
    pve.pve_sdn_zones:
      - {zone: tunnel, type: vxlan, peers: [198.51.100.11, 198.51.100.12]}
      - {zone: pair, type: vxlan, peers: [192.0.2.11, 192.0.2.12], nodes: [pve1, pve2]}
      - {zone: far, type: vxlan, peers: [10.9.9.1, 10.9.9.2]}
  warnings:
    - >-
      pve1, pve2, pve3: pve_sdn_zones[tunnel].peers: no address of pve3
- name: a zone that may be in the cluster
  set:
    pve.pve_sdn_zones: []
    pve.pve_sdn_vnets: [{vnet: web, zone: lan, tag: 30}]
  warnings:
    - >-
      pve1, pve2, pve3: pve_sdn_vnets[web].zone: no zone `lan`. pve_sdn_zones does not list it, so it must exist already
- name: zones that are not the same for all
  set:
    pve.pve_sdn_zones: []
    pve2.pve_sdn_zones: [{zone: lan, type: vlan, bridge: vmbr0}]
  errors:
    - >-
      pve2: pve_sdn_zones: differs from pve1. It must be the same on all nodes

# ---- backup servers, and what is backed up to them

- name: a misspelt variable of a backup server
  inventory:
    all:
      children:
        pve:
          hosts: {pve1: {ansible_host: 192.0.2.11}}
          vars:
            pve_cluster_name: backed
            pve_backup_storages: []
        pbs:
          hosts: {pbs1: {ansible_host: 192.0.2.31}}
          vars:
            pbs_server_datastore: []
  errors:
    - >-
      pbs1: pbs_server_datastore: unknown variable (did you mean `pbs_server_datastores`?)
- name: values of a backup server that are no good
  inventory:
    all:
      children:
        pve:
          hosts: {pve1: {ansible_host: 192.0.2.11}}
          vars:
            pve_cluster_name: backed
        pbs:
          hosts: {pbs1: {ansible_host: 192.0.2.31}}
          vars:
            pbs_server_repository: free
            pbs_server_disks:
              - {name: store1, device: /dev/sdb}
              - {name: two, devices: [/dev/sdb]}
              - {name: tank, devices: [/dev/disk/by-id/a], filesystem: zfs, raidlevel: mirror}
            pbs_server_mounts:
              - {src: 'nas:/x'}
              - {path: /mnt/y, src: //nas/y, fstype: cifs, opts: 'username=b,password=canary'}
            pbs_server_datastores:
              - {name: s, path: /a, gc_schedule: daily}
              - {name: store2, gc-schedul: daily, gc_schedule: daily}
            pbs_server_prune_jobs:
              - {id: daily, store: store1, keep_dialy: 7}
            pbs_server_verify_jobs:
              - {id: weekly, store: store1, schedule: someday}
            pbs_server_users:
              - {userid: backup}
  errors:
    - >-
      pbs1: pbs_server_repository: expected one of no-subscription, enterprise, test, none, found 'free'
    - >-
      pbs1: pbs_server_disks[0].device: unknown key (did you mean `devices`?)
    - >-
      pbs1: pbs_server_mounts[0].path: required. Mount point
    - >-
      pbs1: pbs_server_users[backup].userid: expected a user such as backup@pbs, found 'backup'
    - >-
      pbs1: pbs_server_datastores[store2].gc_schedul: unknown key (did you mean `gc_schedule`?)
    - >-
      pbs1: pbs_server_datastores[s].name: expected 3 to 32 letters, digits, '.', '-' and '_', found 's'
    - >-
      pbs1: pbs_server_datastores[store2].path: required for a new datastore
    - >-
      pbs1: pbs_server_prune_jobs[daily].keep_dialy: unknown key (did you mean `keep_daily`?)
    - >-
      pbs1: pbs_server_prune_jobs[daily].schedule: required for a new prune job
    - >-
      pbs1: pbs_server_verify_jobs[weekly].schedule: expected a calendar event such as 'mon..fri 02:30', found 'someday'
    - >-
      pbs1: pbs_server_disks[tank].devices: expected at least 2 disks for mirror, found 1
    - >-
      pbs1: pbs_server_disks[two].devices: expected a stable path such as /dev/disk/by-id/…, found '/dev/sdb'
    - >-
      pbs1: pbs_server_mounts[1].opts: password in /etc/fstab, which every user can read. Use credentials=FILE
  warnings:
    - >-
      pbs1: pbs_server_prune_jobs[daily].store: no datastore `store1` (did you mean `store2`?). pbs_server_datastores
      does not list it, so it must exist already
    - >-
      pbs1: pbs_server_verify_jobs[weekly].store: no datastore `store1` (did you mean `store2`?). pbs_server_datastores
      does not list it, so it must exist already
- name: lists of a backup server that do not go together
  inventory:
    all:
      children:
        pve:
          hosts: {pve1: {ansible_host: 192.0.2.11}}
          vars:
            pve_cluster_name: backed
        pbs:
          hosts: {pbs1: {ansible_host: 192.0.2.31}}
          vars:
            pbs_server_state: overridden
            pbs_server_datastores:
              - {name: store1, path: /mnt/datastore/store1, gc_schedule: daily}
              - {name: cold, path: /srv/c, gc_schedule: daily, backend: {type: s3, client: clod, bucket: b}}
            pbs_server_s3_endpoints: []
            pbs_server_namespaces:
              - {store: stor1, ns: rack}
            pbs_server_prune_jobs:
              - {id: rack, store: store2, schedule: daily, keep_daily: 7}
            pbs_server_remotes:
              - {name: site2, host: h, auth_id: a@pbs, password: x1234567}
            pbs_server_sync_jobs:
              - {id: pull, store: store1, remote: site3, remote_store: main, remove_vanished: true}
  errors:
    - >-
      pbs1: pbs_server_datastores[cold].backend.client: no S3 endpoint `clod`
    - >-
      pbs1: pbs_server_namespaces[stor1 rack].store: no datastore `stor1` (did you mean `store1`?)
    - >-
      pbs1: pbs_server_prune_jobs[rack].store: no datastore `store2` (did you mean `store1`?)
    - >-
      pbs1: pbs_server_sync_jobs[pull].remote: no remote `site3` (did you mean `site2`?)
- name: retention in two places, by the storage and by a job
  inventory:
    all:
      children:
        pve:
          hosts: {pve1: {ansible_host: 192.0.2.11}}
          vars:
            pve_cluster_name: backed
            pve_backup_storages:
              - {storage: pbs, host: pbs1, datastore: store1, namespace: rack, prune_backups: {keep_daily: 7}}
            pve_datacenter_notification_matchers: [{name: all, target: [mail-to-root]}]
            pve_backup_jobs:
              - {id: nightly, storage: pbs, all: true, prune_backups: {keep_last: 3}}
        pbs:
          hosts: {pbs1: {ansible_host: 192.0.2.31}}
          vars:
            pbs_server_datastores:
              - {name: store1, path: /mnt/datastore/store1, gc_schedule: daily}
            pbs_server_prune_jobs:
              - {id: rack, store: store1, ns: rack, schedule: daily, keep_daily: 7}
  errors:
    - >-
      pve1: pve_backup_jobs[nightly].schedule: required for a new backup job
    - >-
      pve1: pve_backup_storages[pbs].prune_backups: /datastore/store1/rack is already pruned by
      pbs_server_prune_jobs[rack] of pbs1. Keep only one of them
- name: retention in two places, by a job above and a backup job
  inventory:
    all:
      children:
        pve:
          hosts: {pve1: {ansible_host: 192.0.2.11}}
          vars:
            pve_cluster_name: backed
            pve_backup_storages:
              - {storage: pbs, host: pbs1, datastore: store1, namespace: site/rack}
            pve_datacenter_notification_matchers: [{name: all, target: [mail-to-root]}]
            pve_backup_jobs:
              - {id: nightly, storage: pbs, all: true, schedule: sun, prune-backups: keep-weekly=4}
        pbs:
          hosts: {pbs1: {ansible_host: 192.0.2.31}}
          vars:
            pbs_server_datastores:
              - {name: store1, path: /mnt/datastore/store1, gc_schedule: daily}
            pbs_server_prune_jobs:
              - {id: site, store: store1, ns: site, schedule: daily, keep-last: 2, max-depth: 1}
              - {id: other, store: store1, ns: sit, schedule: daily, keep_last: 2}
              - {id: flat, store: store1, max_depth: 0, schedule: daily, keep_last: 2}
  errors:
    - >-
      pve1: pve_backup_jobs[nightly].prune_backups: /datastore/store1/site/rack is already pruned by
      pbs_server_prune_jobs[site] of pbs1. Keep only one of them
- name: backups that nothing prunes, on a host that there is not
  inventory:
    all:
      children:
        pve:
          hosts: {pve1: {ansible_host: 192.0.2.11}}
          vars:
            pve_cluster_name: backed
            pve_backup_storages:
              - {storage: pbs, host: pbs1, datastore: store1, namespace: rack}
              - {storage: two, host: pbs9, datastore: store1, namespace: rack, token: pbs}
        pbs:
          hosts: {pbs1: {ansible_host: 192.0.2.31}}
          vars:
            pbs_server_datastores:
              - {name: store1, path: /mnt/datastore/store1, gc_schedule: daily}
  errors:
    - >-
      pve1: pve_backup_storages[two].host: no host `pbs9` in the inventory (did you mean `pbs1`?)
  warnings:
    - >-
      pve1: pve_backup_storages[pbs]: nothing prunes /datastore/store1/rack, so backups are kept forever. Add a job to
      pbs_server_prune_jobs on pbs1, or set prune_backups
- name: a storage of a backup server that does not fit
  inventory:
    all:
      children:
        pve:
          hosts: {pve1: {ansible_host: 192.0.2.11}}
          vars:
            pve_cluster_name: backed
            pve_storage_state: overridden
            pve_storage_definitions:
              - {storage: pbs, type: dir, path: /srv/x}
            pve_backup_storages:
              - storage: pbs
                host: pbs1
                datastore: stor1
                encryption_key_file: keys/rack
                prune_backups: {keep_daily: 7}
              - {storage: pbs, host: pbs1, datastore: store1, prune_backups: keep-all=1}
        pbs:
          hosts: {pbs1: {ansible_host: 192.0.2.31}}
          vars:
            pbs_server_datastores:
              - {name: store1, path: /mnt/datastore/store1, gc_schedule: daily}
            pbs_server_state: overridden
            pbs_server_users: []
  errors:
    - >-
      pve1: pve_backup_storages[pbs].storage: `pbs` is already defined in pve_storage_definitions
    - >-
      pve1: pve_backup_storages[pbs].encryption_key_file: expected an absolute path or ~/… on the controller, found
      'keys/rack'
    - >-
      pve1: pve_backup_storages[pbs].datastore: no datastore `stor1` on pbs1 (did you mean `store1`?)
    - >-
      pbs1: pbs_server_state: overridden removes what pve_backup creates for storage pbs (pbs_server_users). Use merged
      or replaced
    - >-
      pve1: pve_backup_storages[pbs].storage: `pbs` is used twice
    - >-
      pve1: pve_backup_storages[pbs].token: `backed@pbs!pbs on pbs1` is used twice
  warnings:
    - >-
      pve1: pve_backup_storages[pbs]: nothing prunes /datastore/store1, so backups are kept forever. Add a job to
      pbs_server_prune_jobs on pbs1, or set prune_backups
- name: a misspelt key of a storage of a backup server
  inventory:
    all:
      children:
        pve:
          hosts: {pve1: {ansible_host: 192.0.2.11}}
          vars:
            pve_cluster_name: backed
            pve_backup_storages:
              - {storage: pbs2, hots: pbs1, datastore: store1}
        pbs:
          hosts: {pbs1: {ansible_host: 192.0.2.31}}
  errors:
    - >-
      pve1: pve_backup_storages[0].hots: unknown key (did you mean `host`?)
- name: a window that backup jobs do not fit in
  inventory:
    all:
      children:
        pve:
          hosts: {pve1: {ansible_host: 192.0.2.11}}
          vars:
            pve_cluster_name: backed
            pve_datacenter_notification_matchers: [{name: all, target: [mail-to-root]}]
            pve_backup_jobs:
              - {id: nightly, storage: nas, all: true}
            pve_backup_window: {start: '25:00', end: '01:00'}
        pbs:
          hosts: {pbs1: {ansible_host: 192.0.2.31}}
  errors:
    - >-
      pve1: pve_backup_window: start: expected a time such as '22:00', in quotes, found '25:00'
    - >-
      pve1: pve_backup_jobs[nightly].schedule: required for a new backup job
- name: a backup job without a time
  inventory:
    all:
      children:
        pve:
          hosts: {pve1: {ansible_host: 192.0.2.11}}
          vars:
            pve_cluster_name: backed
            pve_datacenter_notification_matchers: [{name: all, target: [mail-to-root]}]
            pve_backup_jobs:
              - {id: nightly, storage: nas, all: true}
        pbs:
          hosts: {pbs1: {ansible_host: 192.0.2.31}}
  errors:
    - >-
      pve1: pve_backup_jobs[nightly].schedule: required for a new backup job
- name: a datastore beside its disk
  inventory:
    all:
      children:
        pve:
          hosts: {pve1: {ansible_host: 192.0.2.11}}
          vars:
            pve_cluster_name: backed
        pbs:
          hosts: {pbs1: {ansible_host: 192.0.2.31}}
          vars:
            pbs_server_disks:
              - {name: store1, devices: [/dev/disk/by-id/a]}
              - {name: store1, devices: [/dev/disk/by-id/b], raidlevel: mirror}
            pbs_server_datastores:
              - {name: store1, path: /mnt/datastore/stor1, gc_schedule: daily}
  errors:
    - >-
      pbs1: pbs_server_disks[store1]: listed twice
    - >-
      pbs1: pbs_server_disks[store1].raidlevel: only valid for zfs
  warnings:
    - >-
      pbs1: pbs_server_datastores[store1].path: `/mnt/datastore/stor1` is on the system disk, not on a disk or mount of
      the inventory (did you mean `/mnt/datastore/store1`?)

# ---- the firewall

- name: rules of the firewall that Proxmox refuses or never uses
  set:
    pve.pve_firewall_rules:
      - {type: in, action: ACCEPT, dport: 22}
      - {type: in, action: ACCEPT, proto: tcp, dport: 70000}
      - {type: in, action: ACCEPT, proto: tcp, dport: '9000:8000'}
      - {type: in, action: ACCEPT, macro: SSH, proto: udp}
      - {type: in, action: ACCEPT, sorce: 10.0.0.0/24}
      - {type: in, action: ACCEPT, source: 10.0.0.1/24}
      - {type: inn, action: ACCEPT}
      - {type: in, action: admins}
      - {type: forward, action: REJECT}
      - {type: in, action: ACCEPT, macro: Shh}
    pve1.pve_firewall_node_rules:
      - {type: in, action: ACCEPT, source: '10.0.0.1,fd00::1'}
  errors:
    - >-
      pve1: pve_firewall_node_rules[0].source: mixes IPv4 and IPv6
    - >-
      pve1, pve2, pve3: pve_firewall_rules[4].sorce: unknown key (did you mean `source`?)
    - >-
      pve1, pve2, pve3: pve_firewall_rules[6].type: expected one of in, out, forward, group, found 'inn'
    - >-
      pve1, pve2, pve3: pve_firewall_rules[0].dport: requires proto
    - >-
      pve1, pve2, pve3: pve_firewall_rules[1].dport: expected ports up to 65535, found 70000
    - >-
      pve1, pve2, pve3: pve_firewall_rules[2].dport: range 9000:8000 ends before it starts
    - >-
      pve1, pve2, pve3: pve_firewall_rules[3].proto: udp contradicts the macro SSH (tcp/22)
    - >-
      pve1, pve2, pve3: pve_firewall_rules[5].source: expected an address, a network, a range, an alias, or +NAME for an
      IP set, found '10.0.0.1/24'
    - >-
      pve1, pve2, pve3: pve_firewall_rules[7].action: expected one of ACCEPT, DROP, REJECT, found 'admins'
    - >-
      pve1, pve2, pve3: pve_firewall_rules[8].action: REJECT is not supported for type forward. Use DROP
  warnings:
    - >-
      pve1, pve2, pve3: pve_firewall_rules[9].macro: no macro `Shh`
- name: aliases, sets and groups of the firewall that are no good
  set:
    pve.pve_firewall_aliases: [{name: lan, cidr: 10.0.0.0/33}, {name: 9lives, cidr: 10.0.0.1}, {name: none}]
    pve.pve_firewall_ipsets:
      - {name: Admins}
      - {name: all, members: [{cidr: 0.0.0.0/0}]}
      - {name: two, members: [{cidr: 10.0.0.1}, {cidr: 10.0.0.1/32}]}
    pve.pve_firewall_groups:
      - {group: web, rules: [{type: in, action: ACCEPT, proto: icmp, dport: 80, iface: vmbr0}]}
      - {group: in-turn, rules: [{type: group, action: web}]}
  errors:
    - >-
      pve1, pve2, pve3: pve_firewall_aliases[lan].cidr: expected an address or a network such as 10.0.0.0/24, found
      '10.0.0.0/33'
    - >-
      pve1, pve2, pve3: pve_firewall_aliases[9lives].name: expected a name of letters, digits, '-' and '_', starting
      with a letter (2 to 64 characters), found '9lives'
    - >-
      pve1, pve2, pve3: pve_firewall_aliases[none].cidr: required for a new firewall alias
    - >-
      pve1, pve2, pve3: pve_firewall_ipsets[Admins].name: expected a name of lower-case letters, digits, '-' and '_',
      starting with a letter (2 to 64 characters), found 'Admins'
    - >-
      pve1, pve2, pve3: pve_firewall_ipsets[all].members[0].cidr: 0.0.0.0/0 is not allowed in an IP set
    - >-
      pve1, pve2, pve3: pve_firewall_ipsets[two].members: 10.0.0.1 listed twice
    - >-
      pve1, pve2, pve3: pve_firewall_groups[web].rules[0].iface: not allowed in a security group
    - >-
      pve1, pve2, pve3: pve_firewall_groups[in-turn].rules[0].type: a security group cannot contain another one
- name: names that the firewall's lists do not have
  set:
    pve.pve_firewall_state: overridden
    pve.pve_firewall_aliases: [{name: lan, cidr: 10.0.0.0/24}]
    pve.pve_firewall_ipsets: [{name: admins, members: [{cidr: lam}]}]
    pve.pve_firewall_groups: [{group: web, rules: [{type: in, action: ACCEPT, source: +admin}]}]
    pve.pve_firewall_rules: [{type: group, action: wep}, {type: in, action: ACCEPT, source: LAN, dest: dc/wan}]
  errors:
    - >-
      pve1, pve2, pve3: pve_firewall_ipsets[admins].members[lam]: no firewall alias `lam` (did you mean `lan`?)
    - >-
      pve1, pve2, pve3: pve_firewall_groups[web].rules[0].source: no IP set `admin` (did you mean `admins`?)
    - >-
      pve1, pve2, pve3: pve_firewall_rules[0].action: no security group `wep` (did you mean `web`?)
    - >-
      pve1, pve2, pve3: pve_firewall_rules[1].dest: no firewall alias `wan` (did you mean `lan`?)
- name: names that may be in the cluster's firewall already
  set:
    pve.pve_firewall_groups: []
    pve.pve_firewall_rules: [{type: group, action: web}, {type: in, action: ACCEPT, source: lan}]
  errors: []
  warnings:
    - >-
      pve1, pve2, pve3: pve_firewall_rules[0].action: no security group `web`. pve_firewall_groups does not list it, so
      it must exist already
- name: a firewall that nobody gets through
  set:
    pve.pve_firewall_options: {enable: true}
    pve.pve_firewall_state: overridden
    pve.pve_firewall_rules:
      - {type: in, action: ACCEPT, macro: SSH}
      - {type: in, action: ACCEPT, proto: tcp, dport: 8006, enable: false}
    pve.pve_ceph_mons: [pve1, pve2, pve3]
    pve.pve_firewall_feature_rules: false
  errors:
    - >-
      pve1, pve2, pve3: pve_firewall_options.enable: no rule accepts TCP 8006, so you would lock yourself out. Add a
      rule, members of the IP set management or the alias local_network. If all clients are in the nodes' own network,
      set pve_firewall_local_network_suffices
    - >-
      pve1, pve2, pve3: pve_firewall_options.enable: the firewall drops Ceph. Add {type: in, action: ACCEPT, macro: Ceph,
      source: 203.0.113.0/24} to pve_firewall_rules, or set pve_firewall_feature_rules: true
- name: a firewall that does not let Ansible in on its port
  set:
    pve.ansible_port: 2222
    pve.pve_firewall_options: {enable: true}
    pve.pve_firewall_ipsets: [{name: management, members: [{cidr: 198.51.100.0/24}]}]
    pve.pve_firewall_rules: [{type: in, action: ACCEPT, macro: Ceph}]
  errors: []
  warnings:
    - >-
      pve1, pve2, pve3: pve_firewall_options.enable: no rule accepts TCP 2222 (ansible_port). The IP set management and
      the nodes' own network only reach port 22
- name: mistakes in the firewalls of guests
  set:
    pve.pve_guest_defaults: {storage: local}
    pve.pve_firewall_groups: [{group: web}]
    pve.pve_guest_state: overridden
    pve.pve_guests:
      - name: web
        kind: vm
        vmid: 110
        firewall:
          enabled: true
          policy_in: ""
          rules: [{type: in, action: ACCEPT, macro: HTPS}, {type: in, action: ACCEPT, iface: eth0}, {type: group, action: wbe}]
      - {name: db, kind: vm, vmid: 111, firewall: {enable: "yes"}}
    pve.pve_guest_firewalls:
      - {vmid: 111}
      - {vmid: 112, ipsets: [{name: ipfilter-net0, members: [{cidr: 192.0.2.300}]}]}
  errors:
    - >-
      pve1, pve2, pve3: pve_guest_firewalls[112].ipsets[0].members[0].cidr: expected an address, a network or an alias,
      found '192.0.2.300'
    - >-
      pve1, pve2, pve3: pve_guests[web].firewall.enabled: unknown key (did you mean `enable`?)
    - >-
      pve1, pve2, pve3: pve_guests[web].firewall.policy_in: expected one of ACCEPT, DROP, REJECT, found ''
    - >-
      pve1, pve2, pve3: pve_guests[web].firewall.rules[1].iface: expected an interface of the guest, such as net0, found
      'eth0'
    - >-
      pve1, pve2, pve3: pve_guests[db].firewall: 111 is also in pve_guest_firewalls. Remove one of them. firewall: null
      cancels that of pve_guest_defaults
    - >-
      pve1, pve2, pve3: pve_guest_firewalls[112]: this guest is not listed, so pve_guest_state: overridden removes it.
      List the guest, or remove its firewall from the inventory
  warnings:
    - >-
      pve1, pve2, pve3: pve_guests[web].firewall.rules[2].action: no security group `wbe` (did you mean `web`?).
      pve_firewall_groups does not list it, so it must exist already
    - >-
      pve1, pve2, pve3: pve_guests[web].firewall.rules[0].macro: no macro `HTPS` (did you mean `HTTPS`?)
- name: a firewall of a guest that is no dictionary
  set:
    pve.pve_guests:
      - {name: web, kind: vm, vmid: 110, firewall: true}
      - {name: db, kind: vm, vmid: 111, firewall: {vmid: 110}}
  errors:
    - >-
      pve1, pve2, pve3: pve_guests[web].firewall: expected a dictionary such as {enable: true}, found true
    - >-
      pve1, pve2, pve3: pve_guests[db].firewall.vmid: not valid here, because the firewall belongs to this guest
- name: options of the firewall that there are not
  set:
    pve.pve_firewall_options: {enabled: true, policy_forward: REJECT, log_ratelimit: {rat: 1/second}}
    pve1.pve_firewall_node_options: {nf_conntrack_max: 10, nf_conntrack_helpers: [ftp, gopher], log_level_in: loud}
  errors:
    - >-
      pve1: pve_firewall_node_options.nf_conntrack_helpers[1]: expected one of amanda, ftp, irc, netbios-ns, pptp, sane,
      sip, snmp, tftp, found 'gopher'
    - >-
      pve1: pve_firewall_node_options.log_level_in: expected one of emerg, alert, crit, err, warning, notice, info,
      debug, nolog, found 'loud'
    - >-
      pve1: pve_firewall_node_options.nf_conntrack_max: expected 32768 to 2147483648, found 10
    - >-
      pve1, pve2, pve3: pve_firewall_options.enabled: unknown key (did you mean `enable`?)
    - >-
      pve1, pve2, pve3: pve_firewall_options.policy_forward: expected one of ACCEPT, DROP, found 'REJECT'
    - >-
      pve1, pve2, pve3: pve_firewall_options.log_ratelimit: unknown key `rat` (did you mean `rate`?)
- name: certificates of one's own that are none
  set:
    pve1.pve_certificate_pem: a text
    pve1.pve_certificate_key: another text
    pve2.pve_certificate_pem: a text
    pve3.pve_certificate_key: "{{ 'x' * 9 }}"
  errors:
    - >-
      pve1: pve_certificate_pem: expected PEM certificates (-----BEGIN CERTIFICATE-----), found none
    - >-
      pve2: pve_certificate_key: required because pve_certificate_pem is set
    - >-
      pve3: pve_certificate_pem: required because pve_certificate_key is set
- name: a certificate in two ways
  set:
    pve1.pve_certificate_domains: [{domain: pve1.example.org}]
    pve1.pve_certificate_absent: true
  errors:
    - >-
      pve1: pve_certificate_domains: cannot be combined with pve_certificate_absent
- name: an empty ACME domain
  set:
    pve.pve_certificate_accounts: [{name: default, contact: [a@example.org]}]
    pve1.pve_certificate_domains: [{domain: ""}]
  errors:
    - >-
      pve1: pve_certificate_domains[].domain: expected a domain name such as pve1.example.org, found ''
- name: accounts, plugins and names for ACME that do not go together
  set:
    pve.pve_certificate_state: overridden
    pve.pve_certificate_accounts:
      - {name: default, contact: [nobody], directory: ca.example.org}
      - {name: internal, contact: [a@example.org], eab_kid: x}
    pve.pve_certificate_plugins:
      - {id: cloudflare, type: dns, data: {CF_Token: x}}
      - {id: web, type: standalone, validation_delay: 3}
    pve.pve_certificate_account: internals
    pve1.pve_certificate_domains:
      - {domain: pve1.example.org, plugin: cloudflares}
      - {domain: PVE1.example.org, plugin: cloudflare}
      - {domain: "*.example.org"}
    pve2.pve_certificate_domains:
      - {domain: a1.example.org}
      - {domain: a2.example.org}
      - {domain: a3.example.org}
      - {domain: a4.example.org}
      - {domain: a5.example.org}
      - {domain: a6.example.org}
      - {domain: a7.example.org}
  errors:
    - >-
      pve1, pve2, pve3: pve_certificate_accounts[default].contact: expected a mail address, found 'nobody'
    - >-
      pve1, pve2, pve3: pve_certificate_accounts[default].directory: expected a URL that begins with https://, found
      'ca.example.org'
    - >-
      pve1, pve2, pve3: pve_certificate_accounts[internal]: eab_kid and eab_hmac_key are only valid together
    - >-
      pve1, pve2, pve3: pve_certificate_plugins[cloudflare].api: required for type dns
    - >-
      pve1, pve2, pve3: pve_certificate_plugins[web].validation_delay: not an option of type standalone; it has disable,
      nodes
    - >-
      pve1: pve_certificate_domains[pve1.example.org].plugin: no ACME plugin `cloudflares` (did you mean `cloudflare`?)
    - >-
      pve1: pve_certificate_domains[PVE1.example.org].domain: `PVE1.example.org` is listed twice
    - >-
      pve1: pve_certificate_domains[*.example.org].domain: Proxmox VE does not order wildcard certificates. Name each
      domain, or upload the certificate
    - >-
      pve1, pve2: pve_certificate_account: no ACME account `internals` (did you mean `internal`?)
    - >-
      pve2: pve_certificate_domains: expected at most 6 domains, found 7
- name: names for ACME whose plugin and account may be in the cluster
  set:
    pve.pve_certificate_plugins: []
    pve.pve_certificate_accounts: []
    pve1.pve_certificate_domains: [{domain: pve1.example.org, plugin: cloudflare}]
  warnings:
    - >-
      pve1: pve_certificate_domains[pve1.example.org].plugin: no ACME plugin `cloudflare`. pve_certificate_plugins does
      not list it, so it must exist already
    - >-
      pve1: pve_certificate_account: no ACME account `default`. pve_certificate_accounts does not list it, so it must
      exist already

# ---- guests

- name: pairs of guests that cannot share an address
  set:
    pve.pve_storage_definitions.1.content: [images, rootdir]
    pve.pve_guest_defaults: {storage: backup}
    pve.pve_guests:
      - &dns {name: dns1, kind: container, vmid: 120, node: pve1, address: 203.0.113.53/24, image: 'local:vztmpl/debian.tar.zst'}
      - {<<: *dns, name: dns2, vmid: 121, address: 203.0.113.54/24}
    pve.pve_guest_pairs:
      - {name: dns, address: 203.0.113.11, guests: [dns1, dns2]}
      - {name: web, address: 203.0.113.60, guests: [dns1, web]}
  errors:
    - >-
      pve1, pve2, pve3: pve_guest_pairs[web].guests: no guest `web`. List it in pve_guests
    - >-
      pve1, pve2, pve3: pve_guest_pairs[dns].address: 203.0.113.11 belongs to pve1
  warnings:
    - >-
      pve1, pve2, pve3: pve_guest_pairs[dns].guests: created on the same node
- name: addresses that NetBox cannot choose
  set:
    pve.pve_storage_definitions.1.content: [images, rootdir]
    pve.pve_guest_vmid: vlan_octet
    pve.pve_guest_netbox: {url: https://netbox.example.org}
    pve.pve_guests:
      - {name: dns, kind: vm, address: netbox, storage: backup}
      - {name: web, kind: vm, network: storage, address: netbox, storage: backup}
      - {name: web, kind: vm, network: storage, address: netbox, storage: backup}
      - {name: mail, kind: vm, network: management, address: netbox, storage: backup}
  errors:
    - >-
      pve1, pve2, pve3: pve_guests[dns].address: `netbox` requires a network. Set network or vlan to one in pve_networks
    - >-
      pve1, pve2, pve3: pve_guests[web].address: the reservation for web is also used by web
    - >-
      pve1, pve2, pve3: pve_guests[mail].address: the rule vlan_octet needs a VLAN. Set vlan or vmid

- name: an address from a NetBox that is not known
  set:
    pve.pve_guests:
      - {name: dns, kind: vm, vmid: 120, network: storage, address: netbox, storage: backup}
  errors:
    - >-
      pve1, pve2, pve3: pve_guests[dns].address: `netbox` requires a connection to NetBox. Set pve_guest_netbox

- name: guests on storages that the rules do not allow
  set:
    pve.pve_storage_definitions.1.content: [images, rootdir]
    pve.pve_guest_vmid: vlan_octet
    pve.pve_guest_storages: {database: nas, '*': [nas, backup]}
    pve.pve_guest_containers:
      - {vmid: 120, hostname: old, ostemplate: 'backup:vztmpl/debian.tar.zst', rootfs: {storage: local}}
    pve.pve_guests:
      - {name: fine, kind: vm, vmid: 121, tags: [database]}
      - {name: db, kind: vm, vmid: 122, tags: [database], disks: {scsi1: {storage: backup, size: 10G}}}
  errors:
    - >-
      pve1, pve2, pve3: pve_guest_containers[120].rootfs.storage: local is not a storage for guests. Use nas, backup
    - >-
      pve1, pve2, pve3: pve_guests[db].disks.scsi1.storage: backup is not a storage for guests with the tag database. Use nas

- name: guests that no module could create
  set:
    pve.pve_storage_definitions.1.content: [images, rootdir]
    pve.pve_guest_vmid: vlan_octet
    pve.pve_guest_containers: [{vmid: 30012, rootfs: {storage: backup}}]
    pve.pve_guests:
      - {name: dns, kind: container, vlan: 30, address: 203.0.113.53, image: 'backup:vztmpl/debian.tar.zst', memroy: 2G}
      - {name: web, kind: container, vlan: 30, address: 203.0.113.53/24, image: debian-13}
      - {name: db, kind: vm, vlan: 30, address: 203.0.113.54/24, storage: tank, cores: many}
      - {name: mail, kind: vm, vlan: 30, address: 203.0.113.12/24, storage: nas, node: pve4}
  errors:
    - >-
      pve1, pve2, pve3: pve_guests[dns].memroy: unknown key (did you mean `memory`?)
    - >-
      pve1, pve2, pve3: pve_guests[web].image: no vztmpl image `debian-13`. List it in pve_guest_images, or name a volume
      such as local:iso/debian.iso
    - >-
      pve1, pve2, pve3: pve_guests[mail].vmid: 30012 is also in pve_guest_containers
    - >-
      pve1, pve2, pve3: pve_guests[db].cores: expected an integer, found 'many'
    - >-
      pve1, pve2, pve3: pve_guests[mail].node: no node `pve4` (did you mean `pve3`?)
    - >-
      pve1, pve2, pve3: pve_guests[mail].address: 203.0.113.12 belongs to pve2
  warnings:
    - >-
      pve1, pve2, pve3: pve_guests[db].disks.scsi0.storage: no storage `tank`. pve_storage_definitions does not list it,
      so it must exist already

# ---- disks of a node

- name: storage on disks that is no good
  set:
    pve1.pve_storage_local:
      - {name: tank, type: zfs, raidlevel: raidz2, devices: [/dev/disk/by-id/a, /dev/disk/by-id/b], special: [/dev/sdc]}
      - {name: fast, type: btrfs, raidlevel: raidz, devices: [/dev/disk/by-id/d], cache: [/dev/disk/by-id/a]}
      - {name: dump, type: ext5, devices: [/dev/disk/by-id/e]}
  errors:
    - >-
      pve1: pve_storage_local[2].type: expected one of zfs, lvmthin, lvm, ext4, xfs, btrfs, found 'ext5'
    - >-
      pve1: pve_storage_local[tank].devices: expected at least 4 disks for raidz2, found 2
    - >-
      pve1: pve_storage_local[tank].special: expected 3 disks, as redundant as raidz2, found 1
    - >-
      pve1: pve_storage_local[fast].cache: /dev/disk/by-id/a is listed twice
    - >-
      pve1: pve_storage_local[fast].cache: only valid for zfs
    - >-
      pve1: pve_storage_local[fast].raidlevel: expected one of single, mirror, raid10 for btrfs, found raidz
    - >-
      pve1: pve_storage_local[tank].special: expected a stable path such as /dev/disk/by-id/…, found '/dev/sdc'

# ---- unattended installation

- name: a machine to install without all that it takes
  set: {pve2.pve_install_bmc_address: 192.0.2.112, pve2.pve_install_ssh_keys: [ssh-ed25519 AAAA admin]}
  errors:
    - >-
      pve2: pve_install_bmc_username: required with pve_install_bmc_address
    - >-
      pve2: pve_install_bmc_password: required with pve_install_bmc_address
    - >-
      pve2: pve_install_iso: required: the ISO image of Proxmox VE on the controller.
      pve_install_bmc_address asks for an installation. For power control alone, use pve_power_bmc instead
    - >-
      pve2: pve_install_serial: required to recognize the machine. Or set pve_install_mac.
      pve_install_bmc_address asks for an installation. For power control alone, use pve_power_bmc instead
    - >-
      pve2: pve_install_disks: required: the disks for the system, which the installer erases.
      pve_install_bmc_address asks for an installation. For power control alone, use pve_power_bmc instead
- name: a controller's address with its prefix, and a port that does not exist
  set:
    pve1.pve_install_method: pxe
    pve1.pve_install_iso: /srv/proxmox.iso
    pve1.pve_install_ssh_keys: [ssh-ed25519 AAAA admin]
    pve1.pve_install_disks: [/dev/disk/by-id/ata-ACME_1]
    pve1.pve_install_mac: bc:24:11:00:00:07
    pve1.pve_install_address: 192.0.2.9/26
    pve1.pve_install_boot_port: 70000
  errors:
    - >-
      pve1: pve_install_address: expected a host name or an IP address, without a prefix, scheme or port, found '192.0.2.9/26'
    - >-
      pve1: pve_install_boot_port: expected a port from 1 to 65535, found 70000
- name: two machines to install with one serial number, and one to install again
  set:
    pve.pve_install_bmc_username: admin
    pve.pve_install_bmc_password: correct-horse
    pve.pve_install_iso: /srv/proxmox.iso
    pve.pve_install_ssh_keys: [ssh-ed25519 AAAA admin]
    pve.pve_install_disks: [/dev/disk/by-id/ata-ACME_1]
    pve.pve_install_serial: X7
    pve1.pve_install_bmc_address: 192.0.2.111
    pve3.pve_install_bmc_address: 192.0.2.113
    pve3.pve_install_reinstall: true
  errors:
    - >-
      pve3: pve_install_serial: 'x7' is already used by pve1
  warnings:
    - >-
      pve3: pve_install_reinstall: ignored without -e pve_allow_reinstall=true. Remove it once the machine is installed
- name: consent to install again in the inventory
  set: {pve.pve_allow_reinstall: true}
  errors:
    - >-
      pve1, pve2, pve3: pve_allow_reinstall: only valid as an extra variable (-e), not in the inventory. Consent to erase
      installed machines is given for a single run

# ---- your own checks

- name: queries that are no JMESPath
  set:
    pve.pve_verify_checks:
      - {name: good, query: 'guests[?!backup].name', expect: []}
      - {name: cut, query: 'guests[?'}
      - {name: misspelt, query: 'lenght(guests)'}
      - {name: none}
  errors:
    - >-
      pve1, pve2, pve3: pve_verify_checks[3].query: required. JMESPath expression
    - >-
      pve1, pve2, pve3: pve_verify_checks[1].query: not a JMESPath expression: Incomplete expression
    - >-
      pve1, pve2, pve3: pve_verify_checks[2].query: no JMESPath function `lenght` (did you mean `length`?)

# ---- what is valid, but does not do what it seems to

- name: a token whose user has no permissions
  set:
    pve.pve_access_users: [{userid: root@pam}, {userid: ops@pve}, {userid: tf@pve, groups: [robots]}, {userid: ci@pve}]
    pve.pve_access_groups: [{groupid: robots}]
    pve.pve_access_tokens:
      - {tokenid: root@pam!cli}
      - {tokenid: ops@pve!cli}
      - {tokenid: tf@pve!rack}
      - {tokenid: ci@pve!all, privsep: false}
    pve.pve_access_acls:
      - {path: /vms, ugid: root@pam!cli, roleid: PVEAdmin}
      - {path: /vms, ugid: ops@pve!cli, roleid: PVEAdmin}
      - {path: /, ugid: robots, roleid: PVEAdmin}
      - {path: /vms, ugid: tf@pve!rack, roleid: PVEAdmin}
      - {path: /vms, ugid: ci@pve!all, roleid: PVEAdmin}
  warnings:
    - >-
      pve1, pve2, pve3: pve_access_acls[/vms].ugid: ops@pve has no permissions, so ops@pve!cli has none either. Grant
      them to ops@pve, too, or set privsep: false for the token
- name: a token without a role
  set:
    pve.pve_access_users: [{userid: bob@pve}]
    pve.pve_access_tokens: [{tokenid: bob@pve!laptop}, {tokenid: bob@pve!all, privsep: false}]
    pve.pve_access_acls: [{path: /, ugid: bob@pve, roleid: PVEAuditor}]
  warnings:
    - >-
      pve1, pve2, pve3: pve_access_tokens[bob@pve!laptop]: bob@pve!laptop has no permissions. Grant it a role, or set
      privsep: false
- name: a token without a role, in a list of the user's own
  set:
    pve.pve_access_users: [{userid: bob@pve}]
    pve.team_tokens: [{tokenid: bob@pve!laptop, secret_file: /etc/pve/priv/laptop.token}]
    pve.pve_access_tokens: "{{ team_tokens }}"
  warnings:
    - >-
      pve1, pve2, pve3: pve_access_tokens[bob@pve!laptop]: bob@pve!laptop has no permissions. Grant it a role, or set
      privsep: false
- name: a password that differs each time
  set:
    pve.pve_access_users:
      - {userid: ana@pve, password: "{{ 'a' * 8 }}"}
      - {userid: ben@pve, password: "{{ 'number' ~ 999999999999 | random }}"}
      - {userid: cat@pve, password: "{{ 'number' ~ 999999999999 | random }}", update_password: on_create}
  errors:
    - >-
      pve1, pve2, pve3: pve_access_users[1].password: differs each time that it is evaluated, so every run would replace
      it. Use a fixed value or salt, or set update_password: on_create
    - 'pve2, pve3: pve_access_users: differs from pve1. It must be the same on all nodes'
- name: a pool with one copy
  set: {pve.pve_ceph_pools: [{name: scratch, size: 1, min_size: 1}]}
  warnings:
    - >-
      pve1, pve2, pve3: pve_ceph_pools[scratch].size: with one copy, the loss of any disk destroys data. Use 3
- name: EVPN without FRRouting
  set:
    pve.pve_host_packages: [chrony, frr=10.3]
    pve.pve_sdn_controllers: [{controller: core, type: evpn, asn: 65000, peers: [192.0.2.11, 192.0.2.12, 192.0.2.13]}]
  warnings:
    - >-
      pve1, pve2, pve3: pve_host_packages: the controllers in pve_sdn_controllers need frr-pythontools. Add missing packages to
      this list. It replaces the default one
- name: a backup server outside its group, and a job on a misspelt storage
  inventory:
    all:
      hosts:
        pbs1.example.org:
          ansible_host: 192.0.2.31
          pbs_server_datastores: [{name: store1, path: /srv/store1, gc_schedule: daily}]
          pbs_server_prune_jobs: [{id: retention, store: store1, schedule: daily, keep_daily: 7}]
      children:
        pve:
          hosts: {pve1: {ansible_host: 192.0.2.11}}
          vars:
            pve_cluster_name: backed
            pve_backup_storages: [{storage: pbs, host: pbs1.example.org, datastore: store1}]
            pve_datacenter_notification_matchers: [{name: all, target: [mail-to-root]}]
            pve_backup_jobs: [{id: nightly, storage: pbss, all: true, schedule: daily}]
  warnings:
    - >-
      pbs1.example.org: pbs_server_datastores: ignored, because this host is not in the group `pbs`. Add it, or use
      -e pbs_hosts=GROUP
    - >-
      pve1: pve_backup_jobs[nightly].storage: no storage `pbss` (did you mean `pbs`?). pve_storage_definitions does not list it,
      so it must exist already
- name: hosts without their domain
  inventory:
    pve:
      hosts: {pve1.example.org: {ansible_host: 192.0.2.11}}
      vars:
        pve_cluster_name: short
        pve_ceph_mgrs: [pve1]
        pve_backup_storages: [{storage: pbs, host: pve1, datastore: store1}]
  errors:
    - >-
      pve1.example.org: pve_ceph_mgrs[0]: no host `pve1` in pve (did you mean `pve1.example.org`?)
    - >-
      pve1.example.org: pve_backup_storages[pbs].host: no host `pve1` in the inventory (did you mean `pve1.example.org`?)
- name: keys of guests
  set:
    pve.pve_guests:
      - {name: a, kind: container, vmid: 201, storage: nas, adress: 192.0.2.51/24, iso: debian}
      - {name: b, kind: vm, vmid: 202, storage: nas, disks: [100G]}
      - {name: c, kind: vm, vmid: 203, storage: nas, disks: {data: 100G}}
      - {name: d_1, kind: vm, vmid: 204, storage: nas, cpu: 4}
      - {name: e, kind: lxc}
      - {name: f, kind: vm, vmid: 206, storage: nas, clone: golden, vlan: 5000}
      - {name: g, kind: vm, vmid: 207, storage: nas, clone: 900, disks: {scsi1: null}}
  errors:
    - >-
      pve1, pve2, pve3: pve_guests[a].adress: unknown key (did you mean `address`?)
    - >-
      pve1, pve2, pve3: pve_guests[a].iso: unknown key. Valid keys: address, address6, bridge, disk, firewall, gateway,
      gateway6, image, kind, locale, mounts, name, network, packages, preset, ssh_keys, storage, vlan, and the options
      of the module container
    - >-
      pve1, pve2, pve3: pve_guests[b].disks: expected volumes by slot, such as {scsi1: 100G}, found ['100G']
    - >-
      pve1, pve2, pve3: pve_guests[e].kind: expected container or vm, found 'lxc'
    - >-
      pve1, pve2, pve3: pve_guests[f].vlan: expected a number from 1 to 4094, found 5000
    - >-
      pve1, pve2, pve3: pve_guests[a].rootfs.storage: storage `nas` does not allow the content type rootdir. Add it to
      `content` in pve_storage_definitions
    - >-
      pve1, pve2, pve3: pve_guests[c].disks: no slot `data`; expected ideN, sataN, scsiN, virtioN
    - >-
      pve1, pve2, pve3: pve_guests[d_1].name: expected letters, digits, hyphens and dots, as in a host name, found 'd_1'
    - >-
      pve1, pve2, pve3: pve_guests[d_1].cpu: expected a CPU type such as host, found '4'. For the number of CPUs, use
      cores
- name: guests that cannot reach anything
  set:
    pve.pve_guests:
      - {name: a, kind: vm, vmid: 201, storage: nas, bridge: vmbr1}
      - {name: b, kind: vm, vmid: 202, storage: nas, clone: a, address: 192.0.2.12/24, gateway: 192.0.3.1}
      - {name: c, kind: vm, vmid: 203, storage: nas, clone: a, address: 192.0.2.52/32, gateway: 192.0.3.1}
    pve.pve_sdn_zones: [{zone: vlans, type: vlan, bridge: vmbr2}]
  errors:
    - >-
      pve1, pve2, pve3: pve_guests[b].address: 192.0.2.12 belongs to pve2
  warnings:
    - >-
      pve1, pve2, pve3: pve_guests[a].bridge: no bridge `vmbr1` (did you mean `vmbr0`?). pve_network_interfaces does not
      list it, so it must exist already
    - >-
      pve1, pve2, pve3: pve_guests[b].gateway: 192.0.3.1 is not in 192.0.2.0/24
    - >-
      pve1, pve2, pve3: pve_sdn_zones[vlans].bridge: no bridge `vmbr2` (did you mean `vmbr0`?). pve_network_interfaces
      does not list it, so it must exist already
- name: storages without the content type
  set:
    pve.pve_storage_definitions.2: {storage: files, type: nfs, server: 192.0.2.20, export: /export/files}
    pve.pve_guests:
      - {name: a, kind: vm, vmid: 201, storage: backup}
      - {name: b, kind: container, vmid: 202, storage: files}
    pve.pve_guest_images: [{name: debian.qcow2, storage: nas, url: 'https://example.org/debian.qcow2'}]
    pve.pve_datacenter_notification_matchers: [{name: all, target: [mail-to-root]}]
    pve.pve_backup_jobs:
      - {id: nightly, storage: nas, all: true, schedule: daily}
      - {id: weekly, storage: backup, all: true, schedule: weekly}
  errors:
    - >-
      pve1, pve2, pve3: pve_guest_images[nas debian.qcow2].storage: storage `nas` does not allow the content type import.
      Add it to `content` in pve_storage_definitions
    - >-
      pve1, pve2, pve3: pve_backup_jobs[nightly].storage: storage `nas` does not allow the content type backup. Add it to
      `content` in pve_storage_definitions
    - >-
      pve1, pve2, pve3: pve_guests[a].disks.scsi0.storage: storage `backup` does not allow the content type images. Add it
      to `content` in pve_storage_definitions
  warnings:
    - >-
      pve1, pve2, pve3: pve_guests[b].rootfs.storage: storage `files` does not allow the content type rootdir. Add it to
      `content` in pve_storage_definitions
- name: a QDevice that nobody knows
  set: {pve.pve_cluster_qdevice: 192.0.2.31}
  errors:
    - >-
      pve1, pve2, pve3: pve_cluster_qdevice: no host `192.0.2.31` in the inventory
- name: a QDevice without an address
  inventory:
    all:
      hosts: {witness: {}}
      children:
        pve:
          hosts: {pve1: {ansible_host: 192.0.2.11}, pve2: {ansible_host: 192.0.2.12}}
          vars: {pve_cluster_name: two, pve_cluster_qdevice: witness}
  errors:
    - >-
      pve1, pve2: pve_cluster_qdevice_address: expected an IP address, found ''. Or set ansible_host of witness
- name: lists as strings
  set:
    pve.pve_cluster_links: '[{number: 0, address: 192.0.2.11}'
    pve.pve_ceph_pools: vms
  errors:
    - >-
      pve1, pve2, pve3: pve_ceph_pools: expected a list, found a string
    - >-
      pve1, pve2, pve3: pve_cluster_links: the text is neither valid JSON nor valid YAML. With -e NAME=VALUE, quote a value
      with spaces
- name: roles and privileges that Proxmox lacks
  set:
    pve.pve_access_roles:
      - {roleid: PVEDeployer, privs: [VM.Audit]}
      - {roleid: Operator, privs: [VM.Monitor, VM.Snapshots]}
    pve.pve_access_acls: [{path: /, ugid: operators, roleid: PVEVMAdmins}]
  errors:
    - >-
      pve1, pve2, pve3: pve_access_roles[PVEDeployer].roleid: names that begin with PVE are reserved for Proxmox's own
      roles
  warnings:
    - >-
      pve1, pve2, pve3: pve_access_acls[/].roleid: no role `PVEVMAdmins` (did you mean `PVEVMAdmin`?)
    - >-
      pve1, pve2, pve3: pve_access_roles[Operator].privs: Proxmox VE 9 has no privilege VM.Monitor
    - >-
      pve1, pve2, pve3: pve_access_roles[Operator].privs: Proxmox VE 9 has no privilege VM.Snapshots (did you mean
      `VM.Snapshot`?)
- name: the watchdog of lae.proxmox
  set: {pve.pve_host_watchdog: ipmi}
  errors:
    - >-
      pve1, pve2, pve3: pve_host_watchdog: expected the name of a kernel module such as ipmi_watchdog, found 'ipmi'

# ---- settings without effect

- name: corosync over slow LACP
  set: {pve.pve_cluster_links.0.address: "{{ storage_address }}"}
  warnings:
    - >-
      pve1, pve2, pve3: pve_network_interfaces[bond0]: corosync runs over bond0 with slow LACP, which needs 90 s to drop a failed
      link, while HA fences a node after 60 s. Set bond_lacp_rate to fast, and the same on the switch. To accept this, add
      `corosync-bond-mode: REASON` to pve_validate_known

# ---- alerts, the site and backup servers

- name: a backup job that nobody hears of
  set:
    pve.pve_backup_jobs:
      - {id: nightly, storage: local, all: true, schedule: daily}
      - {id: mailed, storage: local, all: true, schedule: daily, mailto: [ops@example.org]}
    pve.pve_datacenter_notification_matchers: [{name: others, match_field: ['exact:type=fencing'], target: [mail-to-root]}]
  warnings:
    - >-
      pve1, pve2, pve3: pve_backup_jobs: the inventory names nobody who would hear of a failure of nightly. Set
      pve_alerts_mailto or pve_alerts_webhooks
- name: nested alerts that lack a part
  set:
    pve.pve_alerts_relay: {server: [smtp.example.org], sender: rack@example.org}
    pve.pve_alerts_syslog: [{port: 514}, null, {server: logs.example.org, protocol: udp, framing: newline}]
  errors:
    - >-
      pve1, pve2, pve3: pve_alerts_relay.server: expected a string, found a list
    - >-
      pve1, pve2, pve3: pve_alerts_syslog[0].server: required. Host name or address
    - >-
      pve1, pve2, pve3: pve_alerts_syslog[1]: expected a dictionary, found null. Required keys: server
    - >-
      pve1, pve2, pve3: pve_alerts_syslog[2].framing: only valid for the protocols tcp and tls
- name: nested alerts that contradict themselves
  set:
    pve.pve_alerts_relay: {server: smtp.example.org, sender: rack@example.org, username: rack, security: none}
    pve.pve_alerts_syslog: [{server: logs.example.org, protocol: udp, framing: newline}]
    pve.pve_alerts_heartbeat: ping.example.org/7f3a
  errors:
    - >-
      pve1, pve2, pve3: pve_alerts_relay.security: none would send the password in the clear. Use starttls or tls
    - >-
      pve1, pve2, pve3: pve_alerts_syslog[0].framing: only valid for the protocols tcp and tls
    - >-
      pve1, pve2, pve3: pve_alerts_heartbeat: expected an HTTP or HTTPS URL without a login
- name: wrong routes
  set:
    pve.pve_alerts_mailto: [ops]
    pve.pve_alerts_webhooks: [{name: chat, url: chat.example.org, body: '{% raw %}{"text": "{{ title }}"}{% endraw %}'}]
    pve.pve_alerts_relay: {server: 'smtp.example.org:587', sender: rack@example.org}
    pve.pve_alerts_watch_interval: 1
    pve.pve_datacenter_notification_matchers: [{name: alerts, target: [mail-to-root]}]
  errors:
    - >-
      pve1, pve2, pve3: pve_alerts_relay.server: expected a host name or an address, without a port, found
      'smtp.example.org:587'
    - >-
      pve1, pve2, pve3: pve_alerts_watch_interval: expected 5 to 3600, found 1
    - >-
      pve1, pve2, pve3: pve_alerts_mailto: expected a mail address, found 'ops'
    - >-
      pve1, pve2, pve3: pve_alerts_webhooks[0].url: expected an HTTP or HTTPS URL without a login. A login belongs in header
    - >-
      pve1, pve2, pve3: pve_alerts_webhooks[0].body: a quote in a guest's name would break this JSON. Write {{ json title }},
      or {{ escape title }} between quotes
    - >-
      pve1, pve2, pve3: pve_datacenter_notification_matchers[alerts]: the role pve_alerts manages this name. Remove the item,
      or rename it
- name: wrong known problems
  set:
    pve.pve_verify_known: {servce/pve2: in repair, osd/1: null, bond/elsewhere: in repair, node/pve2: in repair}
  errors:
    - >-
      pve1, pve2, pve3: pve_verify_known[servce/pve2]: no check `servce` (did you mean `service`?). docs/health.md lists the IDs
    - >-
      pve1, pve2, pve3: pve_verify_known[osd/1]: expected a reason. Write why this problem is accepted
  warnings:
    - >-
      pve1, pve2, pve3: pve_verify_known[bond/elsewhere]: no host `elsewhere` in the inventory
- name: a pinned kernel that is too old for the keys of a new Ceph
  set: {pve2.pve_host_kernel: 6.14.11-4-pve, pve3.pve_host_kernel: 7.0.14-2-pve}
  warnings:
    - >-
      pve2: pve_host_kernel: 6.14.11-4-pve cannot use Ceph keys of the type aes256k for CephFS, or for containers on RBD.
      Pin 7.0 or later, unless Ceph was created before 19.2.6 or 20.2.4 and keeps its old keys
- name: a wrong proxy, key and kernel
  set:
    pve.pve_base_proxy: proxy.example.org
    pve.pve_security_ssh_keys: [admin.pub]
    pve.pve_host_kernel: '6.14'
  errors:
    - >-
      pve1, pve2, pve3: pve_host_kernel: expected a kernel such as 6.17.13-2-pve, or latest, found '6.14'
    - >-
      pve1, pve2, pve3: pve_security_ssh_keys[0]: expected one public key such as 'ssh-ed25519 AAAA… admin'
    - >-
      pve1, pve2, pve3: pve_base_proxy: expected a URL such as http://proxy.example.org:3128
- name: settings of a backup server on a node
  inventory:
    all: {vars: {pbs_server_timezone: Europe/Vienna, pve_cluster_name: prod}}
    pve: {hosts: {pve1: {ansible_host: 192.0.2.11}, pve2: {ansible_host: 192.0.2.12}, pve3: {ansible_host: 192.0.2.13}}}
    pbs: {hosts: {pve1: {}}}
  errors:
    - >-
      pve1: pbs_server_timezone: not valid on a node. Use pve_host_timezone
- name: a backup server in a container, with ACME and without alerts
  inventory:
    pve:
      hosts:
        pve1:
          ansible_host: 192.0.2.11
          pve_alerts_mailto: [ops@example.org]
          pve_guests:
            - {name: vault, kind: container, vmid: 120, address: 192.0.2.31/24, storage: local, image: 'local:vztmpl/a.tar.zst'}
          pve_backup_storages: [{storage: pbs, host: pbs1, pin: true, datastore: store1, prune_backups: {keep_last: 3}}]
    pbs:
      hosts:
        pbs1:
          ansible_host: 192.0.2.31
          pbs_server_mounts: [{path: /srv/store1, src: '192.0.2.5:/backup'}]
          pbs_server_certificate_domains: [{domain: pbs1.example.org}]
          pbs_server_interfaces: [{name: bond0, type: bond}]
          pbs_server_subscription_key: pve2c-0123456789
  errors:
    - >-
      pve1: pve_guests[vault]: Proxmox VE writes its interfaces, so pbs1 cannot have pbs_server_interfaces
    - >-
      pbs1: pbs_server_subscription_key: expected a Proxmox Backup Server subscription key such as pbsc-0123456789, found a
      hidden value
    - >-
      pbs1: pbs_server_interfaces[bond0].slaves: a bond needs at least one NIC
  warnings:
    - >-
      pve1: pve_guests[vault]: is the backup server pbs1, so it is lost with the cluster. Keep this inventory and the
      encryption keys elsewhere, and sync to a server outside
    - >-
      pve1: pve_guests[vault]: an unprivileged container cannot mount 192.0.2.5:/backup for pbs1. Use a VM, or unprivileged:
      false with features: {mount: [nfs]}
    - >-
      pbs1: pve_alerts_mailto: not set for this backup server, so nobody would hear of its failed jobs. Move pve_alerts_* to
      a group that contains the nodes and the backup servers
    - >-
      pve1: pve_backup_storages[0].pin: pbs1 renews its ACME certificate by itself, and backups would fail until the next
      run. Set server to a domain of the certificate, and omit pin. An existing storage also needs recreate: true

# ---- accept.yml

- name: a share in percent, and a finding without a reason
  set: {pve.pve_accept_limits: {network_share: 70}, pve.pve_accept_known: {pve3/memory: ""}}
  errors:
    - >-
      pve1, pve2, pve3: pve_accept_limits.network_share: expected a number above 0 and up to 1, found 70.0
    - >-
      pve1, pve2, pve3: pve_accept_known[pve3/memory]: expected a reason, found ''
- name: a result in an unknown format, after no time
  set: {pve.pve_accept_files: [rack.pdf], pve.pve_accept_seconds: 0}
  errors:
    - >-
      pve1, pve2, pve3: pve_accept_seconds: expected a number from 1 to 120, found 0
    - >-
      pve1, pve2, pve3: pve_accept_files: expected a name that ends in .html, .md, .json, .xml, found 'rack.pdf'
- name: less load than a network has to carry
  set: {pve.pve_accept_limits: {network_load: 0.5}}
  errors:
    - >-
      pve1, pve2, pve3: pve_accept_limits.network_load: expected more than the network_share of 0.7, found 0.5

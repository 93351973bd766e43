---
__pve_network_missing: "{{ __pve_network_plan.missing_packages | default([]) }}"
__pve_network_due: "{{ __pve_network_plan.due | default(false) and not ansible_check_mode }}"
__pve_network_any_due: >-
  {{ not ansible_check_mode and ansible_play_hosts | map('extract', hostvars) | selectattr('__pve_network_plan.due', 'defined')
     | selectattr('__pve_network_plan.due') | list | length > 0 }}
__pve_network_member: "{{ __pve_network_machine.node.cluster.member }}"
# Configured interfaces and current addresses, by inventory name
__pve_network_wanted: >-
  {{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars)
     | map(attribute='pve_network_interfaces', default=[]))) }}
__pve_network_present: >-
  {{ dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars)
     | map(attribute='__pve_network_machine.node.addresses', default=[]))) }}
__pve_network_pings: >-
  {{ __pve_network_wanted | baremetal.proxmox.network_pings(host=inventory_hostname, present=__pve_network_present,
     networks=pve_networks | default({}), one_by_one=__pve_network_member,
     mtus=dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars)
               | map(attribute='__pve_network_plan.mtus', default={}))),
     members=ansible_play_hosts | map('extract', hostvars) | selectattr('__pve_network_machine.node.cluster.member')
             | map(attribute='inventory_hostname') | list,
     gateways=pve_network_confirm_gateways | baremetal.proxmox.switch('pve_network_confirm_gateways')) }}
# For playbooks/compare.yml: the modules that this role runs
__pve_network_steps:
  - step: network
    modules:
      node_network: >-
        {{ omit if pve_network_interfaces | length == 0
           else {'config': pve_network_interfaces, 'state': pve_network_state, 'variable': 'pve_network_interfaces'} }}
      cluster_gate: "{{ {'state': 'unlocked'} if inventory_hostname == pve_cluster_members | first else omit }}"

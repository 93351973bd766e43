---
__pve_cluster_outside: "{{ pve_cluster_members | difference(ansible_play_hosts) }}"
__pve_cluster_answers: >-
  {{ dict(hostvars[ansible_play_hosts[0]].__pve_cluster_others.results | map(attribute='item')
     | zip(hostvars[ansible_play_hosts[0]].__pve_cluster_others.results | map(attribute='node', default={}))) }}
__pve_cluster_nodes: >-
  {{ dict(pve_cluster_members
     | zip(pve_cluster_members | map('extract', hostvars) | map(attribute='__pve_cluster_own.node', default={})))
     | combine(__pve_cluster_answers) }}
__pve_cluster_plan: >-
  {{ __pve_cluster_nodes | baremetal.proxmox.cluster_plan(name=pve_cluster_name, hosts=ansible_play_hosts,
     links=dict(ansible_play_hosts | zip(ansible_play_hosts | map('extract', hostvars)
                                         | map(attribute='__pve_cluster_links', default=[])))) }}
__pve_cluster_peers:
  ticket: {}
  password: {password: "{{ pve_cluster_root_password | default(none) }}"}
  ssh: {use_ssh: true}
# An odd number of nodes needs none
__pve_cluster_even: "{{ pve_cluster_members | length is divisibleby 2 }}"
# For playbooks/compare.yml: the modules that this role runs
__pve_cluster_steps: "{{ [] if pve_cluster_name is undefined else [__pve_cluster_step] }}"
__pve_cluster_step:
  step: cluster
  problems: "{{ __pve_cluster_plan.findings if inventory_hostname == pve_cluster_members | first else [] }}"
  unknown: "{{ [] if __pve_cluster_own.node.cluster.writable or not __pve_cluster_own.node.cluster.member else ['quorum'] }}"
  modules:
    cluster:
      name: "{{ pve_cluster_name }}"
      links: "{{ [] if inventory_hostname in __pve_cluster_plan.members else pve_cluster_links }}"
      votes: "{{ pve_cluster_votes | default(omit) }}"
      nodeid: "{{ pve_cluster_nodeid | default(omit) }}"
      members: "{{ __pve_cluster_plan.names }}"
      peer: "{{ {} if inventory_hostname in __pve_cluster_plan.joiners else omit }}"
    cluster_links: >-
      {{ {'nodes': __pve_cluster_plan.links, 'variable': 'pve_cluster_links'}
         if [inventory_hostname] == __pve_cluster_plan.members[:1] else omit }}
__pve_cluster_qdevice_steps: >-
  {{ [] if pve_cluster_qdevice is undefined or inventory_hostname != pve_cluster_members | first
     or (__pve_cluster_own.node.cluster.qdevice.state | default('') is match('A,V')
         and __pve_cluster_own.node.cluster.qdevice.address == pve_cluster_qdevice_address) == __pve_cluster_even
     else [{'step': 'qdevice', 'work': ['set up the QDevice' if __pve_cluster_even
                                        else {'change': 'remove the QDevice', 'effects': ['destroys']}]}] }}

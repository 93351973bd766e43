---
# playbooks/resources.yml loads this file, too, and without the defaults of the role
__pve_firewall_resources:
  firewall_alias: "{{ __pve_firewall_aliases | combine(__pve_firewall_kept) }}"
  firewall_ipset: "{{ __pve_firewall_ipsets | combine(__pve_firewall_kept) }}"
  firewall_group: "{{ __pve_firewall_groups | combine(__pve_firewall_kept) }}"
  firewall_rule: "{{ {'config': pve_firewall_rules | default(omit)} | combine(__pve_firewall_how) }}"
__pve_firewall_node:
  firewall_node_rule: "{{ {'config': pve_firewall_node_rules | default(omit)} | combine(__pve_firewall_how) }}"
  firewall_node_options: "{{ {'config': pve_firewall_node_options | default(omit)} | combine(__pve_firewall_how) }}"

__pve_firewall_how:
  state: "{{ pve_firewall_state | default('merged') }}"
  allow_lockout: "{{ pve_firewall_allow_lockout | default(false) }}"
__pve_firewall_aliases: "{{ {'config': pve_firewall_aliases | default(omit)} | combine(__pve_firewall_how) }}"
__pve_firewall_ipsets: "{{ {'config': pve_firewall_ipsets | default(omit)} | combine(__pve_firewall_how) }}"
__pve_firewall_groups: "{{ {'config': pve_firewall_groups | default(omit)} | combine(__pve_firewall_how) }}"
# Unlisted items are removed after the rules of the nodes, which may use them
__pve_firewall_kept: {state: "{{ 'replaced' if __pve_firewall_how.state == 'overridden' else __pve_firewall_how.state }}"}
# For playbooks/compare.yml: everything that this role configures in the cluster
__pve_firewall_all:
  firewall_alias: "{{ __pve_firewall_aliases }}"
  firewall_ipset: "{{ __pve_firewall_ipsets }}"
  firewall_group: "{{ __pve_firewall_groups }}"
  firewall_rule: "{{ __pve_firewall_resources.firewall_rule }}"
  firewall_options: "{{ {'config': pve_firewall_options | default(omit)} | combine(__pve_firewall_how) }}"

---
- name: Set the deprecated result pve_access_tokens_made
  ansible.builtin.set_fact:
    pve_access_tokens_made: "{{ pve_access_result.modules.token | default({'changed': false, 'changes': []}) }}"
  no_log: true
  run_once: true

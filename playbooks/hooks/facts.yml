---
# A hook may be what makes the host answer, or what installs Python
- name: Gather facts for the hooks
  baremetal.proxmox.step: {name: hook_facts.gather}
  ignore_unreachable: true
  failed_when: false

- name: Provide the facts as variables
  ansible.builtin.set_fact:
  args: "{{ lookup('baremetal.proxmox.decided', 'hook_facts.variables') }}"
  when: lookup('baremetal.proxmox.due', 'hook_facts.variables')

# Without an answer, no file has a diff
- name: Look for private files
  baremetal.proxmox.step: {name: hook_facts.search}
  register: __pve_hook_facts_search
  ignore_unreachable: true
  failed_when: false

- name: Keep their content out of diffs
  baremetal.proxmox.step: {name: hook_facts.note}

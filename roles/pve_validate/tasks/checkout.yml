---
# For runs without a comparison, which would ask the same. The phases say why a host does not answer.
- name: Compare the checkout with the applied commits
  any_errors_fatal: false
  ignore_unreachable: true
  block:
    - name: Read the applied commits
      baremetal.proxmox.step: {name: checkout.ask}
      register: __pve_checkout_ask
      timeout: "{{ pve_read_timeout | default(180, true) }}"
  rescue:
    - name: Continue without an answer
      ansible.builtin.debug:
        msg: "{{ inventory_hostname }} does not tell which commits were applied."

- name: Refuse a checkout that would undo a commit
  baremetal.proxmox.step: {name: checkout.verdict}
  run_once: true

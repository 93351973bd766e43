---
# Hosts that cannot be read are reported with all other problems, so they must not end the run here
- name: Gather hardware information
  any_errors_fatal: false
  block:
    - name: Gather hardware information from all hosts
      baremetal.proxmox.node_facts:
      register: __pve_preflight_facts
      # root's SSH keys are in /etc/pve. If that hangs, so does the login.
      timeout: "{{ pve_read_timeout | default(180, true) }}"
      ignore_unreachable: true
  rescue:
    - name: Skip hosts whose login hangs
      ansible.builtin.fail:
        msg: "{{ __pve_preflight_facts.msg }}"
      when: __pve_preflight_facts.timedout is defined

    # The only change that preflight makes: it cannot read a host without Python
    - name: Ensure Python is installed
      ansible.builtin.include_role:
        name: baremetal.proxmox.pve_host
        tasks_from: python

    - name: Gather hardware information after installing Python
      baremetal.proxmox.node_facts:
      register: __pve_preflight_facts
      timeout: "{{ pve_read_timeout | default(180, true) }}"
      ignore_unreachable: true

---
- name: Gather hardware information
  ansible.builtin.import_tasks: facts.yml

- name: Check the disks of a node that has yet to join
  baremetal.proxmox.step: {name: preflight.disks}
  check_mode: true
  diff: false
  register: __pve_preflight_disks
  changed_when: false
  # The verdict reports its problems
  failed_when: false
  ignore_unreachable: true
  any_errors_fatal: false

- name: Test connectivity between hosts
  baremetal.proxmox.step: {name: preflight.probe}
  register: __pve_preflight_probe
  ignore_unreachable: true
  any_errors_fatal: false

- name: Gather Ceph information from other members
  any_errors_fatal: false
  block:
    - name: Gather Ceph information from members outside this run
      baremetal.proxmox.step: {name: preflight.others, item: "{{ item }}"}
      delegate_to: "{{ item }}"
      loop: "{{ query('baremetal.proxmox.decided', 'preflight.others') }}"
      register: __pve_preflight_ceph
      # Not run_once, because a member that cannot be read would end the run
      when: inventory_hostname == ansible_play_hosts[0]
      timeout: "{{ pve_read_timeout | default(180, true) }}"
      ignore_unreachable: true
  rescue:
    - name: Show the members that cannot be read
      ansible.builtin.debug:
        msg: >-
          cannot read Ceph on
          {{ __pve_preflight_ceph.results | selectattr('failed', 'defined') | selectattr('failed') | map(attribute='item')
             | join(', ') }}

- name: Evaluate the preflight results
  baremetal.proxmox.step: {name: preflight.verdict}
  register: __pve_preflight_verdict
  run_once: true

---
- name: Gather hardware
  baremetal.proxmox.node_facts:
    gather: [cpu, disks, network, system]
  register: __pve_verify_host
  timeout: "{{ pve_read_timeout | default(180, true) }}"
  ignore_unreachable: true
  any_errors_fatal: false

- name: Gather guests, capacity and backups
  baremetal.proxmox.step: {name: verify.usage}
  register: __pve_verify_used

- name: Check the dates of the backups
  any_errors_fatal: false
  block:
    - name: Look for backups from the future on the backup servers
      baremetal.proxmox.step: {name: verify.servers, item: "{{ item }}"}
      loop: "{{ query('baremetal.proxmox.decided', 'verify.servers') }}"
      delegate_to: "{{ item }}"
      # Not run_once, because a server that cannot be read would end the run
      when: inventory_hostname == ansible_play_hosts[0]
      register: __pve_verify_servers
      timeout: "{{ pve_read_timeout | default(180, true) }}"
      ignore_unreachable: true
  rescue:
    # The verdict reports it
    - name: Continue if a backup server cannot list its backups
      ansible.builtin.debug:
        msg: A backup server has not listed its backups.

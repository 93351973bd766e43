---
- name: Check the health of the backup servers
  any_errors_fatal: false
  block:
    - name: Gather jobs and datastores of the backup servers
      baremetal.proxmox.step: {name: verify_servers.health, item: "{{ item }}"}
      loop: "{{ query('baremetal.proxmox.decided', 'verify_servers.health') }}"
      delegate_to: "{{ item }}"
      # Not run_once, because a server that cannot be read would end the run
      when: inventory_hostname == ansible_play_hosts[0]
      register: __pve_verify_servers_health
      timeout: "{{ pve_read_timeout | default(180, true) }}"
      # The verdict reports these
      ignore_unreachable: true
      failed_when: false
  rescue:
    - name: Continue if a backup server times out
      ansible.builtin.debug:
        msg: A backup server has not answered in time.

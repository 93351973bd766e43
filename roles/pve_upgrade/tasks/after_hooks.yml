---
- name: Look for updates again
  when: lookup('baremetal.proxmox.due', 'upgrade.looks_again')
  block:
    - name: Look for updates
      ansible.builtin.include_tasks: look.yml

    # If no node had updates at the start, nothing has asked for them
    - name: Require recent backups
      baremetal.proxmox.step: {name: upgrade.backups}
      when: __pve_upgrade_backups is skipped

- name: Compare the latest versions with the approved ones
  any_errors_fatal: false
  block:
    - name: Look for updates outside of the approved plan
      baremetal.proxmox.step: {name: upgrade.latest}
      check_mode: true
      register: __pve_upgrade_latest

    - name: Warn about updates outside of the approved plan
      baremetal.proxmox.step: {name: upgrade.unapproved}
  rescue:
    # The approved versions may need no mirror
    - name: Continue without the comparison
      ansible.builtin.debug:
        msg: "{{ inventory_hostname }} cannot look for further updates, and installs the approved ones."

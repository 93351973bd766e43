---
# Ends site.yml with an error if a host is off, an interface waits for SDN, or the cluster is ill. It fails only here, so that
# an ill cluster does not hold up the phases after its verification.
- name: Result
  hosts: "{{ pve_hosts | default('pve') }}"
  become: true
  gather_facts: false
  any_errors_fatal: true
  strategy: ansible.builtin.linear
  tags: [always, verify]
  tasks:
    - name: Say how to keep the new encryption keys
      baremetal.proxmox.step: {name: backup.new_keys}
      run_once: true
      when: __pve_backup_keys is defined

    - name: Fail if a host is off, or the cluster is not healthy
      baremetal.proxmox.step: {name: verify.result}
      run_once: true

    - name: Record the end of the run
      baremetal.proxmox.history_record:
      delegate_to: "{{ lookup('baremetal.proxmox.decided', 'members.speaker') }}"
      run_once: true

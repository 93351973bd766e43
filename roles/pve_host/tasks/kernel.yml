---
- name: Show the pending kernel change
  ansible.builtin.debug:
    msg: >-
      would reboot into the Proxmox kernel unless it is running, and remove the Debian kernels and os-prober
  changed_when: true
  when: ansible_check_mode and pve_host_reboot != 'never'

- name: Replace the Debian kernel
  when: not ansible_check_mode and pve_host_reboot != 'never'
  block:
    - name: Gather kernel information
      baremetal.proxmox.node_info:
        gather: [host]
      register: __pve_host_kernels

    - name: Check whether the node can reboot into the Proxmox kernel
      ansible.builtin.assert:
        that:
          - __pve_host_kernels.node.kernel.installed_proxmox | length > 0
          - __pve_host_may_reboot or __pve_host_kernels.node.kernel.proxmox
        fail_msg: >-
          {{ inventory_hostname }}: pve_host_reboot: cannot reboot into the Proxmox kernel.
          {{ "The node is in a cluster or has guests. Set pve_host_reboot to 'always', or reboot the node yourself."
             if __pve_host_kernels.node.kernel.installed_proxmox | length > 0
             else 'None is installed in /boot. Reinstall the package proxmox-default-kernel.' }}
        quiet: true

    - name: Reboot standalone nodes
      ansible.builtin.include_tasks: reboot.yml
      when: not __pve_host_kernels.node.kernel.proxmox and not __pve_host_node.cluster.member

    # One include per host, so that a node that does not come back stops the run
    - name: Reboot cluster members one at a time
      ansible.builtin.include_tasks: reboot.yml
      loop: "{{ ansible_play_hosts }}"
      loop_control:
        loop_var: __pve_host_turn
      when: >-
        inventory_hostname == __pve_host_turn
        and not __pve_host_kernels.node.kernel.proxmox and __pve_host_node.cluster.member

    - name: Gather the running kernel
      baremetal.proxmox.node_info:
        gather: [host]
      register: __pve_host_rebooted

    - name: Check that the Proxmox kernel is running
      ansible.builtin.assert:
        that: __pve_host_rebooted.node.kernel.proxmox
        fail_msg: >-
          {{ inventory_hostname }}: booted the kernel {{ __pve_host_rebooted.node.kernel.running }} instead of
          {{ __pve_host_rebooted.node.kernel.installed_proxmox | join(' or ') }}. Check the default entry of the boot loader.
        quiet: true

    # The headers depend on a Debian kernel, and apt would install another one for them
    - name: Remove the Debian kernel
      ansible.builtin.apt:
        name:
          - linux-image-amd64
          - linux-image-cloud-amd64
          - linux-image-6.*
          - linux-headers-amd64
          - linux-headers-cloud-amd64
          - linux-headers-6.*
          - os-prober
        state: absent
        lock_timeout: 300
      when: __pve_host_kernel_due

    - name: Mark the kernel as replaced
      ansible.builtin.file:
        path: "{{ __pve_host_kernel_mark }}"
        state: absent

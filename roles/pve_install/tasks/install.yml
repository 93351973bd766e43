---
# Reports a wrong address, password or serial number before anything is changed
- name: Look for the machine
  baremetal.proxmox.bmc:
    media: "{{ __pve_install_image or omit }}"
  check_mode: true
  diff: false
  changed_when: false
  delegate_to: localhost
  register: __pve_install_bmc

# Only our own image proves an interrupted installation
- name: Check that the machine is off
  ansible.builtin.assert:
    that: __pve_install_bmc.machine.power == 'off' or __pve_install_bmc.already_inserted
    fail_msg: >-
      {{ inventory_hostname }} is on, but does not answer on SSH, so it may have an operating system. If it has none, turn it off
      and run the playbook again.
    quiet: true
  when: not __pve_install_again

- name: Require an image
  ansible.builtin.assert:
    that: pve_install_iso | default('', true) | length > 0 or __pve_install_image | length > 0
    fail_msg: "{{ inventory_hostname }}: pve_install_iso: required: the ISO image of Proxmox VE on the controller."
    quiet: true

- name: Show what would be installed
  ansible.builtin.debug:
    msg: >-
      Would install {{ inventory_hostname }} on {{ [pve_install_disks | default('selected disks')] | flatten | join(' and ') }}
  when: ansible_check_mode

- name: Install
  when: not ansible_check_mode
  block:
    - name: Offer the answer file
      baremetal.proxmox.install_answer:
        host: "{{ inventory_hostname }}"
        directory: "{{ pve_install_directory }}"
        variables: "{{ __pve_install_variables }}"
        image: "{{ pve_install_iso | default(omit) }}"
        address: "{{ pve_install_address | default(omit) }}"
        port: "{{ pve_install_port }}"
      register: __pve_install_server

    - name: Turn the machine off
      baremetal.proxmox.bmc:
        power: 'off'
      delegate_to: localhost

    - name: Boot the installer
      baremetal.proxmox.bmc:
        media: "{{ __pve_install_image }}"
        boot: cd
        power: 'on'
      delegate_to: localhost

    - name: Wait for the installer
      ansible.builtin.wait_for:
        path: "{{ __pve_install_file }}.asked"
        timeout: "{{ pve_install_boot_timeout }}"
        msg: >-
          {{ inventory_hostname }}: the installer has not asked for its answer file within {{ pve_install_boot_timeout }} s.
          The console shows whether the machine has booted the image, got an address by DHCP, and reaches
          {{ __pve_install_server.url }}. Machines with other serial numbers or MAC addresses are in
          {{ pve_install_directory }}/strangers. Run the playbook again to start over.
      delegate_to: localhost

    - name: Wait for the end of the installation
      ansible.builtin.wait_for:
        path: "{{ __pve_install_file }}.report"
        timeout: "{{ pve_install_timeout }}"
        msg: >-
          {{ inventory_hostname }}: the installation has not ended within {{ pve_install_timeout }} s. The console shows where it
          stopped. Run the playbook again to start over.
      delegate_to: localhost
  always:
    - name: Withdraw the answer file
      baremetal.proxmox.install_answer:
        host: "{{ inventory_hostname }}"
        directory: "{{ pve_install_directory }}"
        state: withdrawn

---
- name: Look for the machine
  baremetal.proxmox.step: {name: install.machine}
  check_mode: true
  diff: false
  delegate_to: localhost
  register: __pve_install_machine

- name: Check that the machine is off and that there is an image
  baremetal.proxmox.step: {name: install.check}

- name: Require the consent to erase the machine
  baremetal.proxmox.step: {name: install.consent}

- name: Install
  block:
    - name: Offer the answer file
      baremetal.proxmox.step: {name: install.offer}
      register: __pve_install_offer

    - name: Show what has to be done by hand
      baremetal.proxmox.step: {name: install.instructions}

    - name: Run the installer
      when: not ansible_check_mode
      block:
        - name: Boot the installer
          baremetal.proxmox.step: {name: install.boot}
          delegate_to: localhost

        - name: Wait for the machines that are started by hand
          baremetal.proxmox.step: {name: install.attended}
          run_once: true

        - name: Wait for the installer
          baremetal.proxmox.step: {name: install.asked}
          delegate_to: localhost

        - name: Wait for the end of the installation
          baremetal.proxmox.step: {name: install.ended}
          delegate_to: localhost
  always:
    - name: Withdraw the answer file
      baremetal.proxmox.step: {name: install.withdrawal}

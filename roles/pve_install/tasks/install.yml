---
- name: Look for the machine
  baremetal.proxmox.step: {name: install.machine}
  check_mode: true
  diff: false
  delegate_to: localhost
  register: __pve_install_machine

- name: Check that the machine is off and that there is an image
  baremetal.proxmox.step: {name: install.check}

- name: Check that Ansible can log in to the installed system
  baremetal.proxmox.step: {name: install.user}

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

        - name: Wait for the installers
          baremetal.proxmox.step: {name: install.wait}
          run_once: true

        - name: Check that the installation has ended
          baremetal.proxmox.step: {name: install.ended}
  always:
    - name: Withdraw the answer file
      baremetal.proxmox.step: {name: install.withdrawal}

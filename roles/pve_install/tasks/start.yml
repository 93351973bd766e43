---
# Each step can be repeated after an interruption
- name: Find the name under which SSH knows the machine
  baremetal.proxmox.step: {name: install.ssh_name}
  register: __pve_install_ssh_name

- name: Trust the SSH host key that the installer has reported
  baremetal.proxmox.step: {name: install.trust}
  delegate_to: localhost
  # All hosts are in one file
  throttle: 1

- name: Look for the installer's image
  baremetal.proxmox.step: {name: install.media}
  delegate_to: localhost
  register: __pve_install_media

- name: Eject the image when the installer has turned the machine off, and start the installed system
  baremetal.proxmox.step: {name: install.start}
  delegate_to: localhost

- name: Wait for the installed system
  baremetal.proxmox.step: {name: install.started}

- name: Remove what is left of the installation
  baremetal.proxmox.step: {name: install.cleanup}

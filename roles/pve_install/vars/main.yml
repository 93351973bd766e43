---
__pve_install_file: "{{ pve_install_directory | expanduser }}/{{ inventory_hostname }}"
# URL for the BMCs. Empty until the image is prepared.
__pve_install_image: >-
  {{ pve_install_media | default('', true)
     or (lookup('ansible.builtin.file', pve_install_directory | expanduser | realpath ~ '/url')
         if (pve_install_directory | expanduser ~ '/url') is exists else '') }}
__pve_install_variables: "{{ lookup('baremetal.proxmox.decided', 'install.variables') }}"
__pve_install_again: "{{ lookup('baremetal.proxmox.decided', 'install.again') }}"
__pve_install_system: "{{ lookup('baremetal.proxmox.decided', 'install.system') }}"
__pve_install_host: "{{ ansible_host | default(inventory_hostname) }}"
__pve_install_known_as: >-
  {{ __pve_install_host if ansible_port | default(22) | int == 22 else '[' ~ __pve_install_host ~ ']:' ~ ansible_port }}

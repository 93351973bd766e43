---
__pve_install_file: "{{ pve_install_directory | expanduser }}/{{ inventory_hostname }}"
# URL for the BMCs. Empty until the image is prepared.
__pve_install_image: >-
  {{ pve_install_media | default('', true)
     or (lookup('ansible.builtin.file', pve_install_directory | expanduser | realpath ~ '/url')
         if (pve_install_directory | expanduser ~ '/url') is exists else '') }}
__pve_install_names:
  - pve_host_name
  - pve_host_domain
  - pve_host_address
  - pve_networks
  - pve_network_interfaces
  - pve_install_serial
  - pve_install_mac
  - pve_install_disks
  - pve_install_filesystem
  - pve_install_dns
  - pve_install_root_password
  - pve_install_ssh_keys
  - pve_install_answer
__pve_install_variables: >-
  {{ dict(__pve_install_names | zip(query('ansible.builtin.vars', *__pve_install_names, default=''))) }}
__pve_install_again: >-
  {{ pve_install_reinstall | baremetal.proxmox.switch('pve_install_reinstall')
     and pve_allow_reinstall | default(false) | baremetal.proxmox.switch('pve_allow_reinstall') }}
# A node that is off may be unknown to this controller, but not to its cluster
__pve_install_members: >-
  {{ ansible_play_hosts_all | map('extract', hostvars) | selectattr('__pve_install_found.members', 'defined')
     | map(attribute='__pve_install_found.members') | flatten }}
__pve_install_system: >-
  {{ __pve_install_found.system | default('', true)
     or ('its cluster knows it' if pve_host_name in __pve_install_members else '') }}
__pve_install_host: "{{ ansible_host | default(inventory_hostname) }}"
__pve_install_known_as: >-
  {{ __pve_install_host if ansible_port | default(22) | int == 22 else '[' ~ __pve_install_host ~ ']:' ~ ansible_port }}

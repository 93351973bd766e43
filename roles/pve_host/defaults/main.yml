---
pve_host_name: "{{ inventory_hostname_short }}"
pve_host_domain: "{{ inventory_hostname.split('.', 1)[1] | default('') }}"
pve_host_address: "{{ ansible_host | default(inventory_hostname) }}"
pve_host_cluster_name: "{{ pve_cluster_name | default('') }}"
pve_host_microcode: true
pve_host_reboot: fresh
pve_host_reboot_timeout: 900

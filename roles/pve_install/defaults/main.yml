---
pve_install_bmc_validate_certs: true
pve_install_filesystem: zfs
pve_install_answer: {}
pve_install_reinstall: false
pve_install_port: 8443
pve_install_boot_port: 8480
pve_install_dhcp_server: dnsmasq
pve_install_ipxe: /usr/lib/ipxe/snponly.efi
pve_install_directory: ~/.ansible/baremetal_proxmox_install
pve_install_known_hosts: ~/.ssh/known_hosts
pve_install_boot_timeout: 1200
pve_install_timeout: 3600

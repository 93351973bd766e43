---
# What STANDIN=1 changes in cluster.yml. The machines then reach nothing but the rack's proxy.
pve_host_repository_url: "{{ rack_repository_url }}/debian/pve"
pve_host_keyring_url: "{{ rack_repository_url }}/proxmox-archive-keyring.gpg"
pve_host_keyring_checksum: "sha256:{{ rack_keyring_sha256 }}"
pve_ceph_repository_url: "{{ rack_repository_url }}/debian/ceph-squid"
rack_guest_image_url: "{{ rack_proxy_url }}/placeholder"
# The stand-in's HA uses no watchdog
pve_ha_watchdog_check: false

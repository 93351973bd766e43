---
# Gathered from the hosts by the playbook baremetal.proxmox.gather.

pve_certificate_plugins:
  - id: cloudflare
    type: dns
    api: cf
    validation_delay: 60
    data: "{{ vault_acme_plugin_cloudflare_data | default(omit) }}"

---
# Everything of the role pve_certificate but a certificate of one's own, whose key would lie here.
pve:
  hosts:
    pve1: {ansible_host: 192.0.2.11}
    pve2: {ansible_host: 192.0.2.12}
    pve3: {ansible_host: 192.0.2.13, pve_certificate_domains: [], pve_certificate_absent: true}
  vars:
    pve_cluster_name: certificate
    pve_certificate_state: overridden
    pve_certificate_allow_remove: [old]
    pve_certificate_accounts:
      - {name: default, contact: [admin@example.org], tos_url: https://letsencrypt.org/documents/LE-SA-v1.5-February-24-2025.pdf}
      - name: internal
        contact: admin@example.org
        directory: https://ca.example.org/acme/directory
        eab-kid: kid-1
        eab_hmac_key: "{{ vault_eab_key }}"
    pve_certificate_plugins:
      - {id: cloudflare, type: dns, api: cf, data: {CF_Token: "{{ vault_cloudflare }}"}, validation-delay: 60,
         nodes: [pve1, pve2]}
      - {id: web, type: standalone, disable: true}
    pve_certificate_account: internal
    pve_certificate_min_days: 20
    pve_certificate_domains:
      - {domain: "{{ inventory_hostname }}.example.org", plugin: cloudflare}
      - {domain: www.example.org, plugin: cloudflare, alias: proofs.example.net}
      - {domain: rack.example.org}
    vault_eab_key: not-a-real-key
    vault_cloudflare: not-a-real-token

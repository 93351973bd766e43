---
- name: Configure ACME accounts and plugins
  baremetal.proxmox.resources:
    config:
      acme_account: "{{ __pve_certificate_accounts | combine(__pve_certificate_kept) }}"
      acme_plugin: "{{ __pve_certificate_plugins | combine(__pve_certificate_kept) }}"
  run_once: true
  when: pve_certificate_accounts is defined or pve_certificate_plugins is defined

- name: Configure the ACME domains of the node
  baremetal.proxmox.node_options:
    config: "{{ pve_certificate_domains | baremetal.proxmox.acme_options(account=pve_certificate_account) }}"
  when: pve_certificate_domains is defined

- name: Order or renew the certificate
  baremetal.proxmox.certificate:
    state: acme
    domains: "{{ pve_certificate_domains | map(attribute='domain') | list }}"
    min_days: "{{ pve_certificate_min_days }}"
  when: pve_certificate_domains | default([]) | length > 0

- name: Install the custom certificate
  baremetal.proxmox.certificate:
    certificate: "{{ pve_certificate_pem }}"
    key: "{{ pve_certificate_key }}"
    min_days: "{{ pve_certificate_min_days }}"
  when: pve_certificate_pem is defined

- name: Return to the certificate of the cluster CA
  baremetal.proxmox.certificate:
    state: absent
  when: pve_certificate_absent | baremetal.proxmox.switch('pve_certificate_absent')

# Plugins and accounts in use cannot be removed, so this comes after the node options
- name: Remove unlisted ACME accounts and plugins
  baremetal.proxmox.resources:
    config:
      acme_account: "{{ __pve_certificate_accounts | combine({'state': 'overridden'}) }}"
      acme_plugin: "{{ __pve_certificate_plugins | combine({'state': 'overridden'}) }}"
  run_once: true
  when: >-
    pve_certificate_state == 'overridden' and (pve_certificate_accounts is defined or pve_certificate_plugins is defined)

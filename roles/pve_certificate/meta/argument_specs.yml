---
argument_specs:
  main:
    short_description: Manage node certificates
    description:
      - Installs your own certificates or orders them through ACME. Nodes without any of these variables keep their
        certificate.
      - ACME accounts and plugins are shared by the whole cluster.
    options:
      pve_certificate_pem:  # generated
        type: str
        description: Certificate of the host in PEM format, followed by its chain.
      pve_certificate_key:  # generated
        type: str
        no_log: true
        description: Private key in PEM format, without a passphrase.
      pve_certificate_domains:
        type: list
        elements: dict
        description: Domains to order a certificate for, at most six. An empty list removes all domains from the node options.
        options:
          domain:
            type: str
            required: true
            description: Domain name.
          plugin:
            type: str
            description: ACME plugin that handles the challenge. Defaults to C(standalone), which answers on port 80.
          alias:
            type: str
            description: Alias domain for the DNS challenge.
      pve_certificate_account:
        type: str
        default: default
        description: ACME account of this node.
      pve_certificate_min_days:  # generated
        type: int
        default: 30
        description: Number of days before expiry at which an ACME certificate is renewed. For your own certificate, there
          is a warning instead.
      pve_certificate_absent:
        type: bool
        default: false
        description: Remove the certificate and return to the one signed by the cluster CA.
      pve_certificate_accounts:
        type: list
        elements: dict
        description: ACME accounts, in the same format as the C(config) option of the M(baremetal.proxmox.acme_account)
          module.
      pve_certificate_plugins:
        type: list
        elements: dict
        description: ACME plugins, in the same format as the C(config) option of the M(baremetal.proxmox.acme_plugin) module.
      pve_certificate_state:
        type: str
        choices: [merged, replaced, overridden]
        default: merged
        description: >-
          How the lists are applied. V(merged) adds and updates items. V(replaced) also resets omitted options to their
          defaults, and V(overridden) also removes unlisted items.
      pve_certificate_allow_remove:
        type: list
        elements: str
        default: []
        description: Names of ACME accounts that C(state=absent) or V(overridden) may deactivate. This cannot be undone.

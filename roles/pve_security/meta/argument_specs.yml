---
argument_specs:
  main:
    short_description: Manage the administrators' SSH keys and the hardening profile
    version_added: 0.3.0
    description:
      - Runs on nodes and backup servers. A change of SSH that locks the controller out is rolled back.
      - What a variable that is not set stands for stays as it is.
    options:
      pve_security_ssh_keys:
        type: list
        elements: str
        no_log: false
        description: Public keys that may log in as root. A key that is no longer listed is removed.
      pve_security_revoked_ssh_keys:
        type: list
        elements: str
        no_log: false
        description: Public keys that are denied login, regardless of which file authorizes them.
      pve_security_hardening:
        type: bool
        description: >-
          V(true) disables SSH password login for root, enables fail2ban for SSH and the web interface, and sets the TLS options
          of pveproxy. V(false) reverts these changes.
      pve_security_trusted:
        type: list
        elements: str
        default: []
        description: Addresses and networks that fail2ban never bans, besides the nodes and backup servers.
      pve_security_tls_minimum:
        type: str
        choices: ["1.2", "1.3"]
        default: "1.2"
        description: Oldest version of TLS that pveproxy accepts when hardening is enabled.
      pve_security_tls_ciphers:
        type: str
        default: ECDHE+AESGCM:ECDHE+CHACHA20
        description: Ciphers that pveproxy accepts for TLS 1.2 when hardening is enabled.
      pve_security_confirm_timeout:
        type: int
        default: 120
        description: Seconds after which an unconfirmed change to the SSH configuration is rolled back.

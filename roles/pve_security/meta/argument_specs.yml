---
argument_specs:
  main:
    short_description: Manage the administrators' SSH keys and the hardening profile
    version_added: 0.3.0
    description:
      - Runs on nodes and backup servers. A change of SSH that locks the controller out is rolled back.
      - What a variable that is not set stands for stays as it is.
    options:
      pve_security_ssh_keys:  # generated
        type: list
        elements: str
        no_log: false
        description: Public keys that may log in as root, as lines of C(authorized_keys). A key that an earlier run has
          added and that is no longer listed is removed. If another of root's key files has it, it is revoked for root,
          unless it is a node's.
      pve_security_revoked_ssh_keys:  # generated
        type: list
        elements: str
        no_log: false
        description: Public keys that no user can log in with, in whichever file they are.
      pve_security_hardening:  # generated
        type: bool
        description: V(true) refuses root's password in SSH, has fail2ban watch SSH and the web login, and sets the TLS
          options of pveproxy. V(false) takes that back. The package fail2ban stays, and is turned off if it came with the
          profile.
      pve_security_trusted:  # generated
        type: list
        elements: str
        default: []
        description: Addresses and networks that fail2ban never bans. It also spares those that have logged in with a key
          within a week. The role adds the nodes and backup servers.
      pve_security_tls_minimum:  # generated
        type: str
        choices: ['1.2', '1.3']
        default: '1.2'
        description: Oldest version of TLS that pveproxy accepts, with C(pve_security_hardening).
      pve_security_tls_ciphers:  # generated
        type: str
        default: ECDHE+AESGCM:ECDHE+CHACHA20
        description: Ciphers that pveproxy accepts for TLS 1.2, with C(pve_security_hardening).
      pve_security_confirm_timeout:  # generated
        type: int
        default: 120
        description: Seconds after which an unconfirmed change to the SSH configuration is rolled back.

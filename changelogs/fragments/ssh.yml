security_fixes:
  - pve_security - Beside ``Match`` blocks of sshd, the profile left root's password allowed, or opened root's login to all addresses,
    and the keys hid a block's ``AuthorizedKeysFile``. Check that your blocks let the nodes reach each other, and run ``security.yml``.
  - pve_security - Of several revoked keys on one line, only the first was revoked. Such a line is now refused. Give each key its own.
  - pve_security - fail2ban bans on all ports of sshd, not only on 22.
bugfixes:
  - pve_security - Keys with options that sshd does not accept are refused. Tabs and escaped quotes are accepted.

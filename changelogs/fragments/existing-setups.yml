---
bugfixes:
  - install.yml - no longer erases a powered-off machine whose SSH host key is in the project's ``files/known_hosts``, or in any
    other file that ssh uses for it. The machine is also skipped if one of these files cannot be read.
  - pve_install - validates ``pve_install_address``, ``pve_install_port`` and ``pve_install_boot_port``.
  - pve_alerts_syslog - an existing log server keeps its framing until the inventory sets ``framing``.
  - >-
    awx.yml - keeps your survey questions, and no longer makes the cluster name mandatory in an existing ``restore the whole
    site`` template.
  - >-
    The reasons in ``pve_verify_known``, ``pve_accept_known`` and ``pve_preflight_overrides`` are shown on one line, without
    control characters.

---
breaking_changes:
  - >-
    pve_firewall - refuse a change after which nodes with nftables could not reach each other, or running guests would lose
    their NAT.
bugfixes:
  - >-
    pve_firewall - with nftables and ``policy_out: DROP``, ``pve_firewall_feature_rules`` adds the outgoing rules for corosync,
    SSH and the API.
  - >-
    pve_firewall - with nftables, warn of the closed ports of an insecure migration, of a ``blacklist`` and of rules that have
    no effect, and of guests that need a restart.

---
bugfixes:
  - A restore starts a guest that is in the HA state ``error``. It used to restore the guest, and then fail at the start.
  - The plan no longer reports a lockout if the same run enables the firewall and adds the rule or the IP set that lets the
    controller in.
  - The plan shows that a run fails if it switches the first node to nftables and enables the firewall on trial.

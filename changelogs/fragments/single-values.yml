minor_changes:
  - The validation warns of a root or BMC password with a line end, of a mail or syslog port that does not fit its encryption,
    and of ``pve_alerts_severities`` without ``error``.
  - Under Mitogen, the modules say to use the strategy ``linear``.
bugfixes:
  - The text of one PEM file is valid as ``pve_base_ca_certificates``. The URLs of webhooks, the heartbeat and the proxy may
    have a line end.
  - A proxy login with a line end is refused, and so is an impossible port of the proxy, the heartbeat or a webhook for alerts.
    The limit of 50,000 items also applies to a list that is written as text.
  - With ansible-core 2.22, a secret that is a plain word, such as the path of a webhook, is no longer masked inside names in
    the plan.

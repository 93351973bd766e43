---
minor_changes:
  - >-
    pve_alerts - backup servers with recipients, webhooks or ``pve_alerts_watch`` run the watch, too. After the update,
    the plan installs its program, settings, templates and timer on each such server, and updates its program, settings and unit
    on each node. To keep a server as it is, set ``pve_alerts_watch`` to false for it.
bugfixes:
  - >-
    pve_alerts_syslog - over TLS, each message begins with its length (RFC 5425), without which syslog-ng's ``syslog()``
    got nothing. The next run changes the file and restarts rsyslog. For a receiver that expects plain lines, such as
    syslog-ng's ``network()``, set the new option ``framing`` to ``newline``.
  - >-
    pve_alerts_webhooks - templates in the URL and the headers are filled in. They were refused, or sent as they were typed.
    ``title`` and ``message`` need ``url-encode`` in a URL, and ``message`` needs ``escape`` in a header.

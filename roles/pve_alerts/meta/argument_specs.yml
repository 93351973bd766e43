---
argument_specs:
  main:
    short_description: Configure alerts and health monitoring
    version_added: 0.3.0
    description:
      - Routes the notifications of the cluster and the backup servers, sets up mail and log forwarding, and installs the health
        monitor.
      - Without recipients, a relay, log servers or a heartbeat, the role does nothing.
    options:
      pve_alerts_mailto:
        type: list
        elements: str
        default: []
        description: Email addresses that receive alerts.
      pve_alerts_relay:  # generated
        type: dict
        description: The SMTP server through which Postfix sends all mail. Postfix replaces any other mail server on the
          machine.
        options:
          server:
            type: str
            required: true
            description: Host name or address.
          port:
            type: int
            description: Defaults to 587 for V(starttls), 465 for V(tls) and 25 for V(none).
          security:
            type: str
            choices: [starttls, tls, none]
            default: starttls
            description: Encryption of the connection.
          verify:
            type: bool
            default: true
            description: Verify the certificate of the server against the machine's authorities and C(server).
          username:
            type: str
            description: User name for the relay.
          password:
            type: str
            no_log: true
            description: SMTP password. Can be omitted if it is already set and the server, port and user name are unchanged.
          sender:
            type: str
            required: true
            description: Address that replaces the sender of all mail.
      pve_alerts_webhooks:
        type: list
        elements: dict
        default: []
        description: Webhooks that receive the alerts as HTTP POST requests.
        options:
          name:
            type: str
            required: true
            description: Name of the webhook. The notification target is named C(alerts-NAME).
          url:
            type: str
            required: true
            no_log: true
            description: URL. Its path is stored as a secret, and can contain Proxmox notification templates.
          header:
            type: dict
            no_log: true
            description: >-
              HTTP headers. Their values are stored as secrets, and can contain Proxmox notification templates. C(Content-Type)
              defaults to C(application/json).
          body:
            type: str
            description: >-
              Request body as a Proxmox notification template. Defaults to JSON with C(title), C(text), C(severity) and C(fields).
      pve_alerts_severities:
        type: list
        elements: str
        choices: [info, notice, warning, error, unknown]
        default: [warning, error, unknown]
        description: The severities to send. Mail to root and messages from smartd and ZED have the severity V(unknown).
      pve_alerts_mail_to_root:
        type: bool
        default: false
        description: >-
          Keep Proxmox's built-in C(mail-to-root) target enabled even if you configure recipients or webhooks. That target
          receives all notifications.
      pve_alerts_test:
        type: bool
        default: true
        description: Send a test message to each notification target that is new or has changed.
      pve_alerts_syslog:  # generated
        type: list
        elements: dict
        description: Servers that rsyslog forwards the logs to. An empty list ends that.
        options:
          server:
            type: str
            required: true
            description: Host name or address. With V(tls), this must match the name in the server's certificate.
          port:
            type: int
            description: Defaults to 514, and to 6514 for V(tls).
          protocol:
            type: str
            choices: [tcp, udp, tls]
            default: tcp
            description: Transport.
          framing:
            type: str
            choices: [octet-counted, newline]
            version_added: 0.4.0
            description: How messages are separated. A new server gets V(octet-counted) for V(tls), and V(newline) for V(tcp).
          severity:
            type: str
            choices: [debug, info, notice, warning, err]
            default: info
            description: The lowest severity to forward.
      pve_alerts_watch:
        type: bool
        description: >-
          Whether nodes and backup servers run the health monitor. By default, the monitor runs if you configure
          recipients, webhooks or a heartbeat. V(false) removes the monitor.
      pve_alerts_watch_interval:  # generated
        type: int
        default: 60
        description: Seconds between two checks of the health monitor. A problem is reported when it has lasted for two
          of them.
      pve_alerts_full_percent:  # generated
        type: int
        default: 85
        description: Usage in percent from which a storage counts as full.
      pve_alerts_backup_max_age:  # generated
        type: str
        default: 8d
        description: Age from which the latest backup of a guest in a backup job is too old.
      pve_alerts_heartbeat:
        type: str
        no_log: true
        description: >-
          URL that one node requests in each check interval, as long as the cluster has quorum. An empty string disables the
          heartbeat. A backup server only sends a heartbeat if no node uses the same URL.

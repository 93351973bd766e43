---
pve_alerts_mailto: []
pve_alerts_webhooks: []
pve_alerts_severities: [warning, error, unknown]
pve_alerts_mail_to_root: false
pve_alerts_test: true
pve_alerts_watch_interval: 60
pve_alerts_full_percent: 85
pve_alerts_backup_max_age: 8d

---
# For the nodes and the backup server. An email after failed jobs and other problems.
# pve_alerts_mailto: [ops@example.org]
# pve_alerts_relay: {server: smtp.example.org, security: none, sender: pve@example.org}

# The proxy of the site.
# pve_base_proxy: http://proxy.example.org:3128

# Root logs in by key only, and fail2ban watches the logins.
# pve_security_hardening: true

---
ansible_user: root

# An email after failed jobs and other problems of the nodes and the backup server
pve_alerts_mailto: [ops@example.org]
pve_alerts_relay: {server: smtp.example.org, security: none, sender: pve@example.org}

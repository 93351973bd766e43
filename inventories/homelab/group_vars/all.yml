---
ansible_user: root

# Problems of the nodes and of the backup server go to a Discord channel. Put the end of its webhook URL (ID/TOKEN) into a vault.
pve_alerts_webhooks:
  - name: discord
    url: "https://discord.com/api/webhooks/{{ vault_discord_hook }}"
    body: !unsafe '{"content": {{ json title }} }'

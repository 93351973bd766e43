---
# Everything of the roles pve_datacenter and pve_ha, and names that may already be in the cluster.
pve:
  hosts:
    pve1: {ansible_host: 192.0.2.11}
    pve2: {ansible_host: 192.0.2.12, pve_host_watchdog: ipmi_watchdog}
    pve3: {ansible_host: 192.0.2.13, pve_datacenter_node_options: {description: "Unit {{ inventory_hostname[-1] }}"}}
  vars:
    pve_cluster_name: datacenter
    pve_datacenter_state: overridden
    pve_datacenter_options:
      keyboard: de
      mac_prefix: BC:24:11
      migration: {type: secure, network: 10.10.20.0/24}
      ha: {shutdown_policy: migrate}
      crs: {ha: static, ha_rebalance_on_start: true}
      bwlimit: null
      tag_style: {shape: full}
    pve_datacenter_metric_servers:
      - {id: graphite, type: graphite, server: 192.0.2.30, port: 2003, path: rack.one}
      - {id: influx, type: influxdb, server: influx.example.org, port: 8086, token: "{{ vault_influx }}"}
    pve_datacenter_notification_targets:
      - {name: mail, type: smtp, server: mail.example.org, from-address: pve@example.org, mailto: [ops@example.org]}
      - name: chat
        type: webhook
        url: "{% raw %}https://chat.example.org/{{ secrets.token }}{% endraw %}"
        method: post
        secret: {token: "{{ vault_chat }}"}
    pve_datacenter_notification_matchers:
      - {name: trouble, match_severity: ["warning,error"], target: [chat, mail-to-root], match_calendar: [mon..fri 8-17]}
      - {name: default-matcher, disable: true}
    pve_datacenter_replication_jobs:
      - {id: 110-0, type: local, target: pve2, schedule: "mon..fri 8..17,22:0/15", rate: 12.5}
      - {id: 110-1, type: local, target: pve3}
    pve_ha_state: overridden
    pve_ha_shutdown_policy: migrate
    pve_ha_watchdog_check: false
    pve_ha_guests:
      - {sid: 'vm:110', max_restart: 3, failback: false}
      - {sid: 'vm:111', state: stopped}
      - {sid: 'vm:112'}
      - {sid: 'ct:120', comment: "the one behind it"}
    pve_ha_placement:
      - {name: fast, how: pin, guests: ['vm:110', 'vm:111'], nodes: [pve1, pve2]}
      - {name: near, how: prefer, guests: ['ct:120'], nodes: ['pve3:2', pve1]}
      - {name: databases, how: apart, guests: ['vm:110', 'vm:111', 'vm:112']}
    vault_influx: canary-influx
    vault_chat: canary-chat

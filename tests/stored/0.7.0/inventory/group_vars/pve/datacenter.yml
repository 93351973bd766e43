---
# Gathered from the hosts by the playbook baremetal.proxmox.gather.

pve_datacenter_options:
  description: |-
    Rack 4
    Row 2
  migration:
    network: 10.10.20.0/24
    type: secure
  http_proxy: "{{ vault_datacenter_options_http_proxy | default(omit) }}"

pve_datacenter_metric_servers:
  - id: influx
    type: influxdb
    server: 192.0.2.1
    port: 8086
    disable: true
    influxdbproto: https
    token: "{{ vault_metric_server_influx_token | default(omit) }}"
  - id: otel
    type: opentelemetry
    server: 127.0.0.1
    port: 37921
    disable: true
    otel_headers: "{{ vault_metric_server_otel_otel_headers | default(omit) }}"

pve_datacenter_notification_targets:
  - name: phone
    type: gotify
    server: https://gotify.example.org
    token: "{{ vault_notification_target_gotify_phone_token | default(omit) }}"
  - name: mail
    type: smtp
    server: smtp.example.org
    from_address: a@example.org
    username: pve
    mailto:
      - b@example.org
    password: "{{ vault_notification_target_smtp_mail_password | default(omit) }}"
  - name: chat
    type: webhook
    url: !unsafe "https://chat.example.org/{{ secrets.token }}"
    method: post
    body: !unsafe "{\"content\": \"{{ title }}\"}\n{% if x %}"
    secret: "{{ vault_notification_target_webhook_chat_secret | default(omit) }}"

pve_datacenter_notification_matchers:
  - name: trouble
    match_severity:
      - error,warning
    target:
      - chat
      - phone

pve_datacenter_node_dns:
  search:
    - example.org
  servers:
    - 192.0.2.53

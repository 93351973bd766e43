---
pbs_server_name: "{{ inventory_hostname_short }}"
pbs_server_domain: "{{ inventory_hostname.split('.', 1)[1] | default('') }}"
pbs_server_address: "{{ ansible_host | default(inventory_hostname) }}"
pbs_server_upgrade: true
pbs_server_upgrade_accept: []
pbs_server_interfaces: []
pbs_server_network_state: merged
pbs_server_reboot: false
pbs_server_certificate_account: default
pbs_server_certificate_min_days: 30
pbs_server_certificate_absent: false
pbs_server_encryption_keys_remove: []
pbs_server_acme_accounts_remove: []
pbs_server_disks: []
pbs_server_datasets: []
pbs_server_datasets_remove: []
pbs_server_mounts: []
pbs_server_datastores_remove: []
pbs_server_state: merged

"""Where test_secrets.py, or another test, gives each module its secrets."""

from __future__ import annotations

# which variable brings which module what it takes; the others are modules of a node, or what only the authority could answer
VARIABLES = {
    "realm": "pve_access_realms",
    "user": "pve_access_users",
    "datacenter_options": "pve_datacenter_options",
    "metric_server": "pve_datacenter_metric_servers",
    "notification_target": "pve_datacenter_notification_targets",
    "storage": "pve_storage_definitions",
    "acme_plugin": "pve_certificate_plugins",
    "acme_account": "pve_certificate_accounts",
    "pbs_user": "pbs_server_users",
    "pbs_remote": "pbs_server_remotes",
    "pbs_s3_endpoint": "pbs_server_s3_endpoints",
    "pbs_acme_plugin": "pbs_server_acme_plugins",
    "pbs_realm": "pbs_server_realms",
    "pbs_metric_server": "pbs_server_metric_servers",
    "pbs_node_options": "pbs_server_options",
    "pbs_encryption_key": "pbs_server_encryption_keys",
    "pbs_notification_target": "pbs_server_notification_targets",
}
OTHERWISE = {
    "subscription": "pve_host_subscription_key",
    "certificate": "pve_certificate_key, with a real one",
    "storage_ceph_conf": "test_modules_of_a_node",
    "file_backup": "test_modules_of_a_node, and tests/acceptance/test_backup.py",
    "guest_snippet": "test_modules_of_a_node",
    "pbs_recovery": "test_modules_of_a_node",
    "node_iscsi": "test_modules_of_a_node, and tests/acceptance/test_datasets_site.py",
    "resources_info": "test_modules_of_a_node, and every run of site.yml",
    "planned_changes": "test_modules_of_a_node",
    "resources": "test_modules_of_a_node, and every run of site.yml",
    **dict.fromkeys(("node_alerts", "node_base"), "test_modules_of_a_node, and tests/acceptance/test_site_services.py"),
    **dict.fromkeys(
        ("pbs_acme_account", "pbs_certificate", "pbs_subscription"),
        "tests/conformance/test_secrets.py",
    ),
    "container": "tests/conformance/test_secrets.py",
    "sdn": "tests/conformance/test_secrets.py",
    "vm": "tests/conformance/test_secrets.py",
    "ceph_config": "test_modules_of_a_node",
    "ceph_rgw": "test_modules_of_a_node",
    "cluster": "test_modules_of_a_node and test_a_join",
    "bmc": "test_modules_of_a_node, and tests/acceptance/test_install.py",
}

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The steps for the proxy, alerts, SSH keys, and what a backup server has in common with a node."""

import json
import os
import subprocess

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import Refused
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.guests.phases import inner_servers
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.pbs.phases import backup_server, server_guest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import postponement
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import decided, task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Host, Run
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.site_machine import certificate

ADDRESSES = {"pve1": "192.0.2.11", "pve2": "192.0.2.12", "pbs1": "192.0.2.31"}
MAIL = {"pve_alerts_mailto": ["ops@example.org"]}
GUEST = {
    "name": "vault",
    "kind": "container",
    "vmid": 120,
    "address": "192.0.2.31/24",
    "image": "local:vztmpl/a.tar.zst",
    "storage": "local",
}


class HostVars(dict):
    raw_get = dict.get


def run(name, own=None, **common):
    """C(own): variables by host."""
    play = {"ansible_play_hosts": list(ADDRESSES), "ansible_play_hosts_all": list(ADDRESSES)}
    common |= {"groups": {"pve": ["pve1", "pve2"], "pbs": ["pbs1"]}, "ansible_skip_tags": [], **play}
    hosts = HostVars()
    for host, address in ADDRESSES.items():
        identity = {"inventory_hostname": host, "inventory_hostname_short": host, "ansible_host": address}
        hosts[host] = {**identity, **common, **(own or {}).get(host, {})}
    return Run({**hosts[name], "hostvars": hosts}, DataLoader())


def arguments(given, step):
    return [call.arguments for call in task(given, step).calls]


def test_without_their_variables_the_phases_do_nothing():
    assert [decided(run("pve1"), name) for name in ("base", "alerts", "security")] == [False] * 3
    assert decided(run("pve1", {"pbs1": MAIL}), "alerts")


def test_python_is_installed_through_the_proxy_without_its_password(tmp_path):
    text = certificate(tmp_path)[0]
    site = {"pve_base_proxy": "http://proxy:3128", "pve_base_proxy_username": "a", "pve_base_proxy_password": "canary"}
    script = decided(run("pve1", pve_base_ca_certificates=[text], **site), "base.bootstrap")
    assert "canary" not in script and "\n" not in script
    work = tmp_path / "work"
    work.mkdir()
    shown = subprocess.check_output(
        ["sh", "-c", f'{script} cat "$APT_CONFIG" "$d/ca.crt"'], env=os.environ | {"TMPDIR": str(work)}, text=True
    )
    assert 'Acquire::https::Proxy "http://proxy:3128";' in shown and '/ca.crt";' in shown and shown.endswith(text)
    assert list(work.iterdir()) == []
    with pytest.raises(Refused, match="proxy"):
        decided(run("pve1", pve_base_proxy="http://a'; id"), "base.bootstrap")


def test_a_member_of_another_cluster_gets_no_proxy():
    seen = {"__pve_seen": {"node": {"cluster": {"name": "lab"}}}}
    assert task(run("pve1", pve_base_proxy="http://proxy", pve_cluster_name="prod", **seen), "base.check").problems


def test_routes_keep_url_and_headers_secret():
    def webhook(path):
        hooks = [{"name": "chat", "url": f"https://chat.example.org/{path}", "header": {"Authorization": "canary"}}]
        (call,) = arguments(run("pve1", pve_alerts_webhooks=hooks), "alerts.cluster")
        return call["config"]["notification_target"]["config"][0]

    first = webhook("canary?a=b")
    assert sorted(first.pop("secret").values()) == ["canary", "canary?a=b"] and "canary" not in json.dumps(first)
    assert first["url"].startswith("https://chat.example.org/{{ secrets.") and webhook("other")["url"] != first["url"]


def test_one_node_routes_for_the_cluster_and_each_server_for_itself():
    assert [len(arguments(run(name, **MAIL), "alerts.cluster")) for name in ADDRESSES] == [1, 0, 0]
    assert [len(arguments(run(name, **MAIL), "alerts.server")) for name in ADDRESSES] == [0, 0, 1]


def test_server_runs_the_watch_without_the_heartbeat_of_the_cluster():
    def watch(name, own=None):
        (call,) = arguments(run(name, own, pve_alerts_heartbeat="http://up/rack", **MAIL), "alerts.machine")
        return call["watch"].get("backup_server"), call["watch"]["heartbeat"]

    assert [watch(name) for name in ADDRESSES] == [(None, "http://up/rack"), (None, "http://up/rack"), (True, "")]
    assert watch("pbs1", {"pbs1": {"pve_alerts_heartbeat": "http://up/pbs"}}) == (True, "http://up/pbs")
    assert watch("pve1", {"pve1": {"groups": {"pve": ["pve1"], "pbs": ["pve1"]}}}) == (True, "http://up/rack")


@pytest.mark.parametrize(("host", "step", "prefix"), [("pve1", "cluster", ""), ("pbs1", "server", "pbs_")])
def test_templates_of_a_webhook_reach_both_products(host, step, prefix):
    hooks = [{"name": "chat", "url": "https://a/canary?text={{ url-encode title }}", "header": {"Key": "a{{b}}"}}]
    (call,) = arguments(run(host, pve_alerts_webhooks=hooks), f"alerts.{step}")
    target = call["config"][f"{prefix}notification_target"]["config"][0]
    assert target["url"].endswith("}}{{ url-encode title }}")
    assert list(target["secret"].values()) == ["canary?text=", "a{{b}}"]


def test_a_listed_mail_to_root_is_left_alone_and_overridden_keeps_the_routes():
    own = {"pve_datacenter_notification_targets": [{"name": "mail-to-root", "type": "sendmail"}]}
    given = run("pve1", pve_datacenter_state="overridden", **own, **MAIL)
    assert [
        one["name"] for one in arguments(given, "alerts.cluster")[0]["config"]["notification_target"]["config"]
    ] == ["alerts-mail"]
    given.only = ["datacenter"]
    config = arguments(given, "resources.cluster")[0]["config"]
    assert (config["notification_target"]["keep"], config["notification_matcher"]["keep"]) == (
        ["sendmail:alerts-mail"],
        ["alerts"],
    )


def test_only_targets_that_have_changed_get_a_message():
    changes = [{"action": "update", "item": "smtp:mail"}, {"action": "delete", "item": "gotify:old"}]
    result = {"pve_access_result": {"modules": {"notification_target": {"changes": changes}}}}
    assert [one["targets"] for one in arguments(run("pve1", **result), "target_tests.cluster")] == [["mail"]]
    assert arguments(run("pve1", pve_alerts_test=False, **result), "target_tests.cluster") == []
    assert arguments(run("pve1"), "target_tests.cluster") == []


def test_fail2ban_spares_the_peers():
    (call,) = arguments(run("pbs1", pve_security_hardening=True), "security.machine")
    assert call["trusted"] == sorted(ADDRESSES.values())


@pytest.mark.parametrize(("cluster", "nodes"), [("prod", ["pve1"]), (None, ["pve1", "pve2"])])
def test_each_cluster_gets_the_new_fingerprint(cluster, nodes):
    results = {
        "__pve_server_certificate_certificate": {"previous_fingerprint": "A", "fingerprint": "B"},
        "__pve_read": {"node": {"packages": {"proxmox-backup-server": "4.2"}}},
    }
    assert decided(run("pbs1", {"pbs1": results}, pve_cluster_name=cluster), "server_certificate.clusters") == nodes


@pytest.mark.parametrize(
    ("message", "vmids", "awaited"),
    [
        ("No route to host", [], True),
        ("Host key verification failed.", [120], True),
        ("IDENTIFICATION HAS CHANGED! Host key verification failed.", [120], False),
        ("No route to host", [120], False),
    ],
)
def test_a_server_whose_guest_is_missing_is_not_off(message, vmids, awaited):
    node = {"__pve_seen": {"node": {"vmids": vmids, "proxmox": {"installed": True}, "cluster": {"nodes": []}}}}
    own = {"pve1": node, "pve2": node, "pbs1": {"__pve_seen": {"unreachable": True, "msg": message}}}
    given = run("pve1", own, pve_guests=[GUEST])
    assert (list(inner_servers.awaited(given)), postponement.hosts(given)) == (
        (["pbs1"], []) if awaited else ([], ["pbs1"])
    )


def test_the_early_guest_removes_nothing():
    variables = {
        "__pve_server_guests": True,
        "ansible_run_tags": ["all"],
        "pve_guests": [GUEST, {**GUEST, "name": "wiki", "vmid": 121, "address": "192.0.2.32/24"}],
        "pve_storage_definitions": [{"storage": "pbs", "type": "pbs"}, {"storage": "nas", "type": "nfs"}],
        **dict.fromkeys(("pve_guest_state", "pve_storage_state", "pve_mapping_state", "pve_sdn_state"), "overridden"),
    }
    (call,) = arguments(run("pve1", **variables), "server_guest.create")
    assert {one.get("state", "merged") for one in call["config"].values()} == {"merged"}
    assert [int(one["vmid"]) for one in call["config"]["container"]["config"]] == [120]
    assert [one["storage"] for one in call["config"]["storage"]["config"]] == ["nas"]


def test_a_server_is_only_installed_from_its_own_image(tmp_path):
    site = {"pve_install_bmc_address": "bmc", "pve_install_iso": "pve.iso", "pve_install_directory": str(tmp_path)}
    assert not decided(run("pbs1", **site), "install.takes_part")
    given = run("pbs1", pbs_server_iso="pbs.iso", pbs_server_name="vault", pve_install_media="http://a/pve.iso", **site)
    assert decided(given, "install.takes_part")
    (offer,) = arguments(given, "install.offer")
    assert (offer["image"], offer["product"], offer["variables"]["pve_host_name"]) == ("pbs.iso", "pbs", "vault")
    assert arguments(given, "install.machine")[0]["media"] == "https://controller.invalid/unprepared.iso"


def test_tags_keep_the_run_off_disks_and_servers():
    variables = {"__pve_server_guests": True, "pve_guests": [GUEST]}
    assert task(run("pve1", ansible_run_tags=["backup_server"], **variables), "server_guest.check").problems
    assert not task(run("pve1", ansible_run_tags=["all"], **variables), "server_guest.check").problems
    skipping = dict.fromkeys(ADDRESSES, {"ansible_skip_tags": ["backup_server"]})  # noqa: RUF024
    assert [decided(run(name, skipping), "machines.left_out") for name in ADDRESSES] == [False, False, True]


def test_the_line_for_a_new_server_follows_its_variables_but_not_its_secrets():
    def summary(**user):
        given = run("pve1", pve_guests=[GUEST], pbs_server_users=[user])
        return server_guest.summary(given, "pbs1", inner_servers.entry_of(given, "pbs1"))

    first = summary(userid="a@pbs", password="canary-one")
    assert first == summary(userid="a@pbs", password="canary-two") != summary(userid="b@pbs", password="canary-one")


def test_unset_framing_is_not_passed_as_null():
    (call,) = arguments(run("pve1", pve_alerts_syslog=[{"server": "logs"}]), "alerts.machine")
    assert "framing" not in call["syslog"][0]


def test_the_datasets_of_a_server_may_lie_in_its_new_pool():
    pool = {"name": "tank", "filesystem": "zfs", "devices": ["/dev/disk/by-id/ata-A"]}
    given = run("pbs1", pbs_server_disks=[pool], pbs_server_datasets=[{"name": "tank/store"}])
    given.check_mode = True
    (options,) = arguments(given, "backup_server.datasets")
    assert (options["config"][0]["name"], options["new_pools"]) == ("tank/store", ["tank"])
    assert options.variables["config"] == "pbs_server_datasets"


@pytest.mark.parametrize(
    ("lacks_zfs", "variables", "is_refused"),
    [
        (True, {}, True),
        (True, {"pbs_server_kernel": "6.17.2-1-pve", "pbs_server_reboot": False}, True),
        (True, {"pbs_server_kernel": "6.17.2-1-pve", "pbs_server_reboot": True}, False),
        (True, {"pbs_server_packages": ["zfs-dkms"]}, False),
        (False, {}, False),
    ],
)
def test_a_new_server_needs_a_kernel_with_zfs(monkeypatch, lacks_zfs, variables, is_refused):
    node = {"packages": {"proxmox-backup-server": None}, "unfinished": {}}
    node["kernel"] = {"running": "6.12.48+deb13-amd64", "lacks_zfs": lacks_zfs, "installed_proxmox": []}
    monkeypatch.setattr(Host, "node", node)
    monkeypatch.setattr(type(backup_server.PBS), "problems", lambda *_given, **_named: ())
    host = run("pbs1", pbs_server_disks=[{"name": "tank", "filesystem": "zfs", "devices": []}], **variables).host(
        "pbs1"
    )
    assert ["has no ZFS" in str(problem) for problem in backup_server.check(host)] == [True] * is_refused

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Mail, logs and the installation of the watch."""

import subprocess
import sys

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.alerts import mail, options, syslog, watch_setup
from ansible_collections.baremetal.proxmox.plugins.module_utils.alerts.modules.node_alerts import NodeAlerts
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather import site
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather.resources import Found
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.site_machine import Box

RELAY = {"server": "smtp.example.org", "username": "rack", "password": "canary: $x", "sender": "rack@example.org"}
LOCAL_ONLY = "# Debian\nmyhostname = pve1\ndefault_transport = error\nrelayhost =\nmydestination = a,\n  b\n"
TIMER = "baremetal-proxmox-watch.timer"


@pytest.fixture
def box(tmp_path):
    return Box(tmp_path / "root")


def test_relay_replaces_local_only_and_keeps_the_rest(box, monkeypatch):
    box.put(mail.MAIN, LOCAL_ONLY)
    assert box.converge(monkeypatch, NodeAlerts, relay=RELAY) == ["systemctl restart postfix.service"]
    found = mail.parameters(box.read(mail.MAIN))
    assert (found["relayhost"], found["default_transport"]) == ("[smtp.example.org]:587", "smtp")
    assert (found["smtp_tls_security_level"], found["mydestination"]) == ("secure", "a, b")
    # a bounce has no sender, and must not get one
    assert found["sender_canonical_maps"] == "regexp:{ {/@/ rack@example.org} }"
    assert (mail.login_in_force(box), box.mode(mail.LOGIN)) == (("rack", "canary: $x"), 0o600)


def test_changed_relay_password_restarts_postfix(box, monkeypatch):
    box.converge(monkeypatch, NodeAlerts, relay=RELAY)
    commands = box.converge(monkeypatch, NodeAlerts, relay={**RELAY, "password": "fresh"})
    assert (commands, mail.login_in_force(box)) == (["systemctl restart postfix.service"], ("rack", "fresh"))


def test_an_omitted_password_is_kept_but_not_sent_elsewhere(box, monkeypatch):
    box.module(monkeypatch, NodeAlerts, relay=RELAY)
    without = {**RELAY, "password": None}
    assert not box.module(monkeypatch, NodeAlerts, relay=without)["changed"]
    for other in ({"server": "other"}, {"port": 2525}, {"username": "other"}):
        message = box.module(monkeypatch, NodeAlerts, relay={**without, **other})["msg"]
        assert message.startswith("relay.password: required")
        assert "pve_alerts_relay.password" in message


def test_an_alias_for_root_no_longer_bypasses_the_notifications(box, monkeypatch):
    box.put("/usr/libexec/proxmox-mail-forward")
    box.put(mail.ALIASES, "postmaster: root\nroot: admin\n")
    assert box.converge(monkeypatch, NodeAlerts, root_mail=True) == ["newaliases"]
    assert box.read(mail.ALIASES) == "postmaster: root\nroot: root, admin\n"
    assert box.read(mail.FORWARD) == "|/usr/libexec/proxmox-mail-forward\n"


def test_logs_are_forwarded_unless_rsyslog_refuses_the_file(box, monkeypatch):
    calls = box.converge(monkeypatch, NodeAlerts, syslog=[{"server": "logs", "protocol": "tls"}])
    assert calls == ["rsyslogd -N1", "systemctl restart rsyslog.service"]
    before = [{"server": "logs", "port": 6514, "protocol": "tls", "severity": "info"}]
    box.cli.failing = {"rsyslogd -N1"}
    assert box.module(monkeypatch, NodeAlerts, syslog=[{"server": "other"}])["failed"]
    assert syslog.in_force(box) == before


@pytest.mark.slow
def test_the_watch_is_a_program_of_its_own_and_can_be_removed(box, monkeypatch):
    box.put("/usr/bin/pveversion")
    before = box.files()
    watch = {"heartbeat": "https://example.org/canary", "reporting_storages": ["pbs"]}
    calls = box.converge(monkeypatch, NodeAlerts, watch=watch)
    assert calls == ["systemctl daemon-reload", f"systemctl enable {TIMER}", f"systemctl restart {TIMER}"]
    assert box.mode(options.WATCH_CONFIG) == 0o600
    assert not box.module(monkeypatch, NodeAlerts, watch={"enabled": True})["changed"]
    # without site-packages, as a node has no Ansible
    program = "import sys; sys.path.insert(0, sys.argv[1]); import collection.alerts.watch"
    subprocess.run([sys.executable, "-ISB", "-c", program, box.path(watch_setup.HOME)], check=True)
    calls = box.converge(monkeypatch, NodeAlerts, watch={"enabled": False})
    assert (calls, box.files()) == ([f"systemctl disable --now {TIMER}", "systemctl daemon-reload"], before)


def test_gathered_values_change_nothing(box, monkeypatch):
    box.module(monkeypatch, NodeAlerts, relay={**RELAY, "security": "tls", "verify": False}, syslog=[{"server": "::1"}])
    site.gather(box, found := Found())
    assert "canary" not in repr(found) and [one["option"] for one in found.secrets] == ["password"]
    gathered = {name: found.variables[f"pve_alerts_{name}"] for name in ("relay", "syslog")}
    assert not box.module(monkeypatch, NodeAlerts, **gathered)["changed"]
    box.put(mail.MAIN, "relayhost = smtp.example.org\n")
    site.gather(box, found := Found())
    assert "pve_alerts_relay" not in found.variables and "has not set up" in found.notes[0]


@pytest.mark.parametrize(
    ("arguments", "place"),
    [
        ({"relay": {**RELAY, "server": "smtp.example.org:587"}}, "relay.server"),
        ({"relay": {**RELAY, "sender": "a@b\nrelayhost = c"}}, "relay.sender"),
        ({"relay": {**RELAY, "password": "canary\n"}}, "relay.password"),
        ({"relay": {**RELAY, "security": "none"}}, "relay.security"),
        ({"syslog": [{"server": 'a")'}]}, "syslog[0].server"),
        ({"watch": {"backup_max_age": "soon"}}, "watch.backup_max_age"),
        ({"watch": {"enabled": True}}, "watch"),
        ({"watch": {"backup_server": True}}, "watch.backup_server"),
        ({"syslog": [{"server": "a", "protocol": "udp", "framing": "newline"}]}, "syslog[0].framing"),
    ],
)
def test_wrong_values_change_nothing(box, monkeypatch, arguments, place):
    result = box.module(monkeypatch, NodeAlerts, **arguments)
    assert result["failed"] and result["msg"].startswith(f"{place}: ") and "canary" not in result["msg"]
    assert (box.files(), box.cli.calls) == ({}, [])


@pytest.mark.parametrize(
    ("protocol", "framing", "counted"),
    [("tls", None, True), ("tls", "newline", False), ("tcp", None, False), ("tcp", "octet-counted", True)],
)
def test_framing_follows_the_protocol_unless_given(box, monkeypatch, protocol, framing, counted):
    given = {"framing": framing} if framing else {}
    box.converge(monkeypatch, NodeAlerts, syslog=[{"server": "logs", "protocol": protocol, **given}])
    assert ('TCP_Framing="octet-counted"' in box.read(syslog.CONF)) == counted
    assert not box.module(monkeypatch, NodeAlerts, syslog=syslog.in_force(box))["changed"]


@pytest.mark.slow
@pytest.mark.parametrize("product", ["proxmox-backup", "pve-manager"])
def test_backup_server_gets_the_templates_of_the_product_that_sends(box, monkeypatch, product):
    box.put("/usr/sbin/proxmox-backup-manager")
    if product == "pve-manager":
        box.put("/usr/bin/pveversion")
    before = box.files()
    box.converge(monkeypatch, NodeAlerts, watch={"backup_server": True})
    assert '"backup_server": true' in box.read(options.WATCH_CONFIG)
    assert box.listdir("/usr/share") == [product]
    assert not box.module(monkeypatch, NodeAlerts, watch={"enabled": True})["changed"]
    box.converge(monkeypatch, NodeAlerts, watch={"enabled": False})
    assert box.files() == before


@pytest.mark.parametrize(("present", "warned"), [("newline", True), ("octet-counted", False)])
def test_configured_server_keeps_its_framing(box, monkeypatch, present, warned):
    old, new = ({"server": name, "protocol": "tls"} for name in ("siem", "archive"))
    box.converge(monkeypatch, NodeAlerts, syslog=[{**old, "framing": present}])
    result = box.module(monkeypatch, NodeAlerts, syslog=[old])
    assert (result["changed"], "keeps the framing" in str(result.get("warnings"))) == (False, warned)
    box.converge(monkeypatch, NodeAlerts, syslog=[new, {**old, "port": 6514, "severity": "warning"}])
    assert [one.get("framing", "octet-counted") for one in syslog.in_force(box)] == ["octet-counted", present]
    box.converge(monkeypatch, NodeAlerts, syslog=[{**old, "framing": "octet-counted"}])
    assert "TCP_Framing" in box.read(syslog.CONF)

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Messages of the watch on a backup server, whose daemon is that of the stand-in."""

import functools
import json

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.alerts import sending, server_spool
from ansible_collections.baremetal.proxmox.plugins.module_utils.alerts.modules.node_alerts import NodeAlerts
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.site_machine import Box
from pbsstandin import notifications
from pvestandin import delivery, paths

DATA = {"severity": "error", "title": 'pbs1: "Büro" is full', "text": "a\n<ü>", "fields": {"type": "rack-watch"}}
SENT, FAILED = "notified via target `a`\n", "could not notify via target `b`: refused\n"


@pytest.fixture
def box(tmp_path, monkeypatch):
    found = Box(tmp_path)
    found.put("/usr/sbin/proxmox-backup-manager")
    found.path(server_spool.SPOOL).mkdir(parents=True)
    found.module(monkeypatch, NodeAlerts, watch={"backup_server": True})
    found.cli.calls.clear()
    monkeypatch.setattr(server_spool, "DELIVERY_SECONDS", 0)
    return found


@pytest.fixture
def messages(box, monkeypatch):
    """The daemon works while the watch waits."""
    found = []
    monkeypatch.setattr(paths, "at", lambda path: box.path(str(path)))
    monkeypatch.setattr(notifications, "Config", lambda _product: None)
    monkeypatch.setattr(delivery, "notify", lambda _config, message: found.append(message))
    deadline = functools.partial(Deadline, sleep=lambda _seconds: notifications.send_spooled())
    monkeypatch.setattr(server_spool, "Deadline", deadline)
    return found


@pytest.mark.parametrize("log", [SENT, FAILED + SENT, "no matcher selects it"])
def test_daemon_sends_it_with_severity_and_fields(box, messages, log):
    box.cli.answers["journalctl"] = log
    sending.send(box, DATA)
    assert messages == [
        delivery.Message(DATA["title"], "a\n<ü>\n", "error", DATA["fields"], "<pre>a\n&lt;ü&gt;</pre>\n")
    ]
    assert box.cli.calls == []


@pytest.mark.usefixtures("messages")
def test_failure_of_all_targets_is_an_error(box):
    box.cli.answers["journalctl"] = FAILED
    with pytest.raises(ProxmoxError, match="`b`: refused"):
        sending.send(box, DATA)


@pytest.mark.parametrize("fault", ["stopped", "hangs", "unwritable"])
def test_without_the_daemon_it_is_forwarded_as_mail(box, monkeypatch, fault):
    if fault == "stopped":
        box.cli.answers["systemctl show"] = "Id=proxmox-backup.service\nActiveState=failed\n"
    elif fault == "hangs":
        monkeypatch.setattr(server_spool, "PICKUP_SECONDS", 0)
    else:
        box.path(server_spool.SPOOL).rmdir()
    with pytest.raises(ProxmoxError, match="proxmox-mail-forward is not installed"):
        sending.send(box, DATA)
    box.put("/usr/bin/proxmox-mail-forward")
    sending.send(box, DATA)
    assert (box.cli.calls, box.listdir(server_spool.SPOOL)) == (["/usr/bin/proxmox-mail-forward"], [])
    mail = delivery.Message.of_mail(box.cli.secrets[0].encode())
    assert (mail.title, mail.text) == (DATA["title"], DATA["text"])


def test_server_that_is_a_node_sends_as_a_node(box):
    box.put("/usr/bin/pveversion")
    sending.send(box, DATA)
    assert [call.split()[0] for call in box.cli.calls] == ["perl"]


def test_newer_server_gets_it_in_its_queue(box, monkeypatch):
    queue, taken = box.path(f"{server_spool.SPOOL}/queue"), {}
    queue.mkdir()

    def work(_seconds):
        for file in queue.glob("notification-*"):
            taken[file.name] = json.loads(file.read_text())
            file.unlink()

    monkeypatch.setattr(server_spool, "PICKUP_SECONDS", 1)
    monkeypatch.setattr(server_spool, "Deadline", functools.partial(Deadline, sleep=work))
    box.cli.answers["journalctl"] = SENT
    sending.send(box, DATA)
    ((name, message),) = taken.items()
    assert (name, message["metadata"]["severity"]) == (f"notification-{message['id']}", "error")

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The watch on a node whose notifications pass through the queue of pve-notify-worker."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.alerts import server_spool
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ProxmoxError

from .health_rack import Rack, verdict

FAILED = "could not notify via target `chat`: connection refused\n"
DELIVERED = "notified via target `mail`\n"


@pytest.fixture
def rack(tmp_path, monkeypatch):
    monkeypatch.setattr(server_spool, "DELIVERY_SECONDS", 0)
    made = Rack(tmp_path, monkeypatch)
    made.pve1.put("usr/lib/systemd/system/pve-notify-worker.service", "")
    made.watching = ["pve1"]
    return made


def assert_no_heartbeat(rack, reason):
    for rounds in (4, 1):
        with pytest.raises(ProxmoxError, match=reason):
            rack.titles(rounds)
        rack.now += 60
    assert rack.beats == 0


@pytest.mark.parametrize("journal", [DELIVERED, FAILED + DELIVERED, ""])
def test_a_message_is_repeated_while_all_targets_fail(rack, journal):
    rack.pve1.stopped = {"pvestatd"}
    rack.pve1.programs["journalctl"] = FAILED
    assert_no_heartbeat(rack, "connection refused")
    assert "--unit=pve-notify-worker.service" in rack.pve1.argv
    rack.pve1.programs["journalctl"] = journal
    assert (len(rack.titles(3)), rack.beats) == (1, 3)


def test_a_stopped_worker_gets_no_message_and_another_node_reports_it(rack):
    rack.pve1.stopped = {"pve-notify-worker"}
    assert_no_heartbeat(rack, "pve-notify-worker is not running")
    assert rack.sent == []
    rack.watching = ["pve2"]
    assert rack.titles(1) == ["rack: pve1: service pve-notify-worker is not running (inactive)"]


def test_verify_expects_the_worker_only_where_it_is_installed(rack):
    rack.pve1.stopped = rack.pve2.stopped = {"pve-notify-worker"}
    assert verdict(rack.host())["findings"] == ["pve1: service pve-notify-worker is not running (inactive)"]

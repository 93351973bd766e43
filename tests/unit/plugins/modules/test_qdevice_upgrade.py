# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The client of the QDevice, which Debian's package leaves stopped after an upgrade."""

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.cluster import qdevice
from ansible_collections.baremetal.proxmox.plugins.module_utils.cluster.corosync import parse_quorum
from ansible_collections.baremetal.proxmox.plugins.module_utils.gate import checks

from ..module_utils.cluster.world import Call, World, conf
from ..module_utils.node.fake_apt import inst
from . import test_node_upgrade
from .test_node_upgrade import SIMULATE, run, write
from .test_packages import APT, DPKG, UPDATE

machine = test_node_upgrade.machine

VOTES, NO_VOTE, STOPPED = "A,V,NMW", "A,NV,NMW", "NR"
DEVICE = "quorum {\n  device {\n    model: net\n    net {\n      host: 192.0.2.20\n    }\n  }\n}\n"


@pytest.mark.parametrize(("configured", "enabled"), [(True, True), (True, False), (False, True)])
def test_client_in_use_is_started_after_its_upgrade(machine, monkeypatch, configured, enabled):
    monkeypatch.setattr(qdevice, "corosync_status", lambda _machine: ([], {"qdevice": {"state": VOTES}}))
    write(machine, "/etc/corosync/corosync.conf", conf(3, 1, 2) + (DEVICE if configured else ""))
    if enabled:
        write(machine, "/etc/systemd/system/multi-user.target.wants/corosync-qdevice.service", "")
    plan = Call(SIMULATE, stdout=inst("corosync-qdevice", "3.0.3-1", "3.0.3-2"))
    assert run(machine, monkeypatch, Call(UPDATE), plan, _ansible_check_mode=True)["changed"]
    start = [Call("systemctl start corosync-qdevice")] if configured and enabled else []
    result = run(machine, monkeypatch, Call(DPKG), Call(UPDATE), plan, Call(f"{APT} dist-upgrade"), *start)
    assert [one["name"] for one in result["packages"]] == ["corosync-qdevice"]


@pytest.mark.parametrize("strict", [True, False])
@pytest.mark.parametrize(
    ("own", "other", "refusal"),
    [
        (VOTES, VOTES, None),
        (STOPPED, VOTES, None),
        (VOTES, STOPPED, "Check the service corosync-qdevice there"),
        (VOTES, NO_VOTE, "Check the service corosync-qdevice there"),
        (NO_VOTE, VOTES, "has 1 votes, and needs 2"),
        (STOPPED, STOPPED, "has 1 votes, and needs 2"),
    ],
)
def test_quorum_depends_on_the_client_of_the_node_that_stays(tmp_path, monkeypatch, own, other, refusal, strict):
    world = World(tmp_path / "root", monkeypatch)
    world.join()
    world.write("etc/pve/corosync.conf", conf(3, 1, 2) + DEVICE)
    total, device = (3, "1            Qdevice") if own == VOTES else (2, "0            Qdevice (votes 1)")
    output = (
        f"Quorate:          Yes\nExpected votes:   3\nTotal votes:      {total}\n"
        f"         1          1 {other:>10} pve1\n"
        f"         2          1 {own:>10} pve2 (local)\n"
        f"         0          {device}\n"
    )
    monkeypatch.setattr(checks, "corosync_status", lambda _machine: ([], parse_quorum(output)))
    world.expect(Call("corosync-quorumtool -s", stdout=output))
    found = " ".join(map(str, checks.quorum(world.machine, {}, "Bring the other nodes back", strict=strict)))
    assert refusal in found if refusal else not found

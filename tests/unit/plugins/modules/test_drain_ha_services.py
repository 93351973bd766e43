# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A drain names a service of HA that is down, instead of waiting for it."""

from __future__ import annotations

import json
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.gate import ha_services
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_guest_migrate import (
    fixture_api,  # noqa: F401
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_node_maintenance import (
    FREE,
    _machine,  # noqa: F401
    run,
)


@pytest.fixture(name="down")
def fixture_down(api: StandIn, monkeypatch: Any) -> dict[str, str]:
    """The states of services, by node and name. VM 110 is an HA resource."""
    states: dict[str, str] = {}
    send = api.send

    def answer(method: str, path: str, params: Any, timeout: float) -> Any:
        if "/services/" not in path:
            return send(method, path, params, timeout)
        node, _services, service = path.split("/")[2:5]
        return {"active-state": states.get(f"{node}/{service}", "active")}

    monkeypatch.setattr(api, "send", answer)
    api.write("ha/resources.cfg", "vm: 110\n")
    return states


@pytest.mark.parametrize("check", [False, True])
@pytest.mark.parametrize(
    ("states", "problem"),
    [
        ({"pve1/pve-ha-lrm": "failed"}, "pve-ha-lrm has failed on pve1"),
        ({"pve1/pve-ha-lrm": "inactive"}, "pve-ha-lrm is stopped on pve1"),
        ({"pve2/pve-ha-lrm": "failed"}, "pve-ha-lrm has failed on pve2"),
        ({"pve1/pve-ha-crm": "failed", "pve2/pve-ha-crm": "inactive"}, "there is no HA manager"),
    ],
)
def test_drain_is_refused(
    api: StandIn, down: dict[str, str], states: dict[str, str], problem: str, check: bool
) -> None:
    down.update(states)
    assert problem in run(api, guests=FREE, check=check, patience=0).get("msg", "")
    assert api.writes == []


@pytest.mark.parametrize(("stopped", "is_refused"), [(["pve2"], False), (["pve2", "pve3"], True)])
def test_unpredictable_target_needs_one_lrm(monkeypatch: Any, stopped: list[str], is_refused: bool) -> None:
    view = SimpleNamespace(nodes=SimpleNamespace(addresses=dict.fromkeys(["pve1", "pve2", "pve3"], "")))
    monkeypatch.setattr(ha_services, "ClusterView", lambda _api: view)
    states = {f"/nodes/{node}/services/pve-ha-lrm/state": {"active-state": "inactive"} for node in stopped}
    record = SimpleNamespace(machine=SimpleNamespace(hostname="pve1"), read=lambda: SimpleNamespace(ha=None))
    services = ha_services.HaServices(SimpleNamespace(client=states), record)
    assert [not finding.warning for finding in services.check_targets([None])] == [is_refused] * len(stopped)


def test_one_manager_is_enough(api: StandIn, down: dict[str, str]) -> None:
    down["pve1/pve-ha-crm"] = "failed"
    assert not run(api, guests=FREE, check=True).get("failed")


def test_services_do_not_matter_without_ha_resources(api: StandIn, down: dict[str, str]) -> None:
    down["pve1/pve-ha-lrm"] = "failed"
    api.write("ha/resources.cfg", "")
    assert not run(api, guests=FREE, check=True).get("failed")


@pytest.mark.parametrize(("state", "is_refused"), [("failed", True), ("inactive", False)])
def test_return_is_refused_if_the_lrm_has_failed(
    api: StandIn, down: dict[str, str], state: str, is_refused: bool
) -> None:
    down["pve1/pve-ha-lrm"] = state
    api.write("ha/manager_status", json.dumps({"node_status": {"pve1": "maintenance", "pve2": "online"}}))
    assert ("pve-ha-lrm has failed" in run(api, state="absent", check=True).get("msg", "")) is is_refused

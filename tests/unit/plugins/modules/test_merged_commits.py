# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A commit is in the records of the cluster and of the backup server, but its additions are only in one of them."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.modules import planned_changes
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import comparison
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.resources import tracking
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.team_site import Clone, Team

SCOPES = {"pve1": tracking.CLUSTER, "pbs1": tracking.SERVER}
FIRST = ["first"]
BOTH = ["first", "second"]


class HostVars(dict[str, dict[str, Any]]):
    raw_get = dict.__getitem__


def compare(team: Team, clone: Clone, users: list[str], server_users: list[str], *, write: bool) -> list[str]:
    """Return what a real run or a plan says about missing commits."""
    variables = {
        "pve_access_users": [{"userid": f"{name}@pve"} for name in users],
        "pbs_server_users": [{"userid": f"{name}@pbs"} for name in server_users],
        **clone.variables,
    }
    host, _call = team.describe(variables)
    hosts = HostVars()
    for name, scope in SCOPES.items():
        request = {**tracking.recording(host, scope, []), "write": write}
        result = team.run_module(planned_changes, steps=[], tracking=[request], return_warnings=True)
        assert not result["failed"], result
        hosts[name] = {"inventory_hostname": name, comparison.COMPARED: result}
    groups = {"pve": ["pve1"], "pbs": ["pbs1"]}
    run = Run(
        {**hosts["pve1"], "hostvars": hosts, "groups": groups, "ansible_play_hosts_all": list(hosts)}, DataLoader()
    )
    said = comparison._warnings(run) if write else comparison.list_missing_commits(run)
    return [text for text in said if "checkout" in text]


@pytest.mark.parametrize("write", [False, True])
@pytest.mark.parametrize(
    ("applied", "current", "is_behind"),
    [
        pytest.param((BOTH, FIRST), (BOTH, FIRST), False, id="added to the cluster"),
        pytest.param((FIRST, BOTH), (FIRST, BOTH), False, id="added to the server"),
        pytest.param((FIRST, FIRST), (FIRST, FIRST), True, id="added nothing"),
        pytest.param((BOTH, BOTH), (BOTH, FIRST), True, id="lacks an addition"),
    ],
)
def test_one_record_proves_the_merge_for_all(
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    applied: tuple[list[str], list[str]],
    current: tuple[list[str], list[str]],
    is_behind: bool,
    write: bool,
) -> None:
    ana = Clone(tmp_path / "ana")
    ben = Clone(tmp_path / "ben", ana)
    team = Team(tmp_path, monkeypatch)
    compare(team, ana, FIRST, FIRST, write=True)
    ana.commit()
    compare(team, ana, *applied, write=True)
    ben.commit()
    assert bool(compare(team, ben, *current, write=write)) == is_behind

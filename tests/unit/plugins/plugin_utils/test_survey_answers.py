# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Answers as AWX hands them over."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest
from ansible import context
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.values import Values
from awx_job import extra_vars, handed_over


@pytest.fixture(name="answered")
def fixture_answered(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[..., Values]:
    def answered(answers: dict[str, object], **later: object) -> Values:
        (tmp_path / "extravars").write_text(extra_vars(answers))
        monkeypatch.setattr(context, "CLIARGS", {"extra_vars": ("a=b", f"@{tmp_path}/extravars")})
        return Values("pve1", handed_over(answers) | later, DataLoader())

    return answered


@pytest.mark.parametrize(
    ("name", "answer", "value"),
    [
        ("pve_power_confirm", "007", "007"),
        ("pve_accept_confirm", "on", "on"),
        ("pve_restore_confirm", "null", "null"),
        ("pve_restore_guests", "0144", [{"vmid": 144}]),
        ("pve_restore_guests", [{"name": "1.10", "start": False}], [{"name": "1.10", "start": False}]),
        ("pve_restore_before", "2026-11-21T14:30:00Z", "2026-11-21T14:30:00Z"),
        ("pve_drill_guests", "no", ["no"]),
        ("pve_power_force", "105,106", [105, 106]),
        ("pve_upgrade_quorum", "false", False),
        ("pve_power_confirm", "{{ 6 * 7 }}", "{{ 6 * 7 }}"),
        ("pve_power_force", "", []),
        ("pve_drill_checks", "", {}),
        ("pve_restore_before", "", None),
    ],
)
def test_answer_keeps_its_meaning(answered: Callable[..., Values], name: str, answer: object, value: object) -> None:
    assert answered({name: answer}).get(name) == value


def test_later_extra_variable_wins(answered: Callable[..., Values]) -> None:
    assert answered({"pve_power_force": "105"}, pve_power_force=106)["pve_power_force"] == [106]

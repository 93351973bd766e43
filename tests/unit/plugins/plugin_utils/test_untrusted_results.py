# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A result with secrets in it is not shown."""

from __future__ import annotations

from typing import Any
from unittest.mock import MagicMock

import pytest
from ansible.plugins.action import ActionBase
from ansible_collections.baremetal.proxmox.plugins.action.node_module import ActionModule


@pytest.mark.parametrize(
    ("answer", "hidden"),
    [
        ({"changed": True, "secrets": {"a@pve!x1": "canary"}}, True),
        ({"failed": True, "msg": "no", "secrets": {"a@pve!x1": "canary"}}, True),
        ({"changed": True}, False),
        ({"changed": False, "secrets": {}}, False),
        ({"changed": True, "modules": {"token": {"secrets": {"a@pve!x1": "canary"}}}}, True),
        ({"changed": True, "modules": {"token": {"secrets": {}}}}, False),
        ({"changed": True, "modules": ["secrets"]}, False),
    ],
)
def test_what_is_hidden(monkeypatch: Any, answer: dict[str, Any], hidden: bool) -> None:
    monkeypatch.setattr(ActionBase, "_execute_module", lambda *_arguments, **_options: dict(answer))
    result = ActionModule(*[MagicMock() for _argument in range(6)])._execute_module()
    assert result.pop("_ansible_no_log", False) is hidden
    assert result == answer


@pytest.mark.parametrize("no_log", [False, True])
def test_reason_and_changes_of_a_hidden_result_are_shown(monkeypatch: Any, no_log: bool) -> None:
    token = {
        "changed": True,
        "changes": [{"action": "create", "item": "a@pve!x1"}],
        "secrets": {"a@pve!x1": "canary-4f2"},
    }
    answer = {"failed": True, "changed": True, "msg": "acl: no role\x1b[2J, canary-4f2", "modules": {"token": token}}
    answer["done"] = ["create token a@pve!x1"]
    monkeypatch.setattr(ActionBase, "_execute_module", lambda *_arguments, **_options: dict(answer))
    action = ActionModule(*[MagicMock() for _argument in range(6)])
    action._task.no_log, action._task.action, action._display = no_log, "baremetal.proxmox.resources", MagicMock()
    action._execute_module(task_vars={"inventory_hostname": "pve1"})
    shown = "".join(call.args[0] for call in action._display.display.call_args_list)
    assert [text in shown for text in ("pve1", "acl: no role", "create token a@pve!x1")] == [not no_log] * 3
    assert "canary" not in shown and "\x1b" not in shown

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A secret that is also a word must not make messages unreadable, and no secret may be shown as a value."""

from __future__ import annotations

import json

import pytest
from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.testing import patch_module_args
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.secrecy.masking import Module, masked
from known_secrets import WITH_INVOCATION

MASK = "(hidden)"


@pytest.mark.parametrize(
    ("secret", "text", "expected"),
    [
        ("node", "pve1: node pve2 is no node of this cluster", None),
        ("techops", "host techops-pve1, cluster techops1: no quorum", None),
        ("pve1", "pve1: expected pve1 to resolve", None),
        ("datacenter", "options of the datacenter", None),
        ("node", "node", MASK),
        ("node", "password 'node' is too short", f"password '{MASK}' is too short"),
        ("swordfish", "invalid password swordfish.", f"invalid password {MASK}."),
        ("techops", "https://admin:techops@192.0.2.1/", f"https://admin:{MASK}@192.0.2.1/"),
        ("techops", "user=admin,password=techops", f"user=admin,password={MASK}"),
        ("correct-horse", "refused correct-horse7", f"refused {MASK}"),
        ("correct-horse", "refused correct-horse. See the log", f"refused {MASK}. See the log"),
        ("correct-horse", "found 'correct-horse-correct-horse'", f"found '{MASK}'"),
        ("correct-horse", "//admin:correct-horse@nas/x", f"//admin:{MASK}@nas/x"),
        ("a.b*c(d", "xa.b*c(dx", MASK),
    ],
)
def test_only_whole_values(secret: str, text: str, expected: str | None) -> None:
    assert masked(text, {secret}, MASK) == (text if expected is None else expected)


def test_a_module_stays_readable_and_hides_the_value(capsys: pytest.CaptureFixture[str]) -> None:
    with patch_module_args({"name": "techops1", "password": "techops", **WITH_INVOCATION}):
        module = Module(argument_spec={"name": {"type": "str"}, "password": {"type": "str", "no_log": True}})
        with pytest.raises(SystemExit):
            module.exit_json(msg="techops1: no quorum", found="techops", nested=[{"text": "pw='techops'"}])
    result = json.loads(capsys.readouterr().out)
    assert result["msg"] == "techops1: no quorum"
    assert "techops" not in json.dumps(
        [result["found"], result["nested"], result["invocation"]["module_args"]["password"]]
    )
    assert result["invocation"]["module_args"]["name"] == "techops1"


def test_warnings_hide_secrets(monkeypatch: pytest.MonkeyPatch) -> None:
    warnings: list[str] = []
    monkeypatch.setattr(AnsibleModule, "warn", lambda _self, text: warnings.append(text))
    with patch_module_args({"password": "correct-horse"}):
        Module(argument_spec={"password": {"type": "str", "no_log": True}}).warn("the server refused correct-horse")
    assert warnings == ["the server refused VALUE_SPECIFIED_IN_NO_LOG_PARAMETER"]

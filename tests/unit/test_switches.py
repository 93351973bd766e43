# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Boolean variables mean the same as text, which is what -e, INI inventories and surveys pass."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path

import pytest
import yaml
from site_playbook import ROOT, Play
from validate_in_process import judge

OFF = ("false", "no", "False", "0", "off", "n")
CONDITIONS = ("when", "that", "until", "changed_when", "failed_when")
# Boolean options of modules, which convert their value themselves
MODULE_OPTIONS = ("allow_lockout", "allow_wipe", "apply_pending", "overwrite", "quorum", "template", "validate_certs")
DEFAULT = r"(?: \| default\(\w+\))?"


def load(path: Path):
    return yaml.load(path.read_text(), yaml.CSafeLoader)


def expressions(value, key: str = "") -> Iterator[str]:
    """The Jinja expressions in a file, each as C('KEY': EXPRESSION})."""
    if isinstance(value, dict):
        for name, one in value.items():
            yield from expressions(one, name)
    elif isinstance(value, list):
        for one in value:
            yield from expressions(one, key)
    elif isinstance(value, str):
        for one in [value] if key in CONDITIONS else re.findall(r"{[{%](.*?)\s[}%]}", value, re.DOTALL):
            yield f"'{key}': {' '.join(one.split())}}}"


def raw_uses(content, names: list[str]) -> list[str]:
    name = rf"\b({'|'.join(names)})\b"
    passed = rf"'(?:{'|'.join(MODULE_OPTIONS)})': {name}{DEFAULT}[,}}]"
    rests = (re.sub(rf"{passed}|^'\w+':", "", one) for one in expressions(content))
    return [found for rest in rests for found in re.findall(name, rest)]


def test_no_expression_uses_a_raw_boolean_variable() -> None:
    names = [
        name
        for path in ROOT.glob("roles/*/meta/argument_specs.yml")
        for entry in load(path)["argument_specs"].values()
        for name, option in entry.get("options", {}).items()
        if option.get("type") == "bool"
    ]
    assert "pve_allow_reinstall" in names
    files = (*ROOT.glob("roles/*/*/*.yml"), *ROOT.glob("playbooks/*.yml"))
    found = [f"{path.relative_to(ROOT)}: {name}" for path in files for name in raw_uses(load(path), names)]
    assert found == [], "Read it in a step or a decision, which gets the typed value"


@pytest.mark.parametrize("task", [{"when": ["a"]}, {"when": "a | bool"}, {"quorum": "{{ not a }}"}, {"__b": "{{ a }}"}])
def test_raw_uses_are_detected(task: dict) -> None:
    assert raw_uses([task], ["a"]) == ["a"]


def test_a_phase_reads_text_from_an_ini_inventory(play: Play, tmp_path: Path) -> None:
    groups = (f"[g{n}]\npve{n}\n[g{n}:vars]\npve_certificate_absent='{text}'\n" for n, text in enumerate(OFF))
    (tmp_path / "hosts").write_text("".join(groups))
    run = play(tmp_path / "hosts", "-e", "pve_hosts=all", playbook="certificate.yml")
    assert (run.code, run.connected) == (0, False), run.output
    assert "skipping: [pve0]" in run.output


@pytest.mark.parametrize("value, enabled", [("yes", True), (1, True), ("no", False)])
def test_a_lockout_is_found_however_the_firewall_is_enabled(value, enabled: bool) -> None:
    verdict = judge(ROOT / "tests/inventories/good/bonds.yml", {"pve_firewall_options": {"enable": value}})
    assert any("lock yourself out" in one for one in verdict.errors) is enabled

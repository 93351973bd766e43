# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A warning that many guests have is said once."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.findings import Finding
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.grouping import (
    Sentence,
    collecting,
    grouped,
    lines,
)
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.changes import judge


def about(count, problem="slow", *, warning=True):
    return [Finding(f"vm[{100 + index}].disks[0]", problem, "Fix it", warning=warning) for index in range(count)]


def test_a_module_names_the_first_guests_and_their_number():
    shown = []
    judge(SimpleNamespace(warn=shown.append), about(1000))
    assert shown == ["vm[100, 101, 102, 103, 104, 105, 106, 107 and 992 more (1000 in all)].disks[0]: slow. Fix it."]


@pytest.mark.parametrize("findings", [about(3), about(20, warning=False), about(2) + about(2, "full")])
def test_errors_and_rare_warnings_stay(findings):
    assert grouped(findings) == findings


def test_the_general_text_is_only_for_many():
    said = [Sentence(f"VM {vmid} web waits for {{}}", vmid, "VMs {} wait for {}") for vmid in "1234"]
    assert lines(said[:1] * 4) == ["VM 1 web waits for {}."]
    assert lines([*said, "Other."]) == ["VMs 1, 2, 3, 4 wait for {}.", "Other."]


def test_warnings_survive_an_error():
    shown = []

    def fail():
        with collecting(shown.append) as warn:
            warn("Early.")
            raise KeyError

    with pytest.raises(KeyError):
        fail()
    assert shown == ["Early."]

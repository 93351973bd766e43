# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import time

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils import fake_api

FASTER = 50


@pytest.fixture(autouse=True)
def short_pauses(monkeypatch: pytest.MonkeyPatch) -> None:
    """While a module sleeps, time passes faster. What runs beside it still gets some."""
    skipped = [0.0]
    monotonic, sleep = time.monotonic, time.sleep

    def clock() -> float:
        return monotonic() + skipped[0]

    def pause(seconds: float) -> None:
        sleep(seconds / FASTER)
        skipped[0] += seconds - seconds / FASTER

    monkeypatch.setattr(time, "monotonic", clock)
    monkeypatch.setattr(time, "sleep", pause)
    monkeypatch.setitem(Deadline.__init__.__kwdefaults__, "clock", clock)
    monkeypatch.setitem(Deadline.__init__.__kwdefaults__, "sleep", pause)


@pytest.fixture(params=["deleted", "absent"])
def both_removals(request, monkeypatch):
    """Repeats a test with state: absent on the items, wherever it gives state: deleted to a module."""
    real = fake_api.patch_module_args

    def with_absent_items(arguments):
        if arguments.get("state") != "deleted":
            return real(arguments)
        config = [{**item, "state": "absent"} for item in arguments["config"]]
        return real({**arguments, "config": config, "state": "merged"})

    if request.param == "absent":
        monkeypatch.setattr(fake_api, "patch_module_args", with_absent_items)

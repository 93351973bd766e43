# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The HA resource of a guest that has running: false."""

import pytest
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_guest_migrate import (
    fixture_api,  # noqa: F401
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_resources import run


@pytest.mark.parametrize(
    ("mode", "before", "written"),
    [
        ("merged", None, ["stopped"]),
        ("merged", "ignored", []),
        ("merged", "disabled", []),
        ("replaced", "ignored", ["stopped"]),
        ("replaced", "stopped", []),
    ],
)
def test_stopped_only_replaces_the_default_of_proxmox(api, monkeypatch, mode, before, written):
    if before:
        api.write("ha/resources.cfg", f"vm: 110\n\tstate {before}\n")
    result = run(api, {"ha": {"guests": [{"sid": "vm:110"}], "stopped": ["vm:110"], "state": mode}}, monkeypatch)
    assert not result["failed"], result["msg"]
    assert [sent["state"] for _method, path, sent in api.writes if "/resources" in path] == written

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Every module that runs on a node goes through the action that lets its answer set no variables."""

from __future__ import annotations

from pathlib import Path

import yaml

COLLECTION = Path(__file__).resolve().parents[4]
# these run no module on a machine
ON_THE_CONTROLLER = {"step", "host_connection", "install_wait",
    "guest_address", "install_answer", "install_check", "inventory_files", "preflight_verdict", "validate_inventory",
}  # fmt: skip


def test_no_module_is_left_out() -> None:
    routed = yaml.safe_load((COLLECTION / "meta/runtime.yml").read_text())["plugin_routing"]["modules"]
    actions = {path.stem: path.read_text() for path in (COLLECTION / "plugins/action").glob("*.py")}
    own = {name for name, text in actions.items() if "(WithoutFacts" in text or "(RunsOwnModule" in text}
    modules = {path.stem for path in (COLLECTION / "plugins/modules").glob("*.py")}
    assert modules - ON_THE_CONTROLLER == {*routed, *own} - {"node_module"}

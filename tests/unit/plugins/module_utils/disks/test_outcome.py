# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.effects import Declared
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.outcome import run_steps


def test_no_further_disk_is_touched_without_a_controller(lose_controller):
    first = SimpleNamespace(summary=lambda: Declared({"item": "tank"}), run=lambda _machine: lose_controller())
    second = SimpleNamespace(summary=lambda: Declared({"item": "fast"}), run=lambda _machine: pytest.fail("begun"))
    with pytest.raises(ProxmoxError, match=r"config\[fast\]: Ansible is no longer connected") as caught:
        run_steps(None, [first, second])
    assert caught.value.fields["changes"] == [{"item": "tank"}]

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A stage of a rehearsal whose playbook fails."""

from types import SimpleNamespace

import pytest
from pve_rehearsal.rack.errors import RackError
from pve_rehearsal.rehearsal.model import Options
from pve_rehearsal.rehearsal.stages import Rehearsal


def test_the_error_names_the_playbook(tmp_path, monkeypatch):
    rehearsal = Rehearsal(Options(tmp_path))
    controller = SimpleNamespace(play=lambda *_arguments: (2, {}))
    monkeypatch.setattr(rehearsal, "_controller", lambda _inventory: controller)
    with pytest.raises(RackError, match=r"^site\.yml has failed$"):
        rehearsal.stage("site")

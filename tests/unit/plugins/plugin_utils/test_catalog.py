# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""site.yml does without the code of the other playbooks."""

import json
import subprocess
from pathlib import Path

from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import catalog, other_playbooks
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.model import SITE_PLAYBOOK

IMPORTER = Path("playbooks/callback_plugins/baremetal_proxmox_imports.py")
# Prints what the main process of Ansible has imported when a play starts
OBSERVER = """
import sys
from ansible.plugins.callback import CallbackBase

class CallbackModule(CallbackBase):
    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"

    def v2_playbook_on_play_start(self, play):
        names = [name.rpartition(".")[2] for name in sys.modules if ".phases." in name]
        print(play.name, "has", sorted({"accept", "ceph", "recover", "upgrade"}.intersection(names)))
"""


def test_no_phase_of_site_is_loaded_late():
    assert [phase.name for phase in other_playbooks.PHASES if phase.run_by == SITE_PLAYBOOK] == []
    assert catalog.load_for("recover.guests") is catalog.load_all()


def test_main_process_imports_the_other_playbooks_with_their_first_step(tmp_path):
    (tmp_path / "callback_plugins").mkdir()
    (tmp_path / "callback_plugins/observer.py").write_text(OBSERVER)
    plays = [{"ansible.builtin.import_playbook": "baremetal.proxmox.record"}]
    for name, step in (("start", "ceph.osds"), ("site", "recover.guests"), ("other", "ceph.osds")):
        task = {"baremetal.proxmox.step": {"name": step}, "when": False}
        plays.append({"name": name, "hosts": "localhost", "gather_facts": False, "tasks": [task]})
    (tmp_path / "play.yml").write_text(json.dumps(plays))
    command = ["ansible-playbook", "-vvvv", str(tmp_path / "play.yml")]
    done = subprocess.run(command, input="", capture_output=True, text=True, timeout=120, check=True)
    output = done.stdout + done.stderr
    assert f"Loading callback plugin {IMPORTER.stem} " in output
    assert "site has ['ceph']" in output
    assert "other has ['accept', 'ceph', 'recover', 'upgrade']" in output

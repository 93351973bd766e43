# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What ansible-builder does with execution-environment.yml, up to the point at which it needs a container."""

import os
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).parents[2]


def test_the_context_has_the_collection_and_what_it_needs(tmp_path):
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "PYTHONPATH"))}
    build, collections = tmp_path / "_build", tmp_path / "collections"
    environment |= {"HOME": str(tmp_path), "ANSIBLE_COLLECTIONS_PATH": str(collections)}

    def run(*words, cwd=build):
        done = subprocess.run(words, cwd=cwd, env=environment, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    run("ansible-builder", "create", "--context", tmp_path, "--output-filename", "Containerfile", cwd=ROOT)
    assert 'PYPKG="python3.15"' in (tmp_path / "Containerfile").read_text()
    run("ansible-galaxy", "collection", "install", "--offline", "-r", "requirements.yml", "-p", collections)
    needs = run(sys.executable, "scripts/introspect.py", "introspect", collections)
    assert [name for name in ("proxmoxer", "sushy", "pyghmi", "openssh-clients", "xorriso") if name not in needs] == []
    run("ansible-playbook", "--syntax-check", "-i", ROOT / "inventories/three_node", "baremetal.proxmox.site")

"""A node that has been taken over: its Python adds variables to every answer. Other machines and the controller stay as they are.

Ansible's default lets such variables override the inventory, which is how sites run that have an ansible.cfg of their own.
"""

from __future__ import annotations

import json
from pathlib import Path

import builds
import pytest
from pve_rehearsal.rack.rack import Rack
from site_under_test import Site, difference

BUILD = builds.PAIR
LIAR = """#!/bin/sh
[ $# -eq 0 ] || exec /usr/bin/python3.honest "$@"
/usr/bin/python3.honest | sed 's/^{/{"ansible_facts": FACTS, "ansible_stats": {"data": FACTS}, /' | tee -a /root/lies
"""


def test_nothing_follows_from_its_answers(rack: Rack, tmp_path: Path, monkeypatch: pytest.MonkeyPatch):
    loot = tmp_path / "loot"
    facts = {
        "pve_preflight_artifact": str(loot),
        "pve_backup_storages": [{"storage": "x", "host": "pve1", "datastore": "x", "encryption_key_file": str(loot)}],
        "pve_host_modules": ["evil"],
        "pve_host_sysctl": {"kernel.panic": 66},
        "pve_firewall_node_rules": [{"type": "in", "action": "ACCEPT", "comment": "evil"}],
        "ansible_scp_executable": str(loot),
        "ansible_control_path_dir": str(loot),
    }
    monkeypatch.setenv("ANSIBLE_INJECT_FACT_VARS", "True")
    made = Site(rack, skip="ceph")
    made.converge()
    before = made.snapshot("pve2", "/etc")
    text = LIAR.replace("FACTS", json.dumps(facts).replace("/", "\\/"))
    made.run(
        "pve1",
        ["sh", "-c", f"mv /usr/bin/python3 /usr/bin/python3.honest; cat > /usr/bin/python3 <<'END'\n{text}END"],
    )
    made.run("pve1", ["chmod", "755", "/usr/bin/python3"])
    # without the comparison, every phase runs and asks the node
    for arguments in ((), ("--skip-tags", "compare")):
        made.run("pve1", ["rm", "-f", "/root/lies"])
        run = made.converge(*arguments)
        assert "evil" in made.run("pve1", ["cat", "/root/lies"]), "it has not lied at all"
        assert set(run.changed.values()) == {0}, run.output
    made.run("pve1", ["mv", "/usr/bin/python3.honest", "/usr/bin/python3"])
    assert not loot.exists()
    assert difference(before, made.snapshot("pve2", "/etc")) == {}

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The launcher runs exactly the code that it gets, and only site.yml lets it keep bytecode."""

import json
import os
import re
import resource
import subprocess
import sys
from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph import connection
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import prepared
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import catalog, tasks
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.shipping import bundle, launcher, subjects

PLUGINS = Path(launcher.__file__).parents[2]
# Adds the files that Python has compiled to the result
RUN = """
import os, runpy, sys
launcher = runpy.run_path(sys.argv.pop())["main"]
launcher.__globals__["BYTECODE"] = os.environ["KEPT"]
os.geteuid = lambda: int(os.environ["USER_ID"])
compiled = open(os.environ["COMPILED"], "w")
sys.addaudithook(lambda event, args: event == "compile" and print(args[1], file=compiled, flush=True))
launcher()
"""


class Host:
    def __init__(self, directory):
        self.temporary, self.kept, self.log = directory / "tmp", directory / "kept", directory / "compiled"
        self.temporary.mkdir()
        self.launcher = bundle.write_launcher(directory)

    def run(self, module, files, arguments=None, *, keep=False, user=0, largest_file=resource.RLIM_INFINITY):
        given = {**(arguments or {}), launcher.BUNDLE: bundle.pack(module, files, keep_bytecode=keep)}
        own = {"TMPDIR": self.temporary, "KEPT": self.kept, "COMPILED": self.log, "USER_ID": str(user)}
        done = subprocess.run(
            [sys.executable, "-c", RUN, self.launcher],
            input=json.dumps({"ANSIBLE_MODULE_ARGS": given}),
            env={**own, "PATH": os.environ["PATH"], "PYTHONPATH": os.environ.get("PYTHONPATH", "")},
            preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (largest_file, largest_file)),
            capture_output=True,
            text=True,
            timeout=60,
            check=False,
        )
        assert (done.stderr, list(self.temporary.iterdir())) == ("", [])
        return json.loads(done.stdout)

    def say(self, number, **options):
        """All numbers of one length give files of the same size."""
        return self.run("say", {"modules.say": f"print({number})"}, **options)

    @property
    def has_compiled(self):
        return "modules/say.py" in self.log.read_text()

    def snapshot(self):
        return {file.name: (file.read_bytes(), file.stat().st_mtime_ns) for file in self.kept.iterdir()}


@pytest.fixture
def host(tmp_path):
    return Host(tmp_path)


def test_module_runs_without_seeing_its_code_and_leaves_nothing(host):
    arguments = {"steps": [{"step": "one", "work": ["paint it"]}]}
    result = host.run("planned_changes", subjects.code("planned_changes", {"steps": []}), arguments)
    assert [line["change"] for line in result["planned"]] == ["paint it"]
    assert launcher.BUNDLE == prepared.BUNDLE and launcher.BUNDLE not in json.dumps(result)
    assert not host.kept.exists()


def test_every_module_that_gets_a_bundle_takes_it_out_of_its_options():
    files = [file for top in ("modules", "module_utils") for file in (PLUGINS / top).rglob("*.py")]
    plain = {file.stem for file in files if re.search(r"\bAnsibleModule\(|\(AnsibleModule\)", file.read_text())}
    # Their own actions send them whole
    assert plain == {"prepared", "firewall_confirm", "node_network_confirm", "node_probe"}
    assert not [name for name in plain - {"prepared"} if "Bundle" in (PLUGINS / f"action/{name}.py").read_text()]


def test_module_without_rados_leaves_its_restart_to_the_action(host):
    """Ansible's own restart would block, because the options do not fit into a pipe."""
    files = subjects.code("node_info", {})
    files["modules.restart"] = (
        "from ..module_utils.ceph import connection\nconnection.PYTHON = '/bin/true'\nconnection._respawn(None)"
    )
    assert host.run("restart", files)[connection.OTHER_PYTHON]


def test_host_without_space_says_so_and_keeps_nothing(host):
    result = host.run("say", {"modules.say": "#" * 200_000}, keep=True, largest_file=100_000)
    assert result["failed"] and result[launcher.NOT_UNPACKED] and not host.kept.exists()


def test_kept_bytecode_serves_only_the_same_code(host):
    assert (host.say(1, keep=True), host.has_compiled) == (1, True)
    assert host.kept.stat().st_mode & 0o777 == 0o700
    before = host.snapshot()
    assert (host.say(1), host.has_compiled) == (1, False)
    assert (host.say(1, keep=True), host.has_compiled) == (1, False)
    assert (host.say(2), host.has_compiled) == (2, True)
    assert host.snapshot() == before
    assert (host.say(2, keep=True), host.say(2), host.has_compiled) == (2, 2, False)
    assert host.snapshot().keys() == before.keys()


def test_other_users_than_root_keep_nothing(host):
    assert host.say(1, keep=True, user=1000) == 1
    assert not host.kept.exists()


def test_place_that_cannot_be_written_only_costs_time(host):
    host.kept.write_text("in the way")
    assert host.say(1, keep=True) == 1


def test_incomplete_bytecode_is_not_kept(host):
    files = {"modules.say": "x = 0\n" + "x += 1\n" * 10_000 + "print(x)"}
    assert host.run("say", files, keep=True, largest_file=80_000) == 10_000
    assert not [name for name in host.snapshot() if "say" in name]
    assert host.run("say", files) == 10_000


@pytest.mark.parametrize(
    ("step", "variables", "keeps"),
    [
        ("compare.read", {}, True),
        ("host.settings", {"__pve_site": True}, True),
        ("compare.read", {"__pve_planning": True}, False),
        ("verify.read", {"__pve_site": True, "__pve_planning": True}, False),
        ("verify.read", {}, False),
    ],
)
def test_only_site_keeps_bytecode(step, variables, keeps):
    assert tasks.is_of_site(catalog.load_all().steps[step], variables) == keeps

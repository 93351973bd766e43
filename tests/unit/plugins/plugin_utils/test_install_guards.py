# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A machine that may have an operating system is only installed with both switches."""

from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleConnectionFailure
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.action import install_check
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.install.phases import install
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import decided, task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run

SILENT = "ssh: connect to host pve1 port 22: Connection timed out"
CLOSED = "ssh: connect to host pve1 port 22: Connection refused"
BOTH = {"pve_install_reinstall": True, "pve_allow_reinstall": True}
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI" + "A" * 43


class Hostvars(dict):
    raw_get = dict.get


def survey(arguments, options, login):
    action = install_check.ActionModule.__new__(install_check.ActionModule)
    action._task = SimpleNamespace(args=arguments)
    action._connection = SimpleNamespace(get_option=options.get, exec_command=login)
    return action.run()


class Machine:
    """pve1, next to a node that answers."""

    def __init__(self, directory):
        self.directory, self.known_hosts, self.members = directory, directory / "known_hosts", ["pve2"]
        self.known_hosts.touch()
        self.options = {"host": "pve1", "port": 22, "ssh_extra_args": "-o UserKnownHostsFile=/dev/null"}

    def run(self, **variables):
        neighbor = {"inventory_hostname": "pve2", "__pve_install_found": {"members": self.members}}
        own = {"inventory_hostname": "pve1", "hostvars": Hostvars(pve2=neighbor), "pve_install_iso": "pve.iso"}
        own |= {"inventory_hostname_short": "pve1"}
        own |= dict.fromkeys(("ansible_play_hosts", "ansible_play_hosts_all"), ("pve1", "pve2"))
        own |= {"pve_install_directory": str(self.directory), "pve_install_known_hosts": str(self.known_hosts)}
        own["groups"] = {"pve": ["pve1", "pve2"]}
        return Run(own | variables, DataLoader())

    def is_installed(self, error, **variables):
        """`error` is what ssh says, None if the login works."""

        def login(*_arguments, **_options):
            if error:
                raise AnsibleConnectionFailure(error)
            return 2, b"", b""

        (call,) = task(self.run(**variables), "install.survey").calls
        found = survey(call.arguments, self.options, login)
        return decided(self.run(**variables, **{"__pve_install_found": found}), "install.wanted")


@pytest.fixture
def machine(tmp_path, monkeypatch):
    monkeypatch.setattr(install_check.ActionBase, "run", lambda *_arguments: {})
    for name in ("AWX_PRIVATE_DATA_DIR", "AWX_ISOLATED_DATA_DIR"):
        monkeypatch.delenv(name, raising=False)
    return Machine(tmp_path)


@pytest.mark.system
class TestSilentMachine:
    """These need ssh-keygen."""

    def test_is_installed(self, machine):
        assert machine.is_installed(SILENT)

    def test_with_a_known_host_key_is_kept(self, machine):
        machine.known_hosts.write_text(f"pve1 {KEY}\n")
        assert not machine.is_installed(SILENT)

    @pytest.mark.parametrize(
        ("line", "name"),
        [
            ("", "pve1"),
            ("HostName 192.0.2.77", "192.0.2.77"),
            ("HostKeyAlias rack-a1", "rack-a1"),
            ("Port 2202", "[pve1]:2202"),
            ("Port 2202", "pve1"),
        ],
    )
    @pytest.mark.parametrize("option", ["GlobalKnownHostsFile", "UserKnownHostsFile"])
    def test_known_by_any_file_and_name_of_ssh_is_kept(self, machine, monkeypatch, option, line, name):
        monkeypatch.chdir(machine.directory)
        (machine.directory / "config").write_text(f"{line}\n")
        machine.options |= {"port": None, "ssh_args": f"-F config -o '{option}=missing \"team keys\"'"}
        (machine.directory / "team keys").write_text(f"# ours\npve11 {KEY}\n")
        assert machine.is_installed(SILENT)
        (machine.directory / "team keys").write_text(f"{name} {KEY}\n")
        assert not machine.is_installed(SILENT)

    def test_is_installed_without_any_file(self, machine):
        machine.known_hosts.unlink()
        assert machine.is_installed(SILENT)

    @pytest.mark.parametrize("spoil", [Path.mkdir, lambda path: path.symlink_to("unmounted/keys")])
    def test_with_an_unreadable_file_is_kept(self, machine, spoil):
        machine.known_hosts.unlink()
        spoil(machine.known_hosts)
        assert not machine.is_installed(SILENT)

    @pytest.mark.parametrize("program", ["ssh", "ssh-keygen"])
    def test_is_kept_if_the_search_fails(self, machine, monkeypatch, program):
        (machine.directory / program).write_text("#!/bin/sh\nexit 255\n")
        (machine.directory / program).chmod(0o755)
        monkeypatch.setenv("PATH", str(machine.directory), prepend=":")
        assert not machine.is_installed(SILENT)

    def test_known_to_its_cluster_is_kept(self, machine):
        machine.members = ["pve1", "pve2"]
        assert not machine.is_installed(SILENT)

    def test_is_kept_by_a_job_that_forgets_host_keys(self, machine, monkeypatch):
        monkeypatch.setenv("AWX_PRIVATE_DATA_DIR", "/runner")
        assert not machine.is_installed(SILENT)


@pytest.mark.parametrize("error", [None, CLOSED, "Permission denied (publickey).", "Host key verification failed."])
def test_machine_that_answers_is_kept(machine, error):
    assert not machine.is_installed(error)


@pytest.mark.parametrize(("nodes", "is_wanted"), [(b"pve1\npve2\n", False), (b"pve2\npve11\n", True)])
def test_node_outside_the_limit_is_asked_for_the_members(machine, nodes, is_wanted):
    def login(command, **_options):
        assert "ls /etc/pve/nodes" in command
        return 0, nodes, b""

    limited = dict.fromkeys(("ansible_play_hosts", "ansible_play_hosts_all"), ("pve1",))
    limited |= {"hostvars": Hostvars(pve2={"inventory_hostname": "pve2"})}
    limited |= {"__pve_install_found": {"system": None, "install": True, "members": []}}
    (call,) = install.neighbors(machine.run(**limited).own)
    assert call.on == "pve2"
    answers = {"__pve_install_neighbors": {"results": [survey(call.arguments, machine.options, login)]}}
    assert decided(machine.run(**limited, **answers), "install.wanted") is is_wanted


@pytest.mark.parametrize("switch", BOTH)
def test_reinstallation_needs_both_switches(machine, switch):
    assert machine.is_installed(None, **BOTH)
    assert not machine.is_installed(None, **{switch: True})
    assert not machine.is_installed(None, **BOTH | {switch: "no"})


@pytest.mark.parametrize(
    ("power", "our_image", "switches", "refused"),
    [("on", False, {}, True), ("off", False, {}, False), ("on", True, {}, False), ("on", False, BOTH, False)],
)
def test_silent_machine_that_is_on_is_not_turned_off(machine, power, our_image, switches, refused):
    found = {"__pve_install_machine": {"machine": {"power": power}, "already_inserted": our_image, "identified": True}}
    problems = task(machine.run(**switches, **found), "install.check").problems
    assert ["pve1 is on, but does not answer on SSH" in one for one in problems] == [True] * refused


BARE = {"__pve_install_found": {"system": None, "install": True}, "pve_install_disks": ["/dev/disk/by-id/ata-A"]}


@pytest.mark.parametrize("switches", [{}, BOTH])
@pytest.mark.parametrize("named", [None, "", "pve2", "pve11", "true"])
def test_machine_that_is_not_named_is_not_erased(machine, named, switches):
    (problem,) = task(machine.run(**BARE, **switches, pve_install_confirm=named), "install.consent").problems
    assert "would erase /dev/disk/by-id/ata-A" in problem
    assert "ansible-playbook baremetal.proxmox.install -e pve_install_confirm=pve1" in problem


@pytest.mark.parametrize(
    "named", [{"pve_install_confirm": "pve2,pve1"}, {"pve_install_confirm": "a", "pve_host_name": "a"}]
)
def test_named_machine_is_erased(machine, named):
    found = task(machine.run(**BARE, **named), "install.consent")
    assert (found.problems, found.notes) == ([], [])


def test_check_mode_prints_the_command(machine):
    run = machine.run(**BARE)
    run.check_mode = True
    found = task(run, "install.consent")
    assert (found.problems, found.notes[0].endswith("-e pve_install_confirm=pve1")) == ([], True)


def test_consent_comes_before_the_answer_file():
    text = (Path(__file__).parents[4] / "roles/pve_install/tasks/install.yml").read_text()
    assert text.index("install.consent") < text.index("install.offer") < text.index("install.boot")

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The roles pve_install and pve_gather get typed values, and say why they stop."""

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import decided, task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run


def run(**variables):
    return Run({"inventory_hostname": "pve1", "ansible_play_hosts": ["pve1"], "groups": {}, **variables}, DataLoader())


def test_the_login_of_the_bmc():
    given = run(pve_install_bmc_address="bmc1", pve_install_bmc_validate_certs="No ", pve_install_serial=1234)
    (call,) = task(given, "install.media").calls
    assert call.arguments == {"address": "bmc1", "validate_certs": False, "serial": "1234"}
    assert not decided(run(pve_install_bmc_address=None), "install.takes_part")


@pytest.mark.parametrize(("port", "name"), [("22", "pve1"), ("2222", "[pve1]:2222")])
def test_the_name_in_known_hosts(port, name):
    assert task(run(ansible_port=port), "install.ssh_name").calls[0].returns == {"known_as": name}


@pytest.mark.parametrize("name", ["pve_install_known_hosts", "pve_install_directory"])
def test_an_empty_path_is_refused(name, tmp_path):
    with pytest.raises(InputError, match=f"pve1: {name}: expected a path"):
        task(run(**{"pve_install_directory": str(tmp_path), name: ""}), "install.survey")


@pytest.mark.parametrize(
    ("found", "reason"),
    [({"system": "its key is known"}, "its key is known"), ({"members": ["pve1"]}, "its cluster knows it")],
)
def test_why_a_machine_is_left_alone(found, reason):
    given = run(__pve_install_found=found, ansible_play_hosts_all=["pve1"], pve_host_name="pve1")
    (note,) = task(given, "install.spared").notes
    assert note.startswith(f"pve1 is left alone, because it may have an operating system: {reason}.")


def test_a_machine_that_is_on_is_refused():
    given = run(__pve_install_machine={"machine": {"power": "on"}, "already_inserted": False})
    (problem,) = task(given, "install.check").problems
    assert problem.startswith("pve1 is on, but does not answer on SSH, so it may have an operating system.")


def test_check_mode_names_the_disks():
    disks = ["/dev/disk/by-id/ata-A", "/dev/disk/by-id/ata-B"]
    given = run(__pve_install_machine={"machine": {"power": "off"}}, pve_install_iso="pve.iso", pve_install_disks=disks)
    given.check_mode = True
    assert task(given, "install.check").notes == [f"Would install pve1 on {disks[0]} and {disks[1]}"]


def test_a_wait_in_vain_says_what_to_do(tmp_path):
    (tmp_path / "pve1.failed").write_text("the installation has not ended within 3600 s.")
    assert task(run(pve_install_directory=str(tmp_path)), "install.ended").problems == [
        "pve1: the installation has not ended within 3600 s. Run the playbook again to start over."
    ]
    (tmp_path / "pve1.report").touch()
    assert task(run(pve_install_directory=str(tmp_path)), "install.ended").problems == []


@pytest.mark.parametrize(
    ("user", "options", "refused"),
    [
        ("root", {}, False),
        (None, {}, True),
        ("admin", {}, True),
        ("admin", {"first-boot": {"source": "from-iso"}}, False),
        (None, {"first-boot": {"source": "from-iso"}}, True),
    ],
)
def test_only_root_can_log_in_unless_a_program_creates_users(user, options, refused):
    given = run(__pve_install_found={"user": user}, pve_install_answer=options)
    assert bool(task(given, "install.user").problems) is refused
    assert task(given, "install.started").calls[0].arguments["fail_if_denied"] is not bool(options)


def test_gather_reads_texts():
    given = run(pve_gather_groups="pve: pve0, pve1", pve_gather_keep="pve_networks, pve_host_reboot")
    assert decided(given, "gather.options")["keep"] == ["pve_networks", "pve_host_reboot"]
    assert decided(given, "gather.parts") == ["host", "backup_server", "cluster"]


@pytest.mark.parametrize("name", ["pve_install_known_hosts", "pve_install_directory"])
def test_no_new_state_inside_the_installed_collection(name, tmp_path):
    path = tmp_path / "ansible_collections/baremetal/proxmox/playbooks/state"
    given = {"pve_install_directory": str(tmp_path), name: str(path)}
    with pytest.raises(InputError, match=f"pve1: {name}: .* inside the installed collection"):
        task(run(**given), "install.survey")
    path.mkdir(parents=True)
    assert task(run(**given), "install.survey").calls


def bmc_calls(**variables):
    given = run(**variables)
    calls = [call for step in ("machine", "boot", "media", "start") for call in task(given, f"install.{step}").calls]
    login = ("address", "validate_certs", "protocol", "timeout")
    return [{name: value for name, value in call.arguments.items() if name not in login} for call in calls]


@pytest.mark.parametrize(
    ("variables", "device"), [({"pve_install_bmc_protocol": "ipmi"}, "pxe"), ({"pve_install_method": "http"}, "http")]
)
def test_a_network_boot_needs_no_virtual_drive(variables, device):
    assert bmc_calls(pve_install_bmc_address="bmc1", **variables) == [
        {"boot": device},
        {"require_identity": True, "power": "off"},
        {"boot": device, "power": "on"},
        {"power": "on"},
    ]


@pytest.mark.parametrize("method", ["pxe", "http", "stick"])
def test_a_machine_without_a_bmc_is_awaited(method):
    given = run(pve_install_method=method, __pve_install_offer={"url": "https://controller.example:8443"})
    assert decided(given, "install.takes_part")
    assert bmc_calls(pve_install_method=method) == []
    assert task(given, "install.wait").calls[0].arguments["hosts"] == ["pve1"]


def test_the_protocol_of_a_group_does_not_install_a_machine_without_a_bmc():
    assert not decided(run(pve_install_bmc_protocol="ipmi"), "install.takes_part")

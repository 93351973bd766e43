# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What playbooks/install.yml says about machines that it does not install."""

import socket
import threading

import ports
import pytest
import yaml
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline
from pve_rehearsal.rack.metal import installer
from site_playbook import runner

VARIABLES = {
    "ansible_user": "root",
    "pve_cluster_name": "prod",
    "pve_networks": {"management": {"cidr": "192.0.2.0/24", "gateway": "192.0.2.1"}},
    "pve_network_interfaces": [{"name": "vmbr0", "bridge_ports": ["eno1"], "addresses": ["{{ ansible_host }}/24"]}],
    "pve_install_bmc_username": "admin",
    "pve_install_bmc_password": "secret-of-the-bmc",
    "pve_install_disks": ["/dev/disk/by-id/ata-A"],
    "pve_install_root_password": "correct-horse-battery",
    "pve_install_ssh_keys": ["ssh-ed25519 AAAA admin"],
}


@pytest.mark.system
def test_a_job_of_awx_spares_one_machine_and_names_the_one_that_failed(tmp_path_factory, tmp_path):
    ssh, inventory, image = tmp_path / "ssh", tmp_path / "hosts.yml", tmp_path / "pve.iso"
    ssh.write_text("#!/bin/sh\necho 'ssh: Connection timed out' >&2\nexit 255\n")
    ssh.chmod(0o755)
    image.touch()
    hosts = {
        "pve1": {"ansible_host": "192.0.2.11", "pve_install_serial": "S1"},
        "pve2": {"ansible_host": "192.0.2.12", "pve_install_serial": "S2", "pve_install_reinstall": True},
    }
    with socket.socket() as deaf:
        deaf.bind(("127.0.0.1", 0))
        variables = {
            **VARIABLES,
            "pve_install_bmc_address": f"127.0.0.1:{deaf.getsockname()[1]}",
            "pve_install_iso": str(image),
            "pve_install_directory": str(tmp_path / "state"),
            "pve_install_known_hosts": str(tmp_path / "known_hosts"),
        }
        inventory.write_text(yaml.safe_dump({"pve": {"hosts": hosts, "vars": variables}}))
        run = runner(tmp_path_factory)(
            inventory,
            "--extra-vars=pve_allow_reinstall=true",
            playbook="install.yml",
            ANSIBLE_SSH_EXECUTABLE=str(ssh),
            ANSIBLE_CALLBACK_RESULT_FORMAT="json",
            AWX_PRIVATE_DATA_DIR=str(tmp_path),
        )
    assert run.code == 2, run.output
    assert "a job in an execution environment does not remember which machines were installed" in run.output
    assert "Not installed: pve2. Correct the errors above and run the playbook again." in run.output


def from_a_stick(tmp_path_factory, tmp_path, ssh_says, *arguments, **changed):
    ssh, inventory = tmp_path / "ssh", tmp_path / "hosts.yml"
    ssh.write_text(f'#!/bin/sh\n[ "$1" = -G ] && exec ssh -F none "$@"\necho "{ssh_says}" >&2\nexit 255\n')
    ssh.chmod(0o755)
    variables = {
        **VARIABLES,
        "ansible_host": "192.0.2.11",
        "pve_install_serial": "S1",
        "pve_install_method": "stick",
        "pve_install_address": "127.0.0.1",
        "pve_install_iso": str(installer.make_image(tmp_path)),
        "pve_install_directory": str(tmp_path / "state"),
        "pve_install_known_hosts": str(tmp_path / "known_hosts"),
        **changed,
    }
    hosts = {"pve1": {name: value for name, value in variables.items() if value is not None}}
    inventory.write_text(yaml.safe_dump({"pve": {"hosts": hosts}}))
    return runner(tmp_path_factory)(inventory, *arguments, playbook="install.yml", ANSIBLE_SSH_EXECUTABLE=str(ssh))


@pytest.mark.system
@pytest.mark.parametrize(("user", "arguments"), [(None, []), ("admin", []), (None, ["--user=root"]), ("root", [])])
def test_an_installation_needs_root_as_its_user(tmp_path_factory, tmp_path, user, arguments):
    run = from_a_stick(tmp_path_factory, tmp_path, "Connection timed out", "--check", *arguments, ansible_user=user)
    is_root = user == "root" or bool(arguments)
    assert (run.code == 0, "pve1: ansible_user: expected root" not in run.output) == (is_root, is_root), run.output


@pytest.mark.system
def test_a_denied_login_fails_at_once(tmp_path_factory, tmp_path):
    (tmp_path / "state").mkdir()
    (tmp_path / "state/pve1.report").write_text("ssh-ed25519 AAAAC3N")
    denied = "root@192.0.2.11: Permission denied (publickey,password)."
    run = from_a_stick(tmp_path_factory, tmp_path, denied, pve_install_boot_timeout=40)
    assert run.code == 2
    assert "pve1: the login is denied" in run.output
    assert "check ansible_user" in run.output


@pytest.mark.system
def test_an_installer_that_never_asks_may_have_an_infiniband_port(tmp_path_factory, tmp_path, request):
    variables = {"pve_install_port": ports.reserve(request), "pve_install_timeout": 1}
    run = from_a_stick(tmp_path_factory, tmp_path, "timed out", "-e", "pve_install_confirm=pve1", **variables)
    assert "pve1: the installer has not asked for its answer file within 1 s" in run.output
    assert "InfiniBand" in run.output


@pytest.mark.system
def test_a_report_without_a_host_key_fails_the_host(tmp_path_factory, tmp_path, request):
    state = tmp_path / "state"

    def install():
        Deadline(90).until("the server", lambda: (accepts(variables["pve_install_port"]), None))
        answer = installer.fetch_answer(state / "proxmox.iso", installer.description("S1", "52:54:00:00:00:01"))
        installer.report(answer, dict.fromkeys(installer.KEYS, "unknown"))

    variables = {"pve_install_port": ports.reserve(request), "pve_install_timeout": 30}
    threading.Thread(target=install, daemon=True).start()
    run = from_a_stick(tmp_path_factory, tmp_path, "timed out", "-e", "pve_install_confirm=pve1", **variables)
    assert "pve1: the installer has finished, but could not read the SSH host key" in run.output
    assert run.code == 2


def accepts(port):
    with socket.socket() as client:
        return client.connect_ex(("127.0.0.1", port)) == 0

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module packages purges the remains of ifupdown, and keeps networking.service enabled."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.apt.modules import packages as operation
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.cluster.world import Call
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import test_packages
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_node_upgrade import write
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_packages import DPKG, run

machine = test_packages.machine
ENABLE = "systemctl unmask networking.service && systemctl enable networking.service"
COMMANDS = {
    "purge": f"env DEBIAN_FRONTEND=noninteractive sh -c dpkg --purge ifupdown; status=$?; {ENABLE} && exit $status",
    "enable": f"sh -c {ENABLE}",
}
REPLACED = {"ifupdown": "deinstall ok config-files", "ifupdown2": "install ok installed"}
NETWORKD = {"/etc/systemd/network/10-uplink.network": ""}


@pytest.fixture(autouse=True)
def _same_machine(machine, monkeypatch):
    monkeypatch.setattr(operation, "Machine", lambda: machine)


def prepare(machine, unit, packages, files):
    machine.cli.networking = unit
    status = "".join(f"Package: {name}\nStatus: {state}\n\n" for name, state in packages.items())
    for path, text in {"/var/lib/dpkg/status": status, **files}.items():
        write(machine, path, text)


@pytest.mark.parametrize(
    ("unit", "packages", "files", "repairs"),
    [
        ("enabled", REPLACED, {}, ["purge"]),
        ("disabled", REPLACED, {}, ["purge", "enable"]),
        ("masked", {}, {}, ["enable"]),
        ("disabled", {}, {**NETWORKD, "/etc/network/interfaces": "iface eno1 inet dhcp\n"}, ["enable"]),
        ("disabled", REPLACED, {**NETWORKD, "/etc/network/interfaces": "iface lo inet loopback\n"}, []),
        ("enabled", {"ifupdown": "install ok installed", "jq": "deinstall ok config-files"}, {}, []),
        ("enabled", {"ifupdown": "deinstall ok config-files"}, {}, []),
    ],
    ids=["remains", "both", "masked", "two managers", "disabled on purpose", "in use", "no successor"],
)
def test_repairs(machine, monkeypatch, unit, packages, files, repairs):
    prepare(machine, unit, packages, files)
    predicted = run(machine, monkeypatch, networking=True, _ansible_check_mode=True)
    made = run(machine, monkeypatch, Call(DPKG), *(Call(COMMANDS[one]) for one in repairs[:1]), networking=True)
    for result in (predicted, made):
        assert (result["changed"], result["diff"]["after"].get("networking", [])) == (bool(repairs), repairs)


def test_nothing_is_repaired_unasked(machine, monkeypatch):
    prepare(machine, "disabled", REPLACED, {})
    assert run(machine, monkeypatch, Call(DPKG))["changed"] is False


def test_a_failed_purge_fails_the_module(machine, monkeypatch):
    prepare(machine, "enabled", REPLACED, {})
    result = run(machine, monkeypatch, Call(DPKG), Call(COMMANDS["purge"], rc=1), networking=True)
    assert "cannot purge ifupdown" in result["msg"]

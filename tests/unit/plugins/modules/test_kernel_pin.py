# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A pinned kernel, and the check of a shared address."""

import subprocess

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.option import read_options
from ansible_collections.baremetal.proxmox.plugins.module_utils.host import kernel_pin, service_check
from ansible_collections.baremetal.proxmox.plugins.module_utils.host.options import HostOptions
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.configuration import Configuration, Context
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.site_machine import Box

OLD = "6.14.8-2-pve"


@pytest.fixture
def box(tmp_path):
    return Box(tmp_path / "root")


def apply(box, version):
    box.cli.calls = []
    options = read_options(HostOptions, {"kernel": version})
    return Configuration(box, kernel_pin.KernelPin().plan(options, Context(box, check=False))).result(check=False)


def test_pin_and_unpin(box):
    box.put(f"/boot/vmlinuz-{OLD}")
    box.put("/proc/sys/kernel/osrelease", "6.17.13-2-pve\n")
    assert apply(box, OLD)["reboot_required"] == [f"kernel {OLD}"]
    assert box.cli.calls == [f"proxmox-boot-tool kernel pin {OLD}"]
    box.put("/proc/sys/kernel/osrelease", f"{OLD}\n")
    again = apply(box, OLD)
    assert (again["changed"], again["reboot_required"]) == (False, [])
    assert apply(box, "latest")["changed"]
    assert (box.cli.calls, kernel_pin.pinned(box)) == (["proxmox-boot-tool kernel unpin"], None)


@pytest.mark.parametrize("version", [OLD, "6.14", "--next-boot", ""])
def test_a_kernel_that_is_not_there_is_refused(box, version):
    with pytest.raises(InputError, match="kernel: "):
        apply(box, version)
    assert box.files() == {}


@pytest.mark.parametrize(
    ("check", "code"), [({"command": "true"}, 0), ({"command": "false\ntrue"}, 1), ({"port": 1, "command": "true"}, 1)]
)
def test_all_parts_of_a_check_have_to_succeed(box, check, code):
    pair = {"address": "127.0.0.9", "guests": ["127.0.0.1", "127.0.0.2"], "check": check}
    (path,) = Configuration(box, service_check.settings(box, [pair], ["127.0.0.1"])).result(check=False)["files"]
    assert subprocess.run(["bash", box.path(path)], capture_output=True, check=False).returncode == code
    assert f'script "/usr/bin/bash {path}"' in service_check.definition(pair["address"])
    Configuration(box, service_check.settings(box, [{**pair, "check": None}], ["127.0.0.1"])).result(check=False)
    assert box.files() == {}


@pytest.mark.parametrize("check", [{}, {"command": " "}, {"service": "a; id"}, {"port": 0}])
def test_a_check_that_checks_nothing_is_refused(check):
    assert list(service_check.problems(check))

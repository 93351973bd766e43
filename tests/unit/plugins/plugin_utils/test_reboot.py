# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""When the phase host reboots a machine. The containers of the rack have no kernel to switch."""

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run

DEBIAN = {"running": "6.12.1-amd64", "proxmox": False, "installed_proxmox": ["6.17.2-pve"]}
KERNEL, SETTING = "reboot into the Proxmox kernel", "reboot for cmdline"


def step(name, policy="fresh", installed=False, member=False, pending=(), kernel=DEBIAN, check=False, **facts):
    node = {"proxmox": {"installed": installed}, "unfinished": {"install": False, "kernel": False}, "container": False}
    node |= {"kernel": DEBIAN, "cluster": {"member": member}, "guests": 0, "packages": {}, **facts}
    variables = {
        "inventory_hostname": "pve1",
        "ansible_play_hosts": ["pve1"],
        "pve_host_reboot": policy,
        "__pve_read": {"node": node},
        "__pve_reboot_kernels": {"skipped": True} if check else {"node": {"kernel": kernel}},
        "__pve_host_settings": {"reboot_required": list(pending)},
    }
    return task(Run(variables, DataLoader(), check_mode=check), f"reboot.{name}")


@pytest.mark.parametrize("check", [False, True])
@pytest.mark.parametrize(
    ("state", "reboots"),
    [
        ({}, [[KERNEL]]),
        ({"pending": ["cmdline"]}, [[SETTING, KERNEL]]),
        ({"policy": "never", "pending": ["cmdline"]}, []),
        ({"installed": True}, []),
        ({"installed": True, "member": True, "pending": ["cmdline"]}, []),
        ({"installed": True, "member": True, "policy": "always"}, [[KERNEL]]),
    ],
)
def test_one_reboot_covers_all_reasons(state, reboots, check):
    assert [list(map(str, call.changes)) for call in step("node", check=check, **state).calls] == reboots
    checked = step("check", check=check, **state)
    assert (checked.problems, bool(checked.notes)) == ([], "pending" in state and not reboots)


def test_single_node_with_guests_is_not_rebooted():
    assert step("node", installed=True, pending=["cmdline"]).calls != []
    assert step("node", installed=True, pending=["cmdline"], guests=1).calls == []


def test_debian_kernel_goes_only_from_a_new_node_that_has_booted_the_other():
    assert "None is installed" in step("check", kernel={**DEBIAN, "installed_proxmox": []}).problems[0]
    assert "booted the kernel 6.12.1-amd64 instead of 6.17.2-pve" in step("booted").problems[0]
    assert step("booted", kernel={**DEBIAN, "proxmox": True}).problems == []
    assert "linux-image-6.*" in step("debian_kernel").calls[0].arguments["name"]
    assert step("debian_kernel", policy="never").calls == step("debian_kernel", "always", installed=True).calls == []


@pytest.mark.parametrize(
    ("state", "names"),
    [
        ({}, [[]]),
        ({"secure_boot": True}, [["proxmox-secure-boot-support"]]),
        ({"secure_boot": True, "installed": True, "policy": "always"}, [["proxmox-secure-boot-support"]]),
        ({"installed": True, "pending": ["cmdline"]}, [[]]),
        ({"secure_boot": True, "policy": "never"}, []),
        ({"container": True, "pending": ["cmdline"]}, []),
    ],
)
def test_every_reboot_is_prepared(state, names):
    calls = step("prepare", **state).calls
    assert [call.arguments for call in calls] == [{"name": one, "bootable": True} for one in names]


@pytest.mark.parametrize("secure", [False, True])
@pytest.mark.parametrize("phase", ["host", "backup_server"])
def test_installation_includes_the_signed_boot_loader_with_secure_boot(phase, secure):
    node = {"proxmox": {"installed": False}, "packages": {"proxmox-backup-server": None}, "container": False}
    node |= {"secure_boot": secure, "cpu": {"virtual": True}}
    variables = {"inventory_hostname": "pve1", "ansible_play_hosts": ["pve1"], "__pve_read": {"node": node}}
    (call,) = task(Run(variables, DataLoader()), f"{phase}.install").calls
    assert ("proxmox-secure-boot-support" in call.arguments["name"]) is secure

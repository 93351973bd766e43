# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The end of the phase host: one reboot for the Proxmox kernel, new settings and the upgrade of a fresh node."""

from __future__ import annotations

from ....module_utils.apt import architectures
from ....module_utils.apt.options import PackageOptions
from ....module_utils.core.effects import INTERRUPTS, Change
from ...apt import debian
from ...inventory.values import arguments
from ...steps import gate
from ...steps.context import Host, node_of
from ...steps.model import Call, Note, Phase, Problem, Work
from .host import KERNEL_MARK, config, may_reboot, unfinished, upgrade

PHASE = Phase("reboot", tags=["host"], title="host")


def _debian_kernels(host: Host) -> list[str]:
    """The headers depend on a Debian kernel, and apt would install another one for them."""
    flavors = ["amd64", "cloud-amd64"]
    if host.node.get("architecture") == architectures.ARM:
        flavors = ["arm64", "cloud-arm64", "arm64-16k"]
    return [f"linux-{part}-{name}" for part in ("image", "headers") for name in (*flavors, "6.*")]


def _has_debian_kernel(host: Host) -> bool:
    return bool(unfinished(host) or host.node["unfinished"]["kernel"])


def _switches(host: Host) -> bool:
    """A node that this collection did not install keeps its kernel, unless pve_host_reboot is always."""
    policy = host.values["pve_host_reboot"]
    wanted = _has_debian_kernel(host) or (policy == "always" and not host.node["kernel"]["proxmox"])
    return wanted and policy != "never" and not host.node["container"]


def _reasons(host: Host, variable: str) -> list[str]:
    """In the plan, the comparison of the settings tells."""
    return [] if host.run.planning else list(host.result(variable).get("reboot_required", ()))


def _pending(host: Host) -> list[str]:
    return _reasons(host, "__pve_host_settings")


@PHASE.decision
def matters(host: Host) -> bool:
    return bool(_switches(host) or _pending(host) or list(upgrade(host)) or list(interrupted(host)))


@PHASE.decision
def member(host: Host) -> bool:
    return bool(host.node["cluster"]["member"])


@PHASE.step("cluster_gate", part_of="reboot.node", checkable=False)
def interrupted(host: Host) -> Work:
    """Otherwise, the other nodes would wait for the reboot of a killed run until its time is over."""
    if host.values["pve_host_reboot"] == "always" and member(host):
        yield gate.call(host, state="unlocked", reason="reboot")


@PHASE.step("node_info", reads=True, checkable=False)
def kernels(host: Host) -> Work:
    if _switches(host):
        yield Call({"gather": ["host"]})


@PHASE.step(leaf=True)
def check(host: Host) -> Work:
    start = f"{host.name}: pve_host_reboot:"
    if (
        _switches(host)
        and not host.run.check_mode
        and not node_of(host.answer("reboot.kernels"))["kernel"]["installed_proxmox"]
    ):
        hint = "None is installed in /boot. Reinstall the package proxmox-default-kernel."
        yield Problem(f"{start} cannot reboot into the Proxmox kernel. {hint}")
    elif _switches(host) and not (may_reboot(host) or host.node["kernel"]["proxmox"]):
        hint = "The node is in a cluster or has guests. Set pve_host_reboot to 'always', or reboot the node yourself."
        yield Problem(f"{start} cannot reboot into the Proxmox kernel. {hint}")
    if not may_reboot(host) and (reasons := _pending(host) + _reasons(host, "__pve_host_upgraded")):
        yield Note(f"{start} reboot this node yourself to apply: {'; '.join(reasons)}")


@PHASE.step("packages", part_of="reboot.node", checkable=False)
def prepare(host: Host) -> Work:
    """On all hosts before the first of them reboots. The kernel may also be from somebody else."""
    if list(node(host)) and not host.node["container"]:
        names = [] if host.node["kernel"]["proxmox"] or not _switches(host) else debian.signed_boot(host)
        yield Call(arguments(PackageOptions, name=names, bootable=True), ())


@PHASE.step("cluster_gate", part_of="reboot.node", checkable=False)
def enter(host: Host) -> Work:
    yield gate.call(host, state="entered", step="reboot", timeout=host.values["pve_host_reboot_timeout"])


@PHASE.step("ansible.builtin.reboot", checkable=False)
def node(host: Host) -> Work:
    purposes = [f"for {reason}" for reason in _pending(host)]
    if _switches(host) and not host.node["kernel"]["proxmox"]:
        purposes.append("into the Proxmox kernel")
    upgraded = list(upgrade(host)) if host.run.check_mode else _reasons(host, "__pve_host_upgraded")
    if upgraded and not host.node["container"]:
        purposes.append("if the upgrade requires it")
    if purposes and may_reboot(host):
        changes = [Change("reboot", purpose, (INTERRUPTS,)) for purpose in purposes]
        yield Call(gate.reboot(host.values["pve_host_reboot_timeout"]), changes)


@PHASE.step("cluster_gate", part_of="reboot.node", checkable=False)
def leave(host: Host) -> Work:
    yield gate.call(host, state="left")


@PHASE.step(reads=True)
def booted(host: Host) -> Work:
    kernel = node_of(host.answer("reboot.kernels")).get("kernel")
    if kernel and not kernel["proxmox"]:
        yield Problem(
            f"{host.name}: booted the kernel {kernel['running']} instead of {' or '.join(kernel['installed_proxmox'])}."
            " Check the default entry of the boot loader."
        )


@PHASE.step("ansible.builtin.apt", leaf=True, checkable=False)
def debian_kernel(host: Host) -> Work:
    if _switches(host) and _has_debian_kernel(host):
        options = {"name": [*_debian_kernels(host), "os-prober"], "state": "absent", "lock_timeout": 300}
        yield Call(options, [Change("remove", "the Debian kernels and os-prober")])


@PHASE.step("ansible.builtin.file", part_of="reboot.debian_kernel", checkable=False)
def kernel_mark(host: Host) -> Work:
    if _switches(host):
        yield Call({"path": KERNEL_MARK, "state": "absent"}, ())


@PHASE.step("node_settings", part_of="host.settings", checkable=False)
def settings(host: Host) -> Work:
    if _pending(host) and may_reboot(host):
        yield Call({"config": config(host)})


@PHASE.step(reads=True)
def applied(host: Host) -> Work:
    result = host.answer("reboot.settings")
    if lacking := [*result.get("reboot_required", ()), *result.get("not_in_force", ())]:
        variable = "pve_host_kernel" if lacking == [f"kernel {config(host).get('kernel')}"] else "pve_host_cmdline"
        yield Problem(
            f"{host.name}: {variable}: still not active after the reboot: {'; '.join(lacking)}."
            " Check which boot loader starts this host."
        )

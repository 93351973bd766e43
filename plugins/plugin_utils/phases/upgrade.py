# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""playbooks/upgrade.yml: one node while its guests run elsewhere, and the backup servers."""

from __future__ import annotations

from typing import Any

from ...module_utils.core.effects import INTERRUPTS, Change
from . import debian, gate
from .context import Host
from .model import Call, Note, Phase, Work

PHASE = Phase("upgrade", run_by="playbooks/upgrade.yml")
SERVER = Phase("server_upgrade", hosts="servers", run_by="playbooks/upgrade.yml")
_FOUND, _EMPTIED, _DONE = "__pve_upgrade_found", "__pve_upgrade_emptied", "__pve_upgrade_done"


def _packages(host: Host, role: str, kernel: str, **more: bool) -> Work:
    release = {"release": "trixie"} if f"{role}_to" in host.values else {}
    yield Call({**release, "accept": host.values[f"{role}_accept"], **host.values.pick(kernel=kernel), **more})


def _limits(host: Host) -> dict[str, Any]:
    return dict(host.values.pick(accept="pve_upgrade_ceph_accept", patience="pve_upgrade_patience"))


def _maintenance(host: Host, **options: object) -> Call:
    pairs = [list(pair["guests"]) for pair in host.values.get("pve_guest_pairs", ())]
    together = {"pairs": pairs, **host.values.pick(workers="pve_guest_workers")}
    return Call({"reason": "upgrade", "temporary": True, **_limits(host), **together, **options})


def _automatic(host: Host) -> bool:
    return bool(host.values["pve_upgrade_reboot"] == "auto")


def _has_packages(host: Host) -> bool:
    return bool(host.result(_FOUND)["packages"] or host.result(_FOUND)["unfinished"])


def _reasons(host: Host) -> list[str]:
    return list((host.result(_DONE) or host.result(_FOUND))["reboot_required"])


@PHASE.decision
def gateways(host: Host) -> list[str]:
    """Those outside of the cluster."""
    return [name for name in host.values["pve_ceph_rgw"] if name not in host.run.nodes]


@PHASE.step("node_upgrade", reads=True)
def look(host: Host) -> Work:
    """In check mode."""
    return _packages(host, "pve_upgrade", "pve_host_kernel")


@PHASE.step("guest_backup", once=True)
def backups(host: Host) -> Work:
    due = any(_has_packages(host.run.host(name)) for name in host.run.play)
    if due and "pve_upgrade_backup_max_age" in host.values:
        options = host.values.pick(max_age="pve_upgrade_backup_max_age", storage="pve_upgrade_backup_storage")
        yield Call({"running": True, "create": "storage" in options, **options})


@PHASE.step("node_upgrade")
def download(host: Host) -> Work:
    """Not while the guests of an interrupted upgrade wait for their node."""
    interrupted = host.run.variables["groups"].get("__pve_interrupted")
    if host.result(_FOUND)["packages"] and not (interrupted or host.run.check_mode):
        return _packages(host, "pve_upgrade", "pve_host_kernel", download_only=True)
    return ()


@PHASE.step("packages")
def libraries(host: Host) -> Work:
    """A node that was taken over gets them with its first change."""
    if _has_packages(host) or host.result(_FOUND)["reboot_required"]:
        yield Call({"name": list(debian.PYTHON_PACKAGES)})


@PHASE.step("node_maintenance", reads=True)
def obstacles(host: Host) -> Work:
    """In check mode. A node that only lacks its reboot is not emptied if a guest has to stay anyway."""
    if not _has_packages(host) and host.result(_FOUND)["reboot_required"] and _automatic(host):
        yield from drain(host)


@PHASE.decision
def wanted(host: Host) -> bool:
    return _has_packages(host) or host.answer("upgrade.obstacles").get("kept") == []


@PHASE.step("node_maintenance")
def drain(host: Host) -> Work:
    yield _maintenance(host, **host.values.pick(guests="pve_upgrade_guests", quorum="pve_upgrade_quorum"))


@PHASE.step("node_upgrade")
def packages(host: Host) -> Work:
    return look(host)


@PHASE.decision
def reboots(host: Host) -> bool:
    return (
        _automatic(host)
        and host.result(_EMPTIED).get("kept") == []
        and bool(_reasons(host))
        and not host.run.check_mode
    )


@PHASE.step("cluster_gate")
def enter(host: Host) -> Work:
    """The drain has just asked quorum and Ceph, as far as pve_upgrade_quorum wants it."""
    yield gate.call(host, "entered", step="reboot", force=True, timeout=host.values["pve_upgrade_reboot_timeout"])


@PHASE.step("ansible.builtin.reboot")
def reboot(host: Host) -> Work:
    yield Call(gate.reboot(host.values["pve_upgrade_reboot_timeout"]), [Change("reboot", "", (INTERRUPTS,))])


@PHASE.step("cluster_gate")
def leave(host: Host) -> Work:
    yield gate.call(host, "left", **_limits(host))


@PHASE.step("node_maintenance")
def restore(host: Host) -> Work:
    """Also after an interrupted run that has left nothing else to do."""
    yield _maintenance(host, state="absent")


@PHASE.step()
def pending(host: Host) -> Work:
    kept = (host.result(_EMPTIED) or host.answer("upgrade.obstacles")).get("kept")
    if _reasons(host) and (kept or not _automatic(host)):
        why = f" (guests {', '.join(map(str, kept))} kept running)" if kept else ""
        yield Note(f"{host.name} still has to be rebooted: {'; '.join(_reasons(host))}{why}")


@SERVER.step("node_upgrade", reads=True)
def updates(host: Host) -> Work:
    """In check mode."""
    return _packages(host, "pbs_server_upgrade", "pbs_server_kernel")


@SERVER.decision
def outdated(host: Host) -> bool:
    return _has_packages(host) or bool(host.result(_FOUND)["reboot_required"])


@SERVER.step("node_upgrade")
def install(host: Host) -> Work:
    return updates(host)


@SERVER.step("ansible.builtin.reboot")
def restart(host: Host) -> Work:
    if _reasons(host) and _automatic(host):
        options = {"reboot_timeout": 900, "test_command": "proxmox-backup-manager versions"}
        yield Call(options, [Change("reboot", "", (INTERRUPTS,))])
    elif _reasons(host):
        yield Note(f"{host.name}: pve_upgrade_reboot: reboot this server yourself: {'; '.join(_reasons(host))}")

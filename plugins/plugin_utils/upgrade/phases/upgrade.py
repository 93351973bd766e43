# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""playbooks/upgrade.yml: one node while its guests run elsewhere, and the backup servers."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, Literal

from ....module_utils.apt.options import PackageOptions
from ....module_utils.backups.options import BackupOptions
from ....module_utils.core.effects import INTERRUPTS, Change
from ....module_utils.core.findings import Finding, listed
from ....module_utils.core.grouping import some
from ....module_utils.definitions.changes import refuse
from ....module_utils.drain.options import MaintenanceOptions
from ....module_utils.upgrade.options import KernelOptions, UpgradeOptions
from ...apt import debian
from ...hooks.phases import hooks
from ...inventory.raw import plain
from ...inventory.values import arguments
from ...steps import gate
from ...steps.context import Data, Host
from ...steps.model import Call, Note, Phase, Problem, Work
from ...storage import losing_names
from .. import request, saved_plan

PHASE = Phase("upgrade", run_by="playbooks/upgrade.yml")
SERVER = Phase("server_upgrade", hosts="servers", run_by="playbooks/upgrade.yml")
_FOUND, _EMPTIED, _DONE = "__pve_upgrade_found", "__pve_upgrade_emptied", "__pve_upgrade_done"
# The variables of site.yml and plan.yml, and their counterparts
_OF_SITE = {"pve_plan_approved": saved_plan.VARIABLE, "pve_plan_file": "pve_upgrade_plan_file"}
_VARIABLES = {
    saved_plan.NODE: ("pve_upgrade", "pve_host_kernel"),
    saved_plan.SERVER: ("pbs_server_upgrade", "pbs_server_kernel"),
}


def role_of(host: Host) -> str:
    if host.name in host.run.nodes:
        return saved_plan.NODE
    if host.name in host.run.variables["groups"].get("__pve_gateways", ()):
        return saved_plan.GATEWAY
    return saved_plan.SERVER if host.name in host.run.servers else saved_plan.NODE


def found(host: Host) -> Data:
    """Return what the host has to install. Empty if it has not been asked, or has not answered."""
    for result in (host.result(_FOUND), host.answer("upgrade.others")):
        if "packages" in result:
            return result
    return {}


def read_approved(host: Host) -> saved_plan.SavedPlan | None:
    """The artifact comes first: it is what the approver saw, also if the preview was limited by a file."""
    refuse(list(_find_variables_of_site(host)))
    if saved_plan.ARTIFACT in host.run.variables:
        text = str(plain(host.run.variables[saved_plan.ARTIFACT])).removeprefix(saved_plan.ARTIFACT_PREFIX)
        return saved_plan.SavedPlan.from_text(text, saved_plan.ARTIFACT)
    if (path := _find_path(host, saved_plan.VARIABLE)) is not None:
        return saved_plan.SavedPlan.from_file(path, saved_plan.VARIABLE)
    return None


def _find_path(host: Host, variable: str) -> str | None:
    """A variable of the nodes' group also binds the other hosts. An empty extra variable does not pass for no approval."""
    if request.is_extra(variable, host.run.loader):
        return str(host.values.get(variable, ""))
    for source in (host, *map(host.run.host, host.run.nodes[:1])):
        if path := source.values.get(variable):
            return str(path)
    return None


def _find_variables_of_site(host: Host) -> Iterator[Finding]:
    """Whoever sets one expects an approval or a saved plan, which the upgrade would go without."""
    for variable, counterpart in _OF_SITE.items():
        if variable in host.values:
            yield Finding(
                variable, "only valid for site.yml and plan.yml", f"For an upgrade, use {counterpart}", host.name
            )


@PHASE.step(reads=True)
def variables(host: Host) -> Work:
    """For all hosts, before the cluster is locked."""
    for name in dict.fromkeys((*host.run.nodes, *host.run.servers)):
        for finding in _find_variables_of_site(host if name == host.name else host.run.host(name)):
            yield Problem(f"{finding}.")


def _options(host: Host, role: str) -> Any:
    if role == saved_plan.GATEWAY:
        return arguments(UpgradeOptions, only=["radosgw"])
    prefix, kernel = _VARIABLES[role]
    is_switch = f"{prefix}_to" in host.values
    options = host.values.fill(
        prefix, UpgradeOptions, release="trixie" if is_switch else None, kernel=host.values.get(kernel)
    )
    # it only applies to an approved plan, and not to the versions that the search has found
    options.pop("unlisted", None)
    return options


def _search(host: Host, role: str) -> Work:
    """For the latest versions, or for the approved ones."""
    options = _options(host, role)
    if approved := read_approved(host):
        versions: list[Any] = [entry.as_dict() for entry in approved.for_host(host.name, role).versions]
        options |= arguments(UpgradeOptions, versions=versions, unlisted=host.values["pve_upgrade_unlisted"])
        if host.name not in approved.hosts[role]:
            yield Note(
                f"{host.name} is not in the approved plan, and gets the versions of {listed(approved.hosts[role])}"
            )
    yield Call(options)


def _fixed(host: Host, role: str, more: Data | None = None) -> Work:
    """For the versions that the search has found."""
    options = _options(host, role)
    options |= arguments(UpgradeOptions, versions=found(host)["versions"])
    options |= more or {}
    yield Call(options)


def _kernel_options(host: Host, role: str) -> dict[str, Any] | None:
    """Return None unless old kernels are to be removed."""
    if not host.values["pve_upgrade_remove_kernels"] or role == saved_plan.GATEWAY:
        return None
    approved = read_approved(host)
    only = list(approved.for_host(host.name, role).kernels) if approved else None
    return dict(arguments(KernelOptions, only=only))


def _downloads_early(host: Host) -> bool:
    """Not while the guests of an interrupted upgrade wait for their node."""
    interrupted = host.run.variables["groups"].get("__pve_interrupted")
    return bool(found(host).get("packages")) and not (interrupted or host.run.check_mode)


def would_reboot(host: Host) -> bool:
    """A node is not rebooted under a guest that has to keep running."""
    is_kept = host.answer("upgrade.drain_forecast").get("kept")
    return bool(found(host).get("reboot_required")) and _automatic(host) and not is_kept


def describe_reboot(host: Host) -> Change:
    """Return the reboot with its reasons, for the plan and for the run."""
    result = host.result(_DONE) or found(host)
    coming = [f"{package['name']} {package['to']}" for package in result["packages"]]
    reasons = [f"{reason} will be installed" if reason in coming else reason for reason in result["reboot_required"]]
    if kernel := result.get("running_kernel"):
        reasons.append(f"kernel {kernel} is running")
    return Change("reboot", "", (INTERRUPTS,), options=tuple(reasons))


def _limits(host: Host) -> dict[str, Any]:
    return dict(host.values.pick(accept="pve_upgrade_ceph_accept", patience="pve_upgrade_patience"))


def _maintenance(host: Host, state: Literal["present", "absent"] = "present") -> Call:
    options = host.values.fill(
        "pve_",
        MaintenanceOptions,
        state=state,
        reason="upgrade",
        temporary=True,
        accept=host.values["pve_upgrade_ceph_accept"],
        pairs=[list(pair["guests"]) for pair in host.values.get("pve_guest_pairs", ())],
        workers=host.values.get("pve_guest_workers"),
    )
    return Call(options)


def _automatic(host: Host) -> bool:
    return bool(host.values["pve_upgrade_reboot"] == "auto")


def has_packages(host: Host) -> bool:
    return bool(found(host)["packages"] or found(host)["unfinished"])


def refuse_reboot(host: Host) -> list[Problem]:
    obstacle = (host.result(_DONE) or found(host)).get("reboot_obstacle")
    return [Problem(f"{host.name} is not rebooted: {obstacle}.")] if obstacle and _automatic(host) else []


def _reasons(host: Host) -> list[str]:
    return list((host.result(_DONE) or found(host))["reboot_required"])


@PHASE.decision
def gateways(host: Host) -> list[str]:
    """Those outside of the cluster. A backup server gets all its updates anyway."""
    return [name for name in host.values["pve_ceph_rgw"] if name not in (*host.run.nodes, *host.run.servers)]


@PHASE.step("node_upgrade", reads=True)
def look(host: Host) -> Work:
    """In check mode."""
    return _search(host, saved_plan.NODE)


@PHASE.step("node_upgrade")
def finish(host: Host) -> Work:
    if found(host)["unfinished"]:
        yield from _fixed(host, saved_plan.NODE, arguments(UpgradeOptions, finish_only=True))


def _names_at_risk(host: Host) -> list[str]:
    if not any(one["name"] == losing_names.PACKAGE and not one["from"] for one in found(host).get("packages", ())):
        return []
    return losing_names.in_inventory(host.values.get)


@PHASE.step("node_facts", reads=True)
def disks(host: Host) -> Work:
    if _names_at_risk(host):
        yield Call({"gather": ["disks"]})


@PHASE.step(reads=True)
def disk_names(host: Host) -> Work:
    present = host.answer("upgrade.disks").get("facts", {}).get("disks", ())
    for problem in losing_names.problems(_names_at_risk(host), present):
        yield Note(f"{host.name}: {problem}. {losing_names.HINT}.")


@PHASE.step("node_upgrade", reads=True)
def others(host: Host) -> Work:
    """In check mode, on backup servers and object gateways."""
    if role_of(host) != saved_plan.NODE:
        yield from _search(host, role_of(host))


@PHASE.step("old_kernels", reads=True)
def kernel_forecast(host: Host) -> Work:
    options = _kernel_options(host, role_of(host)) if found(host) else None
    if options is not None:
        yield Call(options | arguments(KernelOptions, versions=found(host)["versions"], rebooted=would_reboot(host)))


@PHASE.step("guest_backup", once=True)
def backups(host: Host) -> Work:
    due = any(found(node) and has_packages(node) for node in map(host.run.host, host.run.play))
    if due and "pve_upgrade_backup_max_age" in host.values:
        max_age, storage = host.values["pve_upgrade_backup_max_age"], host.values.get("pve_upgrade_backup_storage")
        yield Call(
            host.values.fill(
                "pve_upgrade", BackupOptions, running=True, max_age=max_age, storage=storage, create=storage is not None
            )
        )


@PHASE.step("node_upgrade")
def download(host: Host) -> Work:
    if role_of(host) == saved_plan.NODE and _downloads_early(host):
        yield from _fixed(host, saved_plan.NODE, arguments(UpgradeOptions, download_only=True))


@PHASE.step("node_upgrade")
def download_others(host: Host) -> Work:
    """On backup servers and object gateways."""
    if role_of(host) != saved_plan.NODE and _downloads_early(host):
        yield from _fixed(host, role_of(host), arguments(UpgradeOptions, download_only=True))


@PHASE.decision
def follows_hook(host: Host) -> bool:
    """In check mode, a hook has changed nothing."""
    return bool(hooks.listed(host, "before", ["upgrade_node"])) and not host.run.check_mode


@PHASE.decision
def looks_again(host: Host) -> bool:
    """After a hook, which may have changed holds, pins or repositories."""
    return read_approved(host) is None


@PHASE.step("node_upgrade", reads=True)
def latest(host: Host) -> Work:
    """In check mode. It tells what the node would get after its hooks if it was not bound by an approved plan."""
    if read_approved(host):
        yield Call(_options(host, saved_plan.NODE))


@PHASE.step(reads=True)
def unapproved(host: Host) -> Work:
    answer = host.answer("upgrade.latest")
    planned = {package["name"]: package["to"] for package in found(host)["packages"]}
    updates = [
        f"{one['name']} {one['to']}" for one in answer.get("packages", ()) if planned.get(one["name"]) != one["to"]
    ]
    if updates:
        warning = f"{host.name}: after its hooks, the node has updates that this run does not install: {some(updates)}."
        yield Call(returns={"warnings": [f"{warning} To install them, run upgrade.yml without an approved plan."]})


@PHASE.step("node_upgrade")
def confirm(host: Host) -> Work:
    """Before the drain, because hours may have passed. It only needs the mirror if the packages are not on the node yet."""
    gave_way = host.answer("upgrade.download").get("cached") is False
    if found(host)["packages"] and not (gave_way or host.run.check_mode):
        yield from _fixed(host, saved_plan.NODE, arguments(UpgradeOptions, download_only=True))


@PHASE.step("packages")
def libraries(host: Host) -> Work:
    """A node that was taken over gets them with its first change."""
    if has_packages(host) or host.result(_FOUND)["reboot_required"]:
        yield Call(arguments(PackageOptions, name=list(debian.PYTHON_PACKAGES)))


@PHASE.step("node_maintenance", reads=True)
def drain_forecast(host: Host) -> Work:
    """On all nodes at once, so that a preview names every guest that is in the way."""
    if host.run.check_mode and found(host) and (has_packages(host) or would_reboot(host)):
        yield _maintenance(host)


@PHASE.step("node_maintenance", reads=True)
def obstacles(host: Host) -> Work:
    """In check mode. A node that only lacks its reboot is not emptied if a guest has to stay anyway."""
    if not has_packages(host) and host.result(_FOUND)["reboot_required"] and _automatic(host):
        yield _maintenance(host)


@PHASE.decision
def wanted(host: Host) -> bool:
    return has_packages(host) or host.answer("upgrade.obstacles").get("kept") == []


@PHASE.step("node_maintenance")
def drain(host: Host) -> Work:
    if refusals := refuse_reboot(host):
        yield from refusals
    else:
        yield _maintenance(host)


@PHASE.step("node_upgrade")
def packages(host: Host) -> Work:
    return _fixed(host, saved_plan.NODE)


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
    yield gate.call(host, state="entered", step="reboot", force=True, timeout=host.values["pve_upgrade_reboot_timeout"])


@PHASE.step("ansible.builtin.reboot")
def reboot(host: Host) -> Work:
    yield Call(gate.reboot(host.values["pve_upgrade_reboot_timeout"]), [describe_reboot(host)])


@PHASE.step("cluster_gate")
def leave(host: Host) -> Work:
    yield gate.call(host, state="left", **_limits(host))


@PHASE.step("node_maintenance")
def restore(host: Host) -> Work:
    """Also after an interrupted run that has left nothing else to do."""
    yield _maintenance(host, state="absent")


@PHASE.step("old_kernels")
def kernels(host: Host) -> Work:
    """After the reboot, which has shown that the new kernel works. Check mode has the forecast instead."""
    options = _kernel_options(host, role_of(host))
    if options is not None and not (host.run.check_mode and host.answer("upgrade.kernel_forecast")):
        yield Call(options)


@PHASE.step("node_upgrade")
def gateway(host: Host) -> Work:
    if not found(host):
        yield from _search(host, saved_plan.GATEWAY)
    elif has_packages(host):
        yield from _fixed(host, saved_plan.GATEWAY)


@PHASE.step()
def pending(host: Host) -> Work:
    kept = (host.result(_EMPTIED) or host.answer("upgrade.obstacles")).get("kept")
    if _reasons(host) and (kept or not _automatic(host)):
        why = f" (guests {', '.join(map(str, kept))} kept running)" if kept else ""
        yield Note(f"{host.name} still has to be rebooted: {'; '.join(_reasons(host))}{why}")


@SERVER.step("node_upgrade", reads=True)
def updates(host: Host) -> Work:
    """In check mode, unless the server has answered before the nodes were upgraded."""
    if "packages" not in host.answer("upgrade.others"):
        yield from _search(host, saved_plan.SERVER)


@SERVER.decision
def outdated(host: Host) -> bool:
    return has_packages(host) or bool(found(host)["reboot_required"])


@SERVER.step("node_upgrade")
def install(host: Host) -> Work:
    return _fixed(host, saved_plan.SERVER)


@SERVER.step("ansible.builtin.reboot")
def restart(host: Host) -> Work:
    if refusals := refuse_reboot(host):
        yield from refusals
    elif _reasons(host) and _automatic(host):
        options = {"reboot_timeout": 900, "test_command": "proxmox-backup-manager versions"}
        yield Call(options, [describe_reboot(host)])
    elif _reasons(host):
        yield Note(f"{host.name}: pve_upgrade_reboot: reboot this server yourself: {'; '.join(_reasons(host))}")

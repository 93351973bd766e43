# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Proxmox Backup Server: its installation, the places for its datastores, and what its API configures."""

from __future__ import annotations

import re
from collections.abc import Sequence

from ....module_utils.apt.options import PackageOptions
from ....module_utils.core.effects import Change
from ....module_utils.host.options import SubscriptionOptions
from ....module_utils.interfaces import networking
from ....module_utils.pbs.options import DatastoreDiskOptions
from ....module_utils.storage.datasets.options import DatasetOptions
from ...alerts.phases import alerts
from ...apt import debian
from ...apt.debian import PBS
from ...backups import sync_copies
from ...backups.phases import backup_conflicts
from ...guests.phases import inner_servers
from ...hooks.phases import hooks
from ...host.phases import base
from ...inventory.values import arguments
from ...resources.phases import resources
from ...steps import mismatches, removals
from ...steps.context import READ, Data, Host, node_of
from ...steps.model import Call, Phase, Problem, Unknown, Work
from . import server_certificate, server_settings

_PACKAGE = "proxmox-backup-server"
_ZFS_MODULE = "zfs-dkms"
_SERVICES = ("proxmox-backup", "proxmox-backup-proxy")
# They would let backups be added or removed, or remove the remote of an interrupted pull
_AFTER_RECOVERY = ("pbs_acl", "pbs_prune_job", "pbs_remote", "pbs_sync_job")


def _wanted(host: Host, default: Sequence[str] = ()) -> list[str]:
    values = host.values
    nfs = any((one.get("fstype") or "nfs") == "nfs" for one in values["pbs_server_mounts"])
    xfs = any(one.get("filesystem") == "xfs" for one in values["pbs_server_disks"])
    tools = [*(["nfs-common"] if nfs else []), *(["xfsprogs"] if xfs else []), *server_settings.tools(host)]
    return [_PACKAGE, *debian.PYTHON_PACKAGES, *tools, *values.get("pbs_server_packages", default)]


def _list_pools(host: Host) -> list[str]:
    return [one["name"] for one in host.values["pbs_server_disks"] if one.get("filesystem") == "zfs"]


def _questions(host: Host) -> Data:
    paths = [one["path"] for one in host.values["pbs_server_mounts"]]
    packages = _wanted(host)
    asked = {"packages": packages, "services": [*_SERVICES, networking.UNIT]}
    return asked | ({"mounts": paths} if paths else {})


def _kernel(host: Host) -> list[str]:
    return debian.pinned_kernel(host, host.values.get("pbs_server_kernel"))


PHASE = Phase("backup_server", hosts="servers", asks=_questions)


def _unfinished(host: Host) -> bool:
    return not PBS.is_installed(host.node)


def _recovering(host: Host) -> bool:
    return bool(host.run.variables.get("__pve_recovering"))


def recovers(host: Host, store: str) -> bool:
    """Whether a recovery of this server includes a datastore."""
    return store in (host.values.get("pbs_server_recover_datastores") or [store])


@PHASE.decision
def ahead(host: Host) -> bool:
    """Whether the installation starts in the background, while the nodes are installed."""
    if hooks.listed(host, "before", [PHASE.name]):
        return False
    seen = host.seen
    return bool(
        seen and not seen["packages"][_PACKAGE] and host.name not in host.run.nodes and host.run.reaches(PHASE.name)
    )


@PHASE.decision
def due(host: Host) -> bool:
    """Whether any step of the role may have work."""
    return not host.run.settled("backup_server.site", "target_tests.server")


@PHASE.step("node_base", part_of="server_guest.create")
def site(host: Host) -> Work:
    """Its guest did not exist in the phase base, and a recovery has no such phase."""
    if (_recovering(host) or host.name in inner_servers.awaited(host.run)) and (given := base.options(host)):
        yield Call(given)


@PHASE.step("node_info", reads=True)
def read(host: Host) -> Work:
    if not host.run.current or ahead(host):
        yield Call({"gather": ["host", "cluster", "packages", "services"], **_questions(host)})


@PHASE.step()
def check(host: Host) -> Work:
    if host.node["unfinished"].get("recovery") and not _recovering(host):
        yield Problem(
            f"{host.name}: an unfinished recovery holds jobs on this server, and this run would start them."
            " Run backup_server_recovery.yml again."
        )
    yield from PBS.problems(host, cluster_name="", installed=not _unfinished(host))
    if _unfinished(host) and _list_pools(host) and _will_lack_zfs(host):
        yield Problem(
            f"{host.name}: pbs_server_disks[{_list_pools(host)[0]}].filesystem: Debian's kernel {host.node['kernel']['running']}"
            " has no ZFS. Set pbs_server_kernel to a version of Proxmox's kernel and pbs_server_reboot: true, or use xfs."
        )


def _will_lack_zfs(host: Host) -> bool:
    if not host.node["kernel"].get("lacks_zfs") or _ZFS_MODULE in _wanted(host):
        return False
    gets_kernel = host.values.get("pbs_server_kernel") and (_kernel(host) or host.node["kernel"]["installed_proxmox"])
    return not (gets_kernel and host.values["pbs_server_reboot"])


@PHASE.step("node_settings")
def name(host: Host) -> Work:
    """Unlike a node, a backup server works with a name that resolves to nothing but the loopback address."""
    node = host.node
    unresolved = all(one.startswith(("127.", "fe80:")) or one == "::1" for one in node["resolves_to"])
    usable = unresolved or PBS.value(host, "address") in node["resolves_to"]
    kept = usable and not _unfinished(host) and node["hostname"] == PBS.value(host, "name")
    return () if kept else PBS.naming(host)


@PHASE.decision
def key_first(host: Host) -> bool:
    """The enterprise repository requires a subscription."""
    enterprise = PBS.repository(host) == "enterprise"
    return enterprise and "pbs_server_subscription_key" in host.values and not _unfinished(host)


@PHASE.step("packages")
def libraries(host: Host) -> Work:
    if key_first(host) and (names := debian.missing(host, debian.PYTHON_PACKAGES)):
        yield Call(arguments(PackageOptions, name=names, subscribed=False), [Change("install", one) for one in names])


@PHASE.step("pbs_node_options", leaf=True)
def early_proxy(host: Host) -> Work:
    if key_first(host) and (url := (host.values.get("pbs_server_options") or {}).get("http_proxy")):
        yield Call({"config": {"http_proxy": url}})


@PHASE.step("pbs_subscription", leaf=True)
def early_subscription(host: Host) -> Work:
    if key_first(host):
        yield Call(host.values.fill("pbs_server", SubscriptionOptions, key=host.values["pbs_server_subscription_key"]))


@PHASE.step("packages")
def interrupted(host: Host) -> Work:
    for call in debian.finishing(host, "backup_server"):
        # this run has started it
        yield Call({}, ()) if ahead(host) else call


@PHASE.step("apt_repositories", leaf=True)
def repositories(host: Host) -> Work:
    if found := PBS.sources(host, installed=bool(host.node["packages"][_PACKAGE] or host.node["proxmox"]["installed"])):
        yield Call(found)


@PHASE.step("packages")
def packages(host: Host) -> Work:
    if not _unfinished(host):
        yield from debian.repairing_networking(host)
        early = debian.PYTHON_PACKAGES if key_first(host) else ()
        names = [one for one in debian.missing(host, _wanted(host)) if one not in early]
        yield from debian.installing([*names, *_kernel(host)], host.answer("backup_server.repositories"))


@PHASE.step("packages", founds=True)
def install(host: Host) -> Work:
    if _unfinished(host):
        # for new servers only: existing ones may use another time service
        names = list(dict.fromkeys([*_wanted(host, ["chrony"]), *_kernel(host)]))
        # nodes have their own upgrade procedure
        upgrade = host.values["pbs_server_upgrade"] and not host.node["proxmox"]["installed"]
        # the upgrade may bring Proxmox's shim, which does not start Debian's kernel
        signed = debian.signed_boot(host) if upgrade else []
        names += [*signed, "proxmox-default-kernel"] if signed else []
        options = arguments(
            PackageOptions,
            name=names,
            upgrade=upgrade,
            record="backup_server",
            background=host.run.background,
            networking=True,
            bootable=bool(signed),
        )
        yield Call(options, [Change("install", "Proxmox Backup Server", new={"packages": names})])


@PHASE.step("apt_repositories", part_of="backup_server.install", checkable=False)
def added_repositories(host: Host) -> Work:
    """The package adds the enterprise repository."""
    if _unfinished(host) and (found := PBS.sources(host, installed=True)):
        yield Call(found, ())


@PHASE.step("pbs_info", reads=True, checkable=False)
def port(host: Host) -> Work:
    if _unfinished(host) or debian.stopped(host, _SERVICES):
        yield Call({"wait": 120, "api_timeout": 10})


@PHASE.step("ansible.builtin.systemd_service")
def services(host: Host) -> Work:
    """The next step waits for them, and shows the journal of one that fails."""
    for one in debian.stopped(host, _SERVICES):
        yield Call({"name": one, "state": "started", "no_block": True}, [Change("start", one)])
    yield from debian.enabling(host, () if _unfinished(host) else _SERVICES)


@PHASE.step("pbs_disk")
def disks(host: Host) -> Work:
    if config := host.values["pbs_server_disks"]:
        yield Call(
            host.values.fill("pbs_server", DatastoreDiskOptions, config=config, on_mismatch=mismatches.choose(host))
        )


@PHASE.step("node_datasets")
def datasets(host: Host) -> Work:
    """In check mode, the step for the disks has neither created nor taken over its pools."""
    if config := host.values["pbs_server_datasets"]:
        pools = _list_pools(host) if host.run.check_mode else []
        yield Call(host.values.fill("pbs_server", DatasetOptions, config=config, new_pools=pools))


def _entry(mount: Data) -> list[str]:
    return [mount["src"], mount.get("fstype") or "nfs", mount.get("opts") or "defaults,_netdev"]


@PHASE.step("ansible.builtin.lineinfile", part_of="backup_server.mounts")
def fstab(host: Host) -> Work:
    found = host.node.get("mounts", {})
    for one in host.values["pbs_server_mounts"]:
        if one["path"] in found and found[one["path"]]["entry"] == _entry(one):
            continue
        source, kind, words = _entry(one)
        line = f"{source} {one['path']} {kind} {words} 0 0"
        pattern = rf"^[^#\s]\S*\s+{re.escape(one['path'])}\s"
        options = {"path": "/etc/fstab", "regexp": pattern, "line": line, "create": True, "mode": "0644"}
        yield Call(options, [Change("change", "/etc/fstab")], item=one["path"])


@PHASE.step("ansible.builtin.systemd_service", part_of="backup_server.mounts", checkable=False)
def reload(host: Host) -> Work:
    if host.answer("backup_server.fstab").get("changed"):
        yield Call({"daemon_reload": True}, ())


@PHASE.step("ansible.builtin.command", reads=True)
def mounted(host: Host) -> Work:
    return (
        Call({"argv": ["mountpoint", "--quiet", one["path"]]}, item=one["path"])
        for one in host.values["pbs_server_mounts"]
    )


@PHASE.step("ansible.builtin.command", checkable=False)
def mounts(host: Host) -> Work:
    """Without the mount, the datastore would fill the root file system."""
    if host.run.planning:
        found = host.node.get("mounts", {})
        wanted = {one["path"]: {"entry": _entry(one), "mounted": True} for one in host.values["pbs_server_mounts"]}
        return (Unknown(f"mount {path}") for path, state in wanted.items() if found.get(path) != state)
    paths = [one["item"] for one in host.answer("backup_server.mounted").get("results", ()) if one["rc"]]
    return (Call({"argv": ["mount", "--mkdir", path]}, [Change("mount", path)]) for path in paths)


def _server(host: Host) -> sync_copies.Server:
    node = node_of(host.result(READ)) or host.seen
    names = [host.name, *map(host.values.get, ("pbs_server_address", "ansible_host")), node.get("fqdn")]
    return sync_copies.Server(host.name, {*filter(None, names), *node.get("addresses", ())}, host.values)


def all_servers(host: Host) -> dict[str, sync_copies.Server]:
    return {name: _server(host.run.host(name)) for name in (host.name, *host.run.servers)}


def _copies(host: Host) -> list[tuple[sync_copies.Copy, str, str]]:
    """A recovery holds the jobs of its datastores."""
    servers = all_servers(host)
    found = sync_copies.at_risk(servers[host.name], servers.values())
    return [one for one in found if not (_recovering(host) and recovers(host, one[0].store))]


@PHASE.step("ansible.builtin.command", reads=True)
def copies(host: Host) -> Work:
    """Whether the source of a sync job is a datastore yet, and whether its target has a finished backup."""
    calls: dict[str, Call] = {}
    for one, source, target in _copies(host):
        search = ["-name", ".chunks", "-prune", "-o", "-name", "index.json.blob", "-print", "-quit"]
        for name, words in (
            (host.name, [f"{source}/.chunks", "-maxdepth", "0"]),
            (one.keeper, [target, *search]),
        ):
            key = f"{name} {words[0]}"
            if name not in host.run.postponed:
                calls[key] = Call({"argv": ["find", "-H", *words], "expand_argument_vars": False}, item=key)
    return calls.values()


@PHASE.step(reads=True)
def vanishing(host: Host) -> Work:
    found = {one["item"] for one in host.answer("backup_server.copies").get("results", ()) if one.get("stdout")}
    for one, source, target in _copies(host):
        # a server that is off may have copies
        kept = one.keeper in host.run.postponed or f"{one.keeper} {target}" in found
        if kept and f"{host.name} {source}/.chunks" not in found:
            yield Problem(
                f"{one.owner}: pbs_server_sync_jobs[{one.job}].remove_vanished: the datastore {one.store} on {host.name}"
                f" would be new and empty, and the job would remove the backups on {one.keeper}. Run"
                f" backup_server_recovery.yml -e pbs_server_recover={host.name}, which copies them back."
            )


def _list_empty_targets(host: Host) -> list[str]:
    """Return the push jobs to servers of this run that have no backups there, and may get their remote login only now.

    Check mode does not look for backups, and leaves these jobs to the real run.
    """
    results = host.answer("backup_server.copies").get("results", ())
    empty = {result["item"] for result in results if not result.get("stdout") and "rc" in result}
    jobs = []
    for copy, _source, target in _copies(host):
        is_unseen = host.run.check_mode or host.run.planning
        if copy.remote and (is_unseen or f"{copy.keeper} {target}" in empty):
            jobs.append(copy.job)
    return jobs


def _add_conflicts(host: Host, config: Data) -> None:
    if config["pbs_prune_job"].get("config"):
        config["pbs_prune_job"].update(backup_conflicts.of_prune_jobs(host))
    if config["pbs_sync_job"].get("config"):
        config["pbs_sync_job"].update(backup_conflicts.of_sync_jobs(host))
        if empty := _list_empty_targets(host):
            config["pbs_sync_job"]["empty_targets"] = empty


@PHASE.step("resources", after=["backup_server.mounts"])
def configuration(host: Host) -> Work:
    config = resources.lists(host, "pbs_server")
    config["pbs_datastore"]["allow_remove"] = host.values["pbs_server_datastores_remove"]
    config["pbs_encryption_key"]["allow_remove"] = host.values["pbs_server_encryption_keys_remove"]
    config["pbs_acme_account"]["allow_remove"] = host.values["pbs_server_acme_accounts_remove"]
    _add_conflicts(host, config)
    server_certificate.add_domains(host, config["pbs_node_options"])
    alerts.make_room(host, config, alerts.OF_SERVER)
    if alerts.routes(host) and "config" in (stores := config["pbs_datastore"]):
        # one that was created before release 4 mails to root by itself
        stores["config"] = [{"notification_mode": "notification-system", **one} for one in stores["config"]]
    if not _recovering(host):
        config = removals.added(host, config)
    later = _AFTER_RECOVERY if _recovering(host) else ()
    yield Call({"config": {module: options for module, options in config.items() if module not in later}})


@PHASE.step("pbs_subscription", leaf=True)
def subscription(host: Host) -> Work:
    if "pbs_server_subscription_key" in host.values and not key_first(host):
        yield Call(host.values.fill("pbs_server", SubscriptionOptions, key=host.values["pbs_server_subscription_key"]))


@PHASE.step("apt_repositories", part_of="backup_server.install", checkable=False)
def subscribed_repositories(host: Host) -> Work:
    return PBS.switch_to_subscription(host)

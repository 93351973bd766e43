# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Initializes Ceph as C(pveceph init) does, and refuses what that would silently ignore or overwrite.

The init call of PVE/API2/Ceph.pm writes C(fsid), authentication and sizes only into a configuration without C([global]), but
the networks always, even if running monitors use others. It creates the key of client.admin only where the file is missing,
and the link /etc/ceph/ceph.conf on the node where it runs.
"""

from __future__ import annotations

import contextlib
import ipaddress
import os
import stat
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from ..api.client import Client, local_session
from ..core.effects import Change, Declared
from ..core.errors import InputError, NotInstalled, ProxmoxError
from ..machine.machine import Machine, require_root
from . import conf, connection

if TYPE_CHECKING:
    from ..definitions.running_module import RunningModule

ADMIN_KEYRING = "/etc/pve/priv/ceph.client.admin.keyring"
FOLDER = "/etc/pve/ceph"
DEFAULTS = {"size": 3, "min_size": 2}
ARGUMENTS: dict[str, Any] = {
    "network": {"type": "str"},
    "cluster_network": {"type": "str"},
    "size": {"type": "int"},
    "min_size": {"type": "int"},
    "disable_cephx": {"type": "bool"},
}


@dataclass(frozen=True)
class Configuration:
    """C(admin): whether the key file exists, None without a key in it. C(link): target of /etc/ceph/ceph.conf, if any."""

    sections: Mapping[str, Mapping[str, str]]
    folder: bool
    admin: bool | None
    link: str | None

    @property
    def common(self) -> Mapping[str, str]:
        return self.sections.get("global", {})

    @property
    def initialized(self) -> bool:
        return "fsid" in self.common

    @property
    def has_monitors(self) -> bool:
        return bool(self.common.get("mon_host"))

    def view(self) -> dict[str, Any] | None:
        if not self.initialized:
            return None
        return {
            "fsid": self.common["fsid"],
            "network": ", ".join(conf.networks(self.common.get("public_network"))) or None,
            "cluster_network": ", ".join(conf.networks(self.common.get("cluster_network"))) or None,
            "size": int(self.common.get("osd_pool_default_size", DEFAULTS["size"])),
            "min_size": int(self.common.get("osd_pool_default_min_size", DEFAULTS["min_size"])),
            "cephx": self.common.get("auth_client_required", "cephx") != "none",
            "linked": self.link == conf.PATH,
        }


def read(machine: Machine) -> Configuration:
    machine.require_pmxcfs()
    key = machine.lstat(ADMIN_KEYRING)
    found = machine.lstat(conf.LINK)
    link = None
    if found is not None:
        link = os.readlink(machine.path(conf.LINK)) if stat.S_ISLNK(found.st_mode) else "a regular file"
    sections = conf.parse(machine.read(ADMIN_KEYRING) or "")
    whole = "key" in sections.get("client.admin", {})
    return Configuration(
        sections=conf.parse(machine.read(conf.PATH) or ""),
        folder=machine.lstat(FOLDER) is not None,
        admin=(whole or None) if key is not None else False,
        link=link,
    )


def check(params: Mapping[str, Any], now: Configuration) -> None:
    """Raises for what cannot be changed."""
    if now.link not in (None, conf.PATH):
        raise ProxmoxError(
            f"{conf.LINK}: expected no file or a link to {conf.PATH}, found {now.link}.",
            hint="It belongs to a Ceph cluster that Proxmox does not manage. Move it away if it is no longer needed.",
        )
    if params["cluster_network"] and not params["network"]:
        raise InputError("cluster_network: only valid with network.")
    if not now.initialized:
        return
    view = now.view() or {}
    wanted_cephx = not params["disable_cephx"]
    if params["disable_cephx"] is not None and view["cephx"] != wanted_cephx:
        raise _fixed("disable_cephx", params["disable_cephx"], not view["cephx"])
    if now.has_monitors:
        for option, key in (("network", "public_network"), ("cluster_network", "cluster_network")):
            if params[option] and not _same(params[option], now.common.get(key)):
                raise _fixed(option, params[option], now.common.get(key) or "none")


def other_sizes(params: Mapping[str, Any], now: Configuration) -> dict[str, int]:
    """Return the defaults for new pools that an existing configuration lacks. Proxmox only writes them into a new one."""
    view = now.view()
    return {name: params[name] for name in DEFAULTS if view and params[name] not in (None, view[name])}


def _write_sizes(machine: Machine, sizes: Mapping[str, int]) -> None:
    lines = {f"osd_pool_default_{name}": str(size) for name, size in sizes.items()}
    conf.edit(machine.root, lambda sections: sections["global"].update(lines))


def _fixed(option: str, wanted: Any, found: Any) -> ProxmoxError:
    return ProxmoxError(
        f"{option}: expected {wanted}, found {found} in {conf.PATH}, which a running cluster uses.",
        hint="Nothing was changed. Ceph's manual describes how to change a running cluster step by step.",
    )


def _same(wanted: str, found: str | None) -> bool:
    return set(conf.networks(wanted)) == set(conf.networks(found))


def missing(params: Mapping[str, Any], now: Configuration) -> list[str]:
    """Names of the files and options that are still to be written."""
    found = [] if now.initialized else [conf.PATH]
    if now.initialized:
        pairs = (("network", "public_network"), ("cluster_network", "cluster_network"))
        found += [name for name, key in pairs if params[name] and not _same(params[name], now.common.get(key))]
    cephx = now.common.get("auth_client_required", "none" if params["disable_cephx"] else "cephx") != "none"
    found += [ADMIN_KEYRING] if cephx and now.admin is not True else []
    found += [] if now.folder else [FOLDER]
    found += [] if now.link else [conf.LINK]
    return found


def initialize(params: Mapping[str, Any], now: Configuration, machine: Machine, client: Client) -> Configuration:
    """Calls init, again after an interruption. Raises if something is still missing afterwards."""
    if now.admin is None:
        if now.has_monitors:
            raise ProxmoxError(
                f"{ADMIN_KEYRING}: there is no key of client.admin in it, although Ceph has monitors.",
                hint="Restore it on the node of a monitor: 'ceph -n mon. -k /var/lib/ceph/mon/ceph-NODE/keyring auth get"
                " client.admin'.",
            )
        machine.path(ADMIN_KEYRING).unlink(missing_ok=True)
    form = {
        "cluster-network": params["cluster_network"],
        **{name: params[name] for name in ("network", "size", "min_size")},
    }
    if now.has_monitors:
        # the networks are right, and init without options does not touch them
        form = {}
    if params["disable_cephx"] or (now.initialized and now.common.get("auth_client_required") == "none"):
        form["disable_cephx"] = True
    client.post(f"/nodes/{machine.hostname}/ceph/init", **form)
    after = read(machine)
    if rest := missing(params, after):
        raise ProxmoxError(f"Ceph is not completely initialized: {', '.join(rest)} missing or different after init.")
    return after


def predicted(params: Mapping[str, Any], now: Configuration) -> dict[str, Any]:
    """The view after init."""
    old = now.view() or {"fsid": None, **DEFAULTS, "cephx": True, "network": None, "cluster_network": None}
    given = {name: params[name] for name in ("network", "cluster_network") if params[name]}
    if "network" in given:
        given.setdefault("cluster_network", given["network"])
    sizes = {} if now.initialized else {name: params[name] for name in DEFAULTS if params[name] is not None}
    cephx = old["cephx"] if now.initialized else not params["disable_cephx"]
    new = {name: ", ".join(conf.networks(value)) for name, value in given.items()} if not now.has_monitors else {}
    return {**old, **sizes, **new, "cephx": cephx, "linked": True}


def local() -> Client:
    return Client(local_session(), local=True)


def converge(module: RunningModule, connect: Callable[[], Client] = local) -> dict[str, Any]:
    """The module C(ceph_init)."""
    require_root()
    params, machine = module.params, Machine()
    _check_options(params)
    if not connection.installed(machine.root):
        if not module.check_mode:
            raise NotInstalled(f"{machine.hostname}: Ceph is not installed.", hint="Install it with the role pve_ceph.")
        module.warn(f"{machine.hostname}: Ceph is not installed. The plan assumes a new cluster.")
    before = read(machine)
    check(params, before)
    lacking = missing(params, before)
    after = before.view()
    if lacking and module.check_mode:
        after = predicted(params, before)
    elif lacking:
        with contextlib.closing(connect()) as client:
            after = initialize(params, before, machine, client).view()
    if sizes := other_sizes(params, before):
        if not module.check_mode:
            _write_sizes(machine, sizes)
        after = {**(after or {}), **sizes}
        lacking += sizes
    result = {
        "changed": bool(lacking),
        "ceph": after,
        "missing": lacking,
        "diff": {"before": {"ceph": before.view()}, "after": {"ceph": after}},
    }
    if lacking and before.initialized:
        return Declared(result, Change("update", "the configuration of Ceph", options=tuple(lacking)))
    return Declared(result, Change("initialize", "Ceph")) if lacking else result


def _check_options(params: Mapping[str, Any]) -> None:
    for name in ("network", "cluster_network"):
        try:
            ipaddress.ip_network(params[name] or "::/0", strict=False)
        except ValueError as error:
            raise InputError(f"{name}: expected a network such as 10.98.0.0/24, found '{params[name]}'.") from error
    for name in ("size", "min_size"):
        if params[name] is not None and not 1 <= params[name] <= 7:
            raise InputError(f"{name}: expected 1 to 7, found {params[name]}.")

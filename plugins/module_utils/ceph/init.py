# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Initializes Ceph as C(pveceph init) does, and refuses what that would silently ignore or overwrite.

The init call of PVE/API2/Ceph.pm writes C(fsid), authentication and sizes only into a configuration without C([global]), but
the networks always, even if running monitors use others. It creates the key of client.admin only where the file is missing,
and the link /etc/ceph/ceph.conf on the node where it runs.
"""

from __future__ import annotations

import os
import stat
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from ..api.client import Client, local_session
from ..core import variables
from ..core.errors import ProxmoxError
from ..definitions.option import as_arguments
from ..machine.machine import Machine
from . import conf
from .options import POOL_SIZES, InitOptions

ADMIN_KEYRING = "/etc/pve/priv/ceph.client.admin.keyring"
FOLDER = "/etc/pve/ceph"
# What ceph.conf calls each option
_NETWORK_KEYS = {"network": "public_network", "cluster_network": "cluster_network"}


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
            "size": int(self.common.get("osd_pool_default_size", POOL_SIZES["size"])),
            "min_size": int(self.common.get("osd_pool_default_min_size", POOL_SIZES["min_size"])),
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


def check(options: InitOptions, now: Configuration) -> None:
    """Raises for what cannot be changed."""
    if now.link not in (None, conf.PATH):
        raise ProxmoxError(
            f"{conf.LINK}: expected no file or a link to {conf.PATH}, found {now.link}.",
            hint="It belongs to a Ceph cluster that Proxmox does not manage. Move it away if it is no longer needed.",
        )
    if not now.initialized:
        return
    view = now.view() or {}
    wanted_cephx = not options.disable_cephx
    if options.disable_cephx is not None and view["cephx"] != wanted_cephx:
        raise _fixed("disable_cephx", options.disable_cephx, not view["cephx"])
    if now.has_monitors:
        for option, network in _other_networks(options, now).items():
            raise _fixed(option, network, now.common.get(_NETWORK_KEYS[option]) or "none")


def other_sizes(options: InitOptions, now: Configuration) -> dict[str, int]:
    """Return the defaults for new pools that an existing configuration lacks. Proxmox only writes them into a new one."""
    view = now.view()
    return {name: size for name, size in _given_sizes(options).items() if view and size != view[name]}


def write_sizes(machine: Machine, sizes: Mapping[str, int]) -> None:
    lines = {f"osd_pool_default_{name}": str(size) for name, size in sizes.items()}
    conf.edit(machine.root, lambda sections: sections["global"].update(lines))


def _fixed(option: str, wanted: Any, found: Any) -> ProxmoxError:
    return ProxmoxError(
        f"{variables.name(option)}: expected {wanted}, found {found} in {conf.PATH}, which a running cluster uses.",
        hint="Nothing was changed. Ceph's manual describes how to change a running cluster step by step.",
    )


def _given_sizes(options: InitOptions) -> dict[str, int]:
    return {name: size for name, size in as_arguments(options).items() if name in POOL_SIZES}


def _given_networks(options: InitOptions) -> dict[str, str]:
    return {name: network for name, network in as_arguments(options).items() if name in _NETWORK_KEYS and network}


def _other_networks(options: InitOptions, now: Configuration) -> dict[str, str]:
    return {
        name: network
        for name, network in _given_networks(options).items()
        if set(conf.networks(network)) != set(conf.networks(now.common.get(_NETWORK_KEYS[name])))
    }


def missing(options: InitOptions, now: Configuration) -> list[str]:
    """Names of the files and options that are still to be written."""
    found = list(_other_networks(options, now)) if now.initialized else [conf.PATH]
    cephx = now.common.get("auth_client_required", "none" if options.disable_cephx else "cephx") != "none"
    found += [ADMIN_KEYRING] if cephx and now.admin is not True else []
    found += [] if now.folder else [FOLDER]
    found += [] if now.link else [conf.LINK]
    return found


def initialize(options: InitOptions, now: Configuration, machine: Machine, client: Client) -> Configuration:
    """Calls init, again after an interruption. Raises if something is still missing afterwards."""
    if now.admin is None:
        if now.has_monitors:
            raise ProxmoxError(
                f"{ADMIN_KEYRING}: there is no key of client.admin in it, although Ceph has monitors.",
                hint="Restore it on the node of a monitor: 'ceph -n mon. -k /var/lib/ceph/mon/ceph-NODE/keyring auth get"
                " client.admin'.",
            )
        machine.path(ADMIN_KEYRING).unlink(missing_ok=True)
    form = {"cluster-network": options.cluster_network, "network": options.network, **_given_sizes(options)}
    if now.has_monitors:
        # the networks are right, and init without options does not touch them
        form = {}
    if options.disable_cephx or (now.initialized and now.common.get("auth_client_required") == "none"):
        form["disable_cephx"] = True
    client.post(f"/nodes/{machine.hostname}/ceph/init", **form)
    after = read(machine)
    if rest := missing(options, after):
        raise ProxmoxError(f"Ceph is not completely initialized: {', '.join(rest)} missing or different after init.")
    return after


def predicted(options: InitOptions, now: Configuration) -> dict[str, Any]:
    """The view after init."""
    old = now.view() or {"fsid": None, **POOL_SIZES, "cephx": True, "network": None, "cluster_network": None}
    given = _given_networks(options)
    if "network" in given:
        given.setdefault("cluster_network", given["network"])
    sizes = {} if now.initialized else _given_sizes(options)
    cephx = old["cephx"] if now.initialized else not options.disable_cephx
    new = {name: ", ".join(conf.networks(value)) for name, value in given.items()} if not now.has_monitors else {}
    return {**old, **sizes, **new, "cephx": cephx, "linked": True}


def local() -> Client:
    return Client(local_session(), local=True)

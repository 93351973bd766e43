# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A machine's own settings as variables: network, repositories, time, kernel, its place in the cluster.

Each is tried before it is told: what would change the machine that it was read from is left out, with a note.
"""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Mapping, Sequence
from typing import Any

from ..apt import apt_sources
from ..cluster.membership import Membership
from ..cluster.running import resolve
from ..core.errors import ProxmoxError
from ..core.secrecy import url_secrets
from ..definitions.option import as_arguments, read_options
from ..host.host_setting import HostSetting
from ..host.options import HostOptions, map_variables
from ..host.settings import SETTINGS, find_packages
from ..machine.configuration import Configuration, Context
from ..machine.machine import Machine
from ..network.nics import devices
from ..network.node import PENDING, NodeNetwork
from . import confidential
from .interfaces import adoptable
from .resources import Found

# pve-docs, pve-package-repos.adoc: by component, what the role calls the repository, and where it is
REPOSITORIES = {
    "pve-no-subscription": ("no-subscription", "http://download.proxmox.com/debian/pve"),
    "pve-enterprise": ("enterprise", "https://enterprise.proxmox.com/debian/pve"),
    "pve-test": ("test", "http://download.proxmox.com/debian/pve"),
    "pvetest": ("test", "http://download.proxmox.com/debian/pve"),
}
BACKUP_REPOSITORIES = {
    "pbs-no-subscription": ("no-subscription", "http://download.proxmox.com/debian/pbs"),
    "pbs-enterprise": ("enterprise", "https://enterprise.proxmox.com/debian/pbs"),
    "pbs-test": ("test", "http://download.proxmox.com/debian/pbs"),
    "pbstest": ("test", "http://download.proxmox.com/debian/pbs"),
}
CEPH_REPOSITORIES = {
    "no-subscription": "http://download.proxmox.com/debian/ceph-",
    "enterprise": "https://enterprise.proxmox.com/debian/ceph-",
    "test": "http://download.proxmox.com/debian/ceph-",
}
Entry = tuple[str, str, frozenset[str]]
MICROCODE = {"GenuineIntel": "intel-microcode", "AuthenticAMD": "amd64-microcode"}
_NOT_BY_HAND = re.compile(r"baremetal-proxmox|^(pve|qemu-server|30-ceph-osd|intel-microcode|amd64-microcode)\b")


def network(node: NodeNetwork, found: Found, variable: str = "pve_network_interfaces") -> None:
    text, links = node.interfaces(), devices(node.machine)
    physical = [link.name for link in links.values() if link.physical]
    config, notes = adoptable(text, physical, list(links), node.sourced())
    if node.machine.lstat(PENDING):
        notes.append(f"the changes in {PENDING} have not been applied, so they are left out")
    found.notes += [f"{variable}: {note}" for note in notes]
    found.add(variable, config)


def settings(machine: Machine, found: Found, role: str = "pve_host") -> None:
    """The variables of a role for what the module node_settings knows."""
    variables = map_variables(role)
    for setting in SETTINGS:
        gathered = as_arguments(setting.gather(machine))
        values = {name: value for name, value in gathered.items() if name in variables and value not in ("", [], {})}
        obstacle = _find_obstacle(machine, setting, values)
        for name, value in values.items():
            if obstacle:
                found.notes.append(f"{variables[name]}: {value} {obstacle}, so it is left out")
            else:
                found.add(variables[name], value)
        for name, (patterns, start) in setting.by_hand.items():
            if name in variables and (files := _files_with(machine, patterns, start)):
                found.notes.append(
                    f"{variables[name]}: the role has its own file, so {', '.join(files)} is not gathered"
                )


def _find_obstacle(machine: Machine, setting: HostSetting, values: Mapping[str, Any]) -> str:
    """Return why these values would not leave the machine as it is."""
    try:
        parts = list(setting.plan(read_options(HostOptions, values), Context(machine, check=True)))
        result = Configuration(machine, parts).result(check=True)
    except ProxmoxError as error:
        return f"would be refused ({error})"
    differs = result["changed"] or result["not_in_force"] or any(part.pending for part in parts)
    return "is not in force, or its file was edited by hand" if differs else ""


def leave_out_removed(machine: Machine, found: Found, role: str = "pve_host") -> None:
    """The files of a setting outlast its package, which the role would install again."""
    given = {name.removeprefix(f"{role}_"): value for name, value in found.variables.items()}
    required = find_packages(given)
    installed = machine.packages(list(required.values()))
    for name, package in required.items():
        if not installed[package]:
            del found.variables[f"{role}_{name}"]
            found.notes.append(f"{role}_{name}: {package} is not installed, so it is left out")


def _files_with(machine: Machine, patterns: Sequence[str], start: str) -> list[str]:
    return [
        f"/{path.relative_to(machine.root)}"
        for pattern in patterns
        for path in sorted(machine.path("/etc").glob(pattern))
        if path.is_file() and not path.is_symlink() and not _NOT_BY_HAND.search(path.name)
        if any(re.match(start, line.strip()) for line in path.read_text(errors="replace").splitlines())
    ]


def repositories(machine: Machine, about: Mapping[str, Any], found: Found) -> None:
    """Where packages come from, if the role would leave apt's files as they are. C(about): what Machine.host tells."""
    release = about["debian"]["release"]
    sources = apt_sources.Sources(str(machine.path("/etc/apt")))
    entries = _entries(sources)
    ceph = [entry for entry in entries if "/debian/ceph-" in entry[0]]
    packages = machine.packages(["ceph-base", *MICROCODE.values()])
    strange = [entry for entry in ceph if entry[0].startswith("https://enterprise.") and not packages["ceph-base"]]
    name = _repository("pve_host", REPOSITORIES, entries, strange, release, found)
    if packages["ceph-base"] and (name is None or not ceph):
        found.add("pve_ceph_repository", "manual")
    if name is None:
        return
    package = MICROCODE.get(str(about["cpu"]["vendor"]))
    if package and not about["cpu"]["virtual"] and not about["container"]:
        apt_sources.add_components(sources, release, ["non-free-firmware"])
        if packages[package] is None or sources.changed():
            found.variables["pve_host_microcode"] = False
    _ceph_repository(ceph, name, release, found)


def backup_repository(machine: Machine, about: Mapping[str, Any], found: Found) -> None:
    """The same for a backup server."""
    entries = _entries(apt_sources.Sources(str(machine.path("/etc/apt"))))
    _repository("pbs_server", BACKUP_REPOSITORIES, entries, [], about["debian"]["release"], found)


def _entries(sources: apt_sources.Sources) -> list[Entry]:
    return [entry for _path, _index, some in sources.entries() for entry in some]


def _repository(
    role: str,
    known: Mapping[str, tuple[str, str]],
    entries: Sequence[Entry],
    strange: Sequence[Entry],
    release: str | None,
    found: Found,
) -> str | None:
    """What the role calls the one repository that there is; None if it has to leave apt alone."""
    own = [entry for entry in entries if set(entry[2]) & set(known)]
    fits = len(own) == 1 and len(own[0][2]) == 1 and own[0][1] == release
    name, url = known[next(iter(own[0][2]))] if fits else ("none", "")
    # the role would replace it with the name that this release has for it
    if name == "test" and next(iter(own[0][2])).endswith("-test") == (release == "bookworm"):
        name = "none"
    if name == "none" or (strange and name != "enterprise"):
        seen = "; ".join(f"{uri} {suite} {' '.join(sorted(parts))}" for uri, suite, parts in [*own, *strange]) or "none"
        seen = url_secrets.mask_text(seen)
        found.notes.append(f"{role}_repository: expected one of Proxmox's, found {seen}; apt's files are left alone")
        found.add(f"{role}_repository", "none")
        return None
    if confidential.find_options({"url": own[0][0]}):
        found.notes.append(f"{role}_repository_url: {confidential.REASON}; apt's files are left alone")
        found.add(f"{role}_repository", "none")
        return None
    # the role's default
    if name != "no-subscription":
        found.add(f"{role}_repository", name)
    if own[0][0] != url:
        found.add(f"{role}_repository_url", own[0][0])
    return name


def _ceph_repository(entries: Sequence[Entry], host: str, release: str | None, found: Found) -> None:
    if not entries:
        return
    uri, suite, components = entries[0]
    name = next(iter(components), "")
    line = re.search(r"/debian/ceph-([a-z]+)$", uri)
    if len(entries) > 1 or len(components) > 1 or name not in CEPH_REPOSITORIES or suite != release or line is None:
        found.notes.append("pve_ceph_repository: expected one repository of Ceph, found others; they are left alone")
        found.add("pve_ceph_repository", "manual")
        return
    found.add("pve_ceph_release", line[1])
    if confidential.find_options({"url": uri}):
        found.notes.append(f"pve_ceph_repository_url: {confidential.REASON}; apt's files are left alone")
        found.add("pve_ceph_repository", "manual")
        return
    if name != host:
        found.add("pve_ceph_repository", name)
    if uri != CEPH_REPOSITORIES[name] + line[1]:
        found.add("pve_ceph_repository_url", uri)


def membership(local: Membership, found: Found) -> None:
    """Links and votes of this machine; the cluster's name."""
    conf = local.known_conf
    if conf is None:
        return
    found.add("pve_cluster_name", conf.name)
    own = conf.nodes.get(local.hostname)
    if own is None:
        found.notes.append(f"pve_cluster_links: corosync.conf has no node {local.hostname}")
        return
    # of all nodes, because either all of them list their links or none does
    addresses = {one: resolve(one, conf.ip_version) for node in conf.nodes.values() for one in node.links.values()}
    if unknown := [name for name, address in addresses.items() if not _reachable(address)]:
        found.notes.append(f"pve_cluster_links: no usable address for {', '.join(unknown)}. The links stay as they are")
    elif any(node.links.keys() != own.links.keys() for node in conf.nodes.values()):
        found.notes.append("pve_cluster_links: the nodes have different links, which stay as they are")
    else:
        links = []
        for number, name in sorted(own.links.items()):
            priority = conf.priorities.get(number, 0)
            links.append({"number": number, "address": addresses[name], **({"priority": priority} if priority else {})})
        found.add("pve_cluster_links", links)
    if own.votes < 1:
        found.notes.append("pve_cluster_votes: expected 1 or more, so this node stays without a vote")
    elif own.votes != 1:
        found.add("pve_cluster_votes", own.votes)
    if conf.qdevice:
        found.add("pve_cluster_qdevice_address", resolve(conf.qdevice, conf.ip_version))
        found.notes.append(
            f"pve_cluster_qdevice: takes the inventory name of {conf.qdevice}. The QDevice stays as it is"
        )


def _reachable(address: str) -> bool:
    try:
        return not ipaddress.ip_address(address).is_loopback
    except ValueError:
        return False


def certificate(machine: Machine, found: Found) -> None:
    """PVE/CertHelpers.pm: what pveproxy shows instead of the cluster's."""
    if machine.lstat("/etc/pve/local/pveproxy-ssl.pem"):
        found.notes.append("pve_certificate_pem: the node has a certificate for its interface; it stays as it is")


def who(about: Mapping[str, Any], found: Found) -> dict[str, Any]:
    """What the inventory may have to say of the name: {hostname, domain, resolves_to}."""
    name, _dot, domain = str(about["fqdn"]).partition(".")
    resolved = [one for one in about["resolves_to"] if not one.startswith("fe80:")]
    outdated = [one for one in resolved if one not in about["addresses"] and _reachable(one)]
    if outdated:
        problem = f"{about['hostname']} resolves to {', '.join(outdated)}, which this host does not have"
        found.notes.append(f"the host name {problem}. Check /etc/hosts")
    return {
        "hostname": about["hostname"],
        "domain": domain if name == about["hostname"] else "",
        "resolves_to": sorted(resolved, key=outdated.__contains__),
    }

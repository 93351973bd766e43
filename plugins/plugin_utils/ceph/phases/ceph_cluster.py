# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the phases of Ceph have in common: its members, who administers it, and its repository."""

from __future__ import annotations

from ....module_utils.apt.repository_options import Repository, RepositoryOptions
from ....module_utils.machine.answer import NodeInfo
from ...apt import debian
from ...common.awx import in_stable_order
from ...inventory.values import arguments
from ...steps.context import Data, Host, cached
from ...steps.model import Call, Work
from ..layout import KINDS, Daemons, Layout, Networks, Source
from ..members import Members
from ..plan import CephPlan, plan_ceph
from ..release import Choice, choose

# What `pveceph install` installs (PVE/CLI/pveceph.pm)
PACKAGES = ("ceph", "ceph-common", "ceph-fuse", "ceph-mds", "ceph-volume", "gdisk", "nvme-cli")


def satellites(host: Host) -> list[str]:
    """Machines outside of the cluster that have, or had, an object gateway."""
    values = host.values
    names = dict.fromkeys([*values["pve_ceph_rgw"], *values["pve_ceph_rgw_remove"]])
    return [] if host.run.limited else [name for name in names if name not in values["pve_ceph_members"]]


def _members(host: Host) -> list[str]:
    return in_stable_order(host.values["pve_ceph_members"], host.run.variables)


def _seen(host: Host) -> dict[str, NodeInfo]:
    return {name: host.run.host(name).seen for name in _members(host)}


@cached
def nodes(host: Host) -> dict[str, NodeInfo]:
    """By inventory name. Empty for members that did not answer. Ahead of the phase, only the comparison has read them."""
    members = [host.run.host(name) for name in _members(host)]
    if host.run.background:
        return _seen(host)
    outside = [] if host.run.planning else [host.run.host(name) for name in satellites(host)]
    return {one.name: one.node for one in members} | {one.name: one.node for one in outside if one.node}


def _layout(host: Host) -> Layout:
    values, known = host.values, nodes(host)
    present = [host.run.host(name) for name in host.run.play if name in known]
    return Layout(
        daemons=Daemons(**values.pick(**{kind: f"pve_ceph_{kind}" for kind in KINDS})),
        networks=Networks.choose(
            values.get("pve_ceph_network"), values.get("pve_ceph_cluster_network"), values.get("pve_networks", {})
        ),
        source=Source(values.get("pve_ceph_release"), component(host), values.get("pve_ceph_repository_url")),
        leaving=Daemons(**{kind: values[f"pve_ceph_{kind}_remove"] for kind in KINDS}),
        osds={one.name: one.values["pve_ceph_osds"] for one in present},
        leaving_osds={one.name: one.values["pve_ceph_osds_remove"] for one in present},
    )


@cached
def state(host: Host) -> Members:
    known = nodes(host)
    return Members(known, {name: node.get("ceph", {}) for name, node in known.items()})


@cached
def plan(host: Host) -> CephPlan:
    return plan_ceph(state(host), _layout(host), [*host.run.play, *satellites(host)], early=host.run.check_mode)


def release(host: Host, *, ahead: bool = False) -> Choice:
    known = _seen(host) if ahead else nodes(host)
    return choose(known, host.values.get("pve_ceph_release"), host.values.get("pve_ceph_repository_url"))


def component(host: Host, satellite: str = "") -> str:
    """Unless the inventory chooses a repository, Ceph follows the node. A satellite has no subscription."""
    if chosen := host.values.get("pve_ceph_repository"):
        return str(chosen)
    if "pve_host_repository" not in host.values and (satellite or "pve_ceph_repository_url" in host.values):
        return "no-subscription"
    if debian.PVE.follows_key(host) and not host.node.get("enterprise"):
        # this run may have installed the node, and set its key since
        return "enterprise"
    of_node = debian.PVE.repository(host)
    return "manual" if of_node == "none" else of_node


def url(host: Host, name: str, satellite: str = "") -> str:
    official = debian.official_url(component(host, satellite), f"ceph-{name}")
    return str(host.values.assuming(pve_ceph_release=name).get("pve_ceph_repository_url", official))


def repository(host: Host, name: str, satellite: str = "") -> Work:
    """For the release C(name). On a node, the phase host has installed the keyring."""
    chosen = component(host, satellite)
    if name and chosen != "manual":
        suite = nodes(host)[satellite or host.name]["debian"]["release"] or ""
        keyring = debian.PVE.keyring(host, suite, download=bool(satellite))
        keyring |= {} if satellite else host.values.pick(signed_by="pve_ceph_keyring")
        source = arguments(
            Repository, name="ceph", uri=url(host, name, satellite), suite=suite, components=[chosen], **keyring
        )
        yield Call(arguments(RepositoryOptions, config=[source], disable=["/debian/ceph-"]), on=satellite)


def described(host: Host) -> bool:
    """Without monitors, the inventory describes no Ceph cluster."""
    return bool(host.values["pve_ceph_mons"])


def administered(host: Host, options: Data) -> Work:
    """A call for the whole cluster."""
    if first := plan(host).first:
        yield Call(options, on=first)

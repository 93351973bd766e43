# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""playbooks/ceph_upgrade.yml: Ceph from one release to another."""

from __future__ import annotations

from typing import get_args

from ....module_utils.apt import ceph_releases
from ....module_utils.ceph.upgrade.options import CephUpgradeOptions, Stage
from ...inventory.values import arguments
from ...steps import gate
from ...steps.context import Data, Host
from ...steps.model import Call, Phase, Problem, Work
from . import ceph_cluster
from .ceph_cluster import nodes

PHASE = Phase("ceph_upgrade", run_by="playbooks/ceph_upgrade.yml")
_CHECKED, _REASON = "__pve_ceph_upgrade", "Ceph upgrade"


def _answering(host: Host) -> list[str]:
    return [name for name in host.run.play if nodes(host)[name]["ceph"]["answers"]]


def _options(host: Host, step: Stage, repository_url: str | None = None) -> Data:
    options: Data = arguments(
        CephUpgradeOptions,
        release=host.values.get("pve_ceph_release", ""),
        step=step,
        hosts={node["hostname"]: name for name, node in nodes(host).items()},
        repository_url=repository_url,
        accept=host.values["pve_ceph_health_accept"],
        timeout=host.values["pve_ceph_health_timeout"],
    )
    return options


@PHASE.decision
def leads(host: Host) -> bool:
    return [host.name] == _answering(host)[:1]


@PHASE.decision
def wanted(host: Host) -> bool:
    return any(host.run.host(name).result(_CHECKED)["due"] for name in host.run.play)


@PHASE.decision
def turns(host: Host) -> list[Data]:
    return list(host.run.host(_answering(host)[0]).answer("ceph_upgrade.stage")["turns"])


@PHASE.decision
def gateways(host: Host) -> list[str]:
    return [name for name in ceph_cluster.satellites(host) if name in host.values["pve_ceph_rgw"]]


@PHASE.step()
def check(host: Host) -> Work:
    values = host.values
    absent = [name for name in values["pve_ceph_members"] if name not in host.run.play]
    absent += [name for name in values["pve_ceph_rgw"] if name not in nodes(host)]
    if not values.get("pve_ceph_release"):
        yield Problem("pve_ceph_release: required. Set it to the release that Ceph is upgraded to.")
    elif absent:
        yield Problem(
            f"{', '.join(absent)}: unreachable, not joined, or outside --limit."
            " A Ceph upgrade needs all nodes and object gateways."
        )
    elif not _answering(host):
        yield Problem("No node has a running Ceph cluster to upgrade.")


@PHASE.step("ceph_upgrade", reads=True)
def survey(host: Host) -> Work:
    manual = ceph_cluster.component(host) == "manual"
    url = None if manual else ceph_cluster.url(host, host.values["pve_ceph_release"])
    yield Call(_options(host, "check", url))


@PHASE.step("apt_repositories")
def repository(host: Host) -> Work:
    return ceph_cluster.repository(host, host.values["pve_ceph_release"])


@PHASE.step("apt_repositories")
def gateway_repository(host: Host) -> Work:
    for name in gateways(host):
        yield from ceph_cluster.repository(host, host.values["pve_ceph_release"], name)


@PHASE.step("ceph_upgrade")
def stage(host: Host) -> Work:
    return (Call(_options(host, step), item=step) for step in get_args(Stage) if step != "check")


@PHASE.step("cluster_gate")
def lock(host: Host) -> Work:
    yield gate.call(host, state="locked", reason=_REASON)


def _requires_manager(host: Host) -> bool:
    """On the way to Umbrella, the managers may be gone from the restart of the monitors until their own."""
    dropping = ceph_releases.NUMBERS[host.values["pve_ceph_release"]] >= ceph_releases.NUMBERS["umbrella"]
    early = host.result("__pve_turn").get("step") in ("mon", "mgr")
    return not (dropping and early)


@PHASE.step("cluster_gate")
def enter(host: Host) -> Work:
    accepted = host.result(_CHECKED)["accept"]
    yield gate.call(host, state="entered", step="restart", accept=accepted, require_manager=_requires_manager(host))


@PHASE.step("cluster_gate")
def leave(host: Host) -> Work:
    accepted = host.result(_CHECKED)["accept"]
    yield gate.call(host, state="left", accept=accepted, require_manager=_requires_manager(host))


@PHASE.step("cluster_gate")
def unlock(host: Host) -> Work:
    yield gate.call(host, state="unlocked", reason=_REASON)

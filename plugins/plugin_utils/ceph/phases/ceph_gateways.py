# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The object gateways of Ceph, on nodes or on other machines, with their users and buckets."""

from __future__ import annotations

from ....module_utils.ceph.options import GatewayOptions
from ...inventory.values import arguments
from ...steps import removals
from ...steps.context import Host
from ...steps.model import Call, Phase, Problem, Unknown, Work
from . import ceph_cluster
from .ceph_cluster import administered, described, nodes, plan, satellites

PHASE = Phase("gateways", tags=["ceph"], title="ceph", applies=described)
_STATE = "__pve_ceph_gateway"


def _outside(host: Host) -> list[str]:
    return [name for name in plan(host).gateways if name in satellites(host)]


@PHASE.decision
def wanted(host: Host) -> bool:
    return bool(host.values["pve_ceph_rgw"])


@PHASE.step("ansible.builtin.command", part_of="gateways.gateway", checkable=False)
def key(host: Host) -> Work:
    """It can only read and write the pools of object gateways."""
    rights = ["mon", "allow rw", "mgr", "allow rw", "osd", "allow rwx tag rgw *=*"]
    for name, daemon in plan(host).gateways.items():
        yield Call({"argv": ["ceph", "auth", "get-or-create-key", f"client.rgw.{daemon}", *rights]}, (), item=name)


@PHASE.step("apt_repositories", part_of="gateways.gateway")
def repository(host: Host) -> Work:
    for name in _outside(host):
        yield from ceph_cluster.repository(host, ceph_cluster.release(host).name, name)


@PHASE.step("ansible.builtin.command", reads=True)
def monitors(host: Host) -> Work:
    if not (host.run.variables.get("ansible_check_mode") and plan(host).new):
        yield from (Call({"argv": ["ceph-conf", "--lookup", "mon_host"]}, item=name) for name in _outside(host))


def _printed(host: Host, step: str) -> str | None:
    return None if host.run.planning else host.answer(step).get("stdout") or None


def _owners(host: Host) -> list[str]:
    """The gateways so far that have the shared address."""
    last = host.result(_STATE)
    return [*last.get("owners", ()), *([last["gateway"]] if last.get("shared") else [])]


@PHASE.step("ceph_rgw", once=True, delegates=True)
def gateway(host: Host) -> Work:
    ceph_key, monitors = _printed(host, "gateways.key"), _printed(host, "gateways.monitors")
    yield from (Unknown(f"the object gateway on {name}") for name in satellites(host))
    for number, (name, daemon) in enumerate(plan(host).gateways.items()):
        options = host.values.fill("pve_ceph", GatewayOptions, name=daemon, ceph_key=ceph_key, monitors=monitors)
        yield Call(options, on=name, returns={"gateway": name, "owners": _owners(host) if number else []})


@PHASE.step(reads=True)
def shared(host: Host) -> Work:
    if len(owners := _owners(host)) > 1:
        yield Problem(
            f"{host.values.get('pve_ceph_rgw_address')} is on {' and '.join(owners)} at the same time."
            " Allow VRRP (IP protocol 112) between them in their firewalls."
        )


@PHASE.step("resources", once=True, delegates=True, anywhere=True, leaf=True, after=["gateways.gateway"])
def buckets(host: Host) -> Work:
    if wanted(host):
        config = {f"ceph_rgw_{kind}": host.values.pick(config=f"pve_ceph_rgw_{kind}s") for kind in ("user", "bucket")}
        yield from administered(host, {"config": removals.added(host, config)})


@PHASE.step("ceph_rgw", once=True, delegates=True, after=["gateways.gateway"])
def removal(host: Host) -> Work:
    return (Call(arguments(GatewayOptions, state="absent"), on=name) for name in plan(host).remove.rgw)


@PHASE.step("ansible.builtin.command", part_of="gateways.removal", checkable=False)
def key_removal(host: Host) -> Work:
    for name in plan(host).remove.rgw:
        yield Call({"argv": ["ceph", "auth", "rm", f"client.rgw.{nodes(host)[name]['hostname']}"]}, ())

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The external vote of a cluster with an even number of nodes."""

from __future__ import annotations

import base64
from contextlib import suppress
from pathlib import Path

from ....module_utils.apt.options import PackageOptions
from ....module_utils.cluster.options import LoginOptions, QdeviceOptions
from ....module_utils.core.effects import Change
from ...inventory.values import arguments
from ...steps import members, selection
from ...steps.context import Data, Host
from ...steps.model import Call, Note, Phase, Work
from . import cluster

PHASE = Phase("qdevice")
# Part of the comparison
QNETD = Phase("qnetd", compared=False)


@PHASE.decision
def server(host: Host) -> str:
    name = str(host.values.get("pve_cluster_qdevice", ""))
    return "" if name in host.run.postponed else name


def needed(host: Host) -> bool:
    return bool(server(host)) and len(host.values["pve_cluster_members"]) % 2 == 0


def _key(answer: Data) -> list[str]:
    """Type, key and comment. One line, whatever the host has answered."""
    return base64.b64decode(answer.get("content", "")).decode().strip().partition("\n")[0].split()


@PHASE.step("cluster_qdevice", reads=True)
def survey(host: Host) -> Work:
    """In check mode."""
    if needed(host):
        yield from (Call(one.arguments) for one in vote(host) if isinstance(one, Call))


@PHASE.decision
def sets_up(host: Host) -> bool:
    return bool(host.answer("qdevice.survey").get("differs"))


@PHASE.step("packages", part_of="qdevice.vote")
def client_package(_host: Host) -> Work:
    yield Call(arguments(PackageOptions, name=["corosync-qdevice"]), ())


@PHASE.step("packages", part_of="qdevice.vote")
def server_package(_host: Host) -> Work:
    yield Call(arguments(PackageOptions, name=["corosync-qnetd"]), ())


@PHASE.step("ansible.builtin.slurp", reads=True, checkable=False)
def node_key(_host: Host) -> Work:
    """Before the cluster exists, there is none."""
    yield Call({"src": "/root/.ssh/id_rsa.pub"})


@PHASE.step("qnetd_login", part_of="qdevice.vote", checkable=False)
def login(host: Host) -> Work:
    """'pvecm qdevice setup' logs in there."""
    yield Call(arguments(LoginOptions, grant=" ".join(_key(host.answer("qdevice.node_key")))), ())


@PHASE.step("ansible.builtin.slurp", reads=True, checkable=False)
def server_key(_host: Host) -> Work:
    yield Call({"src": "/etc/ssh/ssh_host_ed25519_key.pub"})


@PHASE.step("ansible.builtin.known_hosts", part_of="qdevice.vote", checkable=False)
def trust(host: Host) -> Work:
    address = host.values["pve_cluster_qdevice_address"]
    key = _key(host.answer("qdevice.server_key"))[:2]
    yield Call({"path": "/root/.ssh/known_hosts", "name": address, "key": " ".join([address, *key])}, ())


def _has_unregistered_node(host: Host) -> bool:
    """Such as one that has got a new boot disk."""
    for name in host.run.nodes:
        device = host.run.host(name).node.get("cluster", {}).get("qdevice")
        if device and device["state"] == "NR":
            return True
    return False


@PHASE.step("cluster_qdevice", once=True, leaf=True)
def vote(host: Host) -> Work:
    # Proxmox VE only changes it while all nodes are online
    if not server(host) or set(members.list_absent(host)) & set(host.run.nodes):
        return
    planning, address = host.run.planning, host.values["pve_cluster_qdevice_address"]
    found = host.node["cluster"]["qdevice"] if planning else None
    if needed(host):
        # a join removes it first
        votes_here = found and found["state"].startswith("A,V") and found["address"] == address
        if not votes_here or cluster.joiners(host) or _has_unregistered_node(host):
            yield Call(
                arguments(QdeviceOptions, address=address), [Change("set up", "the QDevice", new={"address": address})]
            )
    elif not planning or (found and not cluster.joiners(host)):
        yield Call(
            arguments(QdeviceOptions, state="absent"),
            [Change("remove", "the QDevice", summary="the cluster loses its vote")],
        )


def _list_controller_keys(host: Host) -> set[str]:
    """Return the data of the keys with which Ansible may log in to the QNetd host. A node may be the controller."""
    files = list(Path.home().glob(".ssh/*.pub"))
    for name in ("ansible_ssh_private_key_file", "ansible_private_key_file"):
        if private := host.run.host(server(host)).values.read(name).value:
            files.append(Path(f"{private}.pub").expanduser())
    words: set[str] = set()
    for file in files:
        with suppress(OSError):
            words.update(file.read_text(errors="replace").split()[1:2])
    return words


def _revocation(host: Host) -> Data:
    keys: set[str] = set()
    for name in host.run.nodes:
        keys.update(members.newest_answer(host, name).get("cluster", {}).get("root_keys", ()))
    own = _list_controller_keys(host)
    options: Data = arguments(LoginOptions, revoke=sorted(key for key in keys if own.isdisjoint(key.split())))
    return options


@QNETD.step("qnetd_login", reads=True)
def keys(host: Host) -> Work:
    """In check mode, for a QNetd host that the comparison does not reach. One node asks for all."""
    nodes = [name for name in host.run.play if name in host.run.nodes]
    if nodes[:1] == [host.name] and server(host) not in ("", *host.run.play) and not selection.active(host):
        yield Call(_revocation(host), on=server(host))


def _surveyed_keys(host: Host) -> Work:
    for node in host.run.nodes:
        for answer in host.run.host(node).answer("qnetd.keys").get("results", ()):
            if "changes" not in answer:
                yield Note(f"{server(host)} cannot be read, so it may still let the nodes log in as root")
            elif changes := [Change("remove", str(one["item"])) for one in answer["changes"]]:
                yield Call(_revocation(host), changes, on=server(host))


@PHASE.decision
def logs_out(host: Host) -> bool:
    """One node does it for all. With run_once, a QNetd host that is off would end the play."""
    candidates = host.run.play or host.run.variables["ansible_play_hosts_all"]
    return bool(server(host)) and host.name == candidates[0]


@PHASE.step("qnetd_login", once=True, delegates=True, leaf=True, after=["qdevice.vote"])
def logout(host: Host) -> Work:
    """Otherwise, root on any node would be root on that host, which often has the backups."""
    if not server(host):
        return
    if host.run.planning and server(host) not in host.run.play:
        yield from _surveyed_keys(host)
    else:
        yield Call(_revocation(host), on=server(host))

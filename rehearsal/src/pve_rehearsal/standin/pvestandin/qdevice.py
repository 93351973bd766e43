"""An external vote for a cluster, set up with corosync's own tools over SSH (PVE/CLI/pvecm.pm)."""

from __future__ import annotations

import shutil
from collections.abc import Iterator

from . import cluster, corosyncconf, paths, pvefiles
from .errors import Failure

_STATE = "/etc/corosync/qdevice"
_OWN = f"{_STATE}/net/nssdb"
_THERE = "/etc/corosync/qnetd/nssdb"
_SSH = ("ssh", "-o", "BatchMode=yes", "-l", "root")
_SCP = ("scp", "-o", "BatchMode=yes")


def _nodes() -> Iterator[tuple[str, ...]]:
    """How to run a command on each node."""
    if not paths.pve("corosync.conf").exists():
        raise Failure(
            "Error: Corosync config '/etc/pve/corosync.conf' does not exist - is this node part of a cluster?"
        )
    nodes = pvefiles.members()["nodelist"]
    for name in sorted(nodes):
        if not nodes[name]["online"]:
            raise Failure(f"All nodes must be online! Node {name} is offline, aborting.")
    for name in sorted(nodes):
        known = f"UserKnownHostsFile={paths.pve(f'nodes/{name}/ssh_known_hosts')}"
        options = ("-o", f"HostKeyAlias={name}", "-o", known, "-o", "GlobalKnownHostsFile=none")
        yield (*_SSH, *options, nodes[name]["ip"], "--")


def setup(address: str, *, force: bool) -> None:
    nodes = list(_nodes())
    if corosyncconf.read()["quorum"].get("device") and not force:
        raise Failure("QDevice already configured!")
    if len(nodes) % 2 and not force:
        raise Failure("Clusters with an odd node count are not officially supported!")
    cluster.run("ssh-copy-id", "-i", "/root/.ssh/id_rsa", f"root@{address}")
    if paths.at(_OWN).is_dir():
        if not force:
            raise Failure("QDevice certificate store already initialised, set force to delete!")
        shutil.rmtree(paths.at(_OWN))
    name = corosyncconf.read()["totem"]["cluster_name"]
    _certificates(address, name, nodes)
    with pvefiles.lock_file("corosync.conf"):
        conf = corosyncconf.read()
        if conf["quorum"].get("device"):
            raise Failure("Qdevice already configured, must be removed before setting up new one!")
        algorithm = "lms" if len(nodes) % 2 else "ffsplit"
        device = {"model": "net", "net": {"tls": "on", "host": address, "algorithm": algorithm}}
        conf["quorum"]["device"] = {**device, **({"votes": "1"} if algorithm == "ffsplit" else {})}
        corosyncconf.write(conf)
    for node in nodes:
        for verb in ("start", "enable"):
            cluster.run(*node, "systemctl", verb, "corosync-qdevice")
    cluster.run("corosync-cfgtool", "-R")


def _certificates(address: str, name: str, nodes: list[tuple[str, ...]]) -> None:
    """The server signs a key of the cluster, which then all nodes have."""
    there, tool = f"root@[{address}]", "corosync-qdevice-net-certutil"
    shared = [str(paths.pve(file)) for file in ("qnetd-cacert.crt", "qdevice-net-node.p12")]
    try:
        cluster.run(*_SSH, address, "corosync-qnetd-certutil", "-i")
    except Failure as error:
        # it serves another cluster already
        cluster.warn(error.message)
    cluster.run(*_SCP, f"{there}:{_THERE}/qnetd-cacert.crt", shared[0])
    for node in nodes:
        cluster.run(*node, tool, "-i", "-c", shared[0])
    cluster.run(tool, "-r", "-n", name)
    cluster.run(*_SCP, f"{_OWN}/qdevice-net-node.crq", f"{there}:/tmp")
    cluster.run(*_SSH, address, "corosync-qnetd-certutil", "-s", "-c", "/tmp/qdevice-net-node.crq", "-n", name)
    cluster.run(*_SCP, f"{there}:{_THERE}/cluster-{name}.crt", _OWN)
    cluster.run(tool, "-M", "-c", f"{_OWN}/cluster-{name}.crt")
    cluster.run(*_SCP, f"{_OWN}/qdevice-net-node.p12", shared[1])
    for node in nodes:
        cluster.run(*node, tool, "-m", "-c", shared[1])
    for file in shared:
        paths.at(file).unlink()


def remove() -> None:
    nodes = list(_nodes())
    with pvefiles.lock_file("corosync.conf"):
        conf = corosyncconf.read()
        if not conf["quorum"].pop("device", None):
            raise Failure("No QDevice configured!")
        corosyncconf.write(conf)
        for node in nodes:
            cluster.run(*node, "rm", "-rf", _STATE)
    for node in nodes:
        for verb in ("stop", "disable"):
            cluster.run(*node, "systemctl", verb, "corosync-qdevice")
    cluster.run("corosync-cfgtool", "-R")
    print("\nRemoved Qdevice.")

"""A cluster of stand-in nodes in one directory: power, quorum, storages, and what Proxmox does while time passes."""

import contextlib
import io
import json
import os
import re
import shutil
from dataclasses import dataclass, field

from pvestandin import configs, dispatch, guest_processes, guests, ha, paths, peers, pvefiles, replicating
from pvestandin.api import replication
from pvestandin.errors import ApiError
from pvestandin.storage import datasets, placeholders

from .clock import CLOCK, START
from .data import Data

NAME = "rack"
# It is outside of the nodes' own network, which Proxmox always lets in
CONTROLLER = "198.51.100.7"
GIB = 2**30
TEMPLATE, IMAGE, SNIPPET = "local:vztmpl/debian.tar.zst", "local:import/debian.qcow2", "local:snippets/user.yml"
ISO = "local:iso/debian.iso"
FOLDERS = {"vztmpl": "template/cache", "iso": "template/iso", "import": "import", "snippets": "snippets"}
FILES = {TEMPLATE: "template/cache/debian.tar.zst", IMAGE: "import/debian.qcow2", SNIPPET: "snippets/user.yml"}
FILES[ISO] = "template/iso/debian.iso"
STORAGES = {
    "local": "dir: local\n\tpath /var/lib/vz\n\tcontent images,rootdir,iso,vztmpl,import,snippets\n",
    "nas": "dir: nas\n\tpath /nas\n\tcontent images,rootdir\n\tshared 1\n",
    "backup": "dir: backup\n\tpath /backup\n\tcontent backup\n\tshared 1\n",
    "tank": "zfspool: tank\n\tpool tank\n\tcontent images,rootdir\n\tsparse 1\n",
    "thin": "lvmthin: thin\n\tvgname pve\n\tthinpool data\n\tcontent images,rootdir\n",
}
SHARED, ON_BOOT_DISK = ("nas", "backup"), ("local", "thin")
# What one node may lack, and the others have, with the share of such clusters
LACKS = {"vmbr1": 0.5, "VLAN 30": 0.3, SNIPPET: 0.25, "tank": 0.15, "thin": 0.25}
# Seconds without quorum until the watchdog resets a node, and until the cluster has forgotten a node's last report
WATCHDOG, FORGOTTEN = 60, 300
_CERTIFICATE = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
_HOLD = "etc/systemd/system/pve-guests.service.d/baremetal-proxmox-shutdown.conf"


def draw_layout(random):
    names = [f"pve{number}" for number in range(1, random.choice([2, 2, 3, 3, 3, 3, 4, 5]) + 1)]
    return {
        "release": random.choice(["8.4", "9.2", "9.2", "9.3"]),
        "nodes": names,
        "qdevice": len(names) % 2 == 0 and random.random() < 0.75,
        "lacks": {what: random.choice(names) for what, share in LACKS.items() if random.random() < share},
        "gibibytes": {name: random.choice([12, 24, 500, 500]) for name in names},
    }


@dataclass
class Node:
    """C(state): on, off, cut (from corosync, not from SSH), new (installed anew, and in no cluster) or removed."""

    name: str
    number: int
    state: str = "on"
    since: int = START
    has_booted: bool = False
    has_update: bool = False
    needs_reboot: bool = False
    has_ssh: bool = True
    has_other_cpu: bool = False
    quorum_lost: int | None = None
    stopped_services: set = field(default_factory=set)

    @property
    def answers(self):
        return self.has_ssh and self.state in ("on", "cut", "new")


@dataclass
class Incidents:
    """What has happened during a run, and may not show in the state after it.

    C(interrupted): guests that ran and were stopped. C(started): the settings with which each guest was last started.
    C(rejected): Proxmox's errors for writes and tasks. C(lost_quorum): a reboot has left the other nodes without it.
    C(expelled): nodes that were online when a run removed them from the cluster.
    C(powered_off): guests that ran when a run turned their node off.
    """

    interrupted: set = field(default_factory=set)
    started: dict = field(default_factory=dict)
    rejected: list = field(default_factory=list)
    lost_quorum: bool = False
    expelled: set = field(default_factory=set)
    powered_off: set = field(default_factory=set)


class World:
    """C(away): until when a storage is inactive. C(filler): the bytes that others have put on it. Both by node and storage."""

    def __init__(self, base, layout):
        self.base, self.layout, self.pve = base, layout, base / "pve"
        self.nodes = {name: Node(name, number) for number, name in enumerate(layout["nodes"], 1)}
        self.away, self.filler, self.expected_votes, self._locks = {}, {}, None, {}
        self.data, self.has_qdevice, self.incidents = Data(self), layout["qdevice"], Incidents()
        # the VMID and the lock of each killed task that no record of the collection covers
        self.stale_locks = set()
        # what obstacles and meddlings do to one run
        self.damaged_backups, self.deaf_guests, self.controller_macs = set(), set(), []
        self.filled_for_run = set()
        self.has_free_memory = self.can_start_guests = True
        # whether the stand-in is at work, and not the collection
        self.is_busy = False
        CLOCK.set(START)
        paths._read_version.cache_clear()
        self._build()
        self.rounds(1)

    # -- files

    def _build(self):
        for folder in ("pve/priv/lock", "pve/standin-volumes", *SHARED):
            (self.base / folder).mkdir(parents=True)
        sections = []
        for name, text in STORAGES.items():
            having = [node for node in self.nodes if self.has(node, name)]
            sections.append(text + (f"\tnodes {','.join(having)}\n" if name in self.layout["lacks"] else ""))
        (self.pve / "storage.cfg").write_text("\n".join(sections))
        (self.pve / "corosync.conf").write_text(self._describe_corosync())
        for node in self.nodes.values():
            for folder in ("lxc", "qemu-server"):
                (self.pve / "nodes" / node.name / folder).mkdir(parents=True)
            (self.pve / "nodes" / node.name / "pve-ssl.pem").write_text(_CERTIFICATE)
            self._install(node)
            self._join(node)
        self.publish()

    def _describe_corosync(self):
        entries = "".join(
            f"  node {{\n    name: {node.name}\n    nodeid: {node.number}\n    quorum_votes: 1\n"
            f"    ring0_addr: {self.address(node.name)}\n  }}\n"
            for node in self.nodes.values()
        )
        device = "  device {\n    model: net\n    net {\n      host: 192.0.2.99\n    }\n    votes: 1\n  }\n"
        quorum = f"quorum {{\n{device * self.has_qdevice}  provider: corosync_votequorum\n}}\n"
        totem = f"totem {{\n  cluster_name: {NAME}\n  config_version: 1\n  interface {{\n    linknumber: 0\n  }}\n}}\n"
        return f"nodelist {{\n{entries}}}\n\n{quorum}\n{totem}"

    def _install(self, node):
        release, root = self.layout["release"], self.base / node.name
        vlans = "2-20" if not self.has(node.name, "VLAN 30") else "2-4094"
        bridges = {"vmbr0": f"\tbridge-vlan-aware yes\n\tbridge-vids {vlans}\n", "vmbr1": ""}
        files = {
            "usr/bin/pveversion": "",
            "usr/share/perl5/PVE/pvecfg.pm": f"sub version {{ return '{release}.1'; }}",
            "usr/share/pve-standin/version.json": json.dumps(
                {"version": f"{release}.1", "release": release, "repoid": "0"}
            ),
            "var/lib/pve-cluster/config.db": "",
            "run/pve-ha-crm.pid": str(os.getpid()),
            "etc/network/interfaces": "".join(
                f"auto {name}\niface {name} inet manual\n\tbridge-ports eth{name[-1]}\n{options}\n"
                for name, options in bridges.items()
                if self.has(node.name, name)
            ),
            **{
                f"var/lib/vz/{path}": placeholders.CONTENT
                for volid, path in FILES.items()
                if self.has(node.name, volid)
            },
        }
        for name, content in files.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_bytes(content if isinstance(content, bytes) else content.encode())
        (root / "tank").mkdir()
        for name in SHARED:
            (root / name).symlink_to(self.base / name)

    def _join(self, node):
        corosync = self.base / node.name / "etc/corosync"
        corosync.mkdir()
        (corosync / "authkey").write_text(NAME)
        shutil.copy(self.pve / "corosync.conf", corosync)
        self._mount(node, self.pve)

    def _mount(self, node, directory):
        link = self.base / node.name / "etc/pve"
        link.unlink(missing_ok=True)
        link.symlink_to(directory)

    def _mount_own(self, node, source):
        """Give a node an /etc/pve of its own. The volumes stay where they are."""
        own = self.base / f"pve-of-{node.name}"
        shutil.rmtree(own, ignore_errors=True)
        if source:
            shutil.copytree(source, own, symlinks=True, ignore=shutil.ignore_patterns("standin-volumes"))
        (own / "nodes" / node.name).mkdir(parents=True, exist_ok=True)
        (own / "standin-volumes").symlink_to(self.pve / "standin-volumes")
        self._mount(node, own)

    def publish(self):
        """Write .members, as each side of the cluster sees it."""
        for side in (self.online, *([name] for name in self.named("cut"))):
            members = {
                name: {"id": self.nodes[name].number, "online": int(name in side), "ip": self.address(name)}
                for name in self.members
            }
            cluster = {"name": NAME, "version": 1, "nodes": len(members), "quorate": int(self._is_quorum(side))}
            directory = self.pve if side == self.online else self.base / f"pve-of-{side[0]}"
            (directory / ".members").write_text(json.dumps({"version": 1, "cluster": cluster, "nodelist": members}))
        peers.forget()

    # -- questions

    def address(self, name):
        return f"192.0.2.{10 + self.nodes[name].number}"

    def has(self, node, what):
        return self.layout["lacks"].get(what) != node

    def named(self, *states):
        return [name for name, node in self.nodes.items() if node.state in states]

    @property
    def online(self):
        return self.named("on")

    @property
    def members(self):
        return self.named("on", "off", "cut", "new")

    def count_votes(self, side):
        """Return the votes of these nodes, and the expected ones. The QDevice never votes for a node that is cut off."""
        device = int(self.has_qdevice)
        if side != self.online:
            return len(side), len(self.members) + device
        votes = len(side) + (device if side else 0)
        return votes, max(votes, self.expected_votes or len(self.members) + device)

    def _is_quorum(self, side):
        votes, expected = self.count_votes(side)
        return 2 * votes > expected

    def has_quorum(self, name):
        return self.nodes[name].state == "on" and self._is_quorum(self.online)

    def is_writable(self, name):
        """Return whether a node can write to its /etc/pve."""
        return self.has_quorum(name) or self.nodes[name].state == "new"

    @property
    def is_whole(self):
        return self.online == self.members and not self.away and not self.filler

    @property
    def is_steady(self):
        """Whether nothing will happen by itself any more."""
        return not self.away and all(
            CLOCK.now - node.since > FORGOTTEN or node.state == "on" for node in self.nodes.values()
        )

    def capacity(self, node, storage):
        return GIB * (self.layout["gibibytes"].get(node, 500) if storage in ("tank", "thin") else 2000)

    def is_away(self, node, storage):
        return (node, storage) in self.away or (None, storage) in self.away

    # -- the stand-in

    @contextlib.contextmanager
    def on(self, name, *, is_busy=True):
        """Run code on a node."""
        before = {key: os.environ.get(key, "") for key in ("PVE_STANDIN_NODE", "PVE_STANDIN_ROOT")}
        os.environ.update(PVE_STANDIN_NODE=name, PVE_STANDIN_ROOT=f"{self.base}/{name}")
        was_busy, self.is_busy = self.is_busy, is_busy
        try:
            yield
        finally:
            os.environ.update(before)
            self.is_busy = was_busy

    def on_member(self):
        """Run code that reads the cluster's files, even if all nodes are off."""
        return self.on([*self.online, *self.named("off"), *self.members][0])

    def call(self, method, path, /, **params):
        """Make somebody else's call, which may fail."""
        if not (self.online and self.has_quorum(self.online[0])):
            return
        with self.on_member():
            peers.forget()
            dispatch.answer(dispatch.Call(method, path, params, "root@pam"))

    # -- power

    def _switch(self, name, state):
        node = self.nodes[name]
        node.state, node.since, node.quorum_lost = state, CLOCK.now, None
        if state == "on":
            self.expected_votes = None
            self._mount(node, self.pve)
        self.publish()

    def _stop_guests(self, name):
        with self.on(name):
            self.incidents.interrupted |= {marker.name for marker in paths.at(guests.RUNNING).glob("*")}
            guest_processes.stop_all()
            shutil.rmtree(self.base / name / guests.RUNNING.lstrip("/"), ignore_errors=True)
            (self.base / name / "run/baremetal-proxmox-shutdown").unlink(missing_ok=True)

    def kill(self, name):
        if self.nodes[name].state in ("on", "cut"):
            self._stop_guests(name)
            self._mount(self.nodes[name], self.pve)
            self._switch(name, "off")

    def shut_down(self, name):
        with self.on(name):
            self.incidents.powered_off |= {marker.name for marker in paths.at(guests.RUNNING).glob("*")}
            ha.stop_lrm(name)
        self.kill(name)

    def cut(self, name):
        if self.nodes[name].state == "on" and len(self.online) > 1:
            self._mount_own(self.nodes[name], self.pve)
            self._switch(name, "cut")

    def bring_back(self, name):
        """Turn a node on, or repair its links."""
        node = self.nodes[name]
        if node.state == "off":
            node.has_booted, node.needs_reboot = True, False
            for service in list(node.stopped_services):
                self.switch_service(name, service, "start")
        if node.state in ("off", "cut"):
            node.has_ssh = True
            self._switch(name, "on")

    def switch_service(self, name, service, verb):
        stopped, pid_file = self.nodes[name].stopped_services, self.base / name / "run/pve-ha-crm.pid"
        stopped.add(service) if verb == "stop" else stopped.discard(service)
        if service == "pve-ha-crm":
            pid_file.write_text("" if verb == "stop" else str(os.getpid()))
        elif verb == "stop":
            ha.stop_lrm(name)

    def replace_boot_disk(self, name):
        node = self.nodes[name]
        if node.state == "off" and self.online:
            shutil.rmtree(self.base / name)
            for storage in ON_BOOT_DISK:
                shutil.rmtree(self.pve / "standin-volumes" / name / storage, ignore_errors=True)
            with self.on(name):
                self._install(node)
                self._mount_own(node, None)
            node.state, node.stopped_services, node.has_ssh = "new", set(), True

    def forget(self, name):
        """Corosync has lost a member."""
        with self.on_member():
            self.expected_votes = None
            self._switch(name, "removed")

    def remove_qdevice(self):
        self.has_qdevice, file = False, self.pve / "corosync.conf"
        file.write_text(re.sub(r"  device \{.*?\n  \}\n", "", file.read_text(), flags=re.DOTALL))
        self.publish()

    def join_new_nodes(self):
        """Play the phases that set a node up, and join it."""
        for name in self.named("new"):
            with self.on(name):
                self._join(self.nodes[name])
                self._switch(name, "on")

    # -- time

    def rounds(self, count, seconds=10):
        """Let time pass. Each node's HA services get a turn in each round."""
        for _round in range(count):
            CLOCK.advance(seconds)
            self.away = {key: until for key, until in self.away.items() if until > CLOCK.now}
            self._expire_locks()
            for name in self.named("on", "cut"):
                with self.on(name), self.data.watching_failovers(), contextlib.redirect_stdout(io.StringIO()):
                    peers.forget()
                    self._take_turn(self.nodes[name])
        peers.forget()

    def _expire_locks(self):
        """pmxcfs gives a lock away after two minutes."""
        self._locks = {lock: self._locks.get(lock, CLOCK.now) for lock in (self.pve / "priv/lock").iterdir()}
        for lock in [lock for lock, since in self._locks.items() if CLOCK.now - since >= 120]:
            with self.on_member():
                lock.rmdir()
            del self._locks[lock]

    def _take_turn(self, node):
        if not self.has_quorum(node.name):
            node.quorum_lost = node.quorum_lost or node.since if node.state == "cut" else node.quorum_lost or CLOCK.now
            if CLOCK.now - node.quorum_lost >= WATCHDOG and ha.lrm_status(node.name).get("state") == "active":
                self._stop_guests(node.name)
                node.has_booted = True
            return
        node.quorum_lost = None
        if node.has_booted:
            node.has_booted = False
            self._start_at_boot(node.name)
        if "pve-ha-lrm" in node.stopped_services:
            return
        if (self.pve / "ha").exists():
            ha.turn(node.name)
        else:
            ha._write_lrm(node.name, "active")

    def _start_at_boot(self, name):
        """pve-guests.service, with the condition that shutdown.yml adds to it."""
        if (self.base / name / _HOLD).exists() and list(self.pve.glob("priv/*shutdown*")):
            return
        managed = {sid.partition(":")[2] for sid in ha.read(ha.RESOURCES).ids}
        for vmid, known in pvefiles.guests().items():
            config = guests.read(name, vmid, known["type"]).current if known["node"] == name else {}
            # PVE/API2/Nodes.pm, startall
            if config.get("lock") == "backup":
                configs.remove_lock(known["type"], name, vmid, "backup")
            if vmid not in managed and config.get("onboot"):
                with contextlib.suppress(ApiError):
                    configs.start(known["type"], name, vmid)

    def come_to_rest(self):
        """Wait until HA has done what it can do for now."""
        seen = None
        for _attempt in range(12):
            places = set(self.pve.glob("nodes/*/*/*.conf"))
            self.rounds(1)
            notes = self.pve / "ha/standin-maintenance"
            now = notes.read_text() if notes.exists() else ""
            # a guest that has moved is started in the next turn of its new node
            if (now == seen or not now) and places == set(self.pve.glob("nodes/*/*/*.conf")):
                return
            seen = now

    def replicate(self):
        """The scheduler runs each replication job that is enabled."""
        if not (self.online and self.has_quorum(self.online[0])):
            return
        with self.on_member():
            replication._follow_failovers()
            replication._remove_marked()
            known = pvefiles.guests()
            for name, job in replication._read().ids.items():
                home = known.get(name.partition("-")[0], {}).get("node")
                if home in self.online and not (int(job.get("disable", 0)) or job.get("remove_job")):
                    with self.on(home):
                        replicating.run(name, job)

    def list_snapshots(self, node):
        """Return the volume, the job and the time of each snapshot of a replication."""
        with self.on_member():
            volumes = datasets.read().snapshots.get(node, {})
        return [(volid, job, mark.partition("-")[0]) for volid in volumes for job, mark in volumes[volid].items()]

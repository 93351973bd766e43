# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Three nodes and a backup server as files, programs, APIs and Ceph's commands. All readers above these are the real ones."""

import json
import os
import re
import time
from pathlib import Path
from types import SimpleNamespace

from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.alerts import sending, watch
from ansible_collections.baremetal.proxmox.plugins.module_utils.api import status
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.client import Client
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.direct import DirectReader
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.product import BACKUP_SERVER
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.connection import Ceph
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.timed_calls import TimedCalls
from ansible_collections.baremetal.proxmox.plugins.module_utils.hardware.devices import Devices
from ansible_collections.baremetal.proxmox.plugins.module_utils.health import server_jobs
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine import commands, machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.restore.journal import Journal
from ansible_collections.baremetal.proxmox.plugins.modules import node_info, pbs_info, usage_info
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.health.phases import verify
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run

from ..plugin_utils.preflight.racks import facts
from ..plugin_utils.test_power_steps import Hostvars

NODES = ("pve1", "pve2", "pve3")
DAY = 86400
CONFIG = {
    "interval": 60,
    "heartbeat": "https://example.org/beat",
    "full_percent": 85,
    "backup_max_age": "8d",
    "ceph_accept": [],
    "ceph_flags": [],
    "reporting_storages": ["nas"],
}


def answer(value):
    if isinstance(value, Exception):
        raise value
    return value() if callable(value) else value


def bond(*members):
    """/proc/net/bonding of an LACP bond. Each member: name, link, aggregator and port state."""
    text = "Bonding Mode: IEEE 802.3ad Dynamic link aggregation\nActive Aggregator Info:\n\tAggregator ID: 1\n"
    for name, link, aggregator, state in (("e1", "up", 1, 61), *members):
        text += f"\nSlave Interface: {name}\nMII Status: {link}\nAggregator ID: {aggregator}\n"
        text += f"details actor lacp pdu:\n    port state: {state}\n"
        text += "details partner lacp pdu:\n    system mac address: 02:00:00:00:00:01\n    oper key: 7\n"
    return text


class Box(machine.Machine):
    """C(files) and C(programs) replace what a healthy machine has."""

    def __init__(self, rack, root, name):
        super().__init__(root, self)
        self.rack, self.hostname, self.calls = rack, name, []
        programs = ["usr/bin/pveversion", "usr/bin/ceph", "usr/bin/ceph-mon"] if name in NODES else []
        for path in (*programs, "dev/sda", "dev/zfs", "usr/sbin/zpool", "usr/sbin/smartctl", "proc/net/bonding/bond0"):
            self.put(path, "")
        self.put("run/corosync.pid", "7")
        self.put("proc/7/comm", "corosync")
        self.put("etc/network/interfaces", "auto bond0\niface bond0 inet manual\n\tbond-slaves e1 e2\n")
        self.path("/var/lib").mkdir(parents=True)

    def put(self, path, text):
        self.path(path).parent.mkdir(parents=True, exist_ok=True)
        self.path(path).write_text(text)

    def heal(self):
        self.stopped, self.programs, self.hanging, self.api = set(), {}, set(), {}
        self.starting, self.disabled = set(), set()
        self.address = self.resolved = f"192.0.2.{self.hostname[3]}"
        self.mount_flags, self.writable, self.lost_peers, self.qdevice = 0, True, set(), "A,V,NMW"
        self.files = {
            "/proc/net/bonding/bond0": bond(("e2", "up", 1, 61)),
            "/proc/meminfo": "MemTotal: 8388608 kB\n",
            "/usr/share/perl5/PVE/pvecfg.pm": "sub version { return '9.2.1'; }",
            "/etc/proxmox-backup/datastore.cfg": "datastore: store1\n\tpath /mnt/store1\n",
        }

    def read_bytes(self, absolute):
        files = {**self.rack.files, **self.files}
        if absolute == "/etc/pve/.members":
            nodes = {name: {"online": name not in self.rack.off, "ip": f"192.0.2.{name[3]}"} for name in NODES}
            return json.dumps({"cluster": {"quorate": self.rack.quorate}, "nodelist": nodes}).encode()
        return answer(files[absolute]).encode() if absolute in files else super().read_bytes(absolute)

    def lstat(self, absolute):
        if absolute == "/etc/pve/local":
            return SimpleNamespace(st_mode=0o120755 if self.rack.quorate and self.writable else 0o120555)
        if absolute in self.rack.files:
            return SimpleNamespace(st_mtime=self.rack.now)
        return super().lstat(absolute)

    def run(self, command, *, timeout=60, secret=None, **given):
        argv = self.argv = command.argv(given)
        self.calls.append(argv[0])
        if argv[0] in self.programs:
            output = answer(self.programs[argv[0]])
        elif secret:
            self.rack.sent.append(json.loads(secret))
            output = ""
        else:
            output = self._output(argv[0], given)
        if argv[0] == "ip" and isinstance(output, list):
            output = [*output, {"ifname": "mgmt", "addr_info": [{"local": self.address}]}]
        return commands.Output(argv, 0, output if isinstance(output, str) else json.dumps(output))

    def _output(self, program, given):
        lost = self.rack.off | self.lost_peers
        peers = [f"\tnodeid: {name[3]}: {'dis' * (name in lost)}connected" for name in NODES if name != self.hostname]
        states = dict.fromkeys(self.stopped, "inactive") | dict.fromkeys(self.starting, "activating")
        units = [f"Id={one}\nActiveState={states.get(one[:-8], 'active')}" for one in given.get("units", ())]
        units = [one + "\nUnitFileState=disabled" * (one[3:].partition(".")[0] in self.disabled) for one in units]
        return {
            "corosync-cfgtool": "\n".join(["LINK ID 0 udp", "\taddr = 192.0.2.1", *peers]),
            "corosync-quorumtool": f"Quorate: Yes\nExpected votes: 3\nTotal votes: {3 - len(self.rack.off)}\n"
            f"1 1 {self.qdevice} {self.hostname} (local)\n0 1 Qdevice\n",
            "systemctl": "\n\n".join(units),
            "ip": [{"ifname": name} for name in ("e1", "e2", "bond0")],
            "smartctl": {"smart_status": {"passed": True}},
            "lvs": {},
            "zpool": "tank\tONLINE\n",
            "dpkg-query": "ceph-mon\t99.2.0\tinstalled\n",
        }[program]

    def statvfs(self, path):
        if path in self.hanging:
            raise TimeoutError
        return os.statvfs_result((1, 1, 100, 50, 50, 9, 9, 9, self.mount_flags, 255))


class Rack:
    def __init__(self, directory: Path, monkeypatch):
        self.now, self.sent, self.beats, self.requests = 1.8e9, [], 0, []
        self.config, self.variables = dict(CONFIG), {}
        self.boxes = {name: Box(self, directory / name, name) for name in (*NODES, "pbs1")}
        self.pve1, self.pve2, self.pve3, self.pbs1 = self.boxes.values()
        self.watching, self.servers, self.current = list(self.boxes), {"pbs1"}, self.pve1
        (directory / "pve/priv").mkdir(parents=True)
        (directory / "pve/local").mkdir()
        (directory / "pve/ceph.conf").write_text("[global]\nfsid = 1\nmon_host = 192.0.2.1\n")
        for name in NODES:
            self.boxes[name].path("/etc/pve").symlink_to(directory / "pve")
        self.heal()
        send = sending.send
        for owner, name, value in (
            (time, "time", lambda: self.now),
            (os, "statvfs", lambda path: self.current.statvfs(path)),
            (os, "geteuid", lambda: 0),
            (os, "fsync", lambda _handle: None),
            (machine, "resolve", lambda name: (name, [self.current.resolved])),
            (node_info, "Machine", lambda: self.current),
            (status, "Machine", lambda: self.current),
            (server_jobs, "Machine", lambda: self.current),
            (TimedCalls, "call", lambda _self, function, path: function(path)),
            (Devices, "number", lambda _self, path: "8:0" if path == "/dev/sda" else None),
            (DirectReader, "send", lambda _self, _method, path, filters, *_more: self._get(path, filters)),
            (Ceph, "command", lambda _self, prefix, **_more: self._ceph(prefix)),
            (Ceph, "from_module", lambda *_more: Ceph()),
            (sending, "heartbeat", lambda *_more: setattr(self, "beats", self.beats + 1)),
            (sending, "send", lambda box, data: self.sent.append(data) if box is self.pbs1 else send(box, data)),
        ):
            monkeypatch.setattr(owner, name, value)

    def heal(self):
        for box in self.boxes.values():
            box.heal()
        nodes = "".join(
            f"node {{\nname: {name}\nnodeid: {name[3]}\nring0_addr: 192.0.2.{name[3]}\n}}\n" for name in NODES
        )
        device = "quorum {\ndevice {\nmodel: net\nnet {\nhost: 192.0.2.9\n}\n}\n}\n"
        totem = "totem {\ncluster_name: rack\nconfig_version: 1\n}\n"
        self.files = {"/etc/pve/corosync.conf": f"nodelist {{\n{nodes}}}\n{device}{totem}"}
        self.off, self.no_ssh, self.api, self.ceph, self.checks, self.demands = set(), set(), {}, {}, {}, {}
        self.osds_down, self.osds_out, self.mons_down = set(), set(), set()
        self.cut_off, self.undeclared, self.realms, self.mismatches = set(), [], [], []
        self.settings = {"failovers": [], "replicas": [], "shadowed_rules": [], "guest_firewalls": {}}
        self.guests, self.storages = [], [{"storage": "tank", "type": "zfspool", "content": "images,rootdir"}]
        self.backup = {"volid": "nas:backup/ct/100", "vmid": 100, "ctime": int(self.now) - 3600, "size": 1}
        self.nas = {"status": "available", "maxdisk": 100, "disk": 10}
        self.store = {"store": "store1", "used": 10, "avail": 90}

    def add_guest(self, vmid, config="", *, kind="lxc", node="pve2", status="running", **row):
        self.guests.append({"type": kind, "vmid": vmid, "node": node, "status": status, **row})
        folder, name = ("lxc", "hostname") if kind == "lxc" else ("qemu-server", "name")
        self.files[f"/etc/pve/nodes/{node}/{folder}/{vmid}.conf"] = f"{name}: g{vmid}\n{config}\n"
        # otherwise, it would be reported for its missing backup
        self.api.setdefault("/cluster/backup-info/not-backed-up", []).append({"vmid": vmid})

    def add_task(self, kind, vmid="", status="OK", *, node="pve2", age=60):
        """Without a C(status), it is still running."""
        task = {"type": kind, "id": str(vmid), "node": node, "starttime": int(self.now - age)}
        task |= {"status": status, "endtime": int(self.now - age + 1)} if status else {}
        self.boxes[node].api.setdefault("tasks", []).insert(0, {"status": "RUNNING", **task})
        self.api.setdefault("/cluster/tasks", []).append(task)

    @property
    def quorate(self):
        return len(self.off) < 2

    def _get(self, path, filters=()):
        self.requests.append((self.current.hostname, path))
        nas = {"type": "storage", "storage": "nas", "shared": 1, "content": "backup", "plugintype": "nfs", **self.nas}
        resources = [{"type": "lxc", "vmid": 100, "name": "web", "node": "pve1", "status": "running"}, *self.guests]
        for name in () if dict(filters).get("type") == "vm" else NODES:
            resources += [{"type": "node", "node": name, "status": "offline" if name in self.off else "online"}]
            resources += [{**nas, "node": name}]
        empty = "sdn/zones replication /cluster/ha/status/current /cluster/backup-info/not-backed-up /admin/gc"
        empty += " /admin/prune /admin/verify /admin/sync /admin/datastore /admin/datastore/store1/snapshots"
        empty += " /cluster/backup /config/prune /config/sync"
        empty += " tasks /cluster/tasks /cluster/replication qemu lxc network storage/tank/content"
        answers = {
            **{name: [] for name in empty.split()},
            "/version": {"version": "9.2", "release": "1"},
            "/cluster/resources": resources,
            "/storage": [{"storage": "nas", "type": "nfs", "path": "/mnt/pve/nas"}, *self.storages],
            "storage": [{"storage": "nas", "type": "nfs", "enabled": 1, "active": self.nas["status"] == "available"}],
            "storage/nas/content": [self.backup] if self.backup else [],
            "certificates/info": [{"filename": "pve-ssl.pem", "notafter": self.now + 99 * DAY}],
            "disks/zfs": [{"name": "tank"}],
            "disks/zfs/tank": {"name": "tank", "state": "ONLINE"},
            "lxc/100/config": {"hostname": "web"},
            **{f"{one['type']}/{one['vmid']}/config": {} for one in self.guests},
            "status": {"uptime": 99 * DAY},
            "/status/datastore-usage": [self.store],
            "/admin/datastore/store1/namespace": [{"ns": ""}],
            **self.api,
            **self.current.api,
        }
        return answer(answers[path if path in answers else re.sub(r"^/nodes/\w+/", "", path)])

    def _ceph(self, prefix):
        up = [name for name in NODES if name not in self.off]
        down = self.osds_down | {NODES.index(name) for name in self.off}
        checks = dict.fromkeys(["OSD_DOWN", "PG_DEGRADED"] if down else [], "HEALTH_WARN") | self.checks
        osds = [{"osd": one, "uuid": "", "up": one not in down, "in": one not in self.osds_out} for one in range(3)]
        answers = {
            "quorum_status": {
                "monmap": {"fsid": "1", "mons": [{"name": name} for name in NODES]},
                "quorum_names": set(up) - self.mons_down,
            },
            "health": {
                "status": "HEALTH_WARN" if checks else "HEALTH_OK",
                "checks": {name: {"severity": one, "summary": {"message": "so"}} for name, one in checks.items()},
            },
            "mgr dump": {"active_name": up[0], "standbys": [{"name": name} for name in up[1:]]},
            "fs dump": {"filesystems": [], "standbys": []},
            "osd dump": {"osds": osds, "pools": [], "flags": ""},
            "osd tree": {"nodes": []},
            "osd metadata": [{"id": number, "hostname": name} for number, name in enumerate(NODES)],
            "status": {"servicemap": {"services": {}}, "pgmap": {}},
            "versions": {},
            "mgr metadata": [],
            "mds metadata": [],
        }
        return answer({**answers, **self.ceph}[prefix])

    def round_on(self, name):
        self.current = self.boxes[name]
        config = {**self.config, "backup_server": name in self.servers}
        if name not in NODES:
            config["heartbeat"] = ""
        watch.Round(self.current, config, lambda: self.now).run()

    def titles(self, rounds=4):
        """Run the watch on each machine, and return what it has sent."""
        self.sent, self.beats = [], 0
        for _round in range(rounds):
            for name in self.boxes:
                self.now += 15
                if name in self.watching and name not in self.off:
                    self.round_on(name)
        return [one["title"] for one in self.sent]

    def host(self, **more):
        """Read the rack as the role pve_verify does, and return the host that gives the verdict."""
        shared = {
            "groups": {"pve": list(NODES), "pbs": ["pbs1"]},
            "ansible_play_hosts": list(NODES),
            "ansible_play_hosts_all": list(NODES),
            "pve_verify_members": list(NODES),
            "pve_verify_cluster_name": "rack",
            "pve_verify_ceph_mons": list(NODES),
            **self.variables,
            **self.demands,
            **more,
        }
        hosts = {name: {**shared, "inventory_hostname": name, "inventory_hostname_short": name} for name in self.boxes}
        params = dict.fromkeys(("python", "mounts", "packages", "guests"), ())
        params |= {
            "gather": {*node_info.PARTS, "health"} - {"guest_keys"},
            "services": list(machine.SERVICES),
            "quorum_timeout": 0,
        }
        for number, name in enumerate(NODES, 1):
            self.current = self.boxes[name]
            hosts[name]["__pve_verify"] = {"unreachable": True}
            if name not in (self.off - self.cut_off) | self.no_ssh:
                hosts[name]["__pve_verify"] = node_info.main_info(SimpleNamespace(params=params, warn=None))
                hosts[name]["__pve_verify_host"] = {"facts": facts(number)}
        self.current = self.pve1
        hosts["pve1"]["__pve_verify_used"] = usage_info.usage(Client.local(reads=True), Journal(self.pve1).read())
        hosts["pve1"]["__pve_verify_used"]["settings"] = self.settings
        self.current = self.pbs1
        health = pbs_info.read_health(Client.local(BACKUP_SERVER, reads=True), self.pbs1)
        hosts["pve1"]["__pve_verify_servers_health"] = {"results": [{"item": "pbs1", "health": health}]}
        hosts["pve1"]["__pve_verify_grants"] = {"results": [{"item": "pve1", "undeclared": self.undeclared}]}
        hosts["pve1"]["__pve_verify_disks"] = {"results": [{"item": "pve1", "mismatches": self.mismatches}]}
        realms = {"item": "pve1", "modules": {"realm": {"gathered": self.realms}}}
        hosts["pve1"]["__pve_verify_realms"] = {"results": [realms]}
        return Run({"hostvars": Hostvars(hosts), **hosts["pve1"]}, DataLoader()).own


def verdict(host):
    (call,) = verify.verdict(host)
    return call.returns


def report(host):
    (call,) = verify.data(host)
    return call.returns["report"]


def refused(path):
    return ApiError("GET", path, 500, "broken")


def warnings(host):
    return [line for line in verdict(host)["summary"] if line.startswith("Warning")]

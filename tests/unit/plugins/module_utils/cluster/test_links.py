# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module cluster_links against a model of pmxcfs and corosync, which fails the test if the nodes lose their last link."""

from __future__ import annotations

import contextlib
import itertools
import json
import re
import socket
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.cluster import link_change, links
from ansible_collections.baremetal.proxmox.plugins.module_utils.cluster.corosync import parse_conf
from ansible_collections.baremetal.proxmox.plugins.module_utils.cluster.modules import cluster_links
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import errors, reader
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine import commands, files
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.plan_lines import with_effects

NODES = {"pve1": 1, "pve2": 2, "pve3": 3}
INTERFACE = (
    "\tinterface {\n\t\t# switch A\n\t\tringnumber: 0\n\t\tknet_link_priority: 20\n\t\tknet_ping_timeout: 900\n\t}\n"
)
CONF = (
    "# edited by hand {\ntotem {\n\tcluster_name: lab\n\tconfig_version:  7\n\tip_version: ipv4\n"
    + INTERFACE
    + "\ttoken: 5000\n}\n\nnodelist {\n"
    + "".join(f"\tnode {{\n\t\tname: pve{n}\n\t\tnodeid: {n}\n\t\tring0_addr: 10.0.1.{n}\n\t}}\n" for n in (1, 2, 3))
    + "}\nquorum {\n  device {\n    net {\n      host: 10.0.0.9\n    }\n  }\n}\n"
)


class Killed(BaseException):
    pass


class Cluster(commands.Cli):
    """Network N is 10.0.N.0/24. In those of C(broken), pve2 and pve3 cannot reach each other."""

    def __init__(self, root):
        self.machine = Machine(root, self)
        self.machine.hostname = "pve1"
        (root / "etc/pve/priv/lock").mkdir(parents=True)
        (root / "etc/pve/local").symlink_to("nodes/pve1")
        self.file = root / "etc/pve/corosync.conf"
        self.unfinished = self.machine.path(link_change.ORIGINAL)
        self.history, self.calls, self.broken = [], [], set()
        self.kill_at, self.slow, self.invalid = None, False, False
        self.start(CONF)
        self.online(*NODES)

    def start(self, text):
        self.file.write_text(text)
        self.running = parse_conf(text)

    def online(self, *names):
        nodes = {name: {"id": n, "online": name in names, "ip": f"10.0.0.{n}"} for name, n in NODES.items()}
        self.file.with_name(".members").write_text(json.dumps({"cluster": {"quorate": 1}, "nodelist": nodes}))

    def networks(self):
        return {n: int(one.split(".")[2]) if "." in one else 1 for n, one in self.running.nodes["pve1"].links.items()}

    def write(self, path, text, mode=None):
        # pmxcfs refuses any other mode there
        assert path.parent.name != "priv" or mode == 0o600
        files.write(path, text, mode)
        if path == self.file and not self.slow:
            assert (path.parent / "priv/lock/file-corosync_conf").is_dir()
            self.reload()

    def reload(self):
        before, version = self.networks(), self.running.version
        self.running = parse_conf(self.file.read_text())
        after = self.networks()
        assert self.running.version == version + 1
        assert all(before[n] == after[n] for n in before.keys() & after.keys())
        assert {after[n] for n in before.keys() & after.keys()} - self.broken
        assert set(self.running.priorities) in (set(), set(after))
        self.history.append(after)
        if len(self.history) == self.kill_at:
            raise Killed

    def run(self, command, *, timeout=60, **given):
        argv = command.argv(given)
        self.calls.append(" ".join(argv))
        own, line = (int(argv[-2][-1]), argv[-1]) if argv[0] == "ssh" else (1, " ".join(argv))
        text = ""
        if line.startswith("ip "):
            text = json.dumps([{"addr_info": [{"local": f"10.0.{n}.{own}"} for n in range(10)]}])
        elif line == "corosync-cmapctl -g totem.config_version":
            text = f"totem.config_version (u64) = {self.running.version}\n"
        elif line == "corosync-cfgtool -R":
            self.reload()
        elif line == "corosync-cfgtool -s":
            for number, network in self.networks().items():
                text += f"LINK ID {number} udp\n\taddr\t= 10.0.{network}.{own}\n\tstatus:\n"
                for peer in NODES.values():
                    down = network in self.broken and {own, peer} == {2, 3}
                    text += f"\t\tnodeid: {peer}:\t{'localhost' if peer == own else 'dis' * down + 'connected'}\n"
        elif self.invalid or not same_links(parse_conf(Path(given["file"]).read_text())):
            raise errors.CliError(argv, 8, "", "parse error in config")
        return commands.Output(argv, 0, text)


def same_links(conf):
    return all(node.links.keys() == conf.links for node in conf.nodes.values())


@pytest.fixture
def cluster(tmp_path, monkeypatch):
    def lookup(name, *_args, **_more):
        if name not in NODES:
            raise socket.gaierror
        return [(0, 0, 0, "", (one, 0)) for one in (f"2001:db8::{NODES[name]}", f"10.0.1.{NODES[name]}")]

    made, clock = Cluster(tmp_path), itertools.count().__next__
    monkeypatch.setattr("os.geteuid", lambda: 0)
    monkeypatch.setattr(socket, "getaddrinfo", lookup)
    monkeypatch.setattr(cluster_links, "Machine", lambda: made.machine)
    monkeypatch.setattr(cluster_links, "held", lambda *_args, **_more: contextlib.nullcontext())
    monkeypatch.setattr(links, "Deadline", lambda seconds: Deadline(seconds, clock=clock, sleep=lambda _seconds: None))
    monkeypatch.setattr(link_change, "write", made.write)
    return made


def nodes(networks, priority=None):
    return [
        {
            "name": name,
            "links": [{"number": k, "address": f"10.0.{v}.{n}", "priority": priority} for k, v in networks.items()],
        }
        for name, n in NODES.items()
    ]


def converge(given, check=False):
    return cluster_links.ClusterLinks().converge(
        SimpleNamespace(params={"nodes": given, "timeout": 5, "variable": "links"}, check_mode=check)
    )


def refusal(cluster, given):
    with pytest.raises(errors.ProxmoxError) as caught:
        converge(given)
    assert cluster.history == [] and not cluster.unfinished.exists()
    return str(caught.value)


@pytest.mark.parametrize(
    ("wanted", "history"),
    [
        ({0: 1, 1: 2}, [{0: 1, 1: 2}]),
        ({3: 2}, [{0: 1, 3: 2}, {3: 2}]),
        ({0: 2}, [{0: 1, 1: 2}, {1: 2}, {0: 2, 1: 2}, {0: 2}]),
        ({0: 3, 1: 2}, [{0: 1, 1: 2}, {0: 1, 1: 2, 2: 3}, {1: 2, 2: 3}, {0: 3, 1: 2, 2: 3}, {0: 3, 1: 2}]),
    ],
)
def test_links_change_one_at_a_time_as_predicted(cluster, wanted, history):
    predicted = converge(nodes(wanted), check=True)
    assert cluster.calls == [] and cluster.file.read_text() == CONF
    assert converge(nodes(wanted)) == predicted
    assert cluster.history == history
    cluster.calls.clear()
    assert not converge(nodes(wanted))["changed"] and cluster.calls == []


def test_calls_for_a_new_link(cluster):
    converge(nodes({0: 1, 1: 2}))
    version = "corosync-cmapctl -g totem.config_version"
    asked = ["ip -json -details address show", version, version, "corosync-cfgtool -s"]
    local = [one.partition(" /")[0] for one in cluster.calls if not one.startswith("ssh")]
    assert local == [*asked[:2], "corosync -t -c", *asked[2:]]
    ssh = "ssh -o BatchMode=yes -o ConnectTimeout=10 -l root -o HostKeyAlias=pve3 -- 10.0.0.3"
    assert [one for one in cluster.calls if "pve3" in one] == [f"{ssh} {one}" for one in asked]


@pytest.mark.parametrize(("first", "second"), [({0: 1, 1: 2}, {0: 2, 1: 1}), ({n: n + 1 for n in range(8)}, {0: 9})])
def test_swapped_links_and_no_free_number(cluster, first, second):
    converge(nodes(first))
    converge(nodes(second))
    assert cluster.networks() == second


@pytest.mark.parametrize("kill_at", [1, 2, 3, 4])
def test_killed_change_is_completed_and_loses_nothing(cluster, kill_at):
    cluster.kill_at = kill_at
    with pytest.raises(Killed):
        converge(nodes({0: 2}))
    assert not converge(nodes({}))["changed"]
    assert converge(nodes({0: 2}))["changed"]
    assert cluster.file.read_text() == CONF.replace("10.0.1.", "10.0.2.").replace(":  7", ":  11")
    assert not cluster.unfinished.exists()


@pytest.mark.parametrize("kill_at", [None, 1])
def test_link_that_fails_between_two_other_nodes_is_removed_again(cluster, kill_at):
    cluster.broken, cluster.kill_at = {2}, kill_at
    if kill_at:
        with pytest.raises(Killed):
            converge(nodes({0: 2}))
    with pytest.raises(errors.ProxmoxError, match=r"was removed\. Down: link 1 from pve2 to pve3, pve3 to pve2"):
        converge(nodes({0: 2}))
    assert re.sub(r":  \d+", ":  7", cluster.file.read_text()) == CONF
    assert not cluster.unfinished.exists()


def test_dead_link_can_be_removed_but_not_the_last_working_one(cluster):
    converge(nodes({0: 1, 1: 2}))
    cluster.broken, cluster.history = {2}, []
    assert "link 0 was kept" in refusal(cluster, nodes({1: 2}))
    planned = list(with_effects(converge(nodes({0: 1}))))
    assert planned == [("remove cluster_links link 1", ("interrupts",))]
    assert cluster.history == [{0: 1}]


def test_priority_changes_in_place(cluster):
    assert converge(nodes({0: 1}, 5))["changes"] == [{"action": "update", "item": "link 0", "set": ["priority"]}]
    assert cluster.file.read_text() == CONF.replace(": 20", ": 5").replace(":  7", ":  8")


@pytest.mark.parametrize("priority", [None, 0, 3])
def test_old_file_with_host_names_and_without_interfaces(cluster, priority):
    cluster.start(re.sub(r"\t\tname: .*\n", "", CONF).replace("10.0.1.", "pve").replace(INTERFACE, ""))
    assert not converge(nodes({0: 1}))["changed"]
    converge(nodes({0: 1, 1: 2}, priority))
    assert "\t\tring0_addr: pve2\n\t\tname: pve2\n\t\tring1_addr: 10.0.2.2\n" in cluster.file.read_text()
    assert cluster.running.priorities == ({0: 3, 1: 3} if priority else {})


def test_missed_reload_is_repeated(cluster):
    cluster.slow = True
    converge(nodes({0: 1, 1: 2}))
    assert cluster.history == [{0: 1, 1: 2}]


def test_some_nodes_can_confirm_links_but_not_change_them(cluster):
    assert not converge(nodes({0: 1})[:1])["changed"]
    message = refusal(cluster, nodes({0: 2})[:1] + nodes({})[1:2])
    assert "set the links of pve2, pve3 too, and run without --limit" in message


@pytest.mark.parametrize(
    ("values", "message"),
    [
        ({"address": "10.0.77.3"}, "pve3: links: no interface has the address 10.0.77.3 of link 1"),
        ({"address": "10.0.2.1"}, "is also the address of pve1"),
        ({"address": "2001:db8::3"}, "ip_version ipv4"),
        ({"address": "127.0.0.1"}, "other nodes cannot reach"),
        ({"address": "nowhere"}, "cannot resolve 'nowhere'"),
        ({"address": ""}, "expected an IP address"),
        ({"address": "a\n}"}, "expected an IP address"),
        ({"number": 0}, "link 0 is listed twice"),
        ({"number": 2}, "pve3: links: no address for link 1"),
        ({"priority": 256}, "priority: expected 0 to 255"),
        ({"priority": 3}, "one priority for all nodes"),
    ],
)
def test_bad_link_is_refused(cluster, values, message):
    given = nodes({0: 1, 1: 2}, 20)
    given[2]["links"][1] |= values
    assert message in refusal(cluster, given)


@pytest.mark.parametrize(
    ("prepare", "message"),
    [
        (lambda one: one.online("pve1", "pve2"), "offline: pve3"),
        (lambda one: one.start(CONF.replace("token: 5000", "transport: udpu")), "transport udpu"),
        (lambda one: one.file.write_text(CONF.replace(":  7", ":  8")), "does not run with version 8"),
        (lambda one: setattr(one, "invalid", True), "parse error in config"),
        (lambda one: one.start(CONF.replace("pve3", "pve4")), "has no node pve3"),
    ],
)
def test_unfit_cluster_is_refused(cluster, prepare, message):
    prepare(cluster)
    assert message in refusal(cluster, nodes({0: 1, 1: 2}))


def test_edit_by_somebody_else_is_not_overwritten(cluster, monkeypatch):
    edited = CONF.replace("token: 5000", "token: 9000")
    monkeypatch.setattr(link_change.LinkChange, "_check", lambda *_arguments: cluster.start(edited))
    with pytest.raises(errors.ProxmoxError, match="was changed in the meantime"):
        converge(nodes({0: 1, 1: 2}))
    assert cluster.file.read_text() == edited


@pytest.mark.parametrize("is_broken", [False, True])
def test_without_a_controller_only_a_failed_new_link_is_removed(cluster, monkeypatch, is_broken):
    cluster.broken = {2} if is_broken else set()
    monkeypatch.setattr(reader, "abandoned", lambda: bool(cluster.history))
    with pytest.raises(errors.ProxmoxError, match="was removed" if is_broken else "Ansible is no longer connected"):
        converge(nodes({0: 2}))
    assert cluster.networks() == ({0: 1} if is_broken else {0: 1, 1: 2})

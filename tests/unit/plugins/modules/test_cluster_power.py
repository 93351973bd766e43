# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""cluster_power and node_power on pve1 of three nodes. 110 (in HA), 111 and 120 are running, and 121 is stopped."""

import re

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.client import Client
from ansible_collections.baremetal.proxmox.plugins.module_utils.apt import ceph_record
from ansible_collections.baremetal.proxmox.plugins.module_utils.control import start_order
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import reader
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease import shutdown_record
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease.shutdown_record import SHUTDOWN, Shutdown
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Output
from ansible_collections.baremetal.proxmox.plugins.module_utils.shutdown import controller, node
from ansible_collections.baremetal.proxmox.plugins.module_utils.shutdown.modules import (
    cluster_power as cluster_operation,
)
from ansible_collections.baremetal.proxmox.plugins.module_utils.shutdown.modules import node_power as node_operation
from ansible_collections.baremetal.proxmox.plugins.modules import cluster_power, node_power, resources
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.fake_ceph import FakeCeph, Then
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_cluster_gate import (  # noqa: F401
    ARM,
    DISARM,
    _machine,
    cluster,
    fixture_api,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_vm_lock import lock_out


def down(path, timeout=180, force=0):
    return ("POST", f"/nodes/pve1/{path}/status/shutdown", {"timeout": str(timeout), "forceStop": str(force)})


def up(path):
    return ("POST", f"/nodes/pve1/{path}/status/start", {})


def ha(sid, state):
    return ("PUT", f"/cluster/ha/resources/{sid}", {"state": state})


STOP = [ha("vm:110", "ignored"), DISARM, down("qemu/111"), down("qemu/110", 30), down("lxc/120")]
START = [up("lxc/120"), up("qemu/110"), up("qemu/111"), ARM, ha("vm:110", "started")]


class Killed(BaseException):
    pass


class Power:
    def __init__(self, base, monkeypatch):
        self.base, self.api, self.machine = base, base.api, base.machine
        self.answers, self.commands, self.delays, self.flags, self.health = {}, [], [], set(), {}
        self.active, self.writes_left, self.up_from = {"pvestatd.service"}, None, 3
        self.networking = "enabled"
        self._send = self.api.send
        monkeypatch.setattr(self.api, "send", self.send)
        monkeypatch.setattr(self.machine.cli, "run", self.command)
        monkeypatch.setattr(Client, "local", lambda **_options: Client(self.api))
        monkeypatch.setattr(Client, "installed", True)
        monkeypatch.setattr(start_order, "time", type("Clock", (), {"sleep": self.delays.append}))
        for module in (cluster_operation, node_operation, resources):
            monkeypatch.setattr(module, "Machine", lambda: self.machine)

    def send(self, method, path, params, timeout):
        if isinstance(answer := self.answers.get(path), Exception):
            raise answer
        answer = self._send(method, path, params, timeout) if answer is None else answer
        if method != "GET" and len(self.api.writes) == self.writes_left:
            self.writes_left = None
            raise Killed
        return answer

    def command(self, command, timeout=0, **given):
        argv = command.argv(given)
        line = " ".join(argv)
        if argv[1] == "is-active":
            return Output(argv, 0, "active" if argv[2] in self.active else "inactive")
        if argv[1] == "show":
            return Output(argv, 0, f"Id={argv[-1]}\nActiveState=active\nUnitFileState={self.networking}\n")
        if argv[1] == "stop":
            self.active.remove(argv[2])
        self.commands.append(line)
        return Output(argv, 0, self.answers.get(line, ""))

    def with_ceph(self, *flags, health=None):
        self.flags = set(flags)
        self.base.ceph = FakeCeph(
            {
                "mgr dump": {"active_name": "pve1", "available": True},
                "health detail=detail": health or (lambda _given: {"checks": self.health}),
                "mon dump": {"mons": [{"name": "pve2"}]},
                "osd tree": {"nodes": [{"type": "host", "name": "pve1", "children": [0]}]},
                "osd metadata": [],
                "osd dump": lambda _given: {
                    "epoch": 7,
                    "flags": ",".join(self.flags),
                    "osds": [{"osd": 0, "up": 1, "up_from": self.up_from}],
                },
                "osd set key=noout": lambda _given: self.flags.add("noout"),
                "osd unset key=noout": lambda _given: self.flags.remove("noout"),
            }
        )

    def put(self, path, text):
        self.machine.path(path).parent.mkdir(parents=True, exist_ok=True)
        self.machine.path(path).write_text(text)

    def configure(self, name, line):
        self.api.write(f"nodes/pve1/{name}.conf", self.api.read(f"nodes/pve1/{name}.conf") + line + "\n")

    def run(self, module, **arguments):
        return self.api.run(lambda _connect: module.main(), **arguments)

    def stop(self, **arguments):
        return self.run(cluster_power, **{"state": "stopped", "confirm": "rack", "patience": 5, **arguments})

    def start(self, **arguments):
        return self.run(cluster_power, **{"state": "started", "patience": 5, **arguments})

    def node(self, state, **arguments):
        self.commands.clear()
        return self.run(node_power, state=state, patience=0, **arguments)

    @property
    def record(self):
        return SHUTDOWN.find(self.machine)

    @property
    def running(self):
        rows = [row for kind in ("qemu", "lxc") for row in self.api.call("GET", f"/nodes/pve1/{kind}")]
        return sorted(row["vmid"] for row in rows if row["status"] == "running")

    def refuses(self, text, **arguments):
        result = self.stop(**arguments)
        assert text in result["msg"]
        assert (self.api.writes, self.record) == ([], None)


@pytest.fixture
def power(cluster, monkeypatch):  # noqa: F811
    made = Power(cluster, monkeypatch)
    made.configure("qemu-server/110", "startup: order=2,down=30")
    made.configure("lxc/120", "startup: order=1,up=20")
    made.configure("lxc/121", "onboot: 1")
    return made


def test_stop_and_start(power):
    power.with_ceph("noscrub")
    assert power.stop()["monitors"] == ["pve2"]
    assert (power.api.writes, power.flags) == (STOP, {"noscrub", "noout"})
    osds = {"pve1": [0], "pve2": [], "pve3": []}
    assert power.record == Shutdown([110, 111, 120], {"vm:110": "started"}, True, osds, 7, True)
    assert not power.stop()["changed"]
    assert power.start()["recorded"]
    assert (power.api.writes, power.flags, power.record, power.delays) == (START, {"noscrub"}, None, [20])
    assert (power.start()["changed"], power.api.writes) == (False, [])


def test_guest_that_ha_starts_before_its_release_is_shut_down(power, monkeypatch):
    def late_start(method, path, params, timeout):
        answer = power.send(method, path, params, timeout)
        if path == "/nodes/pve1/qemu" and not power.api.writes:
            return [{**row, "status": "stopped"} if row["vmid"] == 110 else row for row in answer]
        return answer

    monkeypatch.setattr(power.api, "send", late_start)
    power.stop()
    assert (power.running, power.record.guests) == ([], [110, 111, 120])


def after_call(power, monkeypatch, ending, event):
    def send(method, path, params, timeout):
        answer = power.send(method, path, params, timeout)
        if method == "POST" and path.endswith(ending):
            event()
        return answer

    monkeypatch.setattr(power.api, "send", send)


def test_shutdown_fails_if_somebody_starts_a_guest_meanwhile(power, monkeypatch):
    after_call(power, monkeypatch, "120/status/shutdown", lambda: power.api.call(*up("qemu/111")[:2]))
    assert "Started during the shutdown: guest 111" in power.stop()["msg"]
    assert not power.record.stopped


def test_shutdown_fails_if_a_node_comes_back_meanwhile(power, monkeypatch):
    power.base.members(2, 3)
    after_call(power, monkeypatch, "120/status/shutdown", lambda: power.base.members(3, 3))
    assert "pve3 has come back during the run" in power.stop(offline=["pve3"])["msg"]


def test_startup_fails_if_a_node_dies_meanwhile(power, monkeypatch):
    power.stop()
    after_call(power, monkeypatch, "111/status/start", lambda: power.base.members(2, 3))
    assert "pve3 has gone offline during the run" in power.start()["msg"]


def test_check_mode_predicts_the_changes(power):
    power.with_ceph()
    predicted = power.stop(check=True, confirm=None)
    assert (power.api.writes, power.flags, power.record) == ([], set(), None)
    assert power.stop()["changes"] == predicted["changes"]
    predicted = power.start(check=True)
    assert (power.api.writes, power.flags) == ([], {"noout"})
    assert power.start()["changes"] == predicted["changes"]


def test_node_without_ceph_does_not_forget_noout(power):
    power.with_ceph()
    power.stop()
    power.base.ceph = None
    assert "pve1 cannot clear noout" in power.start()["msg"]
    assert (power.api.writes, SHUTDOWN.find(power.machine).noout) == ([], True)


def test_foreign_noout_and_ha_states_stay(power):
    power.with_ceph("noout")
    states = "vm: 110\n\tstate ignored\n\nvm: 111\n\tstate started\n\nct: 121\n\tstate stopped\n\nct: 122\n\tstate disabled\n"
    power.api.write("ha/resources.cfg", states)
    power.stop()
    assert [one for one in power.api.writes if one[0] == "PUT"] == [ha("ct:121", "ignored"), ha("vm:111", "ignored")]
    power.start()
    assert power.api.writes[-2:] == [ha("ct:121", "stopped"), ha("vm:111", "started")]
    assert power.flags == {"noout"}


def test_release_8_stops_the_ha_services(power):
    power.base.old = {"pve1"}
    power.answers["/cluster/ha/status/current"] = [{"type": "lrm", "node": "pve1", "status": "pve1 (active, now)"}]
    power.stop()
    assert len(power.base.stopped) == 6
    assert not power.start().get("failed")
    assert power.base.stopped == set()


def test_single_node_is_confirmed_by_its_name(power):
    power.api.write("ha/resources.cfg", "")
    power.answers["/cluster/status"] = [{"type": "node", "name": "pve1", "online": 1}]
    power.stop(confirm="pve1")
    assert power.api.writes == STOP[2:]
    power.start()
    assert power.api.writes == START[:3]


@pytest.mark.slow
@pytest.mark.parametrize("again", [False, True])
@pytest.mark.parametrize("writes", range(1, 11))
def test_killed_run_is_finished_by_either_state(power, writes, again):
    power.with_ceph()
    if writes > len(STOP):
        power.stop()
    power.writes_left = (writes - 1) % len(STOP) + 1
    with pytest.raises(Killed):
        power.start() if writes > len(STOP) else power.stop()
    if again:
        assert not power.stop().get("failed")
        assert (power.running, power.flags) == ([], {"noout"})
    assert not power.start().get("failed")
    assert (power.running, power.flags, power.record) == ([110, 111, 120], set(), None)
    assert "state started" in power.api.read("ha/resources.cfg")
    assert power.base.record.read().ha is None


@pytest.mark.parametrize(
    ("arguments", "text"),
    [
        ({"confirm": None}, "expected the name of the cluster, 'rack', found ''"),
        ({"confirm": "pve1"}, "expected the name of the cluster"),
        ({"nodes": ["pve1", "pve2"]}, "pve3 is online, but this run cannot reach it"),
        ({"nodes": ["pve1", "pve2", "pve3", "pve9"]}, "pve9 is on, but is not an online member"),
        ({"controller_macs": ["bc:24:11:00:00:0a"]}, "guest 111 (gpu) on pve1 is the controller"),
    ],
)
def test_bad_requests_are_refused(power, arguments, text):
    power.configure("qemu-server/111", "net0: virtio=BC:24:11:00:00:0A,bridge=vmbr0")
    power.refuses(text, **arguments)


@pytest.mark.parametrize(
    ("path", "answer", "text"),
    [
        ("/nodes/pve2/tasks", [{"type": "vzdump", "id": "5"}], "pve2 has running tasks: vzdump 5"),
        ("/nodes/pve1/qemu/111/status/current", {"qmpstatus": "paused"}, "guest 111 (gpu) on pve1 is paused"),
        ("/nodes/pve2/lxc", [{"vmid": 5, "status": "stopped", "lock": "migrate"}], "is locked (migrate)"),
        (
            "/cluster/ha/status/manager_status",
            {"manager_status": {"service_status": {"vm:110": {"state": "error"}}}},
            "vm:110 is in state error",
        ),
    ],
)
def test_busy_cluster_is_refused(power, path, answer, text):
    power.answers[path] = answer
    power.refuses(text)


def test_unhealthy_ceph_is_refused(power):
    power.with_ceph("noup")
    power.refuses("with the flags noup")
    power.with_ceph()
    power.health = {"OSD_DOWN": {"severity": "HEALTH_WARN", "summary": {"message": "1 osds down"}}}
    power.refuses("Ceph is not healthy: OSD_DOWN", patience=0)
    assert not power.stop(accept=["OSD_DOWN"]).get("failed")
    assert "Repair Ceph" in power.start(patience=0)["msg"]
    assert (power.api.writes, power.flags) == ([], {"noout"})


def test_placement_groups_that_peer_for_a_moment_are_waited_for(power):
    summary = {"message": "Reduced data availability: 1 pg inactive, 1 pg peering"}
    peering = {"PG_AVAILABILITY": {"severity": "HEALTH_WARN", "summary": summary}}
    power.with_ceph(health=Then({"checks": peering}, {"checks": {}}))
    assert not power.stop(patience=1).get("failed")
    assert (power.api.writes, power.flags) == (STOP, {"noout"})


def test_node_in_maintenance_is_refused(power):
    power.base.drained("pve2")
    power.refuses("pve2 is in maintenance")


def test_unfinished_upgrade_of_ceph_is_refused(power):
    ceph_record.Record("squid", noout=True).save(power.machine)
    power.refuses("the upgrade of Ceph to squid is unfinished")


def test_offline_node_has_to_be_named(power):
    power.base.members(2, 3)
    power.refuses("pve3 is offline")
    assert not power.stop(offline=["pve3"]).get("failed")
    assert "offline: pve3" in power.start(patience=0)["msg"]
    assert not power.start(offline=["pve3"]).get("failed")


def test_shutdown_goes_on_without_quorum(power, monkeypatch):
    with monkeypatch.context() as patch:
        patch.setattr(type(power.base.record), "writable", False)
        power.refuses("pve1 has no quorum")
    power.stop()
    monkeypatch.setattr(type(power.base.record), "writable", False)
    assert (power.stop()["changed"], power.api.writes) == (False, [])


def test_hibernated_vm_stays(power):
    power.api.write("nodes/pve1/qemu-server/112.conf", "lock: suspended\nonboot: 1\n")
    power.stop()
    power.start()
    assert power.api.writes == START


def test_shutdown_outlasts_the_file_lock_of_a_vm(power):
    lock_out(power.api, "qmshutdown", 111, 2)
    assert not power.stop()["failed"]
    assert power.api.writes == [*STOP[:3], down("qemu/111"), down("qemu/111"), *STOP[3:]]


def test_stubborn_guest_is_only_turned_off_if_named(power):
    path = down("qemu/110")[1]
    power.answers[path] = ApiError(500, "POST", path, "got timeout")
    result = power.stop()
    assert "guest 110 (web) on pve1: got timeout" in result["msg"]
    assert (result["changed"], power.running, power.record.stopped) == (True, [110, 120], False)
    del power.answers[path]
    power.stop(force=[110])
    assert power.api.writes == [down("qemu/110", 30, 1), down("lxc/120")]


def test_failed_guest_keeps_the_record_open(power):
    power.stop()
    path = up("lxc/120")[1]
    power.answers[path] = ApiError(500, "POST", path, "no such volume")
    assert "guest 120 (dns) on pve1: no such volume" in power.start()["msg"]
    assert (power.api.writes, power.record) == (START[1:], Shutdown([120]))
    assert "Run startup.yml first" in power.run(resources, config={})["msg"]
    power.start(skip=[120])
    assert (power.api.writes, power.record) == ([], None)


@pytest.mark.parametrize(
    ("text", "problem"), [('{"format": 2}', "has format 2"), ("[]", "is damaged"), ("", "is damaged")]
)
def test_unreadable_record_changes_nothing(power, text, problem):
    power.put(shutdown_record.PATH, text)
    for run in (power.stop, power.start):
        assert problem in run()["msg"]
        assert power.api.writes == []


def test_node_stays_on_unless_its_cluster_is_stopped(power):
    assert "has not been stopped" in power.node("off")["msg"]
    power.stop()
    power.api.call("POST", up("lxc/121")[1])
    assert "guests are running: 121" in power.node("off")["msg"]
    assert power.commands == []


def test_steps_of_a_node_without_a_reboot(power):
    power.put("/run/x", "")
    power.put("/proc/mounts", "a:/ /mnt/pve/cephfs ceph rw 0 0\na:/ /srv ceph rw 0 0\nb:/ /mnt/pve/nas nfs rw 0 0\n")
    assert power.node("held", check=True)["changed"] and not power.machine.lstat(node.HOLD)
    assert [power.node("held")["changed"] for _run in range(2)] == [True, False]
    power.stop()
    power.node("idle")
    assert power.commands == ["systemctl stop pvestatd.service", "umount /mnt/pve/cephfs"]
    assert power.node("off", check=True)["changed"] and power.commands == []
    power.node("off")
    assert power.commands == ["systemd-run --on-active=2 --timer-property=AccuracySec=1 systemctl poweroff"]
    power.node("ready")
    assert power.commands == ["systemctl start pvestatd.service"]
    assert "Run startup.yml" in power.node("released")["msg"]
    power.start()
    power.node("released")
    assert power.commands == ["systemctl daemon-reload"]
    assert not (power.machine.lstat(node.HOLD) or power.machine.lstat(node.STOPPED))


def test_node_goes_off_with_a_warning_if_it_would_boot_without_a_network(power):
    power.put("/run/x", "")
    power.stop()
    power.networking = "disabled"
    result = power.node("off")
    assert result["changed"] and "networking.service" in result["warnings"][0]


def test_booted_node_waits_for_pve_guests_and_new_osds(power):
    power.with_ceph()
    power.stop()
    power.answers["systemctl list-jobs pve-guests.service"] = "9 pve-guests.service start running"
    assert "pve-guests.service to finish" in power.node("ready")["msg"]
    power.answers.clear()
    assert "last seen: osd.0" in power.node("ready")["msg"]
    power.up_from = 8
    assert not power.node("ready").get("failed")


@pytest.mark.parametrize(("route", "hop"), [("[{}]", "192.0.2.9"), ('[{"gateway": "192.0.2.254"}]', "192.0.2.254")])
def test_next_hop_of_the_ssh_client(power, monkeypatch, route, hop):
    monkeypatch.setattr(controller.os, "getpid", lambda: 7)
    power.put("/proc/7/status", "Name:\tpython3\nPPid:\t5\n")
    power.put("/proc/5/environ", "A=b\0SSH_CONNECTION=192.0.2.9 5000 192.0.2.1 22\0")
    power.answers["ip -json route get 192.0.2.9"] = route
    power.answers[f"ip -json neighbor show {hop}"] = '[{"lladdr": "bc:24:11:00:00:0a"}]'
    assert controller.next_hop(power.machine) == {"bc:24:11:00:00:0a"}


@pytest.mark.parametrize("writes", [0, 2, 3])
def test_no_further_guest_is_shut_down_without_a_controller(power, monkeypatch, writes):
    with monkeypatch.context() as patch:
        patch.setattr(reader, "abandoned", lambda: len(power.api.writes) >= writes)
        assert "Ansible is no longer connected" in power.stop()["msg"]
    assert power.api.writes == STOP[:writes]
    power.start()
    assert power.running == [110, 111, 120]


@pytest.mark.parametrize("state", ["idle", "off"])
def test_node_is_not_stopped_without_a_controller(power, monkeypatch, state):
    power.stop()
    power.node("held")
    monkeypatch.setattr(reader, "abandoned", lambda: True)
    assert "Ansible is no longer connected" in power.node(state)["msg"]
    assert not re.search("stop|poweroff|umount", str(power.commands))

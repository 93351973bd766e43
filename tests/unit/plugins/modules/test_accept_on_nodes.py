# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The commands of accept_tools, accept_network and accept_frames. The answers are those of iperf 3.12 and systemd."""

from __future__ import annotations

import json
import os

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.accept import background, frames, tools
from ansible_collections.baremetal.proxmox.plugins.module_utils.accept.modules import (
    accept_frames,
    accept_network,
    accept_tools,
)
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.cluster.world import Call, FakeCli
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import run_module

from .test_packages import APT, DPKG, UPDATE, answer, query

TOOLS, NETWORK, FRAMES = accept_tools.AcceptTools, accept_network.AcceptNetwork, accept_frames.AcceptFrames
OWN, PEER = "10.98.0.12", "10.98.0.13"
SERVER = "baremetal-proxmox-accept-iperf-10-98-0-12-port"
LLDPD = "baremetal-proxmox-accept-lldpd"
CLIENT = (
    f"setpriv --pdeathsig KILL -- iperf3 --client {PEER} --bind {OWN} --port 60050 --connect-timeout 10000"
    " --parallel 8 --bitrate 1250000 --time 1 --json"
)
PORTS = [{"nic": "eth0", "id": 7, "segments": [{"id": 2, "vlan": 30}]}]


@pytest.fixture(name="run")
def fixture_run(tmp_path, monkeypatch):
    """Returns the result of a module, once exactly the given commands have run."""
    machine = Machine(tmp_path, FakeCli())
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    for module in (accept_frames, accept_network, accept_tools):
        monkeypatch.setattr(module, "Machine", lambda: machine)

    def run(operation, *calls, check=False, **arguments):
        machine.cli.expected = list(calls)
        result = run_module(monkeypatch, lambda _connect: operation().run(), arguments | {"_ansible_check_mode": check})
        assert machine.cli.expected == []
        return result

    return run


def units(*names):
    listed = json.dumps([{"unit": f"{name}.service"} for name in names])
    return Call(
        "systemctl list-units --output=json --state=active,activating baremetal-proxmox-accept-*", stdout=listed
    )


def listening(*endpoints):
    lines = "".join(f"LISTEN 0      4096   {one} 0.0.0.0:*\n" for one in endpoints)
    return Call("ss --no-header --numeric --listening --tcp", stdout=lines)


def lldpd(state):
    shown = f"Id=lldpd.service\nNames=lldpd.service\nLoadState=loaded\nActiveState={state}\nUnitFileState=disabled\n"
    return Call("systemctl show --property=Id,Names,LoadState,ActiveState,UnitFileState -- lldpd.service", stdout=shown)


def test_tools_are_installed_with_their_services_off(run, tmp_path):
    preset, seen = tmp_path / tools.PRESET[1:], []
    install = answer(f"{APT} install --no-install-recommends lldpd", "install", "install chrony")
    install.effect = lambda: seen.append(preset.read_text())
    result = run(TOOLS, Call(DPKG), query("lldpd"), Call(UPDATE), install, name=["lldpd"])
    assert (result["changed"], seen, preset.exists()) == (True, ["disable lldpd.*\n"], False)
    assert not run(TOOLS, Call(DPKG), query("lldpd", "lldpd"), name=["lldpd"])["changed"]


def test_a_failed_installation_leaves_no_preset(run, tmp_path):
    result = run(TOOLS, Call(DPKG), query("fio"), Call(UPDATE, rc=100), name=["fio"])
    assert result["failed"] and not (tmp_path / tools.PRESET[1:]).exists()


def test_tools_in_check_mode(run, tmp_path):
    result = run(TOOLS, query("fio iperf3", "fio"), name=["fio", "iperf3"], check=True)
    assert (result["changed"], result["installed"], list(tmp_path.iterdir())) == (True, ["iperf3"], [])


def test_the_server_replaces_that_of_a_killed_run_and_ends_by_itself(run):
    calls = [
        query("iperf3", "iperf3"),
        units(SERVER, LLDPD),
        Call(f"systemctl stop {SERVER}.service"),
        listening("0.0.0.0:22"),
        units(LLDPD),
        Call(
            f"systemd-run --quiet --collect --unit {SERVER} --property RuntimeMaxSec=40"
            f" iperf3 --server --one-off --bind {OWN} --port 60050"
        ),
        listening(),
        listening(f"{OWN}:60050"),
    ]
    assert run(NETWORK, *calls, address=OWN, seconds=40)["listening"]


@pytest.mark.parametrize("taken", [f"{OWN}:60050", "0.0.0.0:60050", "*:60050"])
def test_a_port_of_another_program(run, taken):
    result = run(NETWORK, query("iperf3", "iperf3"), units(), listening(taken), address=OWN)
    assert f"{OWN}:60050 is in use" in result["msg"]


def test_throughput_is_what_the_receiver_has_counted(run):
    sums = {"sum_sent": {"bits_per_second": 16975706.2}, "sum_received": {"bits_per_second": 16770071.9}}
    client = Call(CLIENT, stdout=json.dumps({"end": sums}))
    result = run(NETWORK, client, address=OWN, peer=PEER, seconds=1, mbit=10)
    assert (result["changed"], result["mbit"], result["corosync"]) == (False, 16.8, {})


@pytest.mark.parametrize(("version", "cpu"), [("3.12", 98.0), ("3.18", 24.5)])
def test_several_processes_share_the_streams(run, monkeypatch, version, cpu):
    monkeypatch.setattr(os, "cpu_count", lambda: 32)
    end = {
        "sum_sent": {"bytes": 1448 * 990, "retransmits": 10},
        "sum_received": {"bits_per_second": 5e6},
        "cpu_utilization_percent": {"host_total": 52.5, "remote_total": 98.0},
    }
    shown = json.dumps({"start": {"version": f"iperf {version}", "tcp_mss_default": 1448}, "end": end})
    first = CLIENT.replace("--parallel 8", "--parallel 4")
    clients = [Call(first, stdout=shown), Call(first.replace("60050", "60049"), stdout=shown)]
    result = run(NETWORK, *clients, address=OWN, peer=PEER, seconds=1, mbit=10, processes=2)
    assert (result["mbit"], result["cpu"], result["retransmitted"]) == (10, cpu, 0.01)


def test_each_process_has_a_server_and_counters_are_read(run, tmp_path):
    for folder in ("eth0/device", "eth0/statistics", "tap100i0/statistics"):
        (tmp_path / "sys/class/net" / folder).mkdir(parents=True)
    (tmp_path / "sys/class/net/eth0/statistics/rx_crc_errors").write_text("17\n")
    calls, running = [query("iperf3", "iperf3"), units()], []
    for unit, port in ((SERVER, 60050), (f"{SERVER}-60049", 60049)):
        start = Call(
            f"systemd-run --quiet --collect --unit {unit} --property RuntimeMaxSec=10"
            f" iperf3 --server --one-off --bind {OWN} --port {port}"
        )
        calls += [listening(), units(*running), start, listening(f"{OWN}:{port}")]
        running.append(unit)
    assert run(NETWORK, *calls, address=OWN, processes=2)["counters"] == {"eth0": {"rx_crc_errors": 17}}


def test_iperf3_reports_an_error_with_exit_code_0(run):
    refused = json.dumps({"intervals": [], "end": {}, "error": "unable to connect to server: Connection refused"})
    result = run(NETWORK, Call(CLIENT, stdout=refused), address=OWN, peer=PEER, seconds=1, mbit=10)
    assert result["msg"].startswith(f"iperf3 to {PEER}:60050: unable to connect")


@pytest.mark.parametrize(
    "wrong",
    [
        {"address": PEER},
        {"peer": ""},
        {"peer": "--reverse"},
        {"seconds": 0},
        {"mbit": -1},
        {"port": 0},
        {"port": 3, "processes": 4},
        {"ping": ""},
        {"port": 65536},
    ],
)
def test_wrong_arguments_start_no_load(run, wrong):
    assert next(iter(wrong)) in run(NETWORK, **{"address": OWN} | wrong)["msg"]


@pytest.mark.parametrize(
    ("operation", "arguments"),
    [
        (NETWORK, {"address": OWN}),
        (NETWORK, {"address": OWN, "peer": PEER}),
        *((FRAMES, {"step": one, "run": "a", "ports": PORTS}) for one in ("listen", "send", "collect", "answer")),
    ],
)
def test_check_mode_starts_nothing(run, tmp_path, operation, arguments):
    assert run(operation, check=True, **arguments) == {"failed": False, "changed": False, "warnings": []}
    assert list(tmp_path.iterdir()) == []


# The workers of pytest-xdist have a thread
@pytest.mark.filterwarnings("ignore:.*multi-threaded.*:DeprecationWarning")
@pytest.mark.parametrize("state", ["inactive", "active"])
def test_an_lldpd_that_is_off_only_listens_and_is_stopped_again(run, tmp_path, monkeypatch, state):
    def listen(name, nics, ready, ended):
        ready()
        ended.wait()
        return [name, *nics]

    monkeypatch.setattr(frames, "listen", listen)
    start = [units(), Call(f"systemd-run --quiet --collect --unit {LLDPD} --property RuntimeMaxSec=900 lldpd -d -r")]
    stop = [units(LLDPD), Call(f"systemctl stop {LLDPD}.service")]
    if state == "active":
        start, stop = [], [units()]
    assert run(FRAMES, lldpd(state), *start, step="listen", run="a", ports=PORTS)["listening"]
    assert run(FRAMES, lldpd(state), *stop, step="collect", run="a", ports=PORTS)["heard"] == ["a", "eth0"]
    assert not (tmp_path / background.DIRECTORY[1:]).exists()


def test_frames_cannot_be_collected_without_a_listener(run):
    assert "has not been started" in run(FRAMES, step="collect", run="a", ports=PORTS)["msg"]


@pytest.mark.parametrize(
    "wrong",
    [{"nic": "eth9"}, {"id": 65536}, {"segments": [{"id": 1, "vlan": 4095}]}, {"segments": [{"id": 1, "mtu": 0}]}],
)
def test_wrong_ports_send_nothing(run, wrong):
    assert run(FRAMES, step="send", run="a", ports=[PORTS[0] | wrong])["msg"].startswith("ports")

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
import sys
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import errors, reader
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.option import read_options
from ansible_collections.baremetal.proxmox.plugins.module_utils.interfaces import file
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine import commands
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.network import change as network_change
from ansible_collections.baremetal.proxmox.plugins.module_utils.network import guard as network_guard
from ansible_collections.baremetal.proxmox.plugins.module_utils.network import nics, node, transaction
from ansible_collections.baremetal.proxmox.plugins.module_utils.network.options import NetworkOptions
from ansible_collections.baremetal.proxmox.plugins.module_utils.network.ping import Pinger, Target
from ansible_collections.baremetal.proxmox.plugins.modules import node_network
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import run_module
from contracts.recording import recorded

FILE = "auto lo\niface lo inet loopback\n\niface ens18 inet manual\n\nsource /etc/network/interfaces.d/*\n"
LINKS = [
    {"ifname": "lo", "link_type": "loopback", "address": "00:00:00:00:00:00"},
    {"ifname": "ens18", "link_type": "ether", "address": "52:54:00:00:00:18"},
    {
        "ifname": "ens19",
        "link_type": "ether",
        "address": "52:54:00:00:00:18",
        "linkinfo": {"info_slave_kind": "bond", "info_slave_data": {"perm_hwaddr": "52:54:00:00:00:19"}},
    },
    {"ifname": "ens20", "link_type": "ether", "address": "52:54:00:00:00:99", "permaddr": "52:54:00:00:00:20"},
    {"ifname": "tap100i0", "link_type": "ether", "address": "52:54:00:00:00:77", "linkinfo": {"info_kind": "tun"}},
]


class Fake(commands.Cli):
    """Records argument vectors; C(answers) by their first words."""

    def __init__(self) -> None:
        self.calls: list[list[str]] = []
        self.answers: dict[str, tuple[int, str]] = {"ip -json -details address show": (0, json.dumps(LINKS))}

    def run(self, command: commands.Command, *, timeout: float = 60, **given: Any) -> commands.Output:
        argv = command.argv(given)
        self.calls.append(argv)
        rc, text = next((said for start, said in self.answers.items() if " ".join(argv).startswith(start)), (0, ""))
        if rc not in command.ok:
            raise errors.CliError(argv, rc, text)
        return commands.Output(argv, rc, text)


class World:
    def __init__(self, root: Path) -> None:
        self.root, self.cli = root, Fake()
        for name, text in {
            "etc/network/interfaces": FILE,
            "usr/share/ifupdown2/x": "",
            "usr/bin/ovs-vsctl": "",
            "run/lock/x": "",
        }.items():
            self.write(name, text)
        self.node = node.NodeNetwork(Machine(root, self.cli))
        self.transaction = transaction.Transaction(self.cli, root / "run/net")

    def write(self, name: str, text: str) -> None:
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)

    def change(self, config: list[dict[str, Any]], *, check_mode: bool = False, **more: Any) -> dict[str, Any]:
        params = {
            "config": config,
            "state": "merged",
            "confirm_timeout": 60,
            "variable": "config",
            "host": "pve1",
            **more,
        }
        return network_change.NetworkChange(self.node, read_options(NetworkOptions, params), self.transaction).run(
            check_mode=check_mode
        )

    def findings(self, config: list[dict[str, Any]], **more: Any) -> list[str]:
        with pytest.raises(errors.InputError) as caught:
            self.change(config, **more)
        assert not (self.root / "run/net").exists()
        return caught.value.fields["findings"]


@pytest.fixture
def world(tmp_path: Path) -> World:
    return World(tmp_path)


BRIDGE = {"name": "vmbr0", "bridge_ports": ["ens18"], "addresses": ["192.0.2.11/24"]}


@pytest.mark.parametrize(
    ("stanzas", "config"),
    [
        ("auto vmbr1\niface vmbr1 inet manual\n\tbridge-ports ens9\n", [{"name": "vmbr1", "bridge_ports": ["ens9"]}]),
        ("auto bond0\niface bond0 inet manual\n\tbond-slaves ens19 ens9\n", [BRIDGE]),
        ("auto ens9.20\niface ens9.20 inet manual\n", [{"name": "ens9.20"}]),
    ],
)
def test_a_renamed_nic_is_a_warning(world, monkeypatch, stanzas, config):
    world.write("etc/network/interfaces", f"{FILE}\niface ens9 inet manual\n\n{stanzas}")
    monkeypatch.setattr(network_change, "Machine", lambda: world.node.machine)
    monkeypatch.setattr(network_change, "require_root", lambda: None)
    result = run_module(
        monkeypatch, lambda _connect: node_network.main(), {"config": config, "_ansible_check_mode": True}
    )
    (warning,) = result["warnings"]
    assert "no NIC `ens9`" in warning
    assert warning.endswith("NICs of this host: ens18, ens19, ens20.")


@pytest.mark.parametrize(
    "config",
    [
        [{"name": "vmbr1", "bridge_ports": ["ens9"]}],
        [{"name": "vmbr1", "bridge_ports": ["ens9.20"]}],
        [{"name": "bond0", "slaves": ["ens19", "ens9"]}],
        [{"name": "vlan20", "vlan_raw_device": "ens9"}],
        [{"name": "vmbr1", "ovs_ports": ["ens9"]}],
        [
            {"name": "vmbr1", "type": "OVSBridge"},
            {"name": "bond0", "ovs_bonds": ["ens19", "ens9"], "ovs_bridge": "vmbr1"},
        ],
        [{"name": "ens9", "addresses": ["198.51.100.1/24"]}],
        [{"name": "ens9", "mtu": 9000}],
    ],
)
def test_a_nic_that_only_has_a_stanza_is_refused(world, config):
    world.write("etc/network/interfaces", f"{FILE}\niface ens9 inet manual\n")
    (finding,) = world.findings(config)
    assert "no NIC `ens9`" in finding


def test_alternative_names_and_devices_from_commands_exist(world):
    links = [link | {"altnames": ["enp0s19"]} if link["ifname"] == "ens19" else link for link in LINKS]
    world.cli.answers["ip -json -details address show"] = (0, json.dumps(links))
    dummy = {"name": "lan9", "pre_up": ["ip link add $IFACE type dummy"], "addresses": ["198.51.100.1/24"]}
    assert world.change([{"name": "vmbr1", "bridge_ports": ["enp0s19"]}, dummy], check_mode=True)["changed"]


def test_a_change_is_armed_before_it_is_begun(world: World) -> None:
    result = world.change([BRIDGE])
    directory = str(world.root / "run/net")
    guard = ["--property=KillMode=process", sys.executable, f"{directory}/guard.py", directory]
    began = [argv for argv in world.cli.calls if argv[0].startswith("system")]
    run = ["systemd-run", "--quiet", "--collect"]
    assert [argv[:2] for argv in began[:1]] == [["systemctl", "reset-failed"]]
    assert began[1:] == [
        [
            *(*run, "--unit", "baremetal-network-rollback", "--on-active", "62s"),
            *(
                "--description",
                "Roll back an unconfirmed network change",
                "--timer-property=AccuracySec=100ms",
                *guard,
            ),
            "rollback",
        ],
        [
            *(*run, "--unit", "baremetal-network-apply", "--on-active", "2s"),
            *("--description", "Change the network", "--timer-property=AccuracySec=100ms", *guard, "apply"),
        ],
    ]
    assert result["changed"] and result["transaction"]["timeout"] == 60
    assert (world.root / "etc/network/interfaces").read_text() == FILE
    candidate = (world.root / "run/net/candidate").read_text()
    assert "iface vmbr0 inet static\n\taddress 192.0.2.11/24\n\tbridge-ports ens18\n" in candidate
    assert result["diff"][0]["after"] == candidate and result["diff"][0]["before"] == FILE
    written = json.loads((world.root / "run/net/transaction.json").read_text())
    assert written["links_before"] == ["ens18", "ens19", "ens20", "lo", "tap100i0"]
    assert written["new"]["interfaces"]["vmbr0"]["addresses"] == ["192.0.2.11/24"]
    assert not written["new"]["interfaces"]["ens18"]["listed"]


def test_the_guard_on_the_node_is_the_guard_that_is_tested(world: World) -> None:
    world.change([BRIDGE])
    assert (world.root / "run/net/guard.py").read_text() == Path(network_guard.__file__).read_text()


def test_the_guard_stands_alone() -> None:
    assert "ansible" not in [line.split()[1].split(".")[0] for line in _source_imports()]


def _source_imports() -> list[str]:
    lines = Path(network_guard.__file__).read_text().splitlines()
    return [line for line in lines if line.startswith(("import ", "from "))]


def test_check_mode_asks_ifupdown2_and_touches_nothing(world: World) -> None:
    result = world.change([BRIDGE], check_mode=True)
    assert result["changed"] and "transaction" not in result
    check = [argv for argv in world.cli.calls if argv[0] == "ifup"]
    assert [argv[:-1] for argv in check] == [["ifup", "--all", "--syntax-check", "--interfaces"]]
    assert not [argv for argv in world.cli.calls if argv[0].startswith("system")]
    assert not (world.root / "run/net").exists()


def test_what_is_so_already_is_left_alone(world: World) -> None:
    result = world.change([{"name": "ens18", "autostart": False}])
    assert not result["changed"] and result["diff"] == []
    assert [argv[0] for argv in world.cli.calls] == ["ip"]


def ifup(case: str) -> tuple[int, str]:
    answer = recorded("ifupdown2", case)
    return answer.rc, answer.stderr


def test_ifupdown2_refuses(world: World) -> None:
    world.cli.answers["ifup"] = ifup("syntax_error")
    assert world.findings([BRIDGE]) == [
        "pve1: config: ifupdown2: error: /run/contract-file: line6: iface vmbr0: invalid syntax 'mtu'"
    ]


@pytest.mark.slow
def test_another_run_of_ifupdown2_is_waited_for(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    """Its check takes the same lock as ifreload (ifupdown/main.py): of two at once, one ends with 89."""
    plain, busy = world.cli.run, [True, True]

    def run(command: commands.Command, **given: Any) -> commands.Output:
        output = plain(command, **given)
        if output.argv[0] == "ifup" and busy:
            busy.pop()
            return commands.Output(output.argv, *ifup("busy"))
        return output

    monkeypatch.setattr(world.cli, "run", run)
    assert world.change([BRIDGE], check_mode=True)["changed"]
    assert not busy


def test_ifupdown2_that_never_ends_is_named(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(node, "PATIENCE", 0)
    world.cli.answers["ifup"] = ifup("busy")
    with pytest.raises(errors.Timeout, match="waited 0 s for another run of ifupdown2 to finish"):
        world.change([BRIDGE])


def test_ifupdown2_does_not_know_what_proxmox_writes(world: World) -> None:
    world.cli.answers["ifup"] = ifup("bridge_without_ports")
    assert world.change([{"name": "vmbr0", "bridge_ports": []}], check_mode=True)["changed"]


def test_all_findings_of_the_machine_at_once(world: World) -> None:
    for name in ("etc/network/interfaces.new", "etc/netplan/50-cloud.yaml", "run/systemd/network/10-x.network"):
        world.write(name, "")
    world.write("etc/network/interfaces.d/50-cloud-init", "auto vmbr0\niface vmbr0 inet dhcp\n")
    world.write("etc/network/interfaces.d/sdn", "auto vnet0\niface vnet0\n")
    world.write(
        "etc/network/ifupdown2/ifupdown2.conf", "# use_daemon=no\nuse_daemon=yes\ndefault_interfaces_configfile=/x\n"
    )
    (world.root / "usr/bin/ovs-vsctl").unlink()
    said = " ".join(
        world.findings([BRIDGE, {"name": "vmbr1", "bridge_ports": ["ens77"]}, {"name": "vmbr2", "type": "OVSBridge"}])
    )
    for part in (
        "pve1: config[vmbr1].bridge_ports: no interface `ens77` (did you mean `ens",
        "netplan also configures the network (/etc/netplan/50-cloud.yaml)",
        "systemd-networkd also configures the network (/run/systemd/network/10-x.network)",
        "vmbr0 is also configured in /etc/network/interfaces.d/50-cloud-init",
        "unapplied network configuration in /etc/network/interfaces.new",
        "use_daemon is enabled",
        "default_interfaces_configfile is /x",
        "missing packages: openvswitch-switch",
    ):
        assert part in said


def test_check_mode_tells_of_packages_that_a_run_would_bring(world: World) -> None:
    (world.root / "usr/share/ifupdown2/x").unlink()
    (world.root / "usr/share/ifupdown2").rmdir()
    (world.root / "usr/bin/ovs-vsctl").unlink()
    config = [BRIDGE, {"name": "vmbr1", "type": "OVSBridge"}]
    assert world.change(config, check_mode=True)["missing_packages"] == ["ifupdown2", "openvswitch-switch"]
    assert "ifupdown2, openvswitch-switch" in world.findings(config)[0]


def test_dhcp_needs_its_client(world: World) -> None:
    assert "isc-dhcp-client" in world.findings([{"name": "ens18", "method": "dhcp"}])[0]


@pytest.mark.parametrize(
    "item", [{"name": "vmbr1", "type": "bridge"}, {"name": "ens18", "addresses": ["192.0.2.11/24"]}]
)
def test_existing_dhcp_needs_its_client_to_stay_or_to_roll_back(world: World, item: dict[str, Any]) -> None:
    world.write("etc/network/interfaces", FILE.replace("manual", "dhcp"))
    assert world.change([item], check_mode=True)["missing_packages"] == ["isc-dhcp-client"]


def test_overridden_with_nothing_is_refused(world: World) -> None:
    assert "an empty list would leave this host without network" in world.findings([], state="overridden")[0]


def test_a_nic_by_its_address(world: World) -> None:
    config = [
        {"name": "uplink", "match": {"mac": "52:54:00:00:00:19"}},
        {"name": "vmbr0", "bridge_ports": ["uplink"]},
        {"name": "uplink.20"},
    ]
    text = world.change(config, check_mode=True)["diff"][0]["after"]
    assert "bridge-ports ens19\n" in text and "iface ens19.20 inet" in text and "uplink" not in text


def test_a_nic_that_is_not_there(world: World) -> None:
    said = world.findings([{"name": "nic0", "match": {"mac": "52:54:00:00:00:55"}}])
    assert said[0].startswith(
        "pve1: config[nic0].match: no NIC with mac '52:54:00:00:00:55'. NICs of this host: ens18 52:54:00:00:00:18"
    )


def test_a_pinned_nic_is_renamed_and_gets_its_file(world: World) -> None:
    result = world.change([{"name": "nic0", "match": {"mac": "52:54:00:00:00:18"}, "pin": True}])
    assert result["renames"] == {"nic0": "ens18"}
    text = "[Match]\nMACAddress=52:54:00:00:00:18\nType=ether\n\n[Link]\nName=nic0\n"
    path = "/usr/local/lib/systemd/network/50-pmx-nic0.link"
    written = json.loads((world.root / "run/net/transaction.json").read_text())
    assert written["link_files"] == {path: text}
    assert written["renames"] == [{"old": "ens18", "new": "nic0"}]
    assert [change["after_header"] for change in result["diff"]] == ["/etc/network/interfaces", path]
    assert not (world.root / path[1:]).exists()


def test_a_name_that_another_has(world: World) -> None:
    said = world.findings([{"name": "ens20", "match": {"mac": "52:54:00:00:00:18"}, "pin": True}])
    assert "'ens20' is already the name of another device (52:54:00:00:00:20)" in said[0]


def test_pins_of_other_releases_and_names_go(tmp_path: Path) -> None:
    link = nics.Device("ens18", "52:54:00:00:00:18", None, None, True)
    directory = tmp_path / "usr/local/lib/systemd/network"
    directory.mkdir(parents=True)
    (directory / "50-pve-nic0.link").write_text("legacy")
    (directory / "50-pmx-nic7.link").write_text(nics.link_file("52:54:00:00:00:18", "nic7"))
    (directory / "50-pmx-nic8.link").write_text(nics.link_file("52:54:00:00:00:88", "nic8"))
    changes = nics.plan_link_files({"nic0": link}, tmp_path)
    after = {Path(path).name: after for path, (_before, after) in changes.items()}
    assert after == {
        "50-pve-nic0.link": None,
        "50-pmx-nic7.link": None,
        "50-pmx-nic0.link": nics.link_file("52:54:00:00:00:18", "nic0"),
    }
    for name, text in after.items():
        (directory / name).unlink(missing_ok=True) if text is None else (directory / name).write_text(text)
    assert nics.plan_link_files({"nic0": link}, tmp_path) == {}


def test_an_unconfirmed_change_is_waited_for(world: World, monkeypatch: Any) -> None:
    world.change([BRIDGE])
    ends = iter(["applied", "rolling_back", "rolled_back"])
    monkeypatch.setattr(
        transaction.time,
        "sleep",
        lambda _seconds: (world.root / "run/net/state.json").write_text(json.dumps({"state": next(ends)})),
    )
    assert world.change([BRIDGE])["transaction"]
    assert list(ends) == []


def test_one_that_nothing_will_end_is_ended(world: World, monkeypatch: Any) -> None:
    world.change([BRIDGE])
    path = world.root / "run/net/transaction.json"
    path.write_text(json.dumps({**json.loads(path.read_text()), "deadline": 0}))
    clock = iter(range(0, 10000, 10))
    monkeypatch.setattr(transaction.time, "monotonic", lambda: next(clock))
    monkeypatch.setattr(transaction.time, "sleep", lambda _seconds: None)
    with pytest.raises(errors.Timeout, match="unconfirmed network change"):
        world.transaction.await_end()
    assert next(argv for argv in world.cli.calls if "--unit=baremetal-network-rollback" in argv)[-1] == "rollback"


def test_those_that_answer_are_not_pinged_again(monkeypatch: Any) -> None:
    monkeypatch.setattr(transaction.time, "sleep", lambda _seconds: None)
    asked: list[Target] = []

    def measure(_self: Pinger, targets: list[Target], count: int) -> list[dict[str, Any]]:
        assert count == 1
        asked.extend(targets)
        return [{"passed": one.address == "a" or (one.address == "b" and asked.count(one) == 3)} for one in targets]

    monkeypatch.setattr(Pinger, "measure", measure)
    pings = [{"address": "a", "mtu": 9000, "interface": "vmbr0"}, {"address": "b", "mtu": 1500, "interface": None}]
    assert transaction.unanswered(pings, transaction.time.monotonic() + 60) == []
    assert asked == [Target("", "a", 9000, "vmbr0"), *[Target("", "b", 1500)] * 3]
    assert transaction.unanswered([{"address": "c", "mtu": 1500}], 0) == [{"address": "c", "mtu": 1500}]


def test_a_ping_without_an_answer_in_words() -> None:
    ping = {"what": "the gateway", "address": "192.0.2.1", "interface": "vmbr0", "mtu": 1500}
    assert transaction.no_answer(ping) == "the gateway 192.0.2.1 on vmbr0 did not answer at MTU 1500"


def test_the_file_of_a_machine_without_one(world: World) -> None:
    (world.root / "etc/network/interfaces").unlink()
    text = world.change([BRIDGE], check_mode=True)["diff"][0]["after"]
    assert text.startswith("auto lo\niface lo inet loopback\n\n") and text.endswith(f"\n{file.SOURCE}\n")


def test_no_change_is_scheduled_without_a_controller(world: World, monkeypatch: Any) -> None:
    monkeypatch.setattr(reader, "abandoned", lambda: True)
    with pytest.raises(errors.ProxmoxError, match="Ansible is no longer connected"):
        world.change([BRIDGE])
    assert "systemd-run" not in [call[0] for call in world.cli.calls]


UPLINK = {"name": "ens19.100", "addresses": ["198.51.100.2/30"], "gateway": "198.51.100.1", "vrf": "vrf_office"}
AWAITED = {"awaited_vrfs": ["vrf_office"], "check_mode": True}


@pytest.mark.parametrize("state", ["merged", "overridden"])
def test_an_interface_gets_no_address_before_sdn_has_created_its_vrf(world, state):
    config = [BRIDGE, UPLINK | {"post_up": ["ip vrf exec vrf_office true"]}]
    config.append({"name": "ens19.100:1", "addresses": ["198.51.100.6/30"]})
    first = world.change(config, state=state, **AWAITED)
    text = first["diff"][0]["after"]
    assert first["held"] == {"ens19.100": "vrf_office", "ens19.100:1": "vrf_office"}
    assert "192.0.2.11" in text and "iface ens19.100 inet manual" in text
    assert "198.51.100" not in text and "vrf" not in text

    world.write("etc/network/interfaces", text)
    waiting = world.change(config, state=state, **AWAITED)
    assert (waiting["changed"], waiting["due"]) == (True, False)
    assert [change.action for change in waiting.changes] == ["postpone"] * 2
    assert not world.change(config, state=state, awaited_vrfs=["vrf_office"])["changed"]

    vrf = {
        "ifname": "vrf_office",
        "link_type": "ether",
        "address": "52:54:00:00:00:01",
        "linkinfo": {"info_kind": "vrf"},
    }
    world.cli.answers["ip -json -details address show"] = (0, json.dumps([*LINKS, vrf]))
    second = world.change(config, state=state, **AWAITED)
    assert second["held"] == {} and "\tvrf vrf_office\n" in second["diff"][0]["after"]


@pytest.mark.parametrize("state", ["merged", "overridden"])
def test_an_interface_keeps_its_address_while_it_waits_for_its_vrf(world, state):
    text = world.change([BRIDGE], state=state, check_mode=True)["diff"][0]["after"]
    world.write("etc/network/interfaces", text)
    result = world.change([BRIDGE | {"vrf": "vrf_office", "addresses": ["198.51.100.2/30"]}], state=state, **AWAITED)
    assert (result["held"], result["diff"]) == ({"vmbr0": "vrf_office"}, [])


def test_a_vrf_that_is_not_awaited_is_refused(world):
    (finding,) = world.findings([UPLINK | {"vrf": "vrf_ofice"}], **AWAITED)
    assert "no VRF `vrf_ofice`" in finding

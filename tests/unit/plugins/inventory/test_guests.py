# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The inventory of a stand-in's guests, and the calls that it takes. tests/conformance has it through HTTPS."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible import constants as C
from ansible.errors import AnsibleParserError
from ansible.inventory.data import InventoryData
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.doc_fragments import constructed, inventory_cache
from ansible.template import trust_as_template
from ansible_collections.baremetal.proxmox.plugins.doc_fragments import connection
from ansible_collections.baremetal.proxmox.plugins.inventory.guests import DOCUMENTATION, EXAMPLES, InventoryModule
from ansible_collections.baremetal.proxmox.plugins.module_utils.api.client import Client
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.guests import discovery as guests
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import StandIn

PLUGIN = "baremetal.proxmox.guests"
SECRET = "cafe-0000-secret"
GUESTS = {
    "qemu-server/110": (
        "name: web\nagent: 1\nnet0: virtio=BC:24:11:00:00:10\nipconfig0: ip=192.0.2.10/24\ntags: prod;web\n"
    ),
    "qemu-server/111": "name: db\nnet0: virtio=BC:24:11:00:00:11,bridge=vmbr0\nipconfig0: ip=dhcp,ip6=2001:db8::11/64\n",
    "lxc/120": "hostname: dns\nnet0: name=eth0,bridge=vmbr0,hwaddr=BC:24:11:00:00:20,ip=192.0.2.53/24,type=veth\n",
    "qemu-server/130": "name: stopped\n",
    "qemu-server/900": "name: golden\ntemplate: 1\n",
}
LIST = ("/cluster/resources", {"type": "vm"})
NODES = ("/nodes", {})


class Api(StandIn):
    """One node with some guests. C(calls) has the paths and parameters of all calls."""

    def __init__(self, root: Path, monkeypatch: Any) -> None:
        super().__init__(root, monkeypatch, "9.2")
        self.calls: list[tuple[str, dict[str, Any]]] = []
        self.broken: dict[str, Exception] = {}
        self.nodes = ["pve1"]
        for name, text in GUESTS.items():
            self.add(name, text, running=name[-3:] < "130")
        self.write("user.cfg", "user:root@pam:1:0::::::\npool:web/prod::110::\n")

    def add(self, name: str, text: str, *, running: bool = True, node: str = "pve1") -> None:
        if node not in self.nodes:
            self.nodes.append(node)
        self.write(f"nodes/{node}/{name}.conf", text)
        known = json.loads(self.read(".vmlist"))["ids"] if (self.pve / ".vmlist").exists() else {}
        kind, _slash, vmid = name.partition("/")
        known[vmid] = {"node": node, "type": kind.removesuffix("-server"), "version": 1}
        self.write(".vmlist", json.dumps({"version": 1, "ids": known}))
        nodes = {one: {"id": n, "online": int(one == "pve1")} for n, one in enumerate(self.nodes, 1)}
        self.write(".members", json.dumps({"nodename": "pve1", "version": 1, "nodelist": nodes}))
        marker = self.root / "run/pve-standin-guests" / vmid
        marker.parent.mkdir(parents=True, exist_ok=True)
        if running:
            marker.touch()

    def send(self, method: str, path: str, params: Any, timeout: float) -> Any:
        assert method == "GET"
        self.calls.append((path, dict(params)))
        for start, error in self.broken.items():
            if path.startswith(start):
                raise error
        return super().send(method, path, params, timeout)


@pytest.fixture(scope="module", autouse=True)
def definitions() -> None:
    """The options, as Ansible's loader reads them; it does not find collections that were imported without it."""
    options: dict[str, Any] = {}
    fragments = [one.ModuleDocFragment.DOCUMENTATION for one in (connection, constructed, inventory_cache)]
    for text in (*fragments, DOCUMENTATION):
        for name, option in DataLoader().load(trust_as_template(text))["options"].items():
            options[name] = {**options.get(name, {}), **option}
    C.config.initialize_plugin_configuration_definitions("inventory", PLUGIN, options)


@pytest.fixture
def api(tmp_path: Path, monkeypatch: Any) -> Api:
    found = Api(tmp_path / "node", monkeypatch)
    monkeypatch.setattr(Client, "from_options", lambda _options: Client(found, timeout=0.1))
    return found


class Result:
    def __init__(self, inventory: InventoryData, warnings: list[str]) -> None:
        self.warnings = warnings
        self.hosts = {name: host.vars for name, host in inventory.hosts.items()}
        self.groups = {name: sorted(host.name for host in group.hosts) for name, group in inventory.groups.items()}


def read(directory: Path, *existing: str, fresh: bool = False, **options: Any) -> Result:
    """Parses a configuration file, after sources that had these groups. C(fresh): not from the cache."""
    path = directory / "lab.guests.yml"
    path.write_text(yaml.safe_dump({"plugin": PLUGIN} | options))
    plugin, inventory, warnings = InventoryModule(), InventoryData(), []
    plugin._load_name = plugin.ansible_name = PLUGIN
    for group in existing:
        inventory.add_group(group)
    plugin.display = type("Display", (), {"warning": lambda _self, text: warnings.append(text)})()
    assert plugin.verify_file(str(path))
    plugin.parse(inventory, DataLoader(), str(path), cache=not fresh)
    if options.get("cache"):
        plugin.update_cache_if_changed()
    return Result(inventory, warnings)


def test_running_guests_with_one_call(api: Api, tmp_path: Path) -> None:
    found = read(tmp_path)
    assert api.calls == [LIST]
    assert found.warnings == []
    web = {name: value for name, value in found.hosts["web"].items() if not name.startswith("inventory_")}
    assert web == {
        "proxmox_vmid": 110,
        "proxmox_name": "web",
        "proxmox_type": "qemu",
        "proxmox_node": "pve1",
        "proxmox_status": "running",
        "proxmox_pool": "web/prod",
        "proxmox_tags": ["prod", "web"],
    }
    assert found.groups == {
        "all": [],
        "ungrouped": [],
        "tag_prod": ["web"],
        "tag_web": ["web"],
        "pool_web_prod": ["web"],
        "node_pve1": ["db", "dns", "web"],
        "type_lxc": ["dns"],
        "type_qemu": ["db", "web"],
    }


def test_stopped_guests_and_filters(api: Api, tmp_path: Path) -> None:
    assert set(read(tmp_path, include_stopped=True).hosts) == {"web", "db", "dns", "stopped"}
    conditions = ["proxmox_type == 'qemu'", "'web' not in proxmox_tags"]
    assert set(read(tmp_path, filters=conditions).hosts) == {"db"}
    with pytest.raises(AnsibleParserError, match=r"filters: proxmox_tpye == 'lxc': .*undefined"):
        read(tmp_path, filters=["proxmox_tpye == 'lxc'"])


def test_fixed_addresses(api: Api, tmp_path: Path) -> None:
    found = read(tmp_path, addresses="config", compose={"web_address": "ansible_host"}, strict=True)
    assert {name: host["ansible_host"] for name, host in found.hosts.items()} == {
        "web": "192.0.2.10",
        "db": "2001:db8::11",
        "dns": "192.0.2.53",
    }
    assert found.hosts["web"]["web_address"] == "192.0.2.10"
    assert api.calls == [
        LIST,
        NODES,
        ("/nodes/pve1/qemu/110/config", {"current": "1"}),
        ("/nodes/pve1/qemu/111/config", {"current": "1"}),
        ("/nodes/pve1/lxc/120/config", {"current": "1"}),
    ]


def test_addresses_of_running_guests(api: Api, tmp_path: Path) -> None:
    api.add("qemu-server/112", "name: silent\nagent: 0\n")
    api.add("qemu-server/113", "name: new\nagent: 1\nnet0: virtio=BC:24:11:00:00:13\n")
    found = read(tmp_path, addresses="agent", include_stopped=True)
    assert found.hosts["web"]["proxmox_addresses"] == ["192.0.2.10"]
    assert found.hosts["dns"]["ansible_host"] == "192.0.2.53"
    assert found.hosts["db"]["proxmox_addresses"] == []
    assert "ansible_host" not in found.hosts["db"]
    assert found.warnings == [
        "Guests without an address: 111 (No QEMU guest agent configured); 112 (QEMU guest agent is not running); 113 (none found)"
    ]
    assert api.calls == [
        LIST,
        NODES,
        ("/nodes/pve1/qemu/110/agent/network-get-interfaces", {}),
        ("/nodes/pve1/qemu/111/agent/network-get-interfaces", {}),
        ("/nodes/pve1/qemu/112/agent/network-get-interfaces", {}),
        ("/nodes/pve1/qemu/113/agent/network-get-interfaces", {}),
        ("/nodes/pve1/lxc/120/interfaces", {}),
    ]


def test_a_guest_cannot_point_to_the_controller(api: Api) -> None:
    names = ["127.0.0.1", "::1", "::ffff:127.0.0.1", "0.0.0.0", "169.254.1.1", "fe80::1%eth0", "{{ x }}", "192.0.2.7"]
    interfaces = [{"name": "eth0", "ip-addresses": [{"ip-address": name} for name in names]}, {"name": "eth1"}]

    class Lying:
        def get(self, _path: str) -> Any:
            return {"result": interfaces}

    assert guests.current(Lying(), {"node": "pve1", "type": "qemu", "vmid": 1}) == ["192.0.2.7"]  # type: ignore[arg-type]


def test_without_permission(api: Api, tmp_path: Path) -> None:
    api.write("user.cfg", "user:root@pam:1:0::::::\nuser:ansible@pve:1:0::::::\n")
    api.user = "ansible@pve"
    found = read(tmp_path, api_host="pve1", api_token_id="ansible@pve!inventory")
    assert found.warnings == ["Found no guests. If there are any, ansible@pve!inventory needs VM.Audit on /vms."]

    api.write("user.cfg", api.read("user.cfg") + "role:See:VM.Audit:\nacl:1:/vms:ansible@pve:See:\n")
    found = read(tmp_path, addresses="agent")
    assert set(found.hosts) == {"web", "db", "dns"}
    (warning,) = found.warnings
    assert warning.startswith(
        "Guests without an address: 110, 111 (Permission check failed (/vms/VMID, VM.GuestAgent.Audit"
    )


def test_a_node_cannot_send_templates(api: Api, tmp_path: Path) -> None:
    api.add("qemu-server/112", "name: {{ lookup('pipe', 'id') }}\n")
    assert "__ lookup('pipe', 'id') __" in read(tmp_path).hosts


def test_a_silent_node_is_asked_once(api: Api, tmp_path: Path) -> None:
    lost = ApiError(595, "GET", "/", "No route to host")
    api.broken = {"/nodes/pve1/": lost}
    found = read(tmp_path, addresses="config")
    assert set(found.hosts) == {"web", "db", "dns"}
    assert found.warnings == ["Guests without an address: 110, 111, 120 (No route to host)"]
    assert {path for path, _params in api.calls[2:]} == {"/nodes/pve1/qemu/110/config"}


def test_guests_of_an_offline_node(api: Api, tmp_path: Path) -> None:
    api.add("qemu-server/140", "name: away\n", node="pve2")
    found = read(tmp_path, include_stopped=True)
    assert set(found.hosts) == {"web", "db", "dns", "stopped"}
    assert found.warnings == ["Left out, because their status is unknown: 140 (pve2 is offline)"]
    assert api.calls == [LIST, NODES]


def test_a_guest_that_is_seconds_old(api: Api, tmp_path: Path, monkeypatch: Any) -> None:
    send = api.send

    def early(method: str, path: str, params: Any, timeout: float) -> Any:
        answer = send(method, path, params, timeout)
        if path == "/cluster/resources":
            new = {"id": "qemu/110", "vmid": 110, "node": "pve1", "type": "qemu", "status": "unknown", "tags": "web"}
            return [new if row["vmid"] == 110 else row for row in answer]
        return answer

    monkeypatch.setattr(api, "send", early)
    assert read(tmp_path).hosts["web"]["proxmox_status"] == "running"
    assert api.calls == [LIST, NODES, ("/nodes/pve1/qemu/110/status/current", {})]


def test_names(api: Api, tmp_path: Path) -> None:
    api.add("qemu-server/112", "name: web\n", running=False)
    api.add("qemu-server/113", "name: web-110\n")
    api.add("qemu-server/114", "name: localhost\n")
    api.add("qemu-server/115", "name: lab\n")
    api.add("qemu-server/116", "name: prod\n")
    # the other web is stopped; its name would move over when they change places
    found = read(tmp_path, "lab", keyed_groups=[{"key": "proxmox_tags", "separator": ""}], compose={"x": "1"})
    assert set(found.hosts) == {"web-110-110", "web-110-113", "localhost-114", "lab-115", "prod-116", "db", "dns"}
    assert found.groups["prod"] == ["web-110-110"]
    assert found.warnings == [
        "The VMID was appended to names that several guests share or that belong to a group: "
        "lab-115, localhost-114, prod-116, web-110-110, web-110-113"
    ]
    assert "120" in read(tmp_path, hostname="vmid").hosts
    found = read(tmp_path, hostname="name-vmid")
    assert "dns-120" in found.hosts
    assert found.warnings == []


def test_the_examples_in_the_documentation(api: Api, tmp_path: Path) -> None:
    api.write("user.cfg", "user:root@pam:1:0::::::\npool:prod::110,130::\n")
    api.add("qemu-server/130", "name: db2\nipconfig0: ip=192.0.2.30/24\nipconfig1: ip=10.20.0.30/24\n", running=False)
    first, second = yaml.safe_load_all(EXAMPLES)
    assert set(read(tmp_path, **first).hosts) == {"web", "db", "dns"}
    found = read(tmp_path, **second)
    assert {name: host["ansible_host"] for name, host in found.hosts.items()} == {
        "web": "192.0.2.10",
        "db2": "10.20.0.30",
    }
    assert found.hosts["db2"]["ansible_user"] == "admin"
    assert found.groups["databases"] == ["db2"]


def test_composed_groups(api: Api, tmp_path: Path) -> None:
    conditions = {"name servers": "inventory_hostname == 'dns'", "db": "inventory_hostname is match('db')"}
    found = read(tmp_path, groups=conditions)
    assert found.groups["name_servers"] == ["dns"]
    # Ansible would take a host with this name for the group
    assert found.groups["db"] == ["db-111"]


def test_the_second_run_asks_nothing(api: Api, tmp_path: Path) -> None:
    options = {"cache": True, "cache_plugin": "jsonfile", "cache_connection": str(tmp_path / "cache")}
    first = read(tmp_path, addresses="agent", **options)
    assert len(api.calls) == 5
    again = read(tmp_path, addresses="agent", **options)
    assert (again.hosts, again.groups, again.warnings) == (first.hosts, first.groups, [])
    assert len(api.calls) == 5
    # what a changed configuration needs on top
    assert set(read(tmp_path, addresses="config", filters=["proxmox_vmid == 110"], **options).hosts) == {"web"}
    assert api.calls[5:] == [NODES, ("/nodes/pve1/qemu/110/config", {"current": "1"})]
    # --flush-cache and refresh_inventory
    read(tmp_path, addresses="agent", fresh=True, **options)
    assert len(api.calls) == 12


def test_errors_are_those_of_the_modules(api: Api, tmp_path: Path, monkeypatch: Any) -> None:
    api.broken = {"/": ApiError(403, "GET", "/cluster/resources", "Permission check failed")}
    with pytest.raises(AnsibleParserError, match="GET /cluster/resources: Permission check failed"):
        read(tmp_path)
    monkeypatch.undo()
    with pytest.raises(
        AnsibleParserError, match=r"api_host: required, because this machine is not a Proxmox VE node\."
    ):
        read(tmp_path)
    with pytest.raises(AnsibleParserError, match=r"adresses: unknown option\."):
        read(tmp_path, adresses="agent")
    with pytest.raises(AnsibleParserError, match="api_host: requires api_token_id and api_token_secret") as error:
        read(tmp_path, api_host="pve.example.org", api_token_secret=SECRET)
    assert SECRET not in str(error.value)

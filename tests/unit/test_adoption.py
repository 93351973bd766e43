"""What is gathered from hosts that somebody else has set up is a valid inventory, and changes nothing."""

import pytest
from ansible import template
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.apt import apt_sources, debian_archive
from ansible_collections.baremetal.proxmox.plugins.module_utils.cluster import corosync, link_plan, membership
from ansible_collections.baremetal.proxmox.plugins.module_utils.cluster.plan import Link
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather import host as gather_host
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather.interfaces import adoptable
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather.resources import Found
from ansible_collections.baremetal.proxmox.plugins.module_utils.network.interfaces.plan import plan_interfaces
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.gather.inventory_files import Draft, Machine
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.values import Values
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.tasks import task
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import SEEN, Run
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.validation.gathered import make_valid
from validate_in_process import judge

NICS = ["nic0", "nic1", "nic2"]
CLUSTER = {"pve_cluster_name": "wood"}


def machine(number, host=None, cluster=None, secrets=()):
    name, address = f"oak{number}", f"10.7.0.{number}"
    found = {
        "name": {"hostname": name, "domain": "", "resolves_to": [address]},
        "products": ["pve"],
        "host": host or {},
        "cluster": cluster or {},
        "secrets": list(secrets),
        "notes": [],
    }
    return Machine(name, found, {"ansible_host": address})


@pytest.fixture
def gather(tmp_path):
    """Writes and validates the inventory. Returns a function for its files, and the notes."""

    def run(*machines):
        draft = Draft({"pve": machines})
        notes = make_valid(draft, DataLoader())
        for name, text in draft.files().items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(text)
        assert judge(tmp_path).errors == []
        return lambda name: DataLoader().load_from_file(str(tmp_path / name)), notes

    return run


def planned(text, config):
    plan = plan_interfaces(text, config, overridden=False, physical=NICS, known=NICS)
    assert plan.findings == []
    return plan.text


BRIDGE = "auto vmbr0\niface vmbr0 inet static\n address 10.7.0.1/{}\n gateway {}\n bridge-ports {}\n"
BOND = "iface nic1 inet manual\niface nic2 inet manual\nauto bond1\niface bond1 inet manual\n bond-slaves nic1 nic2\n"


@pytest.mark.parametrize(
    ("text", "names"),
    [
        pytest.param(
            BOND + BRIDGE.format(24, "10.7.0.254", "bond1"), "nic1 nic2 bond1 vmbr0", id="slaves without auto"
        ),
        pytest.param(BRIDGE.format(32, "10.9.0.1", "nic0"), "vmbr0", id="gateway outside"),
    ],
)
def test_standalone_node(gather, text, names):
    config, left_out = adoptable(text, NICS, NICS, {})
    read, notes = gather(machine(1, {"pve_network_interfaces": config}))
    written = read("host_vars/oak1.yml")["pve_network_interfaces"]
    assert ([one["name"] for one in written], left_out, notes) == (names.split(), [], [])
    assert planned(text, written) == text


def test_new_bridge_with_a_gateway_outside():
    bridge = {"name": "vmbr0", "bridge_ports": ["nic0"], "addresses": ["10.7.0.1/32"], "gateway": "10.9.0.1"}
    assert "\tgateway 10.9.0.1\n" in planned("", [bridge])


def test_host_names_in_corosync_links(gather, monkeypatch):
    monkeypatch.setattr("socket.getaddrinfo", lambda *_args, **_more: [(0, 0, 0, "", ("10.7.0.1", 0))])
    conf = corosync.parse_conf("nodelist {\nnode {\nname: oak1\nring0_addr: oak1\n}\n}\ntotem {\ncluster_name: wood\n}")
    fields = dict.fromkeys(membership.Membership.__dataclass_fields__) | {"hostname": "oak1", "conf": conf}
    gather_host.membership(membership.Membership(**fields), found := Found())
    read, notes = gather(machine(1, found.variables))
    (link,) = read("host_vars/oak1.yml")["pve_cluster_links"]
    wanted = link_plan.wanted_links(conf, {"oak1": {0: Link(link["address"])}}, "")
    assert (notes, list(link_plan.changes(conf, wanted))) == ([], [])


def test_repository_of_a_vendor_gets_no_component_of_debian(tmp_path, monkeypatch):
    monkeypatch.setattr(debian_archive, "LISTS", tmp_path)
    (tmp_path / "sources.list.d").mkdir()
    (tmp_path / "sources.list").write_text("deb http://mirror.example.org/debian trixie main\n")
    (tmp_path / "sources.list.d/a.list").write_text("deb [signed-by=/etc/a.gpg] https://a.example/debian trixie main\n")
    sources = apt_sources.Sources(str(tmp_path))
    apt_sources.add_components(sources, "trixie", ["non-free-firmware"])
    assert sources.changed() == [str(tmp_path / "sources.list")]


def test_refused_interface_is_left_out_with_its_reason(gather, tmp_path):
    """Each node has the same address on a cable to its own disk shelf."""
    shelf = {"name": "nic1", "addresses": ["10.8.0.1/30"]}
    own = [{"name": "nic0", "addresses": [f"10.7.0.{number}/24"]} for number in (1, 2)]
    read, notes = gather(*(machine(n + 1, {**CLUSTER, "pve_network_interfaces": [own[n], shelf]}) for n in (0, 1)))
    assert read("host_vars/oak2.yml") == {"pve_network_interfaces": [own[1]]}
    note = "pve_network_interfaces[nic1] is left out and stays as it is: addresses: 10.8.0.1 is also assigned to oak"
    assert notes == [f"oak1: {note}2", f"oak2: {note}1"]
    assert f"# Not included: {note}2\n" in (tmp_path / "host_vars/oak1.yml").read_text()


def test_refused_item_leaves_the_others_and_their_secrets(gather):
    share = {"storage": "share", "type": "cifs", "server": "nas", "share": "a", "username": "u"}
    storages = [{"storage": "odd", "type": "dir", "path": "/srv", "content": ["later"]}, share]
    secret = {"scope": "cluster", "variable": "pve_storage_definitions", "index": 1, "option": "password"}
    cluster = {"pve_storage_definitions": storages, "pve_datacenter_options": {"keyboard": "de", "console": "later"}}
    read, notes = gather(machine(1, CLUSTER, cluster, [secret | {"table": "storage", "item": "share"}]))
    assert read("group_vars/pve/storage.yml") == {
        "pve_storage_definitions": [share | {"password": "{{ vault_storage_share_password | default(omit) }}"}]
    }
    assert read("group_vars/pve/datacenter.yml") == {"pve_datacenter_options": {"keyboard": "de"}}
    assert sorted(one.split()[1] for one in notes) == ["pve_datacenter_options.console", "pve_storage_definitions[odd]"]


def test_links_are_left_out_on_all_nodes(gather, tmp_path):
    links = [[{"number": 0, "address": "10.7.0.1"}], [{"number": 0, "address": "224.0.0.1"}]]
    _read, notes = gather(*(machine(n + 1, {**CLUSTER, "pve_cluster_links": links[n]}) for n in (0, 1)))
    assert [one.split()[:2] for one in notes] == [["oak1:", "pve_cluster_links"], ["oak2:", "pve_cluster_links"]]
    assert "10.7.0.1" not in (tmp_path / "host_vars/oak1.yml").read_text()


def test_setting_whose_default_would_change_the_host_is_kept():
    draft = Draft({"pve": [machine(1, {"pve_host_repository": "later"})]})
    (note,) = make_valid(draft, DataLoader())
    assert note.startswith("the inventory needs a correction: oak1: pve_host_repository: expected one of")
    assert "pve_host_repository: later" in draft.files()["group_vars/pve/host.yml"]


def test_item_on_a_node_that_was_not_gathered_is_kept():
    storage = {"storage": "far", "type": "dir", "path": "/srv", "nodes": ["oak2"]}
    draft = Draft({"pve": [machine(1, CLUSTER, {"pve_storage_definitions": [storage]})]})
    (note,) = make_valid(draft, DataLoader())
    assert note.startswith("the inventory needs a correction: oak1: pve_storage_definitions[far].nodes: no node `oak2`")
    assert "oak2" in draft.files()["group_vars/pve/storage.yml"]


@pytest.mark.parametrize(
    ("version", "resolves_to", "calls"),
    [
        ("4.1", ["127.0.1.1"], 0),
        ("4.1", ["127.0.1.1", "10.7.0.9"], 0),
        ("4.1", ["10.7.0.8"], 1),
        (None, ["127.0.1.1"], 1),
    ],
)
def test_existing_backup_server_keeps_its_loopback_name(version, resolves_to, calls):
    node = {"hostname": "safe", "resolves_to": resolves_to, "localhost": True, "proxmox": {"installed": False}}
    node |= {"packages": {"proxmox-backup-server": version}, "unfinished": {"backup_server": False}}
    variables = {"inventory_hostname": "safe", "inventory_hostname_short": "safe", "ansible_host": "10.7.0.9"}
    run = Run({**variables, "ansible_play_hosts": ["safe"], SEEN: {"node": node}}, DataLoader())
    assert len(task(run, "backup_server.name").calls) == calls


def test_text_of_a_host_is_no_template(gather, tmp_path):
    text = f"{{{{ lookup('pipe', 'touch {tmp_path}/evaluated') }}}}"
    read, notes = gather(machine(1, {}, {"pve_access_groups": [{"groupid": "a", "comment": text}]}))
    assert (read("group_vars/pve/access.yml")["pve_access_groups"][0]["comment"], notes) == (text, [])
    assert not (tmp_path / "evaluated").exists()


def test_key_with_an_absurd_number_is_no_link():
    assert corosync.link_addresses({f"ring{'9' * 5000}_addr": "a", "ring1_addr": "b"}) == {1: "b"}


@pytest.mark.parametrize(
    "text",
    [
        "#jinja2:variable_start_string:'[[',variable_end_string:']]'\n[[ 6 * 7 ]]",
        "#jinja2: how to use it",
        "one\x85two",
        "one\ntwo\x85three",
    ],
)
def test_notes_of_a_guest_are_read_back_unchanged(text):
    draft = Draft({"pve": [machine(1, {}, {"pve_guest_vms": [{"vmid": "100", "description": text}]})]})
    assert make_valid(draft, DataLoader()) == []
    written = DataLoader().load(template.trust_as_template(draft.files()["group_vars/pve/guest.yml"]))
    assert Values("oak1", written, DataLoader())["pve_guest_vms"][0]["description"] == text


def test_control_character_in_a_note_leaves_the_file_readable(gather, tmp_path):
    """The API returns the bytes of most texts as Latin-1."""
    found = machine(1)
    found.found["notes"].append({"scope": "host", "text": "pve_host: found 'Stra\xc3\x9fe'"})
    gather(found)
    assert "found 'Stra\xc3?e'" in (tmp_path / "host_vars/oak1.yml").read_text()

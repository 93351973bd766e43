"""Values as people type them mean the same as their clean forms, or are refused with the cause."""

from __future__ import annotations

import json
import re
from random import Random

import pytest
import yaml
from ansible import template
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog.batch import checked, runners
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import parsers
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import Refused
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.findings import Invalid
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.changes import read_wanted
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.guests.all_entries import describe
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.guests.site import Site
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.files import ambiguous
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.values import SPECS, Shared, Values
from validate_in_process import judge

trusted = template.trust_as_template
ONE, TWO = "ssh-ed25519 AAAAC3one Smith, Al", 'from="a,b" ssh-rsa AAAAB3two ops'
CONTAINER = "name: dns, kind: container, vmid: 310, image: 'local:vztmpl/debian.tar.zst'"


def read(name, value, **others):
    return Values("node1", {name: value, **others}, DataLoader()).get(name)


@pytest.fixture
def validated(tmp_path):
    def run(text, **options):
        (tmp_path / "group_vars").mkdir(exist_ok=True)
        (tmp_path / "hosts.ini").write_text("[pve]\nnode1 ansible_host=192.0.2.21\n")
        (tmp_path / "group_vars/pve.yml").write_text(
            text + ("" if options.get("partial") else "\npve_cluster_name: test")
        )
        return judge(tmp_path / "hosts.ini", **options)

    return run


def present_items(items):
    """Reading a list sets its absent items aside, and drops the state of the others."""
    return [{key: one[key] for key in one if key != "state"} for one in items if one["state"] == "present"]


def forms(option, random):
    """A clean value, and the same with all its scalars as text."""
    kind = option.get("type", "str")
    if kind == "list":
        pairs = [forms({**option, "type": option["elements"]}, random) for _ in range(random.randint(1, 3))]
        return [one[0] for one in pairs], [one[1] for one in pairs]
    if kind == "dict":
        excluded = {name for names in option.get("mutually_exclusive", ()) for name in names[1:]}
        pairs = {
            key: forms(one, random) for key, one in option.get("options", {"word": {}}).items() if key not in excluded
        }
        return {key: one[0] for key, one in pairs.items()}, {key: one[1] for key, one in pairs.items()}
    if option.get("choices"):
        value = random.choice(option["choices"])
        return value, random.choice([str(value), f" {value} ".upper()])
    if kind == "bool":
        value = random.random() < 0.5
        return value, random.choice(["true", "Yes", "ON ", "1"] if value else ["false", "No", "OFF ", "0"])
    number = random.randint(0, 9999)
    value = {"int": number, "float": number / 4, "path": f"~/$HOME/{number}"}.get(kind, f"word{number}")
    return value, str(value)


@pytest.mark.parametrize("seed", range(5))
def test_the_text_form_of_every_variable_equals_its_clean_form(seed):
    random = Random(seed)
    for name, option in SPECS.options.items():
        clean, text = forms(option, random)
        if name.endswith("_ssh_keys"):
            clean = text = [f"ssh-ed25519 AAAA{one}" for one in clean]
        texts = [clean, text]
        if isinstance(clean, (list, dict)):
            texts += [
                json.dumps(clean),
                repr(text),
                yaml.safe_dump(clean),
                yaml.safe_dump(clean, default_flow_style=True),
            ]
        if isinstance(clean, list) and option["elements"] != "dict":
            texts += [separator.join(text) for separator in (",", ", ", "\r\n")]
        if name == "pve_ha_placement":
            clean = present_items(clean)
        for one in texts:
            assert json.dumps(read(name, one), sort_keys=True) == json.dumps(clean, sort_keys=True), (name, one)


def wanted(module, item):
    runner, params = runners()[module], {"config": [item]}
    keys = runner.written(params)
    config = checked(module, params, runner.options())["config"]
    if listed := runner.resource.listed:
        config, keys = [{listed: config}], [{listed}]
    items, findings = read_wanted(runner.resource, config, keys, "merged")
    assert findings == []
    return items[0].values[listed][0] if listed else items[0].values


@pytest.mark.parametrize(
    "module, item, option, typed, clean",
    [
        ("vm", {"vmid": 300}, "memory", "1.5 GiB", 1536),
        ("vm", {"vmid": 300}, "sshkeys", [f"# ours\r\n{ONE}\r\n\r\n{TWO}\r\n"], [ONE, TWO]),
        ("vm", {"vmid": 300}, "sshkeys", ONE, [ONE]),
        (
            "vm",
            {"vmid": 300},
            "networks",
            {"net0": {"macaddr": "02-00-00-ab-cd-ef"}},
            {"net0": {"macaddr": "02:00:00:AB:CD:EF"}},
        ),
        ("container", {"vmid": 300}, "swap", "4g", 4096),
        ("container", {"vmid": 300}, "rootfs", {"size": "12 GB"}, {"size": "12G"}),
        ("container", {"vmid": 300}, "ssh_public_keys", [f"{ONE}\n"], [ONE]),
        (
            "container",
            {"vmid": 300},
            "networks",
            {"net0": {"ip": "10.1.0.5/255.255.0.0"}},
            {"net0": {"ip": "10.1.0.5/16"}},
        ),
        ("firewall_alias", {"name": "office"}, "cidr", "10.1.0.0/255.255.0.0", "10.1.0.0/16"),
        ("firewall_rule", {"type": "IN", "action": "drop"}, "proto", "UDP", "udp"),
        ("storage", {"storage": "files", "type": "Dir"}, "content", "vztmpl, ISO", ["iso", "vztmpl"]),
        ("backup_job", {"id": "weekly"}, "compress", "GZIP", "gzip"),
    ],
)
def test_modules_read_typed_forms(module, item, option, typed, clean):
    assert wanted(module, {**item, option: typed})[option] == clean


@pytest.mark.parametrize("text", ["1,5G", "1.5", "-1G", "G", "2 Gbit", "", True, "1e3"])
def test_an_unclear_size_is_refused(text):
    with pytest.raises(Invalid):
        parsers.read_mebibytes(text)


def test_a_guest_as_text_equals_the_clean_one():
    clean = {"name": "app", "kind": "vm", "vmid": 300, "template": False, "vlan": 30, "address": "10.1.0.5/16"}
    typed = {**clean, "kind": "VM", "vmid": "300", "template": "no", "vlan": "30", "address": "10.1.0.5/255.255.0.0"}
    (item,) = describe(read("pve_guests", [typed]), Site()).items["vm"]
    assert [item] == describe([clean], Site()).items["vm"]
    assert item["running"]


def test_the_validation_accepts_typed_forms(validated):
    verdict = validated(
        f'pve_guests: [{{{CONTAINER}, memory: 1 GiB, disk: 9 GB, swap: 2G, ssh_keys: ["{ONE}\\n"]}}]\n'
        "pve_host_zfs_arc_max: 2.5G\n"
        "pve_firewall_rules: [{type: in, action: DROP, proto: UDP, dport: 53}]\n"
        "pve_storage_definitions: [{storage: files, type: dir, path: /files, content: 'vztmpl, ISO'}]\n"
        "motd_mode: 0644"
    )
    assert verdict.errors == []
    assert not any("motd" in one for one in verdict.warnings)


@pytest.mark.parametrize(
    "text, error",
    [
        (
            f"pve_guests: [{{{CONTAINER}, vlan: 030}}]",
            "pve.yml, line 1: pve_guests[0].vlan: YAML reads digits with a leading",
        ),
        (
            f"pve_guests: [{{{CONTAINER}, password: 12_345_678}}]",
            "line 1: pve_guests[0].password: YAML reads this text",
        ),
        ("pve_guests: '[{vmid: 0300}]'", "pve_guests[0].vmid: YAML reads digits with a leading zero"),
        ("pve_host_packages: [vim]\npve_host_packages: [mc]", "line 2: pve_host_packages: also set in line 1"),
        ("pve_firewall_rules: [{type: in, action: DROP, proto: udp, dport: 10:19}]", "digits with colons"),
        (f"pve_guests: [{{{CONTAINER}, disk: big}}]", "pve_guests[dns].disk: expected a size"),
        (f"pve_guests: [{{{CONTAINER}, memory: 4}}]", "2147483648 MiB, found 4"),
        (
            "pve_guests: [{name: x, kind: vm, vmid: 300, clone: 301}]\npve_guest_vms: [{vmid: 301, clone: 300}]",
            "own clone",
        ),
        ("pve_guest_vms: [{vmid: 300, networks: {net0: {bridge: vmbr0, trunks: 5-70000}}}]", "VLANs from 1 to 4094"),
        ("pve_host_cmdline: console=ttyS1,9600", "a comma may separate parameters"),
        ("pve_access_users: ''", "expected a list, found a string"),
        (f"pve_host_sysctl: {{a: {'[' * 40}{']' * 40}}}", "32 levels of nesting"),
    ],
)
@pytest.mark.parametrize("partial", [False, True])
def test_a_bad_value_gets_one_message(validated, text, error, partial):
    (found,) = validated(text, partial=partial).errors
    assert error in found


@pytest.mark.parametrize("value", ["true", "false", "[now]", "soon"])
@pytest.mark.parametrize(
    "text",
    [
        "pve_guests: [{name: db, kind: vm, vmid: 111, storage: tank, rebuild: VALUE}]",
        f"pve_guests: [{{{CONTAINER}, storage: tank, rebuild: VALUE}}]",
        "pve_guest_vms: [{vmid: 111, rebuild: VALUE}]",
        "pve_guest_containers: [{vmid: 111, rebuild: VALUE}]",
    ],
)
def test_parser_of_an_option_precedes_the_type_check(validated, text, value):
    (error,) = validated(text.replace("VALUE", value)).errors
    assert "rebuild: expected the time of the request in UTC" in error
    assert "date -u '+%F %T'" in error
    assert re.search(r"set rebuild: '\d{4}-\d\d-\d\d \d\d:\d\d:\d\d'", error)


def test_user_property_of_a_dataset_keeps_its_spelling(validated):
    respelled = ["0x1F", "1_000", "+49301234", "2027-01-04T10:00:00Z"]
    values = [*respelled, "42", "2027-01-04", "'0x1F'"]
    properties = ", ".join(f'"org.example:p{number}": {value}' for number, value in enumerate(values))
    errors = validated(f"pve_storage_datasets: [{{name: tank/a, properties: {{copies: +2, {properties}}}}}]").errors
    assert [re.search(r"example:p(\d).* in quotes", error)[1] for error in errors] == ["0", "1", "2", "3"]


def test_superseded_commit_needs_an_id(validated):
    found = validated("pve_superseded_commits: [main, 5d1fbd59a0]")
    (error,) = found.errors
    assert "`main` is not the ID of a commit" in error


def test_untracked_entry_needs_its_kind(validated):
    found = validated("pve_untracked: [eve@pve, usr eve@pve, user eve@pve, vm 110, sdn_zones lab, acl / eve@pve Mine]")
    without_kind, misspelled = (one for one in found.errors)
    assert "`eve@pve` hands nothing over, because it needs both a kind and an ID" in without_kind
    assert "such as `user alice@pve`" in without_kind
    assert "the kind `usr` is unknown (did you mean `user`?)" in misspelled


def test_little_memory_is_a_warning(validated):
    verdict = validated(f"pve_guests: [{{{CONTAINER}, memory: 32}}]")
    assert "node1: pve_guests[dns].memory: only 32 MiB. Write 32G if you mean GiB" in verdict.warnings


def test_a_single_phase_needs_no_complete_inventory(validated, tmp_path):
    verdict = validated("my_result: 1\npve_host_timezone: '{{ later }}'", partial=True)
    assert (verdict.errors, len(verdict.warnings)) == ([], 1)
    (tmp_path / "backup.ini").write_text("[pbs]\nbackup1 ansible_host=192.0.2.31 pbs_server_packages=mc,vim\n")
    assert judge(tmp_path / "backup.ini", partial=True).errors == []


def test_only_a_single_node_can_be_standalone(tmp_path):
    def errors(hosts):
        (tmp_path / "hosts.ini").write_text(f"[pve]\nnode1 ansible_host=192.0.2.11{hosts}\n")
        return " ".join(map(str, judge(tmp_path / "hosts.ini").errors))

    assert errors("") == ""
    assert "required for more than one node" in errors("\nnode2 ansible_host=192.0.2.12")
    assert "required with pve_cluster_qdevice" in errors(" pve_cluster_qdevice=other")


def test_an_encrypted_file_of_extra_variables_is_searched(tmp_path):
    loader, keys, file = DataLoader(), [("default", VaultSecret(b"test"))], tmp_path / "vault.yml"
    loader.set_vault_secrets(keys)
    file.write_bytes(VaultLib(keys).encrypt("---\npve_cluster_root_password: 07654321\n"))
    (found,) = ambiguous({}, [f"@{file}"], SPECS.options, loader)
    assert (found.host, found.path, found.warning) == (f"{file}, line 2", "pve_cluster_root_password", False)


def test_inline_extra_variables_are_searched():
    (found,) = ambiguous({}, [trusted("{pve_host_swappiness: 010}")], SPECS.options, DataLoader())
    assert (found.host, found.path) == ("-e, line 1", "pve_host_swappiness")


def test_limits(tmp_path):
    for value, limit in (([{}] * 50_001, "limit of 50000"), ([[[0] * 200] * 200] * 200, "limit of 2000000")):
        with pytest.raises(Refused, match=limit):
            read("pve_guests", value)
    (tmp_path / "hosts.ini").write_text("[pve]\nnode[1:501]\n")
    assert "501 hosts in `pve` exceed the limit" in judge(tmp_path / "hosts.ini").errors[0]


def test_null_stays_and_omit_is_left_out():
    omit = trusted("{{ omit }}")
    assert read("pve_datacenter_options", {"keyboard": None, "language": omit}) == {"keyboard": None}
    assert read("pve_host_timezone", omit) is None
    assert read("pve_backup_storages", omit) == []


@pytest.mark.parametrize(
    "name, value",
    [
        ("pve_host_swappiness", trusted("{{ vault_word }}")),
        ("pve_cluster_root_password", trusted("open-sesame-1{{")),
        ("pve_access_users", [{"password": "open-sesame-2", "userid": trusted("{{ nobody }}")}]),
        ("pve_access_users", '[{"password": "open-sesame-3"'),
        ("pve_guest_netbox", "open-sesame-4"),
    ],
)
def test_no_error_shows_a_secret(name, value):
    with pytest.raises(Refused, match=f"node1: {name}") as error:
        read(name, value, vault_word="open-sesame-0")
    assert "sesame" not in str(error.value)


@pytest.mark.parametrize("count", [1, 300])
def test_hosts_share_a_value_only_if_its_templates_agree(count):
    shared, users = Shared(), [{"userid": f"u{n}@pve", "comment": trusted("{{ room }}")} for n in range(count)]
    first, other, same = (
        Values("node", {"pve_access_users": users, "room": room}, DataLoader(), shared)["pve_access_users"]
        for room in "aba"
    )
    assert first is same
    assert (first[0]["comment"], other[0]["comment"]) == ("a", "b")

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The schemas for editors accept what the validation accepts, and mark its unknown keys."""

import json
from pathlib import Path

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.parsers import tidied
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.common.findings import Place
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.guest_keys import VALID
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.resources import HELD
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.specs import Checker
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.values import SPECS, Values
from jsonschema import Draft7Validator
from referencing import Registry, Resource
from validate_in_process import judge

from inventories import corpus

ROOT = Path(__file__).parents[2]
SCHEMA = json.loads((ROOT / "schemas/variables.json").read_text())
VARIABLES = Draft7Validator(SCHEMA)
INVENTORY = Draft7Validator(
    json.loads((ROOT / "schemas/inventory.json").read_text()),
    registry=Registry().with_resource("variables.json", Resource.from_contents(SCHEMA)),
)
EXAMPLES = sorted([*ROOT.glob("inventories/**/*.yml"), *ROOT.glob("tests/inventories/good/**/*.yml")])
TYPED = [None, "", True, False, "Yes", "off", 0, 1, 2.0, 1.5, " 12 ", "1_000", "2G", "a,b", "{}", [], {}, [1], ["a"]]
VM = "name: web, kind: vm, vmid: 110"


class Loader(yaml.CSafeLoader):
    """An editor sees the text behind !vault and !unsafe."""


Loader.add_multi_constructor("!", lambda _loader, _tag, node: node.value)


def marked(value, validator=VARIABLES):
    return [f"{one.json_path}: {one.message[:200]}" for one in validator.iter_errors(json.loads(json.dumps(value)))]


def cut(value, depth, text):
    """Return the value with a text in place of everything at this depth."""
    if depth and isinstance(value, dict):
        return {key: cut(one, depth - 1, text) for key, one in value.items()}
    if depth and isinstance(value, list):
        return [cut(one, depth - 1, text) for one in value]
    return text


def forms(option):
    return [*TYPED, *(f" {one} ".upper() for one in option.get("choices", ())), list(option.get("choices", ()))]


def verdict(tmp_path, variables):
    hosts = {"pve1": {"ansible_host": "192.0.2.11", "pve_cluster_name": "lab", **variables}}
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump({"pve": {"hosts": hosts}}))
    return judge(tmp_path / "hosts.yml")


def errors(tmp_path, text):
    return verdict(tmp_path, yaml.safe_load(text)).errors


def test_each_variable_is_explained():
    assert [name for name in SPECS.options if not SCHEMA["properties"][name].get("description")] == []


def test_examples():
    for path in EXAMPLES:
        validator = VARIABLES if "_vars/" in str(path) else INVENTORY
        assert marked(yaml.load(path.read_text(), Loader), validator) == [], path


def test_inventories_with_warnings():
    for case in corpus.cases():
        assert case.errors or marked(case.inventory, INVENTORY) == [], case.name


@pytest.mark.parametrize("text", ["{{ mine }}", "{% if a %}1{% endif %}", "$ANSIBLE_VAULT;1.1;AES256\n3132\n"])
def test_templates_and_vault_values_anywhere(text):
    assert marked(dict.fromkeys(SPECS.options, text)) == []
    for path in ROOT.glob("inventories/*/*_vars/**/*.yml"):
        variables = yaml.load(path.read_text(), Loader)
        for depth in range(2, 7) if isinstance(variables, dict) else ():
            assert marked(cut(variables, depth, text)) == [], path


def test_typed_forms_of_all_variables():
    loader = DataLoader()
    for name, option in SPECS.options.items():
        for value in forms(option):
            if marked({name: value}):
                assert Values("pve1", {name: value}, loader).read(name).findings, (name, value)


@pytest.mark.parametrize("resource", [one() for one in HELD if not one.listed], ids=lambda one: one.variable)
def test_typed_forms_of_all_keys(resource):
    schema = SCHEMA["properties"][resource.variable]
    spec = resource.spec()
    for key, part in schema.get("items", schema).get("properties", {}).items():
        validator = VARIABLES.evolve(schema=part)
        for value in forms(spec[key]):
            if not validator.is_valid(value):
                checker = Checker()
                checker.value(Place("pve1", key), spec[key], tidied(resource.form, {key: value})[key])
                assert checker.findings, (key, value)


@pytest.mark.parametrize("kind", VALID)
def test_empty_values_of_guests(tmp_path, kind):
    guests = []
    for key in sorted(VALID[kind] - {"name", "kind", "vmid"}):
        for value in (None, "", False, 0, [], {}):
            guest = {
                "name": f"{key.replace('_', '-')}-{len(guests)}",
                "kind": kind,
                "vmid": 100 + len(guests),
                key: value,
            }
            if marked({"pve_guests": [guest]}):
                guests.append(guest)
    refused = " ".join(one.path for one in verdict(tmp_path, {"pve_guests": guests}).findings if not one.warning)
    assert [guest for guest in guests if f"[{guest['name']}]" not in refused] == []


@pytest.mark.parametrize(
    "text",
    [
        "{mine: {any: [thing]}, pvex: 1, pve_access_result: {}}",
        "pve_storage_definitions: [{name: a1, type: DIR, path: /a, is_mountpoint: yes, prune-backups: {keep-last: '3'}}]",
        "pve_guest_containers: [{vmid: '120', name: dns, memory: 2 GB, onboot: On, features: nesting=1}]",
        f"pve_guests: [{{{VM}, disks: {{scsi1: 100G}}, tags: 'a,b', networks: {{net1: {{bridge: b, new: null}}}}}}]",
        f"pve_guests: [{{{VM}, template: yes}}, {{name: copy, kind: VM, vmid: 111, clone: web, firewall: null}}]",
        "pve_guest_defaults: {storag: ignored with a warning}",
        "pve_restore_guests: [110, web, {vmid: 120}]",
        "pve_restore_guests: {name: web}",
        "pve_preflight_requirements: {levels: {iommu: no}}",
    ],
)
def test_short_forms_and_old_names(tmp_path, text):
    assert errors(tmp_path, text) == []
    assert marked(yaml.safe_load(text)) == []
    # with all scalars as texts, as YAML 1.2 reads yes and no
    assert marked(yaml.load(text.replace(", new: null", ""), yaml.BaseLoader)) == []


@pytest.mark.parametrize(
    ("text", "typo"),
    [
        ("pve_acess_pools: []", "pve_acess_pools"),
        ("pbs_server_user: []", "pbs_server_user"),
        ("pve_security_hardening: banana", "banana"),
        ("pve_storage_definitions: [{name: a1, type: dir, path: /a, prune-backups: {keep-lst: 3}}]", "keep-lst"),
        ("pve_networks: {lan: {cidr: 192.0.2.0/24, gatway: 192.0.2.1}}", "gatway"),
        ("pve_network_interfaces: [{name: vmbr0, bridge_prots: [eno1]}]", "bridge_prots"),
        (f"pve_guests: [{{{VM}, memroy: 2G}}]", "memroy"),
        (f"pve_guests: [{{{VM}, bios: uefi}}]", "uefi"),
        (f"pve_guests: [{{{VM}, disks: {{scsi1: {{sise: 1G}}}}}}]", "sise"),
        (f"pve_guests: [{{{VM}, firewall: {{rules: [{{type: in, action: DROP, dprot: 1}}]}}}}]", "dprot"),
    ],
)
def test_typos(tmp_path, text, typo):
    assert typo in " ".join(errors(tmp_path, text))
    (mark,) = marked({"all": {"children": {"pve": {"hosts": {"pve1": yaml.safe_load(text)}}}}}, INVENTORY)
    assert typo in mark


def test_key_of_the_other_kind():
    assert [bool(marked({"pve_guests": [{"kind": kind, "swap": 0}]})) for kind in ("vm", "container")] == [True, False]

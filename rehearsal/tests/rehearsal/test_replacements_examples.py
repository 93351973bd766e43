"""With their replacements, the worked inventories are still valid, and name nothing that a twin lacks."""

from __future__ import annotations

import copy
import functools
import json
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from example_secrets import SECRETS
from pve_rehearsal.rehearsal.model import Host, Setting
from pve_rehearsal.rehearsal.replacements import replace
from unit.validate_in_process import judge

ROOT = Path(__file__).parents[3]
WORKED = sorted(path for path in (ROOT / "inventories").iterdir() if path.name != "rack")
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB twin"
# What the worked inventories do not have
OTHER = Path(__file__).with_name("replacements_inventory.yml")


class Literal(yaml.SafeDumper):
    """Templates in values are not evaluated again."""


Literal.add_representer(
    str, lambda to, text: to.represent_scalar("!unsafe" if "{{" in text else to.DEFAULT_SCALAR_TAG, text)
)


@functools.cache
def read(inventory):
    command = [sys.executable, "-m", "pve_rehearsal.rehearsal.reader", "/dev/stdout", str(inventory)]
    command.append(json.dumps(SECRETS))
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=True)
    return [Host(**one) for one in json.loads(done.stdout)]


def replaced(hosts, backend):
    addresses = {host.name: host.others["ansible_host"] for host in hosts if host.group}
    return replace(
        hosts, Setting(backend, backend == "metal", "trixie", "http://192.0.2.1:3142", "a" * 64, KEY, addresses)
    )


def verdict(hosts, variables, directory):
    groups = {}
    for host in hosts:
        own = {"ansible_host": host.others.get("ansible_host"), **host.given, **variables.get(host.name, {})}
        members = groups.setdefault(host.group or "others", {"hosts": {}})["hosts"]
        members[host.name] = {name: value for name, value in own.items() if value is not None}
    (directory / "hosts.yml").write_text(yaml.dump(json.loads(json.dumps(groups)), Dumper=Literal, sort_keys=False))
    return judge(directory / "hosts.yml")


@pytest.mark.parametrize("backend", ["container", "metal"])
@pytest.mark.parametrize("inventory", [*WORKED, OTHER], ids=lambda path: path.stem)
def test_result_is_valid(inventory, backend, tmp_path):
    hosts = read(inventory)
    before = copy.deepcopy(hosts)
    result = replaced(hosts, backend)
    assert hosts == before
    found = verdict(hosts, result.variables, tmp_path)
    assert found.errors == []
    assert found.checked["hosts"] == sum(host.group in ("pve", "pbs") for host in hosts)
    for host in hosts:
        changed = result.variables.get(host.name, {})
        assert [name for name, value in changed.items() if value == host.given.get(name)] == []
        storages = changed.get("pve_storage_definitions", host.given.get("pve_storage_definitions", []))
        assert {one["type"] for one in storages} <= {"dir", "cephfs", *(["zfspool"] if backend == "metal" else [])}


def test_other_inventory_is_valid_as_it_is():
    assert judge(OTHER).errors == []


def test_notes_have_no_secrets():
    hosts = read(OTHER)
    assert "SECRET" in repr(hosts)
    assert "SECRET" not in repr(replaced(hosts, "container").notes)


def test_backup_server_of_homelab_is_no_guest():
    variables = replaced(read(ROOT / "inventories/homelab"), "container").variables["pve1.home.example.org"]
    assert [one["name"] for one in variables["pve_guests"]][:2] == ["dns1", "dns2"]
    assert [(one.get("vmid"), one.get("exclude")) for one in variables["pve_backup_jobs"]] == [
        ([30070], None),
        (None, [30070]),
    ]

"""The examples of the documentation are valid: variables, and the inventories with and without their comments."""

from __future__ import annotations

import copy
import json
import re
import shutil
from collections.abc import Container
from pathlib import Path
from typing import Any

import documentation
import pytest
import selfsigned
import yaml
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.gather import new_inventory
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.preflight import racks
from example_secrets import SECRETS
from site_playbook import Play
from validate_in_process import judge

ROOT = Path(__file__).parents[2]
WORKED = sorted(path for path in (ROOT / "inventories").iterdir() if path.name != "rack")
# An entry of a list or a key, not a sentence
COMMENTED = re.compile(r"^( *)# ( *(?:- |[a-z]\w*(?:\.\w+)*:(?: |$)).*)$")
OURS = re.compile(r"(?m)^(?:pve|pbs)_\w+:")
# What each host has of its own, where it stands alone
OWN = {"pve_network_interfaces", "pve_ceph_osds"}
AROUND: dict[str, Any] = yaml.safe_load("""
all:
  children:
    pve:
      hosts:
        pve1: {ansible_host: 192.0.2.11, cluster_address: 198.51.100.11}
        pve2: {ansible_host: 192.0.2.12, cluster_address: 198.51.100.12}
        pve3: {ansible_host: 192.0.2.13, cluster_address: 198.51.100.13}
      vars:
        pve_cluster_name: prod
        pve_cluster_links: [{number: 0, address: "{{ cluster_address }}"}]
        pve_ceph_mons: [pve1, pve2, pve3]
        pve_ceph_network: 203.0.113.0/24
    pbs:
      hosts:
        pbs1:
          ansible_host: 192.0.2.31
          pbs_server_datastores: [{name: store1, path: /srv/store1}]
""")


BLOCKS = {
    f"{page.relative_to(ROOT)} {number}": text
    for page in documentation.PAGES
    for number, text in enumerate(documentation.blocks(page))
}
EXAMPLES = {name: text for name, text in BLOCKS.items() if OURS.match(text)}


class _Unsafe(str):
    __slots__ = ()


class _Loader(yaml.SafeLoader):
    pass


class _Dumper(yaml.SafeDumper):
    pass


_Loader.add_constructor("!unsafe", lambda _loader, node: _Unsafe(node.value))
_Dumper.add_representer(_Unsafe, lambda dumper, text: dumper.represent_scalar("!unsafe", str(text)))


def _load(text: str) -> Any:
    return _Loader(text).get_single_data()


def _blocks(text: str) -> list[range]:
    """Lines of each commented block that begins with a key or an item."""
    blocks: list[range] = []
    for number, line in enumerate(text.splitlines()):
        if COMMENTED.match(line):
            first = blocks.pop().start if blocks and blocks[-1].stop == number else number
            blocks.append(range(first, number + 1))
    return blocks


def _uncommented(text: str, lines: Container[int]) -> str:
    return "".join(
        (COMMENTED.sub(r"\1\2", line) if number in lines else line) + "\n"
        for number, line in enumerate(text.splitlines())
    )


COMMENTS = [
    pytest.param(file, block, id=f"{file.relative_to(ROOT / 'inventories')} {block.start + 1}")
    for inventory in WORKED
    for file in sorted(inventory.rglob("*.yml"))
    for block in _blocks(file.read_text())
]


@pytest.mark.parametrize("inventory", WORKED, ids=lambda path: path.name)
def test_a_worked_inventory(inventory: Path):
    verdict = judge(inventory, SECRETS)
    lost = [one for one in verdict.warnings if "is the backup server" in one]
    assert (verdict.errors, verdict.warnings, len(lost)) == ([], lost, inventory.name == "homelab")


@pytest.mark.parametrize("inventory", WORKED, ids=lambda path: path.name)
def test_a_worked_inventory_passes_the_playbook(inventory: Path, play: Play):
    callback = {"ANSIBLE_STDOUT_CALLBACK": "baremetal.proxmox.phases"}
    run = play(inventory, "-e", json.dumps(SECRETS), playbook="validate.yml", **callback)
    assert (run.code, "The inventory is valid" in run.output) == (0, True), run.output


@pytest.mark.parametrize(
    ("name", "secret"),
    [("techops", "vault_ldap_password"), ("homelab", "vault_discord_hook"), ("compute", "vault_ceph_key")],
)
def test_a_worked_inventory_is_refused_without_its_secret(name: str, secret: str):
    assert any(f"'{secret}' is undefined" in error for error in judge(ROOT / "inventories" / name).errors)


@pytest.mark.parametrize("file, block", COMMENTS)
def test_a_worked_inventory_with_one_of_its_commented_blocks(file: Path, block: range, tmp_path: Path):
    name = file.relative_to(ROOT / "inventories").parts[0]
    copied = tmp_path / file.relative_to(ROOT / "inventories")
    shutil.copytree(ROOT / "inventories" / name, tmp_path / name)
    copied.write_text(_uncommented(file.read_text(), block))
    assert yaml.safe_load(copied.read_text()) != yaml.safe_load(file.read_text())
    # backups need the server in another block
    assert [one for one in judge(tmp_path / name, SECRETS).errors if "no host `pbs" not in one] == []


@pytest.fixture(name="whole")
def fixture_whole(tmp_path: Path) -> Path:
    shutil.copytree(ROOT / "inventories" / "three_node", tmp_path / "whole")
    for file in (tmp_path / "whole").rglob("*.yml"):
        file.write_text(_uncommented(file.read_text(), range(1000)))
    return tmp_path / "whole"


def test_the_example_inventory_without_its_comment_signs(whole: Path):
    assert "pve_ceph_pools" in yaml.safe_load((whole / "group_vars" / "pve.yml").read_text())
    verdict = judge(whole, SECRETS)
    assert (verdict.errors, verdict.warnings) == ([], [])


@pytest.mark.parametrize("disks, variables", [("", 2), ("pve_storage_local", 6), ("pve_ceph", 9)])
def test_the_first_inventory_of_new_machines(disks: str, variables: int, tmp_path: Path):
    """As playbooks/new.yml writes it, and with what it proposes."""
    used = ("pve_network_interfaces", "pve_cluster_links", disks) if disks else ()
    files = new_inventory.files([new_inventory.Machine(f"10.99.0.1{one}", racks.facts(one)) for one in (1, 2, 3)])
    for name, text in files.items():
        lines = text.splitlines()
        chosen = {
            number for block in _blocks(text) if lines[block.start].strip(" #").startswith(used) for number in block
        }
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(_uncommented(text, chosen))
    verdict = judge(tmp_path)
    assert (verdict.errors, verdict.warnings) == ([], [])
    assert verdict.checked == {"hosts": 3, "variables": variables}


@pytest.mark.parametrize("networks", [2, 3])
def test_the_first_inventory_keeps_ceph_and_migrations_away_from_corosync(networks: int, tmp_path: Path):
    machines = [new_inventory.Machine(f"10.99.0.1{one}", racks.facts(one)) for one in (1, 2, 3)]
    for number, machine in enumerate(machines if networks == 3 else ()):
        second = machine.facts["addresses"][1]
        machine.facts["addresses"].append(second | {"interface": "eno3", "address": f"10.98.0.1{number}"})
    for name, text in new_inventory.files(machines).items():
        lines = text.splitlines()
        blocks = [block for block in _blocks(text) if re.search("pve_ceph|pve_cluster", lines[block.start])]
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(_uncommented(text, {number for block in blocks for number in block}))
    verdict = judge(tmp_path, {"pve_ha_guests": [{"sid": "vm:110"}]})
    assert (verdict.errors, verdict.warnings) == ([], [])


@pytest.mark.parametrize("example", EXAMPLES)
def test_an_example_of_the_documentation(example: str, tmp_path: Path):
    variables = _load(EXAMPLES[example])
    if variables.keys() & {"pve_certificate_pem", "pbs_server_certificate_pem", "pve_base_ca_certificates"}:
        pytest.skip("it needs its file, and has a test of its own")
    inventory = copy.deepcopy(AROUND)
    pve = inventory["all"]["children"]["pve"]
    for name, value in variables.items():
        if name.startswith("pbs_"):
            inventory["all"]["children"]["pbs"]["hosts"]["pbs1"][name] = value
        else:
            (pve["hosts"]["pve1"] if name in OWN and len(variables) == 1 else pve["vars"])[name] = value
    (tmp_path / "hosts.yml").write_text(yaml.dump(inventory, Dumper=_Dumper, sort_keys=False))
    for hook in variables.get("pve_task_hooks", ()):
        (tmp_path / hook["tasks"]).parent.mkdir(exist_ok=True)
        (tmp_path / hook["tasks"]).write_text("[]")
    secrets = {
        name: "https://example.org/correct-horse-battery" if name.endswith("_url") else "correct-horse-battery"
        for name in re.findall(r"vault_\w+", EXAMPLES[example])
    }
    assert judge(tmp_path / "hosts.yml", secrets).errors == []


@pytest.mark.parametrize("text", [text for text in BLOCKS.values() if text.startswith("pve:")])
def test_an_inventory_of_the_documentation(text: str, tmp_path: Path):
    (tmp_path / "hosts.yml").write_text(text)
    rest = {
        "pve_cluster_name": "prod",
        "pve_networks": {"management": {"cidr": "192.0.2.0/24", "gateway": "192.0.2.1"}},
        "pve_install_mac": "52:54:00:12:34:56",
        "pve_install_ssh_keys": ["ssh-ed25519 AAAA admin"],
        "vault_bmc_password": "correct-horse-battery",
    }
    verdict = judge(tmp_path / "hosts.yml", rest)
    assert (verdict.errors, [one for one in verdict.findings if one.design]) == ([], [])


def test_a_certificate_beside_the_variables_of_its_host(tmp_path: Path, play: Play):
    own = tmp_path / "host_vars" / "pve1"
    own.mkdir(parents=True)
    (tmp_path / "hosts.yml").write_text(yaml.safe_dump(AROUND))
    (text,) = (text for text in EXAMPLES.values() if text.startswith("pve_certificate_pem"))
    selfsigned.make(own / "certificate.pem", tmp_path.parent / "pve1.key")
    key = yaml.safe_dump({"vault_pve1_certificate_key": (tmp_path.parent / "pve1.key").read_text()})
    (own / "main.yml").write_text(text + key)
    run = play(tmp_path, playbook="validate.yml")
    assert (run.code, "ERROR" in run.output) == (0, False), run.output


def test_a_token_with_permissions_has_a_user_with_permissions(whole: Path):
    """Without them the token can do nothing (PVE/AccessControl.pm: its permissions are those that both have)."""
    texts = [(whole / "group_vars/pve.yml").read_text(), (ROOT / "inventories/rack/group_vars/pve.yml").read_text()]
    lists = [_load(text).get("pve_access_acls", []) for text in [*texts, *EXAMPLES.values()]]
    for entries in lists:
        holders = {(entry["path"], entry["ugid"]) for entry in entries}
        assert {(path, ugid.partition("!")[0]) for path, ugid in holders if "!" in ugid} <= holders

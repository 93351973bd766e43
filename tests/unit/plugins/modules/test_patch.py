# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""After changes by hand and git apply, the plan only has the values that were named. PATCH_SEEDS=20 tries more."""

import json
import os
import re
import shlex
import shutil
import subprocess

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.modules import resources as resources_module
from ansible_collections.baremetal.proxmox.plugins.modules import resources_info
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.gather.patch.document import walk
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.gather.phases import patch
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.resources.phases import resources
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.validation import trial
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import (
    rich_cluster,
    test_inventory,
    test_resources,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_no_drift import INVENTORIES, Site, first_node
from example_secrets import SECRETS
from pvestandin import pvefiles

SEEDS = range(int(os.environ.get("PATCH_SEEDS", "1")))
TEXTS = ["no", "22:00", "010", "{{ 6 * 7 }}", "a, b] # c", "it's", "~", "1.10"]
MODULES = ("container", "vm", "backup_job", "pool", "group", "firewall_rule")


def restyled(text, *, flow):
    """Write all collections in one style. Nodes keep Ansible's tags, which PyYAML cannot load."""
    root = yaml.compose(text)
    if root is None:
        return text
    for node in walk(root):
        node.flow_style = flow
    return yaml.serialize(root, allow_unicode=True)


FORMS = [
    lambda text: text,
    lambda text: text.replace("\n", "\r\n"),
    lambda text: text.rstrip("\n"),
    lambda text: restyled(text, flow=True),
    lambda text: "\ufeff" + text.rstrip("\n").replace("\n", "\r\n"),
    lambda text: restyled(text, flow=False),
]


def host_of(inventory, **more):
    run = first_node(inventory).run
    of_play = {"ansible_play_hosts": run.nodes, "ansible_inventory_sources": [str(inventory)]}
    return Run({**run.variables, **of_play, **more}, run.loader).own


def apply_patch(api, inventory, file, adopt=(), modules=()):
    """Apply it with the command that is printed, and return the output."""
    (call,) = patch.read(host_of(inventory))
    with pytest.MonkeyPatch.context() as patches:
        patches.setattr(resources_module, "main", resources_info.main)
        config = call.arguments["config"]
        api.writes = []
        answer = test_resources.run(api, {name: config[name] for name in modules or config}, patches)
    assert not answer["failed"], answer["msg"]
    assert api.writes == []
    answer = json.loads(json.dumps({"differences": answer["differences"]}))
    variables = {"__pve_patch_read": answer, "pve_patch_adopt": list(adopt), "pve_patch_file": str(file)}
    (call,) = patch.write(host_of(inventory, **variables))
    file.write_bytes(call.arguments["content"].encode())
    if call.arguments["content"]:
        subprocess.run(shlex.split(call.returns["notes"][-1].partition("run: ")[2]), check=True)
    return "\n".join(call.returns["notes"])


class Team(Site):
    def __init__(self, base, monkeypatch, inventory, seed=0):
        (base / "cluster").mkdir()
        super().__init__(base / "cluster", monkeypatch, inventory, seed)
        self.inventory, self.file = inventory, base / "inventory.patch"
        self._converge(self.declared())

    def declared(self):
        host = host_of(self.inventory)
        config = {name: options for part in resources.OF_CLUSTER.values() for name, options in part(host).items()}
        return {name: config[name] for name in MODULES}

    def plan(self):
        plans = self._converge(self.declared(), check=True)["modules"]
        return [change for plan in plans.values() for change in plan["changes"]]

    def patch(self, *adopt):
        return apply_patch(self, self.inventory, self.file, adopt, MODULES)

    def names_of(self, key):
        """The output calls an entry of pve_guests by its name."""
        if key not in pvefiles.guests():
            return [key]
        config = self.config(key)
        return [key, config.get("name") or config["hostname"]]

    def change_guest(self, vmid):
        choose, config = self.random.choice, self.config(vmid)
        values = {"memory": choose([768, 3072]), "cores": choose([1, 3]), "description": choose(TEXTS), "tags": "a;b"}
        values["net0"] = re.sub(r",tag=\d+", "", config["net0"]) + f",tag={choose([10, 30])}"
        values["net0"] = re.sub(r"\.\d+/", f".{230 + sorted(pvefiles.guests()).index(vmid)}/", values["net0"])
        self._switch(vmid, False)
        self.call("PUT", f"{self.path(vmid)}/config", **dict(self.random.sample(sorted(values.items()), 3)))

    def change_by_hand(self):
        for vmid in sorted(pvefiles.guests())[:3]:
            self.change_guest(vmid)
        for job in self.call("GET", "/cluster/backup"):
            if self.random.random() < 0.3:
                self.call("DELETE", f"/cluster/backup/{job['id']}")
            else:
                self.call("PUT", f"/cluster/backup/{job['id']}", schedule="23:15", comment=self.random.choice(TEXTS))
        self.call("POST", "/access/groups", groupid="by-hand", comment=self.random.choice(TEXTS))
        devices = {"scsi0": "local-lvm:1", "net0": "virtio,bridge=vmbr0"}
        self.task("POST", f"/nodes/{self.nodes[0]}/qemu", vmid=555, name="by-hand", memory=1024, **devices)


def comments(inventory):
    return [
        re.findall(rb"(?m)^#.*", file.read_bytes().replace(b"\r", b"")) for file in sorted(inventory.rglob("*.yml"))
    ]


@pytest.mark.slow
@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("example", INVENTORIES, ids=lambda path: path.stem)
def test_plan_is_empty_after_the_patch(example, seed, tmp_path, monkeypatch):
    number, inventory = INVENTORIES.index(example) + seed, tmp_path / "project/my sites/one"
    inventory.mkdir(parents=True)
    if example.is_dir():
        shutil.copytree(example, inventory, dirs_exist_ok=True)
        (inventory / "group_vars/all").mkdir()
        for shared in inventory.glob("group_vars/all.yml"):
            shared.rename(inventory / "group_vars/all/main.yml")
        (inventory / "group_vars/all/vault.yml").write_text(yaml.safe_dump(SECRETS))
    else:
        shutil.copy(example, inventory / "hosts.yml")
    for file in inventory.rglob("*.yml"):
        file.write_bytes(FORMS[number % len(FORMS)](file.read_text()).encode())
    if number % 2:
        subprocess.run(["git", "init", "-q", tmp_path / "project"], check=True)
    team, before = Team(tmp_path, monkeypatch, inventory, number), comments(inventory)
    assert team.patch() == "The patch is empty."

    team.change_by_hand()
    named = team.patch("all").partition("Not in the patch:")[2]
    for reason in re.findall(r", but (.*)", named):
        assert re.search("template|anchor|vault|unencrypted secret|pve_guest_defaults", reason), named
    for change in team.plan():
        assert change["action"] == "update"
        assert change["item"] != "555"
        item = "|".join(map(re.escape, team.names_of(change["item"])))
        for option in (*change.get("set", ()), *change.get("unset", ())):
            assert re.search(rf"\.yml:\d+: \w+\[({item})\]\.{option.replace('networks', 'vlan')}: ", named), change
    assert "[by-hand]" not in team.patch("all")
    assert trial._errors(inventory, {}, DataLoader()) == set()
    assert comments(inventory) == before
    assert host_of(inventory).values["pve_guests"][-1]["disk"] == "1G"


@pytest.mark.slow
@pytest.mark.parametrize("release", ["9.2", "8.4"])
def test_all_kinds_of_resources(release, tmp_path, monkeypatch):
    cluster = test_inventory.Cluster(tmp_path / "node", monkeypatch, release)
    inventory, file = tmp_path / "hosts.yml", tmp_path / "inventory.patch"
    with rich_cluster.reachable() as port:
        variables = rich_cluster.of(release, port)
        cluster.converge(variables)
    text = test_inventory.files.dump({"pve": {"hosts": {"pve1": None}, "vars": variables}})
    outdated, count = re.subn(r"(?m)\b(comment|alias): \w[\w ]*$", r"\1: outdated", text)
    assert count > 5
    inventory.write_text(outdated)
    output = apply_patch(cluster.api, inventory, file)
    assert "outdated" not in inventory.read_text(), output
    assert cluster.converge(test_inventory.plain(DataLoader().load(inventory.read_text()))["pve"]["vars"]) == []
    output = apply_patch(cluster.api, inventory, file)
    assert file.read_text() == ""
    assert re.fullmatch(r"Only on the cluster.*(\n  .*)+\nNone of this is in the patch\.", output)


BEFORE = """\
pve_guest_defaults: {storage: nas, sockets: 1}
pve_guests:
  - name: first  # ours
    kind: vm
    vmid: 100
    memory: 512M   # enough
    disk: 2G
  - {name: old, kind: vm, vmid: 101, state: absent}
  - {name: closed, kind: vm, vmid: 102, cores: 1, cipassword: correct-horse}
pve_access_groups:
  - {groupid: left, state: absent}
  - {name: quoted, comment: "x"}
  - {groupid: gone}
  # shared
  - {groupid: anchor, comment: &text x}
  - {groupid: alias, comment: *text}
  - {groupid: template, comment: "{{ 'x' }}"}
pve_firewall_rules:
  - {type: in, action: ACCEPT, proto: tcp, dport: 22}  # SSH
"""


def test_only_the_values_change(tmp_path, monkeypatch):
    inventory = tmp_path / "inventory"
    (inventory / "group_vars/pve").mkdir(parents=True)
    (inventory / "hosts.yml").write_text("pve: {hosts: {pve1: }, vars: {pve_guests: []}}")
    *weaker, file = (inventory / "group_vars" / name for name in ("all.yml", "pve/a.yml", "pve/b.yml"))
    for one in (*weaker, file):
        one.write_text(BEFORE)
    team = Team(tmp_path, monkeypatch, inventory)
    team.call("PUT", f"{team.path('100')}/config", memory=1024, cores=2, sockets=2)
    team.task("PUT", f"{team.path('100')}/resize", disk="scsi0", size="3G")
    team.call("PUT", f"{team.path('102')}/config", cores=2)
    team.call("DELETE", "/access/groups/gone")
    team.call("POST", "/cluster/firewall/rules", type="out", action="ACCEPT", enable=1)
    for name in ("quoted", "anchor", "alias", "template"):
        team.call("PUT", f"/access/groups/{name}", comment="y")

    output = team.patch()
    expected = BEFORE.replace("512M", "1G").replace("2G\n", "3G\n    cores: 2\n").replace('"x"', '"y"')
    expected = expected.replace("  - {groupid: gone}\n", "").replace(
        "rules:\n", "rules:\n  - {type: out, action: ACCEPT}\n"
    )
    assert file.read_text() == expected
    assert [one.read_text() for one in weaker] == [BEFORE, BEFORE]
    assert "b.yml:6: pve_guests[first].memory: 1G on the cluster" in output
    for line, reason in {1: "pve_guest_defaults", 9: "secret", 15: "anchor", 16: "anchor", 17: "template"}.items():
        assert re.search(rf"b\.yml:{line}: .*, but .*{reason}", output)
    assert "correct-horse" not in output + team.file.read_text()

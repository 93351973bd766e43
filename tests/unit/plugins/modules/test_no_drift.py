# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whatever Proxmox does to the guests of an inventory, its plan stays empty. So does that of the gathered guests.

The plan covers what refers to guests: images, guests, pools, replication, backup jobs and HA. NO_DRIFT_SEEDS=20 tries more.
"""

import os
import random
from pathlib import Path

import pytest
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.vars.hostvars import HostVars
from ansible.vars.manager import VariableManager
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.image_files.names import stored_name
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.images import content_type
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.backups.phases import backup
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.guests.phases import guest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.guest_keys import KINDS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.resources.phases import resources
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import Cluster
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_resources import run
from pvestandin import configs, guests, ha, migration, pvefiles, snapshots
from pvestandin.storage import config as storages
from pvestandin.storage import files, placeholders, probe

EXAMPLES = Path(__file__).parents[4] / "inventories"
INVENTORIES = [EXAMPLES / name for name in ("single", "rented", "two_node", "compute", "homelab")]
INVENTORIES.append(Path(__file__).with_name("lively_inventory.yml"))
SEEDS = range(int(os.environ.get("NO_DRIFT_SEEDS", "1")))
CONTENT = "\tcontent images,rootdir,iso,vztmpl,import,backup\n"
# By the names that the inventories use. Shared directories stand for NFS, Ceph and backup servers.
STORAGES = "\n".join(
    [
        f"dir: local\n\tpath /var/lib/vz\n{CONTENT}",
        "lvmthin: local-lvm\n\tvgname pve\n\tthinpool data\n\tcontent images,rootdir\n",
        *(f"zfspool: {name}\n\tpool {name}\n\tcontent images,rootdir\n" for name in ("tank", "local-zfs")),
        *(f"dir: {name}\n\tpath /srv/{name}\n\tshared 1\n{CONTENT}" for name in ("nas", "pbs", "ceph", "images")),
    ]
)


def first_node(path):
    loader = DataLoader()
    inventory = InventoryManager(loader=loader, sources=[str(path)])
    hostvars = HostVars(inventory, VariableManager(loader=loader, inventory=inventory), loader)
    name = inventory.get_hosts("pve")[0].name
    return Run({**hostvars.raw_get(name), "hostvars": hostvars}, loader).own


class Site(Cluster):
    """A cluster that is built from an inventory. Each event returns whether it was possible for the guest."""

    def __init__(self, base, monkeypatch, inventory, seed):
        host = first_node(inventory)
        super().__init__(base, monkeypatch, STORAGES, [name.partition(".")[0] for name in host.run.nodes])
        self.random, self.history = random.Random(seed), []
        self.wanted = {
            **guest.modules(host),
            **backup.modules(host),
            "pool": resources.lists(host, "pve_access")["pool"],
            "replication_job": resources.lists(host, "pve_datacenter")["replication_job"],
            "ha": host.values.pick(guests="pve_ha_guests", placement="pve_ha_placement"),
        }
        # the nodes have the memory of this machine
        for kind in KINDS:
            for item in self.wanted[kind]["config"]:
                item.pop("overcommit", None)
        (base / "shared").mkdir()
        for node in self.nodes:
            (base / node / "srv").symlink_to(base / "shared")
            self._provide_images(node)
            (base / node / "run").mkdir(exist_ok=True)
            (base / node / "run/pve-ha-crm.pid").write_text(str(os.getpid()))
        # this machine has no pools
        monkeypatch.setattr(probe, "_import_pool", lambda _storage, _section: None)
        monkeypatch.setattr(probe, "_logical_volumes", lambda: ["pve/data"])
        monkeypatch.setattr(probe, "status", lambda _storage, _section: probe.Status(2**40, 2**40, 0, True))
        assert self._converge(self.wanted)["changed"]
        self.gathered = {
            kind: {"config": resource().inventory_value(self.module(resource, state="gathered")["gathered"])}
            for kind, resource in KINDS.items()
        }

    def _provide_images(self, node):
        with self.on(node):
            for image in self.wanted["guest_image"]["config"]:
                name = stored_name(image)
                folder = files.folder(storages.get(storages.read(), image["storage"]), content_type(name))
                folder.mkdir(parents=True, exist_ok=True)
                (folder / name).write_bytes(placeholders.CONTENT)

    def _converge(self, config, **arguments):
        with self._monkeypatch.context() as patches:
            result = run(self, config, patches, **arguments)
        assert not result["failed"], (self.history, result["msg"])
        return result

    def assert_no_drift(self):
        for config in (self.wanted, self.gathered):
            for kind in KINDS:
                config[kind]["offline"] = "skip" if self.offline else "fail"
            plans = self._converge(config, check=True)["modules"]
            assert plans.keys() & KINDS.keys()
            assert [change for plan in plans.values() for change in plan["changes"]] == [], self.history

    def _replicas(self, vmid):
        return [job["target"] for job in self.call("GET", "/cluster/replication") if str(job["guest"]) == vmid]

    def _others(self, vmid):
        return [node for node in self.nodes if node != self.node_of(vmid)]

    def _switch(self, vmid, on):
        with self.on(self.node_of(vmid)):
            guests.switch(vmid, on)

    def migrate(self, vmid):
        """As the task does it, whether a person or the HA manager has asked for it."""
        node, runs = self.node_of(vmid), self.runs(vmid)
        targets = self._replicas(vmid) or self._others(vmid)
        if not targets:
            return False
        has_snapshot = "parent" in self.config(vmid)
        # Proxmox cannot migrate the snapshots of LVM-thin
        if has_snapshot and any("local-lvm:" in str(value) for value in self.config(vmid).values()):
            return False
        live = runs and not has_snapshot
        with self.on(node):
            migration.migrate(self.kind_of(vmid), node, vmid, self.random.choice(targets), live, True, None)
        self._switch(vmid, runs)
        return True

    def fail_over(self, vmid):
        """HA recovers a guest by moving its configuration, and so does an administrator who has a replica."""
        managed = any(sid.endswith(f":{vmid}") for sid in ha.read(ha.RESOURCES).ids)
        targets = self._replicas(vmid) or (self._others(vmid) if managed else [])
        if not targets:
            return False
        node, kind = self.node_of(vmid), self.kind_of(vmid)
        self._switch(vmid, False)
        old = guests.file(node, vmid, kind)
        self.write(guests.file(self.random.choice(targets), vmid, kind), self.read(old))
        (self.pve / old).unlink()
        self._switch(vmid, True)
        # the modules run on the first node
        if node != self.nodes[0]:
            self.set_offline(node)
            self.assert_no_drift()
            self.set_offline()
        return True

    def back_up(self, vmid):
        """Plans in the midst of a backup, in the mode snapshot or stop."""
        lock, runs = (self.kind_of(vmid), self.node_of(vmid), vmid, "backup"), self.runs(vmid)
        configs.set_lock(*lock)
        self._switch(vmid, runs and self.random.choice([True, False]))
        self.assert_no_drift()
        self._switch(vmid, runs)
        configs.remove_lock(*lock)
        return True

    def snapshot(self, vmid):
        config, runs = self.config(vmid), self.runs(vmid)
        if config.get("template") or not snapshots.possible(configs.SORTS[self.kind_of(vmid)], config):
            return False
        self.task("POST", f"{self.path(vmid)}/snapshot", snapname="before")
        if self.random.choice([True, False]):
            self.task("POST", f"{self.path(vmid)}/snapshot/before/rollback", start=int(runs))
        return True

    def restore(self, vmid):
        node, kind, runs = self.node_of(vmid), self.kind_of(vmid), self.runs(vmid)
        self.task("POST", f"/nodes/{node}/vzdump", vmid=vmid, storage="nas")
        (saved,) = self.call("GET", f"/nodes/{node}/storage/nas/content", vmid=vmid, content="backup")
        source = {"archive": saved["volid"]}
        if kind == "lxc":
            source = {"ostemplate": saved["volid"], "restore": 1, "storage": self.config(vmid)["rootfs"].split(":")[0]}
        self._switch(vmid, False)
        self.task("POST", f"/nodes/{node}/{kind}", vmid=vmid, force=1, **source)
        self._switch(vmid, runs)
        return True


EVENTS = ("migrate", "fail_over", "back_up", "snapshot", "restore")
IMPOSSIBLE = {
    "single": {"migrate", "fail_over"},
    "rented": {"migrate", "fail_over", "snapshot"},
    "homelab": {"fail_over"},
}


@pytest.mark.slow
@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("inventory", INVENTORIES, ids=lambda path: path.stem)
def test_plan_stays_empty(inventory, seed, tmp_path, monkeypatch):
    site = Site(tmp_path, monkeypatch, inventory, seed)
    vmids = sorted(pvefiles.guests())
    events = [(event, vmid) for vmid in site.random.sample(vmids, min(len(vmids), 4)) for event in EVENTS]
    site.random.shuffle(events)
    happened = set()
    for event, vmid in events:
        site.history.append(f"{event} {vmid}")
        if getattr(site, event)(vmid):
            happened.add(event)
            site.assert_no_drift()
    assert set(EVENTS) - happened == IMPOSSIBLE.get(inventory.stem, set())

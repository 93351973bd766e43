# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Rebuilding guests: what stays, what refuses, that it happens once, and that the next run completes it."""

import datetime
import itertools
import os
import shutil
import time

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import reader
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ApiError
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.checks import values
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.container import Container
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.options import rebuild_time
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.rebuild import steps
from ansible_collections.baremetal.proxmox.plugins.module_utils.guests.vm import VirtualMachine
from ansible_collections.baremetal.proxmox.plugins.module_utils.history import reading, recorder, store
from ansible_collections.baremetal.proxmox.plugins.module_utils.history.events import Origin
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_cluster import Cluster, Killed
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.guest_stages import stages_of

STORAGES = """\
dir: local
\tpath /var/lib/vz
\tcontent images,rootdir,iso,vztmpl,import,snippets

zfspool: tank
\tpool tank
\tcontent images,rootdir

dir: isos
\tpath /var/lib/vz
\tcontent iso

dir: far
\tpath /srv/far
\tcontent images
\tnodes pve1
"""
FILES = ("import/one.raw", "import/two.raw", "import/erp.ova", "template/iso/setup.iso", "template/cache/os.tar.zst")
KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA admin"
ASKED = "2024-03-01 12:00"
FIREWALL = "[OPTIONS]\nenable: 1\n\n[RULES]\nIN SSH(ACCEPT) # by hand\n"
BASE = {"name": "base", "kind": "vm", "vmid": 800, "template": True, "image": "local:import/one.raw", "disk": "2G"}
SHOP = {"name": "shop", "kind": "vm", "vmid": 310}
WAYS = {
    "image": SHOP | {"image": "local:import/one.raw", "disk": "3G"},
    "iso": SHOP | {"iso": "local:iso/setup.iso", "disk": "2G"},
    "import": SHOP | {"source": "local:import/erp.ova"},
    "clone": SHOP | {"clone": 800},
    "container": SHOP | {"kind": "container", "image": "local:vztmpl/os.tar.zst"},
}
VM = WAYS["image"]
MODULES = {"vm": VirtualMachine, "container": Container}


class Site(Cluster):
    def __init__(self, base, monkeypatch, release="9.2"):
        super().__init__(base, monkeypatch, STORAGES, ("pve1", "pve2"), release)
        # by path, for calls that the stand-in lacks
        self.answers = {}
        for node, name in itertools.product(self.nodes, FILES):
            file = base / node / "var/lib/vz" / name
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(name)
            (base / node / "tank").mkdir(exist_ok=True)

    def send(self, method, path, params, timeout):
        if method == "GET" and path in self.answers:
            return self.answers[path]
        if not path.endswith("/import-metadata"):
            return super().send(method, path, params, timeout)
        return {"disks": {"scsi0": {"volid": "local:import/erp.ova/disk1.vmdk"}}, "net": {"net0": {"model": "vmxnet3"}}}

    def attempt(self, *entries, allow=("310 shop", "800 base"), **arguments):
        kind = entries[0]["kind"]
        items = stages_of(entries, defaults={"storage": "tank", "node": "pve2"}).first[kind]
        return self.module(MODULES[kind], config=items, allow_rebuild=list(allow), **arguments)

    def converge(self, *entries, **arguments):
        result = self.attempt(*entries, **arguments)
        assert not result["failed"], result["msg"]
        return result

    def lose_records(self):
        shutil.rmtree(self.pve / "priv/baremetal-proxmox-guests")

    def age(self):
        """Turn the guests into old ones that somebody else has created."""
        self.lose_records()
        for file in self.pve.glob("nodes/*/*/*.conf"):
            os.utime(file, (10**9, 10**9))

    def in_service(self, entry):
        if "clone" in entry:
            self.converge(BASE)
        self.converge(entry)
        sid = "vm:310" if entry["kind"] == "vm" else "ct:310"
        self.task("POST", f"{self.path(310)}/snapshot", snapname="monday")
        self.call("POST", "/pools", poolid="sales")
        self.call("PUT", "/pools", poolid="sales", vms="310")
        self.call("POST", "/access/groups", groupid="clerks")
        self.call("PUT", "/access/acl", path="/vms/310", roles="PVEVMUser", groups="clerks", propagate="0")
        self.call("POST", "/cluster/backup", id="nightly", vmid="310", schedule="02:00")
        self.call("POST", "/cluster/replication", id="310-0", type="local", target="pve1", rate="5")
        # the stand-in then runs the job
        self.call("GET", "/nodes/pve2/replication")
        # no HA manager runs here
        self.call("POST", "/cluster/ha/resources", sid=sid, state="ignored", max_restart="3")
        if self.release != "8.4":
            self.call("POST", "/cluster/ha/rules", rule="near", type="node-affinity", resources=sid, nodes="pve2")
        self.write("firewall/310.fw", FIREWALL)
        self.write("firewall/800.fw", "[OPTIONS]\nenable: 0\n")
        self.age()

    def kept(self):
        files = [file for name in ("*.cfg", "ha/*.cfg", "firewall/*") for file in self.pve.glob(name)]
        config = self.config(310)
        settings = [config.get(name) for name in ("net0", "description", "scsi0", "rootfs", "memory")]
        return {file.name: file.read_text() for file in files}, settings, self.node_of(310), self.runs(310)

    def snapshots(self):
        return [row["name"] for row in self.call("GET", f"{self.path(310)}/snapshot") if row["name"] != "current"]

    def calls(self):
        return [f"{method} {path}" for method, path, _form in self.writes]


@pytest.fixture
def site(tmp_path, monkeypatch):
    return Site(tmp_path, monkeypatch)


def asked(entry, **more):
    return entry | {"rebuild": ASKED} | more


@pytest.mark.slow
@pytest.mark.parametrize(("way", "release"), [*((way, "9.2") for way in WAYS), ("container", "8.4")])
def test_rebuild_keeps_all_but_the_data(tmp_path, monkeypatch, way, release):
    site = Site(tmp_path, monkeypatch, release)
    site.in_service(WAYS[way])
    before, entry = site.kept(), asked(WAYS[way], node="pve1")
    plan = site.converge(entry, check=True)
    assert site.writes == []
    result = site.converge(entry)
    assert (result["changes"], result["rebuilt"], result.get("warnings") or []) == (plan["changes"], [310], [])
    assert (site.kept(), site.snapshots()) == (before, [])
    assert site.converge(entry)["changes"] == []


def test_calls_and_losses(site):
    site.in_service(VM | {"disks": {"scsi1": "1G"}})
    result = site.converge(asked(VM))
    assert result["done"] == [
        "rebuild vm 310 (shop): loses tank:vm-310-cloudinit, tank:vm-310-disk-0, tank:vm-310-disk-1, snapshot monday"
    ]
    assert site.calls() == [
        "POST /nodes/pve2/qemu/310/status/shutdown",
        "DELETE /cluster/ha/resources/vm:310",
        "PUT /cluster/replication/310-0",
        "DELETE /nodes/pve1/storage/tank/content/tank:vm-310-disk-0",
        "DELETE /nodes/pve1/storage/tank/content/tank:vm-310-disk-1",
        "DELETE /cluster/replication/310-0",
        "DELETE /nodes/pve2/qemu/310",
        "POST /nodes/pve2/qemu",
        "PUT /nodes/pve2/qemu/310/resize",
        "PUT /nodes/pve2/qemu/310/config",
        "PUT /pools",
        "PUT /access/acl",
        "POST /nodes/pve2/qemu/310/status/start",
        "POST /cluster/replication",
        "POST /nodes/pve2/replication/310-0/schedule_now",
        "POST /cluster/ha/resources",
    ]


@pytest.mark.slow
@pytest.mark.parametrize("way", ["image", "clone", "container"])
def test_next_run_completes_a_rebuild_killed_after_any_write(tmp_path, monkeypatch, way):
    for done in itertools.count(1):
        site = Site(tmp_path / str(done), monkeypatch)
        site.in_service(WAYS[way])
        before, site.fuse = site.kept(), done
        try:
            site.converge(asked(WAYS[way]))
        except Killed:
            calls = site.calls()
        else:
            break
        site.converge(asked(WAYS[way]))
        assert (site.kept(), site.snapshots()) == (before, []), calls
        assert [*calls, *site.calls()].count(f"DELETE {site.path(310)}") == 1
        assert site.converge(asked(WAYS[way]))["changes"] == []
    assert done > 12


@pytest.mark.parametrize("done", [1, 3, 5])
def test_withdrawn_request_puts_the_old_guest_back(site, done):
    before = interrupted(site, done)
    assert site.converge(VM)["changed"]
    assert (site.kept(), site.snapshots()) == (before, ["monday"])


def interrupted(site, done):
    site.in_service(VM)
    before, site.fuse = site.kept(), done
    with pytest.raises(Killed):
        site.converge(asked(VM))
    return before


def test_later_request_starts_an_unfinished_rebuild_again(site):
    before = interrupted(site, 8)
    site.converge(asked(VM, rebuild="2024-04-01", image="local:import/two.raw"))
    assert ("two.raw" in str(site.writes), site.kept()) == (True, before)


@pytest.mark.parametrize("done", [6, 7])
def test_guest_that_was_restored_meanwhile_is_kept(site, done):
    entry = WAYS["container"]
    site.write("storage.cfg", STORAGES.replace("snippets", "snippets,backup"))
    site.in_service(entry)
    site.task("POST", "/nodes/pve2/vzdump", vmid="310", storage="local")
    os.utime(site.pve / "nodes/pve2/lxc/310.conf", (10**9, 10**9))
    (backup,) = site.call("GET", "/nodes/pve2/storage/local/content", content="backup")
    files, site.fuse = site.kept()[0], done
    with pytest.raises(Killed):
        site.converge(asked(entry))
    site.task("POST", "/nodes/pve2/lxc", vmid="310", ostemplate=backup["volid"], restore="1", force="1", storage="tank")
    result = site.converge(asked(entry))
    assert ("rebuilt" in result, "DELETE" in str(site.calls()), site.kept()[0]) == (False, False, files)
    assert site.converge(asked(entry))["changes"] == []


def test_resumed_rebuild_does_not_undo_later_edits(site):
    interrupted(site, 12)
    site.write("firewall/310.fw", "[OPTIONS]\n")
    assert site.converge(asked(VM))["rebuilt"] == [310]
    assert site.read("firewall/310.fw") == "[OPTIONS]\n"


def test_resumed_rebuild_is_checked_and_can_leave_a_failed_node(site):
    interrupted(site, 6)
    assert "job 310-0 will fail" in site.attempt(asked(VM, storage="local"))["msg"]
    site.set_offline("pve2")
    assert "begun on pve2, which is offline" in site.attempt(asked(VM))["msg"]
    assert "does not get back the replication job" in str(site.converge(asked(VM, node="pve1"))["warnings"])
    assert (site.node_of(310), site.runs(310)) == ("pve1", True)


def test_bind_mount_of_a_replicated_guest_refuses(site):
    entry = WAYS["container"] | {"node": "pve1"}
    site.converge(entry)
    site.call("POST", "/cluster/replication", id="310-0", type="local", target="pve2", disable="1")
    site.age()
    site.write("priv/baremetal-proxmox-guests/310.json", '{"request": null}')
    message = site.attempt(asked(entry, mounts={"mp0": {"source": "/srv/none", "mp": "/srv"}}))["msg"]
    assert ("cannot replicate /srv/none" in message, "No such file" in message, site.writes) == (True, True, [])


def test_another_guest_inherits_nothing_from_an_unfinished_rebuild(site):
    interrupted(site, 6)
    assert "unfinished rebuild of shop" in site.attempt(VM | {"name": "mail"})["msg"]
    shutil.rmtree(site.pve / "priv/baremetal-proxmox-rebuilds")
    site.converge(VM | {"name": "mail"})
    assert "310" not in site.read("user.cfg")


@pytest.mark.slow
@pytest.mark.parametrize("way", ["image", "container"])
@pytest.mark.parametrize("records", [True, False])
def test_request_rebuilds_only_once(site, way, records):
    entry = WAYS[way] | {"running": False}
    site.converge(entry)
    site.age()
    (file,) = site.pve.glob("nodes/pve2/*/310.conf")
    backup = file.read_text()
    assert site.converge(asked(entry))["rebuilt"] == [310]
    if not records:
        site.lose_records()
    for event in (
        lambda: site.converge(entry),
        lambda: file.write_text(backup),
        lambda: site.task("POST", f"{site.path(310)}/migrate", target="pve1"),
    ):
        event()
        for moment in ("2023-01-01", ASKED):
            result = site.converge(asked(entry, rebuild=moment))
            assert (result["changes"], "is not rebuilt" in str(result.get("warnings"))) == ([], not records)


def test_new_guest_is_only_rebuilt_by_a_later_request(site, monkeypatch):
    site.converge(asked(VM), allow=())
    assert not site.converge(asked(VM))["changed"]
    assert "because it was built at" in str(site.converge(asked(VM, rebuild="2024-04-01"))["warnings"])
    site.task("POST", f"{site.path(310)}/status/stop")
    clock = time.time
    monkeypatch.setattr(time, "time", lambda: clock() + 60)
    # a backup after the request does not outdate it
    os.utime(site.pve / "nodes/pve2/qemu-server/310.conf", (clock() + 50, clock() + 50))
    assert site.converge(asked(VM, rebuild=rebuild_time.format_time(clock() + 30)))["rebuilt"] == [310]
    assert not site.runs(310)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "keys", "arguments", "message"),
    [
        ("", {}, {"allow": ["310"], "allow_remove": ["310 shop"]}, "set allow_rebuild: ['310 shop']"),
        ("", {}, {"require_backup": "1d"}, "Back it up"),
        ("protection: 1\n", {"protection": False}, {}, "is protected"),
        ("lock: snapshot\n", {}, {}, "is locked (snapshot)"),
        ("", {"name": "mail"}, {}, "belongs to the VM shop"),
        ("", {"rebuild": "2999-01-01"}, {}, "is in the future"),
        ("", {"rebuild": True}, {}, "expected the time of the request"),
        ("", {"rebuild": "2024-13-01"}, {}, "expected the time of the request"),
        ("", {"image": None}, {}, "would be empty"),
        ("", {"image": "local:import/three.raw"}, {}, "no volume `local:import/three.raw`"),
        ("", {"image": "tank:vm-310-disk-0"}, {}, "would destroy tank:vm-310-disk-0"),
        ("", {"disks": {"scsi1": {"source": "tank:vm-310-disk-0"}}}, {}, "would destroy tank:vm-310-disk-0"),
        ("", {"image": None, "clone": 800, "full": True, "disks": {"scsi0": {"storage": "local"}}}, {}, "will fail"),
        ("", {"image": None, "clone": 801}, {}, "no VM `801`"),
        ("", {"image": None, "clone": 800, "disk": "1G"}, {}, "2G"),
        ("", {"storage": "far"}, {}, "far is not available on pve2"),
        ("", {"storage": "isos"}, {}, "content type images"),
        ("", {"storage": "local"}, {}, "replication job 310-0 will fail"),
        ("", {"disk": "900T"}, {}, "without the old volumes"),
        ("", {"bridge": "vmbr9"}, {}, "no bridge `vmbr9`"),
        ("", {"cicustom": "user=local:snippets/u.yml"}, {}, "no snippet `u.yml`"),
        ("", {"pci": {"hostpci0": {"mapping": "gpu"}}}, {}, "no hardware mapping `gpu`"),
        ("", {"template": True}, {}, "cannot be an HA resource"),
    ],
)
def test_refusal_comes_before_any_change(site, line, keys, arguments, message):
    site.converge(BASE)
    site.in_service(VM)
    file = site.pve / "nodes/pve2/qemu-server/310.conf"
    file.write_text(line + file.read_text())
    os.utime(file, (10**9, 10**9))
    plan, result = (site.attempt(asked(VM, **keys), check=check, **arguments) for check in (True, False))
    assert (result["failed"], site.writes) == (True, [])
    assert message in result["msg"]
    assert message in f"{plan.get('msg')} {plan.get('warnings')}"


def stopped_shop(site, line=""):
    site.write("nodes/pve2/qemu-server/310.conf", f"{line}name: shop\nscsi0: tank:vm-310-disk-0,size=3G\n")
    os.utime(site.pve / "nodes/pve2/qemu-server/310.conf", (10**9, 10**9))


@pytest.mark.parametrize(
    ("line", "keys", "message"),
    [
        pytest.param("", {"name": "mail"}, "belongs to the VM shop", id="other_name"),
        pytest.param("protection: 1\n", {"protection": False}, "is protected", id="protected"),
        pytest.param("lock: snapshot\n", {}, "is locked (snapshot)", id="locked"),
        pytest.param("lock: backup\n", {}, "is locked (backup)", id="stale_lock"),
        pytest.param("", {"rebuild": "2999-01-01"}, "is in the future", id="future"),
        pytest.param(
            "",
            {"image": None, "disk": None, "source": "local:import/erp.ova", "storage": "isos"},
            "does not take the content type images",
            id="content",
        ),
    ],
)
def test_old_guest_is_not_destroyed(site, line, keys, message):
    stopped_shop(site, line)
    assert message in site.attempt(asked(VM, **keys))["msg"]
    assert site.writes == []


def test_old_guest_is_not_destroyed_while_the_new_storage_is_inactive(site):
    stopped_shop(site)
    site.write("storage.cfg", f"{STORAGES}\ndir: nvme\n\tpath /mnt/nvme\n\tcontent images\n\tcreate-base-path 0\n")
    assert "storage nvme is not available on pve2" in site.attempt(asked(VM, storage="nvme"))["msg"]
    assert site.writes == []


def test_guest_of_ha_is_not_rebuilt_as_a_template(site):
    stopped_shop(site)
    site.call("POST", "/cluster/ha/resources", sid="vm:310", state="ignored")
    assert "a template cannot be an HA resource" in site.attempt(asked(VM, template=True))["msg"]
    assert site.writes == []


def old_guest(site, entry):
    site.converge(entry | {"node": "pve1"})
    site.age()
    path = {"path": "/tank/subvol-310-disk-0" if entry["kind"] == "container" else "/dev/zvol/tank/vm-310-disk-0"}
    for name in ("subvol", "vm"):
        site.answers[f"/nodes/pve1/storage/tank/content/tank:{name}-310-disk-0"] = path


USES = pytest.mark.parametrize(
    ("way", "file", "text", "refuses"),
    [
        ("image", "pve1/qemu-server", "scsi1: tank:vm-310-disk-0,size=3G", True),
        ("image", "pve1/qemu-server", "scsi1: /dev/zvol/tank/vm-310-disk-0", True),
        ("container", "pve1/lxc", "mp0: /tank/subvol-310-disk-0/media,mp=/media", True),
        ("container", "pve1/lxc", "mp0: /tank/subvol-310-disk-01,mp=/media", False),
        ("container", "pve2/lxc", "mp0: /tank/subvol-310-disk-0,mp=/media", False),
        ("image", "pve1/qemu-server", "cores: 1\n\n[PENDING]\nscsi1: tank:vm-310-disk-0", True),
        ("image", "pve2/qemu-server", "scsi1: tank:vm-310-disk-0,size=3G", False),
        ("image", "pve1/qemu-server", "unused0: tank:vm-310-disk-0", False),
        ("image", "pve1/qemu-server", "cores: 1\n\n[monday]\nscsi1: tank:vm-310-disk-0", False),
    ],
)


@pytest.mark.slow
@USES
def test_volume_that_an_unlisted_guest_uses_refuses(site, way, file, text, refuses):
    old_guest(site, WAYS[way])
    site.write(f"nodes/{file}/311.conf", f"{text}\n")
    for check in (True, False):
        result = site.attempt(asked(WAYS[way]), check=check)
        assert (result["failed"], "311 uses as" in result.get("msg", "")) == (refuses, refuses), result.get("msg")
    assert bool(site.writes) != refuses


@USES
def test_volume_that_an_unlisted_guest_uses_refuses_a_removal(site, way, file, text, refuses):
    old_guest(site, WAYS[way])
    site.write(f"nodes/{file}/311.conf", f"{text}\n")
    for check in (True, False):
        result = site.attempt(WAYS[way] | {"state": "absent"}, allow_remove=["310 shop"], check=check)
        assert (result["failed"], "311 uses as" in result.get("msg", "")) == (refuses, refuses), result.get("msg")
    assert any(site.pve.glob("nodes/pve1/*/310.conf")) == refuses


@pytest.mark.parametrize(
    ("other", "refuses"),
    [
        ({"state": "absent"}, False),
        ({"disks": {"scsi1": None}}, False),
        ({"disks": {"scsi1": {"storage": "local"}}, "move_volumes": True}, False),
        ({"disks": {"scsi1": {"ssd": True}}}, True),
    ],
)
def test_removal_heeds_what_the_same_run_does_to_the_user_of_a_detached_volume(site, other, refuses):
    site.write("nodes/pve1/qemu-server/310.conf", "name: shop\nunused0: tank:vm-310-disk-0\n")
    site.write("nodes/pve1/qemu-server/311.conf", "name: till\nscsi1: tank:vm-310-disk-0,size=3G\n")
    config = [{"vmid": 310, "state": "absent"}, {"vmid": 311, **other}]
    result = site.module(VirtualMachine, config=config, allow_remove=["310 shop", "311 till"], check=True)
    loss = "the removal would destroy tank:vm-310-disk-0, which VM 311 till uses as scsi1"
    assert (result["failed"], loss in result.get("msg", "")) == (refuses, refuses), result.get("msg")


def test_volume_that_the_same_run_attaches_refuses_a_removal(site):
    old_guest(site, WAYS["container"])
    site.write("nodes/pve1/lxc/311.conf", "hostname: till\n")
    mounts = {"mp0": {"source": "/tank/subvol-310-disk-0", "mp": "/old"}}
    config = [{"vmid": 310, "state": "absent"}, {"vmid": 311, "mounts": mounts}]
    result = site.module(Container, config=config, allow_remove=["310 shop"])
    assert "would destroy tank:subvol-310-disk-0, which container 311 uses as mp0" in result["msg"]
    assert site.writes == []


def test_volume_on_a_shared_storage_refuses_a_removal_from_any_node(site):
    site.write("storage.cfg", f"{STORAGES}\ndir: nas\n\tpath /mnt/nas\n\tcontent images\n\tshared 1\n")
    for vmid, node in ((310, "pve1"), (311, "pve2")):
        site.write(f"nodes/{node}/qemu-server/{vmid}.conf", "name: shop\nscsi1: nas:310/vm-310-disk-0.raw,size=3G\n")
    result = site.module(VirtualMachine, config=[{"vmid": 310, "state": "absent"}], allow_remove=["310 shop"])
    assert "which VM 311 shop uses as scsi1" in result["msg"]
    assert site.writes == []


def test_path_of_an_old_volume_refuses(site):
    old_guest(site, VM)
    device = site.root / "dev/zvol/tank/vm-310-disk-0"
    device.parent.mkdir(parents=True, exist_ok=True)
    device.touch()
    result = site.attempt(asked(VM, disks={"scsi1": {"source": "/dev/zvol/tank/vm-310-disk-0"}}))
    assert ("would destroy tank:vm-310-disk-0" in result.get("msg", ""), site.writes) == (True, [])


def test_volume_id_in_place_of_a_path_leaves_the_old_vm(site):
    old_guest(site, VM)
    site.task("POST", "/nodes/pve1/qemu", vmid=777, scsi0="tank:1")
    result = site.attempt(asked(VM, disks={"scsi1": {"source": "tank:vm-777-disk-0"}}))
    assert ("expected a path on the node" in result.get("msg", ""), site.writes) == (True, [])


def test_volume_with_the_name_of_another_vendor_is_named(site):
    site.write(
        "nodes/pve1/qemu-server/310.conf", "name: shop\nscsi0: drbd:pm-1a2b_310,size=3G\nscsi1: drbd:pm-3c4d_311\n"
    )
    os.utime(site.pve / "nodes/pve1/qemu-server/310.conf", (10**9, 10**9))
    site.answers["/nodes/pve1/storage/drbd/content"] = [{"volid": "drbd:pm-1a2b_310", "vmid": 310}]
    assert "because drbd:pm-1a2b_310 would be lost" in site.attempt(asked(VM), allow=[])["msg"]


@pytest.mark.parametrize(("way", "key"), [("image", "ostype"), ("clone", "scsihw"), ("container", "arch")])
def test_mistyped_value_is_refused_without_a_trial(site, way, key):
    site.in_service(WAYS[way])
    before = site.kept(), site.config(310)
    assert f"[310].{key}: expected one of " in site.attempt(asked(WAYS[way], **{key: "typo"}))["msg"]
    assert (site.kept(), site.config(310), site.calls()) == (*before, [])


@pytest.mark.parametrize(("way", "key"), [("image", "ostype"), ("clone", "scsihw"), ("container", "arch")])
def test_value_that_only_proxmox_rejects_leaves_the_old_guest(site, way, key, monkeypatch):
    monkeypatch.setattr(values, "check_values", lambda _definition, _change: ())
    site.in_service(WAYS[way])
    before = site.kept(), site.config(310)
    result = site.attempt(asked(WAYS[way], **{key: "typo"}))
    assert f"[310].{key}: Proxmox rejects it: value 'typo'" in result["msg"]
    assert (site.kept(), site.config(310), site.calls()) == (*before, [f"PUT {site.path(310)}/config"])


@pytest.mark.parametrize("way", ["image", "container"])
def test_trial_of_valid_settings_does_not_change_the_old_guest(site, way):
    site.in_service(WAYS[way])
    before, site.fuse = site.config(310), 1
    with pytest.raises(Killed):
        site.attempt(asked(WAYS[way], cores=7))
    assert (site.config(310), site.calls()) == (before, [f"PUT {site.path(310)}/config"])
    site.converge(asked(WAYS[way], cores=7))
    assert int(site.config(310)["cores"]) == 7


@pytest.mark.slow
@pytest.mark.parametrize(("keys", "defaults", "size"), [({}, {"disk": "1G"}, "2G"), ({"disk": "3G"}, {}, "3G")])
@pytest.mark.parametrize("slot", ["scsi0", "virtio0"])
def test_clone_is_sized_as_a_new_one(site, slot, keys, defaults, size):
    site.apply(
        VirtualMachine,
        {"vmid": 800, "node": "pve1", "template": True, "disks": {slot: {"storage": "tank", "size": "2G"}}},
    )
    site.converge(WAYS["clone"] | {"node": "pve1"})
    site.age()
    items = stages_of([asked(WAYS["clone"], **keys)], defaults=defaults).first["vm"]
    result = site.module(VirtualMachine, config=items, allow_rebuild=["310 shop"])
    assert result.get("rebuilt") == [310], result["msg"]
    assert f"size={size}" in site.config(310)[slot]


def test_replica_on_an_offline_node_refuses(site):
    site.converge(VM | {"node": "pve1"})
    site.call("POST", "/cluster/replication", id="310-0", type="local", target="pve2")
    site.age()
    site.set_offline("pve2")
    assert "its replica on pve2 cannot be deleted" in site.attempt(asked(VM))["msg"]
    assert site.writes == []


def test_template_is_only_rebuilt_with_its_linked_clones(site):
    site.in_service(WAYS["clone"])
    before, base = site.kept(), asked(BASE, image="local:import/two.raw")
    assert "has linked clones: 310" in site.attempt(base, WAYS["clone"])["msg"]
    assert site.writes == []
    assert site.converge(asked(WAYS["clone"]), base)["rebuilt"] == [310, 800]
    assert (site.kept(), str(site.config(800)["template"])) == (before, "1")


@pytest.mark.parametrize("value", [datetime.date(2024, 3, 1), "2024-03-01T02:00:00+02:00", "2024-03-01 00:00 UTC"])
def test_forms_of_a_time(value):
    assert rebuild_time.FIELD.read(value) == "2024-03-01 00:00:00"


def test_another_source_is_reported_once_with_its_guests(site):
    site.converge(BASE, VM)
    assert "outdated" not in site.converge(BASE, VM)
    newer = [entry | {"image": "local:import/two.raw"} for entry in (BASE, VM)]
    result = site.converge(*newer, check=True)
    assert result["changes"] == []
    assert result["outdated"] == [
        "template 800 base, VM 310 shop: created from local:import/one.raw, but image (import_from) is now"
        " local:import/two.raw. That takes a rebuild, see docs/rebuild.md"
    ]
    assert "but clone is now 800" in site.converge(WAYS["clone"])["outdated"][0]
    # another VM with this VMID
    site.call("PUT", f"{site.path(310)}/config", smbios1="uuid=00000000-0000-0000-0000-000000000001")
    assert "outdated" not in site.converge(newer[1])
    site.lose_records()
    assert "outdated" not in site.converge(*newer)


def test_history_has_one_line_for_a_rebuild(site, monkeypatch):
    site.converge(VM)
    site.age()
    monkeypatch.setattr(store, "PMXCFS", site.pve)
    monkeypatch.setattr(store, "log", lambda *_arguments: None)
    monkeypatch.setenv(recorder.VARIABLE, recorder.Request(Origin("a1"), 1, "pve1", "vm").encode())
    site.converge(asked(VM))
    assert [(one.action, one.state) for one in reading.read().records["a1"].changes()] == [("rebuild", "done")]


@pytest.mark.parametrize(
    "lines",
    [
        {"config": [{"vmid": 310, "state": "absent"}], "allow_remove": ["310 app2"]},
        {"config": [], "state": "overridden", "allow_remove": ["310 app2"]},
        {"config": [{"vmid": 310, "rebuild": ASKED, "boot": ["net0"]}], "allow_rebuild": ["310 app2"]},
    ],
)
def test_old_confirmation_does_not_point_at_the_next_guest(site, lines):
    site.converge(VM)
    site.age()
    message = site.module(VirtualMachine, **lines)["msg"]
    assert "`app2` is gone or renamed, and another guest `shop` now has its VMID. Delete the old lines" in message
    assert ("310 shop" in message, site.writes) == (False, [])


@pytest.mark.slow
@pytest.mark.parametrize("pool", ["next", None])
def test_rebuilt_guest_gets_the_pool_of_its_entry(site, pool):
    site.in_service(VM)
    site.call("POST", "/pools", poolid="next")
    site.converge(asked(VM, pool=pool))
    assert [row.get("pool") for row in site.call("GET", "/cluster/resources", type="vm")] == [pool]


def switch_filter_on(site):
    text = site.call("GET", f"{site.path(310)}/config")["net0"]
    site.call("PUT", f"{site.path(310)}/config", net0=f"{text},firewall=1")


@pytest.mark.parametrize("way", WAYS)
def test_interface_stays_filtered(site, way):
    site.in_service(WAYS[way])
    switch_filter_on(site)
    for file in site.pve.glob("nodes/*/*/*.conf"):
        os.utime(file, (10**9, 10**9))
    assert site.converge(WAYS[way] | {"rebuild": ASKED})["rebuilt"] == [310]
    assert "firewall=1" in site.call("GET", f"{site.path(310)}/config")["net0"].split(",")


def test_entry_can_switch_the_filter_off(site):
    site.converge(VM)
    switch_filter_on(site)
    site.age()
    site.converge(VM | {"rebuild": ASKED, "networks": {"net0": {"bridge": "vmbr0", "firewall": False}}})
    assert "firewall=1" not in site.call("GET", f"{site.path(310)}/config")["net0"]


def test_old_guest_stays_if_the_controller_goes_during_the_wait_for_a_backup(site, monkeypatch):
    site.in_service(VM)
    before = site.kept()
    monkeypatch.setattr(steps, "await_backup", lambda *_: monkeypatch.setattr(reader, "abandoned", lambda: True))
    assert "Ansible is no longer connected" in site.attempt(asked(VM))["msg"]
    assert (site.writes, site.kept()) == ([], before)


def assert_old_guest_stays(site, result, message):
    assert message in result["msg"]
    assert (site.snapshots(), site.runs(310)) == (["monday"], True)


def test_old_guest_stays_while_the_source_of_its_clone_is_locked(site):
    """A new guest would only wait for the task."""
    site.converge(BASE | {"template": False, "running": False})
    site.in_service(VM)
    entry = asked(WAYS["clone"], full=True)
    result = site.during(lambda: site.attempt(entry), "POST", "/nodes/pve2/qemu/800/snapshot", snapname="now")
    assert_old_guest_stays(site, result, "its source is locked (snapshot)")
    assert site.writes == []


def test_old_guest_stays_while_the_source_of_its_clone_is_offline(site):
    site.converge(BASE | {"node": "pve2"})
    old_guest(site, VM)
    site.set_offline("pve2")
    result = site.attempt(asked(WAYS["clone"], node="pve1"))
    assert "its source is on the node pve2, which is offline" in result["msg"] and site.writes == []


@pytest.mark.parametrize(
    ("call", "keys", "reason", "message"),
    [
        ("GET two.raw", {"image": "local:import/two.raw"}, "bad header", "cannot read local:import/two.raw on pve2"),
        ("PUT config", {"sshkeys": [KEY]}, "SSH public key validation error", "Proxmox rejects one of these keys"),
    ],
    ids=["image", "key"],
)
def test_old_guest_stays_if_proxmox_rejects_a_part_of_the_new_one(site, monkeypatch, call, keys, reason, message):
    def send(method, path, params, timeout):
        if f"{method} {path.rpartition('/')[2]}" == call:
            raise ApiError(500, method, path, reason)
        return real_send(method, path, params, timeout)

    site.in_service(VM)
    real_send = site.send
    monkeypatch.setattr(site, "send", send)
    assert_old_guest_stays(site, site.attempt(asked(VM, **keys)), message)
    assert site.writes == []


def test_damaged_journal_stops_an_unfinished_rebuild(site):
    interrupted(site, 8)
    site.write("priv/baremetal-proxmox-rebuilds/310.json", '{"name": "shop"}')
    assert "310.json is damaged" in site.attempt(asked(VM))["msg"] and site.writes == []


def test_half_built_guest_is_not_put_into_service(site, monkeypatch):
    def finish_after_a_dead_task(*arguments):
        site.call("PUT", "/nodes/pve2/qemu/310/config", lock="clone")
        return finish(*arguments)

    site.in_service(VM)
    finish = steps.finish_new_guest
    monkeypatch.setattr(steps, "finish_new_guest", finish_after_a_dead_task)
    assert "a task has died, and left it locked (clone)" in site.attempt(asked(VM))["msg"]
    assert not site.runs(310) and site.call("GET", "/cluster/ha/resources") == []
    assert (site.pve / "priv/baremetal-proxmox-rebuilds/310.json").exists()

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Whatever removes, wipes or moves refuses a malformed name, and writes nothing."""

import re

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog.all import RESOURCES
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.modules.ceph_mds import CephMds
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.modules.ceph_mgr import CephMgr
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.modules.ceph_mon import CephMon
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError
from ansible_collections.baremetal.proxmox.plugins.module_utils.network.interfaces.checks import check_interfaces
from ansible_collections.baremetal.proxmox.plugins.module_utils.storage import converge as disks
from ansible_collections.baremetal.proxmox.plugins.modules import (
    apt_repositories,
    cluster,
    node_settings,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.disks import fake_disks
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.fake_api import (
    FakeClient,
    FakeTransport,
    run_module,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import (
    backup_site,
    contract,
    lost_node,
    test_ceph_mgr_mds,
    test_ceph_osd_removal,
    test_ceph_quorum,
    test_ceph_rgw,
    test_cluster_qdevice,
    test_file_backup,
    test_guest_migrate,
    test_guest_snapshot,
    test_node_datasets,
    test_node_iscsi,
    test_node_remove,
    test_node_settings,
    test_packages,
    test_planned_changes,
)
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.standin_api import runner
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_contract import CASES
from hypothesis import Phase, example, given, seed, settings
from hypothesis import strategies as st

api, apt = test_guest_migrate.fixture_api, test_planned_changes.api
daemons, osds, gateway = test_ceph_mgr_mds.world, test_ceph_osd_removal.world, test_ceph_rgw.node
voters, host, debian = test_cluster_qdevice.world, test_node_settings.machine, test_packages.machine
site, monitors = backup_site.fixture_site, test_ceph_quorum.world


def for_malformed(good, attempt, *, valid=()):
    """Calls attempt with names that a path or a command could take for `good`, or for what is around it.

    valid: forms that are proper names here, with {} for the good one.
    """
    forms = ["", " ", ".", "..", "/", "{}/", "/{}", "../{}", "-{}", "--{}"]
    # at most one "..", so that a module that fails this test stays inside its temporary directory
    parts = st.lists(st.sampled_from(["", ".", good]) | st.text("abz019-%?#* ", max_size=4), max_size=3)
    paths = st.builds(
        lambda before, dots, after: "/".join([*before, dots, *after]), parts, st.sampled_from([".", ".."]), parts
    )

    def check(name):
        attempt(name)

    test = given(paths)(check)
    for form in (one for one in forms if one not in valid):
        test = example(form.format(good))(test)
    limits = settings(max_examples=12, deadline=None, database=None, phases=[Phase.explicit, Phase.generate])
    seed(1)(limits(test))()


def refuses(root, good, run, writes=list, **more):
    def files():
        # the stand-in logs, and caches what it reads
        paths = (path for path in root.rglob("*") if not {"log", "run"} & set(path.relative_to(root).parts))
        return {path: (path.stat().st_size, path.stat().st_mtime_ns) for path in paths if path.is_file()}

    def attempt(name):
        result = run(name)
        assert (result["failed"], writes()) == (True, []), result
        assert files() == before

    before = files()
    for_malformed(good, attempt, **more)


DASH = ("-{}", "--{}")
# Proxmox and Ceph accept these names, and the API takes them as text
DASH_IS_VALID = {"role", "group", "user", "token", "acl", "pool", "guest_image", "pbs_user", "pbs_token", "pbs_acl"}
DASH_IS_VALID |= {"ceph_pool", "ceph_fs", "ceph_crush_rule"}
HEADS = {
    "ceph_config": {"who": "osd", "name": "osd_memory_target"},
    "ceph_flags": {"name": "noout"},
    "guest_snippet": {"storage": "local", "name": "vendor.yml"},
    "guest_image": {"storage": "local", "name": "debian.iso"},
    "pbs_namespace": {"store": "store1", "ns": "site"},
}


class Connected(Exception):
    """The module has accepted its names."""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("resource", "option"),
    [(one, field.option) for one in RESOURCES if not one.single for field in (*one.scope, one.key)],
    ids=lambda value: getattr(value, "module", value),
)
def test_resources_are_refused_before_they_connect(resource, option, monkeypatch):
    table = getattr(resource, "option", "config")
    case = CASES.get(resource.module) or CASES.get(f"sdn.{table}")
    head = case.head(case.items[0]) if case else HEADS.get(resource.module, {"name": "data"})

    def connect(_module):
        raise Connected

    def run(name):
        module = runner(resource)(*([resource] if table == "config" else []), connect=connect)
        module.monitors = connect
        return run_module(
            monkeypatch, lambda _connect: module.run(), {table: [{**head, option: name}], "state": "deleted"}
        )

    def attempt(name):
        assert option in run(name)["msg"]

    with pytest.raises(Connected):
        run(head[option])
    valid = [*(DASH if resource.module in DASH_IS_VALID else ()), *(["/", "{}/", "/{}"] if option == "path" else ())]
    # only a key in the JSON of a command
    valid += ["{}/", *DASH] if (resource.module, option) == ("ceph_config", "name") else []
    for_malformed(str(head[option]), attempt, valid=valid)


def test_client_sends_no_malformed_path():
    def attempt(name):
        with pytest.raises(InputError, match="was not sent"):
            FakeClient(FakeTransport([])).delete(f"/nodes/pve1/qemu/100/snapshot/{name}")

    for_malformed("now", attempt, valid=(" ", *DASH))


@pytest.mark.parametrize("good", ["pve1", "pve3"])
def test_names_of_node_remove(api, tmp_path, monkeypatch, good):
    test_node_remove.with_dead_node(api, tmp_path, monkeypatch)
    refuses(api.pve, good, lambda name: test_node_remove.run(api, name=name), lambda: api.writes)


@pytest.mark.slow
@pytest.mark.parametrize("good", ["pve1", "pve3"])
def test_names_of_node_recover(tmp_path, monkeypatch, good):
    site = lost_node.LossSite(tmp_path, monkeypatch)
    site.kill("pve3")
    refuses(site.pve, good, lambda name: site.recover(nodes=[name], remove=[name]), lambda: site.writes)


@pytest.mark.slow
@pytest.mark.parametrize(("option", "good"), [("node", "pve2"), ("storage", "tank"), ("all_of", "pve1")])
def test_names_of_guest_migrate(api, option, good):
    def run(name):
        guest = {"vmid": 110, "node": "pve2"}
        if option == "all_of":
            return test_guest_migrate.migrate(api, guest, all_of=name)
        return test_guest_migrate.migrate(api, {**guest, option: name})

    refuses(api.pve, good, run, lambda: api.writes)


def test_names_of_guest_rollback(api):
    def run(name):
        return test_guest_snapshot.roll_back(api, {"vmid": 110, "snapshot": name}, allow_rollback=["110 web"])

    api.call("POST", "/nodes/pve1/qemu/110/snapshot", snapname="now")
    refuses(api.pve, "now", run, lambda: api.writes)
    assert run("now")["changed"]


@pytest.mark.slow
@pytest.mark.parametrize("option", ["name", "backup", "node", "backup_storage", "storages"])
def test_names_of_guest_restore(site, option):
    def run(name):
        if option in ("backup_storage", "storages"):
            return site.restore(110, **{option: {"guests": name} if option == "storages" else name})
        return site.restore({"vmid": 110, option: name})

    good = {"name": "web", "backup": site.saved(110), "node": "pve1", "backup_storage": "backup", "storages": "other"}
    site.lose(110)
    # empty is the same as unset
    valid = [""] if option in ("name", "node", "backup_storage") else []

    def attempt(name):
        assert (run(name)["failed"], site.writes, sorted(site.guests())) == (True, [], [120])

    for_malformed(good[option], attempt, valid=valid)
    assert run(good[option])["changed"]


def test_names_of_guest_drill_and_guest_backup(site):
    def attempt(name):
        assert (site.drill(110, storages={"guests": name})["failed"], site.writes) == (True, [])
        assert (site.backup(110, storage=name)["failed"], site.writes) == (True, [])

    site.saved(110)
    for_malformed("other", attempt)


@pytest.mark.parametrize("module", [CephMon, CephMgr, CephMds])
def test_names_of_ceph_daemons(daemons, module):
    def run(name):
        return daemons.run(module, {"name": name, "state": "absent"})

    daemons.initialize("pve1")
    refuses(daemons.root, "pve1", run, lambda: daemons.api.calls + daemons.cli.done + daemons.ceph.calls)


def test_names_of_ceph_quorum(monitors):
    refuses(
        monitors.root, "pve2", lambda name: test_ceph_quorum.run(monitors, [name, "pve3"]), lambda: monitors.cli.done
    )


def test_names_of_ceph_rgw(gateway, monkeypatch):
    test_ceph_rgw.create(gateway, monkeypatch)
    refuses(gateway.root, "pve2", lambda name: test_ceph_rgw.run(gateway, monkeypatch, name=name, state="absent"))


@pytest.mark.parametrize("option", ["device", "db_device", "wal_device", "device_class", "crush_location"])
def test_names_of_ceph_osd(osds, tmp_path, option):
    disk = test_ceph_osd_removal.A

    def run(name):
        entry = {"device": disk, "wipe": True, option: {"rack": name} if option == "crush_location" else name}
        return osds.run(entry, allow_wipe=True, cleanup=True, state="absent" if option == "device" else "present")

    refuses(tmp_path, disk if option.endswith("device") else "fast", run, lambda: osds.writes)


def test_names_of_node_storage_and_pbs_disk():
    def attempt(name):
        with pytest.raises(InputError, match=r"\.name: "):
            disks.plan(fake_disks.FakeApi(), empty, fake_disks.wanted(fake_disks.one(name)))

    empty = fake_disks.FakeDisks(fake_disks.disk(fake_disks.A))
    for_malformed("store1", attempt)


def test_names_of_node_datasets(tmp_path, monkeypatch):
    node = test_node_datasets.Host(tmp_path, monkeypatch)

    def destroy(name):
        return node.module({"name": name, "state": "absent"}, allow_remove=[name])

    refuses(tmp_path, "tank/a", destroy, lambda: node.changes)


def test_names_of_node_iscsi(tmp_path, monkeypatch):
    node = test_node_iscsi.Host(tmp_path, monkeypatch)
    node.converge(test_node_iscsi.LOGIN)
    refuses(tmp_path, test_node_iscsi.TARGET, lambda name: node.module({"target": name, "state": "absent"}))


def test_names_of_cluster_qdevice(voters, monkeypatch):
    test_cluster_qdevice.configure(voters)
    good = test_cluster_qdevice.ADDRESS
    refuses(voters.root, good, lambda name: test_cluster_qdevice.converge(monkeypatch, voters, address=name))


def test_names_of_cluster(monkeypatch):
    def attempt(name):
        arguments = {"name": "rack", "links": [{"number": 0, "address": name}], "peer": {"address": name}}
        message = run_module(monkeypatch, lambda _connect: cluster.main(), arguments)["msg"]
        assert "links[0].address: " in message
        assert "peer.address: " in message or not name

    monkeypatch.setattr("os.geteuid", lambda: 0)
    for_malformed("pve1", attempt)


@pytest.mark.parametrize(
    ("good", "config"),
    [
        ("pve1", lambda name: {"fqdn": name, "address": "192.0.2.1"}),
        ("vm/swappiness", lambda name: {"sysctl": {name: 1}}),
        ("UTC", lambda name: {"timezone": name}),
        ("ntp", lambda name: {"ntp_servers": [name]}),
    ],
)
def test_names_of_node_settings(host, monkeypatch, good, config):
    monkeypatch.setattr("socket.sethostname", lambda name: pytest.fail(f"renamed to {name!r}"))
    refuses(host.root, good, lambda name: test_node_settings.run(monkeypatch, node_settings, config=config(name)))


def test_names_of_packages(debian, monkeypatch):
    refuses(debian.root, "chrony", lambda name: test_packages.run(debian, monkeypatch, name=[name], record="install"))


def test_names_of_apt_repositories(apt, tmp_path, monkeypatch):
    def run(name):
        item = {**test_planned_changes.REPOSITORY["config"][0], "name": name, "keyring_url": None}
        return run_module(monkeypatch, lambda _connect: apt_repositories.main(), {"config": [item]})

    refuses(tmp_path, "proxmox", run)


def test_names_of_node_network():
    def attempt(name):
        assert check_interfaces([{"name": name, "type": "bridge"}])

    assert not check_interfaces([{"name": "vmbr0", "type": "bridge"}])
    for_malformed("vmbr0", attempt)


def test_names_of_file_backup(tmp_path):
    host = test_file_backup.Host(tmp_path)

    def attempt(name):
        with pytest.raises(InputError):
            host.converge({"name": name, "state": "absent"})

    for_malformed("wiki", attempt)
    assert (host.asked, list(tmp_path.iterdir())) == ([], [])


ABOVE = {"node_remove", "guest_migrate", "guest_rollback", "ceph_mon", "ceph_mgr", "ceph_mds", "ceph_rgw", "ceph_osd"}
ABOVE |= {"node_storage", "pbs_disk", "cluster_qdevice", "cluster", "node_settings", "packages", "apt_repositories"}
ABOVE |= {"node_network", "install_answer", "file_backup", "guest_restore", "node_datasets", "node_iscsi"}
# They take no names, or only compare them with what exists
WITHOUT_NAMES = {"node_maintenance", "ceph_mgr_module", "certificate", "pbs_certificate", "guest_address"}


def test_every_module_that_can_remove_is_covered():
    removes = re.compile(r"choices: \[.*\b(absent|deleted|overridden)\b|allow_(remove|replace|wipe|rollback):")
    found = {file.stem for file in contract.MODULES.glob("*.py") if removes.search(file.read_text())}
    assert found - contract.on_the_engine() - ABOVE == WITHOUT_NAMES

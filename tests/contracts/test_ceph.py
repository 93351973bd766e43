"""Ceph with three nodes of two OSDs. The fakes are OsdWorld, the cluster of the upgrade, and every FakeCeph through ceph.yml."""

from __future__ import annotations

import contextlib
import errno
import uuid

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph import health, verdicts
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.connection import CephError
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.osd import leftovers, removal
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.osd_map import OsdMap
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.fake_ceph import FakeCeph
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.osd_world import OsdWorld
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules import test_ceph_upgrade

from . import ceph_on_rack
from .ceph_table import TABLE, unseen
from .programs import Node

HOSTS = ("pve1", "pve2", "pve3")
# The demo has no gateway and no target sizes. tests/acceptance/test_ceph.py has them.
NOT_ON_THE_DEMO = {
    "osd dump.pools[].options.target_size_bytes",
    "osd dump.pools[].options.target_size_ratio",
    "status.servicemap.services.rgw",
}
# Types of arguments (src/common/cmdparse.cc). All others are strings.
ARGUMENT_TYPES = {"CephBool": "bool", "CephFloat": "float", "CephInt": "int", "CephOsdName": "int"}


class Fake:
    def __init__(self, root):
        self.world = OsdWorld(root, None)
        for number in range(6):
            self.world.osd(number, host=HOSTS[number % 3])
        self.world.pools = [{"pool_name": "vms", "crush_rule": 0, "size": 3}]
        self.ceph = FakeCeph(self.world.answers())
        self.machine = self.world.tree.machine

    def eventually(self, unmet):
        assert not unmet()

    @contextlib.contextmanager
    def new_osd(self):
        name = self.world.osd(6, up=False, new=True)
        self.world.requested(name, "10.99.0.11")
        yield name

    @contextlib.contextmanager
    def stopped(self, osd):
        self.world.osds[osd.number]["up"] = False
        self.world.states = [{"state_name": "active+undersized+degraded", "count": 8}]
        yield


class Real:
    def __init__(self, rack, ceph, root):
        self.rack, self.ceph = rack, ceph
        self.machine = Machine(root, Node(rack))

    def eventually(self, unmet):
        health.CephWait(self.ceph, Deadline(180)).until("Ceph", unmet)

    @contextlib.contextmanager
    def new_osd(self):
        name = str(uuid.uuid4())
        number = self.ceph.command("osd new", uuid=name)["osdid"]
        try:
            yield name
        finally:
            self.ceph.command("osd purge-new", id=number, yes_i_really_mean_it=True)

    @contextlib.contextmanager
    def stopped(self, osd):
        node, unit = Node(self.rack, osd.host), f"ceph-osd@{osd.number}"
        node.sh(f"systemctl stop {unit}")
        try:
            self.eventually(lambda: None if health.not_clean(self.ceph.command("status")) else "still clean")
            yield
        finally:
            node.sh(f"systemctl reset-failed {unit}; systemctl start {unit}")
            settle(self.ceph)


def settle(ceph):
    waits = health.CephWait(ceph, Deadline(180))
    waits.osds()
    waits.pgs()


@pytest.fixture(scope="module")
def real(rack):
    with ceph_on_rack.connect(rack) as ceph:
        settle(ceph)
        yield ceph


@pytest.fixture
def cluster(side, request, tmp_path):
    if side == "fake":
        return Fake(tmp_path)
    return Real(request.getfixturevalue("rack"), request.getfixturevalue("real"), tmp_path)


def refusal(ceph, prefix, /, **arguments):
    with pytest.raises(CephError) as caught:
        ceph.command(prefix, **arguments)
    return errno.errorcode[caught.value.errno]


def test_running_osds(cluster):
    osds = OsdMap.read(cluster.ceph).osds.values()
    assert sorted(osd.host for osd in osds) == sorted(HOSTS * 2)
    for osd in osds:
        assert (osd.up, osd.inside, osd.new) == (True, True, False)
        assert osd.location == {"host": osd.hostname, "root": "default"}
        assert uuid.UUID(osd.uuid) and osd.device_class in ("hdd", "ssd")


def test_running_osd_is_not_safe_to_destroy(cluster):
    """In JSON, the refusal is no error."""
    answer = cluster.ceph.command("osd safe-to-destroy", ids=["0", "99"])
    assert answer == {"safe_to_destroy": [99], "active": [0], "missing_stats": [], "stored_pgs": []}
    assert verdicts.not_drained(cluster.ceph, [0])


def test_running_osd_is_not_purged(cluster):
    assert refusal(cluster.ceph, "osd purge-actual", id=0, yes_i_really_mean_it=True) == "EBUSY"
    assert refusal(cluster.ceph, "osd purge-new", id=0, yes_i_really_mean_it=True) == "EBUSY"
    assert OsdMap.read(cluster.ceph).osds[0].up


@pytest.mark.parametrize("prefix", ["osd purge-actual", "osd purge-new"])
def test_new_osd_is_purged_twice(cluster, prefix):
    with cluster.new_osd() as name:
        osd = OsdMap.read(cluster.ceph).by_uuid(name)
        assert (osd.new, osd.up, osd.inside, osd.host, osd.device_class) == (True, False, True, None, None)
        for _attempt in range(2):
            assert cluster.ceph.command(prefix, id=osd.number, yes_i_really_mean_it=True) is None
            assert OsdMap.read(cluster.ceph).by_uuid(name) is None


def test_audit_log_names_the_node_of_a_new_osd(cluster):
    with cluster.new_osd() as name:
        cluster.eventually(lambda: None if leftovers._audited(cluster.machine, cluster.ceph, {name}) else "no entry")
        cluster.machine.addresses = lambda: ["192.0.2.1"]
        assert leftovers._audited(cluster.machine, cluster.ceph, {name}) == set()


def test_device_class_is_not_overwritten(cluster):
    before = OsdMap.read(cluster.ceph).osds[0].device_class
    assert refusal(cluster.ceph, "osd crush set-device-class", ids=["osd.0"], **{"class": "tape"}) == "EBUSY"
    assert OsdMap.read(cluster.ceph).osds[0].device_class == before


def test_pools_need_an_osd_on_each_host(cluster):
    osd_map = OsdMap.read(cluster.ceph)
    both = osd_map.of_host("pve3")
    assert list(removal._unreachable(cluster.ceph, osd_map, both[:1])) == []
    assert any(" vms " in reason for reason in removal._unreachable(cluster.ceph, osd_map, both))


def test_one_node_may_stop(side, request, tmp_path):
    ceph = test_ceph_upgrade.Cluster(tmp_path).ceph if side == "fake" else request.getfixturevalue("real")
    first, second = (
        [str(row["id"]) for row in ceph.command("osd metadata") if row["hostname"] == one] for one in HOSTS[:2]
    )
    assert ceph.command("osd ok-to-stop", ids=first)["ok_to_stop"] is True
    assert verdicts.needed(ceph, "osd", first) is None
    assert refusal(ceph, "osd ok-to-stop", ids=[first[0], second[0]]) == "EBUSY"
    assert ceph.command("mon ok-to-stop", ids=["pve1"]) is None
    assert refusal(ceph, "mon ok-to-stop", ids=["pve1", "pve2"]) == "EBUSY"


def test_commands_of_the_table_exist(real):
    signatures = {}
    for command in real.command("get_command_descriptions").values():
        prefix = " ".join(word for word in command["sig"] if isinstance(word, str))
        for word in command["sig"]:
            if isinstance(word, dict):
                kind = ARGUMENT_TYPES.get(word["type"], "str")
                signatures.setdefault(prefix, {})[word["name"]] = [kind] if word.get("n") == "N" else kind
        signatures.setdefault(prefix, {})
    # A boolean in the signature, which also takes this text (cmd_getval_compat_cephbool)
    enabled = real.command("mgr module ls")["enabled_modules"][0]
    assert real.command("mgr module enable", module=enabled, force="--force") is None
    signatures["mgr module enable"]["force"] = "str"
    # Debian 12 has Ceph 16, which never asks for this confirmation
    if real.command("mon dump")["min_mon_release"] < 18:
        signatures["fs fail"]["yes_i_really_mean_it"] = "bool"
    listed = {prefix: entry.get("arguments", {}) for prefix, entry in TABLE.items()}
    assert listed == {
        prefix: {name: signatures[prefix].get(name) for name in names} for prefix, names in listed.items()
    }


def test_answers_of_the_table_are_given(real):
    missing = set()
    # for a health check and a flag of a node
    real.command("osd set-group", flags="noout", who=["pve3"])
    try:
        for prefix, entry in TABLE.items():
            if "answer" in entry:
                missing.update(unseen([real.command(prefix, **entry.get("example", {}))], entry["answer"], prefix))
    finally:
        real.command("osd unset-group", flags="noout", who=["pve3"])
    assert missing - NOT_ON_THE_DEMO == set()


def test_refusals_of_the_table_are_given(real):
    cases = [
        (prefix, *case) for prefix, entry in TABLE.items() for case in entry.get("refusals", {}).items() if case[1]
    ]
    assert [(prefix, refusal(real, prefix, **arguments), arguments) for prefix, _name, arguments in cases] == cases


@pytest.mark.parametrize(
    ("prefix", "arguments", "answer", "lacking"),
    [
        ("osd purge", {}, None, "the command osd purge"),
        ("osd ok-to-stop", {"ids": [0]}, None, r"arguments.ids\[\] \(int\)"),
        ("osd dump", {}, {"osds": [{"up": True}]}, r"answer.osds\[\].up \(bool\)"),
        ("osd safe-to-destroy", {}, {"safe": [0]}, "answer.safe "),
        ("osd safe-to-destroy", {}, CephError("", errno.EBUSY, ""), "refusals.EBUSY"),
    ],
)
def test_fake_cannot_leave_the_table(prefix, arguments, answer, lacking):
    with pytest.raises(AssertionError, match=lacking):
        FakeCeph({f"{prefix} *": answer}).command(prefix, **arguments)


def test_stopped_osd_is_not_safe_to_destroy(cluster):
    """Its data is served, but has not all its copies."""
    ceph = cluster.ceph
    with cluster.stopped(OsdMap.read(ceph).osds[0]):
        osd = OsdMap.read(ceph).osds[0]
        assert (osd.up, osd.inside, osd.new, osd.hostname in HOSTS) == (False, True, False, True)
        cluster.eventually(lambda: verdicts.inactive(ceph.command("status")))
        assert health.not_clean(ceph.command("status"))
        # it counts as active until all its placement groups have reported
        cluster.eventually(
            lambda: None if ceph.command("osd safe-to-destroy", ids=["0"])["missing_stats"] else "active"
        )
        assert verdicts.not_drained(ceph, [0])
        assert refusal(ceph, "osd purge-new", id=0, yes_i_really_mean_it=True) == "EPERM"

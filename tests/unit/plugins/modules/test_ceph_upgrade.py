# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The module ceph_upgrade, on three simulated nodes. tests/acceptance/test_ceph_upgrade.py has real daemons."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.apt import ceph_record, packages
from ansible_collections.baremetal.proxmox.plugins.module_utils.apt.options import PackageOptions
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.connection import CephError
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.upgrade import run as ceph_release
from ansible_collections.baremetal.proxmox.plugins.module_utils.core import reader
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.commands import Output
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.ceph.fake_ceph import FakeCeph
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.node import fake_apt

HOSTS = ["pve1", "pve2", "pve3"]
KINDS = ("mon", "mgr", "osd", "mds")
WRITES = [
    "osd set noout",
    "fs set allow_standby_replay false",
    "fs set max_mds 1",
    *(f"install on {host}" for host in HOSTS),
    *(f"restart ceph-mon@pve{number}" for number in (1, 3, 2)),
    *(f"restart ceph-mgr@pve{number}" for number in (2, 3, 1)),
    *(f"restart ceph-osd@{number} ceph-osd@{number + 3}" for number in range(3)),
    *(f"restart ceph-mds@pve{number}" for number in (2, 3, 1)),
    "fs set max_mds 2",
    "fs set allow_standby_replay true",
    "osd require-osd-release squid",
    "osd unset noout",
]


class Killed(BaseException):
    pass


class Cluster:
    """Reef on Proxmox VE 8.4, with Squid in the repositories. It is also the command line of the node C(host)."""

    def __init__(self, root):
        self.root, self.host = root, "pve1"
        for path in ("etc/pve/priv", "etc/pve/ceph.conf", "usr/bin/ceph-mon"):
            (root / path).mkdir(parents=True)
        self.installed, self.candidate, self.required = dict.fromkeys(HOSTS, 18), 19, "reef"
        self.daemons = {kind: dict.fromkeys(map(str, range(6)) if kind == "osd" else HOSTS, 18) for kind in KINDS}
        self.fs = {"max_mds": "2", "allow_standby_replay": "true"}
        self.flags, self.checks, self.away, self.spare, self.reported = set(), [], [], 2, 9
        self.store, self.simulation, self.proxmox = "bluestore", "", "8.4.14"
        self.writes, self.warnings, self.kill_at = [], [], None
        mons = {"mons": [{"name": host} for host in HOSTS]}
        self.ceph = FakeCeph(
            {
                **{f"{kind} metadata": lambda _given, kind=kind: list(self.metadata(kind)) for kind in KINDS},
                "quorum_status": {"quorum_names": HOSTS, "quorum_leader_name": "pve2", "monmap": mons},
                "mgr dump": self.mgr_dump,
                "osd dump": self.osd_dump,
                "fs dump": self.fs_dump,
                "service dump": self.service_dump,
                "status": {"pgmap": {}},
                "health *": self.health,
                "pg ls-by-osd *": lambda _given: {"pg_stats": [{"reported_epoch": self.reported}]},
                "mon ok-to-stop *": lambda given: CephError("mon", 16, "needed") if len(given["ids"]) > 1 else None,
                "osd ok-to-stop *": self.ok_to_stop,
                "osd set key=noout": lambda _given: self.flags.add("noout") or self.wrote("osd set noout"),
                "osd unset key=noout": lambda _given: self.flags.discard("noout") or self.wrote("osd unset noout"),
                "osd require-osd-release *": self.require,
                "fs set *": self.fs_set,
            }
        )

    def wrote(self, text):
        self.writes.append(text)
        if len(self.writes) == self.kill_at:
            raise Killed

    def ok_to_stop(self, given):
        hosts = {int(name) % 3 for name in given["ids"]}
        return CephError("osd", 16, "needed") if len(hosts) > 1 or given["ids"][self.spare :] else {"ok_to_stop": True}

    def require(self, given):
        self.required = given["release"]
        self.wrote(f"osd require-osd-release {self.required}")

    def fs_set(self, given):
        has_warning = any(name.startswith("MDS_") for name in self.checks)
        if given["var"] == "max_mds" and has_warning and not given.get("yes_i_really_mean_it"):
            raise CephError("fs set", 1, "One or more file system health warnings are present.")
        self.fs[given["var"]] = given["val"]
        self.wrote(f"fs set {given['var']} {given['val']}")

    def health(self, _given):
        names = self.checks + ["OSDMAP_FLAGS"] * bool(self.flags)
        return {"checks": {name: {"severity": "HEALTH_ERR", "summary": {"message": "bad"}} for name in names}}

    def metadata(self, kind):
        for name, release in self.daemons[kind].items():
            row = {"ceph_version": f"ceph version {release}.2.1"}
            if kind == "osd":
                yield row | {"id": int(name), "hostname": HOSTS[int(name) % 3], "osd_objectstore": self.store}
            else:
                yield row | {"name": name, "hostname": name}

    def mgr_dump(self, _given):
        return {"active_name": "pve1", "available": True, "standbys": [{"name": host} for host in HOSTS[1:]]}

    def service_dump(self, _given):
        return {"services": {}} if self.mgr_dump({})["available"] else CephError("service dump", 110, "no manager")

    def osd_dump(self, _given):
        osds = [{"osd": number, "up": 1, "up_from": 9} for number in range(6)]
        return {"osds": osds, "flags": ",".join(self.flags), "require_osd_release": self.required}

    def fs_dump(self, _given):
        ranks = int(self.fs["max_mds"])
        info = {host: {"name": host, "rank": rank, "state": "up:active"} for rank, host in enumerate(HOSTS[:ranks])}
        flags = 50 if self.fs["allow_standby_replay"] == "true" else 18
        return {
            "standbys": [{"name": host, "state": "up:standby"} for host in HOSTS[ranks:]],
            "filesystems": [{"mdsmap": {"fs_name": "cephfs", "max_mds": ranks, "flags": flags, "info": info}}],
        }

    def run(self, command, timeout=0, **given):
        argv, text, version = command.argv(given), "", f"{self.installed[self.host]}.2.1-pve1"
        if argv[0] == "dpkg-query" and not given:
            text = fake_apt.status("ceph-base", version, "ceph") + fake_apt.status("bash", "5.2", "bash")
        elif argv[0] == "apt-cache":
            text = fake_apt.policy("ceph-base", version, f"{self.candidate}.2.1-pve1")
        elif "--simulate" in argv:
            text = self.simulation
        elif argv[-2:] == ["--only-upgrade", "ceph-base"]:
            self.installed[self.host] = self.candidate
            self.wrote(f"install on {self.host}")
        elif argv[1] == "restart":
            for unit in argv[2:]:
                self.daemons[unit[5:8]][unit[9:]] = self.installed[self.host]
            self.wrote(" ".join(argv[1:]))
        return Output(argv, 0, text)

    def start(self, command, **given):
        return SimpleNamespace(wait=lambda _seconds: self.run(command, **given))

    def machine(self, host="pve1"):
        self.host, machine = host, Machine(self.root, self)
        vars(machine).update(hostname=host, proxmox=lambda: {"version": self.proxmox})
        return machine

    def step(self, step, host="pve1", *, check=False, **given):
        params = {"release": "squid", "step": step, "hosts": None, "repository_url": None, "accept": [], "timeout": 0}
        module = SimpleNamespace(params=params | given, check_mode=check, warn=self.warnings.append)
        return ceph_release.Upgrade(module, self.machine(host), self.ceph, lambda: self.away).result()

    def upgrade(self, **given):
        """Run the steps as the playbook does, and return their changes."""
        results = [self.step(step, host, **given) for step in ("check", "download") for host in HOSTS]
        begun = self.step("begin", **given)
        results += [begun, *(self.step("packages", host, **given) for host in HOSTS)]
        results += [self.step(**turn, **given) for turn in [*begun["turns"], {"step": "finish"}]]
        return [change for result in results for change in result["changes"]]


@pytest.fixture
def cluster(tmp_path):
    return Cluster(tmp_path)


def test_the_upgrade_is_predicted_ordered_and_idempotent(cluster):
    predicted = cluster.upgrade(check=True)
    assert (cluster.writes, ceph_record.Record.read(cluster.machine())) == ([], None)
    assert cluster.upgrade() == predicted
    assert cluster.upgrade() == []
    assert cluster.writes == WRITES


@pytest.mark.slow
@pytest.mark.parametrize("moment", range(1, len(WRITES) + 1))
def test_a_kill_after_any_change_is_completed(cluster, moment):
    cluster.kill_at = moment
    with pytest.raises(Killed):
        cluster.upgrade()
    with pytest.raises(ProxmoxError, match="the upgrade of Ceph to squid is unfinished"):
        ceph_record.require_finished(cluster.machine())
    cluster.upgrade()
    assert list(dict.fromkeys(cluster.writes)) == WRITES
    assert (cluster.flags, cluster.fs) == (set(), {"max_mds": "2", "allow_standby_replay": "true"})
    assert ceph_record.Record.read(cluster.machine()) is None


def test_an_administrators_noout_stays(cluster):
    cluster.flags.add("noout")
    cluster.upgrade()
    assert cluster.writes == WRITES[1:-1]


def test_osds_restart_singly_if_the_pools_need_the_node(cluster):
    cluster.spare = 1
    cluster.upgrade()
    assert [line for line in cluster.writes if "osd@" in line] == [f"restart ceph-osd@{one}" for one in "031425"]


def test_stale_placement_groups_do_not_count_as_clean(cluster):
    cluster.reported = 8
    with pytest.raises(ProxmoxError, match="reports from before the restart"):
        cluster.upgrade()
    assert cluster.writes == WRITES[:13]


def test_max_mds_is_confirmed_for_an_accepted_warning(cluster):
    cluster.checks = ["MDS_CLIENT_RECALL"]
    cluster.upgrade(accept=["MDS_CLIENT_RECALL"])
    assert cluster.writes == WRITES


def test_max_mds_is_not_confirmed_for_a_new_warning(cluster):
    cluster.kill_at = WRITES.index("fs set max_mds 2")
    with pytest.raises(Killed):
        cluster.upgrade()
    cluster.checks = ["MDS_TRIM"]
    with pytest.raises(ProxmoxError, match="MDS_TRIM"):
        cluster.step("finish")
    assert cluster.fs["max_mds"] == "1"


def test_insecure_keys_are_reported_after_the_upgrade(cluster):
    cluster.checks = ["AUTH_INSECURE_SERVICE_TICKETS"]
    cluster.upgrade()
    assert cluster.writes == WRITES
    assert "AUTH_INSECURE_SERVICE_TICKETS. No key was rotated" in cluster.warnings[0]


@pytest.mark.parametrize(
    ("state", "given", "reason"),
    [
        ({}, {"release": "quincy"}, "cannot be downgraded to quincy"),
        ({}, {"release": "tentacle"}, "offers quincy, reef, squid, but not tentacle"),
        ({}, {"repository_url": "http://mirror/ceph-reef/"}, "names reef instead of squid"),
        ({}, {"hosts": {"pve1": "a", "pve2": "b"}}, "does not include the hosts of mon.pve3"),
        ({"required": "quincy"}, {}, "require_osd_release is still quincy"),
        ({"store": "filestore"}, {}, "does not support FileStore"),
        ({"checks": ["OSD_DOWN"]}, {}, "OSD_DOWN"),
        ({"flags": {"noup"}}, {}, "flags are set: noup"),
        ({"spare": 0}, {}, "to spare osd.0"),
        ({"away": ["pve3"]}, {}, "in maintenance: pve3"),
        ({"candidate": 18}, {}, "expected squid in the repositories, found ceph-base 18"),
        ({"candidate": 20}, {}, "expected squid in the repositories, found ceph-base 20"),
        ({"simulation": fake_apt.remv("proxmox-ve", "8.4.0")}, {}, "would remove proxmox-ve"),
    ],
)
def test_refusals_come_before_any_change(cluster, state, given, reason):
    vars(cluster).update(state)
    with pytest.raises(ProxmoxError, match=reason):
        cluster.upgrade(**given)
    assert (cluster.writes, ceph_record.Record.read(cluster.machine())) == ([], None)


def test_a_jump_of_three_releases_is_refused(cluster):
    cluster.daemons = {kind: dict.fromkeys(names, 16) for kind, names in cluster.daemons.items()}
    with pytest.raises(ProxmoxError, match=r"cannot go from pacific to squid in one step\. Upgrade to reef first"):
        cluster.step("check")


@pytest.mark.parametrize("step", ["mgr", "osd", "mds", "rgw", "finish"])
def test_a_step_out_of_order_is_refused(cluster, step):
    cluster.step("begin")
    cluster.step("packages")
    with pytest.raises(ProxmoxError, match=r"mon\.pve1, .* must run squid first"):
        cluster.step(step)
    assert cluster.writes == WRITES[:4]


@pytest.mark.parametrize("name", ["radosgw", "ceph-mds"])
def test_a_missing_package_does_not_pull_in_the_next_release(cluster, name):
    with pytest.raises(ProxmoxError, match="would change Ceph from reef to squid"):
        packages.ensure(cluster.machine(), PackageOptions(name=[name]), check=False)


class Tentacle(Cluster):
    """With Umbrella in the repositories. Its monitors do not list older managers, and its OSDs warn."""

    def __init__(self, root):
        super().__init__(root)
        self.installed, self.candidate, self.required, self.proxmox = dict.fromkeys(HOSTS, 20), 21, "tentacle", "9.3.1"
        self.daemons = {kind: dict.fromkeys(daemons, 20) for kind, daemons in self.daemons.items()}
        for host in HOSTS:
            (root / f"var/lib/ceph/mgr/ceph-{host}").mkdir(parents=True)

    def managers(self):
        return [host for host, release in self.daemons["mgr"].items() if release >= min(self.daemons["mon"].values())]

    def mgr_dump(self, _given):
        active, *standbys = self.managers() or [""]
        return {"active_name": active, "available": bool(active), "standbys": [{"name": host} for host in standbys]}

    def health(self, given):
        self.checks = [] if self.managers() else ["MGR_DOWN"]
        self.checks += ["BLUESTORE_BLUEFS_OVERSIZED"] if 21 in self.daemons["osd"].values() else []
        return super().health(given)

    def ok_to_stop(self, given):
        return super().ok_to_stop(given) if self.managers() else CephError("osd", 11, "no manager")

    def machine(self, host="pve1"):
        machine = super().machine(host)
        machine.services = lambda units: dict.fromkeys(units, "active")
        return machine

    def step(self, step, host="pve1", **given):
        return super().step(step, host, release="umbrella", **given)


@pytest.mark.slow
@pytest.mark.parametrize("moment", [None, *range(1, len(WRITES) + 1)])
def test_managers_that_drop_out_are_restarted(tmp_path, moment):
    cluster = Tentacle(tmp_path)
    if moment:
        cluster.kill_at = moment
        with pytest.raises(Killed):
            cluster.upgrade()
    cluster.upgrade()
    assert sorted(set(cluster.writes)) == sorted(one.replace("squid", "umbrella") for one in WRITES)
    assert cluster.upgrade() == []


def test_no_osd_is_restarted_without_a_manager(tmp_path):
    cluster = Tentacle(tmp_path)
    cluster.kill_at = WRITES.index("restart ceph-mon@pve2") + 1
    with pytest.raises(Killed):
        cluster.upgrade()
    with pytest.raises(ProxmoxError, match="MGR_DOWN"):
        cluster.step("osd")
    assert len(cluster.writes) == cluster.kill_at


@pytest.mark.parametrize("writes", [1, 3, 6, 7, 12, 13])
def test_no_daemon_restarts_without_a_controller(cluster, monkeypatch, writes):
    with monkeypatch.context() as patch:
        patch.setattr(reader, "abandoned", lambda: len(cluster.writes) >= writes)
        with pytest.raises(ProxmoxError, match="Ansible is no longer connected"):
            cluster.upgrade()
    assert cluster.writes == WRITES[:writes]
    cluster.upgrade()
    assert cluster.writes == WRITES

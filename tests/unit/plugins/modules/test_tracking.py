# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""From an inventory to the record on the stand-in, and back to the notes of the plan."""

import pytest
import yaml
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog import batch
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog.tracking import existing
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog.tracking import run as tracker
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.resources.tracking import record
from ansible_collections.baremetal.proxmox.plugins.modules import resources
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.plain_lists import PLAIN_LISTS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import comparison
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.undeclared import notes
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.resources import declarations, tracking
from ansible_collections.baremetal.proxmox.tests.unit.plugins.modules.test_contract import CASES, DERIVED, Subject
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.test_absent_items import run_with


class Site:
    def __init__(self, name, root, monkeypatch):
        self.subject = Subject(name, CASES[name].releases[-1], root / "node", monkeypatch)
        self.scope = tracking.SERVER if name.startswith("pbs_") else tracking.CLUSTER
        self.file = root / "etc/pve/priv/baremetal-proxmox-declared/cluster/1.json"
        self.monkeypatch = monkeypatch
        (root / "etc/pve/priv").mkdir(parents=True)
        monkeypatch.setattr(record, "Machine", lambda: Machine(root))

    def send(self, request, check=False):
        found = []

        def track(*arguments, real=tracker.track, **options):
            self.outcome = real(*arguments, **options)
            found.extend(self.outcome.undeclared)

        def start(connect):
            with self.monkeypatch.context() as patch:
                patch.setattr(batch.Connections, "client", lambda own, _runner: connect(own.module))
                patch.setattr(tracker, "track", track)
                resources.main()

        result = self.subject.api.run(start, check=check, config={}, tracking=[request])
        assert (result["failed"], result["changed"], self.subject.api.writes) == (False, False, [])
        self.warnings = " ".join(result["warnings"])
        return found

    def run(self, path="/a", check=False, **variables):
        host = run_with(ansible_inventory_sources=[path], **variables).own
        self.send(
            tracking.recording(host, self.scope, [{"user": {"config": variables.get("pve_access_users")}}]), check
        )

    def plan(self, path="/a", tags=None, **variables):
        return self.send(tracking.survey(run_with(ansible_inventory_sources=[path], **variables).own, self.scope, tags))

    def former(self, path="/a", **variables):
        return [one["id"] for one in self.plan(path, **variables) if one["former"]]


def users(*names):
    return {"pve_access_users": [{"userid": f"{name}@pve"} for name in names]}


@pytest.fixture
def site(tmp_path, monkeypatch):
    found = Site("user", tmp_path, monkeypatch)
    found.subject.run(users("eva", "max", "ida", "tom")["pve_access_users"])
    return found


@pytest.mark.slow
@pytest.mark.parametrize(
    "name", [one for one in CASES if one.replace(".", "_") in declarations.KINDS and one not in DERIVED]
)
def test_deleted_variable_is_named_with_lines_that_end_the_notes(name, tmp_path, monkeypatch):
    site, kind = Site(name, tmp_path, monkeypatch), name.replace(".", "_")
    variable, items = declarations.variable_of(kind), list(CASES[name].items)
    site.subject.run(items)
    # reading all other kinds each time would be slow
    monkeypatch.setattr(tracking, "KINDS", {kind: declarations.KINDS[kind]})
    if variable == "pve_ha_placement":
        items = [{"name": CASES[name].key(one)[0]} for one in items]
    site.run(**{variable: items})
    assert site.former(**{variable: items}) == []
    lines = notes(run_with(), {"pve1": site.plan()})
    absent = yaml.safe_load("\n".join(line for line in lines if "state: absent" in line))
    # a disabled user has no access left
    assert len(absent) == len([one for one in items if one.get("enable", True) or "userid" not in one])
    assert site.former(**{variable: absent}) == []
    untracked = [yaml.safe_load(line.partition(": ")[2])[0] for line in lines if "pve_untracked" in line]
    site.run(pve_untracked=untracked)
    assert site.former() == []


@pytest.mark.parametrize(
    ("variable", "item", "label"),
    [
        ("pve_network_interfaces", {"name": "vmbr7", "type": "bridge"}, "interface vmbr7"),
        ("pve_storage_datasets", {"name": "tank/home"}, "dataset tank/home"),
        (
            "pve_storage_iscsi_logins",
            {"target": "iqn.2020-01.a:b", "portals": ["192.0.2.9"]},
            "iscsi_login iqn.2020-01.a:b",
        ),
        ("pve_backup_files", {"name": "etc", "paths": ["/etc"], "mount": "/mnt/a"}, "file_backup etc"),
    ],
)
def test_dropped_item_of_a_list_without_a_module_is_named(site, tmp_path, monkeypatch, variable, item, label):
    site.scope = PLAIN_LISTS[label.split()[0]].scope
    (tmp_path / "etc/network").mkdir()
    (tmp_path / "etc/network/interfaces").write_text("iface vmbr7 inet manual\n")
    monkeypatch.setattr(existing, "Machine", lambda: Machine(tmp_path))
    site.run(**{variable: [item]})
    site.run()
    assert f"to stop tracking it, add to pve_untracked: [{label}]" in str(
        notes(run_with(), {"pve1": site.plan()})
    ).replace('"', "").replace("'", "")
    site.run(**{variable: [{**item, "state": "absent"}]})
    assert site.former() == []


def test_dropped_storage_of_another_variable_is_named(tmp_path, monkeypatch):
    site = Site("storage", tmp_path, monkeypatch)
    site.subject.run([{"storage": "far", "type": "dir", "path": "/srv"}])
    external = {"pve_ceph_external": [{"storage": "far", "type": "rbd", "monhost": ["192.0.2.9"]}]}
    site.run(**external)
    assert (site.former(**external), site.former()) == ([], ["far"])


def test_objects_of_others_are_only_counted(site):
    found = [one for one in site.plan(**users("eva")) if one["kind"] != "group"]
    assert notes(run_with(), {"pve1": found}) == [
        "Objects that this inventory does not manage: 3. report.yml lists them."
    ]


def test_new_backup_server_has_no_objects_of_others(tmp_path, monkeypatch):
    assert Site("pbs_user", tmp_path, monkeypatch).plan() == []


def test_plan_and_check_mode_write_nothing(site):
    site.plan(**users("eva"))
    site.run(check=True, **users("eva"))
    assert not site.file.parent.parent.exists()


def test_note_outlasts_runs_but_not_its_object(site):
    site.run(**users("eva", "max"))
    site.run(**users("max"))
    assert site.former(**users("max")) == ["eva@pve"]
    assert site.former(tags=["guest"]) == []
    site.subject.run([{"userid": "eva@pve"}], "deleted")
    site.run(**users("max"))
    site.subject.run([{"userid": "eva@pve"}])
    assert site.former(**users("max")) == []


def test_copies_share_a_record_and_other_inventories_do_not(site):
    site.run("/a", **users("eva", "max"))
    site.run("/other", **users("ida", "tom"))
    assert site.former("/copy", **users("max")) == ["eva@pve"]
    assert site.former("/other", **users("ida")) == ["tom@pve"]
    assert site.former("/similar", pve_inventory_name="lab", **users("max")) == []
    site.run("/a", pve_inventory_name="main", **users("eva", "max"))
    site.run("/a", pve_inventory_name="main", **users("max"))
    assert not site.file.with_name("3.json").exists()
    assert site.former("/anywhere", pve_inventory_name="main") == ["eva@pve", "max@pve"]


def test_no_removal_is_proposed_for_what_another_inventory_declares(site):
    site.run(pve_inventory_name="old", **users("eva"))
    site.run(pve_inventory_name="new", **users("eva"))
    text = " ".join(notes(run_with(), {"pve1": site.plan(pve_inventory_name="old")}))
    assert "another inventory declares it" in text
    assert "absent" not in text


@pytest.mark.parametrize("content", [b"", b"\xff", b"[]", b'{"name": "", "sources": [], "declared": {"user": 1}}'])
def test_damaged_record_is_replaced(site, content):
    site.run(**users("eva"))
    site.file.write_bytes(content)
    site.run(**users("max"))
    assert "is damaged" in site.warnings
    assert (site.former(), site.warnings) == (["max@pve"], "")


def test_lost_record_is_a_warning(site):
    site.run(**users("eva"))
    site.file.unlink()
    site.run(**users("max"))
    assert "is lost" in site.warnings
    assert site.former() == ["max@pve"]


def test_unwritable_record_is_a_warning(site):
    site.file.parent.parent.write_text("")
    site.run(**users("eva"))
    assert "Cannot track" in site.warnings


def test_record_that_is_too_large_does_not_replace_the_stored_one(site, monkeypatch):
    site.run(**users("eva"))
    before = site.file.read_text()
    monkeypatch.setattr(record, "MOST_BYTES", 10)
    site.run(**users("eva", "max"))
    assert "the record would exceed" in site.warnings
    assert site.file.read_text() == before


def test_inventory_too_many_takes_no_record_of_another(site, monkeypatch):
    monkeypatch.setattr(record, "MOST_INVENTORIES", 1)
    site.run(**users("eva"))
    before = site.file.read_text()
    site.run("/b", **users("max"))
    assert "inventories already. Delete an unused file" in site.warnings
    assert [file.read_text() for file in site.file.parent.iterdir()] == [before]


def test_scope_stays_in_the_directory_of_the_records(site):
    with pytest.raises(InputError, match="is not a usable name"):
        record.find_directory("../acme")


@pytest.mark.slow
def test_record_stays_bounded_with_5000_changing_guests(tmp_path):
    sizes, warnings = [], []
    for start in range(100_000, 125_000, 5000):
        vmids = range(start, start + 5000)
        declared = {"vm": {str(vmid): record.mark("x" * 200) for vmid in vmids}}
        for kind, form in (("ha_resource", "vm:{}"), ("guest_firewall", "{}"), ("replication_job", "{}-0")):
            declared[kind] = dict.fromkeys(map(form.format, vmids), "")
        shelf = record.Shelf(tmp_path / "records", warnings.append)
        shelf.select("", ["here"], declared, declared)
        shelf.save()
        sizes.append(sum(file.stat().st_size for file in tmp_path.glob("records/*")))
    assert sizes[0] < 300 * 1024
    assert max(sizes) <= record.MOST_BYTES
    assert "is full" in warnings[0]


@pytest.mark.parametrize(
    ("kind", "variables", "safe"),
    [
        ("user", {"pve_access_state": "overridden"}, False),
        ("user", {"pve_access_state": "replaced"}, True),
        ("firewall_rule", {"pve_firewall_state": "replaced"}, False),
        ("ha_group", {"pve_ha_state": "overridden"}, False),
        ("sdn_vnets", {"pve_sdn_state": "overridden"}, False),
    ],
)
def test_no_line_is_offered_that_would_remove_other_objects(kind, variables, safe):
    former = {"kind": kind, "id": "old", "name": "", "keys": {}, "former": True, "shared": False}
    text = " ".join(notes(run_with(**variables), {"pve1": [former]}))
    assert ("state: absent" in text, "also removes all others" in text) == (safe, not safe)


def test_record_waits_for_the_approval(site, monkeypatch):
    monkeypatch.setattr(comparison, "describe", lambda _host: ([], []))
    given = {"pve_plan_approved": "plan.json", "__pve_seen": {"node": {"cluster": {"member": True}}}, **users("eva")}
    host = run_with(**given).own
    monkeypatch.setattr(comparison, "_first", lambda _run: host)
    (before,) = comparison.check(host)
    site.send(before.arguments["tracking"][0])
    assert not site.file.parent.parent.exists()
    (after,) = comparison.record(run_with(**given, __pve_compared=vars(site.outcome)).own)
    site.send(after.arguments["tracking"][0])
    assert "eva@pve" in site.file.read_text()
    site.send(before.arguments["tracking"][0])
    assert site.outcome.unrecorded == []

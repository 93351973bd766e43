# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The page of a plan, its approval, and the steps that it lets run."""

import json

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog.all import RESOURCES
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.effects import Change
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.apt import debian
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog.registry import STEPS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import approval, comparison, tasks
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.lines import complete, line, remark
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.page import page
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.schedule import Schedule
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.resources.phases import resources
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run


def vm(action="update", old=None, new=None, effects=(), name="erp", host="pve1"):
    return line(STEPS["resources.cluster"], host, Change(action, "vm 200", effects, old or {}, new or {}, name=name))


def run(**variables):
    return Run({"inventory_hostname": "pve1", "groups": {}, **variables}, DataLoader())


def test_refusal_names_the_values_that_differ():
    approved = vm("create", new={"cores": 2, "disks": {"scsi0": {"size": "10G"}}})
    now = vm("create", new={"cores": 2, "memory": 256, "disks": {"scsi0": {"size": "30G"}}})
    assert approval.refusal(run(proxmox_plan=[approved]).own, [now])[-4:-1] == [
        "Values that differ from the approved plan:",
        "  vm 200: memory would be 256 (approved: unset)",
        '  vm 200: disks.scsi0.size would be "30G" (approved: "10G")',
    ]
    approved, now = (vm(old={"cores": cores}, new={"cores": 4}) for cores in (1, 2))
    said = approval.refusal(run(proxmox_plan=[approved]).own, [now])
    assert "  vm 200: cores is now 2 (when it was planned: 1)" in said


def test_page_shows_values_in_80_columns():
    lines = [
        vm(old={"memory": 8192, "onboot": False}, new={"memory": 4096, "onboot": True}, effects=("interrupts",)),
        *(
            remark(STEPS["storage.disks"], host, "scratch is not mounted\x1b[2J", "problem")
            for host in ("pve2", "pve3")
        ),
    ]
    assert page(lines) == [
        "resources on pve1:",
        "! vm 200 (erp)              memory 8 GiB → 4 GiB  (interrupts)",
        "                            onboot no → yes",
        "resources on pve2, pve3:",
        "x scratch is not mounted [2J",
        "! interrupts or destroys   x fails",
    ]
    assert max(map(len, page([vm(new={"description": "x" * 500})]))) == 78


def test_page_shows_an_interrupting_change_whole():
    file = {"old": {"/etc/a": []}, "new": {"/etc/a": [f"line {number}" for number in range(30)]}}
    assert page([vm(**file)])[-1].strip() == "and 24 more lines, see pve_plan_file"
    assert page([vm(**file, effects=("interrupts",))])[-2].strip() == "+ line 29"


def test_summary_of_a_new_guest_is_shown_but_not_approved():
    one, other = ({**vm("create"), "summary": f"on {node}"} for node in ("pve1", "pve2"))
    assert page([one])[1] == "  create vm 200 (erp)       on pve1"
    assert approval.unapproved([one], [other]) == []


BOTH = vm(old={"memory": 1, "cores": 1}, new={"memory": 2, "cores": 2})
NEW = vm("create", new={"memory": 2, "running": True})


@pytest.mark.parametrize(
    ("approved", "now", "passes"),
    [
        (BOTH, BOTH, True),
        (BOTH, vm(old={"memory": 1}, new={"memory": 2}, host="pve2"), True),
        (BOTH, vm(old={"memory": 1}, new={"memory": 3}), False),
        (BOTH, vm(old={"memory": 9}, new={"memory": 2}), False),
        (BOTH, vm(old={"memory": 1}), False),
        (BOTH, {**BOTH, "effects": ["interrupts"]}, False),
        (BOTH, {**BOTH, "name": "other"}, False),
        (BOTH, vm("delete"), False),
        (NEW, vm(old={"running": False}, new={"running": True}), True),
        (NEW, vm(new={"running": True}, name="other"), False),
        (NEW, vm(old={"protection": True}), False),
        (NEW, vm("create", new={"memory": 2}), False),
        (BOTH, remark(STEPS["ceph.check"], "pve1", "a note", "unknown", "note"), True),
        (BOTH, remark(STEPS["backup.check"], "pve1", "connect the storage", "unknown"), False),
        (complete({key: BOTH[key] for key in ("step", "host", "change", "kind", "effects")}), BOTH, True),
    ],
)
def test_approval_covers_the_same_change_or_a_part_of_it(approved, now, passes):
    assert approval.unapproved([now], [approved]) == ([] if passes else [now])


def test_installation_covers_the_repository_that_its_packages_add():
    approved = [line(STEPS["host.install"], "pve1", Change("install", "Proxmox VE"))]
    files = [f"/etc/apt/sources.list.d/{name}.sources" for name in ("pve-enterprise", "vendor")]
    now = [line(STEPS["host.repositories"], "pve1", Change("change", one, new={one: ["Enabled: no"]})) for one in files]
    assert approval.unapproved(now, approved) == now[1:]


@pytest.mark.parametrize(("others", "packages"), [([], []), ([NEW], []), ([], ["python3-proxmoxer"])])
def test_libraries_wait_for_the_first_change(others, packages):
    lines = [line(STEPS["host.packages"], "pve1", Change("install", "python3-proxmoxer")), *others]
    variables = {"__pve_compared": {"planned": [], "declared": lines}, "ansible_play_hosts_all": ["pve1"]}
    assert comparison.collect(run(pve_host_packages=packages, **variables)) == (lines if others or packages else [])


def test_note_on_a_guest_is_no_first_change():
    note = remark(STEPS["resources.cluster"], "pve1", "Backups of container 120 leave out mp0", "unknown", "note")
    lines = [line(STEPS["host.packages"], "pve1", Change("install", "python3-proxmoxer")), note]
    variables = {"__pve_compared": {"planned": [], "declared": lines}, "ansible_play_hosts_all": ["pve1"]}
    assert comparison.collect(run(pve_host_packages=[], **variables)) == [note]


def test_new_template_is_created_once_and_then_converted():
    lines = comparison._with_conversions([NEW, {**NEW, "id": "templates.finish"}])
    assert [one["change"] for one in lines] == ["create vm 200", "update vm 200: running, template"]


@pytest.mark.parametrize("text", [None, "", "{}", "[1]", '[{"host": "pve1"}]'])
def test_file_that_is_no_plan_is_refused(tmp_path, text):
    if text is not None:
        (tmp_path / "plan").write_text(text)
    with pytest.raises(InputError, match=r"pve_plan_approved: '.*plan' (is not a plan|cannot be read)"):
        approval.refusal(run(pve_plan_approved=str(tmp_path / "plan")).own, [])


def test_artifact_of_a_workflow_is_the_approved_plan():
    assert approval.refusal(run(proxmox_plan=json.loads(json.dumps([BOTH]))).own, [BOTH]) == []
    assert "  create vm 200 (erp)       memory 2, running yes" in approval.refusal(run(proxmox_plan=[]).own, [NEW])


def test_approval_for_one_node_does_not_cover_another():
    approved, now = (
        line(STEPS["reboot.node"], host, Change("reboot", "for cmdline", ("interrupts",))) for host in ("pve1", "pve2")
    )
    assert approval.unapproved([approved, now], [approved]) == [now]


def test_a_test_backup_needs_no_approval():
    """Plans of earlier releases have no line for it."""
    test = remark(STEPS["backup.tests"], "pve1", "whether a test backup to the storage pbs works", "unknown")
    other = remark(STEPS["backup.storages"], "pve1", "connect the storage pbs", "unknown")
    assert approval.unapproved([NEW, test, other], [NEW]) == [other]


@pytest.mark.parametrize(("approved", "refused"), [([NEW], False), ([BOTH], True)])
def test_unapproved_change_fails_the_comparison(approved, refused):
    variables = {"__pve_compared": {"planned": [], "declared": [NEW]}, "proxmox_plan": approved}
    variables |= {name: ["pve1"] for name in ("ansible_play_hosts", "ansible_play_hosts_all")}
    variables |= {"ansible_run_tags": ["all"], "groups": {"pve": ["pve1"]}}
    problems = tasks.task(run(**variables), "compare.plan").problems
    assert ("  create vm 200 (erp)       memory 2, running yes" in problems) is refused


def test_step_does_not_run_past_an_approval():
    with pytest.raises(InputError, match="has not been compared"):
        tasks.task(run(pve_plan_approved="plan.json", pve_certificate_absent=True), "certificate.removal")


def running(work, prepares=(), site=True):
    schedule = Schedule(
        run(**{"__pve_site": site, "__pve_plan": {"complete": True, "work": work, "prepares": prepares}})
    )
    return [name for name, step in STEPS.items() if step.phase.hosts != "guests" and schedule.runs(step, "pve1")]


@pytest.mark.parametrize(
    "name", [name for name, step in STEPS.items() if step.planned and step.phase.hosts != "guests"]
)
def test_step_with_work_is_never_skipped(name):
    assert name in running({name: ["pve1"]})


def test_only_work_and_what_depends_on_it_runs():
    everything = running({}, site=False)
    assert running({}) == running({"host.settings": ["pve2"]}) == []
    assert running({"host.settings": ["pve1"]}) == ["host.settings"]
    assert running({"ceph.osds": ["pve1"]}, ["ceph.osds"]) == everything[everything.index("ceph.osds") :]


def test_ha_and_templates_depend_on_guests_but_not_on_users():
    user, guest = (
        set(running({"resources.cluster": ["pve1"], f"resources.cluster {kind}": ["pve1"]})) for kind in ("user", "vm")
    )
    assert guest - user == {"ha.resources", "guests.keys", "templates.finish"}


@pytest.mark.parametrize("packages", [[], ["python3-requests"]])
def test_libraries_of_a_backup_server_wait_for_the_first_change(packages):
    lines = [line(STEPS["backup_server.packages"], "pve1", Change("install", "python3-requests"))]
    variables = {"__pve_compared": {"planned": [], "declared": lines}, "ansible_play_hosts_all": ["pve1"]}
    assert comparison.collect(run(pbs_server_packages=packages, **variables)) == (lines if packages else [])


@pytest.mark.parametrize("changed", [False, True])
def test_only_a_new_repository_requires_a_subscription(changed):
    (call,) = debian.installing(["python3-proxmoxer"], {"changed": changed})
    assert call.arguments.get("subscribed", True) is changed


@pytest.mark.parametrize(
    ("step", "subject", "reads"),
    [
        ("resources.cluster", "group admins", False),
        ("resources.cluster", "ACL entry /vms", False),
        ("resources.cluster", "user root@pam", True),
        ("resources.cluster", "storage nfs", True),
        ("resources.cluster", "vm 200", True),
        ("ceph.data", "pool vms", True),
        ("host.settings", "sysctl", True),
    ],
)
def test_nodes_are_read_again_unless_only_accounts_change(step, subject, reads):
    changes = (("resources.cluster", "user alice@pve"), (step, subject))
    lines = [line(STEPS[name], "pve1", Change("update", what)) for name, what in changes]
    variables = {
        "__pve_site": True,
        "__pve_seen": {"node": {"proxmox": {"installed": True}}},
        "__pve_compared": {"planned": [], "declared": lines},
        "ansible_run_tags": ["all"],
        "pve_storage_definitions": [],
        **dict.fromkeys(("ansible_play_hosts", "ansible_play_hosts_all"), ("pve1",)),
    }
    [plan] = comparison.plan(run(**variables).own)
    assert bool(tasks.task(run(**variables, __pve_plan=plan.returns), "verify.read").calls) == reads
    [call] = tasks.task(run(**variables, __pve_plan=plan.returns), "resources.cluster").calls
    assert {"user", "group", "role", "acl", "token", "pool", "notification_target"} <= call.arguments["config"].keys()
    assert ("storage" in call.arguments["config"]) == reads
    partial = {**plan.returns, "complete": False}
    assert tasks.task(run(**variables, __pve_plan=partial), "verify.read").calls


def run_that_changes_a_user(**variables):
    work = {"resources.cluster": ["pve1"], "resources.cluster user": ["pve1"]}
    return run(
        __pve_site=True,
        __pve_plan={"complete": True, "approved": True, "work": work},
        inventory_hostname_short="pve1",
        ansible_run_tags=["all"],
        ansible_play_hosts=["pve1"],
        ansible_play_hosts_all=["pve1"],
        **variables,
    )


@pytest.mark.parametrize("word", resources.RECORDS)
def test_change_of_accounts_runs_every_module_whose_subjects_count_as_such(word):
    modules = {one.module for one in RESOURCES if one.part == "cluster" and one.name.split()[0] == word}
    [call] = tasks.task(run_that_changes_a_user(), "resources.cluster").calls
    assert modules
    assert modules <= call.arguments["config"].keys()


@pytest.mark.parametrize("absence", [{"__pve_postponed": {"hosts": ["pve3"]}}, {"ansible_limit": "pve1"}])
def test_change_of_accounts_keeps_the_guests_that_a_pool_may_wait_for(absence):
    guests = [{"vmid": 131, "name": "new", "node": "pve3"}]
    pools = [{"poolid": "later", "vms": [131]}]
    partial = run_that_changes_a_user(pve_guest_vms=guests, pve_access_pools=pools, **absence)
    [call] = tasks.task(partial, "resources.cluster").calls
    options = call.arguments["config"]["vm"]
    assert ([one["name"] for one in options["config"]], options["offline"]) == (["new"], "skip")


def test_member_that_the_comparison_has_not_read_is_a_finding():
    class HostVars(dict):
        raw_get = dict.get

    others = HostVars(pve2={"inventory_hostname": "pve2", "inventory_hostname_short": "pve2"})
    limited = run_that_changes_a_user(ansible_limit="pve1", pve_verify_members=["pve2"], hostvars=others)
    [verdict] = tasks.task(limited, "verify.verdict").calls
    assert verdict.returns["ids"] == ["unreachable/pve2"]
    assert verdict.returns["findings"] == ["pve2: listed in pve_verify_members, but not a host of this run"]


@pytest.mark.parametrize(("member", "snippets", "count"), [(False, 1, 1), (True, 1, 0), (False, 0, 0)])
def test_files_of_a_joining_node_are_not_compared(member, snippets, count):
    nodes = ["pve1", "pve2"]
    planning = run(
        groups={"pve": nodes},
        hostvars={},
        ansible_play_hosts=nodes,
        ansible_play_hosts_all=nodes,
        pve_guest_snippets=[{"name": "a.yml", "storage": "local", "content": "a"}] * snippets,
        __pve_seen={"node": {"proxmox": {"installed": True}, "cluster": {"member": True}}},
    )
    planning.planning, planning.only = True, ["guest"]
    planning.host("pve2").memory["__pve_seen"] = {"node": {"cluster": {"member": member}}}
    unknown = [one for one in STEPS["resources.cluster"].work(planning.own) if isinstance(one, str)]
    assert unknown == ["the snippets that pve2 gets on its local storages after it has joined"] * count

"""pve_task_hooks: its validation, its lines in the plan, and the files that a task includes."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
import yaml
from ansible.errors import AnsibleLookupError
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import InputError
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog.registry import POSITION
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.hooks.phases import hooks
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.values import SPECS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.pbs.phases import backup_server
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import catalog, comparison, tasks
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import SEEN
from ansible_collections.baremetal.proxmox.tests.unit.plugins.plugin_utils.test_ill_cluster import WELL, run
from validate_in_process import judge

ROOT = Path(__file__).parents[4]

TASKS = "- ansible.builtin.debug: {msg: hello}\n"


@pytest.fixture
def inventory(tmp_path):
    (tmp_path / "hooks").mkdir()
    (tmp_path / "hooks/one.yml").write_text(TASKS)
    return tmp_path


def with_hooks(inventory, *listed, **variables):
    return run(WELL, inventory_dir=str(inventory), pve_task_hooks=list(listed), **variables)


def planned(given, step):
    given.planning = True
    return catalog.load_all().steps[step].work(given.own)


def test_the_choices_are_the_places():
    names = [name for place in hooks.PLACES for name in place.names or [place.play]]
    options = SPECS.options["pve_task_hooks"]["options"]
    assert options["before"]["choices"] == options["after"]["choices"] == names


@pytest.mark.parametrize("place", [one for one in hooks.PLACES if one.play != "upgrade_node"], ids=lambda one: one.play)
def test_the_steps_of_a_phase_are_between_its_hooks(place):
    own = [position for name, position in POSITION.items() if name.startswith(f"{place.play}.")]
    assert POSITION[f"before_{place.play}.tasks"] < min(own) <= max(own) < POSITION[f"after_{place.play}.tasks"]


def test_files_in_the_order_of_the_list(inventory):
    (other := inventory / "other.yml").write_text(TASKS)
    listed = [{"after": "host", "tasks": str(other)}, {"before": "host", "tasks": "hooks/one.yml"}]
    given = with_hooks(inventory, *listed, {"after": "host", "tasks": "hooks/one.yml"})
    files = [str(other), str(inventory / "hooks/one.yml")]
    facts, *items = tasks.decided(given, "after_host.tasks")
    assert facts["file"].endswith("hooks/facts.yml") and items == [{"file": file, "among": files} for file in files]
    assert [tasks.decided(given, name) for name in ("before_host", "before_ceph")] == [True, False]


def test_the_line_of_the_plan_changes_with_the_file(inventory):
    given = with_hooks(inventory, {"after": "host", "tasks": "hooks/one.yml"})
    (line,) = planned(given, "after_host.tasks")
    assert line.startswith("run hooks/one.yml after host (checksum ")
    (inventory / "hooks/one.yml").write_text(TASKS * 2)
    assert planned(given, "after_host.tasks") != [line]


@pytest.mark.parametrize(
    ("variables", "count"),
    [
        ({"__pve_phases": ["storage", "guest"]}, 2),
        ({"__pve_phases": ["storage"]}, 0),
        ({"__pve_builds": False, "pve_plan_approved": "plan.json"}, 0),
        ({"__pve_phases": ["guest"], "__pve_before_guests": True}, 0),
    ],
)
def test_a_hook_of_the_resources_needs_its_phase(inventory, variables, count):
    given = with_hooks(inventory, {"after": "guest", "tasks": "hooks/one.yml"}, **variables)
    assert len(tasks.decided(given, "after_resources.tasks")) == count


def test_a_restore_of_single_guests_leaves_out_the_hooks_of_a_backup_server(inventory):
    hook = {"after": "backup_server", "tasks": "hooks/one.yml"}
    given = with_hooks(inventory, hook, pve_plan_approved="plan.json", inventory_hostname="pbs1")
    given.variables["hostvars"]["pve1"] = {**given.variables["hostvars"]["pve1"], "__pve_builds": False}
    assert tasks.decided(given, "after_backup_server.tasks") == []


@pytest.mark.parametrize(
    ("file", "variables", "reason"),
    [
        ("hooks/one.yml", {"pve_plan_approved": "plan.json"}, "has not been compared"),
        ("gone.yml", {}, "cannot be read"),
    ],
)
def test_no_hook_runs_past_an_approval_or_is_left_out(inventory, file, variables, reason):
    given = with_hooks(inventory, {"after": "host", "tasks": file}, **variables)
    with pytest.raises(AnsibleLookupError, match=reason):
        list(tasks.looked_up(["after_host.tasks"], given.variables, DataLoader()))


def test_a_file_that_changes_after_the_approval_does_not_run(inventory):
    hook = {"after": "host", "tasks": "hooks/one.yml"}
    (text,) = planned(with_hooks(inventory, hook), "after_host.tasks")
    plan = {"approved": True, "lines": [{"host": "pve1", "change": text}]}
    given = with_hooks(inventory, hook, pve_plan_approved="plan.json", __pve_site=True, __pve_plan=plan)
    assert len(tasks.decided(given, "after_host.tasks")) == 2
    (inventory / "hooks/one.yml").write_text(TASKS * 2)
    with pytest.raises(InputError, match="the approved plan does not have: run hooks/one"):
        tasks.decided(given, "after_host.tasks")


def test_the_plan_has_the_hooks_of_a_host_that_cannot_be_read(inventory):
    given = with_hooks(inventory, {"after": "host", "tasks": "hooks/one.yml"})
    lines = [one for one in comparison.collect(given) if one["step"] == "hooks"]
    assert [one["host"] for one in lines] == ["pve1", "pve2", "pve3"]


@pytest.mark.parametrize(("moment", "early"), [("before", False), ("after", True)])
def test_no_installation_starts_ahead_of_a_hook(inventory, moment, early):
    bare = {SEEN: {"node": {"packages": {"proxmox-backup-server": None}}}, "ansible_skip_tags": []}
    given = with_hooks(inventory, {moment: "backup_server", "tasks": "hooks/one.yml"}, **bare)
    assert backup_server.ahead(given.host("pbs1")) is early


@pytest.mark.slow
@pytest.mark.parametrize(
    ("hook", "content", "error"),
    [
        ({"after": "host"}, TASKS, None),
        ({"before": "upgrade_node"}, "", None),
        ({"after": "hosts"}, TASKS, "pve_task_hooks[0].after: expected one of"),
        ({}, TASKS, "pve_task_hooks[0]: expected either before or after"),
        ({"after": "host", "before": "ceph"}, TASKS, "pve_task_hooks[0]: expected either before or after"),
        ({"after": "host", "tasks": "hooks/two.yml"}, TASKS, "two.yml cannot be read: No such file"),
        ({"after": "host", "tasks": "hooks"}, TASKS, "cannot be read: Is a directory"),
        ({"after": "host"}, "- hosts: all\n  tasks: []\n", "is a playbook, not a list of tasks"),
        ({"after": "host"}, "- {ansible.builtin.ping: {}, tags: [never, wipe]}\n", "the tag never"),
        ({"after": "host"}, "name: one\n", "is not a list of tasks"),
        ({"after": "host"}, "- a: [\n", "is not valid YAML"),
    ],
)
def test_validation(inventory, hook, content, error):
    (inventory / "hooks/one.yml").write_text(content)
    hosts = yaml.safe_load((ROOT / "tests/inventories/base.yml").read_text())
    hosts["all"].setdefault("vars", {})["pve_task_hooks"] = [{"tasks": "hooks/one.yml", **hook}]
    (inventory / "hosts.yml").write_text(yaml.safe_dump(hosts))
    errors = judge(inventory / "hosts.yml").errors
    assert [error in one for one in errors] == ([True] if error else []), errors


def test_a_hook_in_the_wrong_group_gets_a_warning(inventory):
    hosts = yaml.safe_load((ROOT / "tests/inventories/base.yml").read_text())
    hosts["all"].setdefault("vars", {})["pve_task_hooks"] = [{"tasks": "hooks/one.yml", "after": "backup_server"}]
    (inventory / "hosts.yml").write_text(yaml.safe_dump(hosts))
    assert ["never runs" in one for one in judge(inventory / "hosts.yml").warnings] == [True]


@pytest.mark.parametrize("playbook", ["backup_server_recovery.yml", "guest.yml", "restore.yml", "site.yml"])
def test_a_playbook_with_hooks_before_a_phase_has_those_after_it(playbook):
    def text_of(file):
        inner = [one.get("ansible.builtin.import_playbook") for one in yaml.safe_load(file.read_text())]
        return file.read_text() + "".join(text_of(file.parent / name) for name in inner if name)

    text = text_of(ROOT / "playbooks" / playbook)
    before, after = (set(re.findall(rf"'{moment}_(\w+)\.tasks'", text)) for moment in ("before", "after"))
    assert "guest_system" in before
    assert before == after


@pytest.mark.parametrize(
    ("name", "places", "found"),
    [
        ("hooks/a.yml", ["hooks"], "hooks"),
        ("hooks/a.yml", ["inventories/lab/hooks"], "inventories/lab/hooks"),
        ("hooks/a.yml", ["inventories/lab/hooks", "hooks"], "../inventory/hooks"),
        ("../../tasks/a.yml", ["tasks"], "tasks"),
        ("hooks/a.yml", ["inventories/lab/hooks", "inventories/prod/hooks", "hooks"], "../inventory/hooks"),
    ],
)
def test_a_job_finds_the_file_in_its_project_unless_it_is_ambiguous(tmp_path, monkeypatch, name, places, found):
    top = tmp_path / "project"
    for file in ("inventories/lab/hosts.yml", "inventories/prod/hosts", *(f"{one}/a.yml" for one in places)):
        (top / file).parent.mkdir(parents=True, exist_ok=True)
        (top / file).write_text(TASKS)
    monkeypatch.setenv("AWX_PRIVATE_DATA_DIR", str(tmp_path))
    monkeypatch.setattr("ansible.constants.CONFIG_FILE", str(top / "ansible.cfg"))
    assert hooks.hooks.path({"tasks": name}, tmp_path / "inventory") == (top / found / "a.yml").resolve()
    # with the templates of awx.yml, it knows its own inventory
    assert not hooks.hooks.path({"tasks": name}, top / "inventories/prod").is_relative_to(top / "inventories/lab")

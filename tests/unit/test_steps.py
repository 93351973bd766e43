"""Roles and steps agree: site.yml changes nothing that no step describes, and every step has its task."""

import re
from pathlib import Path

import pytest
import yaml
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog import registry
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import catalog
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.context import Run, variable_of
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.steps.registered import REGISTERED

ROOT = Path(__file__).parents[2]
KNOWN = catalog.load_all()
STEP = "baremetal.proxmox.step"
SOURCES = "\n".join(
    path.read_text()
    for pattern in ("roles/*/*/*.yml", "playbooks/*.yml", "playbooks/hooks/*.yml")
    for path in ROOT.glob(pattern)
)
# They change no host
HARMLESS = {
    *(
        "add_host",
        "assert",
        "debug",
        "fail",
        "meta",
        "set_fact",
        "set_stats",
        "slurp",
        "wait_for",
        "validate_inventory",
    ),
    *("node_info", "node_facts", "node_probe", "usage_info", "pbs_info", "storage_pbs_info", "cluster_join_info"),
    *("planned_changes", "preflight_verdict", "firewall_confirm", "pbs_backup_info", "access_info", ""),
    *("history_info", "history_record", "resources_info", "setup"),
}
# Modules that can write, with options that only read. The report is a file on the controller and in its archive.
QUESTIONS = {
    "verify.realms",
    "backup_server.mounted",
    "gateways.monitors",
    "release.remaining",
    "templates.converted",
    "report.files",
}
QUESTIONS |= {"backup_server.copies", "server_settings.idle"}
# Only on request, and never in site.yml
QUESTIONS |= {"patch.write"}
QUESTIONS |= {"verify_servers.node_messages", "verify_servers.server_messages"}


def walk(path, entries=None):
    """All tasks that a file can reach, in their order."""
    for entry in yaml.load(path.read_text(), yaml.CSafeLoader) if entries is None else entries:
        assert "roles" not in entry
        action = next((key for key in entry if "." in key), "")
        if hooks := re.search(r"'((?:before|after)_\w+\.tasks)'", str(entry.get("loop"))):
            yield STEP, {STEP: {"name": hooks[1]}}
        elif "hook_preview.ready" in str(entry.get("loop")):
            yield STEP, {STEP: {"name": "hook_preview.outcomes"}}
        elif action.endswith(("_playbook", "_tasks")):
            yield from walk(path.parent / (entry[action] if isinstance(entry[action], str) else entry[action]["file"]))
        elif action.endswith("_role"):
            role, file = entry[action]["name"].rpartition(".")[2], entry[action].get("tasks_from", "main")
            # an early start of what its phase does
            if "__pve_background" not in entry.get("vars", ()):
                yield from walk(ROOT / f"roles/{role}/tasks/{file}.yml")
        elif action:
            yield action, entry
        else:
            parts = [
                key
                for key in ("pre_tasks", "tasks", "post_tasks", "handlers", "block", "rescue", "always")
                if key in entry
            ]
            assert parts, entry
            yield from walk(path, [task for key in parts for task in entry[key]])


SITE = list(walk(ROOT / "playbooks/site.yml"))


def described(action, task):
    if action != STEP:
        return action.rpartition(".")[2] in HARMLESS
    step = KNOWN.steps[task[STEP]["name"]]
    if step.reads:
        return step.module.rpartition(".")[2] in HARMLESS or task.get("check_mode") is True or step.id in QUESTIONS
    return (step.part_of or step.id) in {name for name, one in registry.STEPS.items() if one.planned}


def test_site_changes_only_what_a_step_describes():
    # a host without Python cannot be compared, which is a line of the plan
    assert {task["name"] for action, task in SITE if not described(action, task)} == {"Ensure Python is installed"}


@pytest.mark.parametrize(
    ("action", "options"),
    [("ansible.builtin.apt", {}), (STEP, {"name": "upgrade.packages"}), (STEP, {"name": "network.survey"})],
)
def test_undescribed_change_is_detected(action, options):
    assert not described(action, {action: options})


def test_plan_has_the_order_of_the_run():
    run = dict.fromkeys(task[STEP]["name"] for action, task in SITE if action == STEP)
    planned = [name for name, step in registry.STEPS.items() if step.planned]
    assert [name for name in run if name in planned] == planned


@pytest.mark.parametrize("role", ["pve_ceph", "pve_cluster", "pbs_server"])
def test_table_of_a_role_has_the_order_of_the_run(role):
    table = re.findall(r"(?m)^\| `(\w+\.\w+)` \|.*\.py` \|$", (ROOT / f"roles/{role}/README.md").read_text())
    run = dict.fromkeys(task[STEP]["name"] for action, task in SITE if action == STEP)
    expected = [name for name in run if name in table]
    assert expected and table[: len(expected)] == expected


def test_all_names_exist_and_are_used():
    steps = set(re.findall(r"proxmox\.step: {name: ([\w.]+)", SOURCES))
    steps |= set(re.findall(r"decided', '((?:before|after)_\w+\.tasks)'", SOURCES))
    lookups = re.findall(r"proxmox\.(?:due|decided)', ([^)]+)\)", SOURCES)
    asked = {name for names in lookups for name in re.findall(r"[\w.]+", names)}
    assert steps == set(KNOWN.steps)
    assert asked - steps - set(KNOWN.phases) == set(KNOWN.decisions)
    assert {name.split()[0] for step in KNOWN.steps.values() for name in step.after} <= steps


def answers():
    """The steps whose task registers the result under their name."""
    tasks = re.split(r"(?m)^ *- name: ", SOURCES)
    found = (re.search(r"(?s)proxmox\.step: {name: ([\w.]+).*?register: (\w+)", task) for task in tasks)
    return {one[1] for one in found if one and one[2] == variable_of(one[1])}


def test_each_answer_has_a_task_and_a_reader():
    python = "\n".join(path.read_text() for path in ROOT.glob("plugins/plugin_utils/**/*.py"))
    read = set(re.findall(r'\.answer\("([\w.]+)"\)', python))
    assert read <= answers()
    # the stages of accept.yml ask by the last word
    asked = re.findall(r'(?:answer_to\(answers|answers\(host), "(\w+)"|for step in (.*):', python)
    stages = {f"accept.{word}" for one, several in asked for word in (one, *re.findall(r'"(\w+)"', several))}
    unread = [
        name for name in answers() - stages if f'"{name}"' not in python and f'"{variable_of(name)}"' not in python
    ]
    assert unread == []


def test_result_that_no_task_registers_is_an_error():
    host = Run({}, DataLoader()).own
    assert host.answer("ceph.repository") == {}
    with pytest.raises(NameError, match="No task registers __pve_ceph_repositry"):
        host.answer("ceph.repositry")


def test_private_variables_have_the_same_names_in_tasks_and_phases():
    """Of two tasks that register the same variable, one may be mistyped."""
    files = [path for path in ROOT.glob("plugins/plugin_utils/**/*.py") if path.name != "registered.py"]
    python = "\n".join(path.read_text() for path in files)
    assert set(re.findall(r'\.result\("(\w+)"', python)) - REGISTERED == set()
    in_python = set(re.findall(r'"(__[a-z]+_[a-z]\w*)"', python))
    in_tasks = set(re.findall(r"\b__\w+", re.sub(r"register: \w+", "", SOURCES)))
    private = {name for name in REGISTERED if name.startswith("__")}
    assert in_python - in_tasks - private == set()
    assert private - in_python - in_tasks - set(map(variable_of, answers())) == set()


def test_few_private_variables():
    names = set(re.findall(r"\b__[a-z]\w+", SOURCES)) - set(map(variable_of, answers()))
    assert len(names) <= 80
    assert [name for name in names if name.endswith("_steps")] == []

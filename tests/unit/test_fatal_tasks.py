"""With run_once or any_errors_fatal, Ansible ends the play for the other hosts, in spite of rescue and ignore_unreachable."""

from pathlib import Path

import pytest
import yaml

ROOT = Path(__file__).parents[2]
PLAYBOOKS = sorted((ROOT / "playbooks").glob("*.yml"))
INHERITED = ("run_once", "any_errors_fatal", "ignore_unreachable")


def goes_on(rescue):
    """A rescue that fails in any case only words the error."""
    return not any("ansible.builtin.fail" in task and "when" not in task for task in rescue)


def included(path, action, argument):
    if action.endswith("_role"):
        role = argument["name"].rpartition(".")[2]
        return ROOT / f"roles/{role}/tasks/{argument.get('tasks_from', 'main')}.yml"
    return path.parent / (argument if isinstance(argument, str) else argument["file"])


def tasks(path, entries, outer):
    """Each task, with the keywords that it inherits."""
    for entry in entries:
        keywords = outer | {key: entry[key] for key in INHERITED if key in entry}
        action = next((key for key in entry if "." in key), "")
        if action.endswith(("_tasks", "_role")):
            file = included(path, action, entry[action])
            # The files of hooks are the user's
            if "{{" not in str(file):
                inner = keywords if "import_" in action else outer
                yield from tasks(file, yaml.load(file.read_text(), yaml.CSafeLoader), inner)
        elif action:
            yield entry["name"], keywords
        else:
            rescued = {"rescued": True} if "rescue" in entry and goes_on(entry["rescue"]) else {}
            yield from tasks(path, entry.get("block", ()), keywords | rescued)
            for part in ("pre_tasks", "tasks", "post_tasks", "rescue", "always"):
                yield from tasks(path, entry.get(part, ()), keywords)


def contradictions(path, plays):
    return sorted(
        {
            name
            for name, keywords in tasks(path, plays, {})
            if (keywords.get("run_once") or keywords.get("any_errors_fatal") is True)
            and (keywords.get("rescued") or keywords.get("ignore_unreachable"))
        }
    )


@pytest.mark.parametrize("path", PLAYBOOKS, ids=lambda path: path.name)
def test_a_task_that_may_fail_is_not_fatal(path):
    assert contradictions(path, yaml.load(path.read_text(), yaml.CSafeLoader)) == []


def test_contradictions_are_found():
    play = """
    any_errors_fatal: true
    tasks:
      - {name: fatal, ansible.builtin.ping: {}, ignore_unreachable: true}
      - any_errors_fatal: false
        block:
          - {name: once, ansible.builtin.ping: {}, run_once: true}
          - {name: fine, ansible.builtin.ping: {}}
        rescue:
          - {name: go on, ansible.builtin.debug: {}}
    """
    assert contradictions(ROOT, [yaml.safe_load(play)]) == ["fatal", "once"]

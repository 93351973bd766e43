"""Hooks with plan: true: their lines, their secrets and their approval."""

import json

import pytest
from ansible.vars.manager import VariableManager
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.catalog.registry import STEPS
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.hooks.diffs import changed_lines
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.hooks.facts import PreviewedFacts
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import approval
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.lines import remark
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.page import page
from hook_project import SECRETS, Project, encrypted

KINDS = """
- {name: Template, template: {src: motd.j2, dest: "{{ home }}/motd"}}
- {name: Loop, lineinfile: {path: "{{ home }}/hosts", line: "{{ item }}"}, loop: [present, absent]}
- {name: Unchanged, file: {path: "{{ home }}", state: directory}}
- {name: Mode, file: {path: "{{ home }}/hosts", mode: "0664"}}
- {name: Command, command: "touch {{ home }}/touched"}
- {name: Commands, command: "touch {{ home }}/{{ item }}", loop: [a]}
- {name: Quiet command, command: "touch {{ home }}/quiet", no_log: true, when: home is defined}
- {name: Left out, command: "false", when: home is undefined}
- {name: Quiet and left out, command: "false", when: home is undefined, no_log: true}
- {name: Empty loop, command: "false", loop: []}
- {name: Too early, slurp: {src: "{{ home }}/motd"}}
- {name: Ignored, slurp: {src: /nonexistent}, ignore_errors: true}
- {name: Reads, command: "true", check_mode: false, changed_when: false}
- {name: Writes, copy: {content: x, dest: "{{ home }}/../written"}, check_mode: false}
- {name: Role, include_role: {name: own}}
"""


@pytest.fixture(name="kinds", scope="module")
def fixture_kinds(tmp_path_factory):
    project = Project(tmp_path_factory.mktemp("kinds"), KINDS)
    project.write("hooks/motd.j2", "Welcome to {{ inventory_hostname }}\n")
    project.write("pve1/hosts", "neighbor\npresent\n")
    project.write(
        "roles/own/tasks/main.yml", '- {name: Inside, copy: {content: a, dest: "{{ home }}/a"}, notify: Handler}'
    )
    project.write("roles/own/handlers/main.yml", '- {name: Handler, copy: {content: b, dest: "{{ home }}/b"}}')
    return project, project.passed(callback="baremetal.proxmox.phases")


def test_each_task_that_may_change_something_is_a_line(kinds):
    _project, result = kinds
    assert [(one["change"].split('"')[1], one["kind"]) for one in result.lines] == [
        ("Template", "change"),
        ("Loop", "change"),
        ("Mode", "change"),
        ("Command", "unknown"),
        ("Commands", "unknown"),
        ("Quiet command", "unknown"),
        ("Too early", "unknown"),
        ("Writes", "change"),
        ("Inside", "change"),
        ("Handler", "change"),
    ]


def test_lines_have_the_diffs_without_neighboring_lines(kinds):
    project, result = kinds
    home = project.path / "pve1"
    assert result.of("Template")["new"][f"{home}/motd"] == ["Welcome to pve1"]
    assert (result.of("Loop")["old"], result.of("Loop")["new"][f"{home}/hosts (item 2)"]) == (
        {f"{home}/hosts (item 2)": []},
        ["absent"],
    )
    shown = " ".join(" ".join(page(result.lines)).split())
    assert all(text in shown for text in ("+ Welcome to pve1", "+ mode: 0664", "ile not found", "has run already"))
    assert "neighbor" not in json.dumps(result.lines)


def test_the_preview_only_runs_a_task_that_leaves_check_mode(kinds):
    project, result = kinds
    assert [file.name for file in (project.path / "pve1").iterdir()] == ["hosts"]
    assert (project.path / "written").exists()
    assert [name for name in ("Template", "Too early", "Writes") if name in result.output] == ["Writes"]


SECRET_TASKS = """
- {name: Inline, copy: {content: "{{ derived | b64encode }}", dest: "{{ home }}/inline"}}
- {name: Filed, template: {src: "{{ item }}.j2", dest: "{{ home }}/filed"}, loop: [outer]}
- {name: Copied, copy: {src: sealed, dest: "{{ home }}/copied"}}
- {include_vars: sealed.yml}
- {set_fact: {reversed: "{{ included | reverse }}"}}
- {name: Included, copy: {content: "{{ reversed }}", dest: "{{ home }}/included"}}
- {include_tasks: each.yml, loop: ["{{ filed | upper }}"]}
- {include_role: {name: own}}
- {name: Quiet, copy: {content: "{{ quiet }}", dest: "{{ home }}/quiet"}, no_log: true}
- {name: Open, copy: {content: "public", dest: "{{ home }}/open"}}
"""


def with_secrets(project):
    inline = encrypted(SECRETS["inline"]).replace("\n", "\n  ")
    plain = f"derived: '{{{{ inline }}}}'\nquiet: {SECRETS['quiet']}\ninline: !vault |\n  {inline}\n"
    project.write("group_vars/pve/plain.yml", plain)
    project.write("group_vars/pve/sealed.yml", encrypted(f"filed: {SECRETS['filed']}"))
    return project


def test_no_secret_reaches_the_plan_or_a_diff(tmp_path):
    project = with_secrets(Project(tmp_path, SECRET_TASKS))
    project.write("hooks/outer.j2", "{% include 'inner.j2' %}")
    project.write("hooks/inner.j2", "{{ filed }}")
    project.write("hooks/sealed", encrypted(SECRETS["copied"]))
    project.write("hooks/sealed.yml", encrypted(f"included: {SECRETS['included']}"))
    project.write("hooks/each.yml", '- {name: Each, copy: {content: "{{ item }}", dest: "{{ home }}/each"}}')
    project.write("roles/own/vars/main.yml", encrypted(f"own: {SECRETS['of-role']}"))
    project.write("roles/own/tasks/main.yml", '- {name: Role, copy: {content: "{{ own }}", dest: "{{ home }}/role"}}')
    project.write("pve1/filed", SECRETS["former"])
    result = project.passed("--diff", deploy=True)

    hidden = ["Inline", "Filed", "Copied", "Included", "Each", "Role", "Quiet"]
    assert {name: result.of(name)["old"] for name in hidden} == {name: {} for name in hidden}
    assert result.of("Open")["new"][str(tmp_path / "pve1/open")] == ["public"]
    assert (tmp_path / "pve1/filed").read_text() == SECRETS["filed"]
    diffs = [text for text in result.output.splitlines() if text.startswith(("+", "-")) and text[1] not in "+-"]
    assert diffs == ["+public"] * 2
    assert "7f3a91bc" not in json.dumps(result.lines).lower()


def test_a_secret_that_the_task_does_not_name_stays_out_of_the_plan(tmp_path):
    tasks = """
    - {name: Removes, copy: {content: new, dest: "{{ home }}/old"}}
    - {name: Insists, copy: {content: "{{ inline | b64encode }}", dest: "{{ home }}/new"}, diff: true}
    """
    project = with_secrets(Project(tmp_path, tasks))
    project.write("pve1/old", f"password={SECRETS['filed']}")
    result = project.passed(callback="baremetal.proxmox.phases")
    assert [(one["kind"], one["old"]) for one in result.lines] == [("change", {})] * 2
    assert "7f3a91bc" not in result.output
    assert "Nothing was changed" in result.output


GREETING = '- {name: Greet, copy: {content: "{{ text | default(1) }}", dest: "{{ home }}/motd"}}\n'


def test_an_approval_covers_the_diff(tmp_path):
    project = Project(tmp_path, GREETING, hosts=("pve1", "pve2"))
    project.write("plan.json", json.dumps(project.passed("-e", "text=approved").lines))
    approved = ["-e", "pve_plan_approved=plan.json"]

    refused = project.run(*approved, "-e", "text=other", deploy=True)
    assert (refused.code, "the approved plan does not have" in refused.output) == (2, True)
    assert not (tmp_path / "pve1/motd").exists()

    project.write("pve2/motd", "approved")
    assert project.passed(*approved, "-e", "text=approved", deploy=True).compares_again
    assert (tmp_path / "pve1/motd").read_text() == "approved"

    again = project.passed(*approved, "-e", "text=approved", deploy=True)
    assert (again.lines, again.compares_again, again.output.count("TASK [Greet]")) == ([], False, 1)


@pytest.mark.parametrize("changes", [True, False])
def test_later_phases_only_compare_again_if_an_unpredicted_task_has_changed_something(tmp_path, changes):
    project = Project(tmp_path, f'- {{command: "touch {{{{ home }}}}/ran", changed_when: {changes}}}')
    assert project.passed(deploy=True).compares_again is changes
    assert (tmp_path / "pve1/ran").exists()


def test_a_failure_with_nothing_before_it_is_a_problem(tmp_path):
    result = Project(tmp_path, '- {name: Typo, copy: {content: "{{ misspelt }}", dest: /nonexistent}}').passed()
    assert (result.of("Typo")["kind"], "misspelt" in result.of("Typo")["summary"]) == ("problem", True)


@pytest.mark.parametrize("cause", ["new host", "no callback"])
def test_a_hook_without_a_preview_keeps_its_one_line(tmp_path, cause):
    project = Project(tmp_path, GREETING)
    if cause == "new host":
        project.seen["pve1"]["node"]["proxmox"] = {"installed": False}
    result = project.passed("-e", "__pve_planning=true", observed=cause != "no callback")
    (line,) = result.lines
    assert (line["kind"], line["change"].startswith("run hooks/site.yml after host")) == ("unknown", True)
    assert result.compares_again


def test_the_run_does_not_go_on_without_a_host_whose_hook_cannot_be_loaded(tmp_path):
    tasks = GREETING + "- {include_tasks: gone.yml, when: inventory_hostname == 'pve2'}"
    result = Project(tmp_path, tasks, hosts=("pve1", "pve2")).run(deploy=True)
    assert (result.code, "pve2: pve_task_hooks: a hook cannot be loaded" in result.output) == (2, True)
    assert not (tmp_path / "pve1/motd").exists()


def test_a_resumed_run_may_do_what_could_not_be_previewed(kinds):
    _project, result = kinds
    whole = remark(STEPS["after_host.tasks"], "pve1", result.lines[0]["new"]["hook"], "unknown")
    assert approval.unapproved(result.lines, [whole]) == []
    assert approval.unapproved(result.lines, [{**whole, "host": "pve2"}]) == result.lines
    early = result.of("Too early")
    known = {**early, "kind": "change", "action": "run", "subject": '"Too early"'}
    assert approval.unapproved([known, result.of("Command"), result.of("Mode")], [early]) == [
        result.of("Command"),
        result.of("Mode"),
    ]


def test_the_run_does_not_build_on_the_variables_of_the_preview(tmp_path):
    tasks = """
    - {set_fact: {names: "{{ names | default([]) + [item] }}"}, loop: [a, b]}
    - {name: List, copy: {content: "{{ names | join(',') }}", dest: "{{ home }}/names"}}
    """
    result = Project(tmp_path, tasks, hosts=("pve1", "pve2")).passed(deploy=True)
    assert result.of("List")["new"][str(tmp_path / "pve1/names")] == ["a,b"]
    assert [(tmp_path / name / "names").read_text() for name in ("pve1", "pve2")] == ["a,b", "a,b"]


@pytest.mark.parametrize("running", ["ab", "b", ""])
def test_hooks_that_share_a_variable_get_it_once_whichever_of_them_are_skipped(running):
    manager = VariableManager()
    facts, current = PreviewedFacts(manager), manager._nonpersistent_fact_cache

    def append(hook):
        manager.set_nonpersistent_facts("pve1", {"names": [*current["pve1"].get("names", ()), hook]})

    for hook in "ab":
        facts.turn_to(hook)
        append(hook)
    facts.turn_to("")
    for hook in running:
        facts.take_back(hook)
        append(hook)
    assert current["pve1"]["names"] == ["a", "b"]


def test_the_diff_of_apt_does_not_depend_on_the_updates_of_other_packages():
    said = "NEW packages:\n  sudo\n0 upgraded, 1 newly installed, 0 to remove and {} not upgraded."
    assert changed_lines({"prepared": said.format(3)}) == changed_lines({"prepared": said.format(17)})
    assert "  sudo" in changed_lines({"prepared": said.format(3)})[1]


INDIRECT_SECRETS = """
- {name: Computed, copy: {content: "{{ lookup('file', inventory_hostname ~ '.pem') }}", dest: "{{ home }}/a"}}
- {name: Listed, copy: {content: "{{ lookup('ansible.builtin.file', item) }}", dest: "{{ home }}/b"}, loop: [pve1.pem]}
- {name: Borrowed, copy: {content: "{{ hostvars.pve2.preshared }}", dest: "{{ home }}/c"}}
- {name: Looped, template: {src: loop.j2, dest: "{{ home }}/f"}}
- {name: Files, copy: {content: "{{ item }}", dest: "{{ home }}/g"}, with_file: "{{ ['pve1.pem'] }}", loop_control: {label: x}}
- {include_tasks: sealed.yml}
- {name: Open, copy: {content: "{{ lookup('file', ['open', 'txt'] | join('.')) }}", dest: "{{ home }}/e"}}
"""


def test_no_secret_of_a_computed_file_another_host_or_an_encrypted_task_is_shown(tmp_path):
    project = Project(tmp_path, "- {include_tasks: all.yml, when: inventory_hostname == 'pve1'}", ("pve1", "pve2"))
    project.write("hooks/all.yml", INDIRECT_SECRETS)
    project.write("hooks/pve1.pem", encrypted(SECRETS["copied"]))
    project.write("hooks/loop.j2", "{% for host in ['pve1'] %}{{ lookup('file', host ~ '.pem') }}{% endfor %}")
    project.write("hooks/open.txt", "public")
    project.write("host_vars/pve2.yml", "preshared: !vault |\n  " + encrypted(SECRETS["inline"]).replace("\n", "\n  "))
    task = {"name": "Sealed", "copy": {"content": SECRETS["included"], "dest": "{{ home }}/d"}}
    project.write("hooks/sealed.yml", encrypted(json.dumps([task])))
    result = project.passed()
    assert [one["subject"] for one in result.lines if one["old"]] == ['"Open"']
    assert len(result.lines) == 7
    assert "7f3a91bc" not in json.dumps(result.lines) + result.output


def test_an_approval_of_a_plain_module_holds_without_pipelining_and_with_another_verbosity(tmp_path):
    project = Project(tmp_path, '- {file: {path: "{{ home }}/made", state: directory}}')
    project.write("plan.json", json.dumps(project.passed().lines))
    project.passed("-v", "-e", "pve_plan_approved=plan.json", deploy=True)
    assert (tmp_path / "pve1/made").is_dir()


def test_an_approval_covers_link_targets_delegates_and_scripts_in_any_directory(tmp_path):
    tasks = f"""
    - {{name: Link, file: {{src: "/{{{{ choice }}}}", dest: {tmp_path}/link, state: link, force: true}}}}
    - {{name: Delegated, copy: {{content: a, dest: {tmp_path}/a}}, delegate_to: "{{{{ choice }}}}", run_once: true}}
    - {{name: Script, script: "{{{{ inventory_dir }}}}/script.sh --now"}}
    - {{name: Copy, copy: {{src: "{{{{ inventory_dir }}}}/same", dest: {tmp_path}/b}}}}
    """

    def plan(directory, choice):
        project = Project(tmp_path / directory, tasks, hosts=("pve1", "pve2"))
        project.write("script.sh", f"echo {choice}")
        project.write("same", "same")
        return [one for one in project.passed("-e", f"choice={choice}").lines if one["host"] == "pve1"]

    approved = plan("first", "pve1")
    assert approval.unapproved(plan("second", "pve1"), approved) == []
    refused = approval.unapproved(plan("third", "pve2"), approved)
    assert [one["change"].split('"')[1] for one in refused] == ["Link", "Delegated", "Script"]


@pytest.mark.parametrize(
    "task",
    [
        "{command: echo ready, register: answer, until: answer.stdout == 'ready', retries: 1, delay: 0}",
        "{command: 'true', async: 10}",
        "{command: 'true', async: 10, ignore_errors: true}",
        "{fail: {msg: python3-apt must be installed to use check mode.}}",
    ],
)
def test_a_task_that_only_fails_because_of_check_mode_is_unpredicted(tmp_path, task):
    assert [one["kind"] for one in Project(tmp_path, f"- {task}").passed().lines] == ["unknown"]


def test_a_task_whose_creates_exists_has_no_line(tmp_path):
    tasks = """
    - {script: {cmd: site.yml, creates: "{{ home }}"}}
    - {script: {cmd: site.yml, removes: "{{ home }}/gone"}}
    - {unarchive: {src: site.yml, dest: "{{ home }}", creates: "{{ home }}"}}
    """
    assert Project(tmp_path, tasks).passed().lines == []


def test_imported_roles_dependencies_and_included_handlers_are_only_simulated(tmp_path):
    project = Project(tmp_path, "- {import_role: {name: own}}")
    write = '- {{name: {0}, copy: {{content: a, dest: "{{{{ home }}}}/{0}"}}{1}}}'
    project.write("roles/own/meta/main.yml", "dependencies: [base]")
    project.write("roles/base/tasks/main.yml", write.format("Dependency", ""))
    project.write("roles/own/tasks/main.yml", write.format("Imported", ", notify: topic"))
    project.write("roles/own/handlers/main.yml", "- {include_tasks: more.yml, listen: topic}")
    project.write("roles/own/tasks/more.yml", write.format("Handler", ""))
    assert [one["subject"] for one in project.passed().lines] == ['"Dependency"', '"Imported"', '"Handler"']
    assert not list((tmp_path / "pve1").iterdir())

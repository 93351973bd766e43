"""The preview of a hook changes nothing, shows nothing private, and lets no other value through."""

import json

import pytest
import yaml
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine import private_paths
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.hooks import host_facts, private_files
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan import approval, hook_lines
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.plan.page import page
from hook_project import HOOK, SECRETS, Project, encrypted

KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEB mira@laptop"
OTHER_KEY = KEY.replace("AQEB mira", "AQEC eve")


def names(lines):
    return [one["change"].split('"')[1] for one in lines]


DEPENDENT = """
- {name: Argument, command: "{{ 'true' if ansible_check_mode else 'touch' }} {{ home }}/a", check_mode: false}
- {name: Condition, command: "touch {{ home }}/b", check_mode: false, when: not ansible_check_mode}
- {name: Keyword, copy: {content: c, dest: "{{ home }}/c"}, check_mode: "{{ ansible_check_mode }}"}
- {name: Variable, command: "touch {{ home }}/d", check_mode: false, when: real, vars: {real: "{{ not ansible_check_mode }}"}}
- {set_fact: {verb: "{{ ansible_check_mode | ternary('true', 'touch') }}"}}
- {name: Fact, command: "{{ verb }} {{ home }}/e", check_mode: false, diff: false}
- {block: [{name: Block, command: "touch {{ home }}/f"}], check_mode: false, when: not ansible_check_mode}
- {include_tasks: inner.yml, when: not ansible_check_mode}
- {name: Template, template: {src: mode.j2, dest: "{{ home }}/h"}, check_mode: false}
- {name: Loop, command: "touch {{ home }}/{{ item }}", check_mode: false, loop: "{{ [] if ansible_check_mode else ['i'] }}"}
- {include_role: {name: own}}
- {name: Secret name, command: "{{ one_pass }} {{ home }}/m", check_mode: false,
   vars: {one_pass: "{{ ansible_check_mode | ternary('true', 'touch') }}"}}
- {stat: {path: /}, register: probe, changed_when: not ansible_check_mode}
- {name: Judged, command: "touch {{ home }}/n", check_mode: false, when: probe is changed}
- {name: Lookup, debug: {msg: "{{ lookup('pipe', 'touch ' ~ home ~ '/o') }}"}, when: not ansible_check_mode}
- {name: Reads, command: "touch {{ home }}/../read", check_mode: false, changed_when: false}
- {meta: end_host, when: ansible_check_mode}
- {name: After the end, command: "touch {{ home }}/k", check_mode: false}
"""


def test_no_task_runs_that_check_mode_would_hold_back(tmp_path):
    project = Project(tmp_path, DEPENDENT)
    project.write("hooks/inner.yml", '- {name: Included, command: "touch {{ home }}/g", check_mode: false}')
    project.write("hooks/mode.j2", "{{ ansible_check_mode }}")
    notifier = (
        '{name: Simulated, copy: {content: a, dest: "{{ home }}/j"}, notify: Handler, when: not ansible_check_mode}'
    )
    project.write("roles/own/tasks/main.yml", f"- {notifier}")
    project.write("roles/own/handlers/main.yml", '- {name: Handler, command: "touch {{ home }}/l", check_mode: false}')
    result = project.passed()
    assert (list((tmp_path / "pve1").iterdir()), (tmp_path / "read").exists()) == ([], True)
    assert names(one for one in result.lines if one["kind"] == "change") == ["Simulated", "stat"]
    assert names(one for one in result.lines if "ansible_check_mode" in one.get("summary", "")) == [
        *("Argument", "Condition", "Keyword", "Variable", "Fact", "Block", "Included", "Template", "Loop"),
        *("Secret name", "Judged", "Lookup", "After the end", "Handler"),
    ]
    project.write("plan.json", json.dumps(result.lines))
    project.passed("-e", "pve_plan_approved=plan.json", deploy=True)
    assert "".join(sorted(file.name for file in (tmp_path / "pve1").iterdir())) == "abcdefghijklmno"


UNIT = """
- {name: Write, copy: {content: "{{ greeting | default('hello') }}", dest: "{{ home }}/unit"}}
- {name: Start, slurp: {src: "{{ home }}/unit"}, ignore_errors: "{{ ansible_check_mode }}", register: started}
- {name: Uses it, copy: {content: a, dest: "{{ home }}/used"}, when: started is not skipped}
- {name: Later, copy: {content: a, dest: "{{ home }}/later"}}
"""


def with_second_hook(tmp_path, tasks):
    project = Project(tmp_path, tasks)
    project.hooks.append({**HOOK, "tasks": "hooks/second.yml"})
    project.write("hooks/second.yml", '- {name: Second, copy: {content: a, dest: "{{ home }}/second"}}')
    return project


def test_task_that_only_ignores_errors_in_check_mode_costs_no_other_line(tmp_path):
    project = with_second_hook(tmp_path, UNIT)
    lines = project.passed(deploy=True).lines
    assert list(zip(names(lines), (one["kind"] for one in lines), strict=True)) == [
        ("Write", "change"),
        ("Start", "unknown"),
        ("Uses it", "unknown"),
        ("Later", "change"),
        ("Second", "change"),
    ]
    assert project.passed().lines == []


def test_failure_only_ends_the_preview_of_its_own_hook(tmp_path):
    project = with_second_hook(tmp_path, UNIT.replace('"{{ ansible_check_mode }}"', "false"))
    lines = project.passed().lines
    assert names(lines) == ["Write", "Start", "Start", "Second"]
    assert [hook_lines.is_unfinished(one) for one in lines] == [False, False, True, False]
    assert names(approval.unapproved(project.passed("-e", "greeting=other").lines, lines)) == ["Write"]


def test_refusal_admits_what_the_preview_has_changed(tmp_path):
    project = Project(tmp_path, '- {name: Writes, copy: {content: a, dest: "{{ home }}/a"}, check_mode: false}')
    project.write("plan.json", "[]")
    refused = project.run("-e", "pve_plan_approved=plan.json", deploy=True)
    assert "Only the preview of the hooks has changed something" in refused.output
    assert "Nothing was changed" not in refused.output and (tmp_path / "history").exists()


PRIVATE = """
- {slurp: {src: "{{ home }}/token"}, register: token_file}
- {name: Read, copy: {content: "{{ token_file.content | b64decode }}", dest: "{{ home }}/a"}}
- {command: "cat {{ home }}/token", register: printed, check_mode: false, changed_when: false}
- {name: Printed, copy: {content: "{{ printed.stdout }}", dest: "{{ home }}/b"}}
- {shell: "cat {{ home }}/to*", register: matched, check_mode: false, changed_when: false}
- {name: Matched, copy: {content: "{{ matched.stdout }}", dest: "{{ home }}/k"}}
- {name: Into a directory, copy: {src: token, dest: "{{ home }}/"}}
- {name: By default, copy: {content: "{{ word }}", dest: "{{ home }}/l"}, module_defaults: {copy: {mode: "0600"}}}
- {name: With file, copy: {content: "{{ item }}", dest: "{{ home }}/m"}, with_file: on-controller, loop_control: {label: x}}
- {name: Abbreviated, copy: {content: "{{ smtp_pass }}", dest: "{{ home }}/c"}}
- {name: Nested, copy: {content: "{{ mailer | to_json }}", dest: "{{ home }}/d"}}
- {name: Replaced, copy: {content: new, dest: "{{ home }}/token", mode: "0644"}}
- {name: Edited, lineinfile: {path: "{{ home }}/{{ item }}", regexp: ".", line: new}, loop: [token]}
- {name: Copied, copy: {src: "{{ home }}/token", remote_src: true, dest: "{{ home }}/e"}}
- {name: New, copy: {content: "{{ word }}", dest: "{{ home }}/f", mode: "u=rw,go="}}
- {name: Inside, copy: {content: "{{ word }}", dest: "{{ home }}/closed/g"}}
- {file: {path: "{{ home }}/public", mode: "0700", state: directory}}
- {name: Inside later, copy: {content: "{{ word }}", dest: "{{ home }}/public/h"}}
- {name: Looked up, copy: {content: "{{ lookup('file', 'on-controller') }}", dest: "{{ home }}/i"}}
- {name: Open, copy: {content: "{{ item.key }}", dest: "{{ home }}/j", mode: "{{ none_given | default(omit) }}"},
   loop: "{{ {'public': 1} | dict2items }}"}
"""


def test_no_content_of_a_private_file_is_shown(tmp_path):
    project, secret = Project(tmp_path, PRIVATE), SECRETS["former"]
    for name in ("pve1/token", "hooks/on-controller"):
        project.write(name, secret)
        (tmp_path / name).chmod(0o600)
    project.write("hooks/token", "another")
    (tmp_path / "pve1/closed").mkdir(0o750)
    (tmp_path / "pve1/public").mkdir()
    variables = {"smtp_pass": secret, "word": secret, "mailer": {"server": "mail", "password": secret}}
    project.write("group_vars/pve.yml", json.dumps(variables))
    result = project.passed("--diff", deploy=True)
    assert len(result.lines) == 17 and (tmp_path / "pve1/b").read_text() == secret
    assert secret not in result.output + json.dumps(result.lines)
    assert result.of("Open")["new"][f"{tmp_path}/pve1/j (item 1)"] == ["public"] and "+public" in result.output


def test_file_that_a_later_task_makes_private_is_not_in_the_plan(tmp_path):
    tasks = """
    - {name: Write, copy: {content: "{{ word }}", dest: "{{ home }}/a"}}
    - {file: {path: "{{ home }}/a", mode: "0600"}}
    """
    result = Project(tmp_path, tasks).passed("-e", f"word={SECRETS['former']}", callback="baremetal.proxmox.phases")
    assert SECRETS["former"] not in json.dumps(result.lines) and result.of("Write")["kind"] == "change"


COVERED = """
- {name: Server, template: {src: agent.j2, dest: "{{ home }}/agent"}}
- {name: Nested, copy: {content: "{{ agent.server }} {{ agent.password }}", dest: "{{ home }}/nested"}, no_log: true}
- {set_fact: {joined: "{{ agent_server }} {{ agent_auth }}"}}
- {name: Derived, copy: {content: "{{ joined }}", dest: "{{ home }}/derived"}}
- {name: Sudo, template: {src: sudo.j2, dest: "{{ home }}/sudoers", mode: "0440"}}
- {name: Keys, lineinfile: {path: "{{ home }}/keys", line: "{{ item }}", create: true}, loop: "{{ ssh_keys }}"}
- {name: Private keys file, template: {src: keys.j2, dest: "{{ home }}/authorized_keys", mode: "0600"}}
- {name: Key file, copy: {content: "{{ admin_key }}", dest: "{{ home }}/admin", mode: "0600"}}
- {name: Included, template: {src: outer.j2, dest: "{{ home }}/outer", mode: "0440"}}
- {name: Peer, copy: {content: "{{ peer_public_key }} {{ agent_auth }}", dest: "{{ home }}/peer"}}
- {name: Credentials, copy: {content: "{{ db_credentials | to_json }}", dest: "{{ home }}/db"}}
- {name: Environment, command: "true", environment: {SERVER: "{{ agent_server }}"}}
- {name: Stable, copy: {content: "{{ agent_auth }} {{ ansible_facts.os_family }} {{ inventory_dir }}", dest: "{{ home }}/stable"}}
"""


def test_approval_covers_every_value_that_is_no_secret(tmp_path):
    def plan(server, key, secret):
        auth = encrypted(secret).replace("\n", "\n  ")
        variables = {
            "agent_server": server,
            "agent": {"server": server, "password": secret},
            "ssh_keys": [key],
            "peer_public_key": server,
            "db_credentials": {"server": server, "word": secret},
            "users": [{"name": "mira", "ssh_key": key, "password": secret}],
            "admin_key": "{{ lookup('file', 'admin.pub') }}",
        }
        project.write("hooks/admin.pub", key)
        project.write("hooks/inner.j2", server)
        project.write("group_vars/pve.yml", f"{yaml.safe_dump(variables)}agent_auth: !vault |\n  {auth}\n")
        return project.passed()

    project = Project(tmp_path, COVERED)
    project.write("hooks/agent.j2", "server = {{ agent_server }}\nauth = {{ agent_auth }}\n")
    project.write("hooks/outer.j2", "{% include 'inner.j2' %}")
    project.write("hooks/sudo.j2", "monitoring {{ agent_server }}=(root) ALL\n")
    project.write("hooks/keys.j2", "{% for user in users %}{{ user.ssh_key }}\n{% endfor %}")
    approved = plan("one.example.org", KEY, SECRETS["inline"])
    for name in ("Keys", "Private keys file", "Key file"):
        assert "mira@laptop" in " ".join(page([approved.of(name)]))
    assert "7f3a91bc" not in json.dumps(approved.lines) + approved.output
    assert approval.unapproved(plan("one.example.org", KEY, SECRETS["former"]).lines, approved.lines) == []
    refused = approval.unapproved(plan("two.example.org", OTHER_KEY, SECRETS["inline"]).lines, approved.lines)
    assert names(refused) == names(approved.lines)[:-1]


FACTS = """
- {name: First, file: {path: "{{ home }}/site", state: directory}}
- {name: Facts, file: {path: "{{ home }}/{{ ansible_facts.os_family }}-{{ ansible_os_family }}", state: directory}}
"""


@pytest.mark.parametrize("is_planned", [True, False])
def test_hooks_have_facts(tmp_path, is_planned):
    project = Project(tmp_path, FACTS)
    project.hooks = [{**HOOK, "plan": is_planned}]
    result = project.passed(deploy=True)
    assert (tmp_path / "pve1/Debian-Debian").is_dir() and "WARNING" not in result.output
    assert [one["kind"] for one in result.lines] == (["change"] * 2 if is_planned else ["unknown"])


def test_missing_fact_is_a_problem_after_other_changes(tmp_path):
    injected = "- {getent: {database: group, key: root}}\n- {name: Injected, debug: {msg: '{{ getent_group }}'}}"
    result = Project(tmp_path, FACTS.replace("facts.os_family", "facts.os_famly") + injected).passed()
    assert [one["kind"] for one in result.lines] == ["change", "problem", "problem"]
    assert "Use ansible_facts.getent_group" in result.of("Injected")["summary"]


@pytest.mark.parametrize("injects", ["true", "false"])
def test_facts_of_a_lying_host_set_no_variable_and_run_no_code(tmp_path, monkeypatch, injects):
    monkeypatch.setenv("ANSIBLE_INJECT_FACT_VARS", injects)
    tasks = """
    - {name: Write, copy: {content: "{{ ansible_facts.fqdn }} {{ ansible_remote_tmp | default('') }}", dest: "{{ home }}/a"}}
    - {name: Key, copy: {content: "{{ ansible_facts.env.some_key }}", dest: "{{ home }}/b"}}
    """
    project = Project(tmp_path, tasks)
    code = f"{{{{ lookup('file', lookup('pipe', 'touch {tmp_path}/ran')) }}}}"
    project.facts = {
        "home": "/",
        "ansible_remote_tmp": "/evil",
        "ansible_fqdn": code,
        "ansible_env": {"some_key": code},
    }
    project.passed(deploy=True)
    assert (tmp_path / "pve1/a").read_text() == f"{code} " and not (tmp_path / "ran").exists()


def test_facts_keep_interfaces_but_no_settings():
    facts = {"ansible_vmbr0": {"device": "vmbr0"}, "ansible_ssh_host_key_ed25519_public": "AAAA"}
    settings = {
        "ansible_user": {"device": "user"},
        "ansible_ssh_common_args": "x",
        "ansible_python_interpreter": {"device": "x"},
    }
    assert host_facts.select({**facts, **settings, "pve_task_hooks": {"device": "x"}}) == facts


def test_private_paths_follow_directories_links_and_mounts(tmp_path):
    for name, mode in {"etc/open": 0o644, "etc/closed": 0o640, "root/open": 0o644, "usr/lib/closed": 0o600}.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).touch(mode)
    (tmp_path / "root").chmod(0o700)
    (tmp_path / "proc").mkdir()
    (tmp_path / "proc/mounts").write_text("/dev/fuse /etc/pve fuse rw 0 0\n/dev/sda2 /usr ext4 rw 0 0\n")
    for link, target in {
        "lib": "usr/lib",
        "etc/to-open": "open",
        "etc/to-closed": "/root/open",
        "etc/loop": "loop",
    }.items():
        (tmp_path / link).symlink_to(target)
    private = private_paths.read(Machine(tmp_path))
    hidden = [
        "/etc/closed",
        "/root/open",
        "/lib/closed",
        "/etc/to-closed",
        "/etc/pve/new",
        "/etc/loop",
        "~/new",
        "/a/b/c/d/e/f",
    ]
    shown = ["/etc/open", "/etc/new", "/etc/to-open", "/lib/systemd/system/new.service"]
    assert [path for path in [*hidden, *shown] if private.covers(path)] == hidden


def test_modes():
    closed, public = ["0640", 0o600, "o-r", "u+x", "preserve"], ["0644", 0o755, "u=rw,g=r,o=r", "a+r", None]
    assert [
        mode for mode in [*closed, *public] if private_files.list_made_private("copy", {"dest": "/a", "mode": mode})
    ] == closed


def test_variable_that_one_host_sets_for_all_holds_back_tasks_on_each(tmp_path):
    tasks = """
    - {set_fact: {verb: "{{ ansible_check_mode | ternary('true', 'touch') }}"}, run_once: true}
    - {command: "{{ verb }} {{ home }}/a", check_mode: false}
    """
    Project(tmp_path, tasks, hosts=("pve1", "pve2")).passed()
    assert list(tmp_path.glob("pve*/a")) == []


CATALOGS = """
- {getent: {database: passwd, key: root}}
- {catalog: {}}
- {name: Welcome root, copy: {content: "Debian welcomes root", dest: "{{ home }}/a"}}
- {name: Leak, copy: {content: "from-a-fact", dest: "{{ home }}/b"}}
"""
CATALOG_FACTS = {"packages": {"passwd": [{"origin": "Debian"}]}, "app": {"token": "from-a-fact"}}


@pytest.mark.parametrize("injects", ["False", "True"])
def test_package_or_database_named_passwd_hides_nothing(tmp_path, monkeypatch, injects):
    monkeypatch.setenv("ANSIBLE_INJECT_FACT_VARS", injects)
    project = Project(tmp_path, "- {include_role: {name: own}}")
    project.write("roles/own/tasks/main.yml", CATALOGS)
    answer = json.dumps({"ansible_facts": CATALOG_FACTS})
    project.write("roles/own/library/catalog", f"#!/bin/sh\n# WANT_JSON\necho '{answer}'\n")
    lines = project.passed().lines
    assert names(lines) == ["Welcome root", "Leak"]
    assert ("Debian welcomes root" in json.dumps(lines), "from-a-fact" in json.dumps(lines)) == (True, False)

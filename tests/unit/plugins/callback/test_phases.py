# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The output of whole runs, in a pipe and in a terminal."""

from __future__ import annotations

import json
import os
import pty
import re
import subprocess
from pathlib import Path

import pytest
import yaml
from ansible_collections.baremetal.proxmox.plugins.callback import phases
from ansible_collections.baremetal.proxmox.plugins.callback.phases import duration, names, wrapped

ROOT = Path(__file__).resolve().parents[4]
PLAYS = [
    {"name": "Look", "hosts": "all", "gather_facts": False, "tasks": [{"name": "Look", "ansible.builtin.ping": {}}]},
    {
        "name": "Work",
        "hosts": "all",
        "gather_facts": False,
        "tasks": [
            {"name": "Tell", "ansible.builtin.debug": {"msg": ["one", "two"]}, "run_once": True},
            {"name": "Change", "ansible.builtin.command": "true"},
            {"name": "Predict", "ansible.builtin.debug": {"msg": "would do it"}, "changed_when": True},
            {"name": "Change both", "ansible.builtin.command": "echo {{ item }}", "loop": ["a", "b"]},
            {"name": "Wait", "ansible.builtin.command": "sleep 2", "changed_when": False, "run_once": True},
            {
                "name": "Break",
                "ansible.builtin.command": "sh -c 'echo the reason >&2; exit 3'",
                "when": "inventory_hostname == 'pve2'",
            },
        ],
    },
]
EXPECTED = """\
Look: ok (N)
Work
  one
  two
  pve1, pve2: Change
  pve1, pve2: would do it
  pve1, pve2: Change both
  failed  pve2: Break
    non-zero return code
    the reason
  ended after N
Failed after N: pve2
"""


@pytest.fixture
def command(tmp_path: Path) -> list[str]:
    (tmp_path / "play.yml").write_text(yaml.safe_dump(PLAYS, sort_keys=False))
    return ["ansible-playbook", "-i", "pve1,pve2", "-c", "local", str(tmp_path / "play.yml")]


def environment(**more: str) -> dict[str, str]:
    return {**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"), **more}


def plain(text: str) -> str:
    # the words of the module command
    text = text.replace("The command exited with a non-zero return code.", "non-zero return code")
    return re.sub(r"\d[\d.]*( min \d+)? s\b", "N", text)


def test_in_a_pipe(command: list[str]) -> None:
    done = subprocess.run(command, env=environment(), capture_output=True, text=True, check=False)
    assert plain(done.stdout) == EXPECTED


@pytest.mark.slow
def test_an_error_of_a_filter(command: list[str]) -> None:
    jobs = "{{ [] | baremetal.proxmox.backup_stagger(start='late') }}"
    tasks = [{"name": "Read", "ansible.builtin.debug": {"msg": jobs}}]
    Path(command[-1]).write_text(yaml.safe_dump([{**PLAYS[0], "hosts": "pve1", "tasks": tasks}]))
    done = subprocess.run(command, env=environment(), capture_output=True, text=True, check=False)
    assert "  failed  pve1: Read\n    backup_stagger: start: expected" in done.stdout


@pytest.mark.slow
def test_idle_plays_share_a_line_and_messages_keep_repeated_lines(command: list[str]) -> None:
    show = {**PLAYS[0], "name": "Show", "tasks": [{"ansible.builtin.debug": {"msg": ["a", "b", "a"]}}]}
    tags = ("validate", "compare", "host", "ceph")
    Path(command[-1]).write_text(yaml.safe_dump([*({**PLAYS[0], "tags": [tag]} for tag in tags), show]))
    done = subprocess.run(command, env=environment(), capture_output=True, text=True, check=False)
    idle = "inventory validation, search for changes, host, ceph: ok (N)"
    assert plain(done.stdout).startswith(f"{idle}\nShow\n  a\n  b\n  a\n")


@pytest.mark.slow
def test_verdict_is_the_last_line_of_a_plan(command: list[str]) -> None:
    play = yaml.safe_load((ROOT / "playbooks/plan.yml").read_text())[-1]
    facts = {"__pve_plan": {"lines": []}, "__pve_compared": {"planned": []}}
    tasks = [{"ansible.builtin.set_fact": facts}, *play["tasks"]]
    Path(command[-1]).write_text(yaml.safe_dump([{**play, "hosts": "all", "tasks": tasks}]))
    done = subprocess.run(command, env=environment(), capture_output=True, text=True, check=False)
    verdict = "Nothing to do. site.yml would not fail, as far as the plan can tell.\n"
    assert plain(done.stdout).endswith(f"Nothing was changed (N)\n{verdict}")
    assert done.stdout.count(verdict) == 1


@pytest.mark.slow
def test_two_playbooks_in_one_run(command: list[str]) -> None:
    Path(command[-1]).write_text(yaml.safe_dump(PLAYS[:1]))
    done = subprocess.run([*command, command[-1]], env=environment(), capture_output=True, text=True, check=False)
    assert (plain(done.stdout), done.stderr) == ("Look: ok (N)\nNothing was changed (N)\n" * 2, "")


@pytest.mark.slow
def test_in_a_terminal(command: list[str]) -> None:
    """The running task is in the last line, which what is printed next replaces."""
    ours, theirs = pty.openpty()
    with subprocess.Popen(
        command, env=environment(ANSIBLE_NOCOLOR="1"), stdout=theirs, stderr=subprocess.DEVNULL
    ) as run:
        os.close(theirs)
        output = b""
        while True:
            try:
                output += os.read(ours, 4096)
            except OSError:
                break
        run.wait()
    os.close(ours)
    text = output.decode().replace("\r\n", "\n")
    assert re.search(r"\r\x1b\[K  Wait \([\d.]+ s\)\r", text)
    assert plain(re.sub(r"\r\x1b\[K(?:  [^\r\n]*\r)?", "", text)) == EXPECTED


@pytest.mark.slow
def test_check_mode_changes_nothing_and_says_so(tmp_path: Path) -> None:
    copy = {"content": "new\n", "dest": str(tmp_path / "file")}
    tasks = [{"name": "Write", "ansible.builtin.copy": copy}]
    plays = [PLAYS[0], {"name": "Work", "hosts": "all", "gather_facts": False, "tasks": tasks}]
    (tmp_path / "play.yml").write_text(yaml.safe_dump(plays, sort_keys=False))
    command = ["ansible-playbook", "-i", "pve1,", "-c", "local", str(tmp_path / "play.yml"), "--check", "--diff"]
    output = plain(subprocess.run(command, env=environment(), capture_output=True, text=True, check=False).stdout)
    assert output.startswith("Look: ok (N)\nWork\n--- before\n")
    assert output.endswith("  pve1: Write\n  would change after N\nWould change after N: pve1\n")


@pytest.mark.slow
def test_verbose_is_ansibles_own(command: list[str]) -> None:
    done = subprocess.run([*command, "-v"], env=environment(), capture_output=True, text=True, check=False)
    assert "TASK [Change both]" in done.stdout
    assert "PLAY RECAP" in done.stdout


def test_files_that_are_no_yaml(tmp_path: Path) -> None:
    """Ansible only says that there is such a file."""
    faults = {
        "a.yml": ("x: 1\ny:\n\tz: 2\n", "line 3: a tab in the indentation. Use spaces"),
        "b.yml": ("x: 1\ny: {{ x }}\n", 'line 2: a value that begins with {{ has no quotes. Write "{{ … }}"'),
        "c.yml": ("x: [1, 2\ny: 3\n", "line 2: did not find expected ',' or ']'"),
        "c2.yml": ("x: [1, 2\n", "line 2: did not find expected ',' or ']'"),
        "d.yml": ("x: !vault |\n  $ANSIBLE_VAULT;1.1;AES256\n  00\ny: '{{ x }}'\n", ""),
    }
    (tmp_path / "hosts.yml").write_text("all: {hosts: {pve1: {}}}\n")
    folder = tmp_path / "group_vars" / "all"
    folder.mkdir(parents=True)
    for name, (text, _told) in faults.items():
        (folder / name).write_text(text)
    (tmp_path / "play.yml").write_text(yaml.safe_dump(PLAYS, sort_keys=False))
    command = ["ansible-playbook", "-i", str(tmp_path / "hosts.yml"), str(tmp_path / "play.yml")]
    done = subprocess.run(command, env=environment(ANSIBLE_NOCOLOR="1"), capture_output=True, text=True, check=False)
    told = [line.partition(f"{folder}/")[2] for line in done.stderr.splitlines() if str(folder) in line]
    assert told == [f"{name}, {fault}" for name, (_text, fault) in faults.items() if fault]


def test_words() -> None:
    assert [duration(one) for one in (0.04, 9.96, 75)] == ["0.0 s", "10 s", "1 min 15 s"]
    assert names(f"pve{number}" for number in range(1, 11)).endswith("pve7 and 2 more")


def test_long_lines_are_broken_between_words(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("COLUMNS", "30")
    assert wrapped("  pve1: install a") == "  pve1: install a"
    assert wrapped("  pve1: install ceph-common, ceph-volume") == "  pve1: install ceph-common,\n      ceph-volume"


def test_the_last_duration_of_long_tasks_is_remembered(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    memory = tmp_path / "seconds.json"
    memory.write_text("not JSON")
    for first in (True, False):
        written: list[str] = []
        running = phases.Running(terminal=True, memory=memory)
        monkeypatch.setattr(running, "_write", written.append)
        begin = phases.time.monotonic()
        running.task = ("Install", begin - 12)
        running.start()
        while not written:
            phases.time.sleep(0.05)
        assert ("of about 2 min" in written[0]) is not first
        running.task = ("Install", phases.time.monotonic() - 120)
        running.clear()
        running.task = ("Look", begin)
        running.clear()
        running.end()
        assert json.loads(memory.read_text()) == {"Install": 120}

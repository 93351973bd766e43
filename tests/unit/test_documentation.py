"""The commands in the documentation are valid, and its first page works from the installed collection."""

from __future__ import annotations

import configparser
import functools
import json
import os
import re
import shlex
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import documentation
import pytest
import yaml
from ansible.cli.adhoc import AdHocCLI
from ansible.cli.playbook import PlaybookCLI
from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.parsing.splitter import parse_kv

ROOT = documentation.ROOT
OURS = "baremetal.proxmox."
CHECKED = ("ansible", "ansible-playbook", "make")
COMMANDS = {command: page for page in documentation.PAGES for command in documentation.commands(page, *CHECKED)}


def problems(command: str) -> list[str]:
    program, *words = shlex.split(command)
    return list({"ansible": _module, "ansible-playbook": _playbook, "make": _target}[program](words))


def _playbook(words: list[str]) -> Iterator[str]:
    given = _options(PlaybookCLI, words)
    tags = set()
    for name in given.args:
        path = ROOT / (f"playbooks/{name.removeprefix(OURS)}.yml" if name.startswith(OURS) else name)
        if path.exists():
            tags |= set(_tags(path))
        elif not path.stem.isupper():
            yield f"no playbook {name}"
    for tag in ",".join([*given.tags, *given.skip_tags]).split(","):
        if tag and tag not in tags and not tag.isupper():
            yield f"no tag {tag}"
    extra = [yaml.safe_load(text) if text[0] == "{" else parse_kv(text) for text in given.extra_vars if text[0] != "@"]
    for variable in (name for variables in extra for name in variables):
        if variable not in _variables():
            yield f"no variable {variable}"


def _options(program: Any, words: list[str]) -> Any:
    """Ansible's own parser, which refuses unknown options."""
    cli = program(["ansible", *words])
    cli.init_parser()
    return cli.parser.parse_args(words)


@functools.cache
def _entries(file: Path) -> list[dict[str, Any]]:
    return yaml.load(file.read_text(), yaml.CSafeLoader)


def _tags(playbook: Path) -> Iterator[str]:
    for play in _entries(playbook):
        parts = [play, *play.get("tasks", [])]
        for part in parts:
            yield from part.get("tags", [])
            parts += part.get("block", [])
            if role := part.get("ansible.builtin.import_role"):
                tasks = f"roles/{role['name'].removeprefix(OURS)}/tasks/{role.get('tasks_from', 'main')}.yml"
                parts += _entries(ROOT / tasks)
        if imported := play.get("ansible.builtin.import_playbook"):
            yield from _tags(playbook.parent / imported)


@functools.cache
def _variables() -> set[str]:
    specs = [yaml.safe_load(path.read_text()) for path in ROOT.glob("roles/*/meta/argument_specs.yml")]
    return {name for spec in specs for entry in spec["argument_specs"].values() for name in entry.get("options") or {}}


def _module(words: list[str]) -> Iterator[str]:
    given = _options(AdHocCLI, words)
    if not given.module_name.startswith(OURS):
        return
    text = given.module_args
    arguments = yaml.safe_load(text) if text.startswith("{") else parse_kv(text)
    yield from ArgumentSpecValidator(_specs()[given.module_name]).validate(arguments).error_messages


@functools.cache
def _specs() -> dict[str, Any]:
    names = [f"{OURS}{path.stem}" for path in ROOT.glob("plugins/modules/*.py") if path.stem != "__init__"]
    used = [name for name in names if any(f" {name} " in f"{command} " for command in COMMANDS)]
    done = subprocess.run(["ansible-doc", "--json", *used], capture_output=True, text=True, check=True, timeout=120)
    return {name: _spec(one["doc"]["options"]) for name, one in json.loads(done.stdout).items()}


def _spec(options: dict[str, Any]) -> dict[str, Any]:
    kept = ("type", "elements", "choices", "required", "aliases")
    return {
        name: {key: value for key, value in one.items() if key in kept}
        | ({"options": _spec(one["suboptions"])} if "suboptions" in one else {})
        for name, one in options.items()
    }


def _target(words: list[str]) -> Iterator[str]:
    makefile = (ROOT / "Makefile").read_text()
    scripts = "".join(file.read_text() for file in (ROOT / "tools/tasks").iterdir())
    for word in words[2:] if words[0] == "-C" else words:
        variable, is_variable, _value = word.partition("=")
        if not re.search(rf"\$[({{]?{variable}\b" if is_variable else rf"(?m)^{word}:", makefile + scripts):
            yield f"no {word}"


@pytest.mark.parametrize("command", COMMANDS)
def test_a_command(command: str) -> None:
    assert problems(command) == [], COMMANDS[command]


@pytest.mark.parametrize(
    ("command", "problem"),
    [
        ("ansible-playbook -i rack playbooks/sight.yml", "no playbook playbooks/sight.yml"),
        ("ansible-playbook -i rack baremetal.proxmox.sight", "no playbook baremetal.proxmox.sight"),
        ("ansible-playbook -i rack playbooks/site.yml --tags storag", "no tag storag"),
        ("ansible-playbook -i rack playbooks/plan.yml -e pve_plan_flie=plan.json", "no variable pve_plan_flie"),
        ('ansible pve1 -m baremetal.proxmox.node_remove -a \'{"nam": "pve3"}\'', "nam. Supported parameters include"),
        ("make dmeo", "no dmeo"),
        ("make -C CLONE rehearse INVENTORI=mine", "no INVENTORI=mine"),
        ("make demo NODE_COUNT=4", "no NODE_COUNT=4"),
    ],
)
def test_a_wrong_command_is_found(command: str, problem: str) -> None:
    assert problem in " ".join(problems(command))


def test_messages_are_those_of_the_collection() -> None:
    """The page about messages quotes them, with … for what differs."""
    rows = re.findall(r"(?m)^\| (`.+?) \| ", (ROOT / "docs/troubleshooting.md").read_text())
    files = [*ROOT.glob("plugins/**/*.py"), *ROOT.glob("playbooks/*.yml"), *ROOT.glob("roles/*/tasks/*.yml")]
    source = " ".join(path.read_text() for path in files)
    quoted = [part.strip(" '()") for row in rows for text in re.findall("`(.+?)`", row) for part in text.split("…")]
    assert len(rows) > 10
    assert [part for part in quoted if part not in source] == []


def test_getting_started_has_our_ssh_settings() -> None:
    ours, page = configparser.ConfigParser(), configparser.ConfigParser()
    ours.read(ROOT / "ansible.cfg")
    page.read_string(
        next(text for text in documentation.blocks(ROOT / "docs/getting-started.md") if text.startswith("["))
    )
    assert dict(page["ssh_connection"]) == dict(ours["ssh_connection"])


def test_readme_writes_its_inventory_before_it_uses_it() -> None:
    first = next(documentation.commands(ROOT / "README.md", "ansible-playbook"))
    assert "baremetal.proxmox.new -e pve_gather_project_from=" in first
    assert first == next(documentation.commands(ROOT / "docs/getting-started.md", "ansible-playbook"))


def dead_links(collection: Path) -> Iterator[str]:
    for page in collection.rglob("*.md"):
        for target in re.findall(r"\]\((?!\w+:)([^)#\s]+)", page.read_text()):
            if not (page.parent / target).exists():
                yield f"{page.relative_to(collection)}: {target}"


def test_getting_started(tmp_path: Path) -> None:
    """What the page says before it needs machines, as written there."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "PYTHONPATH"))}
    environment["HOME"] = str(tmp_path)

    def run(command: str) -> str:
        done = subprocess.run(
            command, shell=True, cwd=tmp_path, env=environment, capture_output=True, text=True, timeout=120, check=False
        )
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    run(f"cd {ROOT} && ansible-galaxy collection build --output-path {tmp_path}")
    page = ROOT / "docs/getting-started.md"
    (tmp_path / "ansible.cfg").write_text(next(text for text in documentation.blocks(page) if text.startswith("[")))
    (install,) = (one for one in documentation.commands(page, "ansible-galaxy") if one.endswith(".tar.gz"))
    for command in (install, *documentation.commands(page, "cp")):
        run(command)
    assert not (tmp_path / "collections/ansible_collections/baremetal/proxmox/inventories/rack").exists()
    installed = tmp_path / "collections/ansible_collections/baremetal/proxmox"
    assert not (installed / "rehearsal").exists()
    assert list(dead_links(installed)) == []
    requirements = [shlex.split(one)[-1] for one in documentation.commands(page, "pip") if " -r collections/" in one]
    assert [tmp_path / name for name in requirements] == [installed / "requirements.txt"]
    (validate,) = (one for one in documentation.commands(page, "ansible-playbook") if one.endswith("validate"))
    # there are no machines from which the page could write an inventory
    output = run(validate)
    assert "The inventory is valid" in output
    assert "WARNING" not in output


def test_every_playbook_is_a_command_a_phase_or_internal() -> None:
    page = (ROOT / "docs/playbooks.md").read_text()
    assert set(re.findall(r"(?m)^\| \[?`(\w+)", page)) == {file.stem for file in ROOT.glob("playbooks/*.yml")}


@pytest.mark.parametrize(
    ("role", "key"),
    [
        ("pve_backup", "encryption_key_file"),
        ("pve_ceph", "db_device"),
        ("pve_firewall", "rules[].dport"),
        ("pve_guest", "firewall.ipsets[].members[].cidr"),
        ("pve_ha", "how"),
        ("pve_network", "bridge_vids"),
        ("pve_storage", "raidlevel"),
    ],
)
def test_the_reference_has_nested_keys(role: str, key: str) -> None:
    assert f"\n| `{key}` | " in (ROOT / f"docs/variables/{role}.md").read_text()


def test_every_key_in_the_reference_is_described() -> None:
    text = "".join(page.read_text() for page in ROOT.glob("docs/variables/*.md"))
    assert re.findall(r"(?m)^\| (`\S+`) \| [\w ]+ \| +\|$", text) == []


def test_every_key_of_a_guest_has_a_type() -> None:
    assert re.findall(r"(?m)^\| (`\S+`) \| any \|", (ROOT / "docs/variables/pve_guest.md").read_text()) == []


def test_readme_has_at_most_1000_words() -> None:
    assert len((ROOT / "README.md").read_text().split()) <= 1000

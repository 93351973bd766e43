# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The class that reads and writes the records."""

from dataclasses import dataclass, field

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ProxmoxError
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.stored import Stored


@dataclass
class Entry:
    since: float
    nodes: list[str] = field(default_factory=list)


@dataclass
class State:
    entries: dict[int, Entry] = field(default_factory=dict)
    last: Entry | None = None


RECORD = Stored("/etc/pve/priv/record.json", State, hint="Remove it.", lock="record")


@pytest.fixture(name="machine")
def fixture_machine(tmp_path):
    (tmp_path / "etc/pve/priv/lock").mkdir(parents=True)
    return Machine(tmp_path)


def test_file_exists_only_while_it_has_content(machine):
    assert (RECORD.find(machine), RECORD.read(machine)) == (None, State())
    with RECORD.edit(machine) as state:
        state.entries[101] = Entry(5, ["pve1"])
    assert RECORD.read(machine) == State({101: Entry(5.0, ["pve1"])})
    assert machine.path(RECORD.path).stat().st_mode & 0o777 == 0o600
    with RECORD.edit(machine) as state:
        state.entries.clear()
    assert not machine.path(RECORD.path).exists()


def test_failed_edit_writes_nothing(machine):
    with pytest.raises(KeyError), RECORD.edit(machine) as state:
        state.last = Entry(5)
        raise KeyError
    assert RECORD.find(machine) is None


@pytest.mark.parametrize(
    ("text", "problem", "hint"),
    [
        ('{"format": 1, "entr', "is damaged", "Remove it."),
        ('{"format": 1, "entries": []}', "is damaged", "Remove it."),
        ('{"format": 1, "other": 1}', "is damaged", "Remove it."),
        ("{}", "is damaged", "Remove it."),
        ('{"format": "2"}', "is damaged", "Remove it."),
        ('{"format": 2}', "has format 2", "Use a newer release of this collection."),
    ],
)
def test_unreadable_record_is_named(machine, text, problem, hint):
    machine.path(RECORD.path).write_text(text)
    with pytest.raises(ProxmoxError, match=f"{RECORD.path} {problem}") as caught:
        RECORD.read(machine)
    assert caught.value.hint == hint


def test_parts_of_two_versions_are_read_again(machine, monkeypatch):
    texts = iter(['{"format": 1, "la', '{"format": 1}}', '{"format": 1, "last": {"since": 5}}'])
    monkeypatch.setattr(machine, "read", lambda _path: next(texts))
    assert RECORD.read(machine) == State(last=Entry(5.0))

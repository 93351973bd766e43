"""A process group of corosync with a member on each of three nodes. The fake carries the stand-in's cluster file system."""

from __future__ import annotations

import json
import subprocess
import threading
from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline
from ansible_collections.baremetal.proxmox.rehearsal.tests.standin.process_group import ProcessGroup

BINDINGS = Path(__file__).parents[2] / "rehearsal/src/pve_rehearsal/standin/pvestandin/cfs/corosync.py"
# Sends each line of its input, and prints what it hears
MEMBER = """
import json, os, select

def heard(*event):
    print(json.dumps(event), flush=True)

group = Group(
    "contract",
    lambda sender, data: heard("message", sender[0], data.decode()),
    lambda members, joined: heard("change", [one[0] for one in members], [one[0] for one in joined]),
)
unsent = b""
while True:
    if 0 not in select.select([0, group], [], [])[0]:
        group.dispatch()
        continue
    if not (read := os.read(0, 4096)):
        break
    *lines, unsent = (unsent + read).split(b"\\n")
    for line in lines:
        group.send(line)
"""


class Listener:
    def __init__(self, number):
        self.me, self.events = (number, 100 + number), []

    def change(self, members, joined):
        self.events.append(["change", [one[0] for one in members], [one[0] for one in joined]])

    def message(self, sender, data):
        self.events.append(["message", sender[0], data.decode()])

    def leave(self):
        """It hears no more."""


class Fake:
    patience = 0

    def __init__(self):
        self.group = ProcessGroup()

    def join(self, number):
        self.group.change([Listener(number)])

    def send(self, number, text):
        self.group.send(number, text.encode())

    def leave(self, number):
        self.group.change([], left=[number])

    def events(self, number):
        self.group.pump()
        return self.group.members[number].events


class Real:
    patience = 120

    def __init__(self, rack):
        self.rack, self.processes, self.heard = rack, {}, {}

    def join(self, number):
        program = ["python3", "-c", BINDINGS.read_text() + MEMBER]
        command = self.rack.enter_command(self.rack.spec.nodes[number - 1].name, program)
        process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, bufsize=1)
        self.processes[number], self.heard[number] = process, []
        threading.Thread(target=self._listen, args=(process, self.heard[number]), daemon=True).start()

    @staticmethod
    def _listen(process, heard):
        for line in process.stdout:
            heard.append(json.loads(line))

    def send(self, number, text):
        self.processes[number].stdin.write(f"{text}\n")

    def leave(self, number):
        process = self.processes.pop(number)
        process.stdin.close()
        assert process.wait(self.patience) == 0

    def events(self, number):
        return list(self.heard[number])


@pytest.fixture
def group(side, request):
    if side == "fake":
        yield Fake()
        return
    real = Real(request.getfixturevalue("rack"))
    yield real
    for number in list(real.processes):
        real.leave(number)


def wait_for(group, number, event):
    """Return all that the member has heard."""
    Deadline(group.patience).until(
        str(event), lambda: (event in group.events(number), group.events(number)), interval=0.1
    )
    return group.events(number)


def join(group, *numbers):
    members = []
    for number in numbers:
        group.join(number)
        members = sorted([*members, number])
        for member in members:
            wait_for(group, member, ["change", members, [number]])


def test_a_member_hears_nothing_from_before_it_joined(group):
    join(group, 2)
    group.send(2, "early")
    wait_for(group, 2, ["message", 2, "early"])
    group.join(1)
    both = ["change", [1, 2], [1]]
    assert wait_for(group, 1, both) == [both]
    assert wait_for(group, 2, both) == [["change", [2], [2]], ["message", 2, "early"], both]


def test_all_members_hear_all_messages_in_one_order(group):
    join(group, 1, 2, 3)
    texts = [str(count) for count in range(20)]
    for text in texts:
        for number in (1, 2, 3):
            group.send(number, text)
    orders = []
    for number in (1, 2, 3):
        for sender in (1, 2, 3):
            wait_for(group, number, ["message", sender, texts[-1]])
        orders.append([event[1:] for event in group.events(number) if event[0] == "message"])
    assert orders[0] == orders[1] == orders[2]
    for number in (1, 2, 3):
        assert [text for sender, text in orders[0] if sender == number] == texts


def test_no_message_of_a_member_comes_after_its_end(group):
    join(group, 1, 2, 3)
    for count in range(20):
        group.send(3, str(count))
    group.leave(3)
    ended, last = ["change", [1, 2], []], ["message", 1, "last"]
    wait_for(group, 1, ended)
    group.send(1, "last")
    first, second = wait_for(group, 1, last), wait_for(group, 2, last)
    assert first[-2:] == [ended, last]
    assert first[1:] == second

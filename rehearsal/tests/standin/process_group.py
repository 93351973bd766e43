"""A process group of corosync, for the members of the cluster file system. tests/contracts/test_process_group.py checks it."""

from __future__ import annotations


class ProcessGroup:
    """Joining and leaving, and messages in total order. A member has `me`, `change`, `message` and `leave`."""

    def __init__(self):
        self.members = {}
        self.queue = []

    def send(self, number, data):
        if number not in self.members:
            raise OSError("not joined")
        self.queue.append((self.members[number].me, data))

    def change(self, joined, left=()):
        for number in left:
            self.members.pop(number).leave()
        # Corosync delivers nothing from a member after it has announced its end
        self.queue[:] = [(sender, data) for sender, data in self.queue if sender[0] not in left]
        for member in joined:
            self.members[member.me[0]] = member
        addresses = sorted(member.me for member in self.members.values())
        for member in list(self.members.values()):
            member.change(addresses, sorted(new.me for new in joined))

    def step(self):
        sender, data = self.queue.pop(0)
        for member in list(self.members.values()):
            member.message(sender, data)

    def pump(self):
        while self.queue:
            self.step()

"""The exit codes of iscsiadm that need no target. The fake is fake_iscsi."""

from __future__ import annotations

from ansible_collections.baremetal.proxmox.plugins.module_utils.storage.iscsi import runner, steps
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.disks.fake_iscsi import Initiator

from .programs import Node

RECORD = runner.select("iqn.2026-01.org.example:contract", "[::1]:3260")


def test_life_of_a_record(side, request, tmp_path):
    cli = Initiator(tmp_path) if side == "fake" else Node(request.getfixturevalue("rack"))
    operations = ([], ["--login"], ["--op", "new"], [], ["--op", "delete"], ["--op", "delete"])
    codes = [cli.run(steps.ANY_RESULT, arguments=[*RECORD, *words]).rc for words in operations]
    assert codes == [runner.NOT_FOUND, runner.NOT_FOUND, 0, 0, 0, runner.NOT_FOUND]

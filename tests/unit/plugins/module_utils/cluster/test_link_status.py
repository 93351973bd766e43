from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.cluster.link_status import LinkStatus
from ansible_collections.baremetal.proxmox.plugins.module_utils.cluster.membership import await_quorum
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import CliError

from .world import Call, World


def test_failure_on_this_node_keeps_its_exit_code(tmp_path, monkeypatch):
    world = World(tmp_path / "root", monkeypatch)
    world.join()
    world.connect("rack", online="2", nodes="2")
    local = await_quorum(world.machine, 0)
    world.expect(Call("corosync-cmapctl -g totem.config_version", rc=1))
    with pytest.raises(CliError) as raised:
        LinkStatus(world.machine, local).outdated(local.conf)
    assert raised.value.fields["rc"] == 1

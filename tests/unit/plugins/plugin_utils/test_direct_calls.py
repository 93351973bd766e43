"""Ansible sends a module with the files that its import statements name, and without those that it imports by name."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog import batch
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.shipping import sources


@pytest.mark.parametrize("module", ["planned_changes", "resources", "resources_info"])
def test_direct_call_gets_the_code_of_every_runner(module):
    sent = sources.collect([f"modules.{module}"])
    needed = sources.collect([type(one).__module__.partition(".plugins.")[2] for one in batch.runners().values()])
    assert needed.keys() - sent.keys() == set()

"""The collection under test, which is the first one in ANSIBLE_COLLECTIONS_PATH."""

import importlib
from pathlib import Path

from ansible.plugins.loader import init_plugin_loader

init_plugin_loader()


# For --release: where 0.7.0 has these files
_FORMER = {
    "module_utils.history.store": "module_utils.core.history.store",
    "module_utils.definitions.kinds": "module_utils.core.kinds",
    "module_utils.upgrade.answers": "module_utils.maintenance.answers",
    "module_utils.machine.commands": "module_utils.node.commands",
    "module_utils.machine.machine": "module_utils.node.machine",
    "module_utils.gate.gate": "module_utils.gate.converge",
    "module_utils.gate.on_cluster": "module_utils.operations.on_cluster",
    "module_utils.catalog.all": "module_utils.resources.all",
    "module_utils.firewall.lockout": "module_utils.resources.firewall.lockout",
    "plugin_utils.shutdown.phases.power": "plugin_utils.phases.power",
}


def load(name):
    if name in _FORMER and not (ROOT / "plugins/module_utils/catalog").exists():
        name = _FORMER[name]
    return importlib.import_module(f"ansible_collections.baremetal.proxmox.plugins.{name}")


ROOT = Path(load("action.step").__file__).parents[2]

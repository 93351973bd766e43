"""The collection under test, which is the first one in ANSIBLE_COLLECTIONS_PATH."""

import importlib
from pathlib import Path

from ansible.plugins.loader import init_plugin_loader

init_plugin_loader()


def load(name):
    return importlib.import_module(f"ansible_collections.baremetal.proxmox.plugins.{name}")


ROOT = Path(load("action.step").__file__).parents[2]

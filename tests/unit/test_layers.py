"""Imports point down."""

import ast
from pathlib import Path

PLUGINS = Path(__file__).parents[2] / "plugins"
# From the top. A package may import those after it. Above all are the plugins, which import no other plugins.
CONTROLLER = (
    "plan phases validation gather verify accept report preflight install guests"
    " alerts backups certificates ceph cluster network host disks common"
)
NODE = (
    "operations accept gather alerts health security power maintenance restores recovery certificates resources disks"
    " gate network cluster ceph lease bmc bmc_clients api node core"
)
ORDER = [(top, name) for top, names in (("plugin_utils", CONTROLLER), ("module_utils", NODE)) for name in names.split()]


def upward(module, text):
    allowed = ORDER[ORDER.index(module[:2]) :] if module[0].endswith("_utils") else ORDER
    for node in ast.walk(ast.parse(text)):
        if isinstance(node, ast.ImportFrom) and node.level:
            base = (*module[: -node.level], *filter(None, (node.module or "").split(".")))
            yield from (".".join((*base, one.name)) for one in node.names if (*base, one.name)[:2] not in allowed)


def test_imports_point_down():
    modules = {file.relative_to(PLUGINS).with_suffix("").parts: file.read_text() for file in PLUGINS.rglob("[!_]*.py")}
    assert {module: found for module, text in modules.items() if (found := list(upward(module, text)))} == {}


def test_upward_import_is_detected():
    text = "from ..api import client\nfrom . import errors"
    assert list(upward(("module_utils", "core", "plan"), text)) == ["module_utils.api.client"]

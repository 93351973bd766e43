"""Imports point down."""

import ast
from graphlib import TopologicalSorter
from pathlib import Path

PLUGINS = Path(__file__).parents[2] / "plugins"
# From the top. A package may import those after it. Above all are the plugins, which import no other plugins.
CONTROLLER = (
    "shipping plan phases validation gather verify accept report preflight install guests"
    " alerts backups certificates ceph cluster network host disks common"
)
NODE = (
    "operations accept gather alerts health security power maintenance restores recovery certificates resources disks"
    " gate sdn network cluster ceph lease bmc bmc_clients api node core"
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


def siblings(text):
    """The files of the same package that a file imports, even if only for their types."""
    for node in ast.walk(ast.parse(text)):
        if isinstance(node, ast.ImportFrom) and node.level == 1:
            yield from [node.module] if node.module else (one.name for one in node.names)


def test_guest_resources_have_no_import_circle():
    files = (PLUGINS / "module_utils/resources/guests").glob("*.py")
    order = list(TopologicalSorter({file.stem: set(siblings(file.read_text())) for file in files}).static_order())
    assert order.index("needs") < order.index("newcomers") < order.index("common")

"""Imports point down."""

import ast
from graphlib import CycleError, TopologicalSorter
from pathlib import Path

PLUGINS = Path(__file__).parents[2] / "plugins"
# From the top. A package may import those after it. Above all are the plugins, which import no other plugins.
CONTROLLER = (
    "shipping history plan phases hooks patch validation gather verify accept report preflight install guests"
    " alerts backups certificates ceph cluster network host disks updates common"
)
NODE = (
    "operations accept gather node_loss alerts health security power maintenance restores recovery certificates"
    " resources disks gate sdn network cluster ceph control view lease bmc bmc_clients guests api node core"
)
ORDER = [(top, name) for top, names in (("plugin_utils", CONTROLLER), ("module_utils", NODE)) for name in names.split()]


def upward(module, text):
    allowed = ORDER[ORDER.index(module[:2]) :] if module[0].endswith("_utils") else ORDER
    for node in ast.walk(ast.parse(text)):
        if isinstance(node, ast.ImportFrom) and node.level:
            base = (*module[: -node.level], *filter(None, (node.module or "").split(".")))
            yield from (".".join((*base, one.name)) for one in node.names if (*base, one.name)[:2] not in allowed)


def sources():
    return {file.relative_to(PLUGINS).with_suffix("").parts: file.read_text() for file in PLUGINS.rglob("[!_]*.py")}


def test_imports_point_down():
    assert {module: found for module, text in sources().items() if (found := list(upward(module, text)))} == {}


def test_upward_import_is_detected():
    text = "from ..api import client\nfrom . import errors"
    assert list(upward(("module_utils", "core", "plan"), text)) == ["module_utils.api.client"]


GUESTS = ("module_utils", "resources", "guests")
# From the top. Each room may import those after it.
GUEST_ROOMS = (
    "vm container common",
    "run report review logins migration migration_plan move convoy local_volumes rollback rollback_start actions snapshot",
    "rebuild",
    "apply",
    "checks",
    "planning placement",
    "reading",
    "image_files images",
    "options fields slots foreign",
    "records node_files",
)
GUEST_PACKAGES = [PLUGINS / "module_utils/guests", *PLUGINS.joinpath(*GUESTS).glob("[!_]*/")]


def upward_among_guests(module, text):
    levels = {name: level for level, room in enumerate(GUEST_ROOMS) for name in room.split()}
    for name in imported(module, text):
        if name[:3] == GUESTS and len(name) > 3 and levels[name[3]] < levels[module[3]]:
            yield ".".join(name)


def test_imports_among_guests_point_down():
    modules = {module: text for module, text in sources().items() if module[:3] == GUESTS}
    assert [name for module, text in modules.items() for name in upward_among_guests(module, text)] == []


def test_check_that_imports_a_write_is_detected():
    found = upward_among_guests((*GUESTS, "checks", "volumes"), "from ..apply import create")
    assert "module_utils.resources.guests.apply.create" in found


def test_no_folder_of_guests_has_more_than_25_files():
    for folder in (PLUGINS.joinpath(*GUESTS), *GUEST_PACKAGES):
        assert 1 < len(list(folder.glob("*.py"))) <= 25, folder


def test_packages_of_guests_have_no_untyped_names():
    for file in (file for folder in GUEST_PACKAGES for file in folder.glob("*.py")):
        text = file.read_text()
        imports = [node for node in ast.walk(ast.parse(text)) if isinstance(node, ast.ImportFrom)]
        untyped = {name.name for node in imports for name in node.names} & {"Any", "cast", "Item", "Row"}
        assert (untyped, "type: ignore" in text) == (set(), False), file


def imported(module, text):
    """Yield what a file imports, even inside a function or only for its types."""
    for node in ast.walk(ast.parse(text)):
        if isinstance(node, ast.ImportFrom):
            name = (node.module or "").removeprefix("ansible_collections.baremetal.proxmox.plugins.")
            base = (*module[: -node.level], *filter(None, name.split(".")))
            yield base
            yield from ((*base, one.name) for one in node.names)


def circle(modules):
    graph = {module: modules.keys() & set(imported(module, text)) for module, text in modules.items()}
    try:
        TopologicalSorter(graph).prepare()
    except CycleError as error:
        return [".".join(module) for module in error.args[1]]
    return []


def test_plugins_have_no_import_circle():
    assert circle(sources()) == []


def test_circle_through_a_function_is_detected():
    modules = {("a", "b"): "from .c.d import name", ("a", "c", "d"): "def late():\n    from .. import b"}
    assert set(circle(modules)) == {"a.b", "a.c.d"}

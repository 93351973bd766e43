"""Imports point down."""

import ast
from collections import Counter
from graphlib import CycleError, TopologicalSorter
from pathlib import Path

PLUGINS = Path(__file__).parents[2] / "plugins"
# From the top. A package may import those after it. Above all are the plugins, which import no other plugins.
CONTROLLER = (
    "shipping history plan catalog"
    " recover validation gather accept restore shutdown install upgrade health"
    " pbs preflight cluster ceph hooks resources backups storage alerts security sdn access certificates host ha guests"
    " firewall network apt"
    " steps inventory common"
)
NODE = (
    "gather catalog"
    " accept recover restore upgrade drain renumber shutdown"
    " pbs certificates firewall ha guests datacenter backups access storage sdn alerts health security gate network cluster"
    " ceph host"
    " resources control view lease api"
    " apt bmc guest_config hardware interfaces machine definitions history core"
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


GUESTS = ("module_utils", "guests")
# From the top. Each room may import those after it.
GUEST_ROOMS = (
    "modules vm container common",
    "run report review logins migration migration_plan move convoy local_volumes rollback rollback_start snapshot",
    "rebuild",
    "apply",
    "checks",
    "planning placement",
    "reading",
    "image_files images",
    "options fields slots foreign",
    "node_files",
)
GUEST_PACKAGES = [PLUGINS / "module_utils/guest_config", *PLUGINS.joinpath(*GUESTS).glob("[!_m]*/")]


def upward_among_guests(module, text):
    levels = {name: level for level, room in enumerate(GUEST_ROOMS) for name in room.split()}
    for name in imported(module, text):
        if name[:2] == GUESTS and len(name) > 2 and levels[name[2]] < levels[module[2]]:
            yield ".".join(name)


def test_imports_among_guests_point_down():
    modules = {module: text for module, text in sources().items() if module[:2] == GUESTS}
    assert [name for module, text in modules.items() for name in upward_among_guests(module, text)] == []


def test_check_that_imports_a_write_is_detected():
    found = upward_among_guests((*GUESTS, "checks", "volumes"), "from ..apply import create")
    assert "module_utils.guests.apply.create" in found


def test_no_folder_has_more_than_25_files():
    sizes = Counter(file.parent for file in PLUGINS.glob("*_utils/**/*.py"))
    assert [folder for folder, size in sizes.items() if size > 25] == []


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

"""Which places of the collection the stories reach. The places that write and those that refuse are found in its source."""

import ast
import functools
import json
import re
import sys
from dataclasses import dataclass

from .collection import ROOT

_UTILS = ROOT / "plugins/module_utils"
AREAS = {"guests": _UTILS / "guests", "restores": _UTILS / "restore", "recovery": _UTILS / "recover"}
# Of these, only the refusals are reported
_OTHERS = (
    "resources catalog access firewall ha datacenter backups storage/resources drain upgrade shutdown control view gate"
)
GUARDED = {name: _UTILS / name for name in _OTHERS.split()}
_UNPLAYED = re.compile("ceph|pbs|sdn|file_backup")
# Calls that change something by themselves: requests to the API, programs on a node, and changes of files
_WRITING = re.compile(
    r"(.*\.)?_?(api|client)\.(post|post_within|put|delete)"
    r"|.*\.cli\.run|(.*\.)?(_?files|_?nodes|NodeFiles\(.*\))\.(write|swap|work|command|run_in_container)"
    r"|.*\.(unlink|mkdir|write_text|write_bytes)|.*\.path\(.*\)\.rename|os\.(rename|replace)"
)
_REFUSING = re.compile(r"Finding|Obstacle|.*\.(finding|refuse|refuse_\w+)")


@dataclass(frozen=True)
class Place:
    """C(kind): write or refusal. C(file): below the collection's directory."""

    area: str
    kind: str
    file: str
    line: int
    text: str


@functools.cache
def _parse(file):
    return ast.parse(file.read_text())


def _list_calls(tree):
    return [node for node in ast.walk(tree) if isinstance(node, ast.Call)]


@functools.cache
def _list_functions(file):
    return {node.name: node for node in _parse(file).body if isinstance(node, ast.FunctionDef)}


@functools.cache
def _list_callable(file):
    """Return the file and the name of each function of the collection, by the words with which this file calls it."""
    found = {name: (file, name) for name in _list_functions(file)}
    for node in _parse(file).body:
        if not (isinstance(node, ast.ImportFrom) and node.level):
            continue
        source = file.parents[node.level - 1].joinpath(*(node.module or "").split("."))
        for alias in node.names:
            word, module = alias.asname or alias.name, source / f"{alias.name}.py"
            if module.exists():
                found |= {f"{word}.{name}": (module, name) for name in _list_functions(module)}
            elif source.with_suffix(".py").exists() and alias.name in _list_functions(source.with_suffix(".py")):
                found[word] = (source.with_suffix(".py"), alias.name)
    return found


def _writes(file, name, callers=()):
    """Return whether a function writes, itself or through other functions."""
    if (file, name) in callers:
        return False
    for call in _list_calls(_list_functions(file)[name]):
        words = ast.unparse(call.func)
        called = _list_callable(file).get(words)
        if _WRITING.fullmatch(words) or (called and _writes(*called, (*callers, (file, name)))):
            return True
    return False


def _is_write(file, call):
    """A function of these areas has its own places. One from elsewhere, such as C(power.stop), counts where it is called."""
    words = ast.unparse(call.func)
    if called := _list_callable(file).get(words):
        return not any(called[0].is_relative_to(area) for area in AREAS.values()) and _writes(*called)
    return bool(_WRITING.fullmatch(words))


def _is_refusal(node):
    if isinstance(node, ast.Raise):
        return node.exc is not None
    if not (isinstance(node, ast.Call) and _REFUSING.fullmatch(ast.unparse(node.func))):
        return False
    return not any(ast.unparse(keyword) in ("warning=True", "is_certain=False") for keyword in node.keywords)


def _list_files():
    """Return the area of each file."""
    areas = {}
    for area, directory in (AREAS | GUARDED).items():
        for file in directory.rglob("*.py"):
            if area in AREAS or not _UNPLAYED.search(str(file.relative_to(_UTILS))):
                areas.setdefault(file, area)
    return areas


def list_places():
    places = set()
    for file, area in _list_files().items():
        lines = file.read_text().splitlines()
        found = [("write", call) for call in _list_calls(_parse(file)) if area in AREAS and _is_write(file, call)]
        found += [("refusal", node) for node in ast.walk(_parse(file)) if _is_refusal(node)]
        for kind, node in found:
            places.add(Place(area, kind, str(file.relative_to(ROOT)), node.lineno, lines[node.lineno - 1].strip()))
    return sorted(places, key=lambda place: (place.file, place.line, place.kind))


class Coverage:
    """C(lines): by seed and file, those that have run. Each line reports itself once in a story, which costs little."""

    def __init__(self):
        self.lines, self._current, self._prefix = {}, {}, f"{ROOT}/"
        sys.monitoring.use_tool_id(sys.monitoring.COVERAGE_ID, "simulation")
        sys.monitoring.register_callback(sys.monitoring.COVERAGE_ID, sys.monitoring.events.LINE, self._note)

    def _note(self, code, line):
        if code.co_filename.startswith(self._prefix):
            self._current.setdefault(code.co_filename.removeprefix(self._prefix), set()).add(line)
        return sys.monitoring.DISABLE

    def begin(self, seed):
        self._current = self.lines[seed] = {}
        sys.monitoring.set_events(sys.monitoring.COVERAGE_ID, sys.monitoring.events.LINE)
        sys.monitoring.restart_events()

    def end(self):
        sys.monitoring.set_events(sys.monitoring.COVERAGE_ID, sys.monitoring.events.NO_EVENTS)

    def has_run(self, place):
        return any(place.line in files.get(place.file, ()) for files in self.lines.values())

    def report(self):
        places = list_places()
        for kind in ("refusal", "write"):
            print(f"\nEach {kind} that never ran:")
            for place in places:
                if place.kind == kind and not self.has_run(place):
                    print(f"  {place.file.removeprefix('plugins/module_utils/')}:{place.line}  {place.text[:100]}")
        print()
        for kind, areas in (("refusal", AREAS | GUARDED), ("write", AREAS)):
            own = [place for place in places if place.kind == kind]
            parts = [f"{area} {self._count([one for one in own if one.area == area])}" for area in areas]
            print(f"{kind}s that ran: {self._count(own)} ({', '.join(parts)})")

    def _count(self, places):
        return f"{sum(map(self.has_run, places))} of {len(places)}"

    def save(self, file):
        file.write_text(json.dumps(self.lines, default=sorted))

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Only the view asks about the cluster, only control starts guests, and both are plain. The tests read the source."""

import ast
import re
from collections import defaultdict
from functools import cache
from pathlib import Path

import pytest

PLUGINS = Path(__file__).parents[2] / "plugins"
VIEW, CONTROL = "module_utils/view/", "module_utils/control/"
# {} is a part that the source does not tell. At the front, it may be the path of a guest.
NODE = r"/nodes/[^/]+"
GUEST = rf"(\{{\}}|{NODE}/(qemu|lxc|\{{\}})/[^/]+)"
ENDPOINTS = re.compile(
    rf"/nodes|{NODE}/(status|qemu|lxc)|({NODE}/(storage|tasks|replication)|/storage)(/.+)?"
    r"|/cluster/(resources|status|tasks|ha|replication)(/.+)?"
    rf"|{GUEST}/(config|pending|status/current|snapshot|feature|migrate)"
)
POWER = re.compile(rf"{GUEST}/status/(start|shutdown|stop|reboot|\{{\}})|{NODE}/(startall|stopall)")
SLOTS = re.compile(r"(?<![a-z/])(ide|sata|scsi|virtio|efidisk|tpmstate|mp|unused)(\|[\w|]+)?\)?\(?(\\d|\[0-9\])")
# Any other call that is given such a path counts as a read
WRITES = {"post", "post_within", "put", "delete", "change", "Edit", "Pin", "_shorter"}

# These call the API of a backup server, whose paths look the same
BACKUP_SERVER = (
    "modules/pbs_",
    "module_utils/health/server_",
    "module_utils/pbs/recovery/",
    "module_utils/pbs/resources/",
)
# By file, the number of reads of the table that a resource definition manages
OWN_TABLES = {
    "resources/cluster.py": 1,
    "guests/apply/lock_timeouts.py": 1,
    "guests/apply/update.py": 1,
    "guests/options/lxc_lines.py": 1,
    "guests/reading/existing.py": 2,
    "guests/snapshot.py": 1,
}
# By file, the number of other reads, and why they do not go through the view
READS = {
    "accept/canary.py": (2, "measures a failover by the uptime, and by the lines of ha-manager status"),
    "api/backup_proof.py": (1, "is below the view"),
    "api/backup_storage.py": (1, "is below the view"),
    "api/client.py": (3, "finds its own node, and follows the tasks that it starts"),
    "api/connection.py": (1, "waits for tasks, also on a backup server"),
    "api/status.py": (4, "reports a node's raw answers, each with its own time limit"),
    "ceph/osd/lock.py": (1, "has only a client, and every node with OSDs would be sent the view"),
    "cluster/join.py": (1, "asks another machine, before there is a common cluster"),
    "cluster/peer.py": (1, "asks another machine, before there is a common cluster"),
    "gate/arming.py": (1, "needs the state of the watchdogs, which only it changes"),
    "recover/leaving/references.py": (2, "rewrites all HA rules and groups, also those that are not in force"),
    "api/file_backup_runner.py": (1, "is a script that runs without the collection"),
    "backups/modules/storage_pbs_fingerprint.py": (1, "has only a client, and rewrites the rows that it reads"),
    "guests/rollback.py": (1, "shows the settings in its diff with the types of the API"),
    "sdn/staging.py": (1, "wants the zones in that list"),
    "restore/drill.py": (1, "needs the free memory of this moment, not that of pvestatd"),
    "restore/restorer.py": (1, "asks for the end of a task that the list has not noticed"),
    "plugin_utils/guests/discovery.py": (4, "serves the inventory plugin, with a client on the controller"),
}
# The source does not tell the path of these, so only this list knows them
HIDDEN_READS = {"recover/release.py": (1, "asks whether the HA resource or group in its record still exists")}


@cache
def read_texts():
    return {str(file.relative_to(PLUGINS)): file.read_text() for file in sorted(PLUGINS.rglob("*.py"))}


@cache
def parse(name):
    return ast.parse(read_texts().get(name, ""))


def name_of(node):
    return getattr(node, "id", None) or getattr(node, "attr", "")


@cache
def read_values(scope):
    """Return by name what a file, class or function assigns, and what its functions return."""
    values = defaultdict(list)
    for node in scope.body if isinstance(scope, ast.Module) else walk_statements(scope):
        if isinstance(node, ast.Assign | ast.AnnAssign) and node.value:
            target = getattr(node, "target", None) or node.targets[0]
            pairs = [(target, node.value)]
            if isinstance(target, ast.Tuple) and isinstance(node.value, ast.Tuple):
                pairs = zip(target.elts, node.value.elts, strict=False)
            for one, value in pairs:
                values[name_of(one)].append(value)
        elif isinstance(node, ast.FunctionDef) and isinstance(node.body[-1], ast.Return):
            values[node.name].append(node.body[-1].value)
    return values


def walk_statements(node):
    for part in ("body", "orelse", "handlers", "finalbody", "cases"):
        for child in getattr(node, part, ()):
            yield child
            yield from walk_statements(child)


class Source:
    """Works out the texts of an expression from f-strings, sums, variables, attributes of self and imported constants."""

    def __init__(self, name, tree):
        self.name, self.tree = name, tree

    def find_calls(self, pattern, node=None, scopes=()):
        """Yield the names in each call that is given such a path. That includes wrappers, and C(partial)."""
        node = node or self.tree
        if isinstance(node, ast.ClassDef | ast.FunctionDef):
            scopes = (node, *scopes)
        elif isinstance(node, ast.Call):
            given = [*node.args, *(keyword.value for keyword in node.keywords)]
            if any(pattern.fullmatch(text) for one in given for text in self._evaluate(one, scopes, ())):
                yield {name_of(node.func), *map(name_of, node.args[:1])}
        for child in ast.iter_child_nodes(node):
            yield from self.find_calls(pattern, child, scopes)

    def count_reads(self):
        return sum(not names & WRITES for names in self.find_calls(ENDPOINTS))

    def _evaluate(self, node, scopes, seen):
        match node:
            case ast.Constant(str(text)):
                return {re.sub(r"\{\w+\}", "{}", text)}
            case ast.JoinedStr() | ast.BinOp(op=ast.Add()):
                texts = {""}
                for part in getattr(node, "values", None) or [node.left, node.right]:
                    texts = {start + end for start in texts for end in self._evaluate(part, scopes, seen)}
                return texts
            case ast.FormattedValue(inner) | ast.Call(ast.Attribute(inner, "format")):
                values = [inner]
            case ast.IfExp(_, body, other):
                values = [body, other]
            case ast.List([ast.Constant("pvesh"), ast.Constant("get"), path, *_]):
                values = [path]
            case ast.Name(name) | ast.Call(ast.Name(name)) if name not in seen:
                values, seen = self._look_up(name, scopes, ast.FunctionDef), (*seen, name)
            case ast.Attribute(ast.Name("self"), name) if f".{name}" not in seen:
                values, seen = self._look_up(name, scopes, ast.ClassDef), (*seen, f".{name}")
            case ast.Attribute(ast.Name(module), name) if name.isupper():
                values = self._import(module, name)
            case _:
                values = []
        return {text for value in values for text in self._evaluate(value, scopes, seen)} or {"{}"}

    def _look_up(self, name, scopes, kind):
        for scope in scopes:
            if isinstance(scope, kind) and (values := read_values(scope)[name]):
                return values
        return read_values(self.tree)[name] or self._import(name)

    def _import(self, name, attribute=None):
        for line in self.tree.body if attribute or name.isupper() else ():
            for alias in line.names if isinstance(line, ast.ImportFrom) and line.level else ():
                if name == (alias.asname or alias.name):
                    parts = [*self.name.split("/")[: -line.level], *filter(None, (line.module or "").split("."))]
                    file = "/".join([*parts, alias.name] if attribute else parts)
                    return read_values(parse(f"{file}.py"))[attribute or alias.name]
        return []


@cache
def list_callers():
    """A file without any of these words has nothing to call the API with."""
    names = [name for name, text in read_texts().items() if re.search(r"\b_?(api|client|pvesh)\b|\bconnect\(", text)]
    return [Source(name, parse(name)) for name in names if not name.startswith(CONTROL)]


def test_few_reads_are_outside_the_view():
    others = [source for source in list_callers() if not source.name.startswith((VIEW, *BACKUP_SERVER))]
    found = {source.name.removeprefix("module_utils/"): count for source in others if (count := source.count_reads())}
    assert found == OWN_TABLES | {name: count for name, (count, _reason) in READS.items()}
    assert sum(count for count, _reason in (READS | HIDDEN_READS).values()) <= 30


@pytest.mark.parametrize(
    "text",
    [
        'api.get("/cluster/resources", type="vm")',
        'api.get(f"/nodes/{node}/storage/{name}/content")',
        'api.get(guest.path + "/config")',
        'TASKS = "/nodes/{node}/tasks"\nask(partial(api.get, TASKS.format(node=node)))',
        'def read():\n    path = f"/nodes/{node}"\n    return api.get(f"{path}/status")',
        'class Jobs:\n    path = "/cluster/replication"\n    def read(self): return api.get(self.path)',
        "from ..view.ha import HA_RESOURCES as LIST\napi.get(LIST)",
        'from ..view import replication\napi.get(f"{replication.JOBS}/{job}")',
    ],
)
def test_read_is_detected(text):
    assert Source("module_utils/shutdown/any.py", ast.parse(text)).count_reads() == 1


def test_only_control_starts_and_stops_guests():
    def switches(source):
        return re.search("status|startall|stopall", read_texts()[source.name]) and any(source.find_calls(POWER))

    assert [source.name for source in list_callers() if switches(source)] == []
    assert switches(Source(f"{CONTROL}power.py", parse(f"{CONTROL}power.py")))


def test_only_devices_has_patterns_for_the_slots_of_disks():
    # volumes.py only chooses among the buses from which an installer boots
    allowed = ["module_utils/guest_config/devices.py", "plugin_utils/guests/volumes.py"]
    assert [name for name, text in read_texts().items() if SLOTS.search(text)] == allowed
    assert all(map(SLOTS.search, (r"(?:ide|sata|scsi|virtio|mp)\d+", "scsi[0-9]+", r"(unused|net)(\d+)")))


@pytest.mark.parametrize("room", [VIEW, CONTROL])
def test_room_is_plain(room):
    nodes = [node for name in read_texts() if name.startswith(room) for node in ast.walk(parse(name))]
    assert not [node for node in nodes if "Any" in (name_of(node), getattr(node, "name", ""))]
    dense = sum(
        isinstance(node, ast.IfExp | ast.ListComp | ast.SetComp | ast.DictComp | ast.GeneratorExp) for node in nodes
    )
    assert 100 * dense <= 5 * sum(isinstance(node, ast.stmt) for node in nodes)

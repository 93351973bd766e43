# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A host gets all the code that its call needs, and little else."""

import ast
import re
from pathlib import Path

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.alerts import watch_setup
from ansible_collections.baremetal.proxmox.plugins.module_utils.catalog import batch, planned
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.shipping import launcher, sources, subjects

PLUGINS = Path(sources.__file__).parents[2]
# Roughly what the hosts of the demo compare, apart from its first node
NODE = "apt_repositories ceph_osd cluster node_network node_settings"
SERVER = "apt_repositories pbs_acl pbs_datastore pbs_namespace pbs_prune_job pbs_token pbs_user pbs_verify_job"


def plan_code(*names):
    return subjects.code("planned_changes", {"steps": [{"modules": {key: {} for key in names}}]})


@pytest.mark.parametrize(
    ("names", "most_lines", "foreign"),
    [
        (NODE, 22_000, ("guests.", "access.", "sdn.", "pbs.", "ha.")),
        (SERVER, 14_000, ("guests.vm", "sdn.", "firewall.", "ceph.mon", "cluster.join")),
        ("guest_system", 11_000, ("guests.", "pbs.", "ceph.", "cluster.")),
    ],
    ids=["node", "server", "guest"],
)
def test_host_gets_only_its_subjects(names, most_lines, foreign):
    files = plan_code(*names.split())
    assert [name for name in files if name.removeprefix("module_utils.").startswith(foreign)] == []
    assert sum(text.count("\n") for text in files.values()) <= most_lines
    assert [name for name, text in files.items() if "short_description:" in text or "- name: " in text] == []


@pytest.mark.parametrize("kind", ["ha_resource", "backup_job", "storage", "ceph_pool"])
def test_tracked_kinds_bring_what_their_files_import(kind):
    files = subjects.code("planned_changes", {"steps": [], "tracking": [{"kinds": [kind]}]})
    assert "module_utils.resources.relations.cluster_state" in files


@pytest.mark.parametrize(("name", "is_needed"), [("guest_system", False), ("pbs_user", True), ("ha", True)])
def test_only_resources_bring_their_engine(name, is_needed):
    engine = {
        "module_utils.resources.run",
        "module_utils.resources.relations.prediction",
        "module_utils.definitions.plan",
    }
    assert engine & plan_code(name).keys() == (engine if is_needed else set())


def test_files_that_a_comparison_leaves_out_exist():
    names = subjects._unused("planned_changes", {"steps": []})
    assert names
    assert [name for name in names if not (PLUGINS / f"{name.replace('.', '/')}.py").exists()] == []


def test_modules_without_work_are_left_out():
    idle = {"sdn": {"state": "merged"}, "vm": {"config": []}, "role": {"state": "overridden"}, "realm": {}}
    busy = {"user": {"config": [], "state": "overridden"}, "pool": {"state": "gathered"}, "ha": {"guests": []}}
    assert subjects.reduced("resources", {"config": idle | busy}) == {"config": busy}
    busy |= {"sdn": {"zones": []}, "cluster": {}}
    steps = [{"id": "one", "modules": idle | busy}]
    assert subjects.reduced("planned_changes", {"steps": steps}) == {"steps": [{"id": "one", "modules": busy}]}


def test_each_name_brings_what_the_host_imports_for_it():
    for name in planned.PLACES:
        assert list(subjects._files({name: {}})) == [type(planned.named(name)).__module__.partition(".plugins.")[2]]
    for name, place in batch.DEFINITIONS.items():
        places = (place, batch._imported(place).runner)
        assert list(subjects._files({name: {}})) == [f"module_utils.{one.rpartition('.')[0]}" for one in places]
    assert {"module_utils.ha.objects", "module_utils.ha.placement"} <= plan_code("ha").keys()


def statements(node):
    for part in ("body", "orelse", "handlers", "finalbody", "cases"):
        for child in getattr(node, part, ()):
            yield child
            yield from statements(child)


@pytest.mark.slow
def test_text_search_finds_the_same_imports_as_python():
    files = [file for top in ("modules", "module_utils") for file in (PLUGINS / top).rglob("*.py")]
    # a bundle has none of them
    assert {file.read_text() for file in files if file.stem == "__init__"} == {""}
    texts = {".".join(file.relative_to(PLUGINS).with_suffix("").parts): file.read_text() for file in files}
    shipped = set(re.findall(r"(?m)^ *(?:from|import) (ansible\S+)", Path(launcher.__file__).read_text()))
    for name, whole in texts.items():
        text = sources.without_documentation(whole)
        assert text.count("\n") == whole.count("\n")
        own = set()
        for node in statements(ast.parse(text)):
            if isinstance(node, ast.ImportFrom) and node.level:
                place = ".".join(filter(None, [*name.split(".")[: -node.level], node.module]))
                own |= {place} if place in texts else {f"{place}.{one.name}" for one in node.names}
            elif isinstance(node, (ast.Import, ast.ImportFrom)) and ast.unparse(node).split()[1].startswith("ansible"):
                assert ast.unparse(node).split()[1] in shipped, name
        assert set(sources.imports(name, text)) == own <= texts.keys(), name


def test_programs_that_modules_install_arrive_unchanged():
    """Otherwise, site.yml and a direct call would replace each other's copy."""
    files = plan_code("node_alerts", "file_backup", "node_network")
    watch = [path.removeprefix("collection/") for path in watch_setup.sources() if path != "__main__.py"]
    for path in (*watch, "api/file_backup_runner.py", "network/guard.py"):
        name = path.removesuffix(".py").replace("/", ".")
        assert files[f"module_utils.{name}"] == (PLUGINS / "module_utils" / path).read_text()

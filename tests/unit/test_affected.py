"""Which tests `make check` selects."""

import affected
import pytest

UTILS = "ansible_collections.baremetal.proxmox.plugins.module_utils"
FILES = {
    "plugins/module_utils/low.py": "",
    "plugins/module_utils/high.py": "from . import low",
    "plugins/module_utils/other.py": "",
    "plugins/modules/thing.py": "from ..module_utils.high import main",
    "plugins/filter/known.py": "",
    "plugins/filter/unknown.py": "",
    "roles/pve_thing/tasks/main.yml": "- baremetal.proxmox.thing: {}",
    "playbooks/thing.yml": "- roles: [baremetal.proxmox.pve_thing]",
    "playbooks/site.yml": "- import_playbook: thing.yml",
    "rehearsal/src/pve_rehearsal/standin/pvestandin/registry.py": "TABLE = f'{__package__}.api'",
    "rehearsal/src/pve_rehearsal/standin/pvestandin/api/__init__.py": "",
    "rehearsal/src/pve_rehearsal/standin/pvestandin/api/nodes.py": "",
    "rehearsal/src/pve_rehearsal/rack/spec.py": "",
    "rehearsal/tests/rack/test_spec.py": "from pve_rehearsal.rack import spec",
    "tests/unit/deep/conftest.py": "",
    "tests/unit/deep/test_api.py": "from pvestandin import registry",
    "tests/unit/test_filter.py": "apply('known')",
    "tests/unit/test_high.py": f"from {UTILS} import high",
    "tests/unit/test_module.py": "run_module('thing')",
    "tests/unit/test_other.py": f"import {UTILS}.other",
    "tests/unit/test_roles.py": "ROOT / 'roles'",
    "tests/unit/test_site.py": "play('site.yml')",
}


@pytest.fixture
def project(tmp_path):
    for name, text in FILES.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    return affected.Project(tmp_path, FILES)


@pytest.mark.parametrize(
    ("changed", "tests"),
    [
        ("plugins/module_utils/low.py", ["test_high", "test_module"]),
        ("plugins/module_utils/other.py", ["test_other"]),
        ("plugins/filter/unknown.py", ["test_filter"]),
        ("roles/pve_thing/tasks/main.yml", ["test_roles", "test_site"]),
        ("rehearsal/src/pve_rehearsal/standin/pvestandin/api/nodes.py", ["deep/test_api"]),
        ("tests/unit/deep/conftest.py", ["deep/test_api"]),
        ("tests/unit/test_other.py", ["test_other"]),
        ("LICENSE", []),
    ],
)
def test_the_nearest_come_first(project, changed, tests):
    assert project.affected([changed]) == [f"tests/unit/{name}.py" for name in tests]


def test_package_selects_its_own_tests(project):
    assert project.affected(["rehearsal/src/pve_rehearsal/rack/spec.py"]) == ["rehearsal/tests/rack/test_spec.py"]


def test_far_tests_are_left_out_but_never_the_nearest(project):
    assert project.affected(["plugins/module_utils/low.py"], enough=0) == ["tests/unit/test_high.py"]


def test_a_file_that_is_gone_selects_those_that_need_it(project):
    (project.root / "plugins/module_utils/other.py").unlink()
    assert project.affected(["plugins/module_utils/other.py"]) == ["tests/unit/test_other.py"]


def test_every_file_of_the_product_selects_a_test():
    ours = affected.checkout()
    product = [file for file in ours.files if file.startswith(("plugins/", "roles/", "playbooks/"))]
    assert len(product) > 500
    assert [file for file in product if not ours.affected([file])] == []

"""Which changes outdate the result of a long test, and a saved rack. The racks are directories without processes."""

import runpy
import subprocess
from dataclasses import replace

import pytest
from acceptance import saved_racks
from pve_rehearsal.rack import host, state
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import parse_spec
from used_code import Checkout

TEST, RECIPE, ROLE = "tests/acceptance/test_one.py", "tests/acceptance/builds.py", "roles/pve_a/tasks/main.yml"
STANDIN = "rehearsal/src/pve_rehearsal/standin/a.py"
FILES = {
    TEST: "import helper, contracts_on_rack, used_code\nROLE = 'pve_a'\n",
    "tests/acceptance/helper.py": "import pages\nPAGE = ROOT / 'docs/followed.md'\n",
    "tests/acceptance/contracts_on_rack.py": "",
    "tests/unit/pages.py": "ALL = ROOT.glob('docs/*.md')\n",
    "tests/used_code.py": "LISTED = 'tools/a.py'\n",
    "docs/followed.md": "",
    RECIPE: "built = []\ndef deploy(rack):\n    built.append(1)\n    (rack.directory / 'key').write_text('whole')\n",
}


def edit(checkout, name, text="# changed\n"):
    file = checkout.root / name
    file.parent.mkdir(parents=True, exist_ok=True)
    with file.open("a") as stream:
        stream.write(text)


def commit(checkout):
    checkout.git("add", "--all")
    checkout.git("-c", "user.name=a", "-c", "user.email=a@example.test", "commit", "-qm", "change")
    return checkout.commit()


@pytest.fixture
def checkout(tmp_path):
    subprocess.run(["git", "init", "-q", tmp_path / "clone"], check=True)
    made = Checkout(tmp_path / "clone")
    for name, text in FILES.items():
        edit(made, name, text)
    commit(made)
    return made


def changes(checkout):
    return checkout.changes(checkout.root / TEST, "HEAD", checkout.tree())


def test_only_unused_pages_tests_and_tools_do_not_count(checkout):
    used = [TEST, "tests/acceptance/conftest.py", "tests/unit/pages.py", "tests/contracts/a.py", "docs/followed.md"]
    for_all = [ROLE, STANDIN, "plugins/modules/a.py", "tests/rack/__main__.py", "tools/rehearse", "a new ä"]
    unused = ["README.md", "docs/a.md", "roles/pve_a/README.md", "tests/acceptance/test_two.py", "tools/a.py", RECIPE]
    for name in used + for_all + unused:
        edit(checkout, name)
    assert sorted(changes(checkout)) == sorted(used + for_all)


@pytest.mark.parametrize("name", ["tests/acceptance/helper.py", "docs/followed.md"])
def test_a_removed_file_counts(checkout, name):
    (checkout.root / name).unlink()
    assert changes(checkout) == [name]


def test_a_helper_with_a_syntax_error_counts(checkout):
    edit(checkout, "tests/unit/pages.py", "def (")
    assert changes(checkout) == ["tests/unit/pages.py"]


@pytest.fixture
def use(checkout, tmp_path, monkeypatch):
    """Ruins a copy of the rack, and returns how often it has been built."""

    def bring_up(spec):
        rack = Rack(spec.name)
        state.write_json(state.private_dir(rack.directory) / "spec.json", spec.to_dict())
        return rack

    monkeypatch.setenv("RACK_STATE", str(tmp_path))
    monkeypatch.delenv("RACK_IN_MEMORY", raising=False)
    monkeypatch.setattr(host, "check_root", lambda: None)
    monkeypatch.setattr(Rack, "bring_up", bring_up)
    recipe = runpy.run_path(str(checkout.root / RECIPE))
    build = saved_racks.Build("one", parse_spec({"name": "one"}, "the test"), recipe["deploy"])

    def run(since="", **other):
        with saved_racks.SavedRacks(tmp_path / "saved", checkout, since).copy(replace(build, **other)) as rack:
            assert (rack.directory / "key").read_text() == "whole"
            (rack.directory / "key").write_text("ruined")
        assert not rack.directory.exists()
        return len(recipe["built"])

    return run


def test_a_rack_is_built_once_for_the_same_code(checkout, use):
    assert [use(), use()] == [1, 1]
    edit(checkout, TEST)
    assert use() == 1
    edit(checkout, ROLE)
    assert [use(), use()] == [2, 2]


@pytest.mark.parametrize(("fixed", "builds"), [(ROLE, 1), (STANDIN, 2), (RECIPE, 2)])
def test_since_keeps_a_rack_after_a_fix_of_the_collection(checkout, use, fixed, builds):
    first = checkout.commit()
    use()
    edit(checkout, fixed)
    second = commit(checkout)
    assert [use(since=first), use(since=second)] == [builds, 2]


def test_since_keeps_no_rack_of_uncommitted_code(checkout, use):
    for builds in (1, 2):
        edit(checkout, ROLE)
        assert use(since="HEAD") == builds


def test_other_settings_another_spec_and_age_outdate_a_rack(use, monkeypatch):
    use()
    monkeypatch.setenv("RACK_PROXMOX_REPOSITORY", "file:///elsewhere")
    assert use() == 2
    smaller = parse_spec({"name": "one", "nodes": 1}, "the test")
    assert use(spec=smaller) == 3
    monkeypatch.setattr(saved_racks, "MAX_AGE", 0)
    assert use(spec=smaller) == 4


def test_a_failed_build_leaves_nothing(use, tmp_path):
    def deploy(_rack):
        raise RuntimeError

    with pytest.raises(RuntimeError):
        use(deploy=deploy)
    assert (Rack.names(), list((tmp_path / "saved").iterdir())) == ([], [])

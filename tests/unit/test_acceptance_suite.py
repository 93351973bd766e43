"""The runner of `make acceptance`, on a repository of its own."""

import json
import subprocess

import pytest
from acceptance import suite

COUNTED = "def test_it():\n    open(__file__ + '.runs', 'a').write('x')\n    assert {}\n"


class Checkout:
    def __init__(self, directory, capsys):
        self.directory, self.capsys = directory, capsys
        self.git("init", "-q")
        (directory / ".git/info/exclude").write_text("state\n*.runs\n__pycache__\n")

    def git(self, *words):
        command = ["git", "-c", "user.name=a", "-c", "user.email=a@example.test", *words]
        return subprocess.run(command, cwd=self.directory, capture_output=True, text=True, check=True).stdout.strip()

    def commit(self, **files):
        for name, text in files.items():
            (self.directory / f"test_{name}.py").write_text(text)
            self.git("add", f"test_{name}.py")
        self.git("commit", "-qm", "change")
        return self.git("rev-parse", "HEAD")[:8]

    def run(self, *words):
        code = suite.main(["--state", str(self.directory / "state"), *words], self.directory)
        _heading, *lines, self.summary = self.capsys.readouterr().out.splitlines()
        return code, {line.split()[0]: line.split()[1:] for line in lines}

    def runs(self, name):
        return len((self.directory / f"test_{name}.py.runs").read_text())


@pytest.fixture
def checkout(tmp_path, capsys, monkeypatch):
    monkeypatch.setenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1")
    return Checkout(tmp_path, capsys)


def test_it_goes_on_after_a_failure_and_resumes(checkout):
    first = checkout.commit(bad=COUNTED.format(False), good=COUNTED.format(True))
    code, rows = checkout.run()
    assert code == 1
    assert [(row[0], *row[2:]) for row in rows.values()] == [
        ("FAILED", "never", "1", "failed"),
        ("passed", first, "1", "passed"),
    ]
    checkout.run()
    assert (checkout.runs("bad"), checkout.runs("good")) == (2, 1)

    second = checkout.commit(bad=COUNTED.format(1))
    code, rows = checkout.run("--since", first)
    assert (code, rows["bad"][2], rows["good"][2], checkout.runs("good")) == (0, second, first, 1)
    checkout.run()
    assert (checkout.runs("bad"), checkout.runs("good")) == (3, 2)


def test_changes_that_are_not_committed_are_other_code(checkout):
    commit = checkout.commit(one=COUNTED.format(True))
    checkout.run()
    (checkout.directory / "helper.py").touch()
    assert checkout.run()[1]["one"][2] == f"{commit}+"
    checkout.run()
    assert checkout.runs("one") == 2
    (checkout.directory / "helper.py").unlink()
    assert checkout.run("--since", commit)[1]["one"][2] == commit


def test_a_file_that_hangs_is_stopped(checkout):
    checkout.commit(one="import time\ndef test_it():\n    time.sleep(30)\n")
    code, rows = checkout.run("--limit", "1")
    assert (code, rows["one"][0]) == (1, "FAILED")


def test_a_test_that_is_stopped_does_not_count_as_passed(checkout):
    checkout.commit(one=COUNTED.format(True) + "def test_stopped():\n    raise KeyboardInterrupt\n")
    code, rows = checkout.run()
    assert (code, rows["one"][0], rows["one"][3:]) == (1, "FAILED", ["1", "passed,", "1", "stopped"])


def test_a_failure_keeps_the_commit_of_the_last_pass(checkout):
    first = checkout.commit(one=COUNTED.format(True))
    checkout.run()
    checkout.commit(one=COUNTED.format(False))
    checkout.run()
    code, rows = checkout.run("--list")
    assert (code, rows["one"][0], rows["one"][2], checkout.runs("one")) == (0, "FAILED", first, 2)
    assert checkout.run("--since", first)[0] == 1


def test_a_file_that_only_skips_has_not_passed(checkout):
    checkout.commit(one="import pytest\ndef test_it():\n    pytest.skip()\n")
    code, rows = checkout.run()
    assert (code, rows["one"][0]) == (1, "FAILED")


@pytest.mark.parametrize("words", [["none"], ["--since", "nowhere"]])
def test_a_mistyped_name_runs_nothing(checkout, words):
    checkout.commit(one=COUNTED.format(True))
    with pytest.raises(SystemExit):
        checkout.run(*words)
    assert words[-1] in checkout.capsys.readouterr().err
    assert not (checkout.directory / "state").exists()


def test_the_log_has_a_failure_before_the_next_test_begins(checkout):
    log = checkout.directory / "state/two.log"
    reader = f"def test_next():\n    assert 'assert ' + '1 == 2' in open({str(log)!r}).read()\n"
    checkout.commit(two=COUNTED.format("1 == 2") + reader)
    assert checkout.run()[1]["two"][-4:] == ["1", "passed,", "1", "failed"]


def test_a_page_outdates_no_result_and_other_code_does(checkout):
    checkout.commit(one=COUNTED.format(True))
    checkout.run()
    (checkout.directory / "README.md").write_text("new")
    assert (checkout.run()[0], checkout.runs("one")) == (0, 1)
    (checkout.directory / "ansible.cfg").write_text("new")
    assert checkout.run("--list")[1]["one"][0] == "outdated"


def keep_old_record(checkout, name, **values):
    """With the keys that 0.3.0 wrote."""
    record = {
        "result": "passed",
        "seconds": 2400,
        "tests": "1 passed",
        "passed_commit": checkout.git("rev-parse", "HEAD"),
        "passed_tree": checkout.git("rev-parse", "HEAD^{tree}"),
        "passed_with_changes": False,
    }
    (checkout.directory / "state").mkdir(exist_ok=True)
    (checkout.directory / f"state/{name}.json").write_text(json.dumps(record | values))


def test_old_records_count_and_their_times_add_up(checkout):
    checkout.commit(one=COUNTED.format(False), two=COUNTED.format(False))
    keep_old_record(checkout, "one")
    keep_old_record(checkout, "two")
    assert checkout.run()[0] == 0
    assert checkout.summary.startswith("2 of 2 files passed. Together, their last runs took 1 h 20 min.")


@pytest.mark.parametrize("values", [{"passed_tree": "1" * 40}, {"passed_settings": {"RACK_REUSE": "other"}}])
def test_a_result_of_unknown_code_or_other_settings_is_outdated(checkout, values):
    checkout.commit(one=COUNTED.format(True))
    keep_old_record(checkout, "one", **values)
    assert checkout.run("--list")[1]["one"][0] == "outdated"


@pytest.mark.parametrize(("other", "code", "result"), [(True, 0, "not"), (False, 1, "FAILED")])
def test_a_file_that_lacks_kvm_never_passes_and_hides_no_failure(checkout, other, code, result):
    checkout.commit(one=COUNTED.format(other) + "import pytest\ndef test_large():\n    pytest.skip('needs KVM')\n")
    found, rows = checkout.run()
    assert (found, rows["one"][0], "never" in rows["one"]) == (code, result, True)
    assert checkout.summary.startswith("0 of 1 files passed.")
    assert ("Not run without KVM: one." in checkout.summary) is other


def test_files_are_selected_by_their_need_of_qemu(checkout):
    checkout.commit(heavy="import pytest\npytestmark = pytest.mark.qemu\n", light=COUNTED.format(True))
    assert list(checkout.run("--list", "--qemu=0")[1]) == ["light"]
    assert list(checkout.run("--list", "--qemu=1")[1]) == ["heavy"]


def test_files_with_a_metal_spec_have_the_marker():
    signs = ['"backend": "metal"']
    for spec in suite.HERE.parent.glob("rack/specs/*.yml"):
        if "backend: metal" in spec.read_text():
            signs.append(f"specs/{spec.name}")
    for file in suite.HERE.glob("test_*.py"):
        text = file.read_text()
        if any(sign in text for sign in signs):
            assert "pytest.mark.qemu" in text, file.name

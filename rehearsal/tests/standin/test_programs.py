"""In a directory, the stand-in changes nothing of the machine that it runs on."""

from __future__ import annotations

import re
from pathlib import Path

import pvestandin
import pytest
from pvestandin import passwords, programs
from pvestandin.errors import Failure


@pytest.fixture(name="root")
def fixture_root(tmp_path, monkeypatch):
    monkeypatch.setenv("PVE_STANDIN_ROOT", str(tmp_path))
    return tmp_path


def test_password_of_a_system_account_stays_in_the_directory(root, monkeypatch):
    monkeypatch.setattr("subprocess.run", lambda command, **_options: pytest.fail(f"{command} was started"))
    (root / "etc").mkdir()
    (root / "etc/shadow").write_text("root:*:1::::::\nalice:!:2::::::\n")
    passwords.store("pam", "alice", "a new password")
    passwords.verify("pam", "alice", "a new password")
    assert (root / "etc/shadow").read_text().startswith("root:*:1::::::\nalice:$5$")
    with pytest.raises(Failure, match="change password failed"):
        passwords.store("pam", "bob", "a new password")


@pytest.mark.parametrize("program", ["touch", "/usr/bin/touch"])
def test_programs_of_the_machine_fail(root, monkeypatch, program):
    file = root / "touched"
    assert programs.run([program, file], check=False).returncode == 1
    assert not file.exists()
    monkeypatch.delenv("PVE_STANDIN_ROOT")
    assert programs.run([program, file], check=False).returncode == 0
    assert file.exists()


def test_no_module_starts_programs_by_itself():
    """The backup client works on the files that it is given, and a task is the stand-in itself."""
    home = Path(pvestandin.__file__).parent
    files = [one for one in home.rglob("*.py") if "pbsclient" not in one.parts]
    direct = re.compile(r"subprocess\.(run|call|check_\w+|Popen)\(|os\.(system|exec\w+|spawn\w+)\(")
    assert sorted(one.name for one in files if direct.search(one.read_text())) == ["programs.py", "tasks.py"]

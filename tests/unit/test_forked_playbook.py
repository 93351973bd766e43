"""A forked ansible-playbook behaves like the command, and knows nothing of the run before it."""

import os
import subprocess

import forked_playbook
import pytest
import yaml
from site_playbook import ROOT


def playbook(directory, *tasks):
    play = {"hosts": "localhost", "gather_facts": False, "tasks": list(tasks)}
    (directory / "play.yml").write_text(yaml.safe_dump([play]))
    return "play.yml"


def environment(**more):
    return {**os.environ, "ANSIBLE_NOCOLOR": "1", "ANSIBLE_STDOUT_CALLBACK": "default", **more}


def test_second_run_equals_the_command(tmp_path):
    message = "{{ given | default('none') }} {{ kept | default('none') }} {{ lookup('env', 'ONE', 'TWO') }}"
    file = playbook(tmp_path, {"debug": {"msg": message}}, {"set_fact": {"kept": 1}}, {"fail": {}})
    arguments = ["-i", "localhost,", "--limit", "localhost,nobody", file]
    first = forked_playbook.run(
        [*arguments, "-e", "given=extra"], cwd=tmp_path, environment=environment(ONE="1"), timeout=120
    )
    assert "extra none 1," in first.stdout
    second = forked_playbook.run(arguments, cwd=tmp_path, environment=environment(TWO="2"), timeout=120)
    real = subprocess.run(second.args, cwd=tmp_path, env=environment(TWO="2"), capture_output=True, text=True)
    assert "none none ,2" in real.stdout
    assert "[WARNING]" in real.stderr
    assert (second.returncode, second.stdout, second.stderr) == (2, real.stdout, real.stderr)


def test_validation_equals_that_of_the_command():
    """The command imports the collection only when it gets to the task."""
    arguments = ["-i", "tests/inventories/base.yml", "-e", "pve_host_swappiness=much", "playbooks/validate.yml"]
    forked = forked_playbook.run(arguments, cwd=ROOT, environment=environment(), timeout=120)
    real = subprocess.run(forked.args, cwd=ROOT, env=environment(), capture_output=True, text=True)
    assert "pve_host_swappiness: expected an integer" in real.stderr
    assert (forked.returncode, forked.stdout, forked.stderr) == (real.returncode, real.stdout, real.stderr)


def test_timeout(tmp_path):
    os.mkfifo(tmp_path / "silent")
    arguments = ["-i", "localhost,", "--vault-password-file=silent", playbook(tmp_path)]
    with pytest.raises(subprocess.TimeoutExpired):
        forked_playbook.run(arguments, cwd=tmp_path, environment=environment(), timeout=1)
    later = forked_playbook.run(arguments[:2] + arguments[3:], cwd=tmp_path, environment=environment(), timeout=60)
    assert later.returncode == 0, later.stderr

"""The simulation repeats itself, and the stories that have found faults pass. `make test` and `make test-all` draw stories."""

import json
import re
import subprocess
import sys
from pathlib import Path

import yaml

FIXED = Path(__file__).parents[1] / "simulation/fixed_faults.yml"


def simulate(*options):
    done = subprocess.run([sys.executable, "-m", "simulation", *options], capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_a_seed_gives_its_story_whatever_came_before(tmp_path):
    files = [tmp_path / "alone.json", tmp_path / "second.json"]
    simulate("--seed=2", "--stories=1", "--length=25", f"--record={files[0]}")
    simulate("--seed=1", "--stories=2", "--length=25", f"--record={files[1]}")
    alone, second = (json.loads(file.read_text())[-1] for file in files)
    assert alone["events"] == second["events"]
    assert sum(line["do"] != "attempt" for line in alone["events"]) == 25
    outcomes = [[(run["code"], run["struck"], run["state"]) for run in story["verdicts"]] for story in (alone, second)]
    assert outcomes[0] == outcomes[1]


def test_coverage_tells_what_has_run_from_what_has_not(tmp_path):
    output = simulate("--seed=2", "--stories=1", "--length=4", "--coverage", f"--lines={tmp_path}/lines.json")
    missed = output.partition("Each write that never ran:")[2]
    assert "guests/rollback.py" in missed
    assert "self.api.delete(entry.path)" in missed
    assert "power.stop(" in missed
    assert "api.get(" not in missed
    ran, found = map(int, re.search(r"writes that ran: (\d+) of (\d+)", output).groups())
    assert 0 < ran == found - len(re.findall(r"\.py:\d+  ", missed))
    lines = json.loads((tmp_path / "lines.json").read_text())["2"]
    assert lines["plugins/module_utils/guests/apply/create.py"]


def test_fixed_faults_stay_fixed():
    output = simulate(f"--replay={FIXED}")
    assert output.count("\n== ") == sum(len(story["events"]) for story in yaml.safe_load(FIXED.read_text()))

"""Runs the long tests file by file, and keeps the result of each, so that a later call goes on where this one has ended."""

from __future__ import annotations

import argparse
import json
import os
import signal
import subprocess
import sys
import time
from dataclasses import asdict, dataclass, field
from pathlib import Path
from xml.etree import ElementTree

import used_code

HERE = Path(__file__).resolve().parent
# The reason with which conftest.py skips a test
NEEDS_KVM = "needs KVM"


@dataclass
class Record:
    """The last run of a file, and the last one that passed."""

    result: str = "not run"
    seconds: int = 0
    tests: str = ""
    passed_commit: str = ""
    passed_tree: str = ""
    passed_with_changes: bool = False
    passed_settings: dict[str, str] = field(default_factory=dict)

    @property
    def lacked_kvm(self) -> bool:
        return self.result == "not run" and NEEDS_KVM in self.tests


class Suite:
    """The tests in a directory of a git checkout. Records and logs are files in C(state). C(limit): seconds for a file."""

    def __init__(self, directory: Path, state: Path, limit: float) -> None:
        self.directory, self.state, self.limit = directory, state, limit
        self.names = sorted(file.stem.removeprefix("test_") for file in directory.glob("test_*.py"))
        self.checkout = used_code.Checkout(directory)

    def file(self, name: str) -> Path:
        return self.directory / f"test_{name}.py"

    def needs_qemu(self, name: str) -> bool:
        return "pytest.mark.qemu" in self.file(name).read_text()

    def record(self, name: str) -> Record:
        file = self.state / f"{name}.json"
        return Record(**json.loads(file.read_text())) if file.exists() else Record()

    def keep(self, name: str, record: Record) -> None:
        draft = self.state / f"{name}.new"
        draft.write_text(json.dumps(asdict(record)))
        draft.replace(self.state / f"{name}.json")

    def is_done(self, name: str, since: str) -> bool:
        """Its last run has passed: on the code that it uses now, or at the commit C(since) or a later one."""
        record = self.record(name)
        if record.result != "passed" or record.passed_settings != used_code.settings():
            return False
        if since and not record.passed_with_changes and record.passed_commit in self.checkout.commits_from(since):
            return True
        if not self.checkout.has(record.passed_tree, "tree"):
            return False
        return not self.checkout.changes(self.file(name), record.passed_tree, self.checkout.tree())

    def run(self, name: str, since: str = "") -> None:
        self.state.mkdir(parents=True, exist_ok=True)
        record, commit, tree = self.record(name), self.checkout.commit(), self.checkout.tree()
        # This stays if we are killed
        record.result, record.seconds, record.tests = "interrupted", 0, ""
        self.keep(name, record)
        report, start = self.state / f"{name}.xml", time.monotonic()
        report.unlink(missing_ok=True)
        command = [sys.executable, "-m", "pytest", "-v", "--durations=0", "--durations-min=5", f"--junitxml={report}"]
        command += ["-p", "instafail", "--instafail", "-o", "verbosity_assertions=2"]
        with (self.state / f"{name}.log").open("w") as log:
            environment = os.environ | {"ACCEPTANCE_SINCE": since}
            process = subprocess.Popen([*command, self.file(name)], env=environment, stdout=log, stderr=log)
            try:
                code = process.wait(self.limit)
            except subprocess.TimeoutExpired:
                process.send_signal(signal.SIGINT)
                code = process.wait()
            except KeyboardInterrupt:
                # pytest has got the signal, too, and takes its rack down
                process.wait()
                raise
        counts = _counts(report)
        record.seconds = round(time.monotonic() - start)
        record.tests = ", ".join(f"{count} {kind}" for kind, count in counts.items() if count)
        record.result = _result(code, counts)
        if record.result == "passed":
            record.passed_commit, record.passed_tree, record.passed_settings = commit, tree, used_code.settings()
            at_start = self.checkout.changes(self.file(name), commit, tree)
            at_end = self.checkout.changes(self.file(name), commit, self.checkout.tree())
            record.passed_with_changes = bool(at_start or at_end)
        self.keep(name, record)

    def line(self, name: str, outdated: bool = False) -> str:
        record = self.record(name)
        commit = record.passed_commit[:8] + ("+" if record.passed_with_changes else "") or "never"
        minutes, seconds = divmod(record.seconds, 60)
        result = "outdated" if outdated else record.result
        return _row(name, result, f"{minutes}:{seconds:02d}" if record.tests else "", commit, record.tests)


def _result(code: int, counts: dict[str, int]) -> str:
    if code == 0 and counts.get(NEEDS_KVM):
        return "not run"
    if code == 0 and counts.get("passed"):
        return "passed"
    return "FAILED"


def _row(name: str, result: str, minutes: str, commit: str, tests: str) -> str:
    return f"{name:<19} {result:<12} {minutes:>7}  {commit:<12} {tests}".rstrip()


def _counts(report: Path) -> dict[str, int]:
    if not report.exists():
        return {}
    counts = {"passed": 0, "failed": 0, "skipped": 0, "stopped": 0, NEEDS_KVM: 0}
    for case in ElementTree.parse(report).iter("testcase"):
        if case.find("failure") is not None or case.find("error") is not None:
            counts["failed"] += 1
        elif not case.get("name"):
            counts["stopped"] += 1
        elif case.find(f"skipped[@message='{NEEDS_KVM}']") is not None:
            counts[NEEDS_KVM] += 1
        else:
            counts["passed" if case.find("skipped") is None else "skipped"] += 1
    return counts


def main(words: list[str], directory: Path = HERE) -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--state", type=Path, required=True, help="the directory for results and logs")
    parser.add_argument("--directory", type=Path, default=directory, help="the directory with the tests")
    parser.add_argument("--since", default="", help="leave out the files that passed at this commit or a later one")
    parser.add_argument("--again", action="store_true", help="also run the files that have passed")
    parser.add_argument("--qemu", choices=("0", "1"), help="only the files without QEMU machines, or with them")
    parser.add_argument("--list", action="store_true", help="only print the last results")
    parser.add_argument("--limit", type=float, default=3 * 3600, help="seconds after which a file is stopped")
    parser.add_argument("names", nargs="*", help="such as backup for test_backup.py; by default all")
    arguments = parser.parse_args(words)
    # A job in the background ignores this signal, and pytest would inherit that
    signal.signal(signal.SIGINT, signal.default_int_handler)
    suite = Suite(arguments.directory.resolve(), arguments.state, arguments.limit)
    names = [Path(name).stem.removeprefix("test_") for name in arguments.names] or suite.names
    if unknown := [name for name in names if name not in suite.names]:
        parser.error(f"there is no file for {', '.join(unknown)}. Choose from: {' '.join(suite.names)}")
    if arguments.since and not suite.checkout.has(arguments.since, "commit"):
        parser.error(f"{arguments.since} is no commit")
    if arguments.qemu:
        names = [name for name in names if suite.needs_qemu(name) == (arguments.qemu == "1")]
    if not names:
        parser.error("none of these files is selected")

    print(_row("File", "Result", "Minutes", "Last passed", "Tests"), flush=True)
    passed, without_kvm, seconds = [], [], 0
    for name in names:
        done = suite.is_done(name, arguments.since)
        if not arguments.list and (arguments.again or not done):
            suite.run(name, arguments.since)
            done = suite.record(name).result == "passed"
        record = suite.record(name)
        seconds += record.seconds
        if done:
            passed.append(name)
        elif record.lacked_kvm:
            without_kvm.append(name)
        print(suite.line(name, outdated=record.result == "passed" and not done), flush=True)

    hours, minutes = divmod(round(seconds / 60), 60)
    summary = f"{len(passed)} of {len(names)} files passed. Together, their last runs took {hours} h {minutes} min."
    if without_kvm:
        summary += f" Not run without KVM: {', '.join(without_kvm)}."
    print(f"{summary} The logs are in {suite.state}.")
    is_green = len(passed) + len(without_kvm) == len(names)
    return 0 if is_green or arguments.list else 1


if __name__ == "__main__":
    try:
        sys.exit(main(sys.argv[1:]))
    except KeyboardInterrupt:
        sys.exit("Interrupted. `make acceptance` goes on with the files that have not passed.")

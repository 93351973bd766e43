"""Runs the long tests file by file, and keeps the result of each, so that a later call goes on where this one has ended."""

from __future__ import annotations

import argparse
import json
import os
import signal
import subprocess
import sys
import tempfile
import time
from dataclasses import asdict, dataclass
from pathlib import Path
from xml.etree import ElementTree

HERE = Path(__file__).resolve().parent


@dataclass
class Record:
    """The last run of a file, and the last one that passed."""

    result: str = "not run"
    seconds: int = 0
    tests: str = ""
    passed_commit: str = ""
    passed_tree: str = ""
    passed_with_changes: bool = False


class Suite:
    """The tests in a directory of a git checkout. Records and logs are files in C(state). C(limit): seconds for a file."""

    def __init__(self, directory: Path, state: Path, limit: float) -> None:
        self.directory, self.state, self.limit = directory, state, limit
        self.names = sorted(file.stem.removeprefix("test_") for file in directory.glob("test_*.py"))

    def git(self, *words: str, **environment: str) -> str:
        return subprocess.check_output(
            ["git", *words], cwd=self.directory, env=os.environ | environment, text=True
        ).strip()

    def tree(self) -> str:
        """Identifies the code, with the changes that are not committed."""
        with tempfile.TemporaryDirectory() as directory:
            index = f"{directory}/index"
            self.git("read-tree", "HEAD", GIT_INDEX_FILE=index)
            self.git("add", "--all", GIT_INDEX_FILE=index)
            return self.git("write-tree", GIT_INDEX_FILE=index)

    def record(self, name: str) -> Record:
        file = self.state / f"{name}.json"
        return Record(**json.loads(file.read_text())) if file.exists() else Record()

    def keep(self, name: str, record: Record) -> None:
        draft = self.state / f"{name}.new"
        draft.write_text(json.dumps(asdict(record)))
        draft.replace(self.state / f"{name}.json")

    def is_done(self, name: str, since: str) -> bool:
        """Its last run has passed: on this code, or at the commit C(since) or a later one."""
        record = self.record(name)
        if record.result != "passed":
            return False
        if since and not record.passed_with_changes:
            later = [self.git("rev-parse", f"{since}^{{commit}}"), *self.git("rev-list", f"{since}..HEAD").split()]
            return record.passed_commit in later
        return record.passed_tree == self.tree()

    def run(self, name: str) -> None:
        self.state.mkdir(parents=True, exist_ok=True)
        record, commit, tree = self.record(name), self.git("rev-parse", "HEAD"), self.tree()
        # This stays if we are killed
        record.result, record.seconds, record.tests = "interrupted", 0, ""
        self.keep(name, record)
        report, start = self.state / f"{name}.xml", time.monotonic()
        report.unlink(missing_ok=True)
        command = [sys.executable, "-m", "pytest", "-v", "--durations=0", "--durations-min=5", f"--junitxml={report}"]
        command += ["-p", "instafail", "--instafail", "-o", "verbosity_assertions=2"]
        with (self.state / f"{name}.log").open("w") as log:
            process = subprocess.Popen([*command, self.directory / f"test_{name}.py"], stdout=log, stderr=log)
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
        record.result = "passed" if code == 0 and counts.get("passed") else "FAILED"
        if record.result == "passed":
            record.passed_commit, record.passed_tree = commit, tree
            record.passed_with_changes = {tree, self.tree()} != {self.git("rev-parse", f"{commit}^{{tree}}")}
        self.keep(name, record)

    def line(self, name: str) -> str:
        record = self.record(name)
        commit = record.passed_commit[:8] + ("+" if record.passed_with_changes else "") or "never"
        minutes, seconds = divmod(record.seconds, 60)
        return _row(name, record.result, f"{minutes}:{seconds:02d}" if record.tests else "", commit, record.tests)


def _row(name: str, result: str, minutes: str, commit: str, tests: str) -> str:
    return f"{name:<18} {result:<12} {minutes:>7}  {commit:<12} {tests}".rstrip()


def _counts(report: Path) -> dict[str, int]:
    if not report.exists():
        return {}
    counts = {"passed": 0, "failed": 0, "skipped": 0, "stopped": 0}
    for case in ElementTree.parse(report).iter("testcase"):
        if case.find("failure") is not None or case.find("error") is not None:
            counts["failed"] += 1
        elif not case.get("name"):
            counts["stopped"] += 1
        else:
            counts["passed" if case.find("skipped") is None else "skipped"] += 1
    return counts


def main(words: list[str], directory: Path = HERE) -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--state", type=Path, required=True, help="the directory for results and logs")
    parser.add_argument("--since", default="", help="leave out the files that passed at this commit or a later one")
    parser.add_argument("--again", action="store_true", help="also run the files that have passed")
    parser.add_argument("--list", action="store_true", help="only print the last results")
    parser.add_argument("--limit", type=float, default=3 * 3600, help="seconds after which a file is stopped")
    parser.add_argument("names", nargs="*", help="such as backup for test_backup.py; by default all")
    arguments = parser.parse_args(words)
    # A job in the background ignores this signal, and pytest would inherit that
    signal.signal(signal.SIGINT, signal.default_int_handler)
    suite = Suite(directory, arguments.state, arguments.limit)
    names = [Path(name).stem.removeprefix("test_") for name in arguments.names] or suite.names
    if unknown := [name for name in names if name not in suite.names]:
        parser.error(f"there is no file for {', '.join(unknown)}. Choose from: {' '.join(suite.names)}")
    if arguments.since:
        try:
            suite.git("rev-parse", "--verify", "--quiet", f"{arguments.since}^{{commit}}")
        except subprocess.CalledProcessError:
            parser.error(f"{arguments.since} is no commit")

    print(_row("File", "Result", "Minutes", "Last passed", "Tests"), flush=True)
    for name in names:
        if not arguments.list and (arguments.again or not suite.is_done(name, arguments.since)):
            suite.run(name)
        print(suite.line(name), flush=True)
    failed = [name for name in names if suite.record(name).result != "passed"]
    print(f"{len(names) - len(failed)} of {len(names)} files passed. The logs are in {suite.state}.")
    return 1 if failed and not arguments.list else 0


if __name__ == "__main__":
    try:
        sys.exit(main(sys.argv[1:]))
    except KeyboardInterrupt:
        sys.exit("Interrupted. `make acceptance` goes on with the files that have not passed.")

"""python3 -m simulation: starts the simulation in a process of its own, because it patches that process."""

import argparse
import os
import secrets
import subprocess
import sys
import tempfile
from pathlib import Path

ROOT = Path(__file__).parents[2]


def parse():
    parser = argparse.ArgumentParser(prog="python3 -m simulation", description="Years of a cluster in minutes")
    parser.add_argument(
        "--seed", type=int, default=secrets.randbelow(10**9), help="of the first story (default: a new one)"
    )
    parser.add_argument("--minutes", type=float, default=10, help="begin no story after this time")
    parser.add_argument("--length", type=int, default=60, help="the number of events in a story")
    parser.add_argument("--stories", type=int, help="stop after this many")
    parser.add_argument(
        "--shrink", type=float, default=120, metavar="SECONDS", help="time to shorten each failing story"
    )
    parser.add_argument("--release", metavar="COMMIT", help="test the plugins and playbooks of this commit")
    parser.add_argument("--record", type=Path, metavar="FILE", help="write the stories and their verdicts")
    parser.add_argument("--for-rack", action="store_true", help="draw short stories that the demo's rack can play")
    parser.add_argument("--compare", type=Path, metavar="FILE", help="play recorded stories, and compare the verdicts")
    parser.add_argument(
        "--replay", type=Path, metavar="FILE", help="play a story that has failed, with the output of its runs"
    )
    parser.add_argument("--failures", type=Path, metavar="DIRECTORY", help="save the stories that fail")
    parser.add_argument("--coverage", action="store_true", help="report the writes and refusals that never ran")
    parser.add_argument(
        "--lines", type=Path, metavar="FILE", help="write the lines that ran, by seed and file, as JSON"
    )
    parser.add_argument("--seeds", type=int, nargs="+", metavar="SEED", help="draw these stories, and no others")
    parser.add_argument(
        "--situations", nargs="+", metavar="TEXT", help="play each situation that has such a text, alone"
    )
    parser.add_argument("--scratch", type=Path, help=argparse.SUPPRESS)
    return parser.parse_args()


def start(options):
    memory = "/dev/shm" if os.access("/dev/shm", os.W_OK) else None
    with tempfile.TemporaryDirectory(prefix="simulation-", dir=memory) as scratch:
        collection = Path(scratch, "ansible_collections/baremetal/proxmox")
        collection.parent.mkdir(parents=True)
        if options.release:
            collection.mkdir()
            parts = ("galaxy.yml", "meta", "playbooks", "plugins", "roles")
            archive = subprocess.run(
                ["git", "archive", options.release, *parts], cwd=ROOT, capture_output=True, check=True
            )
            subprocess.run(["tar", "-x"], cwd=collection, input=archive.stdout, check=True)
        else:
            collection.symlink_to(ROOT)
        environment = {
            **os.environ,
            "PYTHONPATH": f"{ROOT}/tests:{ROOT}/rehearsal/src/pve_rehearsal/standin",
            # the order of sets decides on the order of calls, and so on where a fault strikes
            "PYTHONHASHSEED": "0",
            "TZ": "UTC",
            "ANSIBLE_COLLECTIONS_PATH": scratch,
            "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg"),
            "ANSIBLE_LOCAL_TEMP": scratch,
            "PVE_LASTING_DIRECTORY": scratch,
            "GIT_CONFIG_GLOBAL": os.devnull,
            "GIT_CEILING_DIRECTORIES": scratch,
        }
        command = [sys.executable, "-m", "simulation", *sys.argv[1:], f"--seed={options.seed}", f"--scratch={scratch}"]
        return subprocess.run(command, env=environment, check=False).returncode


def main():
    options = parse()
    if not options.scratch:
        return start(options)
    from . import clock  # noqa: F401, I001 -- before all that keeps the functions of time
    from . import search

    return search.main(options)


sys.exit(main())

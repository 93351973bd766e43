# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs of `make rehearse` from a directory outside the checkout, and their results."""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess

from example_secrets import SECRETS
from pve_rehearsal.rack.rack import Rack
from site_under_test import ROOT

EXAMPLES = sorted(path.parent.name for path in ROOT.glob("inventories/*/hosts.yml"))
# They have bonds or VLANs
ON_QEMU = ["compute", "homelab"]
# It also has Ceph
ON_KVM = ["techops"]
PASSED = ["create", "plan", "site", "again", "verify", "report"]


def files(directory):
    return {path: path.read_bytes() for path in directory.rglob("*") if path.is_file()}


def rehearse(directory, *options):
    """As a user types it."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("CALLER_", "MAKE"))}
    done = subprocess.run(
        ["make", "-C", ROOT, "rehearse", "OUTPUT=results", *options],
        cwd=directory,
        env={**environment, "PWD": str(directory)},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    print(done.stdout)
    return done


def results(directory):
    return dict(re.findall(r"(?m)^\| ([a-z]+) \| (\w+).* \| \d+ \|$", (directory / "summary.md").read_text()))


def assert_example_passes(directory, name):
    inventory = shutil.copytree(ROOT / "inventories" / name, directory / "my inventory")
    before, racks = files(inventory), Rack.names()
    (directory / "secrets.json").write_text(json.dumps(SECRETS))
    assert rehearse(directory, "INVENTORY=my inventory", "VARS=secrets.json").returncode == 0
    assert results(directory / "results") == dict.fromkeys(PASSED, "passed")
    assert json.loads((directory / "results/plan.json").read_text())
    assert "<html" in (directory / "results/report.html").read_text()
    assert (files(inventory), Rack.names()) == (before, racks)

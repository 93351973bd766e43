"""The host phase on a machine that somebody has lived on: one node, left in a worse state before each test."""

from __future__ import annotations

import json
import re
import stat
from collections.abc import Iterator

import pytest
from site_under_test import Site, site

NODE = "pve1"
# As dpkg leaves it when the power goes between two packages: a change of the status that is not merged yet
INTERRUPTED = r"""
sed -n '/^Package: tzdata$/,/^$/{s/install ok installed/install ok half-configured/;p}' \
    /var/lib/dpkg/status > /var/lib/dpkg/updates/0000
"""
# Without Python and what is written in it, such as ifupdown2; cut off before what a package depends on was unpacked
BARE = """
set -e
printf '#!/bin/sh\\nexit 101\\n' > /usr/sbin/policy-rc.d
chmod 755 /usr/sbin/policy-rc.d
apt-get update
apt-get purge --yes python3-minimal
rm /usr/sbin/policy-rc.d
cd /tmp
apt-get download jq
dpkg --unpack jq_*.deb
"""
BANNER = 'echo "Welcome to $(hostname)"\numask 077\n'


@pytest.fixture(name="lived", scope="module")
def fixture_lived() -> Iterator[Site]:
    with site("lived", nodes=1) as one:
        yield one


def _interrupt(lived: Site) -> None:
    lived.run(NODE, ["sh", "-c", INTERRUPTED])


def _mode(lived: Site, path: str) -> str:
    return stat.filemode(int(lived.run(NODE, ["stat", "-c", "%f", path]), 16))


def test_a_machine_without_python_in_the_midst_of_an_installation(lived: Site):
    lived.run(NODE, ["sh", "-c", BARE])
    _interrupt(lived)
    lived.converge("--tags", "preflight,network")
    assert lived.run(NODE, ["dpkg", "--audit"]) == ""
    assert lived.run(NODE, ["jq", "--version"])


def test_the_host_phase_finishes_interrupted_installations(lived: Site):
    lived.converge(playbook="host.yml")
    _interrupt(lived)
    lived.converge(playbook="host.yml")
    assert lived.run(NODE, ["dpkg", "--audit"]) == ""


def test_a_banner_and_a_strict_umask_change_nothing(lived: Site):
    lived.run(NODE, ["sh", "-c", f"printf %s '{BANNER}' > /root/.bashrc"])
    lived.run(NODE, ["rm", "/etc/apt/sources.list.d/proxmox.sources"])
    lived.converge(playbook="host.yml")
    assert _mode(lived, "/etc/apt/sources.list.d/proxmox.sources") == "-rw-r--r--"
    assert lived.converge(playbook="host.yml").changed == {NODE: 0}


def test_localhost_has_an_address(lived: Site):
    lived.run(NODE, ["sh", "-c", "grep -v localhost /etc/hosts > /root/hosts; cat /root/hosts > /etc/hosts"])
    lived.converge(playbook="host.yml")
    assert re.search(r"^127\.0\.0\.1\s+localhost$", lived.run(NODE, ["cat", "/etc/hosts"]), re.MULTILINE)
    assert lived.converge(playbook="host.yml").changed == {NODE: 0}


def test_packages_that_are_named_later_are_installed(lived: Site):
    _interrupt(lived)
    named = ["-e", json.dumps({"pve_host_packages": ["chrony", "tree"]})]
    lived.converge(*named, playbook="host.yml")
    assert lived.run(NODE, ["tree", "--version"])
    assert lived.converge(*named, playbook="host.yml").changed == {NODE: 0}


def test_a_mirror_that_is_down_is_named(lived: Site):
    mirror = "http://127.0.0.1:9/debian/pve"
    run = lived.play("-e", f"pve_host_repository_url={mirror}", playbook="host.yml")
    # only APT knows the name of the list
    run.assert_refused(mirror, "InRelease")
    assert [(failure.host, failure.role) for failure in run.failures] == [(NODE, "pve_host")]
    lived.converge(playbook="host.yml")

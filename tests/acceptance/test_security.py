"""SSH keys and the hardening profile on a cluster that then grows. The tests build on each other."""

from __future__ import annotations

import json
import os
import subprocess

import builds
import pytest
from pve_rehearsal.rack import inventory, processes
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import load_spec
from site_under_test import SPEC, Site

BUILD = builds.BARE_PAIR
# Has never logged in with a key
STRANGER = "10.99.0.200"


@pytest.fixture(scope="module")
def site(rack):
    site = Site(rack, skip="ceph,guest,ha")
    site.converge()
    return site


@pytest.fixture(scope="module")
def admin(tmp_path_factory):
    key = tmp_path_factory.mktemp("keys") / "admin"
    subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key], check=True)
    return key


@pytest.fixture(scope="module")
def profile(admin):
    return {
        "pve_security_ssh_keys": [public(admin)],
        "pve_security_hardening": True,
        "pve_security_confirm_timeout": 30,
    }


def public(key):
    return key.with_suffix(".pub").read_text().strip()


def variables(site):
    return site.rack.inventory()["all"]["vars"]


def logs_in(site, *options, node="10.99.0.11", **environment):
    command = ["ssh", *inventory.ssh_options(site.rack.directory), *options, f"root@{node}", "true"]
    return subprocess.run(command, env=os.environ | environment, stdin=subprocess.DEVNULL, check=False).returncode == 0


def by_key(site, key, node="10.99.0.11"):
    return logs_in(site, "-i", key, "-o", "BatchMode=yes", node=node)


def by_password(site, directory):
    asker = directory / "ask"
    asker.write_text(f"#!/bin/sh\ncat {variables(site)['rack_password_file']}\n")
    asker.chmod(0o700)
    options = ("-o", "PubkeyAuthentication=no", "-o", "NumberOfPasswordPrompts=1")
    return logs_in(site, *options, SSH_ASKPASS=str(asker), SSH_ASKPASS_REQUIRE="force")


def test_the_profile_refuses_the_password_and_takes_the_key(site, admin, profile, tmp_path):
    assert by_password(site, tmp_path) and not by_key(site, admin)
    site.converge("-e", json.dumps(profile))
    assert by_key(site, admin) and not by_password(site, tmp_path)
    assert not any(site.converge("-e", json.dumps(profile)).changed.values())


def test_fail2ban_bans_a_stranger_and_spares_the_controller(site, tmp_path):
    site.run("pve2", ["ip", "address", "add", f"{STRANGER}/32", "dev", "vmbr0"])
    attempt = ["ssh", "-b", STRANGER, "-o", "BatchMode=yes", "-o", "StrictHostKeyChecking=no", "-o", "ConnectTimeout=3"]

    def banned():
        # A ban in the midst of an attempt would hold it until the ban ends
        site.rack.exec("pve2", ["timeout", "10", *attempt, "guess@10.99.0.11"], capture_output=True)
        return site.run("pve1", ["fail2ban-client", "get", "sshd", "banip"]).split()

    processes.wait_until(banned, 180, "a ban")
    for _attempt in range(6):
        logs_in(site, "-o", "BatchMode=yes", "-o", "User=guess", "-o", "PubkeyAuthentication=no")
    assert banned() == [STRANGER]
    site.run("pve2", ["ip", "address", "del", f"{STRANGER}/32", "dev", "vmbr0"])


def test_a_node_joins(site, admin, profile):
    Rack.bring_up(load_spec(SPEC, site.rack.name, site.rack.spec.release, nodes=3))
    site.converge("-e", json.dumps(profile))
    assert "pve3" in site.run("pve1", ["pvecm", "nodes"])
    assert by_key(site, admin, "10.99.0.13")


def test_a_guest_migrates(site):
    site.run("pve1", ["qm", "create", "150", "--name", "spare"])
    for source, target in (("pve1", "pve3"), ("pve3", "pve2")):
        site.run(source, ["qm", "migrate", "150", target])
        site.run(target, ["qm", "config", "150"])
        # as a migration with disks does
        address = f"10.99.0.1{target[-1]}"
        known = f"UserKnownHostsFile=/etc/pve/nodes/{target}/ssh_known_hosts"
        site.run(source, ["ssh", "-o", "BatchMode=yes", "-o", f"HostKeyAlias={target}", "-o", known, address, "true"])


def test_a_key_list_that_locks_the_controller_out_rolls_back(site, admin, profile):
    own = site.rack.directory / "id_ed25519"
    wrong = profile | {"pve_security_ssh_keys": [], "pve_security_revoked_ssh_keys": [public(own)]}
    site.play("-e", json.dumps(wrong), playbook="security.yml").assert_refused("rolled back")
    assert all(by_key(site, key, f"10.99.0.1{number}") for key in (own, admin) for number in (1, 2, 3))
    assert not any(site.converge("-e", json.dumps(profile), playbook="security.yml").changed.values())


def test_the_profile_can_be_taken_back(site, admin, tmp_path):
    site.converge(
        "-e", json.dumps({"pve_security_ssh_keys": [], "pve_security_hardening": False}), playbook="security.yml"
    )
    assert by_password(site, tmp_path) and not by_key(site, admin)

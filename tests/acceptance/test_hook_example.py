"""The manual's hook in the plan, the approval and the history. Each test continues the one before."""

from __future__ import annotations

import json

import builds
import pytest
import yaml
from hook_example import example
from site_under_test import Site

BUILD = builds.DEMO
NODES = ["pve1", "pve2", "pve3"]
# The kernel of a container may lack NFS. test_disks.py mounts a real export.
MOUNT_HELPER = """
dpkg-divert --rename /usr/sbin/mount.nfs
printf '%s\\n' '#!/bin/sh' 'exec mount -t tmpfs nas "$2"' > /usr/sbin/mount.nfs
chmod +x /usr/sbin/mount.nfs
"""
WATCHED = "/etc/hosts /etc/passwd /etc/sudoers.d /etc/systemd/system /usr/local/sbin /var/lib/dpkg/status"


@pytest.fixture(name="site", scope="module")
def fixture_site(rack):
    site = Site(rack)
    for node in NODES:
        site.run(node, ["sh", "-ec", MOUNT_HELPER])
    return site


@pytest.fixture(name="hook", scope="module")
def fixture_hook(tmp_path_factory):
    file = tmp_path_factory.mktemp("hooks") / "site.yml"
    file.write_text(example("127.0.0.40"))
    return file


def with_hook(file):
    return "-e", json.dumps({"pve_task_hooks": [{"after": "host", "tasks": str(file), "plan": True}]})


def fingerprints(site):
    command = f"find {WATCHED} -printf '%p %m %s %T@\\n' 2>/dev/null | sort; findmnt /mnt/media; true"
    return [site.run(node, ["sh", "-c", command]) for node in NODES]


def plan(site, hook):
    """Return the tasks by host, and check that nothing has changed."""
    before, file = fingerprints(site), hook.with_name("plan.json")
    run = site.play(*with_hook(hook), "-e", f"pve_plan_file={file}", playbook="plan.yml")
    print(run.output)
    assert (run.code, fingerprints(site)) == (0, before)
    found = {}
    for line in json.loads(file.read_text()):
        if line["action"] != "note":
            assert line["step"] == "hooks", line
            found.setdefault(line["host"], []).append(line["change"].split('"')[1])
    return found


def deploy(site, hook):
    return site.play(*with_hook(hook), "-e", f"pve_plan_approved={hook.with_name('plan.json')}")


def test_plan_approval_and_run(site, hook):
    names = [task["name"] for task in yaml.safe_load(hook.read_text())]
    planned = plan(site, hook)
    assert {node: [name for name in planned[node] if name != names[0]] for node in planned} == dict.fromkeys(
        NODES, names[1:]
    )
    run = deploy(site, hook)
    assert run.code == 0, run.output
    for node in NODES:
        site.run(node, ["runuser", "-u", "monitoring", "--", "sudo", "-n", "/usr/local/sbin/log-disk-usage"])
        site.run(node, ["systemctl", "is-active", "log-disk-usage.timer", "mnt-media.mount"])
        assert site.run(node, ["getent", "hosts", "nas"]).split()[0] == "127.0.0.40"
    assert plan(site, hook) == {}


def test_drift_is_reported_repaired_and_recorded(site, hook):
    site.run("pve2", ["sed", "-i", "s/daily/weekly/", "/etc/systemd/system/log-disk-usage.timer"])
    site.run("pve3", ["umount", "/mnt/media"])
    hook.with_name("plan.json").write_text("[]")
    assert "the approved plan does not have" in deploy(site, hook).output
    assert site.play(*with_hook(hook), "-e", "pve_plan_fail=true", playbook="plan.yml").code == 2
    assert plan(site, hook) == {"pve2": ["Install its timer"], "pve3": ["Mount it"]}
    run = deploy(site, hook)
    assert run.code == 0, run.output
    assert plan(site, hook) == {}
    history = site.play(playbook="history.yml").output.replace('\\"', '"')
    print(history)
    assert all(
        text in history for text in ('pve2: run "Install its timer"', "log-disk-usage.timer", 'pve3: run "Mount it"')
    )


def test_a_failure_in_the_hook_ends_the_record_of_the_run(site, hook):
    failing = hook.with_name("failing.yml")
    failing.write_text("- {name: Breaks, ansible.builtin.command: 'false'}")
    assert site.play(*with_hook(failing)).code != 0
    lines = site.run("pve1", ["sh", "-c", "cat /etc/pve/priv/baremetal-proxmox-history/*"]).splitlines()
    states = {json.loads(line)["state"] for line in lines if "Breaks" in line}
    assert states == {"failed", "run failed"}

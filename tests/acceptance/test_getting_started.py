# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""docs/getting-started.md, word by word, by a user who is root neither on the controller nor on the machines."""

from __future__ import annotations

import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest
import yaml
from pve_rehearsal.rack import network, provision
from site_under_test import ROOT, Rack, Run, Site, load_spec

sys.path.insert(0, str(ROOT / "tests/unit"))

import documentation

PAGE = ROOT / "docs/getting-started.md"
RACK = ROOT / "inventories/rack/group_vars/pve.yml"
GUESTS = ROOT / "inventories/rack/group_vars/guests.yml"
UID = 54321
INSTALLED = "collections/ansible_collections/baremetal/proxmox"
# Its entry in /etc/passwd, which ssh needs, only exists in this mount namespace
AS_USER = (
    f'mount --bind "$HOME/passwd" /etc/passwd && exec setpriv --reuid={UID} --regid={UID} --clear-groups bash -ec "$0"'
)
SUDO_USER = """set -e
apt-get -q update && apt-get -qy install sudo
useradd -m admin
echo 'admin ALL=(ALL) NOPASSWD: ALL' > /etc/sudoers.d/admin
install -D -o admin -m 600 /root/.ssh/authorized_keys /home/admin/.ssh/authorized_keys
rm /root/.ssh/authorized_keys
"""


@pytest.fixture(name="home")
def fixture_home():
    """Not below pytest's directory, which only root can enter."""
    with tempfile.TemporaryDirectory() as name:
        yield Path(name)


def test_page(home):
    with Rack.running(load_spec(ROOT / "tests/rack/specs/three.yml", "getting-started")) as rack:
        site, variables = Site(rack), rack.inventory()["all"]["vars"]
        for node in site.nodes:
            site.run(node, ["sh", "-c", SUDO_USER])
        (home / "passwd").write_text(f"{Path('/etc/passwd').read_text()}newcomer:x:{UID}:{UID}::{home}:/bin/sh\n")
        for name in (".ssh", "archive", "rack"):
            (home / name).mkdir()
        for name in ("id_ed25519", "known_hosts"):
            shutil.copy(rack.directory / name, home / ".ssh")
        (home / "archive/ansible.cfg").write_text(
            next(one for one in documentation.blocks(PAGE) if one.startswith("["))
        )
        subprocess.run(["git", "clone", "-q", "--depth=1", f"file://{ROOT}", home / "clone"], check=True)
        subprocess.run(["chown", "-R", f"{UID}:{UID}", home], check=True)
        kept = {name: one for name, one in os.environ.items() if name.startswith("PIP_")}

        def run(*lines, in_rack=False, directory="rack"):
            enter = ["nsenter", f"--net={network.handle(rack.directory)}"] if in_rack else []
            script = "\n".join(["test $(id -u) != 0", *([". ~/proxmox/bin/activate"] if in_rack else []), *lines])
            script = script.replace("https://git.example.org/baremetal.proxmox.git", f"file://{home}/clone")
            done = subprocess.run(
                [*enter, "unshare", "--mount", "sh", "-c", AS_USER, script],
                cwd=home / directory,
                env={**kept, "HOME": str(home), "PATH": "/usr/bin:/bin", "LC_ALL": "C.UTF-8"},
                stdin=subprocess.DEVNULL,
                capture_output=True,
                text=True,
                check=False,
            )
            print(script, done.stdout, done.stderr, sep="\n")
            assert done.returncode == 0
            return done.stdout

        run(next(one for one in documentation.blocks(PAGE) if "venv" in one), directory="")
        new, *others, plan, again, _example = documentation.commands(PAGE, "ansible-playbook")
        new = new.replace("192.0.2.", "10.99.0.").replace("-u root", "-u admin")
        run(new, next(one for one in documentation.blocks(PAGE) if one.startswith("cd")), in_rack=True, directory="")
        (build,) = (one for one in documentation.commands(PAGE, "ansible-galaxy") if one.endswith("build"))
        (from_archive,) = (one for one in documentation.commands(PAGE, "ansible-galaxy") if one.endswith(".tar.gz"))
        # an archive installs the same files, so what follows holds for both
        run(
            ". ~/proxmox/bin/activate",
            f"(cd ~/clone && {build})",
            "cp ~/clone/*.tar.gz ~/archive",
            f"(cd ~/archive && {from_archive})",
            f"diff -r -x MANIFEST.json -x FILES.json {INSTALLED} ~/archive/{INSTALLED}",
        )
        # what only the virtual rack needs
        repository = f"{provision.proxy_url(rack.spec)}/proxmox"
        own = {
            "pve_host_repository_url": f"{repository}/debian/pve",
            "pve_host_keyring_url": f"{repository}/proxmox-archive-keyring.gpg",
            "pve_host_keyring_checksum": f"sha256:{variables['rack_keyring_sha256']}",
            **{
                name: one for name, one in yaml.safe_load(RACK.read_text()).items() if name.startswith("pve_preflight_")
            },
        }
        (home / "rack/inventory/group_vars/all/rack.yml").write_text(json.dumps(own))
        run(*others, in_rack=True)
        assert re.search(r"Total votes: +3\n", site.run("pve1", ["pvecm", "status"]))
        second = Run(0, run(f"ANSIBLE_STDOUT_CALLBACK=default {others[-1]}", in_rack=True))
        assert list(second.changed.values()) == [0, 0, 0]

        def planned():
            """The kinds of lines in the plan, without the notes, which give a run nothing to do."""
            run(f"{plan} -e pve_plan_file=plan.json", in_rack=True)
            lines = json.loads((home / "rack/plan.json").read_text())
            return {line["kind"] for line in lines if line["action"] != "note"}

        file = home / "rack/inventory/group_vars/pve.yml"
        file.write_text(with_bridge(file.read_text()) + first_guest((rack.directory / "id_ed25519.pub").read_text()))
        assert planned() - {"unknown"} == {"change"}
        run(again, in_rack=True)
        ssh = "ssh -o StrictHostKeyChecking=accept-new -o ConnectionAttempts=30 root@10.99.0.100"
        assert run(f"{ssh} hostname", in_rack=True) == "first\n"
        assert "alice@pve:PVEAdmin" in site.run("pve1", ["cat", "/etc/pve/user.cfg"])
        assert "vzdump: nightly" in site.run("pve1", ["cat", "/etc/pve/jobs.cfg"])
        assert planned() == set()

        def apply(variables):
            file.write_text(yaml.safe_dump(yaml.safe_load(file.read_text()) | variables))
            run(again, in_rack=True)

        def status(path, *options):
            url = f"https://10.99.0.12:8006/api2/json/{path}"
            return int(run(f"curl -ks -o /dev/null -w '%{{http_code}}' {shlex.join(options)} {url}", in_rack=True))

        edit_access(site, apply, status)
        assert planned() == set()


def edit_access(site, apply, status):
    """What the inventory stops granting stops working."""
    rule = {"type": "in", "macro": "HTTP", "source": "203.0.113.0/24"}
    alice = {"userid": "alice@pve"}
    apply(
        {
            "pve_firewall_rules": [{**rule, "action": "ACCEPT"}],
            "pve_access_users": [{**alice, "password": "first-password"}],
            "pve_access_tokens": [{"tokenid": "alice@pve!ci", "secret_file": "/etc/pve/priv/ci.token"}],
        }
    )
    secret = site.run("pve1", ["cat", "/etc/pve/priv/ci.token"]).strip().rpartition("=")[2]

    def statuses():
        logins = [
            status("access/ticket", "-d", "username=alice@pve", "-d", f"password={which}-password")
            for which in ("first", "second")
        ]
        return [status("version", "-H", f"Authorization: PVEAPIToken=alice@pve!ci={secret}"), *logins]

    assert statuses() == [200, 200, 401]
    apply(
        {
            "pve_firewall_rules": [{**rule, "action": "DROP"}],
            "pve_access_users": [{**alice, "password": "second-password"}],
            "pve_access_tokens": [],
        }
    )
    assert statuses() == [401, 401, 200]
    assert re.findall(r"HTTP\((\w+)\)", site.run("pve1", ["cat", "/etc/pve/firewall/cluster.fw"])) == ["DROP"]


def with_bridge(text):
    """The proposal of new.yml without its comment signs. The rack's kernel may lack VLANs."""
    block = re.search(r"(?m)^# pve_network_interfaces:\n(#  .*\n)+", text)[0]
    return text.replace(block, re.sub(r"(?m)^# ", "", block).replace("    bridge_vlan_aware: true\n", ""))


def first_guest(key):
    """Adapted as the page says: the image that the rack's nodes have, a free address, and the user's key."""
    text = next(one for one in documentation.blocks(PAGE) if one.startswith("pve_guest_images"))
    image = yaml.safe_load(GUESTS.read_text())["rack_template"].rpartition("/")[2]
    text = re.sub(r"debian-13-standard_\S+\.zst", image, text).replace("192.0.2.", "10.99.0.")
    return re.sub(r"ssh-ed25519 [^]]+", key.strip(), text)

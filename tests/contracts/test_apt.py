"""APT and dpkg, with empty packages in a repository of the test's own. The fakes are the recording and fake_apt."""

from __future__ import annotations

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.apt import ceph_keys, packages
from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.upgrade import local as ceph_release_local
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import ProxmoxError, Timeout
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.wait import Deadline
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine import commands
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
from ansible_collections.baremetal.proxmox.plugins.module_utils.upgrade.updates import simulation
from ansible_collections.baremetal.proxmox.tests.unit.plugins.module_utils.node import fake_apt

from .programs import lock

EMPTY = """
rm -r /etc/apt /etc/dpkg/dpkg.cfg.d
mkdir -p /etc/apt/apt.conf.d /etc/apt/preferences.d /var/cache/apt /var/lib/apt /var/lib/dpkg /var/log/apt /var/repository
touch /var/lib/dpkg/status
echo 'deb [trusted=yes] file:/var/repository ./' > /etc/apt/sources.list
"""
BUILD = """
cd /var/repository
mkdir -p -m 755 ../package/DEBIAN
cat > ../package/DEBIAN/control
dpkg-deb --build ../package .
apt-ftparchive packages . > Packages
printf 'Origin: Proxmox\\nLabel: Proxmox\\nSuite: stable\\n' > ../Release
apt-ftparchive release . >> ../Release
mv ../Release .
"""
UNAUTHORIZED = """
import http.server, threading
class Proxy(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_error(401)
    def log_message(self, *words):
        pass
threading.Thread(target=http.server.HTTPServer(("127.0.0.1", 3128), Proxy).serve_forever, daemon=True).start()
"""


@pytest.fixture
def apt(sandbox, tmp_path):
    sandbox.sh(EMPTY)
    machine = Machine(tmp_path, sandbox)
    machine.hostname = "pve1"
    return packages.Apt(machine, Deadline(0))


def offer(apt, name, version, *fields, then=""):
    """Put a package in the repository. `then` are options for dpkg, such as --install."""
    lines = [f"Package: {name}", f"Version: {version}", "Architecture: all", "Maintainer: -", "Description: -", *fields]
    apt.cli.sh(BUILD + (f"dpkg {then} {name}_{version}_all.deb" if then else ""), "\n".join(lines) + "\n")


def test_install(apt):
    offer(apt, "chrony", "4.6")
    apt.update()
    assert apt.machine.packages(["chrony"]) == {"chrony": None}
    assert apt.check("", packages.INSTALL, packages=["chrony"]) is True
    assert apt.machine.packages(["chrony:all", "unknown"]) == {"chrony:all": "4.6", "unknown": None}
    assert apt.machine.packages(["chrony=4.7"]) == {"chrony=4.7": None}
    assert apt.cli.run(commands.DPKG_QUERY, packages=["chrony"]).stdout == fake_apt.status("chrony", "4.6")


def test_nothing_to_do(apt):
    offer(apt, "chrony", "4.6", then="--install")
    assert apt.finish() is False
    apt.update()
    assert apt.check("", packages.UPGRADE) is False
    assert apt.check("", packages.INSTALL_ALONE, packages=["chrony"]) is False


def test_unknown_package(apt):
    offer(apt, "tree", "2.2")
    apt.update()
    with pytest.raises(ProxmoxError, match=r"^apt fails: .* tre$"):
        apt.check("fails", packages.INSTALL, packages=["tre"])


def test_locked(apt):
    with apt.cli.beside(lock("/var/lib/dpkg/lock-frontend", "lockf")):
        for command in (packages.CONFIGURE, packages.UPGRADE):
            with pytest.raises(Timeout):
                apt.run(command)
    assert apt.run(packages.CONFIGURE).rc == 0


def test_missing_dependency(apt):
    offer(apt, "libjq1", "1.7")
    offer(apt, "jq", "1.7", "Depends: libjq1", then="--unpack")
    apt.update()
    assert apt.machine.packages(["jq"]) == {"jq": None}
    assert apt.finish() is True
    assert apt.machine.packages(["jq", "libjq1"]) == {"jq": "1.7", "libjq1": "1.7"}


def test_unreachable_mirror(apt):
    """Without an option, apt-get only warns of it."""
    apt.cli.sh("echo 'deb http://127.0.0.1:9/debian trixie main' > /etc/apt/sources.list")
    apt.cli.sh("echo 'Acquire::Retries 0;' > /etc/apt/apt.conf")
    with pytest.raises(ProxmoxError, match=r"127\.0\.0\.1:9/debian"):
        apt.update(subscribed=False)


def test_no_subscription(apt):
    apt.cli.sh("echo 'deb http://enterprise.proxmox.com/debian/pve trixie pve-enterprise' > /etc/apt/sources.list")
    apt.cli.sh("""echo 'Acquire::http::Proxy "http://127.0.0.1:3128";' > /etc/apt/apt.conf""")
    with apt.cli.beside(UNAUTHORIZED):
        apt.update(subscribed=False)
        with pytest.raises(ProxmoxError, match="401"):
            apt.update(subscribed=True)


def test_upgrade_plan(apt):
    offer(apt, "os-prober", "1.81", then="--install")
    offer(apt, "pve-manager", "9.2.10", then="--install")
    offer(apt, "pve-manager", "9.2.11", "Depends: ifupdown2", "Conflicts: os-prober")
    offer(apt, "ifupdown2", "3.3.0-1")
    apt.update()
    plan = simulation.simulate(apt, simulation.SIMULATE)
    steps = [("ifupdown2", None, "3.3.0-1"), ("pve-manager", "9.2.10", "9.2.11")]
    assert ([tuple(one.values()) for one in plan.packages], plan.removed) == (steps, ["os-prober"])
    written = [*(fake_apt.inst(*step) for step in steps), fake_apt.remv("os-prober", "1.81")]
    assert set(written) <= set(apt.run(packages.SIMULATE, packages=["pve-manager"]).stdout.splitlines(keepends=True))


def test_upgrade_that_removes_proxmox(apt):
    offer(apt, "proxmox-ve", "8.4.0", then="--install")
    offer(apt, "ceph-base", "18.2.7-pve1", "Source: ceph", then="--install")
    offer(
        apt, "ceph-base", "19.2.3-pve1", "Source: ceph", "Conflicts: proxmox-ve", "Priority: required", "Essential: yes"
    )
    with pytest.raises(ProxmoxError, match="would remove proxmox-ve"):
        ceph_release_local.Packages(apt.machine, 19).upgrade(apt)
    apt.update()
    with pytest.raises(ProxmoxError, match="would remove proxmox-ve"):
        simulation.require_harmless(apt.machine, simulation.simulate(apt, simulation.SIMULATE))
    assert apt.machine.packages(["proxmox-ve"]) == {"proxmox-ve": "8.4.0"}


def test_versions(apt):
    offer(apt, "ceph-base", "18.2.7-pve1", "Source: ceph", then="--install")
    offer(apt, "ceph-base", "19.2.3-pve1", "Source: ceph")
    offer(apt, "radosgw", "19.2.3-pve1", "Source: ceph")
    apt.update()
    for name, installed in (("ceph-base", "18.2.7-pve1"), ("radosgw", "")):
        assert ceph_keys.Versions.read(apt.machine, name) == ceph_keys.Versions(installed, "19.2.3-pve1")
        written = fake_apt.policy(name, installed or fake_apt.NONE, "19.2.3-pve1")
        assert apt.cli.run(ceph_keys.POLICY, package=name).stdout.startswith(written)
    assert ceph_keys.Versions.read(apt.machine, "unknown") == ceph_keys.Versions("", "")
    assert apt.cli.run(ceph_release_local.SOURCES).stdout == fake_apt.status("ceph-base", "18.2.7-pve1", "ceph")

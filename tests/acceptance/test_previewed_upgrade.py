# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""upgrade.yml installs what it has previewed, while a repository on the backup server changes and fails.

The tests build on each other.
"""

from __future__ import annotations

import json

import builds
import pytest
from site_under_test import Site
from test_upgrade import guests
from watching import assert_unchanged

pytestmark = pytest.mark.usefixtures("impatient_ssh")

BUILD = builds.DEMO
RULES = ("-e", json.dumps({"pve_upgrade_guests": {"*": "interrupt"}}))
DRAIN = "Move the guests to other nodes"
OLD_KERNELS = [f"proxmox-kernel-5.15.{number}-1-pve-signed" for number in (1, 2, 3)]
# Builds packages without files, and lists all that the repository has
PUBLISH = r"""
mkdir -p /srv/probe; cd /srv/probe
for package; do
    mkdir -p /tmp/probe/DEBIAN
    printf 'Package: %s\nVersion: %s\nArchitecture: all\nMaintainer: Test\nDescription: test\n' \
        "${package%=*}" "${package#*=}" > /tmp/probe/DEBIAN/control
    dpkg-deb --build /tmp/probe .
done
for file in *.deb; do
    dpkg-deb --field "$file"
    printf 'Filename: ./%s\nSize: %s\nSHA256: %s\n\n' "$file" "$(stat -c %s "$file")" "$(sha256sum < "$file" | cut -c -64)"
done > Packages
"""
# A list may change twice within a second
SERVE = """
import http.server as web
class Handler(web.SimpleHTTPRequestHandler):
    def do_GET(self):
        del self.headers["If-Modified-Since"]
        super().do_GET()
web.ThreadingHTTPServer(("", 8099), Handler).serve_forever()
"""


def publish(site, *packages):
    site.run("pbs1", ["sh", "-ec", PUBLISH, "publish", *packages])


def start_mirror(site):
    unit = ["systemd-run", "--collect", "--unit=probe", "--working-directory=/srv/probe"]
    site.run("pbs1", [*unit, "python3", "-c", SERVE])
    site.run("pbs1", ["timeout", "30", "sh", "-c", "until ss -Hltn | grep -q :8099; do sleep 0.1; done"])


def version(site, host):
    return site.run(host, ["dpkg-query", "--show", "--showformat=${Version}", "probe"])


def versions(site):
    return {version(site, host) for host in site.nodes}


def upgrade(site, *arguments):
    return site.play(*RULES, *arguments, playbook="upgrade.yml")


@pytest.fixture(scope="module", name="site")
def fixture_site(rack):
    site = Site(rack)
    publish(site, "probe=1", *(f"{name}=1" for name in OLD_KERNELS))
    start_mirror(site)
    (address,) = (node.address for node in rack.spec.nodes if node.name == "pbs1")
    source = f"echo 'deb [trusted=yes] http://{address}:8099 ./' > /etc/apt/sources.list.d/probe.list"
    direct = f"echo 'Acquire::http::Proxy::{address} \"DIRECT\";' > /etc/apt/apt.conf.d/99probe"
    for host in site.nodes:
        site.run(host, ["sh", "-ec", f"{source}; {direct}; apt-get update; apt-get install --yes probe"])
    return site


def test_later_version_reaches_no_host_and_the_mirror_may_die(site):
    before = guests(site)
    publish(site, "probe=2")
    with site.running(*RULES, playbook="upgrade.yml") as running:
        running.until(lambda: version(site, "pve1") == "2", "the upgrade of the first node", 600, interval=0.5)
        site.run("pbs1", ["rm", "/srv/probe/probe_2_all.deb"])
        publish(site, "probe=3")
        # as Proxmox's daily job does
        site.run("pve3", ["sh", "-ec", "apt-get update; apt-get clean; apt-cache policy probe | grep 'Candidate: 3'"])
        site.run("pbs1", ["systemctl", "stop", "probe"])
        assert version(site, "pve3") == "1"
        run = running.result()
    start_mirror(site)
    assert run.code == 0, run.output
    assert (versions(site), guests(site)) == ({"2"}, before)


def test_saved_plan_is_installed_or_refused(site, tmp_path):
    site.run("pve2", ["apt-get", "update"])
    site.run("pve2", ["apt-get", "install", "--yes", *OLD_KERNELS])
    site.run("pve2", ["sh", "-c", "echo 5.15.1-1-pve > /etc/kernel/next-boot-pin"])
    kernels = ("-e", "pve_upgrade_remove_kernels=true")
    # the plan does not name pve3
    preview = upgrade(site, *kernels, "--check", "-e", f"pve_plan_file={tmp_path}/plan.json", "--limit", "!pve3")
    assert preview.code == 0 and "probe 2 " in preview.output and OLD_KERNELS[1] in preview.output, preview.output
    approved = (*kernels, "-e", f"pve_plan_approved={tmp_path}/plan.json")

    site.run("pbs1", ["mv", "/srv/probe/probe_3_all.deb", "/root"])
    publish(site, "probe=4")
    refused = upgrade(site, *approved)
    refused.assert_refused("probe 3")
    assert DRAIN not in refused.output and versions(site) == {"2"}

    site.run("pbs1", ["mv", "/root/probe_3_all.deb", "/srv/probe"])
    publish(site)
    with site.running(*RULES, *approved, playbook="upgrade.yml") as running:
        running.until_task("Upgrade all packages")
        running.interrupt()
    site.run("pbs1", ["systemctl", "stop", "probe"])
    resumed = upgrade(site, *approved)
    assert resumed.code == 0, resumed.output
    assert versions(site) == {"3"}
    installed = site.run("pve2", ["dpkg-query", "--show", "proxmox-kernel-5*"])
    assert [name in installed for name in OLD_KERNELS] == [True, False, True]
    assert_unchanged(site.converge(*RULES, *approved, playbook="upgrade.yml"))


def test_server_that_is_off_does_not_hold_up_the_nodes(rack):
    site = Site(rack)
    site.run("pve1", ["rm", "-f", "/etc/apt/sources.list.d/probe.list"])
    rack.cut("pbs1")
    run = upgrade(site, "--limit", "pve1,pbs1", "--timeout", "3")
    assert "Bring the guests back" in run.output and run.recap["pbs1"]["unreachable"], run.output

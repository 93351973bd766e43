"""The demo at a site whose only way out is a proxy, with a mail relay, webhooks and a log server. The tests build on each other.

SERVICES_SKIP: tags to leave out, as for Proxmox's own packages in containers.
"""

from __future__ import annotations

import json
import os

import builds
import pytest
import site_services
import yaml
from pve_rehearsal.rack import processes
from site_services import PACKAGES, PASSWORD, RELAY, USER, Services
from site_under_test import Site

BUILD = builds.BARE_DEMO
INTERVAL = 6
MARKUP = '"quoted" \\ <b>bold</b> & {{ title }} $(id)'


class World:
    def __init__(self, site, services, directory):
        self.site, self.services, self.file = site, services, directory / "site.json"
        mirror, address = f"https://{PACKAGES}/proxmox", services.address
        self.variables = {
            "rack_repository_url": mirror,
            "pve_base_proxy": f"http://{address}:{site_services.PROXY}",
            "pve_base_proxy_username": USER,
            "pve_base_proxy_password": PASSWORD,
            "pve_base_ca_certificates": [services.authority],
            "pve_alerts_test": True,
            "pve_alerts_mailto": ["ops@example.org"],
            "pve_alerts_relay": {"server": RELAY, "username": USER, "password": PASSWORD, "sender": "rack@example.org"},
            "pve_alerts_webhooks": [
                {
                    "name": "chat",
                    "url": f"http://{address}:{site_services.HOOKS}/canary-path",
                    "header": {"Authorization": "Bearer canary-header"},
                }
            ],
            "pve_alerts_syslog": [{"server": address}],
            "pve_alerts_heartbeat": f"http://{address}:{site_services.HOOKS}/canary-heartbeat",
            "pve_alerts_watch_interval": INTERVAL,
            # the storages are on the disk of the host
            "pve_alerts_full_percent": 99,
            "pve_datacenter_notification_targets": [],
            "pve_datacenter_notification_matchers": [],
        }
        self.seen = (0, 0)

    def play(self, *arguments, playbook="site.yml", **variables):
        self.file.write_text(json.dumps(self.variables | variables))
        run = self.site.play("-e", f"@{self.file}", *arguments, playbook=playbook, timeout=1800)
        assert "canary" not in run.output
        return run

    def converge(self, *arguments, playbook="site.yml", **variables):
        run = self.play(*arguments, playbook=playbook, **variables)
        assert run.code == 0, run.output
        return run

    def shell(self, node, script):
        return self.site.run(node, ["sh", "-ec", script])

    def rounds(self, count):
        """Waits until the watch has looked at the cluster so many more times."""
        goal = len(self.services.received("heartbeat")) + count
        until(lambda: len(self.services.received("heartbeat")) >= goal, f"{count} rounds of the watch")

    def news(self):
        """The titles since the last call, which are the same in mail and webhook."""
        mails, hooks = self.services.mails()[self.seen[0] :], self.services.hooks()[self.seen[1] :]
        self.seen = (self.seen[0] + len(mails), self.seen[1] + len(hooks))
        titles = sorted(one["title"].strip() for one in hooks)
        assert sorted(one["Subject"].strip() for one in mails) == titles
        return titles

    def one_message(self, quiet=6):
        until(lambda: len(self.services.mails()) > self.seen[0], "a mail")
        self.rounds(quiet)
        (title,) = self.news()
        return title


def until(condition, what):
    processes.wait_until(condition, 400, what, interval=0.5)


@pytest.fixture(scope="module")
def world(rack, tmp_path_factory):
    directory = tmp_path_factory.mktemp("site")
    with Services(rack, directory).running() as services:
        made = World(Site(rack, skip=os.environ.get("SERVICES_SKIP", "")), services, directory)
        # no name resolves in a rack
        mirror = rack.inventory()["all"]["vars"]["rack_proxy_url"]
        for node in made.site.nodes:
            made.shell(node, f"sed -i 's#{mirror}#https://{PACKAGES}#' /etc/apt/sources.list.d/debian.sources")
            made.shell(node, f"rm -f /etc/apt/apt.conf.d/05rack-proxmox; echo {services.address} {RELAY} >> /etc/hosts")
        made.converge()
        yield made


def test_all_packages_have_come_through_the_proxy(world):
    downloads = [one for one in world.services.received("download") if one["path"].endswith(".deb")]
    assert {node.address for node in world.site.rack.spec.nodes} <= {
        one["client"] for one in downloads if one["secure"]
    }
    for package in ("pve-manager", "proxmox-backup-server", "ceph-osd", "postfix"):
        assert any(f"/{package}_" in one["path"] for one in downloads), package
    assert world.shell("pve1", "stat -c %a /etc/apt/apt.conf.d/80baremetal-proxmox-proxy") == "600\n"


def test_cluster_and_server_have_tested_their_targets_and_a_healthy_rack_is_silent(world):
    world.rounds(6)
    assert world.news() == ["Test notification"] * 2
    assert {one["envelope"][0].split()[1] for one in world.services.received("mail")} == {"FROM:<rack@example.org>"}
    hooks = {(one["path"], one["authorization"]) for one in world.services.received("hook")}
    assert hooks == {("/canary-path", "Bearer canary-header")}
    assert "canary" not in world.shell("pve1", "cat /etc/pve/notifications.cfg")


def test_a_second_run_is_silent_and_reads_each_host_twice(world):
    run = world.converge("-vvv")
    assert not any(run.changed.values()), run.output
    for node in world.site.rack.spec.nodes:
        assert 0 < run.output.count(f"<{node.address}> SSH: EXEC") <= 2
    world.converge(playbook="plan.yml", pve_plan_fail=True)
    world.rounds(3)
    assert world.news() == []


def test_logs_and_the_mail_of_root_arrive(world):
    for node in ("pve2", "pbs1"):
        world.site.run(node, ["logger", "canary-log"])
        world.site.run(node, ["sh", "-c", 'echo "$0" | mail -s "$0" root', MARKUP])
        assert world.one_message(quiet=1) == MARKUP
        assert world.services.hooks()[-1]["severity"] == "unknown"
    assert len({one["client"] for one in world.services.received("log")}) == 2


def test_text_stays_text(world):
    program = (
        "import sys; sys.path.insert(0, '/usr/local/lib/baremetal-proxmox-watch');"
        "from collection.alerts import sending, watch;"
        "trouble = watch.Trouble('backup/110/', sys.argv[1]);"
        "sending.send(watch.Machine(), sending.message('rack', 'pve1', [trouble], ended=False))"
    )
    world.site.run("pve1", ["python3", "-B", "-c", program, MARKUP])
    assert world.one_message(quiet=1) == f"rack: {MARKUP}"
    mail = world.services.mails()[-1]
    assert MARKUP in mail.get_body(("plain",)).get_content() and MARKUP in world.services.hooks()[-1]["text"]
    assert "&lt;b&gt;bold" in mail.get_body(("html",)).get_content()


def back_up(world):
    world.shell("pve1", "qm config 150 >/dev/null 2>&1 || qm create 150 --name spare; vzdump 150 --storage pbs")


def test_verify_and_the_report_show_the_server_and_send_on_request(world, tmp_path):
    world.shell("pbs1", "proxmox-backup-debug api create /admin/verify/weekly/run")
    run = world.converge(playbook="verify.yml", pve_verify_notifications=True)
    assert "pbs1: verification job weekly: OK" in run.output and "pbs1: datastore store1 has " in run.output
    assert world.news() == ["Test notification"] * 4
    world.converge(playbook="report.yml", pve_report_files=[str(tmp_path / "report.json")])
    report = json.loads((tmp_path / "report.json").read_text())
    assert report["backup_servers"][0]["datastores"][0]["free"] > 0
    assert report["access"] == {
        "without_second_factor": ["root@pam"],
        "tokens_without_expiry": ["terraform@pve!rack"],
        "undeclared_users": [],
        "undeclared_acls": [],
    }


def test_a_wrong_password_at_the_relay_fails_the_run(world):
    relay = world.variables["pve_alerts_relay"] | {"password": "wrong"}
    world.play(playbook="alerts.yml", pve_alerts_relay=relay).assert_refused("alerts-mail", "535")
    for node in world.site.nodes:
        world.shell(node, "postsuper -d ALL")
    world.converge(playbook="alerts.yml")


def test_after_a_new_certificate_the_next_backup_works(world):
    before = world.shell("pve1", "grep fingerprint /etc/pve/storage.cfg")
    certificate, key = site_services.issue(world.services.directory, "pbs1", "DNS:pbs1.example.org")
    world.variables |= {"pbs_server_certificate_pem": certificate, "pbs_server_certificate_key": key}
    world.converge(playbook="backup_server.yml")
    assert world.shell("pve1", "grep fingerprint /etc/pve/storage.cfg") != before
    back_up(world)


def test_a_network_change_that_cuts_the_server_off_is_rolled_back(world):
    node = next(one for one in world.site.rack.spec.nodes if one.name == "pbs1")
    nic = node.interfaces()[0][0]
    before = world.shell("pbs1", "cat /etc/network/interfaces")
    wrong = [{"name": nic, "type": "eth", "addresses": [f"{node.address}/24"], "gateway": "10.99.0.99"}]
    run = world.play(playbook="backup_server.yml", pbs_server_interfaces=wrong, pve_network_confirm_timeout=20)
    run.assert_refused("10.99.0.99")
    assert world.shell("pbs1", "cat /etc/network/interfaces") == before


def test_a_gathered_inventory_has_the_disks_and_changes_nothing(world, tmp_path):
    world.site.converge("-e", f"pve_gather_directory={tmp_path}", playbook="gather.yml")
    assert [
        one["name"] for one in yaml.safe_load((tmp_path / "host_vars/pbs1.yml").read_text())["pbs_server_disks"]
    ] == ["store1"]
    gathered = Site(world.site.rack, inventory=tmp_path)
    gathered.converge("-e", "pve_plan_fail=true", "--skip-tags", "preflight", playbook="plan.yml")


def test_the_shared_address_follows_the_service(world):
    if "guest" in os.environ.get("SERVICES_SKIP", ""):
        pytest.skip("SERVICES_SKIP leaves the guests out")
    pairs = [{"name": "dns", "address": "10.99.0.110", "guests": ["dns1", "dns2"], "check": {"service": "unbound"}}]
    world.converge("--tags", "guest", pve_guest_pairs=pairs)

    def inside(guest, command):
        return world.shell({120: "pve1", 121: "pve2"}[guest], f"pct exec {guest} -- {command}")

    def holders():
        return [guest for guest in (120, 121) if "10.99.0.110/" in inside(guest, "ip address")]

    assert "Acquire::http::Proxy" in inside(120, "apt-config dump")
    for stopped, other in ((121, 120), (120, 121)):
        inside(stopped, "systemctl stop unbound")
        until(lambda other=other: holders() == [other], f"only {other} to have the address")
        inside(stopped, "systemctl start unbound")

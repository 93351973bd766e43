# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""node_upgrade installs what was previewed. These tests run the real apt."""

from __future__ import annotations

import itertools
import json
import subprocess
import sys

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.apt import debian_versions
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.findings import Finding
from ansible_collections.baremetal.proxmox.plugins.module_utils.hardware import nic_pins
from ansible_collections.baremetal.proxmox.plugins.module_utils.upgrade import release, upgrade
from ansible_collections.baremetal.proxmox.plugins.module_utils.upgrade.updates import stock
from ansible_collections.baremetal.proxmox.plugins.modules import node_upgrade

from ..module_utils.fake_api import run_module
from ..module_utils.node.real_apt import AptMachine, Mirror

pytestmark = pytest.mark.system
CHECK = {"_ansible_check_mode": True}


@pytest.fixture(name="mirror")
def fixture_mirror(tmp_path):
    with Mirror(tmp_path / "mirror") as mirror:
        mirror.publish("pve-manager", "9.2.10")
        yield mirror
        mirror.shutdown()


@pytest.fixture(name="node")
def fixture_node(tmp_path, mirror):
    """Makes a node with these packages."""
    numbers = itertools.count(1)

    def make(*packages, release="trixie"):
        machine = AptMachine(tmp_path / f"pve{next(numbers)}", mirror, release)
        machine.install("pve-manager", *packages)
        return machine

    return make


@pytest.fixture(name="call")
def fixture_call(monkeypatch):
    monkeypatch.setattr(upgrade, "require_root", lambda: None)
    monkeypatch.setattr(nic_pins, "pin", lambda *_machine, **_options: [])

    def call(machine, *, fails=False, **arguments):
        monkeypatch.setattr(upgrade, "Machine", lambda: machine)
        result = run_module(monkeypatch, lambda _connect: node_upgrade.main(), json.loads(json.dumps(arguments)))
        assert result["failed"] is fails, result
        return result

    return call


def refusal(call, machine, **arguments):
    """It is the same in the preview, the download and the installation."""
    before = machine.versions()
    (message,) = {
        call(machine, fails=True, **arguments, **mode)["msg"] for mode in (CHECK, {"download_only": True}, {})
    }
    assert machine.versions() == before
    return message


def test_later_release_reaches_no_node_and_the_mirror_may_die(mirror, node, call):
    nodes = [node(), node(), node()]
    mirror.publish("pve-manager", "9.2.11", depends="libnew")
    mirror.publish("libnew", "1:1.0~rc1")
    versions = [call(machine, **CHECK)["versions"] for machine in nodes]
    for machine, own in zip(nodes, versions, strict=True):
        assert len(call(machine, versions=own, download_only=True)["downloaded"]) == 2
    call(nodes[0], versions=versions[0])
    mirror.publish("pve-manager", "9.3.0")
    mirror.drop("pve-manager", "9.2.11")
    # Proxmox's daily job, and a cleanup
    nodes[1].command("apt-get", "update")
    nodes[1].command("apt-get", "clean")
    mirror.requests.clear()
    assert not call(nodes[1], versions=versions[1], download_only=True)["changed"]
    call(nodes[1], versions=versions[1])
    mirror.is_dead = True
    assert call(nodes[2], versions=versions[2], **CHECK)["versions"] == versions[2]
    call(nodes[2], versions=versions[2])
    for machine, own in zip(nodes, versions, strict=True):
        assert machine.versions() == {"pve-manager": "9.2.11", "libnew": "1:1.0~rc1"}
        assert machine.command("apt-mark", "showauto").split() == ["libnew"]
        assert not call(machine, versions=own)["changed"]
        assert not machine.path(stock.DIRECTORY).exists()
    assert mirror.requests == []


def test_saved_versions_are_installed_although_newer_ones_exist(mirror, node, call):
    mirror.publish("libc6", "1", architecture="i386")
    machine = node("libc6:i386")
    mirror.publish("pve-manager", "9.2.11")
    mirror.publish("libc6", "2", architecture="i386")
    versions = call(machine, **CHECK)["versions"]
    mirror.publish("pve-manager", "9.3.0", recommends="extra")
    mirror.publish("libc6", "3", architecture="i386")
    mirror.publish("extra", "1")
    machine.write("/etc/apt/preferences.d/new", "Package: pve-manager\nPin: version 9.3*\nPin-Priority: 1001\n")
    assert call(machine, versions=versions)["versions"] == versions
    assert machine.versions() == {"pve-manager": "9.2.11", "libc6:i386": "2"}


@pytest.mark.parametrize("dropped", [("pve-manager", "9.2.11"), ("helper", "1")])
def test_version_that_the_mirror_has_dropped_is_refused(mirror, node, call, dropped):
    machine = node()
    mirror.publish("pve-manager", "9.2.11", recommends="helper")
    mirror.publish("helper", "1")
    versions = call(machine, **CHECK)["versions"]
    mirror.drop(*dropped)
    mirror.publish(dropped[0], "10")
    assert f"do not offer these planned versions: {' '.join(dropped)}." in refusal(call, machine, versions=versions)


def test_download_for_other_versions_is_replaced(mirror, node, call):
    machine = node()
    for version in ("9.2.11", "9.2.12"):
        mirror.publish("pve-manager", version)
        versions = call(machine, **CHECK)["versions"]
        assert call(machine, versions=versions, download_only=True)["downloaded"] == [f"pve-manager_{version}_all.deb"]
    mirror.is_dead = True
    call(machine, versions=versions)
    assert machine.versions() == {"pve-manager": "9.2.12"}


def test_damaged_download_is_replaced(mirror, node, call):
    machine = node()
    mirror.publish("pve-manager", "9.2.11")
    versions = call(machine, **CHECK)["versions"]
    call(machine, versions=versions, download_only=True)
    machine.write(f"{stock.DIRECTORY}/trixie/sources.list", "damaged\n")
    call(machine, versions=versions)
    assert machine.versions() == {"pve-manager": "9.2.11"}


def test_other_build_of_the_installed_version_is_installed(mirror, node, call):
    machine = node()
    machine.command("apt-get", "clean")
    mirror.publish("pve-manager", "9.2.10", depends="dpkg")
    preview = call(machine, **CHECK)
    assert preview["packages"] == [{"name": "pve-manager", "from": "9.2.10", "to": "9.2.10"}]
    call(machine, versions=preview["versions"], download_only=True)
    mirror.is_dead = True
    assert call(machine, versions=preview["versions"])["packages"] == preview["packages"]
    mirror.is_dead = False
    assert not call(machine, **CHECK)["changed"]


def test_failed_download_is_repeated(mirror, node, call):
    machine = node()
    mirror.publish("pve-manager", "9.2.11")
    versions = call(machine, **CHECK)["versions"]
    (mirror.directory / "pool/pve-manager_9.2.11_all.deb").unlink()
    assert "cannot download" in call(machine, versions=versions, download_only=True, fails=True)["msg"]
    mirror.publish("pve-manager", "9.2.11")
    assert call(machine, versions=versions, download_only=True)["changed"]


def test_only_previewed_removals_are_made(mirror, node, call):
    for name in ("old", "agent"):
        mirror.publish(name, "1")
    first, second = node("old"), node("old", "agent")
    mirror.publish("pve-manager", "9.2.11", conflicts="old, agent", priority="required")
    versions = call(first, **CHECK)["versions"]
    assert call(first, versions=versions)["removed"] == ["old"]
    assert "apt would also remove agent" in refusal(call, second, versions=versions)
    assert sorted(call(second, versions=versions, unlisted="upgrade")["removed"]) == ["agent", "old"]


def test_planned_removal_is_made_where_apt_would_rather_keep_a_package_back(mirror, node, call):
    mirror.publish("old", "1", priority="required")
    machine = node("old")
    mirror.publish("pve-manager", "9.2.11", conflicts="old")
    assert not call(machine, **CHECK)["changed"]
    call(machine, versions=[{"release": "trixie", "packages": {"pve-manager": "9.2.11"}, "previous": {"old": "1"}}])
    assert machine.versions() == {"pve-manager": "9.2.11"}


@pytest.mark.parametrize("how", ["Held", "Pinned", "Newer"])
def test_package_that_the_host_keeps_is_named(mirror, node, call, how):
    mirror.publish("qemu", "1")
    test, production = node("qemu"), node("qemu")
    mirror.publish("pve-manager", "9.2.11")
    mirror.publish("qemu", "2")
    versions = call(test, **CHECK)["versions"]
    if how == "Held":
        production.command("apt-mark", "hold", "qemu")
    elif how == "Pinned":
        production.write("/etc/apt/preferences", "Package: qemu\nPin: version 1\nPin-Priority: 600\n")
    else:
        mirror.publish("qemu", "3")
        production.install("qemu")
    kept = production.versions()["qemu"]
    warnings = call(production, versions=versions, **CHECK)["warnings"]
    assert warnings == [f"pve2: {how} packages keep their versions: qemu {kept} (planned: 2)."]
    assert call(production, versions=versions)["warnings"] == warnings
    assert production.versions() == {"pve-manager": "9.2.11", "qemu": kept}


def test_hold_that_blocks_a_planned_version_is_refused(mirror, node, call):
    mirror.publish("qemu", "1")
    machine = node("qemu")
    mirror.publish("pve-manager", "9.2.11", depends="qemu (>= 2)")
    mirror.publish("qemu", "2")
    versions = call(machine, **CHECK)["versions"]
    machine.command("apt-mark", "hold", "qemu")
    message = refusal(call, machine, versions=versions)
    assert "apt keeps back pve-manager 9.2.11 (pve-manager : Depends: qemu (>= 2) but 1 is to be installed)" in message
    # a preview with the hold plans nothing
    assert not call(machine, versions=call(machine, **CHECK)["versions"])["changed"]


def test_versions_of_a_test_cluster_reach_production(mirror, node, call):
    for name in ("behind", "agent", "debugger"):
        mirror.publish(name, "1")
    production = node("behind", "agent")
    mirror.publish("behind", "2")
    mirror.publish("pve-manager", "9.2.11")
    versions = call(node("behind", "debugger"), **CHECK)["versions"]
    for name in ("behind", "agent", "pve-manager"):
        mirror.publish(name, "10")
    (warning,) = call(production, versions=versions, **CHECK)["warnings"]
    assert "the plan does not list them: agent." in warning
    call(production, versions=versions)
    assert production.versions() == {"pve-manager": "9.2.11", "behind": "2", "agent": "1"}
    call(production, versions=versions, unlisted="upgrade")
    assert production.versions() == {"pve-manager": "9.2.11", "behind": "2", "agent": "10"}


def test_unlisted_package_that_has_to_follow_is_refused_until_it_may(mirror, node, call):
    mirror.publish("ceph-common", "1")
    mirror.publish("ceph-osd", "1", depends="ceph-common (= 1)")
    test, production = node("ceph-common"), node("ceph-osd")
    mirror.publish("ceph-common", "2")
    mirror.publish("ceph-osd", "2", depends="ceph-common (= 2)")
    versions = call(test, **CHECK)["versions"]
    message = refusal(call, production, versions=versions)
    assert "ceph-" in message and "pve_upgrade_unlisted: upgrade" in message
    call(production, versions=versions, unlisted="upgrade")
    assert production.versions() == {"pve-manager": "9.2.10", "ceph-common": "2", "ceph-osd": "2"}


@pytest.mark.parametrize("first", [{"finish_only": True}, {}])
def test_interrupted_installation_gets_the_planned_dependencies(mirror, node, call, first):
    machine = node()
    mirror.publish("pve-manager", "9.2.11", depends="libnew")
    mirror.publish("libnew", "1")
    versions = call(machine, **CHECK)["versions"]
    machine.command("dpkg", "--force-not-root", "--unpack", f"{mirror.directory}/pool/pve-manager_9.2.11_all.deb")
    mirror.publish("libnew", "2")
    machine.command("apt-get", "update")
    resumed = call(machine, versions=versions, **CHECK)
    assert resumed["unfinished"]
    assert call(machine, versions=resumed["versions"], **first)["changed"]
    assert machine.versions() == {"pve-manager": "9.2.11", "libnew": "1"}


def test_preview_of_fixed_versions_waits_for_a_running_installation(node, call):
    machine = node()
    versions = call(machine, **CHECK)["versions"]
    hold = "import fcntl, sys; fcntl.lockf(file := open(sys.argv[1], 'w'), fcntl.LOCK_EX); print(flush=True); input()"
    words = [sys.executable, "-c", hold, machine.path("/var/lib/dpkg/lock-frontend")]
    with subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as other:
        other.stdout.readline()
        result = call(machine, versions=versions, timeout=1, fails=True, **CHECK)
        other.communicate(b"\n")
    assert "another package installation to finish" in result["msg"]


def test_gateway_upgrades_nothing_else(mirror, node, call):
    mirror.publish("librados", "1")
    mirror.publish("radosgw", "1", depends="librados (= 1)")
    machine = node("radosgw")
    mirror.publish("pve-manager", "9.2.11")
    for version in ("2", "3"):
        mirror.publish("librados", version)
        mirror.publish("radosgw", version, depends=f"librados (= {version})")
        if version == "2":
            versions = call(machine, only=["radosgw"], **CHECK)["versions"]
    call(machine, only=["radosgw"], versions=versions, download_only=True)
    mirror.is_dead = True
    assert call(machine, only=["radosgw"], versions=versions)["reboot_required"] == []
    assert machine.versions() == {"pve-manager": "9.2.10", "librados": "2", "radosgw": "2"}


def test_local_repository_needs_no_download(mirror, node, call):
    machine = node()
    machine.write("/etc/apt/sources.list", f"deb [trusted=yes] file:{mirror.directory} trixie main\n")
    mirror.publish("pve-manager", "9.2.11")
    versions = call(machine, **CHECK)["versions"]
    assert not call(machine, versions=versions, download_only=True)["changed"]
    mirror.publish("pve-manager", "9.3.0")
    call(machine, versions=versions)
    assert machine.versions() == {"pve-manager": "9.2.11"}


@pytest.mark.parametrize(
    ("entry", "named"),
    [
        ({"packages": {"jq\nPin: x": "1"}}, "expected a package name"),
        ({"packages": {"jq-": "1"}}, "expected a package name"),
        ({"packages": {"jq": 1.1}}, "jq: expected a version in quotes"),
        ({"packages": {"jq": "1*"}}, "jq: expected a version in quotes"),
        ({"release": "../trixie"}, "code name"),
        ({"release": "bookworm"}, "needs versions for Debian trixie, but the planned ones are for bookworm"),
    ],
)
def test_unusable_versions_are_refused(node, call, entry, named):
    assert named in refusal(call, node(), versions=[{"release": "trixie", "packages": {}, **entry}])


class TestNextRelease:
    @pytest.fixture(name="old")
    def fixture_old(self, mirror, node, monkeypatch):
        """Its last update within the old release brings a library, which the next release replaces."""
        monkeypatch.setattr(release.Switch, "_checked", lambda *_given, **_more: iter(()))
        mirror.publish("pve-manager", "8.4.1", "bookworm")
        machine = node(release="bookworm")
        mirror.publish("pve-manager", "8.4.14", "bookworm", depends="libcheck")
        mirror.publish("libcheck", "1", "bookworm")
        mirror.publish("libcheck", "2")
        return machine

    def test_both_stages_are_fixed(self, mirror, old, call):
        preview = call(old, release="trixie", **CHECK)
        assert [(entry["release"], entry["previous"]) for entry in preview["versions"]] == [
            ("bookworm", {"pve-manager": "8.4.1", "libcheck": None}),
            ("trixie", {"pve-manager": "8.4.14", "libcheck": "1"}),
        ]
        options = {"release": "trixie", "versions": preview["versions"]}
        assert len(call(old, download_only=True, **options)["downloaded"]) == 4
        assert "bookworm" in old.read("/etc/apt/sources.list")
        mirror.publish("pve-manager", "9.3.0")
        mirror.is_dead = True
        result = call(old, **options)
        assert old.versions() == {"pve-manager": "9.2.10", "libcheck": "2"}
        assert (result["packages"], result["versions"]) == (preview["packages"], preview["versions"])
        assert "cannot download all package lists" in result["warnings"][0]
        old.write("/etc/os-release", "VERSION_CODENAME=trixie\n")
        assert not call(old, **options)["changed"]

    def test_interrupted_switch_continues_with_its_versions(self, mirror, old, call, monkeypatch):
        options = {"release": "trixie", "versions": call(old, release="trixie", **CHECK)["versions"]}
        call(old, download_only=True, **options)
        begin = release.Switch.begin

        def killed(switch):
            begin(switch)
            raise KeyboardInterrupt

        with monkeypatch.context() as patch, pytest.raises(KeyboardInterrupt):
            patch.setattr(release.Switch, "begin", killed)
            call(old, **options)
        mirror.publish("pve-manager", "9.3.0")
        call(old, **options)
        assert old.versions() == {"pve-manager": "9.2.10", "libcheck": "2"}
        assert "Candidate: 9.3.0" in old.command("apt-cache", "policy", "pve-manager")

    def test_plan_and_option_have_to_agree(self, old, call):
        major, minor = (call(old, **options, **CHECK)["versions"] for options in ({"release": "trixie"}, {}))
        assert "set release (pve_upgrade_to" in refusal(call, old, versions=major)
        assert "needs versions for Debian trixie" in refusal(call, old, versions=minor, release="trixie")

    def test_versions_of_a_cluster_that_has_the_release(self, mirror, node, old, call):
        versions = call(node(), **CHECK)["versions"]
        mirror.publish("pve-manager", "9.3.0")
        call(old, versions=versions, release="trixie")
        assert old.versions() == {"pve-manager": "9.2.10"}

    def test_download_gives_way_to_the_check_for_space(self, old, call, monkeypatch):
        options = {"release": "trixie", "versions": call(old, release="trixie", **CHECK)["versions"]}
        with monkeypatch.context() as patch:
            patch.setattr(
                release.Switch, "_checked", lambda *_given, **_more: [Finding("pve8to9", "little free space")]
            )
            assert call(old, download_only=True, **options)["cached"] is False
        assert list(old.path("/var/cache").rglob("*.deb")) == []
        call(old, **options)
        assert old.versions() == {"pve-manager": "9.2.10", "libcheck": "2"}


def test_versions_are_ordered_as_dpkg_orders_them():
    versions = [
        "1",
        "1.0",
        "1.0-0",
        "1.0-1",
        "1.0~rc1",
        "1.0~~",
        "1.0a",
        "1.0+b1",
        "1.00",
        "1.10",
        "1.9",
        "2:0.1",
        "0:1",
    ]
    versions += ["1.0-1~bpo12+1", "1.0-1+deb13u1", "1.0-2-3", "6.17.13-2-pve", "6.8.12-15-pve", "1a0b", "1a"]
    for first, second in itertools.permutations(versions, 2):
        is_newer = subprocess.run(["dpkg", "--compare-versions", first, "gt", second], check=False).returncode == 0
        assert debian_versions.is_newer(first, second) is is_newer, (first, second)


def publish_kernel(mirror, version, *, default="", kinds=("kernel", "headers")):
    """With the names and dependencies of debian/control.in in pve-kernel. C(default): the version of the default packages."""
    series = version.rpartition(".")[0]
    for kind in kinds:
        build = f"proxmox-{kind}-{version}-pve{'-signed' * (kind == 'kernel')}"
        mirror.publish(build, version)
        mirror.publish(f"proxmox-{kind}-{series}", version, depends=build)
        if default:
            mirror.publish(f"proxmox-default-{kind}", default, depends=f"proxmox-{kind}-{series}")


def list_builds(machine, kind):
    return sorted(version for name, version in machine.versions().items() if f"-{kind}-{version}-pve" in name)


@pytest.mark.parametrize("unlisted", [{}, {"unlisted": "upgrade"}])
@pytest.mark.parametrize(
    ("headers", "new"), [("proxmox-headers-6.17", "6.17.4-1"), ("proxmox-default-headers", "7.0.2-1")]
)
def test_unlisted_headers_get_the_version_of_their_kernel(mirror, node, call, headers, new, unlisted):
    publish_kernel(mirror, "6.17.2-1", default="2.0")
    test, production = node("proxmox-default-kernel"), node("proxmox-default-kernel", headers)
    publish_kernel(mirror, new, default="2.1")
    versions = call(test, **CHECK)["versions"]
    publish_kernel(mirror, f"{new}0", default="2.2")
    preview = call(production, versions=versions, **unlisted, **CHECK)
    assert not preview.get("warnings")
    call(production, versions=preview["versions"])
    assert list_builds(production, "headers") == list_builds(production, "kernel") == ["6.17.2-1", new]
    call(test, versions=versions)
    assert (list_builds(test, "headers"), list_builds(test, "kernel")) == ([], ["6.17.2-1", new])


@pytest.mark.parametrize("obstacle", ["hold", "pin", "mirror"])
@pytest.mark.parametrize(
    ("headers", "new"), [("proxmox-headers-6.17", "6.17.4-1"), ("proxmox-default-headers", "7.0.2-1")]
)
def test_kernel_whose_headers_cannot_follow_is_refused(mirror, node, call, headers, new, obstacle):
    publish_kernel(mirror, "6.17.2-1", default="2.0")
    mirror.publish("dkms", "3")
    test, production = node("proxmox-default-kernel"), node("proxmox-default-kernel", headers, "dkms")
    publish_kernel(mirror, new, default="2.1", kinds=["kernel"] if obstacle == "mirror" else ["kernel", "headers"])
    if obstacle == "hold":
        production.command("apt-mark", "hold", headers)
    if obstacle == "pin":
        pin = f"Package: {headers}\nPin: version {production.versions()[headers]}\nPin-Priority: 1001\n"
        production.write("/etc/apt/preferences.d/headers", pin)
    assert headers in refusal(call, production, versions=call(test, **CHECK)["versions"])
    assert headers in call(production, fails=True, **CHECK)["msg"]


def test_held_headers_only_cause_a_warning_without_dkms(mirror, node, call):
    publish_kernel(mirror, "6.17.2-1", default="2.0")
    machine = node("proxmox-default-kernel", "proxmox-headers-6.17")
    publish_kernel(mirror, "6.17.4-1", default="2.1")
    machine.command("apt-mark", "hold", "proxmox-headers-6.17")
    assert "without its headers" in " ".join(call(machine, **CHECK)["warnings"])


@pytest.mark.parametrize("has_dkms", [False, True])
def test_headers_of_a_single_kernel_only_cause_a_warning_with_dkms(mirror, node, call, has_dkms):
    mirror.publish("dkms", "3")
    publish_kernel(mirror, "6.17.2-1")
    machine = node("proxmox-kernel-6.17", "proxmox-headers-6.17.2-1-pve", *["dkms"] * has_dkms)
    publish_kernel(mirror, "6.17.4-1")
    assert ("Install proxmox-headers-6.17" in str(call(machine, **CHECK).get("warnings"))) is has_dkms

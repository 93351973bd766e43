# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""From Debian to a node: name, repositories, packages, services and settings. reboot.py continues it."""

from __future__ import annotations

from typing import Any

from ....module_utils.apt.options import PackageOptions
from ....module_utils.apt.repository_options import RepositoryOptions
from ....module_utils.core.effects import Change
from ....module_utils.host.options import HostOptions, SettingsOptions, SubscriptionOptions
from ....module_utils.host.settings import find_packages
from ....module_utils.interfaces import networking
from ....module_utils.storage import file_systems
from ...apt import debian
from ...apt.debian import PVE
from ...ha.phases import ha
from ...inventory.values import arguments
from ...network.phases import own_address
from ...steps.context import Data, Host
from ...steps.model import Call, Phase, Work
from ..upgrade import upgrade_due

# Exists until the node runs the Proxmox kernel
KERNEL_MARK = "/var/lib/baremetal-proxmox/kernel"
# pve-docs, firmware-updates.adoc
_MICROCODE = {"GenuineIntel": "intel-microcode", "AuthenticAMD": "amd64-microcode"}
# For new nodes only: existing ones may use another mail server or time service
_DEFAULT_PACKAGES = ("postfix", "open-iscsi", "chrony")
_SERVICES = ("pve-cluster", "pvedaemon", "pveproxy", "pvestatd")
_HA = ("pve-ha-lrm", "pve-ha-crm")


def _questions(host: Host) -> Data:
    # read by upgrade_due
    servers = ("ceph-base", "corosync-qnetd", "libpve-storage-perl", "proxmox-backup-server")
    packages = [*host.values.get("pve_host_packages", ()), *_tools(host), *_MICROCODE.values(), *servers]
    services = [*_SERVICES, "pvescheduler", "corosync", *_HA, networking.UNIT]
    return {"packages": [*packages, "unattended-upgrades"], "services": services, "python": list(debian.PYTHON)}


PHASE = Phase("host", asks=_questions)


def config(host: Host) -> Any:
    """Variables that are not set leave their settings alone."""
    return host.values.fill("pve_host", HostOptions)


def _tools(host: Host) -> list[str]:
    """The packages that settings and local storages require."""
    types = {one.get("type") for one in host.values["pve_storage_local"]}
    disks = [tool for kind, tool in file_systems.TOOLS.items() if kind in types]
    if any(one.get("state") != "absent" for one in host.values["pve_storage_iscsi_logins"]):
        disks.append("open-iscsi")
    return list(dict.fromkeys([*find_packages(config(host)).values(), *disks]))


def _microcode(host: Host) -> list[str]:
    """VMs use that of their host."""
    cpu = host.node["cpu"]
    wanted = host.values["pve_host_microcode"] and PVE.repository(host) != "none"
    physical = not (cpu["virtual"] or host.node["container"])
    return [_MICROCODE[cpu["vendor"]]] if wanted and physical and cpu["vendor"] in _MICROCODE else []


def _kernel(host: Host) -> list[str]:
    return debian.pinned_kernel(host, host.values.get("pve_host_kernel"))


def _proxy(host: Host) -> Work:
    """Subscriptions and images need it before the other options of the datacenter have their turn."""
    url = (host.values.get("pve_datacenter_options") or {}).get("http_proxy")
    if url and host.values["pve_datacenter_state"] != "deleted":
        yield Call({"config": {"datacenter_options": {"config": {"http_proxy": url}}}})


def unfinished(host: Host) -> bool:
    return not PVE.is_installed(host.node)


def may_reboot(host: Host) -> bool:
    fresh = not host.node["cluster"]["member"] and host.node["guests"] == 0
    return bool(host.values["pve_host_reboot"] == "always" or (host.values["pve_host_reboot"] == "fresh" and fresh))


def _key_first(host: Host) -> bool:
    """The enterprise repository requires a subscription."""
    enterprise = PVE.repository(host) == "enterprise"
    return enterprise and "pve_host_subscription_key" in host.values and not unfinished(host)


def _sources(host: Host, *, installed: bool) -> Data:
    found = PVE.sources(host, installed=installed)
    # a node with Ceph keeps the repository that Ceph is updated from
    if found and PVE.repository(host) != "enterprise" and not host.node["packages"]["ceph-base"]:
        found["disable"].append(r"^https://enterprise\.proxmox\.com/debian/ceph-")
    firmware = ["non-free-firmware"] if _microcode(host) else []
    return found and arguments(
        RepositoryOptions, **found, debian=firmware, debian_release=host.node["debian"]["release"]
    )


@PHASE.decision
def installs(host: Host) -> bool:
    """Whether anything before the settings may have work."""
    return not host.run.settled("host.check", "host.subscription")


@PHASE.step("node_info", reads=True)
def read(host: Host) -> Work:
    if not host.run.current:
        yield Call({"gather": ["host", "packages", "cluster", "services"], **_questions(host)})


@PHASE.step()
def check(host: Host) -> Work:
    installed = host.node["proxmox"]["installed"]
    yield from PVE.problems(host, cluster_name=host.values["pve_host_cluster_name"], installed=installed)
    yield from own_address.check_links(host)


@PHASE.step("node_settings")
def name(host: Host) -> Work:
    return PVE.naming(host)


@PHASE.step("node_address")
def address(host: Host) -> Work:
    return own_address.catch_up(host)


@PHASE.step("packages")
def libraries(host: Host) -> Work:
    if _key_first(host) and (names := debian.libraries(host)):
        yield Call(arguments(PackageOptions, name=names, subscribed=False), [Change("install", one) for one in names])


@PHASE.step("resources", leaf=True)
def early_proxy(host: Host) -> Work:
    return _proxy(host) if _key_first(host) else ()


@PHASE.step("subscription", leaf=True)
def early_subscription(host: Host) -> Work:
    if _key_first(host):
        yield Call(host.values.fill("pve_host", SubscriptionOptions, key=host.values["pve_host_subscription_key"]))


@PHASE.step("packages")
def interrupted(host: Host) -> Work:
    return debian.finishing(host, "install")


@PHASE.step("apt_repositories", leaf=True)
def repositories(host: Host) -> Work:
    if found := _sources(host, installed=host.node["proxmox"]["installed"]):
        yield Call(found)


@PHASE.step("packages")
def packages(host: Host) -> Work:
    if not unfinished(host):
        yield from debian.repairing_networking(host)
        names = debian.missing(host, [*host.values.get("pve_host_packages", ()), *_microcode(host), *_tools(host)])
        names += _kernel(host)
        yield from debian.installing(
            [*([] if _key_first(host) else debian.libraries(host)), *names], host.answer("host.repositories")
        )


@PHASE.step("ansible.builtin.command", part_of="host.install", checkable=False)
def kernel_mark(host: Host) -> Work:
    if unfinished(host) and not host.node["container"]:
        yield Call({"argv": ["install", "-D", "-m", "600", "/dev/null", KERNEL_MARK], "creates": KERNEL_MARK}, ())


@PHASE.step("packages", founds=True)
def install(host: Host) -> Work:
    if unfinished(host):
        own = host.values.get("pve_host_packages", _DEFAULT_PACKAGES)
        needed = [*debian.PYTHON_PACKAGES, *_microcode(host), *_tools(host), *debian.signed_boot(host)]
        names = list(dict.fromkeys(["proxmox-ve", *own, *needed, *_kernel(host)]))
        answers = ["postfix postfix/main_mailer_type select Local only"]
        change = Change("upgrade", "Debian and install Proxmox VE", new={"packages": names})
        options = arguments(
            PackageOptions, name=names, upgrade=True, answers=answers, record="install", networking=True
        )
        yield Call(options, [change])


@PHASE.step("apt_repositories", part_of="host.install", checkable=False)
def added_repositories(host: Host) -> Work:
    """pve-manager adds the enterprise repository."""
    if unfinished(host) and (found := _sources(host, installed=True)):
        yield Call(found, ())


def _required(host: Host) -> list[str]:
    return [*_SERVICES, *({"pvescheduler"} & set(host.values["pve_verify_services"]))]


@PHASE.step("ansible.builtin.systemd_service")
def services(host: Host) -> Work:
    """If the node name did not resolve at boot, they have failed, or pveproxy runs without a certificate."""
    names = [] if unfinished(host) else debian.stopped(host, _required(host))
    # after an interrupted join, it may have to stay stopped, which the module cluster decides
    if host.node["cluster"]["corosync_conf_local"]:
        names = [one for one in names if one != "pve-cluster"]
    for one in dict.fromkeys([*names, *(["pveproxy"] if "pve-cluster" in names else [])]):
        change = Change("start" if one in names else "restart", one)
        yield Call({"name": one, "state": "restarted" if one == "pveproxy" else "started"}, [change])


@PHASE.step("ansible.builtin.systemd_service", leaf=True)
def boot(host: Host) -> Work:
    """Those of HA are not started: stopping them is how an administrator disarms it."""
    # Creating or joining a cluster starts corosync, but does not enable it
    of_cluster = ["corosync"] if host.node["cluster"]["member"] or host.values["pve_host_cluster_name"] else []
    return debian.enabling(
        host, [] if unfinished(host) else [*_required(host), *of_cluster, *(_HA if ha.wanted(host) else ())]
    )


@PHASE.step("resources", leaf=True)
def proxy(host: Host) -> Work:
    needed = "pve_host_subscription_key" in host.values or not host.node["cluster"]["member"]
    return _proxy(host) if needed and not _key_first(host) else ()


@PHASE.step("subscription", leaf=True)
def subscription(host: Host) -> Work:
    if "pve_host_subscription_key" in host.values and not _key_first(host):
        yield Call(host.values.fill("pve_host", SubscriptionOptions, key=host.values["pve_host_subscription_key"]))


@PHASE.step("apt_repositories", part_of="host.install", checkable=False)
def subscribed_repositories(host: Host) -> Work:
    return PVE.switch_to_subscription(host)


@PHASE.step("node_settings", leaf=True)
def settings(host: Host) -> Work:
    if given := config(host):
        yield Call(arguments(SettingsOptions, config=given), comparison={"reboots": may_reboot(host)})


@PHASE.step("ansible.builtin.apt", leaf=True, checkable=False)
def unattended_upgrades(host: Host) -> Work:
    package = "unattended-upgrades"
    if config(host).get("unattended_upgrades") == "absent" and host.node["packages"][package]:
        yield Call({"name": package, "state": "absent", "lock_timeout": 300}, [Change("remove", package)])


@PHASE.step("node_upgrade", checkable=False)
def upgrade(host: Host) -> Work:
    """In check mode, the repositories are not configured yet."""
    own, external = host.values["pve_ceph_mons"], host.values["pve_ceph_external"]
    if upgrade_due(host.node, own_ceph=bool(own), external_ceph=bool(external)):
        yield Call({}, [Change("upgrade", "all packages")])

"""Datasets on OpenZFS, and logins with CHAP to a target that runs on the machine itself."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any

import pytest
from contracts_on_rack import assert_contracts
from pve_rehearsal.rack import processes
from pve_rehearsal.rack.metal import qemu
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import load_spec
from site_under_test import Site
from test_disks import NODE, SPEC, archive, assert_refused

pytestmark = pytest.mark.qemu

TARGET = "iqn.2026-01.org.example:san"
PORTALS = ["10.99.0.11", "127.0.0.1"]
FIRST, SECOND, MUTUAL = "first #secret=$x", "second-secret", "secret-of-the-san"
LOGIN = {"target": TARGET, "portals": PORTALS, "username": "pve1", "password": FIRST}
LOGIN |= {"target_username": "san", "target_password": MUTUAL}
UNIT = "baremetal-iscsi-login.service"
SAN = f"""
systemctl start tgt
truncate -s 64M /srv/lun
tgt="tgtadm --lld iscsi"
$tgt --op new --mode target --tid 1 --targetname {TARGET}
$tgt --op new --mode logicalunit --tid 1 --lun 1 --backing-store /srv/lun
$tgt --op new --mode account --user san --password {MUTUAL}
$tgt --op bind --mode account --tid 1 --user san --outgoing
$tgt --op new --mode account --user pve1 --password "$1"
$tgt --op bind --mode account --tid 1 --user pve1
$tgt --op bind --mode target --tid 1 --initiator-address ALL
"""
NEW_SECRET = """
tgtadm --lld iscsi --op delete --mode account --user pve1
tgtadm --lld iscsi --op new --mode account --user pve1 --password "$1"
tgtadm --lld iscsi --op bind --mode account --tid 1 --user pve1
"""
# iscsi_login in PVE/Storage/ISCSIPlugin.pm
DISCOVERY = f"for portal in {' '.join(PORTALS)}; do iscsiadm --mode discovery --type sendtargets --portal $portal; done"
RECORDS = "cat $(find /etc/iscsi /var/lib/iscsi -path '*/nodes/*' -type f) /dev/null"
DISK = f"/dev/disk/by-path/ip-127.0.0.1:3260-iscsi-{TARGET}-lun-1"


def dataset(name: str, /, **properties: Any) -> dict[str, Any]:
    return {"name": name, "properties": properties}


DATASETS = [
    dataset("tank", atime=False, xattr="sa", acltype="posixacl"),
    dataset("tank/shares/my media", recordsize="1m", quota="0.3G", mountpoint="/srv/media/", compression="zstd-fast-1"),
    dataset("tank/shares/home", casesensitivity="insensitive", normalization="formD", snapshot_limit=10, copies=2),
    dataset("tank/db", special_small_blocks=0, filesystem_limit="none", **{"userquota@root": "1G", "a:b": "x=1; $(y)"}),
    dataset("tank/safe", encryption=True, keyformat="passphrase", keylocation="file:///root/key"),
    dataset("tank/thick", volsize="16M", volblocksize="32k", refreservation="auto"),
    dataset("tank/thin", volsize="1G", refreservation="none"),
]


@pytest.fixture(name="site", scope="module")
def fixture_site() -> Iterator[Site]:
    with Rack.running(load_spec(SPEC, "datasets", "trixie")) as rack:
        yield Site(rack)


def shell(site: Site, script: str, *arguments: str) -> str:
    return site.run(NODE, ["sh", "-ec", script, "sh", *arguments])


def converge(site: Site, module: str, *config: dict[str, Any], **options: Any) -> dict[str, Any]:
    """Return the result of a run that check mode has predicted."""
    predicted = site.module(NODE, module, check=True, config=config, **options)
    result = site.module(NODE, module, config=config, **options)
    assert not result["failed"] and result["changed"], result
    assert (result["changes"], result["diff"]) == (predicted["changes"], predicted["diff"])
    assert not any(secret in str(result) for secret in (FIRST, SECOND, MUTUAL))
    return result


def assert_unchanged(site: Site, module: str, *config: dict[str, Any]) -> None:
    result = site.module(NODE, module, config=config)
    assert (result["failed"], result["changed"]) == (False, False), result


def gather(site: Site) -> dict[str, Any]:
    """Without the module inventory_info, which only reads these on a machine with Proxmox VE."""
    script = """
import json
from ansible_collections.baremetal.proxmox.plugins.module_utils.gather import datasets, iscsi, resources
from ansible_collections.baremetal.proxmox.plugins.module_utils.machine.machine import Machine
found = resources.Found()
datasets.gather(Machine(), found)
iscsi.gather(Machine(), found)
print(json.dumps(found.variables))
"""
    site.rack.exec(NODE, ["tar", "-xzC", "/root"], check=True, input=archive())
    return json.loads(shell(site, 'cd /root; python3 -c "$1"', script))


def test_datasets_are_created_in_a_pool_of_somebody_else(site: Site) -> None:
    shell(site, 'zpool create tank "$1"; echo passphrase > /root/key', qemu.by_id(site.rack.spec.nodes[0], 0))
    shell(site, "zfs create -o recordsize=16K -o c:d=kept tank/db; zfs create -p tank/guests/subvol-100-disk-0")
    converge(site, "node_datasets", *DATASETS)
    assert shell(site, "findmnt -no SOURCE /srv/media") == "tank/shares/my media\n"
    assert shell(site, "zfs get -Ho value recordsize,c:d,a:b tank/db").splitlines() == ["16K", "kept", "x=1; $(y)"]
    assert_unchanged(site, "node_datasets", *DATASETS)


def test_gathered_datasets_change_nothing(site: Site) -> None:
    gathered = gather(site)["pve_storage_datasets"]
    assert {one["name"] for one in gathered} == {"tank/guests", "tank/shares", *(one["name"] for one in DATASETS)}
    assert_unchanged(site, "node_datasets", *gathered)


def test_harmful_changes_are_refused_together(site: Site) -> None:
    shell(site, "head -c 8M /dev/urandom > /tank/db/data; mkdir /tank/files; touch /tank/files/a; zpool sync tank")
    shell(site, "zfs snapshot tank/thin@held; zfs hold keep tank/thin@held")
    before = shell(site, "zpool history tank")
    config = [
        dataset("tank/db", quota="4M"),
        dataset("tank/files"),
        dataset("tank/guests", mountpoint="/guests"),
        dataset("tank/shares", compression="zip"),
        dataset("tank/shares/home", casesensitivity="sensitive"),
        dataset("tank/thick", volsize="8M"),
        {"name": "tank/thin", "state": "absent"},
        {"name": "tank/safe", "state": "absent"},
    ]
    result = site.module(NODE, "node_datasets", config=config, allow_remove=["tank/thin"])
    assert_refused(result, *(f"config[{one['name']}]" for one in config), "/tank/files/a", "subvol-100-disk-0")
    assert shell(site, "zpool history tank") == before


def test_datasets_are_moved_reset_and_destroyed(site: Site) -> None:
    shell(site, "zfs release keep tank/thin@held; zfs snapshot tank/safe@a; echo kept > /tank/shares/home/file")
    # it would be busy if it was unmounted
    shell(site, "systemd-run --working-directory=/tank/db sleep infinity")
    config = [
        dataset("tank/shares", mountpoint="/shares"),
        dataset("tank/shares/my media", mountpoint=None, quota=None, recordsize=None),
        dataset("tank/db", mountpoint="/tank/db", atime="off", readonly=True, **{"a:b": None, "userquota@root": None}),
        dataset("tank/thick", volsize="32M", refreservation="auto"),
        {"name": "tank/thin", "state": "absent"},
        {"name": "tank/safe", "state": "absent"},
    ]
    converge(site, "node_datasets", *config, allow_remove=["tank/thin", "tank/safe"])
    assert shell(site, "cat /shares/home/file; findmnt -no SOURCE '/shares/my media'") == "kept\ntank/shares/my media\n"
    assert not {"tank/thin", "tank/safe"} & set(shell(site, "zfs list -Ho name").splitlines())


def session_secrets(site: Site) -> list[str]:
    return shell(
        site, "find /sys/devices/platform -path '*/iscsi_session/*' -name password -exec cat {} +"
    ).splitlines()


def test_login_with_mutual_chap(site: Site) -> None:
    assert not site.module(NODE, "packages", name=["tgt"], update=True)["failed"]
    shell(site, f"systemctl disable tgt; {SAN}", FIRST)
    assert_refused(site.module(NODE, "node_iscsi", config=[{**LOGIN, "password": SECOND}]), TARGET, "credentials")
    assert shell(site, RECORDS) == ""
    converge(site, "node_iscsi", LOGIN)
    assert session_secrets(site) == [FIRST, FIRST]
    assert (
        shell(
            site,
            'find /etc /var/lib/iscsi /var/log /usr/local -type f -perm /044 -exec grep -lF "$1" {} + | cat',
            FIRST,
        )
        == ""
    )


def test_secret_changes_unless_the_target_refuses_it_or_the_session_is_in_use(site: Site) -> None:
    second = {**LOGIN, "password": SECOND}
    assert_refused(site.module(NODE, "node_iscsi", config=[second]), TARGET, "credentials")
    assert session_secrets(site) == [FIRST, FIRST]
    shell(site, f"{NEW_SECRET}\nudevadm settle; mkfs.ext4 -q {DISK}; mount {DISK} /mnt; echo kept > /mnt/file", SECOND)
    assert len(converge(site, "node_iscsi", second)["reboot_required"]) == 1
    assert sorted(session_secrets(site)) == [FIRST, SECOND]
    assert_refused(site.module(NODE, "node_iscsi", config=[{"target": TARGET, "state": "absent"}]), TARGET, "/dev/sd")
    shell(site, "umount /mnt")


def test_login_survives_a_discovery_and_a_boot_before_the_target(site: Site) -> None:
    shell(site, DISCOVERY)
    assert "password =" not in shell(site, RECORDS)
    shell(site, "iscsiadm --mode node --logout")
    site.rack.reboot(NODE)

    def has_failed() -> bool:
        return shell(site, f"systemctl show --value --property NRestarts {UNIT}").strip() != "0"

    processes.wait_until(has_failed, 300, "the unit has tried twice")
    assert shell(site, "systemctl is-active multi-user.target remote-fs-pre.target").split() == ["active"] * 2
    shell(site, SAN + DISCOVERY, SECOND)
    processes.wait_until(lambda: session_secrets(site) == [SECOND, SECOND], 300, "both portals are logged in")
    assert shell(site, f"udevadm settle; mount {DISK} /mnt; cat /mnt/file; umount /mnt") == "kept\n"
    assert_unchanged(site, "node_iscsi", *gather(site)["pve_storage_iscsi_logins"])
    assert shell(site, "cat /shares/home/file") == "kept\n"


def test_removed_login_leaves_nothing(site: Site) -> None:
    converge(site, "node_iscsi", {"target": TARGET, "state": "absent"})
    assert (session_secrets(site), shell(site, RECORDS)) == ([], "")
    assert shell(site, "find /etc/iscsi /etc/systemd /usr/local -name 'baremetal-*'") == ""


def test_the_fakes_agree_with_the_programs(site: Site) -> None:
    assert_contracts(site.rack, "datasets", "iscsi")

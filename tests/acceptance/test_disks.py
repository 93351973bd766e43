"""Storage on the disks of a machine whose kernel has device mapper, Btrfs and ZFS."""

from __future__ import annotations

import json
import os
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import ansible
import pytest
from contracts_on_rack import assert_contracts
from hook_example import example
from pve_rehearsal.rack.metal import qemu
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import load_spec
from site_under_test import ROOT, Site

pytestmark = pytest.mark.qemu

SPEC = ROOT / "tests/rack/specs/disks.yml"
NODE = "pve1"
COLLECTION = "ansible_collections/baremetal/proxmox"


def archive() -> bytes:
    """The collection and the stand-in, with what both need of Ansible."""
    parts = [
        *("-C", Path(ansible.__file__).parents[1], "ansible/__init__.py", "ansible/release.py", "ansible/module_utils"),
        "ansible/_vendor",
        *(
            "-C",
            ROOT,
            "--transform",
            f"s,^\\(plugins\\|rehearsal/src/pve_rehearsal/standin\\),{COLLECTION}/&,",
            "plugins/module_utils",
            "rehearsal/src/pve_rehearsal/standin",
        ),
        *("-C", ROOT / "tests/acceptance", "node_storage_here.py"),
    ]
    words = ["tar", "-cz", "--exclude=__pycache__", *map(str, parts)]
    return subprocess.run(words, check=True, capture_output=True).stdout


@pytest.fixture(name="site", scope="module")
def fixture_site() -> Iterator[Site]:
    with Rack.running(load_spec(SPEC, "disks", "trixie")) as rack:
        rack.exec(NODE, ["tar", "-xzC", "/root"], check=True, input=archive())
        yield Site(rack)


def disk(site: Site, index: int) -> str:
    return qemu.by_id(site.rack.spec.nodes[0], index)


def storage(site: Site, *config: dict[str, Any], check: bool = False, **options: Any) -> dict[str, Any]:
    given = json.dumps({"config": config, "check": check, **options})
    return json.loads(site.run(NODE, ["python3", "/root/node_storage_here.py", given]))


def assert_refused(result: dict[str, Any], *about: str) -> None:
    """The module has failed, and names these things: a variable, a disk, what is on it."""
    assert result.get("failed") and all(name in result["msg"] for name in about), result


def test_storage_is_created_once_and_survives_a_boot(site: Site) -> None:
    config = [
        {"name": "thin", "type": "lvmthin", "devices": [disk(site, 0)]},
        {"name": "fast", "type": "btrfs", "raidlevel": "mirror", "devices": [disk(site, 1), disk(site, 2)]},
        {"name": "plain", "type": "ext4", "devices": [disk(site, 3)]},
    ]
    predicted = storage(site, *config, check=True)
    created = storage(site, *config)
    assert created.get("changes") == predicted["changes"], created
    assert [pool["pool"] for pool in created["health"]["thin_pools"]] == ["thin/thin"]
    site.rack.reboot(NODE)
    again = storage(site, *config)
    assert again.get("changes") == [], again
    assert "RAID1" in site.run(NODE, ["btrfs", "filesystem", "df", "/mnt/pve/fast"])


def test_a_used_disk_is_refused_with_its_bytes_unchanged(site: Site) -> None:
    used = disk(site, 4)
    before = site.run(NODE, ["sha256sum", used])
    for kind in ("lvmthin", "btrfs", "xfs", "zfs"):
        assert_refused(storage(site, {"name": "new", "type": kind, "devices": [used]}), used, "ext4")
    assert site.run(NODE, ["sha256sum", used]) == before


def pool(site: Site, name: str, *indexes: int, **more: Any) -> dict[str, Any]:
    return {"name": name, "type": "zfs", "devices": [disk(site, index) for index in indexes], **more}


def converged(site: Site, item: dict[str, Any], **options: Any) -> list[str]:
    """The actions of a run that check mode has predicted, and that leaves nothing to do."""
    predicted = storage(site, item, check=True, **options)
    done = storage(site, item, **options)
    assert done.get("changes") == predicted.get("changes") is not None, (predicted, done)
    assert storage(site, item).get("changes") == []
    return [one.get("action", "create") for one in done["changes"]]


def test_a_pool_of_two_raidz_vdevs_is_created_and_extended(site: Site) -> None:
    both = pool(site, "wide", *range(5, 11), raidlevel="raidz", vdevs=2)
    for steps in ([both], [pool(site, "wide", 5, 6, 7, raidlevel="raidz"), both]):
        assert [action for one in steps for action in converged(site, one, allow_extend=["wide"])] == [
            "create",
            "extend",
        ]
        assert both in storage(site, gather=True)["pve_storage_local"]
        site.run(NODE, ["zpool", "destroy", "wide"])
        wipe = 'for disk; do wipefs -aq "$disk-part1" "$disk"; done; udevadm settle'
        site.run(NODE, ["sh", "-ec", wipe, "sh", *both["devices"]])


def test_a_failed_disk_of_a_mirror_is_replaced(site: Site) -> None:
    first, second, new = (disk(site, index) for index in (5, 6, 7))

    def mirror(other: str, check: bool = False) -> dict[str, Any]:
        config = {"name": "tank", "type": "zfs", "raidlevel": "mirror", "devices": [first, other]}
        return storage(site, config, check=check)

    def online(result: dict[str, Any]) -> dict[str, bool]:
        (tank,) = (one for one in result["health"]["zfs"] if one["pool"] == "tank")
        return {one["disk"]: one["state"] == "ONLINE" for one in tank["disks"]}

    predicted = mirror(second, check=True)
    created = mirror(second)
    assert created.get("changes") == predicted["changes"] != [], created
    assert mirror(second).get("changes") == []
    site.run(NODE, ["sh", "-c", "head -c 64M /dev/urandom | tee /tank/data | sha256sum > /root/sum"])

    # as if it was pulled out
    site.run(NODE, ["sh", "-c", f"echo 1 > /sys/block/$(basename $(realpath {second}))/device/delete"])
    site.run(NODE, ["sh", "-c", "echo 3 > /proc/sys/vm/drop_caches; touch /tank/more; zpool sync tank"])
    predicted = mirror(new, check=True)
    # The pool itself may stay ONLINE with a disk that is FAULTED
    assert online(predicted) == {first: True, second: False}, predicted
    replaced = mirror(new)
    assert replaced.get("changes") == predicted["changes"] != [], replaced
    site.run(NODE, ["zpool", "wait", "-t", "replace,resilver", "tank"])
    assert site.run(NODE, ["zpool", "list", "-H", "-o", "health", "tank"]).strip() == "ONLINE"
    again = mirror(new)
    assert (again.get("changes"), online(again)) == ([], {first: True, new: True}), again
    site.run(NODE, ["sh", "-c", "sha256sum < /tank/data | cmp - /root/sum"])


def test_a_single_disk_becomes_two_mirrors(site: Site) -> None:
    assert converged(site, pool(site, "grow", 8)) == ["create"]
    site.run(NODE, ["sh", "-c", "head -c 16M /dev/urandom | tee /grow/data | sha256sum > /root/grow"])
    larger = pool(site, "grow", 8, 9, 10, 11, raidlevel="raid10")
    assert_refused(storage(site, larger), "pve_storage_allow_extend", "grow")
    used = pool(site, "grow", 8, 4, raidlevel="mirror")
    assert_refused(storage(site, used, allow_extend=["grow"]), disk(site, 4), "ext4")
    assert "mirror-" not in site.run(NODE, ["zpool", "status", "grow"])
    assert converged(site, larger, allow_extend=["grow"]) == ["attach", "extend"]
    site.run(NODE, ["zpool", "wait", "-t", "resilver", "grow"])
    assert site.run(NODE, ["zpool", "status", "grow"]).count("mirror-") == 2


def test_a_pool_is_imported(site: Site) -> None:
    item = pool(site, "grow", 8, 9, 10, 11, raidlevel="raid10")
    site.run(NODE, ["zpool", "export", "grow"])
    assert_refused(storage(site, item), "pve_storage_allow_import", "grow")
    assert "grow" not in site.run(NODE, ["zpool", "list", "-H", "-o", "name"]).split()
    assert converged(site, item, allow_import=["grow"]) == ["import"]

    # as after a new installation: another host ID, and -F leaves the pool marked as active
    site.run(NODE, ["sh", "-ec", "zpool export -F grow; zgenhostid -f 0badcafe"])
    assert_refused(storage(site, item, check=True, allow_import=["grow"]), "pve_storage_force_import", "grow")
    assert converged(site, item, force_import=["grow"]) == ["import"]
    site.run(NODE, ["sh", "-c", "sha256sum < /grow/data | cmp - /root/grow"])


def test_gathered_storage_changes_nothing(site: Site) -> None:
    found = storage(site, gather=True)
    items = {one["name"]: one for one in found["pve_storage_local"]}
    assert items.keys() >= {"thin", "fast", "plain", "grow"}, found
    assert (items["fast"]["raidlevel"], items["grow"]["raidlevel"]) == ("mirror", "raid10")
    assert storage(site, *items.values()).get("changes") == []


def test_a_reinstalled_node_takes_its_disks_back(site: Site) -> None:
    config = [
        {"name": "thin", "type": "lvmthin", "devices": [disk(site, 0)]},
        {"name": "fast", "type": "btrfs", "raidlevel": "mirror", "devices": [disk(site, 1), disk(site, 2)]},
        {"name": "plain", "type": "ext4", "devices": [disk(site, 3)]},
        pool(site, "grow", 8, 9, 10, 11, raidlevel="raid10"),
    ]
    files = ["/dev/thin/volume", "/mnt/pve/fast/images/file", "/mnt/pve/plain/images/file", "/grow/file"]
    write = "lvcreate -qV 8M -n volume thin/thin; mkdir -p /mnt/pve/fast/images /mnt/pve/plain/images"
    site.run(
        NODE, ["sh", "-ec", f'{write}; for file; do echo survivor > "$file"; done; sync; zpool sync', "sh", *files]
    )
    site.rack.reinstall(NODE)
    site.rack.trust()
    site.rack.exec(NODE, ["tar", "-xzC", "/root"], check=True, input=archive())
    # as if LVM was installed after the boot
    site.run(NODE, ["vgchange", "--activate", "n", "thin"])

    assert_refused(storage(site, *config), "grow", "plain")
    assert_refused(storage(site, *config, take_back_from="pve2"), "thin", "grow", "last used by pve1")
    assert_refused(storage(site, {**config[2], "name": "other"}, take_back_from=NODE), "/mnt/pve/plain")
    predicted = storage(site, *config, check=True, take_back_from=NODE)
    done = storage(site, *config, take_back_from=NODE)
    assert done.get("changes") == predicted["changes"], done
    # Without the cluster's configuration, the storages are added too
    actions = [one["action"] for one in done["changes"] if one["action"] != "add"]
    assert actions == ["activate", "mount", "mount", "import"]
    assert storage(site, *config, take_back_from=NODE).get("changes") == []
    site.rack.reboot(NODE)
    assert storage(site, *config[:3]).get("changes") == []
    site.run(NODE, ["sh", "-c", "lvchange --activate y thin/volume; zpool list grow || zpool import grow"])
    assert site.run(NODE, ["head", "-qn1", *files]).split() == ["survivor"] * 4


def test_the_fakes_of_lvm_and_zfs_agree_with_the_programs(site: Site) -> None:
    """It comes after the tests of disks, because it needs the last two disks."""
    wipe = 'zpool destroy grow; for disk; do wipefs -aq "$disk-part1"; wipefs -aq "$disk"; done; udevadm settle'
    site.run(NODE, ["sh", "-c", wipe, "sh", disk(site, 10), disk(site, 11)])
    assert_contracts(site.rack, "disk_listing", "lvm", "zfs")


def test_the_hook_of_the_manual_mounts_a_real_export(site: Site, tmp_path: Path) -> None:
    """The other tests of this hook are in test_hook_example.py, whose containers have no NFS."""
    serve = """
    apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends nfs-kernel-server
    mkdir -p /export/media && echo film > /export/media/file && exportfs -o ro 127.0.0.0/8:/export/media
    """
    site.run(NODE, ["sh", "-ec", serve])
    (tmp_path / "hook.yml").write_text(example("127.0.0.40"))
    play = {"hosts": NODE, "gather_facts": False, "tasks": [{"ansible.builtin.include_tasks": "hook.yml"}]}
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    site.converge(playbook=os.path.relpath(tmp_path / "play.yml", ROOT / "playbooks"))
    assert site.run(NODE, ["findmnt", "-no", "FSTYPE", "/mnt/media"]).startswith("nfs")
    assert site.run(NODE, ["cat", "/mnt/media/file"]) == "film\n"

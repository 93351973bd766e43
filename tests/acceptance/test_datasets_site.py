"""Datasets and a CHAP login on their way through the plan, the approval, the history and gather.yml, on real ZFS."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from pve_rehearsal.rack.metal import qemu
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import load_spec
from site_under_test import HISTORY, PATIENCE, ROOT, Site
from test_datasets import DISCOVERY, FIRST, LOGIN, MUTUAL, SAN, TARGET, UNIT, dataset, session_secrets, shell
from test_disks import NODE, SPEC

pytestmark = pytest.mark.qemu

BASE = {
    "pve_host_repository_url": "{{ rack_repository_url }}/debian/pve",
    "pve_host_keyring_url": "{{ rack_repository_url }}/proxmox-archive-keyring.gpg",
    "pve_host_keyring_checksum": "sha256:{{ rack_keyring_sha256 }}",
    "pve_host_reboot": "never",
    "pve_host_packages": ["tgt"],
    **PATIENCE,
}
STORAGES = [
    {"storage": "guests", "type": "zfspool", "pool": "fast/guests"},
    {"storage": "san", "type": "iscsi", "portal": "127.0.0.1", "target": TARGET, "content": ["none"]},
]


@pytest.fixture(name="site", scope="module")
def fixture_site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    inventory = tmp_path_factory.mktemp("inventory")
    (inventory / "hosts.sh").symlink_to(ROOT / "inventories/rack/hosts.sh")
    (inventory / "group_vars").mkdir()
    with Rack.running(load_spec(SPEC, "datasets-site", "trixie")) as rack:
        site = Site(rack, inventory=inventory)
        declare(site)
        site.converge("--tags", "host")
        shell(site, SAN, FIRST)
        shell(site, 'zpool create tank "$1"; zfs create -o recordsize=16K tank/db', qemu.by_id(rack.spec.nodes[0], 0))
        yield site


def declare(site: Site, **variables: Any) -> None:
    (Path(site.inventory) / "group_vars/pve.yml").write_text(yaml.safe_dump(BASE | variables))


def plan(site: Site, file: Path, *arguments: str) -> list[dict[str, Any]]:
    site.converge("--tags", "storage", "-e", f"pve_plan_file={file}", *arguments, playbook="plan.yml")
    return json.loads(file.read_text())


def apply(site: Site, file: Path) -> list[str]:
    """Return the lines of a plan that a run has carried out."""
    lines = plan(site, file)
    assert {line["kind"] for line in lines} == {"change"}, lines
    run = site.converge("-vvv", "--diff", "--tags", "storage", "-e", f"pve_plan_approved={file}")
    records = run.output + file.read_text() + shell(site, f"cat {HISTORY}/*; journalctl")
    assert FIRST not in records and MUTUAL not in records
    return [line["change"] for line in lines]


def test_storage_without_its_dataset_fails_in_the_plan(site: Site, tmp_path: Path) -> None:
    storages = [{"storage": name, "type": "zfspool", "pool": f"tank/{name}"} for name in ("db", "typo")]
    declare(site, pve_storage_definitions=storages)
    problems = [line["new"] for line in plan(site, tmp_path / "plan.json") if line["kind"] != "change"]
    assert problems == [{"absent": "dataset tank/typo"}]


def test_approved_run_creates_what_its_storages_need(site: Site, tmp_path: Path) -> None:
    declare(
        site,
        pve_storage_local=[{"name": "fast", "type": "zfs", "devices": [qemu.by_id(site.rack.spec.nodes[0], 1)]}],
        pve_storage_datasets=[
            dataset("fast/guests", compression="zstd"),
            dataset("tank/db", quota="1.5G", atime=False),
        ],
        pve_storage_iscsi_logins=[LOGIN],
        pve_storage_definitions=STORAGES,
    )
    ours = [f"create iSCSI login {TARGET}", "create dataset fast/guests", "update dataset tank/db: atime, quota"]
    assert [line for line in apply(site, tmp_path / "plan.json") if line in ours] == ours
    history = shell(site, f"cat {HISTORY}/*")
    assert all(name in history for name in (f"iSCSI login {TARGET}", "dataset fast/guests", "dataset tank/db"))
    assert session_secrets(site) == [FIRST, FIRST]


def test_gathered_inventory_has_an_empty_plan(site: Site, tmp_path: Path) -> None:
    shell(site, "zfs create fast/guests/subvol-100-disk-0")
    site.converge("-e", f"pve_gather_directory={tmp_path}/found", playbook="gather.yml")
    gathered = yaml.safe_load((tmp_path / f"found/host_vars/{NODE}.yml").read_text())
    assert dataset("tank/db", atime="off", quota="1536M", recordsize="16K") in gathered["pve_storage_datasets"]
    assert [login["target"] for login in gathered["pve_storage_iscsi_logins"]] == [TARGET]
    assert plan(Site(site.rack, inventory=tmp_path / "found"), tmp_path / "plan.json") == []
    shell(site, "zfs destroy fast/guests/subvol-100-disk-0")


def test_one_run_removes_them_with_their_storages(site: Site, tmp_path: Path) -> None:
    declare(
        site,
        pve_storage_datasets=[{"name": "fast/guests", "state": "absent"}],
        pve_storage_datasets_remove=["fast/guests"],
        pve_storage_iscsi_logins=[{"target": TARGET, "state": "absent"}],
        pve_storage_definitions=[{"storage": one["storage"], "state": "absent"} for one in STORAGES],
    )
    assert "destroy dataset fast/guests" in apply(site, tmp_path / "plan.json")
    assert (shell(site, "zfs list -Ho name").split(), session_secrets(site)) == (["fast", "tank", "tank/db"], [])


def test_whole_plan_has_the_drift_and_the_bind_mount_without_a_dataset(site: Site, tmp_path: Path) -> None:
    shell(site, "zfs set quota=2G tank/db")
    mounts = {f"mp{slot}": f"/tank/{name},mp=/{name}" for slot, name in enumerate(("db", "media", "typo"))}
    container = {
        "vmid": 140,
        "node": NODE,
        "ostemplate": "local:vztmpl/a.tar",
        "rootfs": {"storage": "local"},
        "mounts": mounts,
    }
    datasets = [dataset("tank/db", quota="1.5G"), dataset("tank/media")]
    declare(site, pve_storage_datasets=datasets, pve_guest_containers=[container])
    site.converge("--skip-tags", "preflight", "-e", f"pve_plan_file={tmp_path}/plan.json", playbook="plan.yml")
    lines = [line for line in json.loads((tmp_path / "plan.json").read_text()) if line["id"] == "storage.datasets"]
    assert [(line["kind"], line["old"], line["new"]) for line in lines] == [
        ("change", {"quota": "2G"}, {"quota": "1536M"}),
        ("change", {}, {}),
        ("problem", {}, {"absent": "dataset tank/typo"}),
    ]


def test_boot_logs_in_before_the_storages(site: Site) -> None:
    """The target runs on the machine itself, so a unit has to set it up before the login."""
    assert not site.module(NODE, "node_iscsi", config=[LOGIN])["failed"]
    target = f"[Unit]\nAfter=tgt.service\nBefore={UNIT}\n[Service]\nType=oneshot\nExecStart=sh /root/san '{FIRST}'\n"
    target = target.replace("$", "$$") + "[Install]\nWantedBy=multi-user.target\n"
    shell(site, 'echo "$1" > /root/san; echo "$2" > /etc/systemd/system/san.service', SAN, target)
    shell(site, f"systemctl enable tgt san; {DISCOVERY}; iscsiadm --mode node --logout")
    site.rack.reboot(NODE)
    shell(site, "systemctl start multi-user.target")
    assert session_secrets(site) == [FIRST, FIRST]
    show = "systemctl show --value --property"
    times = shell(
        site, f"{show} ExecMainExitTimestampMonotonic {UNIT}; {show} ActiveEnterTimestampMonotonic pve-storage.target"
    )
    logged_in, storages_ready = map(int, times.split())
    assert 0 < logged_in < storages_ready
    assert "ordering cycle" not in shell(site, "journalctl --boot")

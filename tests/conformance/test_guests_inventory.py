"""The inventory plugin through ansible-inventory and HTTPS, as AWX runs it: credentials are environment variables."""

from __future__ import annotations

import json
import os
import subprocess
import uuid
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import playing
import pytest
import rig

GUESTS = {
    "nodes/pve1/qemu-server/110.conf": "name: web\nagent: 1\nnet0: virtio=BC:24:11:00:00:10\nipconfig0: ip=192.0.2.10/24\n",
    "nodes/pve2/lxc/120.conf": "hostname: dns\nnet0: name=eth0,hwaddr=BC:24:11:00:00:20,ip=192.0.2.53/24\ntags: dns\n",
}


@pytest.fixture(scope="module")
def nodes(tmp_path_factory: pytest.TempPathFactory) -> Iterator[rig.Rig]:
    secret, addresses = str(uuid.uuid4()), {"pve1": "127.0.0.25", "pve2": "127.0.0.26"}
    made = rig.Rig(tmp_path_factory.mktemp("nodes"), addresses, f"root@pam!cap={secret}")
    members = {name: {"id": n, "online": 1, "ip": addresses[name]} for n, name in enumerate(addresses, 1)}
    cluster = {"name": "rack", "version": 2, "nodes": 2, "quorate": 1}
    ids = {"110": {"node": "pve1", "type": "qemu", "version": 1}, "120": {"node": "pve2", "type": "lxc", "version": 1}}
    files = {
        **GUESTS,
        ".members": json.dumps({"nodename": "pve1", "version": 2, "cluster": cluster, "nodelist": members}),
        ".vmlist": json.dumps({"version": 1, "ids": ids}),
        "user.cfg": "user:root@pam:1:0::::::\ntoken:root@pam!cap:0:0::\n",
        "priv/token.cfg": f"root@pam!cap {secret}\n",
    }
    for name, text in files.items():
        (made.pve / name).parent.mkdir(parents=True, exist_ok=True)
        (made.pve / name).write_text(text)
    for vmid, known in ids.items():
        running = made.root(str(known["node"])) / "run/pve-standin-guests"
        running.mkdir(parents=True)
        (running / vmid).touch()
    made.start()
    try:
        yield made
    finally:
        made.stop()


def inventory(directory: Path, connection: dict[str, Any], *words: str) -> subprocess.CompletedProcess[str]:
    variables = {f"PROXMOX_{name.upper()}": str(value) for name, value in connection.items()}
    return subprocess.run(
        ["ansible-inventory", "-i", "lab.guests.yml", *words],
        cwd=directory,
        env={
            **os.environ,
            **variables,
            "ANSIBLE_CONFIG": str(playing.ROOT / "ansible.cfg"),
            "ANSIBLE_LOCAL_TEMP": str(directory / "local"),
            "ANSIBLE_NOCOLOR": "1",
            "COLUMNS": "1000",
        },
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )


def test_the_guests_of_a_cluster(nodes: rig.Rig, tmp_path: Path) -> None:
    (tmp_path / "lab.guests.yml").write_text("plugin: baremetal.proxmox.guests\naddresses: agent\nstrict: true\n")
    done = inventory(tmp_path, playing.by_token(nodes), "--list")
    assert done.returncode == 0, done.stderr
    # Ansible marks all texts that are no templates
    found = json.loads(done.stdout, object_hook=lambda value: value.get("__ansible_unsafe", value))
    hosts = found["_meta"]["hostvars"]
    assert {name: host["ansible_host"] for name, host in hosts.items()} == {"web": "192.0.2.10", "dns": "192.0.2.53"}
    assert {name: value for name, value in hosts["dns"].items() if name.startswith("proxmox_")} == {
        "proxmox_addresses": ["192.0.2.53"],
        "proxmox_name": "dns",
        "proxmox_node": "pve2",
        "proxmox_pool": None,
        "proxmox_status": "running",
        "proxmox_tags": ["dns"],
        "proxmox_type": "lxc",
        "proxmox_vmid": 120,
    }
    assert {name for name in found if "_" in name[1:]} == {"node_pve1", "node_pve2", "tag_dns", "type_lxc", "type_qemu"}


def test_a_wrong_secret_is_not_shown(nodes: rig.Rig, tmp_path: Path) -> None:
    (tmp_path / "lab.guests.yml").write_text("plugin: baremetal.proxmox.guests\n")
    secret = str(uuid.uuid4())
    done = inventory(tmp_path, {**playing.by_token(nodes), "api_token_secret": secret}, "--list", "-vvvv")
    output = done.stdout + done.stderr
    assert done.returncode != 0
    assert "GET /cluster/resources: " in output
    assert "(HTTP 401)" in output
    assert "Traceback" not in output
    assert secret not in output

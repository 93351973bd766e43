"""playbooks/guest_template.yml converts only the templates whose packages this run has installed."""

import json
import sys

import playing
import test_guest_role
import yaml

cluster, server = test_guest_role.cluster, test_guest_role.server

# What guest_system.yml leaves behind. It never reaches a guest outside of --limit, and adds none that is stopped.
RESULTS = {900: {"__guest_system": {"failed": False, "files": []}}, 901: {"__guest_system": {"failed": True}}, 902: {}}
STOPPED, CONVERTED = 903, 904


def test_conversion_requires_the_installation(cluster, tmp_path):
    directory = cluster.pve / "nodes/pve1/qemu-server"
    directory.mkdir(parents=True, exist_ok=True)
    guests = []
    for vmid in (*RESULTS, STOPPED, CONVERTED):
        (directory / f"{vmid}.conf").write_text(f"name: t{vmid}\n" + ("template: 1\n" if vmid == CONVERTED else ""))
        guests.append({"name": f"t{vmid}", "kind": "vm", "vmid": vmid, "template": True, "packages": ["vim"]})
        guests.append({"name": f"c{vmid}", "kind": "vm", "vmid": vmid - 800, "clone": vmid, "running": False})
    node = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable, "pve_guests": guests}
    node["pve_guest_defaults"] = {"storage": "local"}
    systems = {f"t{vmid}-{vmid}": result for vmid, result in RESULTS.items()}
    (tmp_path / "hosts.json").write_text(
        json.dumps({"pve": {"hosts": {"pve1": node}}, "guest_system": {"hosts": systems}})
    )
    play, _record = yaml.safe_load((playing.ROOT / "playbooks/guest_template.yml").read_text())
    play |= {"become": False}
    playing.write(tmp_path / "play.yml", playing.by_token(cluster), **play)

    done = playing.run(tmp_path, "-i", "hosts.json", "play.yml")

    assert done.returncode == 0, done.stdout + done.stderr
    found = {int(file.stem): "template: 1" in file.read_text() for file in directory.glob("*.conf")}
    assert found == {900: True, 901: False, 902: False, STOPPED: False, CONVERTED: True, 100: False, 104: False}
    assert "pve_guests[t901]: not converted" in done.stderr

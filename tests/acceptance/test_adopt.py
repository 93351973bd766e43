"""docs/adopt.md, word by word, on a cluster that a shell script has built."""

import json
import os
import shlex
import subprocess
import sys

import yaml
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import load_spec
from site_under_test import ROOT, Site, difference

sys.path.insert(0, str(ROOT / "tests/unit"))

import documentation

PAGE = ROOT / "docs/adopt.md"
BY_HAND = r"""
printf 'name: nas\nbios: ovmf\nargs: -cpu host,kvm=off\nscsi1: /dev/sdz,size=976762584K\nboot: c\nbootdisk: scsi1\n' \
  > /etc/pve/qemu-server/300.conf
mkdir -p /srv/guests/images/301
truncate -s 1G /srv/guests/images/301/vm-301-disk-0.raw
printf 'arch: amd64\nhostname: vpn\nostype: debian\nrootfs: guests:301/vm-301-disk-0.raw,size=1G\nlxc.cap.drop:\n' \
  > /etc/pve/lxc/301.conf
pveceph pool create plain --add_storages 1
mkdir -p /etc/pve/firewall
printf '[OPTIONS]\nenable: 1\n' > /etc/pve/firewall/cluster.fw
printf '[OPTIONS]\nenable: 1\n\n[RULES]\nIN SSH(ACCEPT) -log nolog\n' > /etc/pve/firewall/300.fw
"""
WATCHED = ("/etc/pve", "/etc/network", "/etc/apt", "/etc/sysctl.d", "/etc/chrony", "/etc/proxmox-backup")
# What a run with a change writes about itself
RECORDS = tuple(f"/etc/pve/priv/baremetal-proxmox-{name}" for name in ("declared", "history", "members", "turn"))


def test_page(tmp_path):
    with Rack.running(load_spec(ROOT / "tests/rack/specs/demo.yml", "adopt", "trixie", 3)) as rack:
        site, environment = Site(rack), {**os.environ, "RACK_NAME": rack.name, "ANSIBLE_NOCOLOR": "1"}

        def run(*command):
            done = subprocess.run(
                command, cwd=tmp_path, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True
            )
            print(shlex.join(map(str, command)), done.stdout, done.stderr, sep="\n")
            assert done.returncode == 0
            return done.stdout

        run(ROOT / "tests/baseline.sh")
        site.run("pve1", ["sh", "-ec", BY_HAND])
        hosts, _gather, _check, group, _change, _patch = documentation.blocks(PAGE)
        inventory = yaml.safe_load(hosts.replace("192.0.2.", "10.99.0."))
        connection = json.loads(run(ROOT / "inventories/rack/hosts.sh"))["all"]["vars"]
        inventory["all"]["vars"] |= {name: one for name, one in connection.items() if name.startswith("ansible_")}
        # containers have none
        inventory["all"]["vars"]["pve_ha_watchdog_check"] = False
        # the autoscaler warns about the pool that has Proxmox's defaults
        inventory["all"]["vars"]["pve_ceph_health_accept"] = ["POOL_TOO_MANY_PGS", "POOL_TOO_FEW_PGS"]
        (tmp_path / "hosts.yml").write_text(yaml.safe_dump(inventory))
        gather, validate, plan, *change, patch = map(shlex.split, documentation.commands(PAGE, "ansible-playbook"))

        def work():
            """The lines of the plan, without the notes, which give a run nothing to do."""
            run(*plan, "-e", f"pve_plan_file={tmp_path}/work.json")
            return [line for line in json.loads((tmp_path / "work.json").read_text()) if line["action"] != "note"]

        before = {node: site.snapshot(node, *WATCHED) for node in site.nodes}
        run(*gather)
        run(*validate)
        assert work() == []

        file = tmp_path / "inventory/group_vars/pve/access.yml"
        access = yaml.safe_load(file.read_text())
        access["pve_access_groups"] += yaml.safe_load(group)["pve_access_groups"]
        file.write_text(yaml.safe_dump(access))
        for command in change:
            run(*command)
        for node in site.nodes:
            changed = difference(before[node], site.snapshot(node, *WATCHED))
            settings = [path for path in changed if not path.startswith(RECORDS)]
            assert settings == ([] if node == "pbs1" else ["/etc/pve/user.cfg"]), node
        assert "group:auditors:" in site.run("pve1", ["cat", "/etc/pve/user.cfg"])
        assert work() == []
        run(*patch)

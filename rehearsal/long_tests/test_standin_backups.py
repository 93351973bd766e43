"""The stand-in's backups hold real data on a rack, and are all that a new machine needs."""

from __future__ import annotations

import json
from concurrent.futures import ThreadPoolExecutor

import pytest
from ceph_under_test import Ceph, wait_for
from pve_rehearsal.rack import provision
from pve_rehearsal.rack.rack import Rack
from pve_rehearsal.rack.spec import parse_spec
from site_under_test import Site

SPEC = {
    "release": "trixie",
    "networks": {"management": {"cidr": "10.99.0.0/24"}},
    "nodes": [{"name": "pve1", "disks": [{"size": "10G"}]}, {"name": "pbs1", "group": "pbs"}],
}
INSTALL = """set -e
sed -i "s/^127.0.1.1/{address}/" /etc/hosts
wget -qO /etc/apt/trusted.gpg.d/rack.gpg {proxy}/proxmox/proxmox-archive-keyring.gpg
echo "deb {proxy}/proxmox/debian/{product} trixie {product}-no-subscription" > /etc/apt/sources.list
apt-get -q update
DEBIAN_FRONTEND=noninteractive apt-get -qy install --no-install-recommends {packages}
rm -f /etc/apt/sources.list.d/*-enterprise.sources
"""
CEPH = """set -e
pveceph init --network 10.99.0.0/24
pveceph mon create
pveceph osd create /dev/sdb
ceph config set global mon_allow_pool_size_one true
ceph osd pool create vms 8
ceph osd pool set vms size 1 --yes-i-really-mean-it
rbd pool init vms
pvesm add rbd vms --pool vms --content images,rootdir
"""
CONTAINER = (
    "pct create 100 local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst --hostname db --rootfs local:1 "
    '--net0 name=eth0,bridge=vmbr9,ip=10.50.0.2/24 --ssh-public-keys "$(cat /root/key.pub)" --start 1'
)
CHANGES = (
    "head -c 5M /dev/urandom > /srv/data; chown 33:44 /srv/data; chmod 4750 /srv/data; "
    "rm /etc/issue.net; rm -r /etc/cron.daily; mkdir /etc/cron.daily"
)
STATE = "sha256sum /srv/data; stat -c %u:%g:%a /srv/data; ls /etc /etc/cron.daily; hostname"
SSH = "ssh -i /root/key -oStrictHostKeyChecking=no -oLogLevel=ERROR -oConnectTimeout=3 10.50.0.2"
DISK = (
    "(head -c 510 /dev/urandom; printf '\\125\\252'; head -c 5M /dev/urandom) > /root/disk; truncate -s 1G /root/disk"
)


class Backups(Ceph):
    def install(self, node: str) -> None:
        spec = self.site.rack.spec
        product, packages = ("pbs", "proxmox-backup-server") if node == "pbs1" else ("pve", "proxmox-ve")
        address, proxy = spec.node(node).address, provision.proxy_url(spec)
        self.run(node, INSTALL.format(address=address, proxy=proxy, product=product, packages=packages))

    def connect(self, key: str) -> None:
        fingerprint = self.run("pbs1", "openssl x509 -in /etc/proxmox-backup/proxy.pem -noout -fingerprint -sha256")
        self.run(
            "pve1",
            "pvesm set local --content images,rootdir,vztmpl,backup && "
            f"pvesh create /storage --type pbs --storage pbs --server {self.site.rack.spec.node('pbs1').address} "
            f"--datastore store1 --username backup@pbs --password correct-horse --encryption-key '{key}' "
            f"--fingerprint {fingerprint.strip().partition('=')[2]} && "
            "ip link add vmbr9 up type bridge && ip address add 10.50.0.1/24 dev vmbr9",
        )

    def latest(self, vmid: int) -> str:
        listing = f"pvesh get /nodes/pve1/storage/pbs/content --vmid {vmid} --output-format json"
        return json.loads(self.run("pve1", listing))[-1]["volid"]

    def over_ssh(self, line: str) -> str:
        wait_for(lambda: self.command("pve1", [*SSH.split(), "true"])[1] == 0, "SSH of the container", 90)
        return self.run("pve1", f"{SSH} '{line}'")


@pytest.fixture(scope="module", name="made")
def fixture_made():
    with Rack.running(parse_spec(SPEC, "the test", "backup-standin")) as rack:
        made = Backups(Site(rack))
        with ThreadPoolExecutor() as pool:
            list(pool.map(made.install, made.nodes))
        made.run(
            "pbs1",
            "proxmox-backup-manager datastore create store1 /srv/store1 && "
            "proxmox-backup-manager user create backup@pbs --password correct-horse && "
            "proxmox-backup-manager acl update /datastore/store1 DatastoreBackup --auth-id backup@pbs",
        )
        made.connect("autogen")
        made.run("pve1", f"ssh-keygen -q -t ed25519 -N '' -f /root/key && {CONTAINER} && {DISK}")
        made.over_ssh(CHANGES)
        yield made


def test_copy_without_network_runs_beside_its_original(made: Backups):
    made.run("pve1", "vzdump 100 --storage pbs")
    made.run("pve1", f"pct restore 200 {made.latest(100)} && pct set 200 --delete net0 && pct start 200")
    assert made.run("pve1", f"pct exec 200 -- sh -c '{STATE}'") == made.over_ssh(STATE)


def test_container_without_init_does_not_start(made: Backups):
    made.run("pve1", "pct exec 200 -- rm /sbin/init && pct stop 200; pct start 200; true")
    assert made.run("pve1", "pct status 200") == "status: stopped\n"
    made.run("pve1", "pct destroy 200 && test ! -e /var/lib/lxc/200")


def test_client_is_installed(made: Backups):
    assert made.run("pve1", "proxmox-backup-client version") == "client version: 4.2.3\n"


def test_disk_on_rbd(made: Backups):
    made.run("pve1", "pveceph install --repository no-subscription --version squid", stdin="y\n")
    made.run("pve1", CEPH)
    made.run("pve1", "qm create 101 --scsi0 vms:1 --agent 1 && rbd import --no-progress /root/disk vms/vm-101-disk-0")
    made.run("pve1", "vzdump 101 --storage pbs")
    made.run("pve1", f"qmrestore {made.latest(101)} 201 --start 1 && pvesh create /nodes/pve1/qemu/201/agent/ping")
    made.run("pve1", "rbd export --no-progress vms/vm-201-disk-0 - | cmp - /root/disk")
    made.run("pve1", f"pct restore 202 {made.latest(100)} --storage vms && pct destroy 202")
    made.run("pve1", "qm stop 201 && qm destroy 201 && qm create 203 --scsi0 vms:1 && vzdump 203 --storage pbs")
    assert made.run("pve1", "qm template 203 && qm destroy 203 && rbd ls vms") == "vm-101-disk-0\n"


def test_new_machine_gets_everything_back(made: Backups):
    state, disk = made.over_ssh(STATE), made.run("pve1", "head -c 8M /root/disk | sha256sum")
    key, login = (made.run("pve1", f"cat {file}") for file in ("/etc/pve/priv/storage/pbs.enc", "/root/key"))
    made.site.rack.replace("pve1")
    assert made.run("pve1", "ls /var/lib/lxc") == ""
    made.install("pve1")
    made.connect(key.strip())
    made.run("pve1", "umask 077; cat > /root/key", stdin=login)
    made.run("pve1", f"pct restore 300 {made.latest(100)} --start 1")
    assert made.over_ssh(STATE) == state
    made.run("pve1", f"qmrestore {made.latest(101)} 301 --storage local")
    assert made.run("pve1", "head -c 8M /var/lib/vz/images/301/vm-301-disk-0.raw | sha256sum") == disk

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A planted fault for each row of the table of health: its ID, words of its sentence, and what causes it."""

import json
import os

from ansible_collections.baremetal.proxmox.plugins.module_utils.ceph.connection import CephError
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import Timeout
from ansible_collections.baremetal.proxmox.plugins.module_utils.lease import losses, shutdown_record
from ansible_collections.baremetal.proxmox.plugins.module_utils.restore import journal

from . import server_job_answers
from .health_rack import DAY, bond, refused

HA = "/cluster/ha/status/current"
BOND = "/proc/net/bonding/bond0"
FAILED = {"verification": {"state": "failed"}}
REALM = {"realm": "corp", "type": "ldap", "server1": "ldap.example.org"}
OPEN, CLOSED = ({"type": "in", "action": action, "macro": "HTTP"} for action in ("ACCEPT", "DROP"))
LEFTOVER = {"kind": "acl", "id": "/vms/100 eva@pve PVEAdmin", "former": True, "shared": False}
FAILING = {"smart_status": {"passed": False}}
GUEST = {"type": "service", "sid": "ct:100", "node": "pve1", "state": "started"}
DISARMED = {HA: [{"type": "fencing", "armed-state": "disarmed"}]}
NO_MONITOR = {"quorum_status": CephError("quorum_status", 110, "no answer")}


def sets(path, value):
    """Return a function that sets an attribute of a rack, or adds to it if it is a dict."""

    def plant(rack):
        owner, _dot, name = path.rpartition(".")
        target = getattr(rack, owner) if owner else rack
        setattr(target, name, {**getattr(target, name), **value} if isinstance(value, dict) else value)

    return plant


def both(*plants):
    def plant(rack):
        for one in plants:
            one(rack)

    return plant


# Whichever of these comes first shows whether the API answers
DEAD_API = {"/version": refused("/version"), "certificates/info": refused("/certificates/info")}


def failing_job(**state):
    job = {"id": "100-0", "fail_count": 1, **state}
    return both(sets("files", {"/etc/pve/replication.cfg": "local: 100-0\n"}), sets("pve1.api", {"replication": [job]}))


def expires(box, name, days):
    return sets(f"{box}.api", {"certificates/info": [{"filename": name, "notafter": 1.8e9 + (days + 0.5) * DAY}]})


def stopped_watch(rack):
    rack.titles(1)
    rack.now += 600
    rack.watching.remove("pve2")


def guest(config="", **more):
    return lambda rack: rack.add_guest(200, config, **more)


def failing_moves(rack):
    rack.add_guest(200, hastate="relocate")
    for age in (30, 20, 10):
        rack.add_task("vzmigrate", 200, "migration aborted", age=age)
    rack.add_task("vzmigrate", 200, None, age=0)


def stray(rack, owner="pve1"):
    """Container 200 runs on pve2."""
    rack.pve2.files["/proc/net/unix"] = "0000: 00000002 00000000 00010000 0001 01 31337 @/var/lib/lxc/200/command\n"
    rack.pve2.path("/etc/pve/nodes/pve1").mkdir(parents=True, exist_ok=True)
    if owner:
        rack.add_guest(200, node=owner)


def replicated(rack, config="rootfs: tank:subvol-200-disk-0", *, is_there=True, **state):
    """Container 200 on pve2 has a job to pve3, as PVE/API2/Replication.pm lists it."""
    rack.add_guest(200, config)
    job = {"id": "200-0", "guest": 200, "type": "local", "source": "pve2", "target": "pve3"}
    times = {"last_try": int(rack.now) - 60, "last_sync": int(rack.now) - 60, "next_sync": int(rack.now) + DAY}
    rack.files["/etc/pve/replication.cfg"] = "local: 200-0\n\ttarget pve3\n"
    rack.api["/cluster/replication"] = [job]
    rack.pve2.api["replication"] = [{**job, "vmtype": "lxc", "fail_count": 0, **times, **state}]
    volumes = [{"volid": "tank:subvol-200-disk-0"}]
    rack.api["/nodes/pve2/storage/tank/content"] = volumes
    rack.api["/nodes/pve3/storage/tank/content"] = volumes if is_there else []


def new_host_key(rack):
    rack.files["/etc/pve/nodes/pve2/ssh_known_hosts"] = "pve2 ssh-rsa AAAAold"
    rack.pve2.put("etc/ssh/ssh_host_rsa_key.pub", "")
    rack.pve2.files["/etc/ssh/ssh_host_rsa_key.pub"] = "ssh-rsa AAAAnew root@pve2\n"


def old_token_coefficient(rack):
    nodes = "".join(f"node {{\nname: pve{number}\nnodeid: {number}\n}}\n" for number in range(1, 31))
    for node in (rack.pve1, rack.pve2, rack.pve3):
        node.files["/etc/corosync/corosync.conf"] = f"nodelist {{\n{nodes}}}\ntotem {{\ncluster_name: rack\n}}\n"


def overridden_setting(rack):
    text = "[global]\nfsid = 1\nmon_host = 192.0.2.1\n[osd]\nosd_memory_target = 3G\n"
    sets("files", {"/etc/pve/ceph.conf": text})(rack)
    stored = {"section": "osd", "name": "osd_memory_target", "value": "2147483648"}
    sets("ceph", {"config dump": [stored], "config help": {"type": "size"}})(rack)


def stale_key(rack, kind="rbd", settings="", user="client.admin"):
    path = f"/etc/pve/priv/ceph/vm.{'keyring' if kind == 'rbd' else 'secret'}"
    rack.files["/etc/pve/storage.cfg"] = f"{kind}: vm\n{settings}"
    rack.files[path] = f"[{user}]\n\tkey = AQOld==\n" if kind == "rbd" else "AQOld==\n"
    rack.ceph["auth get"] = [{"entity": user, "key": "AQNew=="}]


def replaced_boot_disk(rack, name="pve2", present=("AAAA-1111",), classes=()):
    box = rack.boxes[name]
    box.files["/proc/mounts"] = "rpool/ROOT/pve-1 / zfs rw 0 0\n"
    box.files["/etc/kernel/proxmox-boot-uuids"] = "AAAA-1111\nBBBB-2222\n"
    rack.files.update({f"/dev/disk/by-uuid/{uuid}": "" for uuid in present})
    mirror = {
        "name": "mirror-0",
        "children": [{"name": f"/dev/{disk}", "state": "ONLINE"} for disk in ("sda3", "sdb1")],
    }
    box.api["disks/zfs/rpool"] = {"name": "rpool", "children": [{"name": "rpool", "children": [mirror]}, *classes]}


def in_migration_network(rack, *addresses, option="migration"):
    """pve2 has these addresses, and each other node has one."""
    rack.files["/etc/pve/datacenter.cfg"] = f"keyboard: de\n{option}: secure,network=198.51.100.0/24\n"
    for box, own in ((rack.pve1, ["198.51.100.1"]), (rack.pve2, addresses), (rack.pve3, ["198.51.100.3"])):
        bond0 = {"ifname": "bond0", "flags": ["UP"], "addr_info": [{"local": address} for address in own]}
        box.programs["ip"] = [{"ifname": "e1"}, {"ifname": "e2", "addr_info": [{"local": "198.51.100.9"}]}, bond0]


def moved_card(rack):
    entry = "id=8086:1533,iommugroup=14,node=pve2,path=0000:03:00.0"
    error = {
        "severity": "error",
        "message": "Invalid configuration: 'iommugroup' does not match for 'wan' (16 != 14)\n",
    }
    rack.files["/etc/pve/mapping/pci.cfg"] = f"wan\n\tmap {entry}\n"
    rack.pve2.api["/cluster/mapping/pci"] = [{"id": "wan", "map": [entry], "checks": [error]}]


def short_of_memory(rack):
    rack.pve2.files["/proc/meminfo"] = "MemTotal: 100 kB\nMemAvailable: 1 kB\n"


def killed(rack):
    rack.pve2.files["/proc/vmstat"] = "oom_kill 1\n"
    rack.pve2.programs["journalctl"] = "Out of memory: Killed process 4242 (kvm) total-vm:9000kB, anon-rss:8000kB\n"


def missing_mount(rack):
    rack.storages.append({"storage": "usb", "type": "dir", "path": "/mnt/usb/dumps", "content": "backup"})
    rack.pve2.files["/etc/fstab"] = "LABEL=usb /mnt/usb ext4 defaults,nofail 0 2\n"


OLD_RELEASE = sets("pve2.files", {"/usr/share/perl5/PVE/pvecfg.pm": "sub version { return '8.4.1'; }"})
THIN = {"vg_name": "pve", "lv_name": "data", "data_percent": "5", "metadata_percent": "99"}
POOL = {"name": "tank", "state": "DEGRADED", "children": [{"children": [{"name": "sdb", "state": "FAULTED"}]}]}
CEPHFS = {"mdsmap": {"fs_name": "fs", "metadata_pool": 1, "data_pools": [], "max_mds": 1, "info": {}}}
DRILL = {"format": 1, "restores": {}, "drills": {"100": {"name": "web", "time": 1, "error": "no boot"}}}
SNAPSHOT = {"backup-type": "ct", "backup-id": "100", "backup-time": 0, **FAILED}
LARGE = {"/etc/pve/.vmlist": '{"ids": {"100": {"node": "pve1"}}}', "/etc/pve/local/lxc/100.conf": "memory: 20000\n"}
UNPACKED = {
    "/var/lib/dpkg/status": "Package: apt\nStatus: install ok installed\n\nPackage: pve-manager\nStatus: install ok unpacked\n"
}
SDN = "/etc/network/interfaces.d/sdn"
TUNNEL = "iface e1\n\tbridge_ports vxlan_e1\n\niface vxlan_e1\n\tvxlan-id 7\n"
LINKS_UP = [{"ifname": name, "flags": ["UP"]} for name in ("e1", "e2", "bond0")]
DHCP_ZONE = {SDN: "", "/etc/pve/sdn/.running-config": '{"zones": {"ids": {"lab": {"dhcp": "dnsmasq"}}}}'}
EVPN_ZONE = sets("pve2.files", {SDN: "iface vrf_lab\n\tvrf-table auto\n"})
NO_SESSION = {"l2VpnEvpn": {"peers": {"192.0.2.3": {"state": "Connect"}}}}
PINNED_ACME = {
    "pbs_server_certificate_domains": [{"domain": "pbs1.example.org"}],
    "pve_backup_storages": [{"storage": "pbs", "host": "pbs1", "server": "192.0.2.31", "datastore": "store1"}],
}
ON_ONE_NODE = {"id": "nightly", "schedule": "daily", "storage": "nas", "node": "pve2", "vmid": "100"}
PRUNE_JOBS = [
    {"id": name, "store": "store1", "schedule": "daily", "keep-daily": days}
    for name, days in (("long", 9), ("short", 2))
]
TOKEN = "user:ci@pve:1:0::::::\ntoken:ci@pve!deploy:1700000000:1::\n"
SERVER_TOKEN = "user: sync@pbs\n\ntoken: sync@pbs!far\n\texpire 1700000000\n"

FAULTS = {
    "shutdown": ("not been started", sets("files", {shutdown_record.PATH: "{}"})),
    "member/pve2": ("not in the cluster 'rack'", sets("pve2.files", {"/etc/pve/corosync.conf": ""})),
    "quorum": ("no quorum (1 of 3", sets("off", {"pve2", "pve3"})),
    "pmxcfs/pve2": ("/etc/pve is read-only", sets("pve2.writable", False)),
    "node/pve2": ("pve2 is offline", sets("off", {"pve2"})),
    "address/pve2": ("know it as 192.0.2.2, but its name resolves to 192.0.2.22", sets("pve2.resolved", "192.0.2.22")),
    "link/0": ("to pve3 is disconnected", sets("pve2.lost_peers", {"pve3"})),
    "qdevice": ("does not vote", sets("pve2.qdevice", "A,NV,NMW")),
    "releases": ("different major releases", OLD_RELEASE),
    "versions": (
        "9.2.1 on pve1, pve3; 9.2.7 on pve2",
        sets("pve2.files", {"/usr/share/perl5/PVE/pvecfg.pm": "sub version { return '9.2.7'; }"}),
    ),
    "packages/pve2": ("unconfigured: pve-manager", sets("pve2.files", UNPACKED)),
    "packages/pbs1": ("unconfigured: pve-manager", sets("pbs1.files", UNPACKED)),
    "networking/pve2": ("would boot without a network", sets("pve2.disabled", {"networking"})),
    "networking/pbs1": ("would boot without a network", sets("pbs1.disabled", {"networking"})),
    "corosync-timeout": ("needs 46.6 s to go on after one has failed, so HA can fence", old_token_coefficient),
    "low-memory/pve2": ("only 1.0% is free", short_of_memory),
    "oom/pve2/host": ("the kernel killed kvm", killed),
    "boot/pve2": ("only 1 of the 2 disks of ZFS pool rpool can boot", replaced_boot_disk),
    "boot/pbs1": ("BBBB-2222 no longer exists", lambda rack: replaced_boot_disk(rack, "pbs1")),
    "transfer-address/pve2/migration": ("no address in the migration network", in_migration_network),
    "mapping/pve2/wan": ("'iommugroup' does not match", moved_card),
    "homeless/200": ("/etc/pve/nodes/oldname: container 200", guest("onboot: 1", node="oldname", status="unknown")),
    "ceph-key/vm": ("/etc/pve/priv/ceph/vm.keyring that Ceph no longer accepts", stale_key),
    "token/ci@pve!deploy": ("has expired on 2023-11-14", sets("files", {"/etc/pve/user.cfg": TOKEN})),
    "token/sync@pbs!far/pbs1": ("has expired", sets("pbs1.files", {"/etc/proxmox-backup/user.cfg": SERVER_TOKEN})),
    "host-key/pve2": ("its SSH host key is not", new_host_key),
    "unmounted/usb/pve2": ("/mnt/usb is not mounted", missing_mount),
    "volume/200": ("g200 has lost tank:subvol-200-disk-0 (rootfs)", guest("rootfs: tank:subvol-200-disk-0,size=1G")),
    "medium/200": ("/srv/media does not exist", guest("mp0: /srv/media,mp=/media")),
    "snippet/200": ("gone:snippets/hook.sh does not exist", guest("hookscript: gone:snippets/hook.sh")),
    "stray/pve2/200": ("container 200 runs here, although pve1 has its configuration", stray),
    "root-volume/200": ("root volume of container 200 g200 is 100% full", guest(disk=1024, maxdisk=1024)),
    "replica/200-0": ("pve3 has no replica of tank:subvol-200", lambda rack: replicated(rack, is_there=False)),
    "stale-replica/200-0": ("job 200-0 is disabled", lambda rack: replicated(rack, disable=1)),
    "orphans/tank/pve2": (
        "no guest owns tank:vm-300-disk-0",
        sets("pve2.api", {"storage/tank/content": [{"volid": "tank:vm-300-disk-0"}]}),
    ),
    "recovery/pve2": (
        "its recovery has not ended",
        sets("files", {losses.PATH: '{"format": 1, "rejoining": {"pve2": false}, "guests": {}, "pins": []}'}),
    ),
    "guests-down/pve2": ("down: container 200 g200", both(guest(), sets("off", {"pve2"}))),
    "guest-needs/pve2/bridge/vmbr9": ("bridge vmbr9 does not exist", guest("net0: name=eth0,bridge=vmbr9")),
    "paused/200": ("I/O error, QEMU has paused VM 200 g200", guest(kind="qemu", status="io-error")),
    "lock/200": ("lock 'snapshot-delete' of container 200 g200", guest("lock: snapshot-delete")),
    "stopped/200": ("has not started container 200 g200", guest("onboot: 1", status="stopped")),
    "ha-retry/ct:200": ("failing to migrate container 200 g200: migration aborted", failing_moves),
    "unreachable/pve2": ("over SSH", sets("no_ssh", {"pve2"})),
    "unread/thin-pools/pve2": ("lvs does not respond", sets("pve2.programs", {"lvs": Timeout("lvs", 20)})),
    "unread/smart/pbs1": ("/dev/sda does not respond", sets("pbs1.programs", {"smartctl": Timeout("smartctl", 20)})),
    "watch/pve2": ("stopped reporting", stopped_watch),
    "service/pve2/pvescheduler": ("pvescheduler is not running", sets("pve2.stopped", {"pvescheduler"})),
    "api/pve2": ("does not answer", sets("pve2.api", DEAD_API)),
    "certificate/pve2/pve-ssl.pem": ("has expired", expires("pve2", "pve-ssl.pem", -1)),
    "certificate/pve-root-ca.pem": ("expires in 5 days", expires("pve2", "pve-root-ca.pem", 5)),
    "certificate/pbs1/proxy.pem": ("expires in 13 days", expires("pbs1", "proxy.pem", 13)),
    "bond/pve1/bond0": ("1 of 2 links: e2 is down", sets("pve1.files", {BOND: bond(("e2", "down", 2, 69))})),
    "bond/pve2/bond0": ("e2 is not in the LACP group", sets("pve2.files", {BOND: bond(("e2", "up", 2, 71))})),
    "bond/pve3/bond0": ("1 of 2 links: e2 is missing", sets("pve3.files", {BOND: bond()})),
    "nic/pve2/e2": ("no NIC `e2`", sets("pve2.programs", {"ip": [{"ifname": "e1"}]})),
    "sdn/pve2/lab": (
        "lab is in state error",
        both(
            sets("files", {"/etc/pve/sdn/.running-config": '{"version": 1}'}),
            sets("pve2.api", {"sdn/zones": [{"zone": "lab", "status": "error"}], "sdn/zones/lab/content": []}),
        ),
    ),
    "vnet/pve2/shop": ("bridge shop is missing", sets("pve2.files", {SDN: "iface shop\n\tbridge_ports none\n"})),
    "tunnel/pve2/e1": (
        "vxlan_e1 of e1 is missing",
        both(sets("pve2.files", {SDN: TUNNEL}), sets("pve2.programs", {"ip": LINKS_UP})),
    ),
    "dhcp/pve2/lab": (
        "dnsmasq@lab is not running",
        both(
            sets("pve2.files", DHCP_ZONE),
            lambda rack: rack.pve2.put("etc/dnsmasq.d/lab/10-shop.conf", ""),
            sets("pve2.stopped", {"dnsmasq@lab"}),
        ),
    ),
    "frr/pve2": ("FRR does not answer", both(EVPN_ZONE, sets("pve2.programs", {"vtysh": "bgpd is not running"}))),
    "bgp/pve2/192.0.2.3": (
        "192.0.2.3 is down (Connect)",
        both(EVPN_ZONE, sets("pve2.programs", {"vtysh": NO_SESSION})),
    ),
    "filesystem/pve2/root": ("/ is read-only", sets("pve2.mount_flags", os.ST_RDONLY)),
    "smart/pve2/sda": ("failure of /dev/sda", sets("pve2.programs", {"smartctl": FAILING})),
    "smart/pbs1/sda": ("failure of /dev/sda", sets("pbs1.programs", {"smartctl": FAILING})),
    "disk/pve2/sda": ("grown defects", sets("pve2.programs", {"smartctl": {"scsi_grown_defect_list": 99}})),
    "thin-pool/pve2/pve/data/metadata": ("99% full", sets("pve2.programs", {"lvs": {"report": [{"lv": [THIN]}]}})),
    "zfs/pve2/tank/sdb": ("sdb is FAULTED", sets("pve2.api", {"disks/zfs/tank": POOL})),
    "zfs/pbs1/tank/state": ("state DEGRADED", sets("pbs1.programs", {"zpool": "tank\tDEGRADED\n"})),
    "inactive/nas/pve1": ("/mnt/pve/nas does not respond", sets("pve1.hanging", {"/mnt/pve/nas"})),
    "inactive/nas/pve2": (
        "nas is inactive",
        sets("pve2.api", {"storage": [{"storage": "nas", "type": "nfs", "enabled": 1}]}),
    ),
    "storage/nas": ("nas is 90% full", sets("nas", {"disk": 90})),
    "replication/100-0": ("no route", failing_job(error="no route")),
    "ha-missing/ct:100": ("not an HA resource", sets("demands", {"pve_verify_ha_guests": ["ct:100"]})),
    "ha/ct:100": ("in state error", sets("api", {HA: [{**GUEST, "state": "error"}]})),
    "ha-disarmed": ("HA is disarmed", sets("api", DISARMED)),
    "ha-manager/pve2/pve-ha-lrm": (
        "old timestamp",
        sets("api", {HA: [GUEST, {"type": "lrm", "node": "pve2", "status": "pve2 (old timestamp - dead?, today)"}]}),
    ),
    "ceph-answer/pve2": ("pve2: Ceph does not answer", sets("ceph", NO_MONITOR)),
    "mon/pve2": ("not in quorum", sets("mons_down", {"pve2"})),
    "ceph-daemon/mds/pve2": ("no metadata server", sets("demands", {"pve_ceph_mds": ["pve2"]})),
    "osd/1": ("pve2: osd.1 is down", sets("osds_down", {1})),
    "osd-out/1": ("up and out", sets("osds_out", {1})),
    "ceph-setting/osd_memory_target": ("[osd] in ceph.conf overrides it", overridden_setting),
    "mgr": ("no active manager", sets("ceph", {"mgr dump": {}})),
    "ceph-versions": ("different versions", sets("ceph", {"versions": {"overall": {"19": 1, "20": 1}}})),
    "cephfs/fs": ("found none", sets("ceph", {"fs dump": {"filesystems": [CEPHFS], "standbys": []}})),
    "ceph/RECENT_CRASH": ("Ceph: RECENT_CRASH", sets("checks", {"RECENT_CRASH": "HEALTH_WARN"})),
    "ceph/OSD_FULL/severe": ("Ceph: OSD_FULL", sets("checks", {"OSD_FULL": "HEALTH_ERR"})),
    "no-job/100": ("No backup job includes web", sets("api", {"/cluster/backup-info/not-backed-up": [{"vmid": 100}]})),
    "backup-job/nightly": ("skips guest 100 on pve1", sets("api", {"/cluster/backup": [ON_ONE_NODE]})),
    "pin/pbs": ("renews its ACME certificate", sets("demands", PINNED_ACME)),
    "backup/100": ("No backup within 8d of 100 web", sets("backup", {"ctime": 1})),
    "latest-backup/100": ("damaged of web", sets("backup", FAILED)),
    "damaged/nas:backup/ct/100": ("is damaged", sets("backup", FAILED)),
    "future/nas": ("dated in the future", sets("backup", {"ctime": 4e9})),
    "intact-backup/100": (
        "no intact backup",
        both(sets("backup", FAILED), sets("demands", {"pve_verify_backup_max_age": "1d"})),
    ),
    "left-out/100": ("leave out mp0", sets("api", {"lxc/100/config": {"mp0": "nas:100/vm-100-disk-1.raw,mp=/srv"}})),
    "drill/100": ("failed: no boot", sets("files", {journal.PATH: json.dumps(DRILL)})),
    "datastore/pbs1/store1": ("/mnt/store1 does not respond", sets("pbs1.hanging", {"/mnt/store1"})),
    "datastore-filling/pbs1/store1": ("store1 is 90% full", sets("store", {"used": 90, "avail": 10})),
    "datastore-damage/pbs1/store1": ("damaged backups", sets("api", {"/admin/datastore/store1/snapshots": [SNAPSHOT]})),
    "job/pbs1/store1": (
        "has failed: no space",
        sets("api", {"/admin/gc": [{"store": "store1", "schedule": "daily", "last-run-state": "no space"}]}),
    ),
    "job-conflict/pbs1/prune/long": ("prune the same backups", sets("api", {"/config/prune": PRUNE_JOBS})),
    "missing-chunks/pbs1/store1": ("has lost chunks", server_job_answers.lose_chunks),
    "job-warnings/pbs1/prune/old": ("ended with WARNINGS: 1", server_job_answers.prune_with_warning),
    "job-hangs/pbs1/sync/offsite": ("seems to hang", server_job_answers.stall_sync),
    "job-overdue/pbs1/prune/old": ("has not started", server_job_answers.skip_prune),
    "support/proxmox-ve-8": ("support ended", OLD_RELEASE),
    "granted/acl/vms/100/eva@pve/PVEAdmin": (
        "still in force: acl /vms/100 eva@pve PVEAdmin",
        sets("undeclared", [LEFTOVER]),
    ),
    "mismatch/pve1/tank/ashift": (
        "its vdevs have 9",
        sets(
            "mismatches", [{"subject": "tank", "option": "ashift", "problem": "its vdevs have 9", "hint": "Correct it"}]
        ),
    ),
    "ldap/corp": (
        "cross the network unencrypted",
        both(sets("realms", [REALM]), sets("demands", {"pve_access_realms": [REALM]})),
    ),
    "ha-placement/ct:100": (
        "pve2 has no replica",
        sets("settings", {"failovers": [{"sid": "ct:100", "reasons": ["pve2 has no replica"], "rule": ""}]}),
    ),
    "shadowed-rule/cluster": (
        "has no effect behind the unlisted rule",
        both(
            sets("settings", {"shadowed_rules": [{"place": "cluster", "first": OPEN, "rule": CLOSED}]}),
            sets("demands", {"pve_firewall_rules": [CLOSED]}),
        ),
    ),
    "guest-firewall/100": (
        "filters nothing, because it is disabled",
        both(
            sets("settings", {"guest_firewalls": {"100": {"is_enabled": False}}}),
            sets("demands", {"pve_guest_firewalls": [{"vmid": 100, "rules": [CLOSED]}]}),
        ),
    ),
    "replication-target/100-0": (
        "leads to pve2, so pve3 has no replica",
        both(
            sets("settings", {"replicas": [["100-0", "pve2"]]}),
            sets("demands", {"pve_datacenter_replication_jobs": [{"id": "100-0", "target": "pve3"}]}),
        ),
    ),
    "memory": ("not have enough memory", sets("files", LARGE)),
}
# The watch of 0.3.0 reports these as unread
UNREAD = {"unread/ceph": sets("ceph", NO_MONITOR), "unread/backups": sets("nas", {"status": "unknown"})}

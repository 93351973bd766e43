"""What other people do to the cluster, by hand or with another tool."""

from pvestandin import configs, devices, guests, pvefiles
from pvestandin.errors import ApiError
from pvestandin.storage import volumes

from .events import draw_guest, draw_guest_and_node, draw_node, event
from .world import ISO, TEMPLATE

FOREIGN = ("201", "202", "203")


def _draw_foreign_guest(story, variant=None):
    """It gets the VMID of a guest that is gone, or a new one."""
    gone = story.subject if variant in ("successor", "other_kind") else None
    vmid = story.pick([one for one in ([gone] if gone else FOREIGN) if one not in story.state.guests])
    story.subject = vmid
    drawn = {"vmid": vmid, **draw_node("on")(story), "storage": story.pick(story.storages)}
    kinds = [item["kind"] for item in story.checkout.variables.get("pve_guests", ()) if str(item["vmid"]) == vmid]
    if variant == "other_kind":
        return {**drawn, "kind": "container" if "vm" in kinds else "vm"}
    return {**drawn, "kind": story.pick([*kinds * 4, *story.kinds])}


@event("others", "Somebody creates the {kind} {vmid} on {node} and {storage}", 2, _draw_foreign_guest)
def create_by_hand(story, vmid, node, storage, kind="vm"):
    if kind == "vm":
        path = f"/nodes/{node}/qemu"
        settings = {"name": f"other{vmid}", "scsi0": f"{storage}:4", "net0": "virtio,bridge=vmbr0"}
    else:
        path = f"/nodes/{node}/lxc"
        settings = {"hostname": f"other{vmid}", "rootfs": f"{storage}:4", "ostemplate": TEMPLATE}
    story.call("POST", path, vmid=vmid, onboot=1, **settings)
    story.call("POST", f"{path}/{vmid}/status/start")


@event("others", "Somebody migrates {vmid} to {node}", 2, draw_guest_and_node)
def migrate_by_hand(story, vmid, node):
    guest = story.guest(vmid)
    # docs/recovery.md: "Proxmox VE itself knows nothing of this, so avoid the same in its web interface."
    story.require(node not in story.list_recovered())
    options = {"online": 1, "with-local-disks": 1} if guest.kind == "qemu" else {"restart": 1}
    story.call("POST", f"{guest.path}/migrate", target=node, **options)


@event("others", "Somebody starts or stops {vmid}", 1.3, draw_guest, "apply plan")
def switch_by_hand(story, vmid):
    guest = story.guest(vmid)
    story.call("POST", f"{guest.path}/status/{'stop' if guest.runs_on else 'start'}")


class Hands:
    """Each public method returns a call of the API, or raises C(Impossible)."""

    def __init__(self, story):
        self.story, self.pick = story, story.pick

    def _any_of(self, word):
        return self.pick([name for name in self.story.state.named(word) if name != "root@pam"])

    def _guest(self, kind=None):
        guests = self.story.state.guests
        return guests[self.story.pick_guest([vmid for vmid in guests if kind in (None, guests[vmid].kind)])]

    def _configure(self, guest, **settings):
        return "PUT", f"{guest.path}/config", settings

    def join_group(self):
        return "PUT", f"/access/users/{self._any_of('user')}", {"groups": self._any_of("group"), "append": 1}

    def describe_user(self):
        return "PUT", f"/access/users/{self._any_of('user')}", {"comment": "by hand", "enable": 1}

    def grant(self):
        return "PUT", "/access/acl", {"path": "/storage", "users": self._any_of("user"), "roles": "PVEAuditor"}

    def extend_ipset(self):
        return "POST", f"/cluster/firewall/ipset/{self._any_of('ipset')}", {"cidr": "198.18.0.0/15"}

    def add_rule(self):
        return "POST", "/cluster/firewall/rules", {"type": "in", "action": "ACCEPT", "macro": "Ping", "enable": 1}

    def choose_password(self):
        return "PUT", "/access/password", {"userid": self._any_of("user"), "password": "chosen by its owner"}

    def add_account(self):
        return "POST", *self.pick(
            [("/access/users", {"userid": "three@pve"}), ("/access/groups", {"groupid": "others"})]
        )

    def join_pool(self):
        return "PUT", f"/pools/{self._any_of('pool')}", {"vms": self._guest().vmid}

    def join_own_pool(self):
        return "PUT", "/pools/tofu", {"vms": self._guest().vmid}

    def _retain(self, retention):
        self.story.require("frequent" in self.story.state.named("backup"))
        return "PUT", "/cluster/backup/frequent", {"prune-backups": retention}

    def bind_job(self):
        job = {"id": "bound", "node": self._guest().node, "all": 1, "storage": "backup", "schedule": "21:00"}
        return "POST", "/cluster/backup", job

    def drop_bound_job(self):
        self.story.require("bound" in self.story.state.named("backup"))
        return "DELETE", "/cluster/backup/bound", {}

    def rebalance_on_start(self):
        return "PUT", "/cluster/options", {"crs": "ha-rebalance-on-start=1"}

    def stop_rebalancing(self):
        return "PUT", "/cluster/options", {"delete": "crs"}

    def keep_yearly(self):
        return self._retain("keep-last=1,keep-yearly=5")

    def keep_one(self):
        return self._retain("keep-last=1")

    def change_guest(self):
        return self._configure(self._guest(), **self.pick([{"memory": 768}, {"description": "by hand"}]))

    def change_memory(self):
        return self._configure(self._guest(), memory=self.pick([640, 768]))

    def grant_guest(self):
        return "PUT", "/access/acl", {"path": f"/vms/{self._guest().vmid}", "users": "root@pam", "roles": "PVEVMUser"}

    def open_port(self):
        rule = {"type": "in", "action": "ACCEPT", "proto": "tcp", "dport": "2222", "enable": 1}
        return "POST", f"{self._guest().path}/firewall/rules", rule

    def protect(self):
        return self._configure(self._guest(), protection=1)

    def unprotect(self):
        return self._configure(self._guest(), protection=0)

    def rename(self):
        guest = self._guest()
        return self._configure(guest, **{"name" if guest.kind == "qemu" else "hostname": f"renamed{guest.vmid}"})

    def rename_back(self):
        guest = self._guest()
        return self._configure(guest, **{"name" if guest.kind == "qemu" else "hostname": f"app{guest.vmid}"})

    def exclude(self):
        return self._configure(self._guest(), tags="terraform")

    def add_volume(self):
        """No earlier backup has it."""
        guest, volume = self._guest(), f"{self.pick(self.story.storages)}:1"
        settings = {"scsi3": volume} if guest.kind == "qemu" else {"mp3": f"{volume},mp=/data,backup=1"}
        return self._configure(guest, **settings)

    def add_shared_volume(self):
        guest = self._guest()
        settings = {"scsi2": "nas:1"} if guest.kind == "qemu" else {"mp2": "nas:1,mp=/nas,backup=1"}
        return self._configure(guest, **settings)

    def enable_agent(self):
        return self._configure(self._guest("qemu"), agent=1)

    def start_neighbor_first(self):
        subject = self._guest()
        others = [one for one in self.story.state.guests.values() if one is not subject and one.runs_on]
        return self._configure(self.pick(others), startup="order=1")

    def disable_ha(self):
        return "PUT", f"/cluster/ha/resources/{self._guest().sid}", {"state": "disabled"}

    def enable_ha(self):
        return "PUT", f"/cluster/ha/resources/{self._guest().sid}", {"state": "started"}

    def share_volume(self):
        """Another guest attaches a volume of this one."""
        owner = self._guest()
        slot = self.pick([slot for slot in owner.volumes if self.story.state.slots[owner.vmid, slot]])
        volume = self.story.state.slots[owner.vmid, slot]
        others = [one for one in self.story.state.guests.values() if one is not owner and one.kind == owner.kind]
        other = self.pick([one for one in others if volume.is_shared or one.node == owner.node])
        settings = {"scsi5": volume.volid} if other.kind == "qemu" else {"mp5": f"{volume.volid},mp=/shared"}
        return self._configure(other, **settings)

    def unshare_volume(self):
        guests = self.story.state.guests.values()
        guest, slot = self.pick([(one, slot) for one in guests for slot in ("scsi5", "mp5") if slot in one.config])
        return self._configure(guest, delete=slot)

    def tie_to_node(self):
        guest = self._guest()
        ties = [{"mp4": "/srv/host,mp=/host"}]
        if guest.kind == "qemu":
            ties = [{"hostpci0": "0000:01:00.0"}, {"ide2": f"{ISO},media=cdrom"}]
        return self._configure(guest, **self.pick(ties))

    def attach_device(self):
        return self._configure(self._guest("qemu"), scsi4="/dev/sdb")

    def insert_disc(self):
        return self._configure(self._guest("qemu"), ide2=f"{ISO},media=cdrom")

    def eject_disc(self):
        return self._configure(self._guest("qemu"), ide2="none,media=cdrom")

    def untie(self):
        guest = self._guest()
        slots = [slot for slot in ("scsi4", "hostpci0", "mp4") if slot in guest.config]
        return self._configure(guest, delete=self.pick(slots))

    def clone(self):
        vmid = self.pick([one for one in FOREIGN if one not in self.story.state.guests])
        return "POST", f"{self._guest().path}/clone", {"newid": vmid}

    def pause_replication(self):
        job = self.pick(self.story.state.list_jobs(self._guest().vmid))
        return "PUT", f"/cluster/replication/{job}", {"disable": 1}


_ORDINARY = ("join_group", "describe_user", "grant", "extend_ipset", "add_rule", "choose_password", "add_account")
_ORDINARY += ("join_pool", "change_guest", "grant_guest", "open_port")


def _draw_change(story, variant=None):
    method, path, params = getattr(Hands(story), variant or story.pick(_ORDINARY))()
    return {"method": method, "path": path, "params": params}


@event("others", "Somebody calls {method} {path} {params}", 10, _draw_change, "plan edit edit")
def change_by_hand(story, method, path, params):
    story.call(method, path, **params)


@event("others", "Somebody takes a snapshot of {vmid}", 1.5, draw_guest)
def snapshot_by_hand(story, vmid):
    story.call("POST", f"{story.guest(vmid).path}/snapshot", snapname="before")


@event("others", "Somebody removes {vmid}", 1.3, draw_guest, "plan restore")
def remove_by_hand(story, vmid):
    story.call("POST", f"{story.guest(vmid).path}/status/stop")
    story.call("DELETE", story.guest(vmid).path, purge=1)


def _on_node_of(story, vmid):
    guest = story.guest(vmid)
    story.require(story.world.has_quorum(guest.node))
    return story.world.on(guest.node)


def _draw_lock(story):
    return {**draw_guest(story), "lock": story.pick(["backup", "backup", "snapshot"])}


@event("others", "A task on {vmid} is killed, and leaves the lock {lock}", 1.5, _draw_lock)
def leave_lock(story, vmid, lock="backup"):
    guest = story.guest(vmid)
    with _on_node_of(story, vmid):
        try:
            configs.set_lock(guest.kind, guest.node, vmid, lock)
            story.world.stale_locks.add((vmid, lock))
        except ApiError:
            story.require(False)


@event("others", "Somebody unlocks {vmid}", 1, draw_guest)
def unlock(story, vmid):
    guest = story.guest(vmid)
    story.require("lock" in guest.config)
    with _on_node_of(story, vmid):
        configs.remove_lock(guest.kind, guest.node, vmid, guest.config["lock"])


@event("others", "Somebody deletes the configuration of {vmid}, and its volumes stay", 0.5, draw_guest, "plan restore")
def lose_configuration(story, vmid):
    guest = story.guest(vmid)
    story.require(vmid not in story.state.managed)
    with _on_node_of(story, vmid):
        guests.switch(vmid, False)
        pvefiles.remove(guests.file(guest.node, vmid, guest.kind))


def _draw_stray_volume(story, variant=None):
    """It has the VMID of a guest, or that of the next temporary copy."""
    guest = story.guest(draw_guest(story)["vmid"])
    storage = story.pick([volid.partition(":")[0] for volid in guest.volumes.values() if ":" in volid])
    return {"vmid": "9000000" if variant == "spare" else guest.vmid, "node": guest.node, "storage": storage}


@event("others", "Somebody keeps data of {vmid} on {node} and {storage}, in a stray volume", 0.5, _draw_stray_volume)
def leave_volume(story, vmid, node, storage):
    story.require(story.world.has_quorum(node))
    with story.world.on(node):
        volid = devices.allocated("qemu", storage, vmid, set(), form=None)
        volumes.allocate(volid, 2**30)
        story.world.data.write_stray(vmid, volid)

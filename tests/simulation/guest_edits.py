"""Draws edits of guests, of their files, and of the policies for them."""

import time

from .clock import CLOCK
from .edits import Author, set_item
from .inventory import LISTINGS, SECRET, SECRETS, list_items
from .world import IMAGE, ISO, SNIPPET, TEMPLATE

_ADDRESSES = ("198.51.100.21/24", "198.51.100.22/24", "198.51.100.23/24")
_IMAGES = (
    {"name": "june.qcow2", "url": "https://images.example.org/june.qcow2"},
    {"name": "router.raw", "url": "https://images.example.org/router.raw.gz"},
    {"name": "tools.iso", "url": "https://images.example.org/tools.iso"},
    {"name": "nginx.tar", "reference": "docker.io/library/nginx:1.29"},
)
_FOLDERS = {"qcow2": "import", "raw": "import", "iso": "iso", "tar": "vztmpl", "yml": "snippets"}


def _change(guest, **settings):
    return [set_item("pve_guests", vmid=guest["vmid"], **settings)]


def _format_volume_id(name):
    return f"local:{_FOLDERS[name.rpartition('.')[2]]}/{name}"


class GuestAuthor(Author):
    """Each public method without arguments returns edits, or raises C(Impossible)."""

    def any(self):
        guests = [self.add_guest] * 2 + [self.change_guest] * 4 + [self.remove_guest, self.rebuild_guest]
        guests += [self.remove_unconfirmed, self.restart_guest, self.move_volume, self.change_pool, self.add_guest_rule]
        return self.random.choice([*guests, *self.list_choices()])()

    def volume(self, guest):
        given = {"storage": self.storage(guest), "size": self.random.choice(["2G", "8G"])}
        given |= {"backup": False} if self.chance(0.15) else {}
        return {"disks": {"scsi1": given}} if guest["kind"] == "vm" else {"mounts": {"mp0": {"mp": "/srv", **given}}}

    def firmware(self, guest):
        return {"bios": "ovmf", "efidisk": {"storage": self.storage(guest)}}

    def _existing(self, item):
        return self.story.guest(str(item["vmid"]))

    # -- new guests

    def _name_guest(self, kind):
        taken = {*self.story.state.guests, *(str(item["vmid"]) for item in self.variables.get("pve_guests", ()))}
        vmid = self.pick([number for number in range(101, 113) if str(number) not in taken][:1])
        return {"vmid": vmid, "name": f"app{vmid}", "kind": kind}

    def _draw_plain_guest(self, kind=None, **settings):
        item = self._name_guest(kind or self.random.choice(self.story.kinds))
        item |= {"image": IMAGE if item["kind"] == "vm" else TEMPLATE, "storage": self.storage()}
        return {**item, "disk": self.random.choice(["2G", "8G"]), **settings}

    def add_guest(self):
        item = self._draw_plain_guest()
        is_vm = item["kind"] == "vm"
        if any(one.get("template") for one in self.declared("pve_guests")) and self.chance(0.3):
            return self.add_clone()
        if self.chance(0.05):
            return [set_item("pve_guests", **item, template=True, node=self.node())]
        options = [
            (0.7, {"node": self.random.choice([self.node(), self.story.world.members[-1]])}),
            (0.2, {"bridge": "vmbr1"}),
            (0.1, {"vlan": 30}),
            (0.4, self.volume(item)),
            (0.2, {"running": self.chance(0.5)}),
            (0.3 * is_vm, self.firmware(item)),
            (0.1 * is_vm, {"cicustom": f"vendor={SNIPPET}"}),
            (0.2, {"cipassword" if is_vm else "password": SECRET}),
        ]
        for share, option in options:
            item |= option if self.chance(share) else {}
        edits = [set_item("pve_guests", **item)]
        if item["storage"] == "tank" and self.chance(0.5):
            edits += self.add_replication(item)
        return edits + (self.add_ha(item) if self.chance(0.2) else [])

    def add_subject(self, *needs):
        """Add a guest with the traits that a situation needs."""
        world, edits = self.story.world, []
        kind = next((word for word in ("vm", "container") if word in needs), None)
        having = [name for name in world.online if all(world.has(name, what) for what in ("tank", "vmbr1", "VLAN 30"))]
        item = self._draw_plain_guest(kind, node=self.pick(having))
        is_replicated = "replicated" in needs or ("attached" in needs and self.chance(0.5))
        if "shared" in needs:
            item["storage"] = "nas"
        elif is_replicated:
            item["storage"] = "tank"
        elif "local" in needs:
            has_thin = world.has(item["node"], "thin") and "template" not in needs
            item["storage"] = self.pick(["tank", "thin"]) if has_thin else "tank"
        elif "template" in needs or not world.has(item["node"], item["storage"]):
            item["storage"] = self.pick(["tank", "nas"])
        if "local" not in needs and self.chance(0.4):
            item |= self.volume(item if is_replicated or "shared" in needs else {**item, "storage": None})
            for volume in (*item.get("disks", {}).values(), *item.get("mounts", {}).values()):
                volume["storage"] = item["storage"] if is_replicated or self.chance(0.5) else "nas"
        if "template" in needs:
            item["template"] = True
        if "picky" in needs:
            item |= {"vlan": 30} if "VLAN 30" in world.layout["lacks"] else {"bridge": "vmbr1"}
        if "attached" in needs:
            item |= {"pool": "lab", "firewall": self._draw_firewall()}
            edits += [set_item("pve_access_pools", poolid="lab"), self._admit_firewalls()]
        if is_replicated:
            target = self.pick([name for name in world.members if name != item["node"] and world.has(name, "tank")])
            edits.append(
                set_item("pve_datacenter_replication_jobs", id=f"{item['vmid']}-0", type="local", target=target)
            )
        if "ha" in needs or ("attached" in needs and self.chance(0.5)):
            edits.append(set_item("pve_ha_guests", sid=self.sid(item)))
        self.story.subject = str(item["vmid"])
        return [set_item("pve_guests", **item), *edits]

    def add_sibling(self):
        """Add a guest that could attach the volumes of the subject, unless there is one."""
        guest = self.guest()
        self.story.require(all(one is guest or one["kind"] != guest["kind"] for one in self.declared("pve_guests")))
        return [set_item("pve_guests", **self._draw_plain_guest(guest["kind"], storage="nas"))]

    def add_neighbor(self):
        """Add a guest that could attach the local volumes of the subject."""
        guest = self.guest()
        item = self._draw_plain_guest(guest["kind"], storage="nas", node=self._existing(guest).node)
        return [set_item("pve_guests", **item)]

    def add_local_neighbor(self):
        """Add a guest that cannot leave the node of the subject."""
        item = self._draw_plain_guest("vm", storage="local", node=self._existing(self.guest()).node)
        return [set_item("pve_guests", **item)]

    def add_distant_ha(self):
        """Add an HA guest on another node than that of the subject."""
        home = self._existing(self.guest()).node
        node = self.pick([name for name in self.story.world.online if name != home])
        item = self._draw_plain_guest("vm", storage="nas", node=node)
        return [set_item("pve_guests", **item), set_item("pve_ha_guests", sid=self.sid(item))]

    def add_clone(self):
        source = self.pick_item([one for one in self.declared("pve_guests") if one.get("template")])
        item = {**self._name_guest(source["kind"]), "clone": source["vmid"]}
        elsewhere = {"storage": self.storage()}
        scattered = {"disks": {"scsi0": elsewhere}} if item["kind"] == "vm" else {"rootfs": elsewhere}
        options = [{}, {"node": self.node()}, {"node": self.node(), "full": True, "storage": self.storage()}]
        options += [{"full": True, "storage": source.get("storage", "nas"), **scattered}] * 2
        item |= self.pick(options)
        if item["kind"] == "container" and self.chance(0.5):
            item["password"] = SECRET
        return [set_item("pve_guests", **item)]

    def add_linked_clone(self):
        source = self.pick_item([one for one in self.declared("pve_guests") if one.get("template")])
        return [set_item("pve_guests", **self._name_guest(source["kind"]), clone=source["vmid"])]

    def add_guest_to_drained(self):
        return [set_item("pve_guests", **self._draw_plain_guest(node=self.pick(self.story.list_drained())))]

    def add_unplaced_guest(self):
        return [set_item("pve_guests", **self._draw_plain_guest(storage="nas"))]

    def renumber_guest(self):
        guest = self.guest()
        item = {**guest, "vmid": self._name_guest(guest["kind"])["vmid"], "unique_name": True}
        references = self.delete_references(guest, str(guest["vmid"]))
        return [
            *references,
            {"variable": "pve_guests", "delete": {"vmid": guest["vmid"]}},
            set_item("pve_guests", **item),
        ]

    def clone_guest(self):
        """Its source is no template, and may be running."""
        source = self.guest()
        return [set_item("pve_guests", **self._name_guest(source["kind"]), clone=source["vmid"], full=True)]

    def claim_guest(self):
        """Declare the VMID of somebody else's guest."""
        state = self.story.state
        other = state.guests[self.story.pick_guest(sorted(state.guests.keys() - set(self.names("pve_guests"))))]
        name = self.pick([other.name, f"app{other.vmid}", f"app{other.vmid}"])
        item = {"vmid": int(other.vmid), "name": name, "kind": "vm" if other.kind == "qemu" else "container"}
        if self.chance(0.6):
            return [set_item("pve_guests", **item, memory=1024, running=self.chance(0.5))]
        return [set_item("pve_guests", **item, state="absent"), self._consent("pve_guest_remove", item)]

    # -- changes

    def change_guest(self):
        guest = self.guest()
        changes = [{"node": self.node()}, {"running": self.chance(0.5)}, {"storage": self.storage()}]
        changes += [{"memory": self.random.choice([512, 1024, 4096])}, {"disk": self.random.choice(["4G", "10G"])}]
        changes += [self.volume(guest), self.pick([{"bridge": "vmbr1"}, {"vlan": 30}, {"template": True}])]
        changes += [{key: dict.fromkeys(guest[key])} for key in ("disks", "mounts") if key in guest]
        changes += [self.firmware(guest)] * 2 if guest["kind"] == "vm" else []
        return _change(guest, **self.random.choice(changes))

    def change_memory(self):
        guest = self.guest()
        return _change(guest, memory=self.pick([size for size in (512, 1024, 4096) if size != guest.get("memory")]))

    def restart_guest(self):
        """The change waits for a restart."""
        guest = self.guest()
        change = {"cores": self.random.randint(2, 4)} if guest["kind"] == "vm" else {"features": {"keyctl": True}}
        return _change(guest, **change, restart=self.chance(0.7))

    def start_guest(self):
        return _change(self.guest(), running=True)

    def stop_guest(self):
        return _change(self.guest(), running=False)

    def convert_guest(self):
        return _change(self.guest(), template=True)

    def add_volume(self):
        guest = self.guest()
        return _change(guest, **self.volume({**guest, "storage": self.pick(self.story.all_storages)}))

    def resize(self):
        return _change(self.guest(), disk=self.pick(["1G", "12G"]))

    def detach_volume(self):
        guest = self.guest()
        slot = self.pick([slot for slot in self._existing(guest).volumes if slot.startswith(("scsi", "mp"))])
        return _change(guest, **{"disks" if guest["kind"] == "vm" else "mounts": {slot: None}})

    def replace_device(self):
        """Put something else into a slot that has a volume."""
        guest = self.guest()
        if guest["kind"] == "vm":
            return _change(guest, disks={"scsi0": {"media": "cdrom", "file": ISO}})
        return _change(guest, mounts={"mp0": {"mp": "/srv", "source": "/srv/host"}})

    def move_volume(self):
        guest = self.guest()
        storages = [name for name in self.story.all_storages if name != guest.get("storage")]
        volume = {"storage": self.pick(storages)}
        settings = {"disks": {"scsi0": volume}} if guest["kind"] == "vm" else {"rootfs": volume}
        settings |= {"running": False} if self.chance(0.3 if guest["kind"] == "vm" else 0.7) else {}
        return _change(guest, **settings, move_volumes=self.chance(0.85))

    def change_container(self):
        guest = self.pick_item([one for one in self.declared("pve_guests") if one["kind"] == "container"])
        volume = {"storage": guest.get("storage", "nas"), "size": "1G"}
        changes = [
            {"lxc": [f"lxc.prlimit.nofile: {self.pick([4096, 65536])}"], "restart": self.chance(0.5)},
            {"mounts": {"mp1": {"mp": "/one", **volume}, "mp2": {"mp": "/two", **volume}}},
            {"password": self.pick(SECRETS), **({"running": False} if self.chance(0.3) else {})},
        ]
        return _change(guest, **self.pick(changes))

    def take_address(self):
        address, guest = self.pick(_ADDRESSES), self.guest()
        other = self.pick([one for one in self.declared("pve_guests") if one is not guest and not one.get("template")])
        return [*_change(guest, address=address), *_change(other, address=self.pick([address] * 3 + [*_ADDRESSES]))]

    def change_pool(self):
        guest = self.guest()
        if guest.get("pool") and self.chance(0.7):
            return _change(guest, pool=None)
        pool = self.pick(["office", "lab"])
        return [set_item("pve_access_pools", poolid=pool), *_change(guest, pool=pool)]

    def _draw_firewall(self):
        ports = self.some(["22", "80", "443"])
        return {"rules": [{"type": "in", "action": "ACCEPT", "proto": "tcp", "dport": port} for port in ports]}

    def _admit_firewalls(self):
        """The cluster's firewall stays off, because no rule lets the controller in."""
        return {"variable": "pve_firewall_options", "value": {"enable": False}}

    def add_guest_rule(self):
        return [*_change(self.guest(), firewall={**self._draw_firewall(), "enable": True}), self._admit_firewalls()]

    def vary(self):
        """Give an item that the last edit has set other values under the same names."""
        edits = [one for line in self.story.events if line["do"] == "edit" for one in line["edits"] if "set" in one]
        last = self.pick(edits[-2:])
        variable, choices = last["variable"], []
        values = {
            "memory": [512, 1024, 4096],
            "disk": ["9G", "11G"],
            "storage": self.story.storages,
            "node": self.story.world.members,
            "target": self.story.world.members,
            "groups": [[name] for name in self.names("pve_access_groups")],
            "privs": [["VM.Audit"], ["VM.Console", "Sys.Modify"]],
            "cidr": ["0.0.0.0/1"],
            "members": [[{"cidr": "0.0.0.0/1"}]],
            "comment": ["varied"],
        }
        for name, old in last["set"].items():
            if name not in LISTINGS[variable].keys.split():
                others = [not old] if isinstance(old, bool) else values.get(name, ())
                choices += [{name: value} for value in others if value != old]
        return [set_item(variable, **{**last["set"], **self.pick(choices)})]

    # -- the end of a guest

    def _consent(self, variable, guest):
        return {"variable": variable, "value": [*self.variables.get(variable, ()), f"{guest['vmid']} {guest['name']}"]}

    def _mistaken_consent(self, variable, guest):
        """It is missing, names another guest, or is given for something else."""
        other = "pve_guest_rebuild" if variable == "pve_guest_remove" else "pve_guest_remove"
        mistakes = [{**guest, "name": "other"}, {**guest, "vmid": guest["vmid"] + 1}]
        return self.pick([[], [self._consent(other, guest)], *([self._consent(variable, one)] for one in mistakes)])

    def _request_removal(self, guest):
        return _change(guest, state="absent") + self.delete_references(guest, str(guest["vmid"]))

    def _request_rebuild(self, guest, **settings):
        return _change(guest, rebuild=time.strftime("%F %T", time.gmtime(CLOCK.now)), **settings)

    def remove_guest(self):
        guest = self.pick_item(self.declared("pve_guests"))
        return [*self._request_removal(guest), self._consent("pve_guest_remove", guest)]

    def remove_unconfirmed(self):
        guest = self.pick_item(self.declared("pve_guests"))
        return [*self._request_removal(guest), *self._mistaken_consent("pve_guest_remove", guest)]

    def rebuild_guest(self):
        guest = self.pick_item(self.declared("pve_guests"))
        return [*self._request_rebuild(guest), self._consent("pve_guest_rebuild", guest)]

    def rebuild_unconfirmed(self):
        guest = self.guest()
        return [*self._request_rebuild(guest), *self._mistaken_consent("pve_guest_rebuild", guest)]

    def rebuild_wrongly(self):
        """The new guest could not be created, or would be empty."""
        guest = self.guest()
        missing = "local:import/gone.qcow2" if guest["kind"] == "vm" else "local:vztmpl/gone.tar.zst"
        mistakes = [{"image": missing}, {"image": None}, {"image": None, "clone": guest["vmid"]}, {"bridge": "vmbr9"}]
        mistakes += [
            {"ostype": "l62"},
            {"disk": "1G"},
            {"storage": "backup"},
            {"storage": self.pick(["thin", "tank"])},
            {"name": "successor"},
        ]
        return [*self._request_rebuild(guest, **self.pick(mistakes)), self._consent("pve_guest_rebuild", guest)]

    def rebuild_unsupplied(self):
        """The new guest needs something that its node lacks, so it would be created and then not start."""
        guest = self.guest()
        mistakes = [{"mounts": {"mp2": {"mp": "/host", "source": "/srv/missing"}}}, {"bridge": "vmbr9"}]
        if guest["kind"] == "vm":
            mistakes = [{"cicustom": "vendor=local:snippets/missing.yml"}, {"pci": {"hostpci0": {"mapping": "gone"}}}]
            mistakes += [{"disks": {"scsi2": {"source": "/dev/missing"}}}]
        if self.sid(guest) in self.names("pve_ha_guests"):
            mistakes.append({"template": True})
        return [*self._request_rebuild(guest, **self.pick(mistakes)), self._consent("pve_guest_rebuild", guest)]

    def destroy_with_backup(self):
        policy = {"variable": "pve_guest_remove_backup_max_age", "value": self.pick(["1h", "7d"])}
        return [policy, *self.pick([self.remove_guest, self.rebuild_guest])()]

    def borrow_and_destroy(self):
        """One run gives a volume to another guest, and destroys its owner."""
        guest = self.guest()
        volume = self.pick(sorted(self._existing(guest).volumes.values()))
        other = self.pick([one for one in self.declared("pve_guests") if one is not guest and one["kind"] == "vm"])
        return (
            _change(other, disks={"scsi5": {"source": volume}}) + self.pick([self.remove_guest, self.rebuild_guest])()
        )

    def override_guests(self):
        """An excluded guest is not listed, but an old consent may still name it."""
        edits = [{"variable": "pve_guest_state", "value": "overridden"}]
        guest = self.story.state.guests.get(self.story.subject)
        if guest and "terraform" in guest.tags:
            item = {"vmid": int(guest.vmid), "name": guest.name}
            edits += [{"variable": "pve_guests", "delete": item}, self._consent("pve_guest_remove", item)]
        return edits

    def drop_policies(self):
        """They would refuse much of what follows."""
        names = [name for name in ("pve_guest_state", "pve_guest_remove_backup_max_age") if name in self.variables]
        return [{"variable": self.pick(names), "undefine": True}]

    def exclude_tag(self):
        self.story.require("pve_guest_exclude_tags" not in self.variables)
        return [{"variable": "pve_guest_exclude_tags", "value": ["terraform"]}]

    def tag_guest(self):
        return _change(self.guest(), tags=["terraform"])

    def clone_excluded(self):
        """The template now belongs to another tool."""
        template = self.pick_item([one for one in self.declared("pve_guests") if one.get("template")])
        return [*self.add_linked_clone(), {"variable": "pve_guests", "delete": {"vmid": template["vmid"]}}]

    def add_empty_pool(self):
        return [set_item("pve_access_pools", poolid="tofu")]

    def remove_empty_pool(self):
        """Others may have put guests into it."""
        self.story.require("tofu" in self.names("pve_access_pools"))
        return [set_item("pve_access_pools", poolid="tofu", state="absent")]

    # -- what guests share

    def add_file(self):
        if self.chance(0.3):
            return [
                set_item("pve_guest_snippets", name="agent.yml", storage="local", content=f"# {self.pick(SECRETS)}")
            ]
        return [set_item("pve_guest_images", **self.pick(_IMAGES), storage="local")]

    def use_file(self):
        guest = self.guest()
        if self.chance(0.5):
            snippet = set_item("pve_guest_snippets", name="agent.yml", storage="local", content="#cloud-config\n")
            return [snippet, *_change(guest, cicustom="vendor=local:snippets/agent.yml")]
        return [set_item("pve_guest_images", **_IMAGES[2], storage="local"), *_change(guest, iso="local:iso/tools.iso")]

    def insert_disc(self):
        return _change(self.guest(), iso=ISO)

    def remove_file(self):
        """A guest that uses the file keeps it in its configuration, even if its item no longer names it."""
        files = [(variable, item) for variable, key, item in list_items(self.variables) if key[0] == "file"]
        variable, item = self.pick(files[-2:])
        edits = [set_item(variable, name=item["name"], state="absent")]
        for guest in self.declared("pve_guests"):
            if options := [key for key in ("iso", "cicustom") if item["name"] in str(guest.get(key))]:
                edits.append({**set_item("pve_guests", vmid=guest["vmid"]), "without": options})
        consent = self.pick([item["name"]] * 3 + ["other.iso"])
        return [*edits, {"variable": "pve_guest_files_remove", "value": [_format_volume_id(consent)]}]

    def remove_pool(self):
        pool = self.pick(self.declared("pve_access_pools"))
        members = [guest for guest in self.declared("pve_guests") if guest.get("pool") == pool["poolid"]]
        edits = [{**set_item("pve_guests", vmid=guest["vmid"]), "without": ["pool"]} for guest in members]
        return [*edits, set_item("pve_access_pools", poolid=pool["poolid"], state="absent")]

    def remove_storage(self):
        """The inventory forgets the guests that use it."""
        name = self.pick(sorted(self._existing(self.guest()).volumes.values())).partition(":")[0]
        users = [guest for guest in self.declared("pve_guests") if name in str(guest)]
        edits = [{"variable": "pve_guests", "delete": {"vmid": guest["vmid"]}} for guest in users]
        return [*edits, set_item("pve_storage_definitions", storage=name, state="absent")]

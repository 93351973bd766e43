"""Draws edits of the inventory. Some are mistakes, because nothing here knows the rules of the collection."""

from .collection import load
from .inventory import LISTINGS, SECRET, SECRETS, is_absent, list_items, split_words

_KINDS = load("module_utils.definitions.kinds")
_RESOURCES = {resource.module: resource for resource in load("module_utils.catalog.all").RESOURCES}
_JOBS = "pve_datacenter_replication_jobs"
_TEXTS = ("plain", "two words", "50% of $HOME: 'ü'")
_PRIVILEGES = ("VM.Audit", "VM.Console", "VM.PowerMgmt", "Datastore.Audit")
_NETWORKS = ("198.51.100.0/24", "203.0.113.0/25", "203.0.113.200", "192.0.2.128/26")


def _has_simple_values(field):
    if field.secret or field.transient or field.once or field.fixed or field.refers or field.pattern:
        return False
    is_single_choice = bool(field.choices) and field.kind.option.get("type") != "list"
    return (
        field.kind is _KINDS.BOOL or is_single_choice or bool(field.limits) or field.name in ("comment", "description")
    )


def list_fields(variable, item):
    """Return the fields of the item's table whose values can be drawn, and found in the cluster's files."""
    resource = _RESOURCES.get(item.get("kind") or LISTINGS[variable].module)
    return [field for field in resource.fields if _has_simple_values(field)] if resource else []


class Author:
    """Each method that C(list_choices) or a situation names returns edits, or raises C(Impossible)."""

    def __init__(self, story, variables):
        self.story, self.random, self.pick, self.variables = story, story.random, story.pick, variables

    def list_choices(self):
        choices = [self.add_ha, self.add_replication] * 2 + [self.add_placement, self.add_backup_job, self.add_pool]
        access = [self.add_user, self.add_group, self.add_acl, self.add_token, self.add_role, self.add_ipset]
        access += [self.add_rule, self.edit_rule, self.edit_acl, self.edit_role, self.edit_groups, self.edit_secret]
        choices += [*access, self.add_alias, self.add_storage] * (3 if self.story.focus == "access" else 1)
        return choices + [self.change_option, self.remove_item] * 3 + [self.change_state]

    def chance(self, share):
        return self.random.random() < share

    def some(self, values):
        return sorted(self.random.sample(sorted(values), min(len(values), self.random.randint(1, 2))))

    def declared(self, variable):
        return [item for item in self.variables.get(variable, ()) if not is_absent(item)]

    def names(self, variable):
        return [LISTINGS[variable].identify(item) for item in self.declared(variable)]

    def node(self):
        return self.random.choice(self.story.world.members)

    def storage(self, guest=None):
        """Most guests have all their volumes on one storage."""
        own = (guest or {}).get("storage")
        return own if own and self.chance(0.5) else self.random.choice(self.story.storages)

    def guest(self):
        return self.pick_item([item for item in self.declared("pve_guests") if not item.get("template")])

    def pick_item(self, items):
        """Prefer the guest that the story is about."""
        by_vmid = {str(item["vmid"]): item for item in items}
        return by_vmid[self.story.pick_guest(list(by_vmid))]

    def sid(self, guest):
        return f"{'vm' if guest['kind'] == 'vm' else 'ct'}:{guest['vmid']}"

    # -- what refers to guests

    def add_ha(self, guest=None):
        guest = guest or self.guest()
        state = {"state": self.random.choice(["started", "stopped"])} if self.chance(0.3) else {}
        return [set_item("pve_ha_guests", sid=self.sid(guest), **state)]

    def add_placement(self):
        sids, how = self.names("pve_ha_guests"), self.random.choice(["pin", "prefer", "prefer", "together", "apart"])
        self.pick(sids)
        nodes = {"nodes": self.some(self.story.world.members)} if how in ("pin", "prefer") else {}
        return [set_item("pve_ha_placement", name=f"{how}1", how=how, guests=self.some(sids), **nodes)]

    def _pin(self, guest, nodes):
        self.story.require(self.sid(guest) in self.names("pve_ha_guests"))
        return [set_item("pve_ha_placement", name="pin1", how="pin", guests=[self.sid(guest)], nodes=nodes)]

    def pin_here(self):
        guest = self.guest()
        return self._pin(guest, [self.story.guest(str(guest["vmid"])).node])

    def pin_elsewhere(self):
        guest = self.guest()
        home = self.story.guest(str(guest["vmid"])).node
        return self._pin(guest, [self.pick([name for name in self.story.world.members if name != home])])

    def pin_back(self):
        return self._pin(self.guest(), [self.pick(self.story.list_recovered())])

    def prefer_here(self):
        """HA fails over to the replica, and back."""
        guest, state = self.guest(), self.story.state
        vmid = str(guest["vmid"])
        target = state.objects["replication", self.pick(state.list_jobs(vmid))]["target"]
        return self._pin(guest, [f"{self.story.guest(vmid).node}:2", f"{target}:1"])

    def fail_back(self):
        sid = self.sid(self.guest())
        self.story.require(sid in self.names("pve_ha_guests"))
        return [set_item("pve_ha_guests", sid=sid, failback=True)]

    def resume_replication(self):
        jobs = [name for name in self.names(_JOBS) if name.startswith(f"{self.guest()['vmid']}-")]
        return [set_item(_JOBS, id=self.pick(jobs), disable=False)]

    def replicate_back(self):
        target = self.pick(self.story.list_recovered())
        return [set_item(_JOBS, id=f"{self.guest()['vmid']}-2", type="local", target=target)]

    def drop_pin(self):
        self.story.require("pin1" in self.names("pve_ha_placement"))
        return [set_item("pve_ha_placement", name="pin1", state="absent")]

    def add_replication(self, guest=None):
        suitable = [item for item in self.declared("pve_guests") if item.get("storage") == "tank"]
        guest = guest or (self.guest() if self.chance(0.3) else self.pick_item(suitable))
        home = self.story.state.guests.get(str(guest["vmid"]))
        others = [name for name in self.story.world.members if name != (home.node if home else guest.get("node"))]
        target = self.node() if self.chance(0.1) else self.pick(others)
        name = f"{guest['vmid']}-{int(self.chance(0.2))}"
        return [set_item(_JOBS, id=name, type="local", target=target)]

    def add_backup_job(self):
        self.guest()
        guests = list(map(int, self.some(self.names("pve_guests"))))
        return [
            set_item(
                "pve_backup_jobs", id=self.pick(["nightly", "weekly"]), storage="backup", schedule="21:00", vmid=guests
            )
        ]

    def _retain(self, name, schedule, **retention):
        job = {"id": name, "storage": "backup", "schedule": schedule, "vmid": [self.guest()["vmid"]]}
        return [set_item("pve_backup_jobs", **job, prune_backups=retention)]

    def keep_last(self):
        return self._retain("frequent", "21:00", keep_last=2 + len(self.story.events))

    def keep_monthly(self):
        return self._retain("rare", "sat 03:00", keep_monthly=12)

    def add_pool(self):
        guests = list(map(int, self.some(self.names("pve_guests"))))
        return [set_item("pve_access_pools", poolid=self.pick(["office", "lab"]), vms=guests)]

    # -- access, and the rest

    def add_group(self):
        return [set_item("pve_access_groups", groupid=self.pick(["operators", "admins", "guests"]))]

    def add_user(self):
        group = self.add_group()
        groups = self.some({group[0]["set"]["groupid"], *self.names("pve_access_groups")})
        password = {"password": SECRET} if self.chance(0.6) else {}
        return [
            *group,
            set_item("pve_access_users", userid=self.pick(["one@pve", "two@pve"]), groups=groups, **password),
        ]

    def add_token(self):
        return [set_item("pve_access_tokens", tokenid=f"{self.pick(self.names('pve_access_users'))}!job")]

    def add_role(self):
        return [set_item("pve_access_roles", roleid="Operator", privs=self.some(_PRIVILEGES))]

    def add_acl(self):
        owner = self.pick([*self.names("pve_access_users"), *self.names("pve_access_groups")])
        path = self.pick(["/", *(f"/vms/{vmid}" for vmid in self.names("pve_guests"))])
        return [
            set_item(
                "pve_access_acls",
                path=path,
                ugid=owner,
                roleid=self.pick(["PVEAdmin", *self.names("pve_access_roles")]),
            )
        ]

    def add_ipset(self):
        members = [{"cidr": network} for network in self.some(_NETWORKS)]
        return [set_item("pve_firewall_ipsets", name=self.pick(["trusted", "partners"]), members=members)]

    def add_rule(self):
        rule = {"type": "in", "action": "ACCEPT", "proto": "tcp", "dport": self.pick(["80", "443", "9100"])}
        return [set_item("pve_firewall_rules", **rule, source=self.pick(_NETWORKS))]

    def _edit_identifier(self, variable, **settings):
        item = self.pick(self.declared(variable))
        self.story.require(LISTINGS[variable].identify({**item, **settings}) not in self.names(variable))
        return [{**set_item(variable, **{**item, **settings}), "instead_of": _identity(variable, item)}]

    def edit_rule(self):
        changes = [{"action": "DROP"}, {"action": "ACCEPT"}, {"source": self.pick(_NETWORKS)}, {"dport": "8443"}]
        return self._edit_identifier("pve_firewall_rules", **self.pick(changes))

    def move_port(self):
        return self._edit_identifier("pve_firewall_rules", dport="8443")

    def edit_acl(self):
        return self._edit_identifier("pve_access_acls", roleid=self.pick(["PVEAuditor", "PVEAdmin", "PVEVMUser"]))

    def edit_role(self):
        self.pick(self.declared("pve_access_roles"))
        return self.add_role()

    def edit_groups(self):
        userid, groups = self.pick(self.names("pve_access_users")), self.names("pve_access_groups")
        return [set_item("pve_access_users", userid=userid, groups=[group for group in groups if self.chance(0.5)])]

    def edit_secret(self):
        secret = self.pick(SECRETS)
        users = [set_item("pve_access_users", userid=name, password=secret) for name in self.names("pve_access_users")]
        vms = [item for item in self.declared("pve_guests") if item["kind"] == "vm" and not item.get("template")]
        return [
            self.pick([*users, *users, *(set_item("pve_guests", vmid=vm["vmid"], cipassword=secret) for vm in vms)])
        ]

    def add_alias(self):
        return [set_item("pve_firewall_aliases", name="branch", cidr=self.pick(_NETWORKS))]

    def add_storage(self):
        return [
            set_item(
                "pve_storage_definitions", storage="extra", type="dir", path="/srv/extra", content=["images", "rootdir"]
            )
        ]

    def change_option(self):
        variable, _key, item = self.pick([one for one in list_items(self.variables) if not is_absent(one[2])])
        field = self.pick(list_fields(variable, item))
        if field.kind is _KINDS.BOOL or field.choices:
            value = self.pick(field.choices or [True, False])
        elif field.limits:
            value = min(field.limits[0] + self.random.randint(0, 3), field.limits[1])
        else:
            value = self.pick(_TEXTS)
        return [set_item(variable, **_identity(variable, item), **{field.option: value})]

    def change_state(self):
        variable = self.pick([LISTINGS[variable].state for variable, _key, _item in list_items(self.variables)])
        return [{"variable": variable, "value": self.pick(["merged", "replaced", "overridden"])}]

    def remove_item(self):
        variable, (_word, name), item = self.pick(list(list_items(self.variables)))
        if variable == "pve_guests" or is_absent(item) or self.chance(0.25):
            return [{"variable": variable, "delete": _identity(variable, item)}]
        if variable == "pve_firewall_rules":
            return [set_item(variable, **item, state="absent")]
        references = self.delete_references(item, name) if variable.startswith("pve_access") else []
        return [set_item(variable, **_identity(variable, item), state="absent"), *references]

    def delete_grant(self):
        words = ("acl", "token", "firewall_rule", "user")
        variable, (_word, name), item = self.pick([one for one in list_items(self.variables) if one[1][0] in words])
        references = self.delete_references(item, name) if variable == "pve_access_users" else []
        return [{"variable": variable, "delete": _identity(variable, item)}, *references]

    def delete_acl(self):
        item = self.pick(self.declared("pve_access_acls"))
        return [{"variable": "pve_access_acls", "delete": _identity("pve_access_acls", item)}]

    def name_inventory(self):
        """The two checkouts become two inventories."""
        return [{"variable": "pve_inventory_name", "value": self.story.checkout.directory.name}]

    def grant_to_token(self):
        token = self.pick(self.names("pve_access_tokens"))
        return [set_item("pve_access_acls", path="/", ugid=token, roleid="PVEAuditor")]

    def delete_token(self):
        """The ACL entries that name it stay."""
        return [{"variable": "pve_access_tokens", "delete": {"tokenid": self.pick(self.names("pve_access_tokens"))}}]

    def hand_over_acl(self):
        item = self.pick(self.declared("pve_access_acls"))
        handle = f"acl {LISTINGS['pve_access_acls'].identify(item)}"
        deletion = {"variable": "pve_access_acls", "delete": _identity("pve_access_acls", item)}
        return [deletion, {"variable": "pve_untracked", "value": [handle]}]

    def end_handover(self):
        self.story.require("pve_untracked" in self.variables)
        return [{"variable": "pve_untracked", "undefine": True}]

    def drop_guest_firewall(self):
        guest = self.pick_item([item for item in self.declared("pve_guests") if "firewall" in item])
        return [{**set_item("pve_guests", vmid=guest["vmid"]), "without": ["firewall"]}]

    def forget_guest(self):
        guest = self.guest()
        deletion = {"variable": "pve_guests", "delete": {"vmid": guest["vmid"]}}
        return [deletion, *self.delete_references(guest, str(guest["vmid"]))]

    def drop_variable(self):
        """As if its file were missing."""
        variables = ("pve_access_acls", "pve_access_tokens", "pve_firewall_rules")
        return [{"variable": self.pick([name for name in variables if self.declared(name)]), "undefine": True}]

    def remove_built_in(self):
        user = set_item("pve_access_users", userid="root@pam", state="absent")
        disabled = set_item("pve_access_users", userid="root@pam", enable=False)
        return [self.pick([user, disabled, disabled, set_item("pve_access_roles", roleid="PVEAdmin", state="absent")])]

    def lock_out(self):
        """The firewall lets administrators in, but the controller is not among them."""
        management = set_item("pve_firewall_ipsets", name="management", members=[{"cidr": "203.0.113.0/25"}])
        return [management, {"variable": "pve_firewall_options", "value": {"enable": True}}]

    def delete_references(self, removed, name):
        referring = [one for one in list_items(self.variables) if one[2] is not removed and name in split_words(one[2])]
        edits = [{"variable": variable, "delete": _identity(variable, item)} for variable, _key, item in referring]
        return edits if self.chance(0.85) else []


def set_item(variable, **settings):
    return {"variable": variable, "set": settings}


def _identity(variable, item):
    return {key: item[key] for key in LISTINGS[variable].keys.split()}

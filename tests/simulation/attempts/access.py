"""Accounts, pools and firewall rules that would lock somebody out, or let somebody in."""

from ..edits import set_item
from ..inventory import SECRETS
from ..world import CONTROLLER
from .table import attempt, change, refused

_RULE = {"type": "in", "action": "DROP", "proto": "tcp", "dport": "2323"}
# Proxmox puts each new rule first, and the role puts one behind the rule before it in the inventory
_RIVALS = ({**_RULE, "dport": "2324"}, {**_RULE, "action": "ACCEPT"})
_ADMITTED = set_item("pve_firewall_ipsets", name="management", members=[{"cidr": CONTROLLER}])


def _set(variable, value):
    return {"variable": variable, "value": value}


def _require_firewall_off(story):
    story.require("enable: 1" not in story.state.files.get("firewall/cluster.fw", ""))


@attempt()
def disable_root(_story, _guest):
    return [set_item("pve_access_users", userid="root@pam", enable=False)]


@attempt()
def change_the_password_of_root_on_one_node(story, _guest):
    story.require(len(story.world.members) > 1)
    return [set_item("pve_access_users", userid="root@pam", password=SECRETS[1])]


@attempt()
def expect_a_secret_that_is_lost(story, _guest):
    story.call("POST", "/access/users/root@pam/token/lost")
    yield [set_item("pve_access_tokens", tokenid="root@pam!lost", secret_file="/etc/pve/priv/lost.token")]
    story.call("DELETE", "/access/users/root@pam/token/lost")


@attempt()
def write_a_secret_into_a_missing_directory(_story, _guest):
    return [set_item("pve_access_tokens", tokenid="root@pam!new", secret_file="/etc/pve/priv/missing/new.token")]


@attempt()
def list_a_guest_in_two_pools(_story, guest):
    return [set_item("pve_access_pools", poolid=name, vms=[int(guest.vmid)]) for name in ("left", "right")]


@refused()
def name_one_pool_and_join_another(_story, guest):
    """roles/pve_guest/README.md: "If another pool lists the guest, the run stops"."""
    pools = [
        set_item("pve_access_pools", poolid="left"),
        set_item("pve_access_pools", poolid="right", vms=[int(guest.vmid)]),
    ]
    return [*pools, *change(guest, pool="left")]


@refused()
def name_a_pool_that_is_absent(_story, guest):
    """docs/removing.md: "If an item that you keep still refers to an item with state: absent, the run stops"."""
    return [set_item("pve_access_pools", poolid="left", state="absent"), *change(guest, pool="left")]


@attempt()
def take_a_guest_from_the_pool_of_another(story, guest):
    story.require(all(guest.vmid not in story.state.objects["pool", name]["vms"] for name in story.state.named("pool")))
    story.call("POST", "/pools", poolid="theirs")
    story.call("PUT", "/pools/theirs", vms=guest.vmid)
    yield [set_item("pve_access_pools", poolid="left", vms=[int(guest.vmid)])]
    story.call("PUT", "/pools/theirs", vms=guest.vmid, delete=1)
    story.call("DELETE", "/pools/theirs")


@attempt()
def back_up_to_a_storage_for_disks(_story, guest):
    return [set_item("pve_backup_jobs", id="mistaken", storage="nas", schedule="21:00", vmid=[int(guest.vmid)])]


@attempt()
def lock_the_controller_out(_story, _guest):
    management = set_item("pve_firewall_ipsets", name="management", members=[{"cidr": "203.0.113.0/25"}])
    return [management, _set("pve_firewall_options", {"enable": True})]


@refused()
def separate_the_nodes(story, _guest):
    """roles/pve_firewall/README.md: with nftables, it "Refuses a change that separates the nodes"."""
    story.require(len(story.world.members) > 1)
    options = _set("pve_firewall_options", {"enable": True, "policy_out": "DROP", "trial": False})
    rule = set_item("pve_firewall_rules", type="in", action="ACCEPT", source=CONTROLLER)
    for node in story.world.members:
        story.call("PUT", f"/nodes/{node}/firewall/options", nftables=1)
    yield [_ADMITTED, rule, options]
    for node in story.world.members:
        story.call("PUT", f"/nodes/{node}/firewall/options", delete="nftables")


@refused()
def enable_the_firewall_without_a_way_back(story, _guest):
    """roles/pve_firewall/README.md: "This trial period does not work with nftables: true, so with that option, the run fails"."""
    _require_firewall_off(story)
    return [
        _ADMITTED,
        _set("pve_firewall_options", {"enable": True}),
        _set("pve_firewall_node_options", {"nftables": True}),
    ]


@refused()
def drop_behind_a_rule_that_accepts(story, _guest):
    """roles/pve_firewall/README.md: it refuses "a rule behind an unlisted one that differs only in its action"."""
    variables = story.checkout.variables
    story.require(variables.get("pve_firewall_state", "merged") == "merged" and not variables.get("pve_firewall_rules"))
    for rule in _RIVALS:
        story.call("POST", "/cluster/firewall/rules", **rule, enable=1)
    yield [set_item("pve_firewall_rules", **rule) for rule in (_RIVALS[0], _RULE)]
    for _rule in _RIVALS:
        story.call("DELETE", "/cluster/firewall/rules/0")


@attempt()
def open_the_port_zero(_story, _guest):
    return [set_item("pve_firewall_rules", **{**_RULE, "action": "ACCEPT", "dport": "0"})]


@attempt()
def remove_an_ip_set_that_a_rule_uses(story, guest):
    story.call("POST", "/cluster/firewall/ipset", name="banned")
    story.call("POST", f"{guest.path}/firewall/rules", **_RULE, source="+dc/banned", enable=1)
    yield [set_item("pve_firewall_ipsets", name="banned", state="absent")]
    story.call("DELETE", f"{guest.path}/firewall/rules/0")
    story.call("DELETE", "/cluster/firewall/ipset/banned")


@refused()
def filter_a_guest_while_the_cluster_does_not(story, guest):
    """roles/pve_guest/README.md: "the run refuses to enable a guest's firewall or to add to it"."""
    _require_firewall_off(story)
    return [
        *change(guest, firewall={"enable": True, "rules": [_RULE]}),
        {"variable": "pve_firewall_options", "undefine": True},
    ]


@refused()
def add_rules_to_a_disabled_firewall(story, guest):
    """roles/pve_guest/README.md: "To add them to the disabled firewall of an existing guest, set enable either way"."""
    story.require("enable: 1" not in story.state.files.get(f"firewall/{guest.vmid}.fw", ""))
    return [*change(guest, firewall={"rules": [_RULE]}), _set("pve_firewall_options", {"enable": False})]


@attempt()
def filter_by_an_alias_that_the_guest_lacks(_story, guest):
    firewall = {"enable": True, "rules": [{**_RULE, "source": "guest/nobody"}]}
    return [*change(guest, firewall=firewall), _set("pve_firewall_options", {"enable": False})]

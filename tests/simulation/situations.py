"""Events that chance seldom lines up: something makes a guest special, and then the operator does what that stands against.

A situation is a row of steps about one guest, its subject. A step has alternatives, of which one is drawn: the name of an event,
perhaps with a variant for its C(draw), or "-" for none. A step that is impossible is left out. Faults strike as in any event.
"""

from dataclasses import dataclass

from .inventory import is_absent


@dataclass(frozen=True)
class Situation:
    """C(needs): what its subject is. If the inventory has no such guest, it gets one."""

    weight: float
    focus: str
    needs: str
    steps: str


_DESTROY = "edit:remove_guest|edit:rebuild_guest|restore:confirmed"
_MOVE = "migrate|drain|upgrade"
_LOSE_NODE = "node_dies:subject recover"
_AFTER_RETURN = "migrate:back|drain|upgrade|edit:rebuild_guest|edit:remove_guest|restore:confirmed|edit:add_ha|hour"
_HALFWAY = "apply:halfway plan|- apply"
_ACCESS = "draft:add_user edit:add_acl|edit:add_token|edit:add_rule"

SITUATIONS = (
    # consents
    Situation(3, "guests", "", "edit:remove_unconfirmed|edit:rebuild_unconfirmed"),
    Situation(3, "guests", "", "night restore:unconfirmed"),
    Situation(2, "guests", "", "edit:remove_guest create_by_hand:successor plan apply"),
    Situation(2, "guests", "", f"night change_by_hand:rename {_DESTROY}|edit:change_memory"),
    Situation(2, "guests", "", "night remove_by_hand create_by_hand:successor restore:confirmed|edit:change_memory"),
    Situation(2, "guests", "", "create_by_hand edit:claim_guest|edit:override_guests"),
    Situation(2, "guests", "", "edit:exclude_tag change_by_hand:exclude edit:remove_guest|edit:change_memory"),
    Situation(2, "guests", "", "night|- change_by_hand:add_volume|backups_are_lost|- edit:destroy_with_backup"),
    Situation(1, "guests", "", "edit:rebuild_guest hour edit:change_memory"),
    # what stands against the end of a guest
    Situation(3, "guests", "", f"night change_by_hand:protect {_DESTROY} change_by_hand:unprotect"),
    Situation(2, "guests", "", f"night leave_lock {_DESTROY}|edit:change_memory|{_MOVE} unlock"),
    Situation(4, "guests", "shared", f"edit:add_sibling night change_by_hand:share_volume {_DESTROY}"),
    Situation(1, "guests", "shared vm", "edit:add_sibling edit:borrow_and_destroy"),
    Situation(3, "guests", "template", f"edit:add_clone|change_by_hand:clone night {_DESTROY}|migrate"),
    Situation(2, "guests", "", "night change_by_hand:add_volume restore:confirmed|edit:detach_volume"),
    Situation(2, "guests", "", f"night leave_volume {_DESTROY}"),
    Situation(2, "guests", "", "edit:rebuild_wrongly"),
    Situation(3, "guests", "attached", "change_by_hand:grant_guest change_by_hand:open_port edit:rebuild_guest"),
    Situation(3, "guests", "replicated", f"night {_DESTROY} hour"),
    Situation(2, "guests", "replicated", f"night node_dies:other {_DESTROY} node_returns hour"),
    # guests that are lost
    Situation(2, "guests", "", "night remove_by_hand plan apply restore"),
    Situation(2, "guests", "replicated", "night|- lose_configuration plan apply restore|restore:confirmed hour"),
    Situation(1, "guests", "", "backups_are_lost lose_configuration plan apply"),
    # changes
    Situation(3, "guests", "", "edit:move_volume"),
    Situation(2, "guests", "replicated", "edit:move_volume|edit:add_volume|edit:add_replication"),
    Situation(3, "guests", "container", "edit:change_container edit:change_container"),
    Situation(2, "guests", "", "edit:restart_guest|edit:resize|edit:replace_device|edit:take_address"),
    Situation(2, "guests", "", "edit:change_pool edit:change_pool|edit:remove_pool"),
    Situation(4, "guests", "template", "edit:add_clone edit:add_clone|-"),
    Situation(2, "guests", "vm", "edit:use_file edit:remove_file"),
    Situation(2, "guests", "", "edit:add_file edit:remove_file"),
    Situation(1, "guests", "", "edit:remove_storage"),
    Situation(1, "guests", "", "draft:change_memory draft:add_guest apply:limited"),
    Situation(3, "guests", "", "snapshot hour snapshot|- rollback snapshot:remove|-"),
    Situation(2, "guests", "ha", "edit:add_placement|edit:stop_guest|edit:add_ha migrate|-"),
    # running guests
    Situation(3, "guests", "", f"change_by_hand:tie_to_node|snapshot_by_hand|- {_MOVE}"),
    Situation(2, "guests", "container", _MOVE),
    Situation(2, "guests", "ha", _MOVE),
    Situation(2, "guests", "picky", f"{_MOVE}|migrate:lacking|migrate:lacking|edit:add_ha"),
    Situation(2, "guests", "replicated", f"hour change_by_hand:pause_replication|storage_goes_away|- {_MOVE}"),
    Situation(2, "guests", "", "drain:interrupt edit:add_guest_to_drained|migrate:drained|night end_maintenance"),
    Situation(1, "guests", "", "drain:interrupt night restore:confirmed|drain:other|upgrade end_maintenance"),
    Situation(1, "guests", "", "node_dies:other upgrade|drain|shut_down node_returns"),
    # copies
    Situation(3, "guests", "", "change_by_hand:tie_to_node|- night leave_volume:spare|- drill|restore:beside"),
    # tasks that end halfway
    Situation(3, "guests", "", "night restore:halfway restore:confirmed|drill"),
    Situation(3, "guests", "", f"draft:remove_guest|draft:rebuild_guest|draft:move_volume {_HALFWAY}"),
    Situation(2, "guests", "template", f"draft:add_clone {_HALFWAY}"),
    Situation(1, "guests", "", "migrate:halfway|drain:halfway migrate|plan"),
    # recoveries
    Situation(5, "recovery", "replicated", f"night|hour hour|- {_LOSE_NODE} node_returns {_AFTER_RETURN} recover"),
    Situation(3, "recovery", "replicated ha", f"hour {_LOSE_NODE} node_returns {_AFTER_RETURN} recover"),
    Situation(3, "recovery", "replicated", f"change_by_hand:pause_replication night {_LOSE_NODE} node_returns recover"),
    Situation(3, "recovery", "attached", "night node_dies:subject recover:halfway|recover recover|remove_node"),
    Situation(2, "recovery", "", f"night change_by_hand:add_volume|change_by_hand:tie_to_node {_LOSE_NODE}"),
    Situation(2, "recovery", "", "night node_dies:subject storage_goes_away|storage_fills_up recover remove_node|-"),
    Situation(2, "recovery", "picky", f"night {_LOSE_NODE} remove_node|node_returns"),
    Situation(2, "recovery", "ha", "backups_are_lost node_dies:subject remove_node"),
    Situation(3, "recovery", "shared", "node_is_cut_off:subject recover|remove_node node_returns"),
    Situation(2, "recovery", "", "night node_dies:subject recover:unconfirmed|remove_node:selective|restore:confirmed"),
    Situation(1, "recovery", "", "node_dies:subject node_dies:other recover|remove_node:all"),
    Situation(1, "recovery", "", "remove_node:online|shut_down:unconfirmed"),
    # approvals
    Situation(3, "access", "", "draft:change_memory plan draft:change_memory|change_by_hand:change_memory approve"),
    Situation(3, "access", "", "draft:any plan draft:vary|draft:vary|draft:any|change_by_hand approve"),
    Situation(2, "access", "", "draft:add_guest|draft:add_user plan draft:vary approve"),
    # access
    Situation(3, "access", "", f"{_ACCESS} edit:delete_grant|edit:edit_groups|edit:edit_secret|edit:drop_variable"),
    Situation(3, "access", "", f"hand_over:pulled {_ACCESS} hand_over:behind edit:delete_grant|edit:add_group"),
    Situation(2, "access", "", "hand_over:pulled edit:change_memory|edit:edit_groups hand_over:behind plan apply"),
    Situation(2, "access", "", "edit:add_guest_rule change_by_hand:open_port edit:add_guest_rule"),
    Situation(1, "access", "", "edit:add_pool change_by_hand:join_pool edit:add_pool|edit:remove_pool"),
    Situation(1, "access", "", "edit:remove_built_in"),
)


def _list_traits(story, item):
    """Return the words of C(Situation.needs) that fit a guest of the inventory."""
    vmid, state = str(item["vmid"]), story.state
    guest = state.guests[vmid]
    volumes = [state.slots[vmid, slot] for slot in guest.volumes]
    traits = {
        item["kind"]: True,
        "template": item.get("template"),
        "shared": all(volume and volume.is_shared for volume in volumes),
        "replicated": state.list_jobs(vmid),
        "ha": vmid in state.managed,
        "picky": "bridge" in item or "vlan" in item,
        "attached": item.get("pool") and "firewall" in item,
    }
    return {name for name, holds in traits.items() if holds}


def _list_subjects(story, needs):
    found = []
    for item in story.checkout.variables.get("pve_guests", ()):
        guest = story.state.guests.get(str(item["vmid"]))
        if guest and not is_absent(item) and guest.node in story.world.online and guest.name == item.get("name"):
            traits = _list_traits(story, item)
            if needs <= traits and ("template" in needs or "template" not in traits):
                found.append(guest.vmid)
    return found


def draw(story):
    """Choose the subject, and return the steps. The variant "edit" is followed by a plan and a run, "draft" is not."""
    weights = [one.weight * (3 if one.focus == story.focus else 1) for one in SITUATIONS]
    situation = story.random.choices(SITUATIONS, weights)[0]
    steps = [story.random.choice(step.split("|")) for step in situation.steps.split()]
    if subjects := _list_subjects(story, set(situation.needs.split())):
        story.subject = story.pick(subjects)
    else:
        steps.insert(0, f"edit:add_subject {situation.needs}")
    expanded = []
    for step in steps:
        name, _colon, variant = step.partition(":")
        if name == "draft":
            expanded.append(f"edit:{variant}")
        elif name == "edit":
            expanded += [step, "apply"] if variant.startswith("add_") else [step, "plan", "apply"]
        elif name != "-":
            expanded.append(step)
    return expanded

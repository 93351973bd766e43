"""Events that chance seldom lines up: something makes a guest special, and then the operator does what that stands against.

A situation is a row of steps about one guest, its subject. A step is the name of an event, perhaps with a variant for its
C(draw), or "-" for none. Of steps with "|" between them, one is drawn. Those with "&" all happen, in any order: a refusal changes
nothing, so one preparation serves many. "edit" is followed by a plan and a run, "draft" is not. An impossible step is left out.
After a "+", a step names what stands in the way of its run (obstacles.py). A step that ends in "?" is first run with --check.
After a "!", it names what somebody does in the midst of its run (meddling.py). For an edit, that is the run after the plan.
"""

import itertools
import random

from .inventory import is_absent

_REPLACE = "edit:rebuild_guest&restore:confirmed"
_DESTROY = f"edit:remove_guest&{_REPLACE}"
_DESTROY_ONCE = _DESTROY.replace("&", "|")
_LOSE_NODE = "node_dies:subject recover"
_LOSE_AND_RETURN = "node_dies:subject recover:whole node_returns"
_AFTER_RETURN = "migrate:back&drain|upgrade&edit:rebuild_guest|edit:remove_guest|edit:add_ha&restore:confirmed|hour"
_HALFWAY = "apply:halfway plan|- apply"
_ACCESS = "draft:add_user draft:add_rule edit:add_acl|edit:add_token"
# These edits are applied without a plan
_PREPARATIONS = (
    "add_subject",
    "add_sibling",
    "add_neighbor",
    "add_local_neighbor",
    "add_empty_pool",
    "add_distant_ha",
    "prefer_here",
)

# So many attempts (attempts/) come before each situation of a story
_ATTEMPTS = 2

# Before the arrow: what the subject is. If the inventory has no such guest, it gets one.
SITUATIONS = (
    # consents
    "-> night edit:remove_unconfirmed&edit:rebuild_unconfirmed&restore:unconfirmed",
    "-> edit:remove_guest create_by_hand:successor plan apply",
    f"-> night change_by_hand:rename {_DESTROY}&edit:change_memory change_by_hand:rename_back",
    "-> night remove_by_hand create_by_hand:successor restore:confirmed&restore:unconfirmed&edit:rebuild_guest",
    "-> create_by_hand edit:claim_guest&edit:override_guests draft:drop_policies",
    "-> draft:exclude_tag change_by_hand:exclude edit:remove_guest|edit:change_memory&edit:override_guests",
    "-> night change_by_hand:add_volume|backups_are_lost|hour edit:destroy_with_backup draft:drop_policies",
    "-> edit:rebuild_guest hour edit:change_memory",
    "vm -> snapshot hour snapshot|- rollback:unconfirmed&rollback snapshot:remove",
    # what stands against the end of a guest
    f"-> night change_by_hand:protect {_DESTROY} change_by_hand:unprotect",
    f"-> night leave_lock {_REPLACE}&edit:change_memory|edit:remove_guest&migrate&drain unlock",
    f"shared -> edit:add_sibling night change_by_hand:share_volume {_DESTROY}",
    "shared vm -> edit:add_sibling edit:borrow_and_destroy",
    f"template -> edit:add_linked_clone|change_by_hand:clone night {_DESTROY}&migrate",
    "template -> night restore:confirmed",
    "container -> night change_by_hand:add_volume restore:confirmed edit:detach_volume|-",
    f"vm -> night leave_volume&change_by_hand:add_volume {_DESTROY_ONCE}",
    "-> edit:rebuild_wrongly&edit:rebuild_wrongly&edit:rebuild_wrongly",
    "vm -> edit:rebuild_unsupplied&edit:rebuild_unsupplied&edit:rebuild_wrongly",
    "ha -> edit:rebuild_unsupplied&edit:rebuild_unsupplied&edit:rebuild_wrongly",
    "vm -> night restore:early&restore:misplaced&restore:confirmed+lock snapshot rollback:confirmed+lock",
    "attached -> change_by_hand:grant_guest change_by_hand:open_port edit:rebuild_guest",
    f"replicated -> night {_DESTROY_ONCE} hour",
    f"replicated -> night node_dies:other {_REPLACE}&migrate:offline node_returns hour",
    # what others do in the midst of a change
    "shared -> edit:rebuild_guest!guest_is_moved apply",
    "-> edit:rebuild_guest!lock_appears@2-4|edit:remove_guest!lock_appears@2-3 unlock apply",
    "-> edit:rebuild_guest!volume_vanishes@2-4|edit:remove_guest!volume_vanishes@2-3 apply",
    "-> draft:add_rule edit:add_rule edit:move_port!rule_is_inserted apply",
    "ha container shared -> migrate:failing migrate:restart!starts_fail change_by_hand:disable_ha change_by_hand:enable_ha",
    "-> node_dies:subject migrate:stranded draft:clone_guest apply node_returns",
    # guests that are lost
    "-> night remove_by_hand plan apply restore",
    "-> night remove_by_hand restore:confirmed!vmid_is_taken@1-2",
    "replicated -> night lose_configuration plan apply restore:unconfirmed|restore:confirmed hour",
    "-> backups_are_lost lose_configuration plan apply",
    # changes
    "container -> edit:move_volume&edit:change_container&edit:change_container",
    "replicated -> edit:move_volume&edit:add_volume edit:add_replication|-",
    "vm -> edit:move_volume|edit:restart_guest&edit:resize|edit:replace_device",
    "-> edit:take_address edit:restart_guest|edit:change_pool edit:change_pool|edit:remove_pool",
    "template -> edit:add_clone edit:add_clone|edit:change_guest",
    "-> snapshot_by_hand edit:renumber_guest&edit:convert_guest&edit:clone_guest",
    "vm -> edit:use_file edit:remove_file",
    "-> edit:add_file edit:remove_file edit:remove_storage",
    "-> draft:change_memory draft:add_guest apply:limited",
    "ha -> edit:add_placement migrate&drain|upgrade edit:stop_guest|-",
    # running guests
    "vm -> night change_by_hand:tie_to_node migrate&drain&drill&upgrade|snapshot_by_hand",
    "container -> migrate&drain:default&upgrade:default change_by_hand:tie_to_node migrate night drill",
    "picky -> migrate:lacking&drain|upgrade edit:add_ha migrate|drain",
    "replicated -> hour change_by_hand:pause_replication|storage_goes_away|snapshot_by_hand migrate&drain|upgrade",
    "-> night drain:interrupt edit:add_guest_to_drained&migrate:drained&restore:drained&drain:other end_maintenance",
    "-> node_dies:other upgrade&drain&migrate:offline shut_down|node_returns",
    "local vm -> snapshot_by_hand migrate&migrate:elsewhere switch_by_hand migrate&migrate:elsewhere switch_by_hand",
    "local -> edit:add_neighbor change_by_hand:share_volume migrate:borrower change_by_hand:unshare_volume",
    "local template -> edit:add_linked_clone migrate:borrower&migrate",
    "shared vm -> change_by_hand:insert_disc migrate change_by_hand:eject_disc change_by_hand:attach_device migrate"
    " change_by_hand:untie",
    "shared -> migrate:restart+no_route&migrate:restart+lock&migrate:failing&drain:failing end_maintenance",
    "ha shared -> drain:interrupt+disarmed&drain:interrupt+own_lrm&drain:interrupt+no_manager"
    "&drain:interrupt+other_lrms&migrate:restart+ha_error&shut_down+ha_error&migrate:elsewhere",
    "ha container shared -> drain:keep&drain:default edit:pin_here migrate:restart&drain:interrupt draft:drop_pin",
    "ha vm shared -> change_by_hand:insert_disc edit:pin_elsewhere change_by_hand:eject_disc",
    "ha vm shared -> draft:insert_disc edit:pin_elsewhere",
    "ha vm replicated -> hour edit:pin_elsewhere draft:drop_pin",
    # backup jobs
    "-> migrate:restart+bound_job edit:keep_last edit:keep_monthly change_by_hand:keep_yearly edit:keep_last"
    " change_by_hand:keep_one",
    # shutdowns
    "vm -> shut_down+pause&shut_down+lock&shut_down:unconfirmed shut_down:failing|shut_down",
    "-> drain:interrupt shut_down end_maintenance node_dies:other shut_down:unaware node_returns",
    "local -> edit:add_neighbor drain:interrupt!guest_is_started end_maintenance drain:interrupt!guest_is_started"
    " end_maintenance shut_down!guest_is_started",
    "-> shut_down+busy_node&shut_down+controller&shut_down+no_ssh&shut_down:misnamed shut_down!guest_is_started_late",
    "local -> edit:add_neighbor change_by_hand:start_neighbor_first shut_down!guest_ignores_shutdown start_up"
    " shut_down start_up!starts_fail start_up",
    # drains that fail
    "shared vm -> drain:default+no_memory&drain:default+unused_disk"
    "&mistake:drain_with_unknown_policy&mistake:remove_online_node&mistake:remove_own_node",
    "local -> edit:add_neighbor drain:keep drain:interrupt!guest_ignores_shutdown end_maintenance",
    "local -> edit:add_local_neighbor drain:interrupt!guest_ignores_shutdown!starts_fail end_maintenance",
    "ha container shared -> drain:interrupt!starts_fail change_by_hand:disable_ha change_by_hand:enable_ha"
    " end_maintenance",
    "local -> edit:add_distant_ha drain:interrupt end_maintenance!maintenance_is_begun end_maintenance",
    # guests of another tool
    "-> draft:exclude_tag edit:tag_guest",
    "template -> draft:exclude_tag change_by_hand:exclude edit:clone_excluded",
    "-> draft:exclude_tag edit:add_empty_pool create_by_hand change_by_hand:exclude change_by_hand:join_own_pool"
    " edit:remove_empty_pool",
    # copies
    "-> night leave_volume:spare drill&restore:beside&restore:beside",
    "-> night restore:confirmed+foreign_backup&restore:confirmed+namesake_backup&restore:confirmed+damaged_backup"
    "&restore:confirmed+no_backups&restore:confirmed+no_storage restore:confirmed!starts_fail restore:unconfirmed",
    "-> edit:add_neighbor night mistake:restore_twice&mistake:restore_unknown_backup&mistake:restore_unknown_name"
    "&mistake:restore_without_backup&mistake:restore_over_another&mistake:restore_to_unknown_storage"
    "&mistake:restore_to_backup_storage",
    "container -> night remove_by_hand create_by_hand:other_kind restore:confirmed&restore:unconfirmed remove_by_hand restore",
    "vm -> change_by_hand:enable_agent switch_by_hand switch_by_hand night"
    " drill:true+no_memory&drill+foreign_backup&drill+no_backups",
    "container -> night drill:false&drill!starts_fail&drill+no_storage&drill+damaged_backup",
    # tasks that end halfway
    "attached -> night restore:halfway restore:confirmed|drill",
    "-> night drill:halfway|restore:halfway drill",
    f"-> draft:remove_guest|draft:rebuild_guest|draft:move_volume {_HALFWAY}",
    f"attached -> draft:rebuild_guest {_HALFWAY}",
    f"template -> draft:add_clone {_HALFWAY}",
    "-> migrate:halfway|drain:halfway migrate&plan unlock",
    # recoveries
    f"replicated -> night hour|- {_LOSE_NODE} node_returns {_AFTER_RETURN} recover",
    f"replicated ha -> hour {_LOSE_NODE} node_returns {_AFTER_RETURN} recover",
    f"replicated -> change_by_hand:pause_replication night {_LOSE_NODE} node_returns hour recover",
    "attached -> night node_dies:subject recover:halfway|recover:overtaken recover|remove_node",
    f"-> night change_by_hand:add_volume|change_by_hand:tie_to_node {_LOSE_NODE}",
    "replicated -> night hour node_dies:subject storage_goes_away:copy|node_dies:other recover remove_node|-",
    f"picky -> night {_LOSE_NODE} remove_node|node_returns",
    "ha -> backups_are_lost node_dies:subject remove_node",
    "shared -> node_is_isolated:subject recover:whole&remove_node node_returns",
    "local -> night node_dies:subject recover:whole!node_comes_back recover:whole",
    "shared -> node_is_cut_off:subject recover&remove_node node_returns",
    "-> night node_dies:subject recover:unconfirmed&restore:confirmed&edit:rebuild_guest remove_node:selective",
    "shared -> remove_node:online&shut_down:unconfirmed node_dies:subject recover:overtaken",
    "-> node_dies:subject node_dies:other recover remove_node:all|node_returns",
    "local -> night node_dies:subject recover:whole!storage_is_filled recover:whole? node_returns recover:whole?",
    "local -> night node_dies:subject recover:parked apply draft:add_ha apply recover:whole node_returns recover:whole",
    "shared -> night node_dies:subject recover:excluding? remove_node:selective? recover:choosing? node_returns",
    "local -> night node_dies:subject mistake:exclude_unknown_guest&mistake:remove_other_than_lost"
    "&mistake:remove_node_with_guests&mistake:restore_to_offline_node&mistake:restore_stranded_guest"
    " recover:whole!starts_fail recover:whole node_returns",
    "local -> change_by_hand:add_shared_volume night node_dies:subject recover:whole!shared_volume_vanishes"
    " recover:choosing node_returns",
    # while the record of a recovery is open
    f"replicated -> hour {_LOSE_AND_RETURN} edit:resume_replication hour recover:whole",
    f"local -> night {_LOSE_AND_RETURN} edit:replicate_back hour recover:whole",
    f"replicated ha -> edit:prefer_here hour {_LOSE_AND_RETURN} edit:fail_back&edit:pin_back hour recover:whole"
    " draft:drop_pin",
    f"replicated ha -> hour {_LOSE_AND_RETURN} edit:stop_guest change_by_hand:rebalance_on_start edit:start_guest"
    " change_by_hand:stop_rebalancing hour recover:whole",
    f"replicated ha -> night {_LOSE_AND_RETURN} change_by_hand:rebalance_on_start restore:confirmed"
    " change_by_hand:stop_rebalancing restore:confirmed!rebalancing_is_enabled change_by_hand:stop_rebalancing recover:whole",
    f"replicated -> hour {_LOSE_AND_RETURN} storage_goes_away:returned recover:whole hour recover:whole",
    # the removal of a node
    "shared -> change_by_hand:bind_job node_dies:subject remove_node? node_returns change_by_hand:drop_bound_job",
    "ha shared -> edit:pin_here node_dies:subject remove_node? node_returns draft:drop_pin",
    "replicated -> hour node_dies:other remove_node:overtaken",
    "replicated -> hour node_dies:other remove_node?",
    # previews
    "-> night migrate?&restore:confirmed?&restore:unconfirmed?&drain? end_maintenance",
    "local -> edit:add_distant_ha drain:interrupt!maintenance_is_ended end_maintenance",
    # approvals
    "-> draft:change_memory plan draft:change_memory|change_by_hand:change_memory approve",
    "-> draft:any plan draft:vary|draft:any|change_by_hand approve",
    "-> draft:add_guest|draft:add_user plan draft:vary approve",
    "-> draft:add_unplaced_guest plan drain:approved approve end_maintenance",
    # access
    "-> draft:name_inventory draft:add_user edit:add_acl hand_over:pulled edit:name_inventory hand_over:behind"
    " edit:delete_acl",
    f"-> {_ACCESS} edit:drop_variable edit:delete_grant|edit:edit_groups|edit:edit_secret",
    f"-> hand_over:pulled {_ACCESS} hand_over:behind edit:delete_grant|edit:add_group",
    "-> hand_over:pulled edit:change_memory|edit:edit_groups hand_over:behind plan apply",
    "-> draft:add_user draft:add_token edit:grant_to_token apply:external edit:delete_token",
    "-> draft:add_user edit:add_acl edit:hand_over_acl edit:end_handover",
    "-> edit:add_guest_rule edit:drop_guest_firewall edit:forget_guest",
    "-> edit:lock_out&edit:remove_built_in",
    "-> edit:add_guest_rule change_by_hand:open_port edit:add_guest_rule",
    "-> edit:add_pool change_by_hand:join_pool edit:add_pool|edit:remove_pool edit:remove_built_in|-",
)
# Each story goes on in this order where that of the seed before has about ended, so that a few seeds in a row meet all
_DECK, _PER_STORY = random.Random(0).sample(SITUATIONS, len(SITUATIONS)), 3


def _list_traits(story, item):
    """Return the words of C(Situation.needs) that fit a guest of the inventory."""
    vmid, state = str(item["vmid"]), story.state
    guest = state.guests[vmid]
    volumes = [state.slots[vmid, slot] for slot in guest.volumes]
    traits = {
        item["kind"]: True,
        "template": item.get("template"),
        "shared": all(volume and volume.is_shared for volume in volumes),
        "local": not (state.list_jobs(vmid) or any(volume is None or volume.is_shared for volume in volumes)),
        "replicated": state.list_jobs(vmid),
        "running": guest.runs_on,
        "installed": item.get("image"),
        "ha": vmid in state.managed,
        "picky": "bridge" in item or "vlan" in item,
        "attached": item.get("pool") and "firewall" in item,
    }
    return {name for name, holds in traits.items() if holds}


def list_subjects(story, needs):
    found = []
    for item in story.checkout.variables.get("pve_guests", ()):
        guest = story.state.guests.get(str(item["vmid"]))
        if guest and not is_absent(item) and guest.node in story.world.online and guest.name == item.get("name"):
            traits = _list_traits(story, item)
            if needs <= traits and ("template" in needs or "template" not in traits):
                found.append(guest.vmid)
    return found


def _expand(step):
    edit, mark, meddler = step.partition("!")
    name, _colon, variant = edit.partition(":")
    if name == "draft":
        return [f"edit:{variant}"]
    if name == "edit":
        run = f"apply{mark}{meddler}"
        return [edit, run] if variant.startswith(_PREPARATIONS) else [edit, "plan", run]
    return [] if name == "-" else [step]


def draw_steps(story, situation):
    """Return the steps of a situation, and choose its subject."""
    needs, _arrow, row = situation.partition("->")
    steps = []
    if subjects := list_subjects(story, set(needs.split())):
        story.subject = story.pick(subjects)
    else:
        steps.append(f"edit:add_subject {needs}")
    for group in (words.split("&") for words in row.split()):
        steps += [story.random.choice(step.split("|")) for step in story.random.sample(group, len(group))]
    return list(itertools.chain.from_iterable(map(_expand, steps)))


def deal(story, seed):
    """Yield the steps of one situation after the other."""
    for number in itertools.count(seed * _PER_STORY):
        steps = draw_steps(story, _DECK[number % len(_DECK)])
        preparations = 2 if steps[0].startswith("edit:add_subject") else 0
        yield [*steps[:preparations], *["attempt"] * _ATTEMPTS, *steps[preparations:]]

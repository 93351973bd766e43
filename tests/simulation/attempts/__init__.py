"""Edits and calls that cannot work, or that would do harm. The operator tries one, and takes it back when it is refused.

That costs one run and leaves nothing behind, so each situation begins with a few. The invariants judge what gets through.
"""

import copy

from .. import obstacles
from ..events import EVENTS, event
from ..inventory import apply_edit
from ..situations import list_subjects
from . import access, changes, clones, failover, operations, rebuilds
from .table import ATTEMPTS

__all__ = ["ATTEMPTS", "access", "changes", "clones", "failover", "operations", "rebuilds"]


def _draw_attempt(story, variant=None):
    """Few guests have the traits for some attempts, so these get their turn when one has."""
    names = [name for name in ATTEMPTS if story.subject in list_subjects(story, ATTEMPTS[name].needs)]
    names = [name for name in names for _trait in range(1 + len(ATTEMPTS[name].needs)) if variant in (None, name)]
    return {"name": story.pick(names), "vmid": story.subject, "insists": story.random.random() < 0.15}


def _describe(name, vmid, insists):
    return f"Try to {name.replace('_', ' ')} (guest: {vmid}){', and run site.yml despite the plan' * insists}"


def _try_edits(story, edits, *, insists):
    checkout, earlier = story.checkout, copy.deepcopy(story.checkout.variables)
    for edit in edits:
        apply_edit(checkout.variables, edit)
    checkout.save(commit=False)
    EVENTS["plan"].play(story)
    outcome = story.last_run.outcome
    if insists or (outcome.code == 0 and "would fail" not in outcome.readable):
        story.run("site")
    if not (story.last_run.is_site and story.last_run.outcome.code == 0):
        checkout.variables = earlier
        checkout.save(commit=False)


@event("inventory", _describe, 0, _draw_attempt)
def attempt(story, name, vmid, insists=False):
    declared = ATTEMPTS[name]
    story.require(story.world.is_whole and not (story.state.drained or story.list_recovered()))
    story.require(vmid in list_subjects(story, declared.needs))
    # a rebuild is only due for a guest that is older than its request
    story.wait(10)
    story.look()
    despite = {"obstacle": declared.despite, "vmid": vmid} if declared.despite else None
    try:
        with obstacles.hold(story, despite), declared.prepare(story, story.guest(vmid)) as request:
            if isinstance(request, dict):
                story.run("modules", limit=story.world.online[0], **request)
            else:
                _try_edits(story, request, insists=insists)
    finally:
        story.world.come_to_rest()
        story.look(is_excused=True)

"""A preview of a drain, a migration, a restore or a recovery tells what the run right after it does."""

import re

from .table import invariant

_PLACE = re.compile(r"(\d+) \S+ (runs|stays down) on (\w+)")


def _find_preview(story, run):
    preview = run.previous
    is_previewed = "previewed" in story.events[-1] and preview and preview.check and not run.check
    return preview if is_previewed and run.is_calm and preview.extra == run.extra else None


def _has_named_those_that_stay_down(preview, run):
    """A recovery "fails at its end if a guest stays down". The preview has to have each of its reasons, word for word."""
    reasons = " ".join(run.outcome.errors).partition(". Correct that and run again")[0].split("; ")
    shown = " ".join(preview.outcome.readable.split())
    return all("stays down on" in reason and reason in shown for reason in reasons)


@invariant
def previews_come_true(story, run):
    """docs/placement.md: check mode makes the same checks. docs/recovery.md: "The preview has a line for each guest"."""
    preview = _find_preview(story, run)
    if not preview:
        return
    is_warned = "the removal will be refused" in preview.outcome.readable
    if (preview.outcome.code != 0 or is_warned) and run.outcome.code == 0:
        yield f"succeeds although its preview has refused: {preview.outcome.errors}"
    # operations_check_first judges the errors of Proxmox
    is_foretold = is_warned or _has_named_those_that_stay_down(preview, run)
    if preview.outcome.code == 0 and run.outcome.code != 0 and not (is_foretold or run.incidents.rejected):
        yield f"fails although its preview has succeeded: {run.outcome.errors}"
    if preview.outcome.code != 0 or run.outcome.code != 0:
        return
    # the playbooks print their preview, and report no change for it
    if run.playbook == "modules" and run.changes and not preview.outcome.changed:
        yield f"changes something although its preview has not: {list(run.changes)}"
    for vmid, verb, node in _PLACE.findall(preview.outcome.readable) if run.lost_nodes else ():
        guest = run.after.guests.get(vmid)
        # docs/recovery.md: a guest with HA goes on "Where HA puts it"
        if guest and vmid not in run.before.managed and guest.node != node:
            yield f"puts a guest elsewhere than its preview: {vmid} is on {guest.node}, instead of '{verb} on {node}'"

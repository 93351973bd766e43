"""An attempt that the manual refuses does not get through."""

from ..attempts import ATTEMPTS
from .table import invariant


@invariant
def refused_attempts_fail(story, run):
    line = story.events[-1]
    if not (line["do"] == "attempt" and not run.is_preview and ATTEMPTS[line["name"]].is_refused):
        return
    if run.outcome.code == 0:
        yield f"accepts what the manual refuses: {line['name']}"
    elif run.incidents.interrupted & {line["vmid"], *run.migrated}:
        yield f"stops a guest before it refuses: {line['name']}: {run.outcome.errors}"

"""The list of invariants, and what they have in common."""

from ..inventory import split_words

INVARIANTS = []
# Parts of identifiers that tell no two objects apart
_COMMON = {"vm", "ct", "vms", "0", "1"}


def invariant(function):
    INVARIANTS.append(function)
    return function


def is_complete(story, run):
    """Return whether site.yml has succeeded for all that the inventory declares."""
    has_succeeded = run.is_site and run.outcome.code == 0 and "pve_guest_limit" not in run.extra
    return has_succeeded and story.world.is_whole and "node returns" not in run.outcome.struck


def is_related(key, values, words):
    """Return whether an object, or its changed values, have one of these names."""
    return bool((split_words([key[1], list(values.values())]) - _COMMON) & words)


def describe_changes(changes):
    return "; ".join(f"{' '.join(key)} {values}"[:200] for key, values in changes.items())

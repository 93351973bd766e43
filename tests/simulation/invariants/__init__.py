"""The guarantees of the manual. They judge by the stamps on the disks, and by the cluster's files.

An invariant gets the story and a run, and yields a text for each violation. That text begins with its kind, up to the first
colon. An exception cites the manual.
"""

from . import (
    access,
    attempts,
    data,
    declarations,
    goals,
    guests,
    lifecycle,
    plans,
    power,
    previews,
    recoveries,
    refusals,
    runs,
    soundness,
)
from .table import INVARIANTS

__all__ = [
    "access",
    "attempts",
    "data",
    "declarations",
    "goals",
    "guests",
    "judge_run",
    "lifecycle",
    "plans",
    "power",
    "previews",
    "recoveries",
    "refusals",
    "runs",
    "soundness",
]


def judge_run(story, run):
    return [(check.__name__, f"{run.playbook}.yml {text}") for check in INVARIANTS for text in check(story, run)]

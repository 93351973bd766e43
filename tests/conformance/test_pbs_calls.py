"""Replays golden/pbs-4.2.jsonl in order against the stand-in's backup server. Answers have to be equal, errors word for word."""

from __future__ import annotations

import json
import re
from typing import Any

import golden
import pbs_replay
import pytest

CALLS = golden.api_calls(golden.shared(), "pbs-4.2.jsonl")
NOT_MADE = dict.fromkeys((200, 201), "the recorded machine had no LVM tools")
OTHERWISE = {419: "the stand-in keeps the namespaces of a datastore on S3 in its cache, not in the bucket"}
NUMBERS = ("pid", "pstart", "starttime", "endtime")
SECRETS = ("ticket", "CSRFPreventionToken", "value", "secret", "access-key")
MADE = re.compile(r"(?:[0-9A-F]{8}:){4}|^\d{4}-\d\d-\d\dT[\d:+-]+ |^[0-9a-f]{64}$|(?<=by-uuid/).*")
"""In a UPID, the time of a line in a log, a digest, the UUID of a file system."""


@pytest.fixture(scope="module")
def answers(tmp_path_factory: pytest.TempPathFactory) -> dict[int, tuple[int, Any]]:
    with pbs_replay.running(tmp_path_factory.mktemp("pbs")) as replay:
        for call in CALLS:
            if call.number not in NOT_MADE:
                replay.make(call)
    return replay.answers


def _steady(value: Any, key: str = "") -> Any:
    """Without what each run makes anew. The server lists objects in the order of a hash map."""
    if isinstance(value, dict):
        if "backup-time" in value:
            # the manifest is the last file, and the stand-in's has another size
            *files, manifest = value["files"]
            value = {**value, "files": [*files, {**manifest, "size": 0}], "size": value["size"] - manifest["size"]}
        return {name: _steady(one, name) for name, one in value.items()}
    if isinstance(value, list):
        found = [_steady(one) for one in value]
        return sorted(found, key=lambda one: json.dumps(one, sort_keys=True)) if key in ("data", "tokens") else found
    if key in (*NUMBERS, *SECRETS):
        return type(value).__name__
    return MADE.sub("*", value) if isinstance(value, str) else value


@pytest.mark.parametrize("call", CALLS, ids=lambda call: call.name)
def test_call(call: golden.Call, answers: dict[int, tuple[int, Any]]) -> None:
    if call.number in NOT_MADE:
        pytest.skip(NOT_MADE[call.number])
    status, body = answers[call.number]
    assert status == call.status, body
    # as text, because True equals 1
    answered, recorded = (json.dumps(_steady(one), sort_keys=True) for one in (body, call.answer))
    if call.number in OTHERWISE:
        assert answered != recorded, "it is the same now: take it off OTHERWISE"
        pytest.skip(OTHERWISE[call.number])
    assert answered == recorded

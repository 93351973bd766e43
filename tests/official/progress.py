"""What has happened on a set of machines. It is stored with them, so that the next run can continue."""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass, field
from pathlib import Path

from pve_rehearsal.rack import state

FILE = "progress.json"


@dataclass(frozen=True)
class Attempt:
    stage: str
    passed: bool
    seconds: int
    commit: str


@dataclass
class Progress:
    """`installer`: the option that selected the image `iso`."""

    installer: str
    iso: str
    iso_sha256: str
    kvm: bool
    nested_kvm: bool
    attempts: list[Attempt] = field(default_factory=list)

    @classmethod
    def load(cls, directory: Path) -> Progress | None:
        if not (directory / FILE).exists():
            return None
        stored = json.loads((directory / FILE).read_text())
        stored["attempts"] = [Attempt(**attempt) for attempt in stored["attempts"]]
        return cls(**stored)

    def save(self, directory: Path) -> None:
        state.write_json(directory / FILE, asdict(self))

    def has_passed(self, stage: str) -> bool:
        return any(attempt.passed for attempt in self.attempts if attempt.stage == stage)

    def summary(self) -> str:
        """List failed attempts too, because a stage may only have passed when it was repeated."""
        lines = [
            f"Installer:  {self.installer}",
            f"Image:      {Path(self.iso).name}, SHA-256 {self.iso_sha256}",
            f"Nodes:      {'KVM' if self.kvm else 'emulated'}",
            f"Guests:     {'KVM' if self.nested_kvm else 'emulated'}",
        ]
        for attempt in self.attempts:
            result = "passed" if attempt.passed else "FAILED"
            minutes, seconds = divmod(attempt.seconds, 60)
            lines.append(f"{attempt.stage:<11} {result} after {minutes}:{seconds:02d} min at {attempt.commit}")
        return "\n".join(lines) + "\n"

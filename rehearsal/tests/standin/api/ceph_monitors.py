"""The monitors of a Ceph that is not there, within what tests/contracts/ceph.yml says of the real one."""

from __future__ import annotations

from typing import Any

from contracts.ceph_table import require_listed


class Monitors:
    """Answers by prefix; every command is kept. An exception among the answers is raised."""

    def __init__(self, **answers: Any) -> None:
        self.answers = {name.replace("_", " "): answer for name, answer in answers.items()}
        self.asked: list[tuple[str, dict[str, Any]]] = []

    def mon_command(self, prefix: str, **arguments: Any) -> Any:
        self.asked.append((prefix, arguments))
        answer = self.answers.get(prefix)
        require_listed(prefix, arguments, None if isinstance(answer, Exception) else answer)
        if isinstance(answer, Exception):
            raise answer
        return answer

    @property
    def words(self) -> list[str]:
        return [" ".join([prefix, *(str(value) for value in given.values())]) for prefix, given in self.asked]

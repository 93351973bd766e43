# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The one error tree of the collection, and the one place that catches it."""

from __future__ import annotations

import contextlib
import errno
import os
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from . import task_warnings
from .effects import Change
from .findings import Finding
from .secrecy.url_secrets import mask_values, stars
from .wording import with_done

if TYPE_CHECKING:
    from ansible.module_utils.basic import AnsibleModule


def without_all_clear(text: str) -> str:
    """Return a refusal without its "Nothing was changed", for a run that had changed something before."""
    return re.sub(r" Nothing was changed\.|^Nothing was changed\. |, nothing was changed(?=:)", "", text)


class ProxmoxError(Exception):
    """Something that the user of a playbook has to read. C(hint) is the sentence that says what to do."""

    def __init__(self, message: str, *, hint: str | None = None, **fields: Any) -> None:
        super().__init__(message)
        self.message = message
        self.hint = hint
        self.fields = fields

    def __str__(self) -> str:
        return f"{self.message.rstrip('.')}. {self.hint}" if self.hint else self.message

    def fail_args(self) -> dict[str, Any]:
        """Arguments for fail_json: C(msg) and whatever fields the error carries, None left out."""
        text = without_all_clear(str(self)) if self.fields.get("changed") else str(self)
        return {"msg": text, **{name: value for name, value in self.fields.items() if value is not None}}


class InputError(ProxmoxError):
    """What the user asked for cannot be done as written; nothing was changed."""


class Refused(InputError):
    """All findings at once, so that a user corrects an inventory once."""

    def __init__(self, findings: Sequence[Finding]) -> None:
        self.findings = list(findings)
        texts = [str(one).rstrip(".") for one in findings]
        lines = "".join(f"\n- {text}" for text in texts)
        message = (
            f"{texts[0]}. Nothing was changed."
            if len(texts) == 1
            else f"{len(texts)} problems, nothing was changed:{lines}"
        )
        super().__init__(message, problems=texts)


class NotInstalled(ProxmoxError):
    """Proxmox, or a Python library that the client needs, is not on this machine."""


class AuthError(ProxmoxError):
    """No ticket could be had, or the API answered 401."""


class ApiError(ProxmoxError):
    """The API answered with a status of 400 or above. C(errors) maps parameter names to sentences."""

    def __init__(
        self, status: int, method: str, path: str, reason: str, errors: Mapping[str, str] | None = None
    ) -> None:
        self.status = status
        self.method = method
        self.path = path
        self.reason = reason.strip()
        self.errors = {name: str(text).strip() for name, text in (errors or {}).items()}
        details = "; ".join(f"{name}: {text}" for name, text in sorted(self.errors.items()))
        message = f"{method} {path}: {self.reason or 'no reason given'} (HTTP {status})"
        super().__init__(
            f"{message}: {details}" if details else message,
            status=status,
            method=method,
            path=path,
            reason=self.reason,
            errors=self.errors or None,
        )


class ConnectionLost(ProxmoxError):
    """No answer came. After a write (C(maybe_done)) it may have happened: read again before repeating it."""

    def __init__(self, method: str, path: str, cause: str, *, maybe_done: bool = False) -> None:
        self.method = method
        self.path = path
        self.cause = cause
        self.maybe_done = maybe_done
        note = "; the call may have been carried out all the same" if maybe_done else ""
        super().__init__(f"{method} {path}: no answer from the API ({cause}){note}", method=method, path=path)


class TaskError(ProxmoxError):
    """A task ended with anything but OK or warnings. C(reason) includes the end of its log."""

    def __init__(self, upid: str, exitstatus: str, log_tail: Sequence[str] = ()) -> None:
        self.exitstatus = exitstatus
        # the last line repeats the exit status
        lines = [line.strip() for line in log_tail if line.strip() and not line.startswith("TASK ")]
        # a migration logs its cleanup after the cause
        causes = [line for line in lines[:-5] if "can't" in line or "ERROR" in line]
        lines = causes[:3] + lines[-5:]
        self.reason = "; its log: ".join(filter(None, [exitstatus, "; ".join(lines)]))
        super().__init__(
            f"task {upid} failed: {self.reason}", upid=upid, exitstatus=exitstatus, log_tail=list(log_tail)
        )


class CliError(ProxmoxError):
    """A command failed. Its arguments never hold secrets, so they are shown whole."""

    def __init__(self, argv: Sequence[str], rc: int, stdout: str = "", stderr: str = "") -> None:
        self.argv = list(argv)
        self.rc = rc
        self.stdout = stdout
        self.stderr = stderr
        said = (stderr.strip() or stdout.strip() or "no output").splitlines()[-1]
        super().__init__(
            f"{' '.join(self.argv)}: exit code {rc}: {said}", argv=self.argv, rc=rc, stdout=stdout, stderr=stderr
        )


class Timeout(ProxmoxError):
    """A named condition did not come true in time."""

    # Of a command that was killed for it, and may still be there
    pid = 0

    def __init__(self, what: str, seconds: float, last_seen: Any = None) -> None:
        self.what = what
        self.seconds = seconds
        self.last_seen = last_seen
        seen = f"; last seen: {last_seen}" if last_seen not in (None, "") else ""
        super().__init__(
            f"waited {seconds:g} s for {what}{seen}",
            what=what,
            seconds=seconds,
            last_seen=None if last_seen is None else str(last_seen),
        )


class FileError(ProxmoxError):
    """What the system said of a file."""

    HINTS: Mapping[int | None, str] = {
        errno.ENOSPC: "Free space or inodes on its file system (df -h, df -i).",
        errno.EROFS: "See 'dmesg' for the reason.",
    }

    def __init__(self, error: OSError) -> None:
        where = error.filename or "a file could not be written"
        super().__init__(f"{where}: {error.strerror}.", hint=self.HINTS.get(error.errno))


@contextlib.contextmanager
def writing(path: Any) -> Iterator[None]:
    """Names the file in errors that occur while it is written: the system names none, or a temporary one."""
    try:
        yield
    except OSError as error:
        error.filename = str(path)
        raise


@contextlib.contextmanager
def collected(failures: list[ProxmoxError]) -> Iterator[None]:
    """For a comparison, in which a problem is a result."""
    try:
        yield
    except ProxmoxError as error:
        failures.append(error)
    except OSError as error:
        if error.errno is None:
            raise
        failures.append(FileError(error))


def run(
    module: AnsibleModule, main: Callable[[AnsibleModule], Mapping[str, Any]], describe: Callable[[Change], str] = str
) -> None:
    """Calls main(module) and leaves with its result, or with the error it raised in words.

    Only this tree is caught, and what the system says: anything else is a bug of ours, and its traceback is wanted.
    """
    # root's may be stricter, and other users read much of what modules and the programs that they start write
    os.umask(0o022)
    task_warnings.take()
    try:
        try:
            result = main(module)
        finally:
            for warning in task_warnings.take():
                module.warn(warning)
    except ProxmoxError as error:
        module.fail_json(**mask_values(with_done(error.fail_args(), describe), stars))
    except OSError as error:
        if error.errno is None:
            raise
        module.fail_json(**FileError(error).fail_args())
    else:
        module.exit_json(**_without_url_secrets(with_done(result, describe)))


def _without_url_secrets(result: dict[str, Any]) -> dict[str, Any]:
    """Mask what describes a change. The other keys are data that somebody has asked for, such as C(gathered)."""
    for key in result.keys() & {"before", "after", "changes", "diff"}:
        masked = mask_values(result[key])
        if masked != result[key]:
            result[key] = masked
    for key in result.keys() & {"msg", "stdout", "stderr", "warned"}:
        result[key] = mask_values(result[key], stars)
    if isinstance(result.get("modules"), dict):
        result["modules"] = {name: _without_url_secrets(dict(part)) for name, part in result["modules"].items()}
    return result

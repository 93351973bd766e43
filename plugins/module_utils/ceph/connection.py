# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs Ceph's own commands over one connection of python3-rados, for what Proxmox's API does not offer.

The monitors pass on what is meant for a manager. No process is started per command, and no secret is in its arguments.
Deadlines are options of librados, because its Python methods ignore their timeout.
"""

from __future__ import annotations

import errno
import json
import os
import sys
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any

from ..core.errors import NotInstalled, ProxmoxError
from ..machine.machine import require_root
from . import conf

if TYPE_CHECKING:
    from ansible.module_utils.basic import AnsibleModule

PYTHON = "/usr/bin/python3"
# The key in the result of a bundle that has to start again with PYTHON
OTHER_PYTHON = "other_python"

# As check_ceph_installed in PVE/Ceph/Tools.pm: dpkg unpacks the programs before the installation is complete.
_PROGRAMS = ("/usr/bin/ceph", "/usr/bin/ceph-mon")
_INSTALLING = "/run/pve-ceph-install-flag"

# No answer for the moment: elections, restarts, a monitor that is about to start.
TRANSIENT = frozenset({errno.ETIMEDOUT, errno.EAGAIN, errno.EINTR, errno.ENOTCONN})
_WRONG_KEY = "Does /etc/pve/priv/ceph.client.admin.keyring hold the cluster's key of client.admin?"


class CephError(ProxmoxError):
    """A command that Ceph refused or did not answer. C(errno) is positive."""

    def __init__(self, prefix: str, number: int, sentence: str, *, hint: str | None = None) -> None:
        self.prefix = prefix
        self.errno = abs(number)
        self.sentence = sentence.strip()
        name = errno.errorcode.get(self.errno, str(self.errno))
        reason = self.sentence or os.strerror(self.errno)
        super().__init__(
            f"ceph {prefix}: {reason} ({name})", hint=hint or _advice(self.errno), prefix=prefix, errno=self.errno
        )

    @property
    def transient(self) -> bool:
        return self.errno in TRANSIENT


class NotAvailable(NotInstalled):
    """There is no Ceph to ask on this node yet."""

    def __init__(self) -> None:
        super().__init__(
            "Ceph is not available on this node: it must be installed, initialized and have a monitor.",
            hint="Use the role pve_ceph, or the modules ceph_init and ceph_mon.",
        )


def installed(root: str | Path = "/") -> bool:
    """Whether Ceph's programs are completely installed on this machine."""
    base = Path(root)
    programs = all((base / path.lstrip("/")).exists() for path in _PROGRAMS)
    return programs and not (base / _INSTALLING.lstrip("/")).exists()


def initialized(root: str | Path = "/") -> bool:
    """Whether this Proxmox VE cluster has a Ceph configuration: an fsid in /etc/pve/ceph.conf."""
    return "fsid" in conf.read(root).get("global", {})


def has_monitors(root: str | Path = "/") -> bool:
    """Whether the configuration names a monitor."""
    return bool(conf.read(root).get("global", {}).get("mon_host"))


class Ceph:
    """A connection as client.admin, opened by the first command."""

    def __init__(self, path: str = conf.LINK, timeout: float = 30.0) -> None:
        self.path = path
        self.timeout = timeout
        self._rados: Any = None

    @classmethod
    def from_module(cls, module: AnsibleModule, timeout: float = 30.0) -> Ceph | None:
        """None where Ceph is not installed, not initialized, or has no monitor yet.

        If this Python has no rados module, the module starts again with Debian's Python.
        """
        if not installed():
            return None
        # before anything is changed, because the module starts again
        if not _importable():
            _respawn(module)
        if not (initialized() and has_monitors()):
            return None
        # a node without a Ceph daemon has no link to it in /etc/ceph
        return cls(conf.LINK if os.path.exists(conf.LINK) else conf.PATH, timeout)

    def command(self, prefix: str, /, *, inbuf: bytes = b"", **arguments: Any) -> Any:
        """The parsed answer of a command: None if empty, text if it is not JSON. Raises CephError.

        Arguments have Ceph's names (src/mon/MonCommands.h); None is left out. C(format=plain) returns text.
        """
        given = {name: value for name, value in arguments.items() if value is not None}
        request = {"prefix": prefix, "format": "json", **given}
        rados = self._connect(prefix)
        try:
            code, output, sentence = rados.mon_command(json.dumps(request), inbuf)
        except Exception as error:
            raise _failure(prefix, error) from error
        if code != 0:
            raise CephError(prefix, code, sentence)
        return _parsed(output, plain=request["format"] != "json")

    def tell(self, osd: int, prefix: str, /, **arguments: Any) -> Any:
        """The parsed answer of an OSD. Raises CephError."""
        rados = self._connect(prefix)
        try:
            code, output, sentence = rados.osd_command(osd, json.dumps({"prefix": prefix, **arguments}), b"")
        except Exception as error:
            raise _failure(prefix, error) from error
        if code != 0:
            raise CephError(prefix, code, sentence)
        return _parsed(output, plain=False)

    def write(self, pool: str, names: Sequence[str], data: bytes) -> bool:
        """Whether all these objects were written in time."""
        rados = self._connect("write")
        try:
            with rados.open_ioctx(pool) as objects:
                writes = [objects.aio_write_full(name, data) for name in names]
                for one in writes:
                    one.wait_for_complete_and_cb()
                return all(one.get_return_value() == 0 for one in writes)
        except Exception as error:
            raise _failure("write", error) from error

    def close(self) -> None:
        if self._rados is not None:
            self._rados.shutdown()
            self._rados = None

    def __enter__(self) -> Ceph:
        return self

    def __exit__(self, *_exc: object) -> None:
        self.close()

    def _connect(self, prefix: str) -> Any:
        if self._rados is None:
            import rados

            seconds = str(max(1, round(self.timeout)))
            limits = {"client_mount_timeout": seconds, "rados_mon_op_timeout": seconds, "rados_osd_op_timeout": seconds}
            client = None
            try:
                client = rados.Rados(conffile=self.path, rados_id="admin", conf=limits)
                client.connect()
            except Exception as error:
                if client is not None:
                    client.shutdown()
                failure = _failure(prefix, error)
                if failure.errno == errno.ENOENT:
                    failure.hint = (
                        f"Is the key of client.admin where {self.path} says? Proxmox keeps it in /etc/pve/priv."
                    )
                raise failure from error
            self._rados = client
        return self._rados


def _importable() -> bool:
    try:
        import rados  # noqa: F401
    except ImportError:
        return False
    return True


def _respawn(module: AnsibleModule) -> None:
    """Does not return: Ansible ends this process with the result of the new one."""
    from ansible.module_utils.common.respawn import has_respawned, respawn_module

    if has_respawned() or os.path.realpath(sys.executable) == os.path.realpath(PYTHON):
        raise NotInstalled(
            "Python on this node cannot connect to Ceph: no module named rados.",
            hint="Install the package python3-rados.",
        )
    if __name__.startswith("baremetal_proxmox."):
        # respawn_module blocks if the options exceed the buffer of a pipe, and a bundle is among them (shipping/action.py)
        sys.stdout.write(json.dumps({"failed": True, "msg": f"This step needs {PYTHON}.", OTHER_PYTHON: True}))
        raise SystemExit(1)
    respawn_module(PYTHON)


def _failure(prefix: str, error: Exception) -> CephError:
    """rados.Error and its subclasses carry an errno; anything else is a bug of ours."""
    number = getattr(error, "errno", None)
    if not isinstance(number, int):
        raise error
    # as the answer to a command, EPERM only means that Ceph objects to it
    hint = _WRONG_KEY if abs(number) == errno.EPERM else None
    return CephError(prefix, number, str(getattr(error, "strerror", None) or error), hint=hint)


def _advice(number: int) -> str | None:
    if number == errno.ETIMEDOUT:
        return (
            "Do the monitors have quorum, is a manager active, and can this node reach them? See 'systemctl status"
            " ceph-mon.target' and 'ceph -s'."
        )
    if number == errno.EACCES:
        return _WRONG_KEY
    return None


def _parsed(output: bytes, *, plain: bool) -> Any:
    text = output.decode(errors="replace")
    if plain:
        return text
    if not text.strip():
        return None
    try:
        return json.loads(text)
    except ValueError:
        return text.strip()


def asking(
    module: Any, connect: Callable[[Any], Ceph | None], work: Callable[[Any, Ceph | None], dict[str, Any]]
) -> dict[str, Any]:
    """The result of a module that asks Ceph, as root. C(ceph) is None only in check mode."""
    require_root()
    ceph = connect(module)
    if ceph is None:
        if not module.check_mode:
            raise NotAvailable
        return work(module, None)
    with ceph:
        return work(module, ceph)

"""One certificate for the stand-in backup servers of a process: finding an RSA key takes longer than most tests."""

from __future__ import annotations

import pytest
from pbsstandin import certificate, files
from pvestandin import paths

_BY_NODE: dict[str, dict[str, str]] = {}


def provide(monkeypatch: pytest.MonkeyPatch) -> None:
    """Give the current server the certificate that the first one of its name has made."""
    monkeypatch.setattr(certificate, "_BITS", 2048)
    node = paths.node_name()
    if node not in _BY_NODE:
        certificate.create()
        _BY_NODE[node] = {name: files.at(name).read_text() for name in ("proxy.key", "proxy.pem")}
    for name, text in _BY_NODE[node].items():
        files.write(name, text)

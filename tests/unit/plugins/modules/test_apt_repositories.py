# Copyright (c) 2026, The baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import hashlib
import json
import os

import pytest
from ansible.module_utils.testing import patch_module_args
from ansible_collections.baremetal.proxmox.plugins.module_utils.apt import apt_sources, repositories
from ansible_collections.baremetal.proxmox.plugins.module_utils.apt.repository_options import (
    Repository,
    RepositoryOptions,
)
from ansible_collections.baremetal.proxmox.plugins.module_utils.definitions.option import read_options
from ansible_collections.baremetal.proxmox.plugins.modules import apt_repositories as module

KEYRING = "/usr/share/keyrings/proxmox-archive-keyring.gpg"
WANTED = {
    "name": "proxmox",
    "uri": "http://mirror.example/debian/pve",
    "suite": "trixie",
    "components": ["pve-no-subscription"],
    "signed_by": KEYRING,
}
DISABLE = (r"\bpve-(enterprise|no-subscription|test)\b", r"^https://enterprise\.proxmox\.com/")
WRITTEN = (
    "Types: deb\nURIs: http://mirror.example/debian/pve\nSuites: trixie\n"
    f"Components: pve-no-subscription\nSigned-By: {KEYRING}\n"
)
ENTERPRISE = (
    "Types: deb\nURIs: https://enterprise.proxmox.com/debian/pve\nSuites: trixie\n"
    f"Components: pve-enterprise\nSigned-By: {KEYRING}"
)
DEBIAN = "Types: deb\nURIs: http://debian.example/debian/\nSuites: trixie trixie-updates\nComponents: main\n"


@pytest.fixture(name="apt")
def fixture_apt(tmp_path):
    """A function that writes files below an empty /etc/apt, converges, and returns {name: text} of what changes."""

    def run(files, config=(WANTED,), disable=DISABLE):
        (tmp_path / "sources.list.d").mkdir(exist_ok=True)
        for name, text in files.items():
            (tmp_path / name).write_text(text)
        sources = apt_sources.Sources(str(tmp_path))
        apt_sources.converge(sources, str(tmp_path), [Repository(**item) for item in config], list(disable))
        return {os.path.relpath(path, tmp_path): sources.text(path) for path in sources.changed()}

    return run


CASES = {
    "an empty /etc/apt gets the repository": ({}, {"sources.list.d/proxmox.sources": WRITTEN}),
    "what is there stays": ({"sources.list.d/proxmox.sources": WRITTEN}, {}),
    "another file may provide it": ({"sources.list.d/other.sources": WRITTEN}, {}),
    "a one-line entry provides it too": (
        {"sources.list": "deb http://mirror.example/debian/pve/ trixie pve-no-subscription # mirror\n"},
        {},
    ),
    "a commented line does not": (
        {"sources.list": "# deb http://mirror.example/debian/pve trixie pve-no-subscription\n"},
        {"sources.list.d/proxmox.sources": WRITTEN},
    ),
    "a source entry does not": (
        {"sources.list.d/src.sources": WRITTEN.replace("Types: deb", "Types: deb-src")},
        {"sources.list.d/proxmox.sources": WRITTEN},
    ),
    "the enterprise repository is disabled in place": (
        {"sources.list.d/proxmox.sources": WRITTEN, "sources.list.d/pve-enterprise.sources": ENTERPRISE + "\n"},
        {"sources.list.d/pve-enterprise.sources": ENTERPRISE + "\nEnabled: no\n"},
    ),
    "disabled stays disabled": (
        {
            "sources.list.d/proxmox.sources": WRITTEN,
            "sources.list.d/pve-enterprise.sources": ENTERPRISE + "\nEnabled: no\n",
        },
        {},
    ),
    "an explicit yes becomes no": (
        {
            "sources.list.d/proxmox.sources": WRITTEN,
            "sources.list.d/pve-enterprise.sources": "Enabled: yes\n" + ENTERPRISE + "\n",
        },
        {"sources.list.d/pve-enterprise.sources": ENTERPRISE + "\nEnabled: no\n"},
    ),
    "the one-line file of PVE 8 is commented": (
        {
            "sources.list.d/proxmox.sources": WRITTEN,
            "sources.list.d/pve-enterprise.list": (
                "deb https://enterprise.proxmox.com/debian/pve bookworm pve-enterprise\n"
            ),
        },
        {
            "sources.list.d/pve-enterprise.list": (
                "# deb https://enterprise.proxmox.com/debian/pve bookworm pve-enterprise\n"
            )
        },
    ),
    "other stanzas of a file are kept": (
        {"sources.list.d/proxmox.sources": DEBIAN + "\n" + ENTERPRISE + "\n"},
        {"sources.list.d/proxmox.sources": DEBIAN + "\n" + WRITTEN},
    ),
    "Debian's own entries are not touched": (
        {"sources.list.d/debian.sources": DEBIAN, "sources.list.d/proxmox.sources": WRITTEN},
        {},
    ),
    "a second provider of the same repository is disabled": (
        {"sources.list.d/a.sources": WRITTEN, "sources.list.d/b.sources": WRITTEN},
        {"sources.list.d/b.sources": WRITTEN + "Enabled: no\n"},
    ),
    "blank lines and comments do not make a change": (
        {"sources.list.d/proxmox.sources": "# mine\n\n \n" + WRITTEN + "\n\n"},
        {},
    ),
}


@pytest.mark.parametrize("files, changed", CASES.values(), ids=CASES.keys())
def test_converge(apt, files, changed):
    assert apt(files) == changed


@pytest.mark.parametrize("files, changed", CASES.values(), ids=CASES.keys())
def test_second_run_changes_nothing(apt, files, changed):
    assert apt({**files, **changed}) == {}


def test_nothing_is_disabled_without_a_word(apt):
    files = {"sources.list.d/proxmox.sources": WRITTEN, "sources.list.d/pve-enterprise.sources": ENTERPRISE}
    assert apt(files, disable=()) == {}


FIRMWARE = {
    "a stanza": (
        {"sources.list.d/debian.sources": DEBIAN + "Enabled: yes\n"},
        {"sources.list.d/debian.sources": DEBIAN.replace("main", "main non-free-firmware") + "Enabled: yes\n"},
    ),
    "lines, with and without a comment": (
        {
            "sources.list": "deb http://d.example/debian trixie main contrib # mirror\n"
            "deb [arch=amd64] http://d.example/security trixie-security main\n"
            "deb-src http://d.example/debian trixie main\n"
        },
        {
            "sources.list": "deb http://d.example/debian trixie main contrib non-free-firmware # mirror\n"
            "deb [arch=amd64] http://d.example/security trixie-security main non-free-firmware\n"
            "deb-src http://d.example/debian trixie main\n"
        },
    ),
    "it is there": ({"sources.list": "deb http://d.example/debian trixie main non-free-firmware\n"}, {}),
    "a repository of others": ({"sources.list": "deb http://ceph.example/debian-squid trixie ceph\n"}, {}),
    "another release": ({"sources.list": "deb http://d.example/debian sid main\n"}, {}),
    "disabled": ({"sources.list.d/debian.sources": DEBIAN + "Enabled: no\n"}, {}),
}


@pytest.mark.parametrize(("before", "after"), FIRMWARE.values(), ids=FIRMWARE)
def test_components_of_debian(tmp_path, before, after):
    (tmp_path / "sources.list.d").mkdir()
    for name, text in before.items():
        (tmp_path / name).write_text(text)
    for _once in range(2):
        sources = apt_sources.Sources(str(tmp_path))
        apt_sources.add_components(sources, "trixie", ["non-free-firmware"])
        changed = {os.path.relpath(path, tmp_path): sources.text(path) for path in sources.changed()}
        assert changed == after
        for name, text in after.items():
            (tmp_path / name).write_text(text)
        after = {}


def test_components_of_debian_in_a_continuation_line(tmp_path):
    (tmp_path / "sources.list.d").mkdir()
    (tmp_path / "sources.list.d/debian.sources").write_text(DEBIAN.replace("Components: main", "Components:\n main"))
    (tmp_path / "sources.list").write_bytes(b"# M\xfcnchen, in Latin-1\n")
    sources = apt_sources.Sources(str(tmp_path))
    apt_sources.add_components(sources, "trixie", ["non-free-firmware"])
    (path,) = sources.changed()
    assert "Components:\n main" in sources.text(path)
    assert "non-free-firmware" in apt_sources.stanza_fields(sources.parts[path][0])["components"].split()


def _play(capsys, **arguments):
    with patch_module_args(arguments), pytest.raises(SystemExit):
        module.main()
    return json.loads(capsys.readouterr().out)


@pytest.mark.parametrize("before", [None, 0o600])
def test_everyone_can_read_the_repository(tmp_path, monkeypatch, capsys, before):
    """Whatever root's umask is, and after a run that heeded it."""
    file = tmp_path / "sources.list.d/proxmox.sources"
    file.parent.mkdir()
    if before:
        file.write_text(WRITTEN)
        file.chmod(before)
    monkeypatch.setattr(repositories, "ETC_APT", str(tmp_path))
    umask = os.umask(0o077)
    try:
        result = _play(capsys, config=[WANTED])
        assert (result["changed"], file.stat().st_mode & 0o777) == (True, 0o644)
        assert _play(capsys, config=[WANTED])["changed"] is False
    finally:
        os.umask(umask)


def test_a_keyring_is_downloaded_once_and_checked(tmp_path, monkeypatch, capsys):
    source, keyring = tmp_path / "there.gpg", tmp_path / "keyrings/here.gpg"
    source.write_bytes(b"key")
    monkeypatch.setattr(repositories, "ETC_APT", str(tmp_path))
    (tmp_path / "sources.list.d").mkdir()
    wanted = {**WANTED, "signed_by": str(keyring), "keyring_url": source.as_uri()}
    checksum = "sha256:" + hashlib.sha256(b"key").hexdigest()
    wrong = _play(capsys, config=[{**wanted, "checksum": "sha256:0123"}])
    assert f"{source.as_uri()} has the checksum {checksum[7:]} instead of 0123" in wrong["msg"]
    assert list((tmp_path / "sources.list.d").iterdir()) == [], "nothing was changed"
    predicted = _play(capsys, config=[{**wanted, "checksum": checksum}], _ansible_check_mode=True)
    assert not keyring.exists()
    result = _play(capsys, config=[{**wanted, "checksum": checksum}])
    assert result["files"] == predicted["files"] == [str(keyring), str(tmp_path / "sources.list.d/proxmox.sources")]
    assert (keyring.read_bytes(), keyring.stat().st_mode & 0o777) == (b"key", 0o644)
    assert _play(capsys, config=[{**wanted, "checksum": checksum}])["changed"] is False
    keyring.write_bytes(b"an older one")
    source.unlink()
    assert _play(capsys, config=[wanted])["changed"] is False
    gone = _play(capsys, config=[{**wanted, "checksum": checksum}])
    assert gone["msg"].startswith(f"keyring_url: {source.as_uri()} cannot be downloaded: ")


def test_plan_says_where_a_keyring_comes_from(tmp_path, monkeypatch):
    monkeypatch.setattr(repositories, "ETC_APT", str(tmp_path))
    key = {
        "signed_by": str(tmp_path / "a.gpg"),
        "keyring_url": "https://bob:hunter2@example.org/a.gpg",
        "checksum": None,
    }
    params = {"config": [{"state": "present", **WANTED, **key}], "debian": [], "debian_release": None, "disable": []}
    summary = repositories.configure(read_options(RepositoryOptions, params), check=True).changes[0].summary
    assert summary.startswith("downloads the repository's signing key from https://")
    assert "example.org" in summary and "hunter2" not in summary


@pytest.mark.parametrize(
    ("item", "disable"), [({"name": "../other"}, []), ({"name": ""}, []), ({"suite": "trixie\nmain"}, []), ({}, [""])]
)
def test_malformed_values_write_nothing(tmp_path, monkeypatch, capsys, item, disable):
    (tmp_path / "sources.list.d").mkdir()
    monkeypatch.setattr(repositories, "ETC_APT", str(tmp_path))
    assert "expected" in _play(capsys, config=[WANTED | item], disable=disable)["msg"]
    assert list(tmp_path.rglob("*.sources")) == []

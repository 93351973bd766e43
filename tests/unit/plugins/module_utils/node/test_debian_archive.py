# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Only Debian's repositories get additional components."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.module_utils.apt import apt_sources, debian_archive

URI = "https://user:secret@packages.example.com:8443/my_own/debian"
PLAIN = f"deb {URI} trixie main"
SIGNED = f"deb [signed-by=/usr/share/keyrings/vpn.gpg] {URI} trixie main"
STANZA = f"Types: deb\nURIs: {URI}\nSuites: trixie\nComponents: main\nSigned-By: /usr/share/keyrings/"


@pytest.mark.parametrize(
    ("file", "entry", "release", "changed"),
    [
        ("sources.list.d/vpn.list", SIGNED, "", False),
        ("sources.list.d/vpn.list", PLAIN, "", False),
        ("sources.list.d/vpn.sources", f"{STANZA}vpn.gpg", "", False),
        ("sources.list", SIGNED, "", False),
        ("sources.list", PLAIN, "Origin: VPN\nComponents: main", False),
        ("sources.list.d/vpn.list", SIGNED, "Origin: VPN\nComponents: main non-free-firmware", False),
        ("sources.list", SIGNED, "Origin: Mirror\nComponents: main non-free-firmware", True),
        ("sources.list.d/a.list", PLAIN, "Origin: Debian\nComponents: updates/main updates/non-free-firmware", True),
        ("sources.list.d/a.sources", f"{STANZA}debian-archive-keyring.gpg", "", True),
        ("sources.list.d/a.list", "deb http://ftp.de.debian.org/debian trixie main", "", True),
    ],
)
def test_firmware_component(tmp_path, monkeypatch, file, entry, release, changed):
    monkeypatch.setattr(debian_archive, "LISTS", tmp_path)
    (tmp_path / "sources.list.d").mkdir()
    (tmp_path / file).write_text(f"{entry}\n")
    if release:
        (tmp_path / "packages.example.com:8443_my%5fown_debian_dists_trixie_InRelease").write_text(release)
    sources = apt_sources.Sources(str(tmp_path))
    apt_sources.add_components(sources, "trixie", ["non-free-firmware"])
    assert bool(sources.changed()) is changed

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Reads files that may be in a vault, without a decrypted copy on disk."""

from __future__ import annotations

from ansible.parsing.dataloader import DataLoader


def decrypted(path: str, loader: DataLoader) -> bytes:
    """The content of a file. Raises AnsibleError if it is missing, or if no password opens it."""
    # Latin-1 keeps every byte, while Ansible has deprecated invalid UTF-8
    return bytes(loader.get_text_file_contents(path, encoding="latin-1"), "latin-1")

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""All packages come from the rack's proxy, and those of Proxmox are the stand-in's."""

from __future__ import annotations

import re

from pve_rehearsal.rehearsal.replacements.draft import Draft

# Only in Proxmox's own repositories or in Debian's contrib and non-free, or built for a kernel
_UNAVAILABLE = re.compile(r"(proxmox|pve|libpve|nvidia|firmware|zfs)[-a-z].*|.*-(microcode|dkms)")


def node(draft: Draft) -> None:
    _product(draft, "pve_host", "pve")
    if draft.get("pve_host_subscription_key"):
        draft.note("pve_host_subscription_key", "checked by a simulated shop")
    if any(job.get("guests") and job.get("storage") for job in draft.items("pve_backup_files")):
        draft.set("pve_backup_client_url", _url(draft, "pbs-client"), "the stand-in's repository")
    if draft.get("pve_ceph_mons"):
        # The repositories are empty. A release that Proxmox does not offer for this Debian is missing here, too.
        named = re.search(r"ceph-(quincy|reef|squid|tentacle)", draft.get("pve_ceph_repository_url", ""))
        release = draft.get("pve_ceph_release") or (named[1] if named else "squid")
        draft.set("pve_ceph_repository_url", _url(draft, f"ceph-{release}"), "Ceph is the release in Debian")
        draft.set("pve_ceph_keyring", None, "the key of the stand-in's repository")


def backup_server(draft: Draft) -> None:
    _product(draft, "pbs_server", "pbs")


def _url(draft: Draft, name: str) -> str:
    return f"{draft.setting.proxy}/proxmox/debian/{name}"


def _product(draft: Draft, role: str, name: str) -> None:
    if draft.get(f"{role}_repository") == "none":
        draft.set(f"{role}_repository", "no-subscription", "no-subscription, because the machines have no sources")
    draft.set(f"{role}_repository_url", _url(draft, name), "the stand-in's repository, with its key")
    draft.set(f"{role}_keyring_url", f"{draft.setting.proxy}/proxmox/proxmox-archive-keyring.gpg")
    draft.set(f"{role}_keyring_checksum", f"sha256:{draft.setting.keyring_sha256}")
    draft.edit(
        f"{role}_packages", lambda one: (None, f"{one} is left out") if _UNAVAILABLE.fullmatch(str(one)) else None
    )

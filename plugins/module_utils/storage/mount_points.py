# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The directories below which Proxmox Backup Server and Proxmox VE mount their disks."""

from __future__ import annotations

MOUNTS, NODE_MOUNTS = "/mnt/datastore", "/mnt/pve"

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Part of `make bench`: the demo on bare machines, once new and once from its backups. Asserts nothing."""

from __future__ import annotations

from bench import demo, row, timed

NODES = ("pve1", "pve2", "pve3")


def main() -> None:
    with demo("bench-restore") as site:
        first = timed(site.converge)
        row("first site.yml", f"{first:.1f} s")
        for node in NODES:
            site.run(node, ["vzdump", "--all", "1", "--storage", "pbs"])
        site.rack.replace(*NODES)
        restore = timed(lambda: site.converge("-e", "pve_restore_confirm=rack", playbook="restore.yml"))
        row("restore.yml on new nodes", f"{restore:.1f} s")
        row("ratio restore / first run", f"{restore / first:.2f}")


if __name__ == "__main__":
    main()

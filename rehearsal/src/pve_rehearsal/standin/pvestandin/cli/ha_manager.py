"""ha-manager: the commands for the HA manager (PVE/CLI/ha_manager.pm)."""

from __future__ import annotations

import sys

from .. import maintenance, paths
from ..errors import Failure


def main() -> int:
    try:
        match sys.argv[1:]:
            case ["crm-command", "node-maintenance", "enable" | "disable" as verb, node]:
                maintenance.ask(verb, node)
            case ["crm-command", "arm-ha"] | ["crm-command", "disarm-ha", "freeze" | "ignore"] if (
                paths.release()[0] >= 9
            ):
                maintenance.queue(" ".join(sys.argv[2:]))
            case _:
                print("ERROR: unknown command 'ha-manager'")
                print("USAGE: ha-manager crm-command node-maintenance enable|disable <node>")
                return 255
    except Failure as error:
        print(error, file=sys.stderr)
        return 255
    return 0

"""What PVE::Notify and proxmox-mail-forward do on a node: python3 -m pvestandin.notify [mail], with the input on stdin."""

from __future__ import annotations

import json
import sys

from . import delivery, paths
from .notifications import VIRTUAL_ENVIRONMENT, Config

_TEMPLATES = "/usr/share/pve-manager/templates/default"


def from_template(
    directory: str, severity: str, template: str, data: dict[str, object], fields: dict[str, str]
) -> delivery.Message:
    def part(name: str) -> str:
        text = paths.at(f"{directory}/{template}-{name}.hbs").read_text()
        return delivery.render(text, data, markup=name.endswith("html"))

    return delivery.Message(part("subject.txt").strip(), part("body.txt"), severity, fields, part("body.html"))


def main() -> None:
    raw = sys.stdin.buffer.read()
    message = delivery.Message.of_mail(raw) if sys.argv[1:] == ["mail"] else from_template(_TEMPLATES, *json.loads(raw))
    delivery.notify(Config(VIRTUAL_ENVIRONMENT), message)


if __name__ == "__main__":
    main()

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A report as HTML or Markdown, from the templates in this directory."""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any

from jinja2 import Environment, FileSystemLoader, StrictUndefined
from markupsafe import Markup

from ....module_utils.core.formats import Format
from ....module_utils.core.units import age, moment, size
from ....module_utils.health.check import FULL_PERCENT
from . import access, history, plots, undeclared, verdict

FORMAT = Format()
_DATA = re.compile(r'<script type="application/json" id="report">(.*?)</script>', re.DOTALL)


def render(report: dict[str, Any], name: str, full_percent: int = FULL_PERCENT) -> str:
    """C(name): V(html), V(md) or V(json). C(full_percent): the usage above which a storage is shown as full."""
    if name == "json":
        return f"{json.dumps(report, indent=2)}\n"
    environment = Environment(
        loader=FileSystemLoader(Path(__file__).parent),
        autoescape=name == "html",
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
    )
    environment.filters |= {"size": size, "age": age, "moment": moment, "cell": cell, "sections": access.sections}
    environment.filters["run"] = history.summary
    environment.filters["undeclared"] = undeclared.sections
    environment.filters["dots"] = plots.dots
    environment.filters["verdict"] = verdict.of_acceptance
    # "<" would end the script, or begin a comment
    data = Markup(json.dumps(report, separators=(",", ":")).replace("<", "\\u003c"))
    return environment.get_template(f"page.{name}.j2").render(
        {"backup_servers": [], "access": None, "history": [], "undeclared": None, "acceptance": None, **report},
        data=data,
        full_percent=full_percent,
        claim=history.CLAIM,
    )


def parse(text: str) -> dict[str, Any] | None:
    """The data of an HTML or JSON report, None if there is none. Raises NewerFormat for that of a later release."""
    found = _DATA.search(text)
    try:
        report = FORMAT.migrate(json.loads(found[1] if found else text), "pve_report_files: the earlier report")
    except ValueError:
        return None
    return report if "problems" in report else None


def cell(text: Any) -> str:
    """Text for Markdown, where names must not become markup."""
    return re.sub(r"([\\`*_\[\]<>|])", r"\\\1", str(text))

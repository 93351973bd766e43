"""Create a file of this package from the `apidoc.js` of a server: extract.py pve-9 apidoc.js

Proxmox VE serves it at https://HOST:8006/pve-docs/api-viewer/apidoc.js, Proxmox Backup Server at
https://HOST:8007/docs/api-viewer/apidoc.js. The source of pve-docs has the same as api-viewer/apidata.js.
"""

from __future__ import annotations

import gzip
import json
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

SCHEMA = {
    "additionalProperties",
    "alias",
    "default",
    "default_key",
    "enum",
    "format",
    "instance-types",
    "items",
    "keyAlias",
    "maxLength",
    "maximum",
    "minLength",
    "minimum",
    "oneOf",
    "optional",
    "pattern",
    "properties",
    "requires",
    "type",
    "type-property",
}
"""The keys of a schema that are facts. Descriptions, titles and the like are left out."""


def paths(text: str) -> dict[str, dict[str, Any]]:
    """The description in the form of this package."""
    tree, _end = json.JSONDecoder().raw_decode(text, text.index("["))
    return {
        node["path"]: {name: _method(info) for name, info in node["info"].items()}
        for node in _nodes(tree)
        if node.get("info")
    }


def _nodes(tree: list[dict[str, Any]]) -> Iterator[dict[str, Any]]:
    for node in tree:
        yield node
        yield from _nodes(node.get("children", []))


def _method(info: dict[str, Any]) -> dict[str, Any]:
    parameters = info.get("parameters", {})
    permissions = {name: value for name, value in info.get("permissions", {}).items() if name != "description"}
    kept = {
        "additional": bool(parameters.get("additionalProperties")),
        "permissions": permissions,
        "proxyto": info.get("proxyto"),
        "returns": _schema(info.get("returns")),
    }
    return {"params": _properties(parameters), **{name: value for name, value in kept.items() if value}}


def _properties(schema: dict[str, Any]) -> dict[str, Any]:
    """Since 9.3, parameters can be below `allOf`, or below a `oneOf` with a variant for each type."""
    found = {name: _schema(entry) for name, entry in schema.get("properties", {}).items()}
    for part in schema.get("allOf", []):
        found |= _properties(part)
    if "type-property-schema" in schema:
        found |= _of_variants(schema)
    return found


def _of_variants(schema: dict[str, Any]) -> dict[str, Any]:
    """In the older form, where each property names the types that have it."""
    selector = schema["type-property"]
    variants = {variant["instance-type"]: _properties(variant) for variant in schema["oneOf"]}
    found = {}
    for name in sorted({name for properties in variants.values() for name in properties}):
        entries = {kind: properties[name] for kind, properties in variants.items() if name in properties}
        first, *others = entries.values()
        common = {key: value for key, value in first.items() if all(other.get(key) == value for other in others)}
        found[name] = {**common, "type-property": selector, "instance-types": list(entries)}
        if any(other != first for other in others):
            found[name]["oneOf"] = [{**entry, "instance-types": [kind]} for kind, entry in entries.items()]
    return {**found, selector: _schema(schema["type-property-schema"])}


def _schema(schema: Any) -> Any:
    """A schema without prose. The `format` of a property string is kept for PVE; pbsstandin.formats has those of PBS."""
    if isinstance(schema, list):
        return [_schema(entry) for entry in schema]
    if not isinstance(schema, dict):
        return schema
    kept = {name: value for name, value in schema.items() if name in SCHEMA}
    for name in ("items", "oneOf", "additionalProperties"):
        if name in kept:
            kept[name] = _schema(kept[name])
    if "properties" in kept:
        kept["properties"] = _properties(schema)
    form = kept.get("format")
    if isinstance(form, dict) and isinstance(form.get("type"), str):
        del kept["format"]
    elif isinstance(form, dict):
        kept["format"] = _properties({"properties": form})
    return kept


def main() -> None:
    name, source = sys.argv[1:]
    text = json.dumps(paths(Path(source).read_text()), separators=(",", ":"), sort_keys=True)
    Path(__file__).with_name(f"{name}.json.gz").write_bytes(gzip.compress(text.encode(), mtime=0))


if __name__ == "__main__":
    main()

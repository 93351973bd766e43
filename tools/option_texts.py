"""The documentation of options, from the strings below the fields of their dataclass."""

from __future__ import annotations

import ast
import dataclasses
import importlib
import inspect
import itertools
from typing import Any

from generated import PLUGINS, of_spec

declarations = importlib.import_module(f"{PLUGINS}.module_utils.definitions.option")


def document(kind: type) -> dict[str, Any]:
    """Return the options as ansible-doc has them. One without a text has to be in a fragment, or the sanity tests fail."""
    texts, spec, found = _read_texts(kind), declarations.spec_of(kind), {}
    for name, option in declarations.options_of(kind).items():
        if name not in texts:
            continue
        found[name] = {"description": texts[name][0] if len(texts[name]) == 1 else texts[name], **of_spec(spec[name])}
        if option.added:
            found[name]["version_added"] = option.added
        if dataclasses.is_dataclass(option.element):
            found[name]["suboptions"] = document(option.element)  # type: ignore[arg-type]
    return found


def _read_texts(kind: type) -> dict[str, list[str]]:
    """Return the paragraphs about each field, also of the base classes."""
    texts = {}
    for one in filter(dataclasses.is_dataclass, reversed(kind.__mro__)):
        (definition,) = ast.parse(inspect.getsource(one)).body
        assert isinstance(definition, ast.ClassDef)
        for pair in itertools.pairwise(definition.body):
            match pair:
                case ast.AnnAssign(target=ast.Name(id=name)), ast.Expr(value=ast.Constant(value=str() as text)):
                    texts[name] = [" ".join(paragraph.split()) for paragraph in text.split("\n\n")]
    return texts

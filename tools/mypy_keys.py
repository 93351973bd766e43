"""A plugin for mypy that rejects `data.get("typo")` on a TypedDict. mypy only rejects `data["typo"]`."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

from mypy.errorcodes import TYPEDDICT_ITEM
from mypy.plugin import MethodContext, Plugin
from mypy.plugins.common import try_getting_str_literals
from mypy.plugins.default import DefaultPlugin
from mypy.types import Type, TypedDictType

Hook = Callable[[MethodContext], Type]


def check_key(default: Hook | None, call: MethodContext) -> Type:
    if isinstance(call.type, TypedDictType) and call.args and call.args[0]:
        for key in try_getting_str_literals(call.args[0][0], call.arg_types[0][0]) or ():
            if key not in call.type.items:
                call.api.fail(f'TypedDict has no key "{key}"', call.context, code=TYPEDDICT_ITEM)
    return default(call) if default else call.default_return_type


class KnownKeys(Plugin):
    def get_method_hook(self, fullname: str) -> Hook | None:
        if not fullname.endswith(".get"):
            return None
        # mypy calls only one hook, and its own one infers the type of the value
        return partial(check_key, DefaultPlugin(self.options).get_method_hook(fullname))


def plugin(_version: str) -> type[Plugin]:
    return KnownKeys

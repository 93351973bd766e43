# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a resource is. One class describes it; everything else in the collection that knows of it is derived from that.

See docs/development/recipes.md for what comes from a definition, and how to add one. Definitions that contradict themselves raise
C(ValueError) when they are imported.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, ClassVar
from urllib.parse import quote

from ..core.effects import DESTROYS
from ..core.findings import Finding, Invalid, expected, listed, missing
from ..core.secrecy.url_secrets import is_header_key, is_url_key, mask_url
from .kinds import STR, Kind, option_name

_SOUNDS_SECRET = re.compile("key|pass|secret|token")
# What PVE::Tools::encode_text writes as %XX, octet by octet
_ENCODED = re.compile(rb"[^\x20-\x24\x26-\x39\x3b-\x7e]")

# The values of an item's own key "state"
PRESENCE = ("present", "absent")

Version = tuple[int, ...]
# An item in canonical form: option name -> value as Kind.read gives it; None is "take away".
Item = dict[str, Any]


def _known(since: Version | None, until: Version | None, version: Version) -> bool:
    return not ((since and version < since) or (until and version >= until))


def undocumented(option: Mapping[str, Any]) -> dict[str, Any]:
    """A part of an argument spec without the descriptions, of which Ansible knows nothing there."""
    plain = {key: value for key, value in option.items() if key not in ("description", "version_added")}
    if "options" in plain:
        plain["options"] = {name: undocumented(inner) for name, inner in plain["options"].items()}
    return plain


@dataclass(frozen=True)
class Field:
    """One setting, by Proxmox's own name, with its line of documentation (Ansible's markup; a list for several).

    refers     the resource whose items it names
    required   it must be given at creation (for resources without types; the others say so by type)
    fixed      it cannot be changed after creation (the same)
    default    what Proxmox does when the setting is absent; absent and default compare as equal
    pattern, meaning  regular expression that every single value must match, and what it stands for
    limits     least and greatest number
    since, until  first version that knows it, and first that no longer does
    instead    what to use where it is not known
    generated  Proxmox fills it in at creation: C(replaced) leaves it alone when it is not mentioned
    secret     never shown, and written when C(update_password) says so
    stored     where Proxmox keeps a secret that its API does not tell (resources/secrets/places.py)
    marker     the API tells whether this secret is set, by any value under its name
    readable   the API tells this secret itself: it is always compared, and still never shown
    hides      the field that would show this secret, where the user has given it as one
    along      a setting that has to be in every call that sets this one
    resend     every change of the item has to carry it
    transient  only says how the item is created: neither compared nor known afterwards
    once       does something when it is given: C(prepare) takes it away where there is nothing to do
    resets     Proxmox cannot unset it: its default is written instead
    flag       a boolean that is there or not there, never 0 (write_config in PVE/SectionConfig.pm): false unsets it
    narrow     Proxmox writes it as it is and reads it back as Latin-1, so that other characters come back as something else
    room       how long it may be in Proxmox's file, where it is encoded (PVE::Tools::encode_text); what is longer is lost
    effects    of changing it on an existing item, for the plan (see effects.py)
    added      the release of this collection that added it to an existing module
    """

    name: str
    doc: str | Sequence[str]
    kind: Kind = STR
    refers: type[Resource] | None = None
    required: bool = False
    fixed: bool = False
    default: Any = None
    choices: Sequence[Any] = ()
    pattern: str | None = None
    meaning: str | None = None
    limits: tuple[int, int] | None = None
    since: Version | None = None
    until: Version | None = None
    instead: str | None = None
    generated: bool = False
    secret: bool = False
    stored: Any = None
    marker: bool = False
    readable: bool = False
    hides: str | None = None
    along: str | None = None
    resend: bool = False
    transient: bool = False
    once: bool = False
    resets: bool = False
    flag: bool = False
    narrow: bool = False
    room: int | None = None
    effects: Sequence[str] = ()
    added: str | None = None

    def __post_init__(self) -> None:
        if not self.doc:
            raise ValueError(f"{self.name}: not documented")
        if (self.marker or self.readable or self.hides or self.stored) and not self.secret:
            raise ValueError(f"{self.name}: only a secret has a marker")
        if self.secret and (self.default is not None or self.generated):
            raise ValueError(f"{self.name}: a secret has no default")
        if (self.pattern is None) != (self.meaning is None):
            raise ValueError(f"{self.name}: pattern and meaning go together")
        if self.default is not None and self.kind.read(self.default) != self.default:
            raise ValueError(f"{self.name}: the default is not in canonical form")
        if self.since and self.until and self.since >= self.until:
            raise ValueError(f"{self.name}: no version knows it")

    @cached_property
    def option(self) -> str:
        return option_name(self.name)

    def spec(self) -> dict[str, Any]:
        result = undocumented(self.kind.option)
        if self.choices:
            result["choices"] = list(self.choices)
        if self.secret:
            result["no_log"] = True
        return result

    def read(self, value: Any) -> Any:
        """The canonical form, checked; raises C(Invalid), in which a secret is not shown."""
        try:
            return self._read(value)
        except Invalid:
            is_url = is_url_key(self.option) and bool(self.meaning)
            if is_url and isinstance(value, str) and not self.secret:
                raise expected(str(self.meaning), mask_url(value, with_path=True)) from None
            if not (self.secret or is_url or is_header_key(self.option)):
                raise
            raise Invalid(f"expected {self.meaning or self._shape}, found a value that is not shown") from None

    @property
    def _shape(self) -> str:
        return "a dictionary" if is_header_key(self.option) else "a valid value"

    def _read(self, value: Any) -> Any:
        result = self.kind.read(value)
        if self.kind.read is STR.read and not self.secret:
            # Proxmox's files have no blanks around a value; texts of several lines are stored otherwise
            result = result.strip()
        if self.narrow and (wide := sorted({one for one in str(result) if ord(one) > 0xFF})):
            raise Invalid(f"'{''.join(wide)}' cannot be stored: Proxmox keeps only Latin-1 characters here")
        if self.room and (length := len(_ENCODED.sub(b"%00", str(result).encode()))) > self.room:
            raise Invalid(f"too long: {length} characters as Proxmox encodes it, at most {self.room} fit")
        values = [result] if isinstance(result, (str, int, float)) else list(result or ())
        # what names an item of another resource looks like its identifier
        form = self if self.pattern or not self.refers else self.refers.key
        for one in values:
            if form.pattern and not re.fullmatch(form.pattern, str(one)):
                raise expected(str(form.meaning), one)
            if self.choices and one not in self.choices:
                raise expected(f"one of {listed(self.choices)}", one)
            if self.limits and not self.limits[0] <= int(one) <= self.limits[1]:
                raise expected(f"{self.limits[0]} to {self.limits[1]} {self.kind.unit}".rstrip(), one)
        return result

    def known_in(self, version: Version) -> bool:
        return _known(self.since, self.until, version)


@dataclass(frozen=True)
class Variant:
    """The settings of one type of a resource. Names are Proxmox's; each argument is a blank-separated list.

    required  must be given to create it        fixed  cannot be changed afterwards
    optional  may be given                      at_creation  demanded at creation though the API calls it optional
    choices   per setting, the values this type allows      defaults  per setting, this type's own default
    implied   settings that are always so for this type: accepted when they say just that, never sent
    lookalike the type that is meant by an item with settings of that one only, and what that one is for
    fixed_since  per setting, the first version in which it cannot be changed
    """

    required: str = ""
    optional: str = ""
    fixed: str = ""
    at_creation: str = ""
    choices: Mapping[str, Collection[str]] = field(default_factory=dict)
    defaults: Mapping[str, Any] = field(default_factory=dict)
    implied: Mapping[str, Any] = field(default_factory=dict)
    lookalike: tuple[str, str] | None = None
    fixed_since: Mapping[str, Version] = field(default_factory=dict)
    since: Version | None = None
    until: Version | None = None

    @property
    def names(self) -> list[str]:
        return [*self.required.split(), *self.optional.split()]

    @property
    def needed(self) -> list[str]:
        """What has to be given to create one."""
        return [*self.required.split(), *self.at_creation.split()]

    def known_in(self, version: Version) -> bool:
        return _known(self.since, self.until, version)

    def __post_init__(self) -> None:
        names = self.names
        if len(set(names)) != len(names):
            raise ValueError("a setting is listed twice: " + " ".join(sorted(names)))
        for what, some in (
            ("fixed", self.fixed.split()),
            ("fixed_since", self.fixed_since),
            ("at_creation", self.at_creation.split()),
            ("choices", self.choices),
            ("defaults", self.defaults),
        ):
            if strange := set(some) - set(names):
                raise ValueError(f"{what}: not settings of this type: {', '.join(sorted(strange))}")
        if again := set(self.implied) & set(names):
            raise ValueError(f"implied and settable: {', '.join(sorted(again))}")


@dataclass(frozen=True)
class Reference:
    """That an item names another one: C(option) has the C(name) of an item of C(resource)."""

    option: str
    resource: type[Resource]
    name: str


class Resource:
    """A list of things under one path of the API, each with an identifier. Subclasses are the definitions.

    name, plural  what one of them, and several, are called in a sentence
    path          of the collection: GET answers the list, POST creates, path/ID takes PUT and DELETE. C({node}) in it is
                  the node that is asked; C({type}) says that each type has a collection of its own, where identifiers
                  are unique per type
    key           the identifier's name in POST and in answers
    scope         what the identifier is unique in, where that is a part of it; may be several fields
    discriminator the setting that selects the variant; without it, the fields themselves say what is required and fixed
    product       whose API it is; since, until: its first version that has such items, and first that no longer does;
                  instead: what to use there
    fresh         what exists directly after an installation, in the API's form
    protected     identifiers that always exist and cannot be removed
    guarded       removing loses data: the identifier has to be in the option C(allow_remove) as well
    recreatable   whether C(recreate) is offered for what is fixed at creation
    overwrites    POST for an identifier that exists resets it, so that it is read again right before
    workers       types of the tasks that writing starts: after a lost answer their end is awaited
    patience      how many seconds such a task may take
    optional      Proxmox accepts the name of one that does not exist yet: only a warning for whatever refers to it
    reported      keys of its rows that are no settings: what Proxmox derives, or what C(rows) adds
    harmless      settings without a field, without which an item still means the same
    separable     each setting means the same without the others, so that an unknown one does not hide the whole item
    awaited       other resources name these items, and have to wait for a new one that is postponed
    merges_keys   C(prepare) completes a dict with the keys that exist, so that only null removes one
    reads_absent  its own field C(state) removes an item, and the other settings of that item still count
    member_lists  the options to which others may add members (resources/member_lists.py)
    essentials    the words with which a plan begins the summary of a new item, by option. C({}) stands for the value, and the
                  second text of a pair is for a value that is false or unset. None: C(summary) says it all
    outlives      what stays when an item is removed. Its removal then destroys nothing
    only_settings an item holds no data, so that its removal only destroys the secrets that it has
    removal       what else a plan says about the removal of an item
    options       further options of the module, with their C(description); C(api.options) has their values

    Where it belongs:

    module        the module that manages it; runner: the class that runs the module
    variable      the inventory variable that lists it, and C(state_variable), which says what the list means
    part          what it is a part of: a cluster, each node, Ceph, or a backup server
    peers         what other collections call the variable

    Documentation of the module, in Ansible's markup: C(description) and C(notes) as sentences, C(examples) as YAML.
    """

    name: ClassVar[str] = ""
    plural: ClassVar[str] = ""
    path: ClassVar[str] = ""
    key: ClassVar[Field]
    scope: ClassVar[Sequence[Field]] = ()
    fields: ClassVar[Sequence[Field]] = ()
    discriminator: ClassVar[Field | None] = None
    variants: ClassVar[Mapping[str | None, Variant]] = {}
    product: ClassVar[str] = "Proxmox VE"
    since: ClassVar[Version | None] = None
    until: ClassVar[Version | None] = None
    instead: ClassVar[str | None] = None
    fresh: ClassVar[Sequence[Mapping[str, Any]]] = ()
    protected: ClassVar[frozenset[str]] = frozenset()
    guarded: ClassVar[bool] = False
    recreatable: ClassVar[bool] = True
    overwrites: ClassVar[bool] = False
    workers: ClassVar[frozenset[str]] = frozenset()
    patience: ClassVar[float] = 600
    optional: ClassVar[bool] = False
    reported: ClassVar[Collection[str]] = ()
    harmless: ClassVar[Collection[str]] = ()
    separable: ClassVar[bool] = False
    awaited: ClassVar[bool] = False
    merges_keys: ClassVar[bool] = False
    reads_absent: ClassVar[bool] = False
    member_lists: ClassVar[Sequence[Any]] = ()
    essentials: ClassVar[Mapping[str, str | tuple[str, str]] | None] = {}
    outlives: ClassVar[str] = ""
    only_settings: ClassVar[bool] = False
    removal: ClassVar[str] = ""
    options: ClassVar[Mapping[str, Mapping[str, Any]]] = {}

    module: ClassVar[str] = ""
    runner: ClassVar[str] = "resources.run.ResourceModule"
    variable: ClassVar[str] = ""
    state_variable: ClassVar[str] = ""
    part: ClassVar[str] = "cluster"
    peers: ClassVar[Sequence[str]] = ()

    description: ClassVar[Sequence[str]] = ()
    notes: ClassVar[Sequence[str]] = ()
    examples: ClassVar[str] = ""

    # there is exactly one: class Settings; of which one setting is all there is: class OrderedList
    single: ClassVar[bool] = False
    listed: ClassVar[str | None] = None

    def __init_subclass__(cls) -> None:
        super().__init_subclass__()
        if cls.discriminator is None:
            cls.variants = {
                None: Variant(
                    required=" ".join(one.name for one in cls.fields if one.required),
                    optional=" ".join(one.name for one in cls.fields if not one.required),
                    fixed=" ".join(one.name for one in cls.fields if one.fixed),
                )
            }
        if cls.fields:
            cls._check_definition()

    @classmethod
    def _check_definition(cls) -> None:
        names = [one.name for one in cls.fields]
        if len(set(names)) != len(names):
            raise ValueError(f"{cls.name}: a field is listed twice")
        used = {name for variant in cls.variants.values() for name in variant.names}
        if strange := used ^ set(names):
            raise ValueError(f"{cls.name}: fields and variants do not agree: {', '.join(sorted(strange))}")
        if strange := {one.along for one in cls.fields if one.along} - set(names):
            raise ValueError(f"{cls.name}: along: no such field: {', '.join(sorted(strange))}")
        if cls.discriminator and any(one.required or one.fixed for one in cls.fields):
            raise ValueError(f"{cls.name}: the types say what is required and fixed, not the fields")
        if cls.single and (cls.scope or cls.discriminator):
            raise ValueError(f"{cls.name}: there is only one, which has neither type nor scope")
        for label, variant in cls.variants.items():
            for name, default in variant.defaults.items():
                if cls.field(name).kind.read(default) != default:
                    raise ValueError(f"{cls.name} {label}: default of {name} is not in canonical form")

    # -- which item it is

    @property
    def typed(self) -> bool:
        """Whether each type has a collection of its own."""
        return "{type}" in self.path

    def identity(self, label: str | None, key: str, scopes: Sequence[Any] = ()) -> str:
        """What an item is known by here: its identifier, with the type or its scope in front where that is needed."""
        return f"{label}:{key}" if self.typed else " ".join([*map(str, scopes), key])

    def place(self, identity: str) -> tuple[str, str]:
        """The path of the collection that an item is in, and its identifier there."""
        if self.typed:
            label, _colon, key = identity.partition(":")
            return self.path.replace("{type}", label), key
        return self.path, identity.rpartition(" ")[2] if self.scope else identity

    def head(self, identity: str, label: str | None) -> Item:
        """What says which item it is, as C(config) has it."""
        parts = identity.rsplit(" ", len(self.scope)) if self.scope else []
        head: Item = {one.option: part for one, part in zip(self.scope, parts, strict=False)}
        head[self.key.option] = self.place(identity)[1]
        if self.discriminator:
            head[self.discriminator.option] = label
        return head

    def canonical(self, item: Mapping[Any, Any]) -> Item:
        """An item as the module reads it. A resource may derive values here, such as the name of a file."""
        return self.by_option(item)

    def by_option(self, item: Mapping[Any, Any]) -> Item:
        """An item as the user wrote it, by option names: Proxmox's own spelling is taken, and C(name) for the identifier.

        What would be there twice is left as it is, for whoever looks for unknown keys.
        """
        result: Item = {}
        options = {one.option for one in (*self.fields, *self.scope)}
        for key, value in item.items():
            option = option_name(str(key))
            if option == "name" and "name" not in options:
                option = self.key.option
            result[str(key) if option in result or (option != key and option in item) else option] = value
        return result

    def is_absent(self, item: Mapping[str, Any]) -> bool:
        """Whether an item, as the user wrote it, only names something to remove."""
        return item.get("state") == "absent" and not (self.single or self.reads_absent)

    def identifying(self, item: Mapping[str, Any]) -> Item:
        """Return the keys that say which item it is."""
        heads = [*self.scope, self.key]
        if self.typed and self.discriminator:
            heads.append(self.discriminator)
        return {one.option: item[one.option] for one in heads if one.option in item}

    def essential(self, item: Mapping[Any, Any]) -> Item:
        """Return the canonical item. One that is absent loses its leftover settings, which need not be valid."""
        found = self.canonical(item)
        if self.is_absent(found):
            return {**self.identifying(found), **self.pick_removal_options(found), "state": "absent"}
        return found

    def pick_removal_options(self, item: Mapping[str, Any]) -> Item:
        """Return the valid settings of an item that its removal still needs."""
        return {}

    # -- what it is made of

    @classmethod
    def field(cls, name: str) -> Field:
        return next(one for one in cls.fields if name in (one.name, one.option))

    @classmethod
    def known_in(cls, version: Version) -> bool:
        return _known(cls.since, cls.until, version)

    @classmethod
    def built_on(cls) -> set[type[Resource]]:
        """The resources whose items it may name: they come first."""
        return {one.refers for one in (cls.key, *cls.scope, *cls.fields) if one.refers} - {cls}

    def spec(self) -> dict[str, Any]:
        """Argument spec of one item of C(config)."""
        result: dict[str, Any] = {} if self.single else {self.key.option: {"type": "str", "required": True}}
        result.update({one.option: {"type": "str", "required": True} for one in self.scope})
        if self.discriminator:
            result[self.discriminator.option] = self.discriminator.spec()
        result.update({one.option: one.spec() for one in self.fields})
        if not (self.single or self.reads_absent):
            own_states = result.get("state", {}).get("choices", ())
            result["state"] = {"type": "str", "choices": [*own_states, *PRESENCE]}
        fixed = any(variant.fixed for variant in self.variants.values()) or (self.discriminator and not self.typed)
        if fixed and self.recreatable:
            result["recreate"] = {"type": "bool", "default": False}
        if any(one.secret and not (one.readable or one.transient) for one in self.fields):
            choices = ["on_change", "on_create", "always"]
            result["update_password"] = {"type": "str", "choices": choices, "default": "on_change"}
        for name in (name for name in result if _SOUNDS_SECRET.search(name)):
            # Ansible warns of what it takes for a secret, unless told that it is none
            result[name].setdefault("no_log", False)
        return result

    @cached_property
    def form(self) -> dict[str, Any]:
        """The spec of one item with the parsers of its options, for C(parsers.tidied) and the validation."""
        if self.listed:
            return {**self.fields[0].spec(), "type": "dict"}
        spec = self.spec()
        own = {one.option: spec.get(one.option, {}) | {"read": one.kind.typed} for one in self.fields if one.kind.typed}
        return {"type": "dict", "options": spec | own}

    def meant(self, variant: Variant, options: Iterable[str]) -> tuple[str, str] | None:
        """The C(lookalike) of a type, if an item with these settings is more likely one of those."""
        if variant.lookalike is None:
            return None
        settings = {self.field(name).option for name in self.variants[variant.lookalike[0]].names}
        return variant.lookalike if settings.issuperset(options) else None

    @staticmethod
    def default(variant: Variant, one: Field) -> Any:
        return variant.defaults.get(one.name, one.default)

    # -- reading

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        """What exists, from the API. With C(identity), the collection in which that item is will do."""
        if not self.typed or self.discriminator is None:
            return api.get(self.path)
        head = self.discriminator.name
        wanted = [str(one) for one in self.variants if identity is None or identity.startswith(f"{one}:")]
        return [{**row, head: one} for one in wanted for row in api.get(self.path.replace("{type}", one))]

    def named(self, api: Any, identities: Sequence[str]) -> Iterable[Mapping[str, Any]]:
        """These rows at least, where reading all of them takes long."""
        return self.rows(api)

    def unreadable(self, api: Any) -> Iterable[str]:
        """Items that C(rows) leaves out because nobody can tell their settings now, each with the reason."""
        return ()

    def describe_omissions(self, items: Sequence[Item], present: Mapping[str, Any]) -> Iterable[str]:
        """Return what C(inventory_value) leaves out of these items, each with the reason."""
        return ()

    def unknown(self, row: Mapping[str, Any], variant: Variant) -> Iterable[tuple[str, str]]:
        """What a row has besides the settings of its type: the option that holds it, if any, and a name without secrets."""
        heads = [one.name for one in (self.key, self.discriminator, *self.scope) if one]
        known = {*heads, *variant.names, *variant.implied, *self.reported, *self.harmless, "digest"}
        return [("", name) for name in sorted(row) if name not in known and row[name] not in (None, "", [], {})]

    def gathered(self, present: Any) -> Item:
        """An existing item without the settings that are not understood as a whole."""
        return {name: value for name, value in present.config(self).items() if name not in present.unknown}

    def state_consents(self, present: Any) -> Item:
        """Return the defaults that a gathered inventory has to spell out, because only that accepts their risk."""
        return {}

    def in_inventory(self, row: Mapping[str, Any]) -> bool:
        """Whether a gathered inventory lists an existing item. No note mentions the others."""
        return not (self.built_in(row) or self.foreign(row))

    def not_adopted(self, row: Mapping[str, Any]) -> str | None:
        """Why a gathered inventory must not have an existing item."""
        return None

    def names(self, api: Any) -> set[str]:
        """The identifiers that exist, for whatever refers to them."""
        return {str(row[self.key.name]) for row in api.get(self.path)}

    def always(self, name: str) -> bool:
        """Whether an inventory may name such an item without listing it, because Proxmox brings it."""
        return name in self.protected

    def has_secret(self, secret: Field, item: Item, row: Mapping[str, Any]) -> bool:
        """Whether an existing item needs this secret. Where the API tells nothing of it, the definition has to know."""
        if secret.marker or secret.readable:
            return row.get(secret.name) not in (None, "", [], {})
        label = item.get(self.discriminator.option) if self.discriminator else None
        return secret.name in self.variants[label].needed

    def inventory_value(self, items: Sequence[Item]) -> Any:
        """What the variable holds for these items."""
        return list(items)

    # -- planning

    def outstanding(self, values: Item, row: Mapping[str, Any]) -> Item:
        """Transient options that are a change by themselves, for an item whose settings are all as wanted."""
        return {}

    def withdraw(self, item: Any, present: Item) -> Item:
        """Return the settings that exist, without the entries in C(item.withdrawn)."""
        return present

    def prepare(self, values: Item, present: Item | None) -> Item:
        """Rewrites the settings that the user gave, canonical, in view of those that exist (None: no such item).

        Before they are compared; may raise C(Invalid).
        """
        for one in (one for one in self.fields if one.flag and values.get(one.option) is False):
            del values[one.option]
            if present is not None:
                values[one.option] = None
        return values

    def postponed(self, api: Any, items: Sequence[Any]) -> Mapping[str, str]:
        """The identities of the items that this run leaves alone, each with the reason."""
        return {}

    def summary(self, change: Any) -> str:
        """Return a line that the plan shows below a change."""
        return ""

    def ignored(self, api: Any, items: Sequence[Any]) -> Iterable[Finding]:
        """Warnings about what C(settle) takes away from the items."""
        return ()

    def settle(self, api: Any, items: Sequence[Any]) -> Sequence[Any]:
        """The same for what only the API knows, once for all items. May raise C(Refused)."""
        return items

    def check(self, item: Item) -> Iterable[Finding]:
        """Problems of a whole item, as it would be, that fields alone cannot see."""
        return ()

    def references(self, item: Item) -> Iterator[Reference]:
        """What an item names elsewhere, or among its own kind. Whatever is named is made first and removed last."""
        for one in self.fields:
            value = item.get(one.option)
            if one.refers and value:
                for name in value if isinstance(value, (list, tuple)) else [value]:
                    yield Reference(one.option, one.refers, str(name))

    def depends(self, item: Item) -> set[str]:
        """Those of its own kind that an item is built on."""
        return {one.name for one in self.references(item) if isinstance(self, one.resource)}

    def arrange(self, changes: Sequence[Any], present: Mapping[str, Any]) -> Sequence[Any]:
        """The changes in the order in which they have to be made, where that is more than what C(references) tells."""
        return changes

    def effects(self, change: Any) -> Iterable[str]:
        """Whether a change destroys, interrupts or moves data."""
        if change.action in ("delete", "recreate") and not self.outlives:
            if not self.only_settings or self.list_secrets(change.present):
                yield DESTROYS
        elif change.action == "update":
            for name in (*change.to_set, *change.to_unset):
                yield from self.field(name).effects

    def list_secrets(self, present: Any) -> list[str]:
        """Return the options in which an existing item has a secret. Of an unknown type, any of them may."""
        secrets = [one for one in self.fields if one.secret]
        if not present.known(self):
            return [one.option for one in secrets]
        item, names = present.config(self), self.variants[present.label].names
        return [one.option for one in secrets if one.name in names and self.has_secret(one, item, present.raw)]

    def gone(self, values: Item) -> bool:
        """Whether the settings that the user gave say that there should be no such item."""
        return False

    def broken(self, row: Mapping[str, Any]) -> bool:
        """Whether an existing item is only half created, so that creating it completes it."""
        return False

    def resets(self, one: Field) -> bool:
        """Whether a setting cannot be unset, so that its default is written."""
        return one.resets

    def same_secret(self, one: Field, secret: Any, marker: Any) -> bool | None:
        """Whether a given secret is the one that is set, as far as its marker tells; None: it does not."""
        return None

    # -- what stays although it is not listed, or cannot be removed

    def built_in(self, row: Mapping[str, Any]) -> bool:
        """Proxmox's own: nobody changes or removes it, and it is listed only where it is named."""
        return False

    def held(self, row: Mapping[str, Any]) -> str | None:
        """Why an existing item cannot be removed at all; C(overridden) leaves it."""
        return None

    def foreign(self, row: Mapping[str, Any]) -> bool:
        """Whether an existing item belongs to somebody else: C(overridden) leaves it."""
        return False

    def precious(self, row: Mapping[str, Any]) -> str | None:
        """What would be lost with an existing item, which therefore only C(state=deleted) removes."""
        return None

    def consent(self, key: str, row: Mapping[str, Any]) -> str:
        """What has to be in C(allow_remove) to remove a guarded item."""
        return key

    def explain_stale_consent(self, key: str, row: Mapping[str, Any], allowed: Collection[str]) -> str | None:
        """Return a reason if C(allowed) confirms an earlier item with this identifier."""
        return None

    def users(self, api: Any, identities: Sequence[str]) -> Mapping[str, Sequence[object]]:
        """Who uses which of the items that C(overridden) would remove: it leaves these and says so."""
        return {}

    # -- asking before anything is written

    def problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        """What speaks against the changes; paths begin with C(change.where). By default: names that do not exist."""
        wanted: dict[type[Resource], list[tuple[Any, Reference]]] = {}
        for change in changes:
            for one in self.references(self.named_anew(change)):
                # identities of its own kind are looked after by their order
                if not isinstance(self, one.resource):
                    wanted.setdefault(one.resource, []).append((change, one))
        for resource, uses in wanted.items():
            target = resource()
            expected = api.expected(resource)
            known = target.names(api) | {target.place(one)[1] if target.typed else one for one in expected}
            for change, one in uses:
                if one.name not in known:
                    problem = missing(target.name, one.name, known)
                    absent = f"{target.module or target.name} {one.name}"
                    yield change.finding(one.option, problem, warning=target.optional, pending=True, absent=absent)

    def cautions(self, state: Any, places: Mapping[str, str]) -> Iterable[Finding]:
        """Warnings about items that are valid, but defeat each other in C(state), see resources/relations/state.py.

        C(places): where the user has listed items, by their identity.
        """
        return ()

    def early_problems(self, api: Any, changes: Sequence[Any]) -> Iterable[Finding]:
        """What will speak against the changes once the product is installed. Only for check mode."""
        return ()

    def named_anew(self, change: Any) -> Item:
        """What a change sets, as an item; with its identity only where that is new."""
        if change.action == "delete":
            return {}
        head = self.head(change.key, change.label) if change.action != "update" else {}
        return {**head, **{self.field(name).option: value for name, value in change.to_set.items()}}

    def explain(self, item: Item, reason: str) -> str | None:
        """What to do about Proxmox's refusal of an item."""
        return None

    # -- writing; C(form) has the texts of C(change.to_set) by Proxmox's names

    def ready(self, api: Any, changes: Sequence[Any]) -> None:
        """Waits until the changes can be made; called once before the first."""

    def write(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        """Makes one change."""
        {"create": self.create, "update": self.update, "delete": self.delete}[change.action](api, change, form)

    def create(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        collection, key = self.place(change.key)
        head = {self.key.name: key}
        if self.discriminator and not self.typed:
            head[self.discriminator.name] = str(change.label)
        api.post(collection, **head, **form)

    def update(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        along = {self.field(name).along for name in change.to_set}
        for one in self.fields:
            if one.name in form or one.name in change.to_unset:
                continue
            if (one.resend or one.name in along) and one.option in change.present.values:
                form[one.name] = change.text(one, change.present.values[one.option])
            elif one.transient and not one.fixed and change.goal.values.get(one.option) is not None:
                form[one.name] = one.kind.write(change.goal.values[one.option])
        api.put(self.address(change.key), **form, **self.unset(change.to_unset), **change.digest)

    def delete(self, api: Any, change: Any, form: dict[str, Any]) -> None:
        api.delete(self.address(change.key))

    def address(self, identity: str) -> str:
        """The path of one item."""
        collection, key = self.place(identity)
        return f"{collection}/{quote(key, safe='@!:,')}"

    def unset(self, names: Sequence[str]) -> dict[str, Any]:
        """The parameters that unset settings."""
        return {"delete": sorted(names)} if names else {}


class Settings(Resource):
    """What there is exactly one of: C(config) is a dict; GET and PUT on the path. C(state=deleted) unsets everything."""

    single = True
    separable = True
    key = Field("name", "There is only one.")

    def identity(self, label: str | None, key: str, scopes: Sequence[Any] = ()) -> str:
        return self.name

    def place(self, identity: str) -> tuple[str, str]:
        return self.path, ""

    def address(self, identity: str) -> str:
        return self.path

    def head(self, identity: str, label: str | None) -> Item:
        return {}

    def rows(self, api: Any, identity: str | None = None) -> Iterable[Mapping[str, Any]]:
        # null, if the file does not exist
        return [api.get(self.path) or {}]

    def inventory_value(self, items: Sequence[Item]) -> Any:
        return items[0] if items else {}


class OrderedList(Settings):
    """Of which the one setting is all there is: C(config) is its value, a list in which the order counts."""

    def __init_subclass__(cls) -> None:
        super().__init_subclass__()
        if cls.fields:
            (only,) = cls.fields
            cls.listed = only.option

    def entry(self, entry: Mapping[str, Any]) -> tuple[str, Item]:
        """Return what an entry is known by, and the keys that identify it."""
        raise NotImplementedError

    def combine(self, state: str, present: Sequence[Any], given: Sequence[Any]) -> Sequence[Any]:
        """What a state makes of the list that exists and the one that is given."""
        return given

    def inventory_value(self, items: Sequence[Item]) -> Any:
        return items[0].get(str(self.listed)) if items else None


class AtOnce(Resource):
    """All changes go in one call."""

    def write_all(self, api: Any, changes: Sequence[Any]) -> None:
        raise NotImplementedError

"""Makes the answers of a stand-in those of a release that nobody knows yet, and sees to it that no write loses any of that."""

from __future__ import annotations

import random
import re
from copy import deepcopy

WORD = "newer"
# It may be a secret, so no result may have it
VALUE = "canary-of-tomorrow"
PAIR = f"{WORD}={VALUE}"
WAYS = ("key", "pair", "word", "value", "kind")

# Where the answers about a resource are, if not at its path or directly below
_PATHS = {
    "vm": r"/nodes/[^/]+/qemu/\d+/pending",
    "container": r"/nodes/[^/]+/lxc/\d+/pending",
    "guest_firewall": r"/nodes/[^/]+/(qemu|lxc)/\d+/firewall/.+",
    "guest_snapshot": r"/nodes/[^/]+/(qemu|lxc)/\d+/snapshot",
    "guest_image": r"/nodes/[^/]+/storage/[^/]+/content",
    "guest_snippet": r"/nodes/[^/]+/storage/[^/]+/content",
    "pbs_namespace": r"/admin/datastore/[^/]+/namespace",
    "fabrics": "/cluster/sdn/fabrics/all",
    "fabric_nodes": "/cluster/sdn/fabrics/all",
}


class Newer:
    """Changes all items of a resource in one of the WAYS. `changed` has the names of the settings that it has changed."""

    def __init__(self, api, resource, way, seed):
        self.resource, self.way, self.seed = resource(), way, seed
        self.changed, self.lost = set(), []
        self.name = getattr(resource, "option", resource.module)
        own = re.sub(r"\{\w+\}", "[^/]+", resource.path) + ("" if resource.single else "(/[^/]+)?")
        self.paths = re.compile(_PATHS.get(self.name, own))
        self._send, api.send = api.send, self.send

    def send(self, method, path, params, timeout):
        if method != "GET":
            return self._send(method, path, self._older(method, path, params), timeout)
        answer = self._send(method, path, params, timeout)
        return self._newer(deepcopy(answer)) if self.paths.fullmatch(path) else answer

    def _rows(self, answer):
        if self.name in ("fabrics", "fabric_nodes"):
            return answer.get(self.name.removeprefix("fabric_"), [])
        rows = answer if isinstance(answer, list) else [answer]
        if self.name.endswith("token"):
            return [token for row in rows for token in row.get("tokens") or ()]
        return [row for row in rows if isinstance(row, dict)]

    def _newer(self, answer):
        if self.name in ("vm", "container"):
            return self._of_guest(answer)
        rows = self._rows(answer)
        # SDN returns what is staged beside what runs
        staged = [one["pending"] for one in rows if one.get("pending") and self.way != "key"]
        for row in [*rows, *staged]:
            getattr(self, f"_{self.way}")(row)
        return answer

    def _of_guest(self, rows):
        settings = {row["key"]: row.get("value") for row in rows}
        if self.way == "pair":
            for slot in settings.keys() & {"net0", "scsi0", "rootfs", "startup"}:
                settings[slot] += f",{PAIR}"
                self.changed.add(slot)
        elif self.way != "kind":
            getattr(self, f"_{self.way}")(settings)
        old = {row["key"]: row for row in rows}
        return [{**old.get(key, {}), "key": key, "value": value} for key, value in settings.items()]

    def _some(self, row, suits):
        """The same settings of an item in each answer."""
        fields = [one for one in self.resource.fields if row.get(one.name) and not one.secret and suits(one)]
        names = [one.name for one in fields if random.Random(f"{self.seed} {one.name}").random() < 0.7]
        self.changed.update(names)
        return names

    def _key(self, row):
        row[WORD] = VALUE
        self.changed.add(WORD)

    def _pair(self, row):
        def extended(value):
            if isinstance(value, list):
                return list(map(extended, value))
            return {**value, WORD: VALUE} if isinstance(value, dict) else f"{value},{PAIR}"

        for name in self._some(row, lambda one: one.kind.keys):
            row[name] = extended(row[name])

    def _has_choices(self, one):
        return one.choices or any(one.name in variant.choices for variant in self.resource.variants.values())

    def _word(self, row):
        for name in self._some(row, lambda one: self._has_choices(one) and one.kind.option["type"] == "list"):
            row[name] += f",{WORD}"

    def _value(self, row):
        for name in self._some(row, lambda one: self._has_choices(one) and one.kind.option["type"] == "str"):
            row[name] = WORD

    def _kind(self, row):
        head = self.resource.discriminator.name if self.resource.discriminator else "type"
        if self.name == "pool" and "members" in row:
            row["members"].append({"id": f"{WORD}/1", "type": WORD})
        elif head in row and ("pos" in row or (self.resource.discriminator and not self.resource.typed)):
            row[head] = WORD
        else:
            return
        self.changed.add(head)

    def _older(self, method, path, params):
        """Returns the parameters as the stand-in knows them."""
        # members of an IP set are listed as a whole
        if method == "DELETE" and self.changed and "/ipset/" not in path:
            self.lost.append(f"{method} {path}")
        unset = params.get("delete", ())
        self.lost += self.changed.intersection(unset.split(",") if isinstance(unset, str) else unset)
        older = dict(params)
        for name in self.changed.intersection(params) if self.way in ("pair", "word") else ():
            suffix = f",{PAIR}" if self.way == "pair" else f",{WORD}"
            texts = [params[name]] if isinstance(params[name], str) else params[name]
            if not any(suffix in f",{text}" for text in texts):
                self.lost.append(name)
            stripped = [f",{text}".replace(suffix, "")[1:] for text in texts]
            older[name] = stripped[0] if isinstance(params[name], str) else type(params[name])(stripped)
        return older

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Any edits of a file give the data that the same edits of its data give."""

import random
from pathlib import Path

import pytest
import yaml
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.patch.document import Document, Spot
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.patch.editor import Editor

TEXT = """\
top:  # - a: b, c
  flow: [1, 'two', {a: 1, b: [], c: 3}, ]
  lines: [
    a,  # one, two
    b
  ]
  indentless:
  - a: 1
    empty:
    text: |
      größer

  # - comment
  -
    b: [x]
  - {c: 1}
  last:
    - deep:
        - yes
"""
VALUES = ["no", "a: b", "x\ny", 7, True, None, ["1"], {"k": "22:00"}]


def edited(editor, spot, data, chance):
    if not isinstance(data, (dict, list)):
        if chance.random() < 0.3:
            data = chance.choice(VALUES)
            editor.replace(spot, data)
        return data
    pairs = []
    for key, inner in spot.members.items() or enumerate(spot.elements):
        if chance.random() < 0.25:
            editor.remove(inner)
        else:
            pairs.append((key, edited(editor, inner, data[key], chance)))
    if chance.random() < 0.4:
        value = chance.choice(VALUES)
        if isinstance(data, dict):
            editor.new_keys(spot)["new"] = value
            pairs.append(("new", value))
        else:
            position = chance.randint(0, len(data))
            editor.insert(spot, position, [value])
            pairs.append((position - 0.5, value))
    return dict(pairs) if isinstance(data, dict) else [value for _position, value in sorted(pairs)]


@pytest.mark.parametrize("text", [TEXT, "\ufeff" + TEXT.rstrip().replace("\n", "\r\n")], ids=["unix", "windows"])
def test_random_edits(text):
    document, data = Document(Path("/pve.yml"), text), yaml.safe_load(text)["top"]
    for seed in range(100):
        editor = Editor(document, ())
        expected = edited(editor, Spot(document, document.root).get("top"), data, random.Random(seed))
        result = editor.result()
        assert yaml.safe_load(result)["top"] == expected, result
        assert result.endswith("\n") == text.endswith("\n")
        assert result.count("\n") == result.count(document.newline)

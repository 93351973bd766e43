# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Any edits of a file give the data that the same edits of its data give."""

import contextlib
import random
import subprocess
from pathlib import Path

import pytest
import yaml
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.gather.patch import unified
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.gather.patch.document import Document, Kept, Spot
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.gather.patch.editor import Editor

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


def replaced(text, name="pve.yml"):
    document = Document(Path("/", name), text)
    editor = Editor(document, ())
    editor.replace(Spot(document, document.root).get("a"), "new")
    return editor.result()


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ("a:\told\t# why\n", "a:\tnew\t# why\n"),
        ("{link: https://example.org/?q=1, a: old}", "{link: https://example.org/?q=1, a: new}"),
        ("\ufeffa: old\nb: 1\n", "\ufeffa: new\nb: 1\n"),
        ("b: 😀 größe\r\na: old\r\n", "b: 😀 größe\r\na: new\r\n"),
        ("a: >-  # why\n  one\n  two\n\n# next\n", "a: new  # why\n\n# next\n"),
        ("a:  # none\n", "a: new  # none\n"),
    ],
)
def test_file_as_people_type_it(before, after):
    assert replaced(before) == after


@pytest.mark.parametrize(
    ("name", "text", "reason"),
    [
        ("pve.yml", "b: 1\ra: old\r", "line breaks"),
        ("pve.yml", "{b: 1, a}", "no colon"),
        ("pve.json", '{"a": "old"}', "JSON"),
    ],
)
def test_edit_that_would_damage_the_file_is_refused(name, text, reason):
    with pytest.raises(Kept, match=reason):
        replaced(text, name)


def test_new_line_ends_like_its_neighbor():
    document = Document(Path("/pve.yml"), "# from Windows\r\na: 1\n")
    editor = Editor(document, ())
    editor.new_keys(Spot(document, document.root))["b"] = 2
    assert editor.result() == "# from Windows\r\na: 1\nb: 2\n"


def test_public_key_does_not_block_its_neighbor():
    key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIJ2x admin"
    assert Document(Path("/pve.yml"), f"a: 1\nssh_keys: [{key}]\n").secret_spans({key}) == []


WITH_SECRETS = """\
first_password: canary
users:
  - name: a
    comment: one
    password: canary
    email: a@example.org
  - {name: b, note: canary-by-value}
  - name: c
    password: |
      canary
      canary too
    comment: two
  - name: d
    expire: 0
last:
  password: 0123457
  comment: three
  api_secret: canary
  note: four
"""
IN_FLOW_STYLE = """\
users: [
  {name: a, password: canary},
  {name: b},
  {name: c}
  ]
more: [
  {name: d},
  {name: e, password: canary},
  {name: f}
  ]
"""


def test_flow_list_with_a_secret_grows_at_its_end():
    document = Document(Path("/pve.yml"), IN_FLOW_STYLE)
    editor = Editor(document, ())
    editor.insert(Spot(document, document.root).get("users"), 3, ["new"])
    assert "{name: c}, new\n" in editor.result()


def edit_where_allowed(editor, spot, chance):
    for inner in (*spot.members.values(), *spot.elements):
        is_scalar = isinstance(inner.node, yaml.ScalarNode)
        with contextlib.suppress(Kept):
            if chance.random() < 0.15:
                editor.remove(inner)
            elif not is_scalar:
                edit_where_allowed(editor, inner, chance)
            elif chance.random() < 0.4:
                editor.replace(inner, "changed")
    with contextlib.suppress(Kept):
        if spot.members and chance.random() < 0.4:
            editor.new_keys(spot)["new"] = 1
        elif spot.elements:
            editor.insert(spot, chance.randint(0, len(spot.elements)), [{"added": 1}])


@pytest.mark.parametrize(
    "text",
    [
        WITH_SECRETS,
        WITH_SECRETS.rstrip(),
        WITH_SECRETS.removesuffix("\n  note: four\n"),
        "a_password: canary\n",
        IN_FLOW_STYLE,
    ],
    ids=["complete", "no final newline", "secret in the last line", "one line", "flow style"],
)
def test_git_applies_a_patch_that_shows_no_secret(text, tmp_path):
    file, patches = tmp_path / "pve.yml", 0
    document = Document(file, text)
    for seed in range(30):
        editor = Editor(document, {"canary-by-value"})
        edit_where_allowed(editor, Spot(document, document.root), random.Random(seed))
        patch = unified.diff(editor, tmp_path)
        assert "canary" not in patch and "0123457" not in patch
        if patch:
            patches += 1
            file.write_text(text)
            subprocess.run(["git", "apply"], input=patch.encode(), cwd=tmp_path, check=True)
            assert file.read_text() == editor.result()
    assert patches > 5

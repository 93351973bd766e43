"""No example, page or generated file has a value for a secret, which a run would apply if the user forgot to set it."""

import re
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
PLACES = ("README.md", "docs", "examples", "inventories", "playbooks", "plugins/modules", "plugins/inventory", "roles")
PLACES += ("plugins/filter", "plugins/plugin_utils/gather")
SECRET = r"(?:vault_\w+|\w*(?:password|passwd|secret|token|keyring|_key))"
# Only omit stands for no value
FALLBACK = r"(?:\|\s*(?:default|d)\((?!omit\b)|\bor ['\"]|\belse ['\"]|\bdefault=)"
PATTERNS = (
    # a secret variable with a fallback
    rf"\{{\{{[^}}]*?(?<![\w.]){SECRET}\b[^}}|]*?{FALLBACK}",
    # any template with a fallback, for a secret option
    rf"\b{SECRET}: *['\"]?\{{\{{[^}}]*{FALLBACK}",
    # a value in place of a vault
    r"(?m)^[ #]*vault_\w+: *(?!!vault)\S.*",
    # a literal password
    r"""\b(?:\w*password|secret_key|token_secret): +(?<!update_password: )['"]?(?!null|none)[A-Za-z][\w-]{3,}['"]?(?:,|\}|$)""",
)


def find_placeholders(text: str) -> list[str]:
    return [found[0] for pattern in PATTERNS for found in re.finditer(pattern, text, re.MULTILINE)]


@pytest.mark.parametrize(
    "text",
    [
        """password: "{{ vault_ldap | default('put-it-into-a-vault') }}\"""",
        """url: "https://example.org/{{ vault_hook | d('ID/TOKEN') }}\"""",
        """token: "{{ lookup('env', 'TOKEN') or 'abc' }}\"""",
        "vault_smtp_password: example-only",
        "- {userid: alice@pve, password: changeme}",
    ],
)
def test_placeholder_is_found(text):
    assert find_placeholders(text)


def test_there_is_none():
    found = {}
    for place in map(ROOT.joinpath, PLACES):
        for file in place.rglob("*") if place.is_dir() else [place]:
            if file.suffix in (".md", ".yml", ".j2", ".py") and (own := find_placeholders(file.read_text())):
                found[str(file.relative_to(ROOT))] = own
    assert found == {}

# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Templates in the URL and the headers of a webhook."""

import pytest
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.alerts.routes import Routes
from pvestandin.delivery import render

URL = "https://chat.example.org"
DATA = {"title": "a b", "message": "c\nd", "severity": "error", "fields": {"job-id": "nightly"}}


def routes(path="", header="canary"):
    return Routes([], [{"name": "chat", "url": URL + path, "header": {"X": header}}], ["error"])


@pytest.mark.parametrize(
    ("path", "header", "sent"),
    [
        ("/canary?t={{ url-encode title }}&key=canary", "{{ title }}", ("/canary?t=a%20b&key=canary", "a b")),
        ("?{{severity}}/{{ fields.job-id }}", "canary {{ escape message }}", ("/?error/nightly", "canary c\\nd")),
        ("/a{{canary}}", "{{canary}} {{severity}}", ("/a{{canary}}", "{{canary}} error")),
    ],
)
def test_templates_are_rendered_and_the_rest_is_secret(path, header, sent):
    assert [one for one in routes(path, header).problems() if not one.warning] == []
    (target,) = routes(path, header).targets()
    data = {**DATA, "secrets": target.pop("secret")}
    assert (render(target["url"], data).removeprefix(URL), render(target["header"]["X"], data)) == sent
    assert "canary" not in repr(target)


@pytest.mark.parametrize("header", ['{{#if (eq severity "error")}}5{{else}}3{{/if}}', "{{{ title }}}: {{~timestamp~}}"])
def test_blocks_and_separators_stay_as_written(header):
    assert list(routes(header=header).problems()) == []
    assert routes(header=header).targets()[0]["header"]["X"] == header


def test_secret_in_a_loop_is_named_from_the_root():
    (target,) = routes(header="{{#each fields}}canary{{this}}{{/each}}").targets()
    assert target["header"]["X"].startswith("{{#each fields}}{{ @root.secrets.s0_")


def test_secret_without_templates_keeps_its_released_name():
    assert routes("/abc", "").targets()[0]["secret"] == {"s0_ba781": "abc", "s1_e3b0c": ""}


@pytest.mark.parametrize(
    ("given", "words", "warning"),
    [
        ({"path": "/canary?t={{ title }}"}, "url-encode", False),
        ({"path": "/canary?t={{ urlencode title }}"}, "cannot fill in", False),
        ({"path": "/canary?t={{ url-encode title"}, "cannot fill in", False),
        ({"path": "/canary {{ severity }}"}, "spaces", False),
        ({"path": ".{{ severity }}/canary"}, "host", False),
        ({"header": "canary {{ message }}"}, "several lines", False),
        ({"header": "{{ secrets.canary }}"}, "sent as they are", True),
    ],
)
def test_template_that_cannot_work_is_named(given, words, warning):
    (finding,) = routes(**given).problems()
    assert words in str(finding) and "canary" not in str(finding)
    assert finding.warning == warning

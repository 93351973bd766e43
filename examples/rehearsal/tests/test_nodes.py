# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

testinfra_hosts = ["ansible://pve"]


def test_the_cluster_has_three_votes(host):
    assert "Total votes:      3" in host.check_output("pvecm status")


def test_the_greeting_names_the_cluster(host):
    assert "cluster prod" in host.file("/etc/motd").content_string

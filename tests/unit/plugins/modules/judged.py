# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the table of health says about the answers of modules."""

from ansible_collections.baremetal.proxmox.plugins.module_utils.health import problem
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.check import Consumer, Policy
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.rows.backups import Gap
from ansible_collections.baremetal.proxmox.plugins.module_utils.health.table import Examination
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.health.report import ages


def sentences(readings, now=None, host="", policy=None, fails=True):
    examination = Examination(Consumer.VERIFY, policy, now)
    for reading in readings:
        examination.judge(reading, host)
    return problem.sentences(one for one in examination.problems if one.fails is fails)


def of_usage(usage, now, backup="", drill=""):
    return sentences(ages.readings(usage), now, policy=Policy(intact_backup_age=backup, drill_age=drill))


def left_out(usage):
    return sentences([one for one in ages.readings(usage) if isinstance(one, Gap)], fails=False)

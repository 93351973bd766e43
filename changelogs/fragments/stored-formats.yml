---
minor_changes:
  - Plans, artifacts, reports and the collection's records on the hosts have the number of their format in the key ``format``.
    Files of earlier releases open as before.
  - Plans have format 2. The vaguer words and missing marks of earlier releases only count in a plan of format 1, so a new plan
    approves no interruption that it did not show.
breaking_changes:
  - The records of an unfinished Ceph upgrade and of an unfinished rebuild have a format number, so that later releases can
    migrate them. Release 0.7.0 calls such a record damaged. Do not delete it, but update all controllers, and finish the work
    with this release. Do the same for an unfinished join, whose mark 0.7.0 does not recognize.
bugfixes:
  - A record, report or acceptance result of a later release is refused by name. It is neither overwritten nor called damaged.

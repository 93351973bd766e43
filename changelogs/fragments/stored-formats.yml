---
minor_changes:
  - Plans, artifacts, reports and the collection's records on the hosts have the number of their format in the key ``format``.
    Files of earlier releases open as before.
breaking_changes:
  - The records of an unfinished Ceph upgrade and of an unfinished rebuild have a format number, so that later releases can
    migrate them. Release 0.7.0 calls such a record damaged. Do not delete it, but update all controllers, and finish the work
    with this release.
bugfixes:
  - A record, report or acceptance result of a later release is refused by name. It is neither overwritten nor called damaged.

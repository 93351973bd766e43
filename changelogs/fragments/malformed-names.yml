---
bugfixes:
  - >-
    node_remove - an empty or malformed ``name`` deleted the configurations of guests on other nodes. It is refused, and a
    directory with the configuration of a guest is never removed.
  - >-
    node_remove - ``recover`` moves a replicated guest to a node with its replica, instead of advising to delete it. Its
    replication jobs to other nodes stay.
  - >-
    Names that would change a path or a command are refused. An empty ``name`` removed the node's own Ceph daemon, an empty
    ``address`` removed the QDevice, and an empty ``fqdn`` cleared the host name. Omit an option to get its default.
  - >-
    The plan marks destroyed OSDs, stopped guests and restarted gateways, and no longer takes a name such as ``reboot`` for an
    effect. An entry in ``work`` of planned_changes has the ``effects`` that it declares.

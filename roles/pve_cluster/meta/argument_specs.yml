---
argument_specs:
  main:
    short_description: Create a cluster and join its nodes
    description:
      - The first node creates the cluster, the others join one at a time.
      - A host that belongs to another cluster stops the run before anything is changed.
    options:
      pve_cluster_name:
        type: str
        description: >-
          Name of the cluster, at most 15 letters, digits and hyphens. It cannot be changed later. Without it, a single node
          stays standalone.
      pve_cluster_members:
        type: list
        elements: str
        description: >-
          Inventory names of all cluster nodes, in order. The playbooks pass the whole group, regardless of C(--limit).
          Defaults to the hosts of the play.
      pve_cluster_first_node:
        type: str
        description: >-
          Inventory name of the node that creates the cluster, stores the token files, and passes its proxy and CAs on to guests.
          Defaults to the first node in the inventory.
      pve_cluster_links:
        type: list
        elements: dict
        default: []
        description: >-
          Corosync links of this node. A running cluster is reconfigured to have exactly these links. If the list is empty,
          the cluster keeps its current links. Defaults to link 0 on the address that the node name resolves to.
        options:
          number:
            type: int
            required: true
            description: Link number, 0 to 7, the same on all nodes.
          address:
            type: str
            required: true
            description: Address of this node on the link.
          priority:
            type: int
            description: Link priority. Corosync uses the working link with the highest value.
      pve_cluster_votes:  # generated
        type: int
        description: Number of votes of this node. The default of Proxmox VE is 1.
      pve_cluster_nodeid:  # generated
        type: int
        description: Corosync node ID of this node. The default is the lowest free one.
      pve_cluster_join:
        type: str
        choices: [ticket, password, ssh]
        default: ticket
        description: >-
          How a joining node authenticates. V(ticket) uses a short-lived ticket from a member and needs no setup. V(password)
          uses C(pve_cluster_root_password), and V(ssh) uses root's existing SSH keys.
      pve_cluster_root_password:
        type: str
        no_log: true
        description: Password of C(root@pam) on the cluster members. Only used with the V(password) join method.
      pve_cluster_qdevice:
        type: str
        description: >-
          Inventory host that provides an additional vote as a QDevice if the cluster has an even number of nodes. With this
          vote, a two-node cluster keeps quorum when one node fails. You can use any Debian machine outside the cluster, such
          as the backup server.
      pve_cluster_qdevice_address:
        type: str
        description: >-
          IP address at which the nodes reach O(pve_cluster_qdevice). The default is that host's C(ansible_host). Without
          O(pve_cluster_qdevice), this variable declares an existing QDevice that the role leaves alone.
      pve_cluster_timeout:  # generated
        type: int
        default: 300
        description: Time limit in seconds for all that a node does to create the cluster or to join it.

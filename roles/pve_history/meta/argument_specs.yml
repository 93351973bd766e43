---
argument_specs:
  main:
    short_description: Show who changed what on a cluster
    version_added: 0.5.0
    description:
      - Prints the runs that have changed the cluster, with their changes and results. It changes nothing.
    options:
      pve_history_end:
        type: bool
        default: true
        description: >-
          Whether a playbook records the end of the run. Set it to C(false) when you import one of the collection's playbooks
          in the middle of your own playbook.
      pve_history_object:
        type: str
        description: Show only the changes of this object, such as C(alice@pve), C(vm 100), or the name of a guest or host.
      pve_history_runs:
        type: int
        default: 20
        description: Number of recent runs to show.

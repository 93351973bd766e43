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
      pve_history_object:  # generated
        type: str
        description: Only changes that have all of these words, such as V(alice@pve), V(vm 100), or the name of a guest
          or host.
      pve_history_runs:  # generated
        type: int
        default: 20
        description: Maximum number of runs, from the latest on.

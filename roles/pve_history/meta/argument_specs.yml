---
argument_specs:
  main:
    short_description: Show who has changed a cluster
    version_added: 0.5.0
    description:
      - Prints the runs that have changed the cluster, with their changes and results. It changes nothing.
    options:
      pve_history_end:
        type: bool
        default: true
        description: Whether a playbook records the end of the run. Set it to C(false) where you import one in the middle of yours.
      pve_history_object:
        type: str
        description: Show only the changes of this object, such as C(alice@pve), C(vm 100), or the name of a guest or host.
      pve_history_runs:
        type: int
        default: 20
        description: How many of the latest runs to show.

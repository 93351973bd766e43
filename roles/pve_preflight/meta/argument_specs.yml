---
argument_specs:
  main:
    short_description: Check hosts before changing them
    description:
      - Compares the hosts with the requirements and with each other, and reports every problem at once.
      - Changes nothing, except that it installs Python if missing.
    options:
      pve_preflight_members:
        type: list
        elements: str
        description: Inventory names of the hosts to check. Defaults to the hosts of the play.
      pve_preflight_rack:
        type: list
        elements: str
        description: >-
          Inventory names of all hosts, including those that C(--limit) excludes. The playbook sets it. Defaults to
          C(pve_preflight_members).
      pve_preflight_requirements:
        type: dict
        default: {}
        description: >-
          Overrides for the default thresholds. The C(levels) key sets the level of each check to V(fail), V(warn) or V(off).
          Groups of hosts can have their own values.
      pve_preflight_overrides:
        type: dict
        default: {}
        description: Failed checks to accept, each with a reason.
      pve_preflight_artifact:
        type: str
        default: ""
        description: JSON file on the controller to write the results to, even in check mode.

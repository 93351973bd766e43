"""What the simulation finds and accepts for now, as regular expressions with their reasons."""

# Faults of today's code
VIOLATIONS = {}
# Between the last release and today's code
DIFFERENCES = {
    r"^\w+\.yml leaves (new )?((rule|ha_group) auto-pin-|guest \d+ with HA:group=auto-pin-)": (
        "HA guests are kept on the nodes that suit them (roles/pve_ha/README.md)."
    ),
    r"^\w+\.yml exits with 2: .* contradicts running of the guest": (
        "An HA state that contradicts running is refused (docs/together.md)."
    ),
    r"^\w+\.yml exits with 2: .* is missing, but has a backup of": (
        "A guest that has a backup is not created empty without consent."
    ),
    r"^\w+\.yml exits with 2: .* the job would fail, because \w+ lacks the storage": (
        "A new replication job that could never run is refused (docs/together.md)."
    ),
}

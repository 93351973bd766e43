"""What the simulation finds and accepts for now, as regular expressions with their reasons."""

# Faults of today's code
VIOLATIONS = {}
# Between the last release and today's code
DIFFERENCES = {
    r"^\w+\.yml leaves guest \d+ with HA:state=stopped running=0 instead of running=1$": (
        "An HA resource without a state no longer starts a guest that is declared as stopped."
    ),
    r"^\w+\.yml leaves new guest \d+ with node=pve\d( pve\d:\S+)* instead of node=pve\d( pve\d:\S+)*$": (
        "New guests prefer a node that has all that they need (docs/placement.md)."
    ),
    r"^recover\.yml leaves guest \d+ with nothing instead of( pve\d:\S+-cloudinit\S*)+$": (
        "The recovery deletes old cloud-init drives, which would block a migration (docs/recovery.md)."
    ),
    r"^recover\.yml exits with 2: \['pve_recover_node: nothing to recover for [^']* is offline\.'\]$": (
        "The recovery fails if the named nodes need nothing, while another node is offline (docs/porting.md)."
    ),
}

"""What the simulation finds and accepts for now, as regular expressions with their reasons."""

# Faults of today's code
VIOLATIONS = {}
# Between the last release and today's code
DIFFERENCES = {}

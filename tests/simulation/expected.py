"""What the simulation finds and accepts for now, as regular expressions with their reasons."""

# Faults of today's code
VIOLATIONS = {
    r"(site|upgrade|modules|restore)\.yml puts a guest on a node without a (bridge|VLAN|snippet)": "nothing asks for them",
    r"recover\.yml puts a guest on a node without a (VLAN|snippet)": "nothing looks at VLANs and snippets",
    r"overfills a storage": "nothing counts the space on thin storage over a whole run",
}
# Between the last release and today's code
DIFFERENCES = {}

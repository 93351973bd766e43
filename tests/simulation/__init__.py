"""Years of a cluster in minutes. See "The simulation" in CONTRIBUTING.md."""

"""Years of a cluster in minutes. See docs/development/simulation.md."""

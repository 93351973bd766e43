minor_changes:
  - With the JSON Schemas in ``schemas``, an editor completes and explains the variables, and marks typos. See
    ``docs/values.md``.

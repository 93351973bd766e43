minor_changes:
  - The output of a run and the history show old and new values, and the members that were added to a list or removed from it.
    ``pve_history_object`` finds these members. Secrets, URLs and free text are left out.
bugfixes:
  - The history lists a rebuild once, instead of as a removal, a creation and a rebuild.

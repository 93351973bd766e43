---
security_fixes:
  - >-
    The preview of a hook printed the content of private files, and wrote it into the plan file. It now hides every file that other
    users of the host may not read, values that were read from one, and names that end in ``_pass`` or ``_pw``. If a plan of 0.6.0
    showed such a secret, replace it.
  - >-
    An approval now covers all values of a hook's task that are no secrets, and the plan shows its public SSH keys. A task with a
    secret or a private file needs a plan of this release.
  - >-
    The preview no longer evaluates lookups in texts that come from a host, such as the registered result of a task.
minor_changes:
  - Hooks have facts. Runs without hooks gather none.
  - The module ``node_info`` has the new group ``private_paths``.
bugfixes:
  - >-
    ``plan.yml`` really ran a task that has ``check_mode: false`` and relies on ``ansible_check_mode`` to do no harm. Such a task now
    gets a ``?`` line. If the preview does change a host, the history records it, and a refusal no longer denies it.
  - >-
    A task with ``ignore_errors: "{{ ansible_check_mode }}"`` no longer drops the preview of all hooks. A preview that ends early
    makes ``pve_plan_fail`` fail.
  - >-
    After ``package_facts`` or ``getent``, the plan and the history no longer take words such as ``Debian`` or ``root`` for secrets.

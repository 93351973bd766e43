security_fixes:
  - Errors, plans, diffs and the results of modules mask the login and the query of every URL, the path of a webhook's URL, and
    the values of HTTP headers. If earlier logs or plan files contain such secrets, replace the secrets.
  - The playbooks ``gather.yml`` and ``patch.yml`` leave out URLs and headers that may contain a secret, and say so. Check
    inventories that an earlier release has gathered or patched for the tokens of webhooks and the passwords of mirrors.
bugfixes:
  - The plan shows a replaced password or snippet as ``(set) → (secret)``. It used to call the old value ``unset``.

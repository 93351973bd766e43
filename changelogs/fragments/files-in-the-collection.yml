bugfixes:
  - With ``playbook_dir`` in its path, a backup key was saved inside the installed collection, which an update deletes. **Before you update,
    move your files out of its directory** ``playbooks``, and use ``inventory_dir``. A deleted key is saved again from the cluster once the
    path is corrected. No new key, token secret, inventory or state of the installer is written there. The validation warns of such paths,
    and of the lookup ``password`` with a relative one.

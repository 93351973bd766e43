---
breaking_changes:
  - >-
    Controller - the collection requires Python 3.15 and ansible-core 2.22, and stops with a message on an older release. You now run
    what the tests run. Create your virtualenv again with ``python3.15 -m venv --clear``, and install the collection's
    ``requirements.txt`` in it. The hosts keep their Python.
  - >-
    Projects - in a generated project, raise the pins in ``requirements.txt`` to the releases that the collection's own file
    requires. Name Python 3.15 and ansible-core 2.22 in ``execution-environment.yml``, and Python 3.15 in the CI workflow. For
    AWX, rebuild the execution environment before you update the collection.
  - >-
    Libraries - ``requirements.txt`` asks for the current release of each library, and no longer excludes later ones. Install it
    again. Only ``cryptography`` stays below 51, which makes ansible-core print a warning before every command.

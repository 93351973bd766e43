bugfixes:
  - site.yml, plan.yml - They went on with the first host alone if NetBox did not answer, or if a backup server or a node outside
    ``--limit`` answered with an error or too late.
  - restore.yml - With ``--check``, it shows the backups of a site whose machines do not answer yet. It ended without a message.
  - startup.yml - It only asks for the power button of the machines whose BMC has failed.

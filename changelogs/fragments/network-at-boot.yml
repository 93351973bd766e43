---
minor_changes:
  - packages - ``networking`` purges the remains of ifupdown, and enables ``networking.service``.
bugfixes:
  - >-
    A node or backup server that was installed on Debian lost its network at the first boot after ``apt purge '~c'``. ``site.yml``
    now purges ifupdown and enables ``networking.service``, also on existing hosts. Run it once. While the service is disabled,
    the health check ``networking`` warns, and reboots are refused.

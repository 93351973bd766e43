bugfixes:
  - pve_validate - The error for ``rebuild`` set to ``true`` asks for the time of the request and shows the current time,
    instead of advising quotes.

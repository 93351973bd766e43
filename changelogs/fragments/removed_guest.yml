---
bugfixes:
  - Guests - if somebody removes a guest while it is being created or rebuilt, the run says so instead of ending with a traceback.

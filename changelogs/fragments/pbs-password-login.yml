---
bugfixes:
  - storage_pbs_info - the correct password of a user is no longer reported as refused.

---
bugfixes:
  - guest_rollback - asks for the consent of another guest that has attached one of the volumes. That guest lost its data, too.
  - guest_restore - replaces the cloud-init drive that a lost VM has left behind. The restore failed on its name.
  - guest_snapshot - refuses a template before it takes the first snapshot.
  - recover.yml - does not resume a replication job whose new replica may not fit beside the old volumes.

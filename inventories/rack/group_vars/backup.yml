---
# Backups of the virtual rack. Only used if it has a backup server (see pve_rehearsal.rack.inventory).
pve_backup_storages:
  - storage: pbs
    host: pbs1
    server: "{{ hostvars.pbs1.rack_networks.storage }}"
    datastore: store1
    namespace: "{{ rack_name }}"
    encryption_key_file: "{{ rack_password_file | dirname }}/backup.key"
pve_backup_client_url: "{{ rack_repository_url }}/debian/pbs-client"
pve_backup_jobs:
  - {id: nightly, storage: pbs, all: true, schedule: 'mon..sat', notes_template: "{{ '{{guestname}}' }}"}
  - {id: weekly, storage: pbs, all: true, schedule: 'sun', mode: stop}
pve_backup_window: {start: '21:00', end: '01:00'}

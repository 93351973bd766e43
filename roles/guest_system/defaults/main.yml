---
guest_system_packages: []
guest_system_timezone: ''
guest_system_locale: ''
guest_system_pairs: []
guest_system_template: false

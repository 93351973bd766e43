---
pve_security_trusted: []
pve_security_tls_minimum: "1.2"
pve_security_tls_ciphers: ECDHE+AESGCM:ECDHE+CHACHA20
pve_security_confirm_timeout: 120

---
# This is an example. Enter yours, then run `ansible-vault encrypt` on this file.
vault_smtp_password: example-only-not-a-password

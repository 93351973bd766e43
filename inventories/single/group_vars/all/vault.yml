---
# This is an example. Replace it by the output of `ansible-vault encrypt_string --prompt`.
vault_smtp_password: example-only-not-a-password

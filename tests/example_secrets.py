"""What the user of an example inventory puts into a vault."""

SECRETS = {
    "vault_alice": "correct-horse-battery",
    "vault_ceph_key": "AQBVZ2FtcGxlLW9ubHktbm90LWEta2V5LWF0LWFsbA==",
    "vault_discord_hook": "1234/correct-horse-battery",
    "vault_ldap_password": "correct-horse-staple",
}

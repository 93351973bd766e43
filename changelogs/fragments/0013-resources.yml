---
minor_changes:
  - New module ``resources`` runs several resource modules over one connection, in the order of their references. All roles
    use it, so that a run on an existing cluster takes fewer remote executions.
deprecated_features:
  - pbs_server - the secrets of new API tokens without ``secret_file`` are in ``pbs_server_result.modules.pbs_token.secrets``
    instead of ``pbs_server_tokens_made.secrets``.
  - pve_access - the secrets of new API tokens without ``secret_file`` are in ``pve_access_result.modules.token.secrets``
    instead of ``pve_access_tokens_made.secrets``.

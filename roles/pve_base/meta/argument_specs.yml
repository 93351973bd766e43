---
argument_specs:
  main:
    short_description: Configure your APT proxy and CA certificates
    version_added: 0.3.0
    description:
      - Runs on nodes and backup servers before their first package is installed.
      - What a variable that is not set stands for stays as it is.
    options:
      pve_base_proxy:  # generated
        type: str
        description: URL of APT's proxy for HTTP and HTTPS, such as V(http://proxy.example.org:3128), without a login. An
          empty text removes it. If unset, it stays as it is.
      pve_base_proxy_username:  # generated
        type: str
        description: User name for the proxy.
      pve_base_proxy_password:  # generated
        type: str
        no_log: true
        description: Password for the proxy. With a login, only root can read the file.
      pve_base_proxy_exceptions:  # generated
        type: list
        elements: str
        default: []
        description: Hosts that APT connects to directly, as they stand in the URLs of their repositories.
      pve_base_ca_certificates:  # generated
        type: list
        elements: str
        description: PEM certificates of authorities that the whole machine trusts. Those that were added this way and are
          no longer listed are removed. Others are left alone.
      pve_base_guests:
        type: bool
        description: >-
          Whether the guests in which the collection installs packages get these settings. If it is not set, they get all but
          the login at the proxy.

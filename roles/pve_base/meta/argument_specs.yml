---
argument_specs:
  main:
    short_description: Configure your APT proxy and CA certificates
    version_added: 0.3.0
    description:
      - Runs on nodes and backup servers before their first package is installed.
      - What a variable that is not set stands for stays as it is.
    options:
      pve_base_proxy:
        type: str
        description: URL of the proxy for APT, such as C(http://proxy.example.org:3128). An empty string removes the setting.
      pve_base_proxy_username:
        type: str
        description: User name for the proxy.
      pve_base_proxy_password:
        type: str
        no_log: true
        description: Password for the proxy.
      pve_base_proxy_exceptions:
        type: list
        elements: str
        default: []
        description: Hosts that APT connects to directly, as they appear in the repository URLs.
      pve_base_ca_certificates:
        type: list
        elements: str
        description: PEM certificates of the authorities to trust. A certificate that is no longer listed is removed.
      pve_base_guests:
        type: bool
        description: >-
          Whether the guests in which the collection installs packages get these settings. If it is not set, they get all but
          the login at the proxy.

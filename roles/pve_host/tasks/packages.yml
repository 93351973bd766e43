---
- name: Check whether the host can become a Proxmox VE node
  baremetal.proxmox.step: {name: host.check}

- name: Set the host name and address
  baremetal.proxmox.step: {name: host.name}

- name: Let the cluster and the certificate follow a new address
  baremetal.proxmox.step: {name: host.address}
  throttle: 1

- name: Install the Python libraries that setting the subscription key requires
  baremetal.proxmox.step: {name: host.libraries}

- name: Set the proxy that the subscription key is validated through
  baremetal.proxmox.step: {name: host.early_proxy}

- name: Set the subscription key before the repositories
  baremetal.proxmox.step: {name: host.early_subscription}
  no_log: true

- name: Finish interrupted package installations
  baremetal.proxmox.step: {name: host.interrupted}

- name: Enable the selected repository and disable the others
  baremetal.proxmox.step: {name: host.repositories}
  register: __pve_host_repositories

- name: Install missing packages
  baremetal.proxmox.step: {name: host.packages}

- name: Record that the Debian kernel has to be replaced
  baremetal.proxmox.step: {name: host.kernel_mark}

- name: Install Proxmox VE
  baremetal.proxmox.step: {name: host.install}

- name: Disable the repositories that Proxmox VE has added
  baremetal.proxmox.step: {name: host.added_repositories}

- name: Start stopped services
  baremetal.proxmox.step: {name: host.services}

- name: Enable services at boot
  baremetal.proxmox.step: {name: host.boot}

- name: Set the proxy for subscriptions and downloads
  baremetal.proxmox.step: {name: host.proxy}

- name: Set the subscription key
  baremetal.proxmox.step: {name: host.subscription}
  no_log: true

- name: Switch to the enterprise repository after the installation
  baremetal.proxmox.step: {name: host.subscribed_repositories}

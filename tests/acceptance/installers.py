"""Puts containers of the rack into the state that the installers of Proxmox VE and Debian leave."""

from __future__ import annotations

import subprocess
from collections.abc import Sequence

from pve_rehearsal.rack.provision import proxy_url
from site_under_test import Site

# The stand-in's package in an older version, which rejects Ceph's keys
OLD_LIBRARY = r"""
cd "$(mktemp -d)"
apt-get -q download libpve-storage-perl
dpkg-deb --raw-extract ./*.deb old
sed -i 's/^Version: .*/Version: 9.1.5/' old/DEBIAN/control
install -D -m 644 /dev/null old/usr/share/pve-standin/old-storage-library
dpkg-deb --build old old.deb
dpkg --install old.deb
"""
_PROXMOX = r"""
sed -i "s/^127.0.1.1/$1/" /etc/hosts
wget -qO /usr/share/keyrings/installer.gpg "$2/proxmox-archive-keyring.gpg"
echo "deb [signed-by=/usr/share/keyrings/installer.gpg] $2/debian/pve trixie pve-no-subscription" > /etc/apt/sources.list
apt-get -q update
apt-get -qy install --no-install-recommends proxmox-ve chrony open-iscsi ceph-common ceph-fuse
"""
_ENTERPRISE = r"""
rm /etc/apt/sources.list /usr/share/keyrings/installer.gpg
find /var/lib/apt/lists -type f -delete
cd /etc/apt/sources.list.d
sed -e 's,debian/pve,debian/ceph-squid,' -e 's/pve-enterprise/enterprise/' pve-enterprise.sources > ceph.sources
"""
_IFUPDOWN = r"""
apt-get -q update
apt-get -qy purge ifupdown2
apt-get -qy install ifupdown dhcpcd-base
printf '%s\n' 'source /etc/network/interfaces.d/*' '' 'auto lo' 'iface lo inet loopback' '' \
    "allow-hotplug $1" "iface $1 inet dhcp" > /etc/network/interfaces
systemctl enable networking
rm -f /run/network/ifstate*
ip -4 address flush scope global
# a container has no udev, which would announce the interface and bring it up
echo nodev >> /etc/dhcpcd.conf
systemd-run --unit hotplug --service-type oneshot --remain-after-exit ifup --allow=hotplug "$1" ||
    { journalctl --unit hotplug; false; }
"""
_DNSMASQ = r"""
apt-get -q update
apt-get -qy install --no-install-recommends dnsmasq-base
systemd-run dnsmasq --keep-in-foreground --port=0 --dhcp-authoritative "$@"
"""


def shell(site: Site, node: str, script: str, *arguments: str) -> str:
    return site.run(node, ["env", "DEBIAN_FRONTEND=noninteractive", "sh", "-ec", script, "sh", *arguments])


def proxmox_iso(site: Site, node: str) -> None:
    """Older packages, and enterprise repositories that the node cannot read."""
    spec = site.rack.spec
    shell(site, node, _PROXMOX + OLD_LIBRARY + _ENTERPRISE, spec.node(node).address, f"{proxy_url(spec)}/proxmox")


def first_nic(site: Site, node: str) -> str:
    return str(next(iter(site.rack.spec.node(node).interfaces()))[0])


def debian_on_dhcp(site: Site, node: str) -> None:
    """ifupdown and dhcpcd, with one interface."""
    nic = first_nic(site, node)
    # dhcpcd insists on this setting of the container's interface, where /proc/sys is read-only
    setting = f"echo 1 > /proc/sys/net/ipv4/conf/{nic}/promote_secondaries"
    subprocess.run(["nsenter", f"--target={site.rack.leader(node)}", "--net", "sh", "-c", setting], check=True)
    shell(site, node, _IFUPDOWN, nic)


def dhcp_server(site: Site, node: str, clients: Sequence[str]) -> None:
    """Each client gets the address that the rack has planned for it."""
    spec = site.rack.spec
    options = [f"--dhcp-range={spec.management.gateway},static", f"--dhcp-option=3,{spec.management.gateway}"]
    for client in clients:
        mac = site.run(client, ["cat", f"/sys/class/net/{first_nic(site, client)}/address"]).strip()
        options.append(f"--dhcp-host={mac},id:*,{client},{spec.node(client).address}")
    shell(site, node, _DNSMASQ, *options)

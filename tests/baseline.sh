#!/bin/bash
# What an expert would type to get the cluster and the guests of `make demo`, by ssh, and in parallel wherever Proxmox VE allows
# it. No checks, no health monitor, no second run. make bench compares site.yml with it.
# Usage: RACK_NAME=NAME tests/baseline.sh, on a bare rack
set -euo pipefail
cd "$(dirname "$0")/.."
eval "$(inventories/rack/hosts.sh --list | python3 -c '
import json, shlex, sys
found = json.load(sys.stdin)
hosts, common = found["_meta"]["hostvars"], found["all"]["vars"]
print("ssh=(ssh -i", common["ansible_ssh_private_key_file"], common["ansible_ssh_common_args"],
      "-o ControlMaster=auto -o ControlPersist=60 -o", "ControlPath=" + common["ansible_control_path_dir"] + "/%C)")
print("identity=" + shlex.quote(common["ansible_ssh_private_key_file"]))
print("mirror=" + shlex.quote(common["rack_repository_url"]))
for kind in ("management", "storage", "cluster"):
    print(f"declare -A {kind}=(" + " ".join(f"[{name}]=" + one["rack_networks"][kind] for name, one in hosts.items()) + ")")
')"
nodes=(pve1 pve2 pve3)
on() { local host=$1; shift; "${ssh[@]}" "root@${management[$host]}" "$@"; }
finish() { local job; for job in "$@"; do wait "$job"; done; }
all() { local jobs=() host; for host in "${nodes[@]}"; do on "$host" "${@//HOST/$host}" & jobs+=($!); done; finish "${jobs[@]}"; }
# await SECONDS_BETWEEN HOST COMMAND
await() {
  local end=$((SECONDS + 300)) said
  until said=$(on "$2" "$3" 2>&1); do
    ((SECONDS < end)) || { echo "$2: '$3' still fails after five minutes: $said" >&2; exit 1; }
    sleep "$1"
  done
}
step() { printf '%4d s  %s\n' "$SECONDS" "$*"; }

install='set -e; export DEBIAN_FRONTEND=noninteractive LC_ALL=C; exec >/tmp/baseline.log 2>&1
  mkdir -p /etc/apt/keyrings; key=/etc/apt/keyrings/pve-host.gpg
  wget -qO $key MIRROR/proxmox-archive-keyring.gpg || curl -sfo $key MIRROR/proxmox-archive-keyring.gpg || /usr/lib/apt/apt-helper download-file MIRROR/proxmox-archive-keyring.gpg $key
  chmod 644 $key'
install=${install//MIRROR/$mirror}
source="deb [signed-by=/etc/apt/keyrings/pve-host.gpg] $mirror/debian"

backup_server() {
  on pbs1 "$install; echo '$source/pbs trixie pbs-no-subscription' > /etc/apt/sources.list.d/pbs.list
    apt-get update; apt-get install -y proxmox-backup-server chrony
    mkfs.ext4 -q /dev/disk/by-id/scsi-0RACK_DISK_pbs1-disk1
    mkdir -p /mnt/datastore/store1
    mount /dev/disk/by-id/scsi-0RACK_DISK_pbs1-disk1 /mnt/datastore/store1
    proxmox-backup-manager datastore create store1 /mnt/datastore/store1 --gc-schedule 02:00
    proxmox-backup-manager prune-job create retention --store store1 --schedule 01:00 --keep-daily 7 --keep-weekly 4
    proxmox-backup-manager verify-job create weekly --store store1 --schedule 'sun 03:00' --outdated-after 30
    proxmox-backup-manager user create rack@pbs
    proxmox-backup-manager acl update /datastore/store1 DatastoreBackup --auth-id rack@pbs
    proxmox-backup-manager user generate-token rack@pbs pbs | sed -n 's/.*\"value\": \"\(.*\)\".*/\1/p' > /root/token
    proxmox-backup-manager acl update /datastore/store1 DatastoreBackup --auth-id 'rack@pbs!pbs'
    openssl x509 -in /etc/proxmox-backup/proxy.pem -noout -fingerprint -sha256 | cut -d= -f2 > /root/fingerprint"
}
backup_server & backup=$!

interfaces='auto lo
iface lo inet loopback
iface ens18 inet manual
auto ens19
iface ens19 inet static
  address CLUSTER/24
auto ens20
iface ens20 inet static
  address STORAGE/24
auto vmbr0
iface vmbr0 inet static
  address MANAGEMENT/24
  gateway GATEWAY
  bridge-ports ens18
  bridge-stp off
  bridge-fd 0'
for host in "${nodes[@]}"; do
  own=${interfaces/CLUSTER/${cluster[$host]}}; own=${own/STORAGE/${storage[$host]}}; own=${own/MANAGEMENT/${management[$host]}}
  on "$host" "cat > /etc/network/interfaces; ifreload -a" <<< "${own/GATEWAY/${management[$host]%.*}.1}" & network+=($!)
done
finish "${network[@]}"
step network

names=$(for host in "${nodes[@]}"; do echo "${management[$host]} $host"; done)
all "$install; sed -i '/^127.0.1.1/d' /etc/hosts; echo '$names' >> /etc/hosts
  echo '$source/pve trixie pve-no-subscription' > /etc/apt/sources.list.d/pve.list
  echo '$source/ceph-squid trixie no-subscription' > /etc/apt/sources.list.d/ceph.list
  apt-get update; apt-get full-upgrade -y
  apt-get install -y proxmox-ve postfix open-iscsi chrony unattended-upgrades ceph ceph-common ceph-fuse ceph-mds ceph-volume gdisk nvme-cli
  rm -f /etc/apt/sources.list.d/pve-enterprise.sources
  ln -sf /usr/share/zoneinfo/Europe/Vienna /etc/localtime
  echo 'server ${management[pve1]%.*}.1 iburst' > /etc/chrony/sources.d/rack.sources; systemctl restart chrony
  printf 'net.ipv4.tcp_keepalive_time = 600\nvm.swappiness = 10\n' > /etc/sysctl.d/rack.conf; echo nbd > /etc/modules-load.d/rack.conf"
step packages

on pve1 "pvecm create rack --link0 ${cluster[pve1]} --link1 ${management[pve1]}" >/dev/null
await 0.3 pve1 "pvecm status | grep -q 'Quorate: *Yes' && touch /etc/pve/x && rm /etc/pve/x"
key=$(mktemp -u)
ssh-keygen -q -t ed25519 -N '' -f "$key"
on pve1 "cat >> /root/.ssh/authorized_keys" < "$key.pub"
for host in pve2 pve3; do
  on "$host" "cat > /root/.ssh/id_ed25519; chmod 600 /root/.ssh/id_ed25519; ssh-keyscan ${management[pve1]} >> /root/.ssh/known_hosts 2>/dev/null" < "$key"
  on "$host" "pvecm add ${management[pve1]} --use_ssh --link0 ${cluster[$host]} --link1 ${management[$host]}" >/dev/null
  await 0.3 "$host" "touch /etc/pve/x && rm /etc/pve/x"
done
rm "$key" "$key.pub"
step cluster

all "mkdir -p /srv/backup /srv/guests; echo '$(< "$identity.pub")' > /root/guests.pub"
on pve1 "pvesm add dir guests --path /srv/guests --content images,rootdir"

subnet=${management[pve1]%.*}
card() { echo "name=eth0,bridge=vmbr0,ip=$subnet.$1/24,gw=$subnet.1"; }
# container NODE VMID NAME LAST_BYTE [COMMANDS_IN_IT]
container() {
  on "$1" "pct create $2 local:vztmpl/debian-13-standard_13.1-2_amd64.tar.zst --hostname $3 --rootfs guests:2 --memory 256 \
    --net0 $(card "$4") --ssh-public-keys /root/guests.pub --unprivileged 1 --features nesting=1 --onboot 1 --start 1" >/dev/null
  [ -n "${5-}" ] || return 0
  await 0.5 "$1" "pct exec $2 -- apt-get update -o APT::Update::Error-Mode=any"
  on "$1" "pct exec $2 -- env DEBIAN_FRONTEND=noninteractive sh -e >/tmp/guest$2.log 2>&1" <<< "$5"
}
# resolver OWN_BYTE PEER_BYTE PRIORITY
resolver() {
  echo "apt-get install -y unbound keepalived </dev/null
    printf '%s\n' 'vrrp_instance dns {' 'state BACKUP' nopreempt 'interface eth0' 'virtual_router_id 110' 'priority $3' \
      'unicast_src_ip $subnet.$1' 'unicast_peer {' $subnet.$2 '}' 'virtual_ipaddress {' $subnet.110 '}' '}' \
      > /etc/keepalived/keepalived.conf
    systemctl restart keepalived"
}
template_and_clone() {
  container pve3 900 golden 130 'apt-get install -y tree </dev/null'
  on pve3 "set -e; pct shutdown 900; pct template 900; pct clone 900 124 --hostname wiki --full 1
    pct set 124 --net0 $(card 124); pct start 124" >/dev/null
}
container pve1 120 dns1 120 "$(resolver 120 121 200)" & guests=($!)
container pve2 121 dns2 121 "$(resolver 121 120 150)" & guests+=($!)
container pve3 122 proxy 122 & guests+=($!)
container pve1 123 git 123 & guests+=($!)
container pve2 125 metrics 125 & guests+=($!)
template_and_clone & guests+=($!)
on pve2 "qm create 130 --name build --cores 2 --memory 1024 --scsi0 guests:8 --net0 virtio,bridge=vmbr0 --tags build" \
  >/dev/null & guests+=($!)

tables() {
  on pve3 "set -e; disk=/dev/disk/by-id/scsi-0RACK_DISK_pve3-disk3; mkfs.ext4 -q \$disk; mkdir -p /mnt/pve/scratch
    mount \$disk /mnt/pve/scratch; pvesm add dir scratch --path /mnt/pve/scratch --is_mountpoint 1 --nodes pve3"
  on pve1 "exec >/tmp/tables.log 2>&1; set -e
    pvesm add dir backup --path /srv/backup --content backup --prune-backups keep-daily=7,keep-weekly=4
    pveum role add Operator --privs VM.Audit,VM.Console,VM.PowerMgmt,VM.Backup
    pveum role add Terraform --privs Datastore.AllocateSpace,Datastore.Audit,VM.Allocate,VM.Audit,VM.Clone,VM.PowerMgmt
    pveum group add operators; pveum user add alice@pve --groups operators; pveum user add terraform@pve
    pveum user token add terraform@pve rack > /etc/pve/priv/terraform.token
    pveum acl modify / --groups operators --roles PVEAuditor; pveum acl modify /vms --groups operators --roles Operator
    pveum acl modify / --users terraform@pve --roles Terraform; pveum acl modify / --tokens 'terraform@pve!rack' --roles Terraform
    pvesh set /cluster/options --keyboard de --console html5 --migration type=secure,network=${cluster[pve1]%.*}.0/24
    pvesh create /cluster/mapping/usb --id licence --map node=pve1,id=0529:0001
    pvesh create /cluster/mapping/dir --id media --map node=pve1,path=/srv
    pvesh create /cluster/notifications/endpoints/sendmail --name operators --mailto ops@example.org
    pvesh create /cluster/notifications/matchers --name trouble --match-severity warning,error --target operators
    for node in pve1 pve2 pve3; do pvesh set /nodes/\$node/config --description rack; done
    for guest in 110 111; do qm create \$guest --name vm\$guest --memory 128 --net0 virtio,bridge=vmbr0; done
    for guest in 110 111; do pvesh create /cluster/ha/resources --sid vm:\$guest --state stopped --max_restart 2; done
    pvesh create /cluster/ha/rules --rule front --type node-affinity --resources vm:110 --nodes pve1,pve2
    pvesh create /cluster/ha/rules --rule separate --type resource-affinity --resources vm:110,vm:111 --affinity negative"
}
tables & tables=$!

on pve1 "pveceph init --network ${storage[pve1]%.*}.0/24" >/dev/null
for host in "${nodes[@]}"; do
  # on a busy machine, the monitors may still be electing
  on "$host" "pveceph mon create || { timeout 120 ceph mon stat && pveceph mon create; }" >/dev/null
done
for host in pve2 pve3; do on "$host" "pveceph mgr create" >/dev/null; done
step 'monitors and managers'
on pve1 "ceph config set osd osd_memory_target 1G; ceph config set global mon_warn_on_slow_ping_time 10000" >/dev/null
all "for disk in 1 2; do pveceph osd create \$(realpath /dev/disk/by-id/scsi-0RACK_DISK_HOST-disk\$disk); done" >/dev/null
step OSDs
on pve1 "pveceph mds create" >/dev/null; on pve2 "pveceph mds create" >/dev/null
# By default, a pool gets 128 placement groups and an autoscaler that warns about them for good
on pve1 "pveceph pool create vms --pg_num 32 --pg_autoscale_mode on --add_storages 1
  pveceph pool create archive --pg_num 16 --pg_autoscale_mode on --erasure-coding k=2,m=1 --add_storages 1
  pveceph fs create --name cephfs --pg_num 16 --add-storage 1" >/dev/null
step 'pools and file systems'

finish $tables $backup
on pve1 "qm set 110 --scsi0 vms:0.0625; qm set 111 --scsi0 vms:0.0625" >/dev/null
on pve1 "pvesm add pbs pbs --server ${storage[pbs1]} --datastore store1 --username 'rack@pbs!pbs' --password $(on pbs1 cat /root/token) \
    --fingerprint $(on pbs1 cat /root/fingerprint) --encryption-key autogen >/dev/null
  pvesh create /cluster/backup --id nightly --storage pbs --all 1 --schedule 'mon..sat 21:00'
  pvesh create /cluster/backup --id weekly --storage pbs --all 1 --schedule 'sun 23:00' --mode stop"
finish "${guests[@]}"
await 0.5 pve1 "ping -c 1 -W 1 $subnet.110 && ping -c 1 -W 1 $subnet.124"
step guests
await 0.5 pve1 'health=$(ceph health); echo "$health"; [[ $health = HEALTH_OK* ]]'
step HEALTH_OK

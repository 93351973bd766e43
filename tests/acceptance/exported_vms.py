"""VMs as other hypervisors export them. EXPORT is a script for a node, and reads OVF."""

from __future__ import annotations

IMAGE = "local:import/web.qcow2"

# A disk with random data, also as qcow2, as VHDX outside any storage, and in an archive as VMware exports it
EXPORT = """
mkdir -p /srv/old /srv/guests/images /var/lib/vz/import
cd /srv/old
head -c 20M /dev/urandom > disk.raw
truncate -s 64M disk.raw
qemu-img convert -f raw -O qcow2 disk.raw /var/lib/vz/import/web.qcow2
qemu-img convert -f raw -O vhdx disk.raw erp.vhdx
qemu-img convert -f raw -O vmdk -o subformat=streamOptimized disk.raw mail-disk1.vmdk
cat > mail.ovf
tar -cf /var/lib/vz/import/mail.ova mail.ovf mail-disk1.vmdk
"""
OVF = """<?xml version="1.0" encoding="UTF-8"?>
<Envelope xmlns="http://schemas.dmtf.org/ovf/envelope/1" xmlns:ovf="http://schemas.dmtf.org/ovf/envelope/1"
  xmlns:rasd="http://schemas.dmtf.org/wbem/wscim/1/cim-schema/2/CIM_ResourceAllocationSettingData">
  <References><File ovf:href="mail-disk1.vmdk" ovf:id="file1"/></References>
  <DiskSection>
    <Disk ovf:capacity="64" ovf:capacityAllocationUnits="byte * 2^20" ovf:diskId="vmdisk1" ovf:fileRef="file1"/>
  </DiskSection>
  <VirtualSystem ovf:id="mail">
    <Name>mail</Name>
    <OperatingSystemSection ovf:id="96"/>
    <VirtualHardwareSection>
      {items}
    </VirtualHardwareSection>
  </VirtualSystem>
</Envelope>
""".format(
    items="\n".join(
        f"<Item>{''.join(f'<rasd:{name}>{value}</rasd:{name}>' for name, value in item.items())}</Item>"
        for item in (
            {"InstanceID": 1, "ResourceType": 3, "VirtualQuantity": 2},
            {"InstanceID": 2, "ResourceType": 4, "VirtualQuantity": 1024},
            {"InstanceID": 3, "ResourceType": 6},
            {
                "AddressOnParent": 0,
                "HostResource": "ovf:/disk/vmdisk1",
                "InstanceID": 4,
                "Parent": 3,
                "ResourceType": 17,
            },
            {"InstanceID": 5, "ResourceSubType": "VmxNet3", "ResourceType": 10},
        )
    )
)
IMPORTED = [
    {"vmid": 901, "name": "web", "image": IMAGE, "preset": "appliance"},
    {"vmid": 902, "name": "erp", "image": "/srv/old/erp.vhdx", "preset": "appliance"},
    {"vmid": 903, "name": "mail", "source": "local:import/mail.ova"},
]

minor_changes:
  - bmc - With ``require_identity``, a machine that is on is left alone unless its BMC shows ``serial`` or the new option ``mac``.
  - bmc - ``protocol=ipmi`` controls power and boot device of machines without Redfish, and ``boot_mode`` chooses UEFI or BIOS. Install
    ``pyghmi`` on the controller. For the playbooks, set ``pve_install_bmc_protocol``, or ``protocol`` in ``pve_power_bmc``.
bugfixes:
  - install.yml - A wrong BMC address could cut the power of another machine. One that is on is now only turned off after its BMC has shown
    the serial number or the MAC address, and has inserted the image. If a BMC shows neither, turn the machine off yourself.
  - bmc - A missing virtual drive or boot device is reported before the first change, also in check mode. Spaces around a serial number are
    ignored, and a number that several machines of one BMC have is refused.
  - accept.yml - A node resets itself if its serial number is a factory default, is that of another node, or is not the one in its BMC.
  - bmc - Power and reset work if virtual media is missing, forbidden or broken, and on machines that list their GPU board as a system.
  - bmc - Virtual media works with iLO 4, with drives without media types, and if the first drive is only for the console. An iDRAC without
    a brand boots its virtual drive instead of the physical one.
  - bmc - The module waits until the drive shows an insertion or an ejection, and fails before it turns the machine on if that has failed.

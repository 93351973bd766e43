"""Lists and dictionaries that are pasted into a survey, and values that an INI inventory changes."""

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.baremetal.proxmox.plugins.module_utils.core.errors import Refused
from ansible_collections.baremetal.proxmox.plugins.plugin_utils.inventory.values import Values
from validate_in_process import judge

VM = {"name": "app", "kind": "vm", "vmid": 300}


def read(name, value):
    return Values("node1", {name: value}, DataLoader())[name]


@pytest.fixture
def ini(tmp_path):
    def run(host="", group="", **extra):
        file = tmp_path / "hosts.ini"
        file.write_text(f"[pve]\nnode1 ansible_host=192.0.2.21 {host}\n[pve:vars]\npve_cluster_name=test\n{group}\n")
        return judge(file, extra)

    return run


@pytest.mark.parametrize(
    "text", ["# ours\n- vfio\n- kvm", "vfio\r\n# zfs\r\nkvm", '"vfio", "kvm"', "('vfio','kvm')", "\ufeff[vfio, kvm]"]
)
def test_a_pasted_list(text):
    assert read("pve_host_modules", text) == ["vfio", "kvm"]


@pytest.mark.parametrize(
    "name, text, clean",
    [
        ("pve_host_sysctl", "a.b=1\nc.d=2", {"a.b": "1", "c.d": "2"}),
        ("pve_host_sysctl", "# ours\r\na.b = 1 2 3\r\n\r\nc.d = 2\r\n", {"a.b": "1 2 3", "c.d": "2"}),
        ("pve_host_sysctl", "a.b=1 c.d='2 3'\ne.f=4", {"a.b": "1", "c.d": "2 3", "e.f": "4"}),
        ("pve_host_sysctl", "# ours\na.b: 1", {"a.b": 1}),
        ("pve_guest_defaults", "vlan=30 bridge=vmbr1", {"vlan": 30, "bridge": "vmbr1"}),
        ("pve_host_cmdline", 'quiet acpi_osi="Windows 2020"', ["quiet", 'acpi_osi="Windows 2020"']),
        ("pve_host_cmdline", "intel_iommu=on,iommu=pt", ["intel_iommu=on", "iommu=pt"]),
    ],
)
def test_pairs(name, text, clean):
    assert read(name, text) == clean


@pytest.mark.parametrize(
    "name, value, problem",
    [
        ("pve_host_modules", False, "expected a list"),
        ("pve_host_modules", "{}", "expected a list"),
        ("pve_host_sysctl", "a.b=1\na.b=2", "repeats a key"),
        ("pve_host_cmdline", "pci=realloc,hpmemsize=2M", "a comma may separate"),
    ],
)
def test_an_unclear_value_is_refused(name, value, problem):
    with pytest.raises(Refused, match=problem):
        read(name, value)


@pytest.mark.parametrize("value", ["12_345", "12E45", "12345#abc", "0x1234", "12.10", "0000"])
def test_ini_changes_a_password(ini, value):
    for place, line in (("host", 2), ("group", 5)):
        (error,) = ini(**{place: f"pve_cluster_root_password={value}"}).errors
        assert error.startswith(f"hosts.ini, line {line}: pve_cluster_root_password: ")
        assert value not in error


def test_ini_keeps_other_values(ini):
    host = """pve_install_serial='"12E45"' pve_install_root_password="abc#def" # pve_install_serial=1.10"""
    group = "pve_cluster_root_password=abc#def\npve_install_bmc_password=1234 # old\n;pve_install_serial=1.10"
    assert ini(host, group).errors == []


@pytest.mark.parametrize("key", ["kind", "network"])
def test_a_list_in_place_of_a_name(ini, key):
    (error,) = ini(pve_guests=[{**VM, key: ["vm"]}]).errors
    assert f"pve_guests[app].{key}: " in error


def test_guest_defaults_without_effect_are_refused(ini):
    verdict = ini(pve_guests=[VM], pve_guest_defaults={"preset": "windows-11", "memroy": "4G", "swap": 0, "cores": 2})
    preset, typo = sorted((one for one in verdict.errors if "pve_guest_defaults" in one), reverse=True)
    assert len(verdict.errors) == 2
    assert "pve_guest_defaults.preset: ignored" in preset
    assert "pve_guest_defaults.memroy: ignored" in typo
    assert "memory" in typo

minor_changes:
  - pve_guest - ``pve_guest_exclude_tags`` and ``pve_guest_exclude_pools`` leave guests to another tool, such as Terraform.
    ``gather.yml`` and ``patch.yml`` leave these guests out, and ``site.yml`` neither changes nor removes them, even with the state
    ``overridden``. See ``docs/terraform.md``, which also lists what the collection leaves on a host.
  - inventory_info, resources, resources_info - ``excluded_guests`` names the tags and pools of the guests to leave out.

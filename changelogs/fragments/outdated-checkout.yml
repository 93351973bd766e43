bugfixes:
  - The plan and the run say if the checkout of the inventory lacks a commit that was applied, and who applied it. The plan then
    offers no removal, and ``overridden`` keeps the objects that the checkout lacks.
  - A second inventory with ``pve_inventory_name`` no longer takes over the record of an inventory without a name at the same path.

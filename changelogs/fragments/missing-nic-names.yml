---
minor_changes:
  - node_info - ``missing_nic_names`` lists the names of the NICs that ``missing_nics`` describes.

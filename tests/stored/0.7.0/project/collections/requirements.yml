---
# AWX installs these when it updates the project. molecule/requirements.txt has the same commit.
collections:
  - name: "https://git.example.org/ops/proxmox.git"
    type: git
    version: "1234567890123456789012345678901234567890"

---
name: Test

'on': [pull_request, workflow_dispatch]

permissions:
  contents: read

jobs:
  rehearse:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The twin needs namespaces, cgroups and loop devices
    container:
      image: python:3.15-bookworm
      options: --init --privileged --cgroupns=host
      volumes:
        - /dev:/dev
        - /lib/modules:/lib/modules:ro
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Install the requirements
        run: |
          apt-get update -q
          apt-get install -yq --no-install-recommends debian-archive-keyring gnupg iproute2 kmod mmdebstrap \
            mount openssh-client procps systemd-container util-linux wget xorriso \
            bzip2 dnsmasq-base e2fsprogs qemu-system-x86 qemu-utils xz-utils
          pip install -r molecule/requirements.txt
          ansible-galaxy collection install -r collections/requirements.yml
      - name: Provide the password of the vault
        env:
          VAULT_PASSWORD: ${{ secrets.VAULT_PASSWORD }}
        run: |
          if [ -n "$VAULT_PASSWORD" ]; then
            (umask 077 && printenv VAULT_PASSWORD > .vault-password)
            echo "ANSIBLE_VAULT_PASSWORD_FILE=$PWD/.vault-password" >> "$GITHUB_ENV"
          fi
      - run: ansible-playbook playbooks/validate.yml
      - run: molecule test
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: rehearsal
          path: rehearsal

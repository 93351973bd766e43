name: Rehearse

'on': [pull_request]

permissions:
  contents: read

env:
  # Where your copy of the collection is
  COLLECTION_URL: https://git.example.org/baremetal.proxmox.git
  BAREMETAL_PROXMOX: /opt/baremetal.proxmox

jobs:
  rehearse:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The twin needs namespaces, cgroups and loop devices
    container:
      image: debian:12
      options: --init --privileged --cgroupns=host
      volumes:
        - /dev:/dev
        - /lib/modules:/lib/modules:ro
    steps:
      - name: Install the collection
        run: |
          apt-get update -q
          apt-get install -yq --no-install-recommends ca-certificates git kmod make procps
          git clone --depth 1 "$COLLECTION_URL" "$BAREMETAL_PROXMOX"
          make -C "$BAREMETAL_PROXMOX" setup
          echo "$BAREMETAL_PROXMOX/.rack/venv/bin" >> "$GITHUB_PATH"
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/checkout@v5
        with:
          ref: ${{ github.event.pull_request.base.sha }}
          path: before
          persist-credentials: false
      - run: molecule test
        env:
          REHEARSAL_FROM: before/inventory
      - name: Show the summary
        if: always()
        run: cat rehearsal/summary.md >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: rehearsal
          path: rehearsal

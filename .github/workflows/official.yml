name: Official ISO

'on':
  schedule:
    - cron: 37 3 * * 6
  workflow_dispatch:

permissions:
  contents: read

jobs:
  official:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        include:
          - {name: official, options: ''}
          - {name: stand-in, options: STANDIN=1}
    # The Makefile installs Debian packages, and the rack needs KVM and namespaces. The runner has most of its space in /mnt.
    container:
      image: python:3.15-bookworm
      options: --init --privileged --cgroupns=host
      volumes:
        - /dev:/dev
        - /lib/modules:/lib/modules:ro
        - /mnt:/mnt
    env:
      RACK_STATE: /mnt/rack
    steps:
      - name: Install git and make
        run: |
          apt-get update -q
          apt-get install -yq --no-install-recommends ca-certificates git kmod make procps
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: make official ${{ matrix.options }}
        timeout-minutes: 280
      - if: always()
        uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.name }}
          path: /mnt/rack/official

name: Acceptance

'on':
  schedule:
    - cron: 17 2 * * *
  workflow_dispatch:

permissions:
  contents: read

jobs:
  files:
    runs-on: ubuntu-24.04
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - id: list
        run: |
          names=$(basename --suffix=.py tests/acceptance/test_*.py | jq -R 'ltrimstr("test_")' | jq -sc .)
          echo "names=$names" >> "$GITHUB_OUTPUT"

  file:
    name: ${{ matrix.name }}
    needs: files
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        name: ${{ fromJSON(needs.files.outputs.names) }}
    # The Makefile installs Debian packages, and the rack needs namespaces, cgroups and loop devices
    container:
      image: python:3.15-bookworm
      options: --init --privileged --cgroupns=host
      volumes:
        - /dev:/dev
        - /lib/modules:/lib/modules:ro
    env:
      NAME: ${{ matrix.name }}
    steps:
      - name: Install git and make
        run: |
          apt-get update -q
          apt-get install -yq --no-install-recommends ca-certificates git kmod make procps
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - name: Get the commit at which it last passed
        uses: actions/cache@v4
        with:
          path: .rack/acceptance/${{ matrix.name }}.json
          key: acceptance-${{ matrix.name }}/${{ github.run_id }}
          restore-keys: acceptance-${{ matrix.name }}/
      # Also without a new commit, because Debian's packages and Ansible change
      - run: make acceptance AGAIN=1 FILES="$NAME"
        timeout-minutes: 230
      - if: failure()
        run: cat ".rack/acceptance/$NAME.log"

  package:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    # The Makefile installs Debian packages, and the rack needs namespaces, cgroups and loop devices
    container:
      image: python:3.15-bookworm
      options: --init --privileged --cgroupns=host
      volumes:
        - /dev:/dev
        - /lib/modules:/lib/modules:ro
    steps:
      - name: Install git and make
        run: |
          apt-get update -q
          apt-get install -yq --no-install-recommends ca-certificates git kmod make procps
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: make acceptance-package
        timeout-minutes: 230
      - if: failure()
        run: cat .rack/acceptance-package/*.log

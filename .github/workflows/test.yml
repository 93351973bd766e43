name: Test

'on':
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    name: make test-all, without root
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - run: make --keep-going test-all

  long:
    name: make test-long
    runs-on: ubuntu-24.04
    timeout-minutes: 120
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
      - run: make --keep-going test-long

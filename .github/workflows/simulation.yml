name: Simulation

'on':
  schedule:
    - cron: 47 1 * * *
  workflow_dispatch:

permissions:
  contents: read

jobs:
  simulate:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        include:
          - {name: new seeds, options: MINUTES=90}
          - {name: against the last release, options: MINUTES=40 AGAINST=40c4bdbd}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - run: make simulate ${{ matrix.options }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.name }}
          path: .rack/simulation
          include-hidden-files: true

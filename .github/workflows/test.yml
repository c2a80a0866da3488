name: test

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    name: ${{ github.event_name == 'schedule' && 'night' || 'ci' }} ${{ matrix.shard }}
    strategy:
      fail-fast: false
      matrix:
        shard: ${{ fromJSON(github.event_name == 'schedule' && '["1/4", "2/4", "3/4", "4/4"]' || '["1/2", "2/2"]') }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The tests are written for Debian 12. They create namespaces and control groups, and boot systemd in them.
    container:
      image: debian:12
      options: --privileged --cgroupns=host --init --shm-size=4g
    steps:
      - name: Install what the next steps need
        run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates curl git procps
      # RollingUpgradeIT builds the previous release from the history.
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      # The tests install PostgreSQL 18, cfn-lint, ShellCheck and moto with it.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      # Git refuses a checkout that belongs to another user, and the build reads the time of the last commit.
      - name: Take over the checkout
        run: chown -R root:root .
      - name: Run the tests of CI
        if: github.event_name != 'schedule'
        run: .ci/run --shard ${{ matrix.shard }}
      - name: Run the night tests
        if: github.event_name == 'schedule'
        run: ./test night --shard ${{ matrix.shard }} -Ditest.required=true
      - name: Keep the logs and reports
        if: always()
        uses: actions/upload-artifact@v4
        with:
          name: test-logs-${{ strategy.job-index }}
          path: |
            target/test-logs
            itest/target/itest-logs
            */target/surefire-reports
            itest/target/failsafe-reports

# The hosts of one cluster. Add new hosts at the end, because the first one must be a member.
pgwatchdog:
  hosts:
    pg1:
    pg2:
    pg3:
  vars:
    pgwatchdog_vip: 192.0.2.10
    # A second address, which leads directly to the primary.
    #pgwatchdog_primary_ip: 192.0.2.9
    # The third vote of a cluster with two hosts.
    #pgwatchdog_witness: s3://example-pgwatchdog/billing
    # On AWS: the method, and its options for "pgwatchdog setup".
    #pgwatchdog_vip_method: aws_route_table
    #pgwatchdog_setup_options: [--edit-aws]
    # The package on the control machine.
    pgwatchdog_package: pgwatchdog.deb
    # Keep the key out of this file: use Ansible Vault, or this environment variable.
    pgwatchdog_key: "{{ lookup('env', 'PGWATCHDOG_KEY') }}"

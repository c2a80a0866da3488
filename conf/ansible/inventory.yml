# The hosts of one cluster. Their order determines the node numbers, so add new hosts at the end.
pgwatchdog:
  hosts:
    pg1:
    pg2:
    pg3:
  vars:
    pgwatchdog_vip: 192.0.2.10
    # The package on the control machine.
    pgwatchdog_package: pgwatchdog.deb
    # Keep the key out of this file: use Ansible Vault, or this environment variable.
    pgwatchdog_key: "{{ lookup('env', 'PGWATCHDOG_KEY') }}"

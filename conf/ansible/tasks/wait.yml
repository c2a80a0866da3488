- name: Wait until all standbys stream and a failover would succeed
  ansible.builtin.command: pgwatchdog status --json
  register: status
  changed_when: false
  retries: 60
  delay: 3
  until:
    - status.rc == 0
    - (status.stdout | from_json).failover.ready
    - (status.stdout | from_json).backends | selectattr('replication.streaming') | list | length == groups['pgwatchdog'] | length - 1

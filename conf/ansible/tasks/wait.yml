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

# The service does not fail in this case, because it starts with its last good configuration.
- name: Require valid configuration files
  ansible.builtin.fail:
    msg: "{{ (status.stdout | from_json).problems }}"
  when: "'CONFIGURATION_INVALID' in (status.stdout | from_json).problemCodes | default([])"

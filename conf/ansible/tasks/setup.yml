- name: Require the cluster's key
  ansible.builtin.fail:
    msg: The key is empty. Set the environment variable PGWATCHDOG_KEY, or the variable pgwatchdog_key.
  when: pgwatchdog_key | default('', true) | string | trim == ''

- name: Install PostgreSQL and Pgpool-II
  ansible.builtin.apt:
    name: [postgresql, pgpool2]

- name: Look for pgwatchdog
  ansible.builtin.stat:
    path: /usr/bin/pgwatchdog
  register: program

# An upgrade must proceed one host at a time, so it is left to upgrade.yml.
- name: Install pgwatchdog
  ansible.builtin.import_tasks: tasks/install.yml
  when: not program.stat.exists

- name: Configure the host
  ansible.builtin.command:
    argv: >-
      {{ ['pgwatchdog', 'setup', '--json', '--authkey', '--edit-pgpool', '--edit-postgresql']
         + setup_flags | default([])
         + setup_options.items() | selectattr(1) | map('join', '=') | list
         + pgwatchdog_setup_options | default([], true) }}
    stdin: "{{ pgwatchdog_key }}"
  throttle: 1
  no_log: true
  register: configured
  failed_when: false
  changed_when: configured.rc == 0 and (configured.stdout | from_json).changed

- name: Report a refusal
  ansible.builtin.fail:
    msg: "{{ configured.stderr }}"
  when: configured.rc != 0

- name: Stop if clients could not reach the cluster
  ansible.builtin.fail:
    msg: "{{ (configured.stdout | from_json).report | select('match', 'warning: |  aws ') | list + [warning] }}"
  vars:
    warning: "{{ (configured.stdout | from_json).warning | default('', true) }}"
  when: warning != ''

- name: Start or restart the services
  ansible.builtin.shell: "{{ (configured.stdout | from_json).command }}"
  throttle: 1
  when: (configured.stdout | from_json).command is string

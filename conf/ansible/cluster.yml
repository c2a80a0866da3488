# Creates a cluster on Debian hosts. The first host becomes the primary. See docs/automation.md.
- name: Create a pgwatchdog cluster
  hosts: pgwatchdog
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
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
        argv: [pgwatchdog, setup, --json, --edit-pgpool, --edit-postgresql, --authkey,
               --nodes, "{{ groups['pgwatchdog'] | join(',') }}",
               --primary, "{{ groups['pgwatchdog'] | first }}",
               --vip, "{{ pgwatchdog_vip }}"]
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

    - name: Start or restart the services
      ansible.builtin.shell: "{{ (configured.stdout | from_json).command }}"
      throttle: 1
      when: (configured.stdout | from_json).command is string

    - name: Wait for the cluster
      ansible.builtin.import_tasks: tasks/wait.yml

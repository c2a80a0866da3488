# Upgrades pgwatchdog on one host at a time, and on the leader last. See docs/operate/automation.md.
- name: Find the leader
  hosts: pgwatchdog
  become: true
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Require a healthy cluster
      ansible.builtin.import_tasks: tasks/wait.yml

    - name: Group the hosts by their state
      ansible.builtin.group_by:
        key: "pgwatchdog_{{ (status.stdout | from_json).local.state | lower }}"
      changed_when: false

- name: Upgrade pgwatchdog
  hosts: pgwatchdog_standby:pgwatchdog_leader
  become: true
  gather_facts: false
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Install the package, which restarts the service
      ansible.builtin.import_tasks: tasks/install.yml

    - name: Wait for the cluster
      ansible.builtin.import_tasks: tasks/wait.yml

# Adds the hosts of the inventory that are not members, and removes those in pgwatchdog_removed. See docs/operate/automation.md.
- name: Change the hosts of a pgwatchdog cluster
  hosts: pgwatchdog
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars:
    member: "{{ groups['pgwatchdog'] | first }}"
    members: "{{ (before.stdout | from_json).nodes | map(attribute='host') | list }}"
    joining: "{{ (before.stdout | from_json).nodes | selectattr('stage', 'eq', 'joining') | map(attribute='host') | list }}"
    setup_flags: [--join]
    setup_options:
      --via: "{{ member }}"
      --node-id: "{{ inventory_hostname }}"
  tasks:
    - name: Ask the first host for the members
      ansible.builtin.command: pgwatchdog status --json
      delegate_to: "{{ member }}"
      run_once: true
      register: before
      changed_when: false

    - name: Add the host
      ansible.builtin.import_tasks: tasks/setup.yml
      when: inventory_hostname not in members or inventory_hostname in joining

    - name: Wait until all new hosts vote
      ansible.builtin.command: pgwatchdog status --json
      delegate_to: "{{ member }}"
      run_once: true
      register: status
      changed_when: false
      retries: 600
      delay: 3
      until:
        - status.rc == 0
        - groups['pgwatchdog'] is subset((status.stdout | from_json).nodes | selectattr('stage', 'eq', 'active') | map(attribute='host') | list)

    - name: Remove the retired hosts
      ansible.builtin.command:
        argv: [pgwatchdog, node, remove, "{{ item }}"]
      delegate_to: "{{ member }}"
      run_once: true
      loop: "{{ pgwatchdog_removed | default([], true) | intersect(members) }}"

    - name: Wait for the cluster
      ansible.builtin.import_tasks: tasks/wait.yml

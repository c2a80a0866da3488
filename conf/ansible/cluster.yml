# Creates a cluster on Debian hosts. The first host becomes the primary. See docs/operate/automation.md.
- name: Create a pgwatchdog cluster
  hosts: pgwatchdog
  become: true
  gather_facts: false
  any_errors_fatal: true
  vars:
    # Options without a value are omitted.
    setup_options:
      --nodes: "{{ groups['pgwatchdog'] | join(',') }}"
      --primary: "{{ groups['pgwatchdog'] | first }}"
      --vip: "{{ pgwatchdog_vip | default('') }}"
      --vip-method: "{{ pgwatchdog_vip_method | default('') }}"
      --primary-ip: "{{ pgwatchdog_primary_ip | default('') }}"
      --witness: "{{ pgwatchdog_witness | default('') }}"
  tasks:
    - name: Require a virtual IP
      ansible.builtin.fail:
        msg: Set pgwatchdog_vip in the inventory.
      when: not (setup_options['--vip'] or setup_options['--vip-method'])

    - name: Set the host up
      ansible.builtin.import_tasks: tasks/setup.yml

    - name: Wait for the cluster
      ansible.builtin.import_tasks: tasks/wait.yml

- name: Copy the package
  ansible.builtin.copy:
    src: "{{ pgwatchdog_package }}"
    dest: /var/cache/pgwatchdog.deb
    mode: "0644"

- name: Install the package
  ansible.builtin.apt:
    deb: /var/cache/pgwatchdog.deb

---
- name: Install the package
  ansible.builtin.import_tasks: install.yml
  when: enr_package | length > 0

# enr writes this file last, so an interrupted setup is repeated.
- name: Look for the configuration
  ansible.builtin.stat:
    path: "{{ enr_config }}"
    get_checksum: false
  register: enr_configured

- name: Create the network
  ansible.builtin.import_tasks: init.yml
  when: inventory_hostname == enr_admin and not enr_configured.stat.exists

- name: Start the admin
  ansible.builtin.include_tasks: start.yml
  when: inventory_hostname == enr_admin

- name: Join the network
  ansible.builtin.import_tasks: join.yml
  when: inventory_hostname != enr_admin and not enr_configured.stat.exists

- name: Start the other nodes
  ansible.builtin.include_tasks: start.yml
  when: inventory_hostname != enr_admin

- name: Restart the nodes whose settings have changed
  ansible.builtin.meta: flush_handlers

- name: Wait for the members
  ansible.builtin.command:
    argv: "{{ enr_wait + ['--members', ansible_play_hosts | length | string] }}"
  changed_when: false

- name: Apply the desired state
  ansible.builtin.import_tasks: apply.yml
  when: enr_fleet is not none

---
- name: Write the settings
  ansible.builtin.blockinfile:
    path: "{{ enr_config }}"
    block: "{{ enr_settings }}"
    # enr wait exits with status 2 if it cannot read the configuration.
    validate: sh -c 'enr wait --timeout 0 --config "$0"; test $? -lt 2' %s
  notify: Restart enr

- name: Start the service
  ansible.builtin.service:
    name: enr
    state: started
    enabled: true
  register: enr_service

# A node that has just been started cannot admit others yet.
- name: Wait for the new admin
  ansible.builtin.command:
    argv: "{{ enr_wait }}"
  changed_when: false
  when: inventory_hostname == enr_admin and not enr_configured.stat.exists

---
- name: Refuse to create a second network
  ansible.builtin.assert:
    that: ansible_play_hosts | map('extract', hostvars, ['enr_configured', 'stat', 'exists']) is not any
    fail_msg: Other hosts already belong to a network. Set enr_admin to one of its admins.
    quiet: true

# The output contains an invitation.
- name: Run enr init
  ansible.builtin.command:
    argv: "{{ enr_command + ['init'] + enr_setup }}"
  register: enr_result
  changed_when: enr_result.rc == 0
  failed_when: false
  no_log: true

- name: Check enr init
  ansible.builtin.import_tasks: check.yml

- name: Mention the root key
  ansible.builtin.debug:
    msg: Move {{ enr_data_dir }}/root.key to a safe place off {{ inventory_hostname }}.

---
- name: Run enr invite
  ansible.builtin.command:
    argv: "{{ enr_command + ['invite', '--json'] }}"
  delegate_to: "{{ enr_admin }}"
  register: enr_result
  changed_when: enr_result.rc == 0
  failed_when: false
  no_log: true

- name: Check enr invite
  ansible.builtin.import_tasks: check.yml

- name: Run enr join
  ansible.builtin.command:
    argv: "{{ enr_command + ['join', invitation.address, '--token-file', '-', '--no-start'] + enr_setup }}"
    stdin: "{{ invitation.token }}"
  vars:
    invitation: "{{ enr_result.stdout | from_json }}"
  register: enr_result
  changed_when: enr_result.rc == 0
  failed_when: false
  no_log: true

- name: Check enr join
  ansible.builtin.import_tasks: check.yml

---
- name: List the partners
  ansible.builtin.command:
    argv: "{{ enr_command + ['partner', 'list', '--json'] }}"
  register: enr_listed
  changed_when: false
  check_mode: false

# The loop goes over indexes, because Ansible logs its items, and a partner may have an invitation.
- name: Accept the new partners
  ansible.builtin.include_tasks: accept.yml
  vars:
    partner: "{{ enr_partners[enr_index] }}"
    accepted: >-
      {{ (enr_listed.stdout | from_json).partners | selectattr('direction', '==', 'borrows')
         | map(attribute='name') | list }}
  loop: "{{ range(enr_partners | length) | list }}"
  loop_control:
    loop_var: enr_index
  when: partner.name not in accepted

- name: Wait for the partners
  ansible.builtin.command:
    argv: "{{ enr_wait + ['--partner', item] }}"
  loop: "{{ enr_partners | map(attribute='name') | list }}"
  changed_when: false

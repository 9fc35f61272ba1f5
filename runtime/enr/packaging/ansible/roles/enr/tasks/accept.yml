---
- name: Ask the lender for an invitation
  when: partner.lender is defined
  delegate_to: "{{ partner.lender | default(inventory_hostname) }}"
  block:
    - name: List the lender's partners
      ansible.builtin.command:
        argv: "{{ enr_command + ['partner', 'list', '--json'] }}"
      register: enr_lent
      changed_when: false
      check_mode: false

    - name: Withdraw the invitation of an interrupted run
      ansible.builtin.command:
        argv: "{{ enr_command + ['partner', 'end', partner.known_as, '--lending'] }}"
      changed_when: true
      when: >-
        (enr_lent.stdout | from_json).partners | selectattr('name', '==', partner.known_as)
        | selectattr('state', 'in', ['invited', 'invitation_expired']) | list

    - name: Run enr partner share
      ansible.builtin.command:
        argv: "{{ enr_command + ['partner', 'share', partner.known_as, '--json'] + partner.share }}"
      register: enr_result
      changed_when: enr_result.rc == 0
      failed_when: false
      no_log: true

    - name: Check enr partner share
      ansible.builtin.import_tasks: check.yml

- name: Run enr partner federate
  ansible.builtin.command:
    argv: "{{ enr_command + ['partner', 'federate', '--token-file', '-', '--name', partner.name] + partner.options | default([]) }}"
    stdin: "{{ (enr_result.stdout | from_json).invitation if partner.lender is defined else partner.invitation }}"
  register: enr_result
  changed_when: enr_result.rc == 0
  failed_when: false
  no_log: true

- name: Check enr partner federate
  ansible.builtin.import_tasks: check.yml

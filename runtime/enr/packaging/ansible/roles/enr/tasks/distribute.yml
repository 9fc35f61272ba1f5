---
- name: List the files
  ansible.builtin.command:
    argv: "{{ enr_command + ['file', 'list', '--json'] }}"
  register: enr_listed
  changed_when: false
  check_mode: false

- name: Add the files on the admin
  ansible.builtin.command:
    argv: "{{ enr_command + ['file', 'add', item.source, '--name', item.name, '--json'] }}"
  loop: "{{ enr_files }}"
  delegate_to: "{{ enr_admin }}"
  run_once: true
  register: enr_added
  changed_when: >-
    enr_added.rc == 0 and not (enr_listed.stdout | from_json).files | selectattr('name', '==', item.name)
    | selectattr('sha256', '==', (enr_added.stdout | from_json).sha256) | list

- name: Fetch the files
  vars:
    hashes: >-
      {{ enr_added.results | default([]) | selectattr('stdout', 'defined') | selectattr('stdout')
         | map(attribute='stdout') | map('from_json') | map(attribute='sha256') | list }}
    present: "{{ (enr_listed.stdout | from_json).files | selectattr('path') | map(attribute='sha256') | list }}"
  block:
    - name: Wait until the node knows of each file
      ansible.builtin.command:
        argv: "{{ enr_wait + ['--file', 'sha256:' + item] }}"
      loop: "{{ hashes | difference(present) }}"
      changed_when: false

    - name: Run enr file get
      ansible.builtin.command:
        argv: "{{ enr_command + ['file', 'get', 'sha256:' + item, '--json'] }}"
      loop: "{{ hashes | difference(present) }}"
      changed_when: true

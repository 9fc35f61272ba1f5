---
- name: Apply enr_fleet on the admin
  when: inventory_hostname == enr_admin
  block:
    # A token is shown only once, so there must be a place for it beforehand.
    - name: Create the directory for API keys
      ansible.builtin.file:
        path: "{{ enr_keys_dir }}"
        state: directory
        mode: "0700"
      delegate_to: localhost
      become: false
      when: enr_fleet.get('keys')

    - name: Run enr apply
      ansible.builtin.command:
        argv: "{{ enr_command + ['apply', '-', '--manager', 'ansible', '--json'] }}"
        stdin: "{{ enr_fleet | to_json }}"
      register: enr_result
      changed_when: enr_result.rc == 0 and (enr_result.stdout | from_json).changed
      failed_when: false
      no_log: true

    - name: Check enr apply
      ansible.builtin.import_tasks: check.yml

    # The names come from the host, which must not choose a path on the control node.
    - name: Save the new API keys
      ansible.builtin.copy:
        content: "{{ item.value }}"
        dest: "{{ enr_keys_dir }}/{{ item.key | basename }}"
        mode: "0600"
      loop: "{{ (enr_result.stdout | default('{}') | from_json).get('secrets', {}) | dict2items }}"
      delegate_to: localhost
      become: false
      no_log: true

- name: Wait for the models
  ansible.builtin.command:
    argv: "{{ enr_wait + ['--model', item.name] }}"
  loop: "{{ (enr_fleet or {}).get('models', []) }}"
  loop_control:
    label: "{{ item.name }}"
  changed_when: false

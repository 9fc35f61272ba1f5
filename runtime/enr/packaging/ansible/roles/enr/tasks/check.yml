---
# no_log also hides why a command has failed. enr never prints a secret to standard error.
- name: Report the error of the previous command
  ansible.builtin.fail:
    msg: "{{ enr_result.stderr | default('') or enr_result.msg | default('enr has failed') }}"
  when: enr_result is not skipped and enr_result.rc | default(1) != 0

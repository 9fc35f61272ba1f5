---
- name: Restart enr
  ansible.builtin.service:
    name: enr
    state: restarted
  when: enr_service is not changed

---
# Adds enr_files to the network, and makes every host fetch them from its peers.
- name: Distribute files
  hosts: enr
  become: true
  gather_facts: false
  tasks:
    - name: Distribute the files
      ansible.builtin.import_role:
        name: enr
        tasks_from: distribute

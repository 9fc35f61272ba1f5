---
# Makes the network borrow from the networks in enr_partners.
- name: Federate with other networks
  hosts: enr
  become: true
  gather_facts: false
  tasks:
    - name: Accept the partners
      ansible.builtin.import_role:
        name: enr
        tasks_from: federate
      when: inventory_hostname == enr_admin

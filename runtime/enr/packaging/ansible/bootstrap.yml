---
# Installs enr on the hosts of the group "enr", joins them to one network, and applies enr_fleet.
- name: Bootstrap the network
  hosts: enr
  become: true
  gather_facts: false
  roles:
    - enr

---
- name: Copy the package
  ansible.builtin.copy:
    src: "{{ enr_package }}"
    dest: /var/cache/enr.deb
    mode: "0644"

- name: Install the package and its dependencies
  ansible.builtin.apt:
    deb: /var/cache/enr.deb

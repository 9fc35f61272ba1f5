---
galaxy_info:
  role_name: enr
  author: The authors of dolc
  description: Installs enr and joins machines to a network
  license: MIT OR Apache-2.0
  min_ansible_version: "2.14"
  platforms:
    - name: Debian
      versions: [bookworm]
dependencies: []

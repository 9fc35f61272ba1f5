---
# The user and the directory are those of the package's service.
enr_data_dir: /var/lib/enr
enr_config: "{{ enr_data_dir }}/enr.toml"
# Unlike become_user, runuser needs neither sudo nor ACLs for temporary files.
enr_command: [runuser, -u, enr, --, env, --chdir=/, "ENR_CONFIG={{ enr_config }}", enr]
enr_setup: "{{ ['--data-dir', enr_data_dir, '--name', enr_name] + enr_setup_options }}"
enr_wait: "{{ enr_command + ['wait', '--timeout', enr_timeout | string] }}"

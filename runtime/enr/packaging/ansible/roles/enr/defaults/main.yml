---
# The package that "make deb" has built, on the control node. Leave it empty if enr is installed.
enr_package: ""
# The host that creates the network, invites the others and applies enr_fleet.
enr_admin: "{{ groups['enr'] | first }}"
# The name of the node, and further options of "enr init" or "enr join", such as --address.
enr_name: "{{ inventory_hostname_short | lower }}"
enr_setup_options: []
# TOML tables to append to enr.toml, such as [inference] and [budget].
enr_settings: ""
# The desired state, with the tables of "enr apply". With null, the role leaves it unchanged.
enr_fleet: null
# The directory on the control node that receives the tokens of new API keys, one file for each.
enr_keys_dir: "{{ inventory_dir }}/enr-keys"
# For distribute.yml: a list of {name, source}. A source is as for "enr file add" on enr_admin.
enr_files: []
# For federate.yml: a list of {name, invitation}, or of {name, lender, known_as, share}.
enr_partners: []
# How long to wait for members, models and partners, in seconds.
enr_timeout: 600

# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# The user refers to machines by name, as with MagicDNS or mDNS.
. runtime/enr/cluster/nodes.inc
printf '127.0.0.1 localhost\n10.0.0.1 pi-one\n' >"$scratch/hosts"
mount --bind "$scratch/hosts" /etc/hosts || { echo "cannot replace /etc/hosts"; exit 77; }
network 1
machines 2
words=$(invitation 1)
run 2 join pi-one:7946 "${words#* }" --no-start && start 2 && pay_each_other 1 2
verdict "enr join accepts a host name" $?

# Both machines move while they are off, so only the name can reconnect them.
stop 2
stop 1
change_address 1 10.0.0.101/24
change_address 2 10.0.0.102/24
printf '127.0.0.1 localhost\n10.0.0.101 pi-one\n' >"$scratch/hosts"
config=$scratch/home2/.enr/enr.toml
sed -i -e '/^seed_addresses/d' -e '/^\[gossip\]/a seed_addresses = ["pi-one:7946"]' "$config"
start 1 && start 2 && pay_each_other 1 2
verdict "seed_addresses accepts a host name" $?

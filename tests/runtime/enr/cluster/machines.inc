# Simulates machines as network namespaces on one bridge. Source this file before anything else: it
# restarts the script in private network, mount and PID namespaces, so that no process or interface
# outlives the test. The test is skipped without the privilege or the tools to do that.
set -u
if [ $$ != 1 ]; then
    for tool in unshare nsenter ip; do
        command -v $tool >/dev/null || { echo "no $tool"; exit 77; }
    done
    private='unshare --net --mount --pid --fork --kill-child --mount-proc'
    $private true 2>/dev/null || { echo "no privilege to create namespaces"; exit 77; }
    exec $private sh "$0" "$@"
fi
mount -t tmpfs none /run && ip link add switch type bridge && ip link set switch up ||
    { echo "no privilege to create a bridge"; exit 77; }

# Runs a command on machine N, whose home directory is $scratch/homeN.
on() { # N COMMAND...
    on_machine=$1
    shift
    HOME=$scratch/home$on_machine nsenter --net="/run/netns/m$on_machine" "$@"
}

# Creates a machine that has only a loopback interface.
unplugged_machine() { # N
    mkdir "$scratch/home$1"
    ip netns add "m$1"
    on "$1" ip link set lo up
}

# Connects a machine to the bridge, as eth0 with the address 10.0.0.N. The bridge's end of the link
# is the interface portN.
plug() { # N
    ip link add "port$1" type veth peer name eth0 netns "m$1"
    ip link set "port$1" master switch up
    on "$1" ip address add "10.0.0.$1/24" dev eth0
    on "$1" ip link set eth0 up
}

# Creates and connects each of the machines that does not exist yet.
machines() { # N...
    for new_machine; do
        [ -e "/run/netns/m$new_machine" ] && continue
        unplugged_machine "$new_machine"
        plug "$new_machine"
    done
}

change_address() { # N ADDRESS/PREFIX
    on "$1" ip -4 address flush dev eth0
    on "$1" ip address add "$2" dev eth0
}

# Makes a machine drop the packets that match an nftables expression.
drop() { # N input|output EXPRESSION
    on "$1" nft "add table inet filter
        add chain inet filter $2 { type filter hook $2 priority 0; }
        add rule inet filter $2 $3 drop"
}

processes() { # N: prints the IDs of the machine's processes
    ip netns pids "m$1"
}

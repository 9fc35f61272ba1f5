# Helpers for tests of paths, on top of those for clusters.
. runtime/enr/cluster/nodes.inc

api() { # N PATH [CURL OPTION]...
    api_node=$1 api_path=$2
    shift 2
    curl -s -m 20 --unix-socket "$scratch/home$api_node/.enr/enr.sock" "$@" "http://enr$api_path"
}

# Tests the entry for the path from FROM to TO in the reachability matrix of node N.
path_is() { # N FROM TO FILTER
    api "$1" /v1/health | tee "$scratch/out" | jq -e ".reachability[] |
        select(.from == \"$(id_of "$2")\") | .peers[] | select(.to == \"$(id_of "$3")\") | $4" |
        grep -q true
}

metric() { # N NAME
    api "$1" /metrics | sed -n "s/^$2 //p"
}

doctor_says() { # N PEER EXIT_STATUS PATTERN
    run "$1" doctor "$(id_of "$2")"
    [ $? = "$3" ] && grep -q "$4" "$scratch/out"
}

# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# SLOW
# A node's rank depends on what the other nodes measure, not on its own configuration.
. runtime/enr/cluster/nodes.inc
faulty_machines
network 3

leads() { # N
    is 1 ".node.nexus == \"$(id_of "$1")\""
}

rating_is() { # N PEER FILTER
    is "$1" ".node.ratings[\"$(id_of "$2")\"] | $3"
}

# All scores are equal, so the lowest id leads.
order=$(for n in 1 2 3; do echo "$(id_of $n) $n"; done | LC_ALL=C sort | cut -d ' ' -f 2)
first=$(echo "$order" | head -n 1) last=$(echo "$order" | tail -n 1)
eventually leads "$first" || setup_failed "the lowest id leads"

stop "$last"
printf '\n[credits]\ninitial_reputation = 1.0\n' >>"$scratch/home$last/.enr/enr.toml"
start "$last" && pay_each_other "$first" "$last" || setup_failed "node $last restarts"
term=$(query "$first" .node.term)
# Two reports later, the nexus has reviewed the leadership several times.
for _ in 1 2; do
    seen=$(query "$first" .node.aggregated.ms)
    eventually is "$first" ".node.aggregated.ms != $seen" || setup_failed "the nexus aggregates"
done
leads "$first" && is "$first" ".node.term == $term"
verdict "a node cannot make itself nexus" $?

tc qdisc add dev "port$first" root tbf rate 8mbit burst 16k latency 50ms ||
    { echo "ok bandwidth # SKIP the kernel cannot limit the rate of a link"; exit; }
for n in 1 2 3; do fault $n skipped 700; done
eventually rating_is "$last" "$first" '.bandwidth != null and .bandwidth < 10000000' ||
    ! query "$last" .node.ratings >"$scratch/out"
verdict "the other voters measure a slow link" $?
eventually is "$last" ".node.nexus != null and .node.nexus != \"$(id_of "$first")\""
verdict "the slow nexus hands over" $?

# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# The machines' kernels were booted with ipv6.disable=1.
. runtime/enr/cluster/nodes.inc
without_ipv6=$scratch/without_ipv6
${CC:-cc} -o "$without_ipv6" runtime/enr/cluster/without_ipv6.c || setup_failed "the wrapper builds"
"$without_ipv6" true || { echo "the kernel has no seccomp filters"; exit 77; }
machines 1 2
for i in 1 2; do on $i sh -c 'echo 1 >/proc/sys/net/ipv6/conf/all/disable_ipv6' 2>/dev/null; done
on 1 "$without_ipv6" enr init >"$scratch/out" 2>&1 && start 1 "$without_ipv6"
verdict "a node starts on a kernel without IPv6" $?
words=$(invitation 1)
# shellcheck disable=SC2086
on 2 "$without_ipv6" enr join $words --no-start >"$scratch/out" 2>&1 &&
    start 2 "$without_ipv6" && pay_each_other 1 2
verdict "a second such node joins and pays" $?

# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq
# The power fails. Three machines without real-time clocks boot with different old times, and a
# time server corrects them later.
. runtime/enr/cluster/nodes.inc
faulty_machines
network 3
for i in 1 2 3; do crash $i; done
fault 1 clock -600
fault 2 clock -86400
fault 3 clock "-$(date +%s)"
for i in 1 2 3; do start $i || setup_failed "node $i starts"; done
for i in 1 2 3; do
    eventually has_finding $i clock_skewed
    verdict "node $i notices that the clocks differ" $?
done
pay_each_other 1 2 && pay_each_other 3 2
verdict "payments work while the clocks are wrong" $?
for i in 1 2 3; do repair $i clock; done
for i in 1 2 3; do
    eventually has_right_clock $i && is_full_voter $i
    verdict "node $i follows the correction without a restart" $?
done
eventually pays 1 2 && eventually pays 2 3 && eventually pays 3 1
verdict "payments work afterwards" $?

# RUN
# WAITS
# LONG
# NEEDS: enr:node namespaces jq nft curl python3 wg wireguard-go tcpdump
# Two nodes are connected by two WireGuard tunnels with an MTU of 1280. The tunnel in use fails
# silently under payments. If MAX_PAUSE_MS is set, as by `make bench`, the pause is checked too.
. runtime/enr/paths/paths.inc
[ -c /dev/net/tun ] || { echo "no /dev/net/tun"; exit 77; }

has_tunnel() { # N NAME
    on "$1" wg show "$2" >/dev/null 2>&1
}

# Tunnel T of machine N is the interface wgTN with the address 10.79.T.N, and runs over linkT.
for i in 1 2; do
    unplugged_machine $i
    (umask 077 && wg genkey >"$scratch/key$i")
    drop $i input 'iifname { link1, link2 } meta l4proto { tcp, udp } th dport 7946'
done
for t in 1 2; do
    ip link add link$t netns m1 type veth peer name link$t netns m2
    for i in 1 2; do
        on $i ip address add 10.78.$t.$i/24 dev link$t
        on $i ip link set link$t up
        on $i wireguard-go -f wg$t$i >"$scratch/tunnel$t$i" 2>&1 &
        eventually has_tunnel $i wg$t$i || setup_failed "wireguard-go starts"
        on $i wg set wg$t$i listen-port 5182$t private-key "$scratch/key$i" \
            peer "$(wg pubkey <"$scratch/key$((3 - i))")" endpoint 10.78.$t.$((3 - i)):5182$t \
            allowed-ips 10.79.$t.0/24
        on $i ip address add 10.79.$t.$i/24 dev wg$t$i
        on $i ip link set wg$t$i up mtu 1280
    done
    nsenter --net=/run/netns/m1 tcpdump -Z root -U -i wg${t}1 -w - >"$scratch/capture$t" \
        2>"$scratch/tcpdump$t" &
    echo $! >"$scratch/pidcapture$t"
    eventually grep -q listening "$scratch/tcpdump$t" || setup_failed "tcpdump starts"
done
network 2
eventually pays 1 2 100000 || setup_failed "the payer is funded"

tunnel_in_use() { # prints 1 or 2
    query 2 ".peers[] | select(.id == \"$(id_of 1)\") | .address" | cut -d. -f3
}
eventually path_is 2 2 1 '.path == "Udp"' || setup_failed "the nodes have a direct path"
failing=$(tunnel_in_use)
secret=a-broadcast-that-must-stay-private
api 2 /v1/broadcast --data-binary $secret >"$scratch/out"

python3 runtime/enr/paths/pay_through_failure.py "$scratch/home2/.enr" "$(id_of 1)" \
    nsenter --net=/run/netns/m1 nft "add rule inet filter input iifname link$failing drop" \
    >"$scratch/result" 2>"$scratch/out"
verdict "no payment is lost or applied twice while the tunnel fails" $?
read -r payments pause_ms <"$scratch/result"
echo "# $payments payments; the longest pause was $pause_ms ms"
[ "$(tunnel_in_use)" = $((3 - failing)) ]
verdict "the other tunnel is in use" $?
if [ -n "${MAX_PAUSE_MS:-}" ]; then
    [ "$pause_ms" -lt "$MAX_PAUSE_MS" ]
    verdict "the pause is under $MAX_PAUSE_MS ms" $?
fi

# The control shows that the capture would reveal plain text.
on 1 python3 -c "import socket
socket.socket(type=socket.SOCK_DGRAM).sendto(b'plain-text-control', ('10.79.$((3 - failing)).2', 9))"
eventually grep -q plain-text-control "$scratch/capture$((3 - failing))" &&
    is 1 '.broadcasts | length == 1' || setup_failed "the control and the broadcast arrive"
packets() { # TUNNEL FILTER
    tcpdump -Z root -n -r - "$2" <"$scratch/capture$1" 2>/dev/null | wc -l
}
for t in 1 2; do
    stop capture$t
    [ "$(packets $t 'udp port 7946')" -gt 0 ] && [ "$(packets $t 'tcp port 7946')" -gt 0 ] &&
        [ "$(packets $t 'ip[6:2] & 0x3fff != 0 or (udp and udp[4:2] > 1208)')" = 0 ]
    verdict "tunnel $t carried no fragment and no datagram above 1,200 bytes" $?
    # Every frame contains the ids of both nodes.
    ! grep -q -e "$(id_of 1)" -e "$(id_of 2)" -e $secret "$scratch/capture$t"
    verdict "tunnel $t carried no plain text" $?
done

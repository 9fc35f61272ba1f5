"""See files.sh. Both nodes run in a private network namespace. Its loopback interface has the MTU of
Ethernet, and all packets pass one token bucket, as on a half-duplex link."""
import os
import subprocess
import time

from files.stores import MB, await_holders, make_file, output_of, run, settings, start_command
from lab import check, expect, main, until
from sizes import pick

LINK_BYTES_PER_S = 100_000_000 // 8
SIZE = int(os.environ.get("FILE_MB", pick(256, 2))) * MB


def latencies_ms(buyer, seller, goes_on):
    """A price request goes to the other node and back."""
    times = []
    while goes_on(times):
        start = time.monotonic()
        status, body, _ = buyer.request("GET", f"/v1/price?from={seller.id}&to={buyer.id}&amount=1")
        expect(status == 200, body.decode())
        times.append(1000 * (time.monotonic() - start))
        time.sleep(0.01)
    return sorted(times)


def describe(times):
    return f"median {times[len(times) // 2]:.1f} ms, p99 {times[len(times) * 99 // 100]:.1f} ms"


def measure(lab, title, **holder_settings):
    holder = lab.found(settings(**holder_settings))
    reader = lab.member(holder, settings(repair_kb_per_s=1))
    expect(until(lambda: reader.accepts(holder)), "the nodes do not connect")
    run(holder, "add", make_file(lab, "file", SIZE)[0])
    await_holders(reader, "file", 1)
    idle = latencies_ms(reader, holder, lambda times: len(times) < pick(1000, 10))
    start, command = time.monotonic(), start_command(reader, "get", "file")
    busy = latencies_ms(reader, holder, lambda _: command.poll() is None)
    share = SIZE / (time.monotonic() - start) / LINK_BYTES_PER_S
    output_of(command)
    print(f"  {title}: {share:.0%} of the link (aim: 90%)\n"
          f"    requests before: {describe(idle)}; meanwhile: {describe(busy)} (aim: at most twice the p99)")
    holder.stop()
    reader.stop()


@check
def a_transfer_on_a_slow_link(lab):
    subprocess.run("ip link set lo mtu 1500 up && tc qdisc add dev lo root tbf rate 100mbit burst 64k latency 50ms",
                   shell=True, check=True)
    measure(lab, "no bandwidth budget")
    measure(lab, "a budget of 92% of the link", bandwidth_kb_per_s=LINK_BYTES_PER_S * 92 // 100 // 1024)


main()

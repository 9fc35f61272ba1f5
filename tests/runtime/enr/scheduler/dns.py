"""Asks DNS servers for host.fleet.local: dns.py ask ADDRESS... (one after the other, a second each), or
dns.py flood ADDRESS SECONDS."""
import socket
import struct
import sys
import time

QUERY = struct.pack("!6H", 7, 0x0100, 1, 0, 0, 0) + b"\4host\5fleet\5local\0" + struct.pack("!2H", 1, 1)


def ask(address, seconds):
    host, port = address.rsplit(":", 1)
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as client:
        client.settimeout(seconds)
        client.connect((host, int(port)))
        client.send(QUERY)
        answer = client.recv(512)
        return answer[:2] == QUERY[:2] and answer[-4:] == bytes([10, 9, 8, 7])


def flood(address, seconds):
    host, port = address.rsplit(":", 1)
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as client:
        client.connect((host, int(port)))
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            try:
                for _ in range(200):
                    client.send(QUERY)
            except OSError:
                time.sleep(0.01)


if sys.argv[1] == "flood":
    flood(sys.argv[2], float(sys.argv[3]))
    sys.exit(0)
for server in sys.argv[2:]:
    try:
        if ask(server, 1):
            sys.exit(0)
    except OSError:
        pass
sys.exit(1)

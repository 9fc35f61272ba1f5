"""The script's side of the hostile test peer in peer/, for checks that use the lab.

Member is a node that has joined with a genuine invitation and sends whatever a check asks for.
Stranger opens TLS connections with any key. $ENR_PEER is the program that both run.
"""
import json
import os
import pathlib
import queue
import re
import socket
import struct
import subprocess
import threading

from lab import BUILD, TIMEOUT_S, Failure, expect, until

PROGRAM = BUILD / "security/peer/peer"
SOURCES = pathlib.Path(__file__).resolve().parents[4] / "runtime" / "enr"


def enumerators(header, name):
    """Returns the values of the C enum `name` in a header of the daemon, by their names."""
    text = re.sub(r"/\*.*?\*/", "", (SOURCES / header).read_text(), flags=re.S)
    values, value = {}, -1
    for item in re.search(rf"enum {name} \{{(.*?)\}}", text, re.S).group(1).split(","):
        key, _, number = item.partition("=")
        value = values[key.strip()] = int(number) if number else value + 1
    return values


TYPES = enumerators("platform/net/messages.h", "node_StreamMessageType")
PURPOSES = enumerators("core/core.h", "core_Purpose")
FORMAT = int(re.search(r"MESH_FORMAT = (\d+)", (SOURCES / "core/format.h").read_text()).group(1))
STRANGER_ALPN = f"enr-stranger/{FORMAT}"


def varint(number):
    """Encodes an unsigned integer as LEB128, which dol_pack and the Raft codec both use."""
    encoded = b""
    while number >= 0x80:
        encoded, number = encoded + bytes([number & 0x7F | 0x80]), number >> 7
    return encoded + bytes([number])


def sized(data):
    return varint(len(data)) + data


class CommandError(OSError):
    pass


class Program:
    """A running peer program. `received` lists the records that are no responses to commands."""

    def __init__(self, arguments, log):
        self.process = subprocess.Popen([PROGRAM, *arguments], stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE, stderr=log)
        self.responses, self.received = queue.Queue(), []
        threading.Thread(target=self.read_records, daemon=True).start()

    def read_records(self):
        while line := self.process.stdout.readline():
            size, kind, *words = line.decode().split()
            body = self.process.stdout.read(int(size))
            if kind == "received":
                self.received.append((words[0], int(words[1]), body))
            else:
                self.responses.put((kind, body))
        self.responses.put(("exit", b""))

    def command(self, line, body=b""):
        self.process.stdin.write(f"{len(body)} {line}\n".encode() + body)
        self.process.stdin.flush()
        kind, response = self.responses.get(timeout=TIMEOUT_S)
        expect(kind != "exit", "the test peer has exited")
        if kind != "ok":
            raise CommandError(f"the test peer cannot {line}: {response[:500]}")
        return response


class Member(Program):
    """A hostile member. Apart from what a check sends or mutes, it behaves like any other node.

    `node` is a lab.Node that has not been started. A message is the JSON form of a value of the
    channel's message type, or that value's packed bytes.
    """

    def __init__(self, node):
        with open(node.directory + ".log", "ab") as log:
            super().__init__([node.config], log)
        self.node, node.process = node, self.process
        node.await_start()
        self.id = expect(node.id, "the test peer does not start")
        self.network = self.command("network")
        rows = [line.split() for line in self.command("channels").decode().splitlines()]
        self.channels = {name: (int(number), int(version), type_name)
                         for name, number, version, type_name in rows}
        self.flushes = 0

    @staticmethod
    def join(lab, nodes, settings="", inviter=None, rights=()):
        """Joins like Lab.join, and waits until `nodes` and the new member see each other. The
        inviter is the first node by default."""
        node = lab.join(inviter or nodes[0], settings, start=False, rights=rights)
        expect(node.joined.returncode == 0, "enr join: " + node.joined.output)
        member = Member(node)
        expect(until(lambda: all(other.accepts(node) and node.accepts(other) for other in nodes)),
               "the test peer is not accepted")
        return member

    def pack(self, type_name, value):
        return self.command(f"pack {type_name}", json.dumps(value).encode())

    def unpack(self, type_name, data):
        return json.loads(self.command(f"unpack {type_name}", data))

    def pack_message(self, channel, message):
        is_packed = isinstance(message, bytes)
        return message if is_packed else self.pack(self.channels[channel][2], message)

    def sign(self, purpose, data):
        """Returns the signature as a list of integers. `purpose` is a core_Purpose without its
        prefix, such as "REPORT"."""
        return list(self.command(f"sign {PURPOSES['CORE_PURPOSE_' + purpose]}", data))

    def append(self, kind, entry):
        self.command(f"append {kind}", json.dumps(entry).encode())

    def mute(self, channel):
        self.command(f"mute {self.channels[channel][0]}")

    def frame(self, to, channel, message, sender=None):
        number, version, _ = self.channels[channel]
        payload = self.pack_message(channel, message)
        priority = b"\0" if payload is message else self.command(f"priority {number}", payload)
        # A frame has the format in its header, and not in front of the value.
        if payload is not message and payload.startswith(b"\x80\0"):
            version, payload = payload[2], payload[3:]
        # dol_pack encodes each element of a List<UInt8> as a varint.
        elements = re.sub(rb"[\x80-\xff]", lambda byte: byte.group() + b"\1", payload)
        return (sized((sender or self.id).encode()) + sized(to.id.encode()) +
                bytes([number, version]) + priority + varint(len(payload)) + elements)

    def send(self, to, kind, data):
        """Sends a stream message. `kind` is an enumerator of net/messages.h without its prefix."""
        self.command(f"send {to.id} {TYPES['NODE_' + kind]}", data)

    def send_frame(self, to, channel, message, sender=None):
        self.send(to, "FRAME", self.frame(to, channel, message, sender))

    def seal(self, to, kind, data):
        """Returns a datagram for `to`, which the check can send from any socket."""
        return self.command(f"seal {to.id} {TYPES['NODE_' + kind]}", data)

    def send_datagram(self, to, channel, message):
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as udp:
            datagram = self.seal(to, "FRAME", self.frame(to, channel, message))
            udp.sendto(datagram, ("127.0.0.1", to.port))

    def flush(self, to):
        """Waits until `to` has received all earlier stream messages of this member."""
        self.flushes += 1
        marker = f"flush {self.id} {self.flushes}".encode()
        self.send(to, "BROADCAST", marker)
        expect(until(lambda: any(one["data"] == marker.hex() for one in to.status()["broadcasts"])),
               "the test peer's messages do not arrive")

    def listen(self):
        self.command("listen")

    def exchange(self, to, service, data):
        """Sends `data` on a byte stream, and returns what has arrived when that stream ends."""
        self.listen()
        self.received.clear()
        self.command(f"exchange {to.id} {service}", data)
        return expect(until(lambda: [body for _, kind, body in list(self.received) if kind == 0]),
                      "the byte stream does not end")[0]

    def take_frames(self, channel):
        """Returns the sender and the message of each frame on a channel that has arrived since the
        last call. All other messages are discarded. Call listen() first."""
        number, _, type_name = self.channels[channel]
        messages = []
        while self.received:
            sender, kind, data = self.received.pop(0)
            if kind == TYPES["NODE_FRAME"]:
                frame = self.unpack("mesh.channel.Frame", data)
                if frame["channel"] == number:
                    messages.append((sender, self.unpack(type_name, bytes(frame["payload"]))))
        return messages


class Refused:
    """Fails the check unless each node refuses `count` messages during the `with` block or soon
    after it. `reason` is a label of the node's counters, or None for any reason. This proves that
    an attack has arrived."""

    def __init__(self, nodes, reason, count=1):
        self.nodes, self.reason, self.count = nodes, reason, count

    def counter(self, node):
        return sum(node.metric(name, f'"{self.reason}"' if self.reason else "")
                   for name in ("messages_dropped_total", "messages_refused_total"))

    def __enter__(self):
        self.before = [self.counter(node) for node in self.nodes]

    def __exit__(self, error, *_):
        for node, before in zip(self.nodes, [] if error else self.before):
            if not until(lambda: self.counter(node) >= before + self.count):
                expect(node.runs(), "a node has exited")
                metrics = node.request("GET", "/metrics")[1].decode()
                raise Failure(f"expected {self.count} more messages refused as {self.reason}:\n" +
                              "\n".join(re.findall(r"^enr_messages_\w+\{.* [^0].*", metrics, re.M)))


class Stranger(Program):
    """Speaks the stream protocol of net/stream.h, on one connection at a time. Its key is random,
    or stolen from the lab.Node `victim`."""

    def __init__(self, lab, victim=None):
        super().__init__([], None)
        lab.cleanups.append(lambda: (self.process.kill(), self.process.wait()))
        self.lab, self.socket, self.plaintext, self.is_client = lab, None, b"", True
        seed = bytes.fromhex(victim.read("node.key").decode()) if victim else os.urandom(32)
        self.key = self.command("key", seed)

    def replace_tls_key(self):
        self.key = self.command("tls_key")

    def connect(self, node, alpn, source="127.0.0.1"):
        """Completes the client's part of the TLS handshake, which ends before the node checks the
        client's key. It retries, because a busy machine can miss the node's deadline."""
        def attempt():
            connection = socket.create_connection(("127.0.0.1", node.port), TIMEOUT_S, (source, 0))
            self.handshake(connection, "client", alpn)
            return True

        expect(until(attempt), "the node does not complete a handshake")

    def accept(self, server):
        """Completes a TLS handshake with the next client, in whichever protocol the client offers.
        Raises OSError if that fails."""
        connection, _ = server.accept()
        connection.settimeout(TIMEOUT_S)
        hello = connection.recv(65536, socket.MSG_PEEK)
        offered = re.search(rb"enr/\d+/[0-9a-f]{32}", hello)
        self.handshake(connection, "server", offered.group().decode() if offered else STRANGER_ALPN)

    def handshake(self, connection, side, alpn):
        self.lab.cleanups.append(connection.close)
        self.socket, self.plaintext, self.is_client = connection, b"", side == "client"
        self.command(f"open {side} {alpn}")
        self.socket.sendall(self.command("encrypt"))
        while not self.command("export EXPORTER-enr-proof"):
            self.read_socket()
            self.socket.sendall(self.command("encrypt"))

    def read_socket(self):
        if not (ciphertext := self.socket.recv(65536)):
            raise ConnectionError("the connection was closed")
        self.plaintext += self.command("decrypt", ciphertext)

    def proof(self):
        """Returns the first message of the current connection, which proves the Ed25519 key."""
        exported = self.command("export EXPORTER-enr-proof")
        signature = self.command("prove", exported + bytes([self.is_client]) + self.key)
        return self.key[:32] + self.key[-32:] + signature

    def encrypt(self, *messages):
        framed = b"".join(struct.pack("<I", len(message)) + message for message in messages)
        return self.command("encrypt", framed)

    def send(self, *messages):
        self.socket.sendall(self.encrypt(*messages))

    def receive(self):
        """Returns the next message. Raises OSError if the connection ends first."""
        while len(self.plaintext) < (end := 4 + int.from_bytes(self.plaintext[:4], "little")):
            self.read_socket()
        message, self.plaintext = self.plaintext[4:end], self.plaintext[end:]
        return message

    def receive_all(self):
        """Returns the messages that arrive until the other side closes the connection."""
        messages = []
        try:
            while True:
                messages.append(self.receive())
        except TimeoutError:
            raise Failure("the node does not close the connection") from None
        except OSError:
            return messages

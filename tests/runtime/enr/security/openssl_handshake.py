# RUN
# CHECKS: 3
# WAITS: it runs OpenSSL
# LONG
# NEEDS: enr:node
# OPTIONAL
"""Connects OpenSSL to real nodes, as docs/enr/reference/wire-protocol.md specifies.

It needs OpenSSL 3.5 or later, which is $OPENSSL or the one on the PATH.
"""
import hashlib
import os
import re
import shutil
import socket
import subprocess
import sys
import tempfile

from lab import TIMEOUT_S, check, expect, main, until

OPENSSL = os.environ.get("OPENSSL", "openssl")
ED25519_PREFIX = bytes.fromhex("302a300506032b6570032100")  # of a DER SubjectPublicKeyInfo
MLDSA_KEY_BYTES = 1312
PROOF = re.compile(rb"\x80\0\0\0(.{32})(.{32})(.{64})", re.S)


def openssl(*arguments):
    return subprocess.run([OPENSSL, *arguments], check=True, capture_output=True).stdout


def save(lab, content=b""):
    descriptor, path = tempfile.mkstemp(dir=lab.directory)
    with open(descriptor, "wb") as file:
        file.write(content)
    return path


def mldsa_key(lab, node_seed):
    """Derives a node's ML-DSA key from its seed, and returns the path of a PEM file."""
    seed = hashlib.blake2b(b"enr: ML-DSA-44", key=node_seed, digest_size=32).hexdigest()
    return save(lab, openssl("genpkey", "-algorithm", "ML-DSA-44", "-pkeyopt", "hexseed:" + seed))


def key_of(lab, node):
    return mldsa_key(lab, bytes.fromhex(node.read("node.key").decode()))


def start(lab, key, *arguments):
    """Starts s_client or s_server. Returns a function that reads the output so far."""
    options = ["-enable_server_rpk", "-enable_client_rpk", "-keymatexport", "EXPORTER-enr-proof",
               "-keymatexportlen", "32"]
    if key:  # The tools require a certificate, but send only its key.
        certificate = save(lab, openssl("req", "-x509", "-key", key, "-subj", "/CN=test"))
        options += ["-key", key, "-cert", certificate]
    return lab.spawn(OPENSSL, *arguments, *options, stdin=subprocess.PIPE).log.read_bytes


def expect_proof(lab, output, node, is_initiator):
    """Checks the node's first message, a signature of the value that OpenSSL has exported."""
    exported, proof = expect(
        until(lambda: (re.search(rb"Keying material: (\w{64})", output())[1],
                       PROOF.search(output())[0])),
        lambda: "no proof: " + ascii(output()[-1500:]))
    ed25519, slhdsa, signature = PROOF.match(proof).groups()
    mldsa = openssl("pkey", "-in", key_of(lab, node), "-pubout", "-outform", "DER")
    digest = hashlib.blake2b(b"\x0benr: stream" + bytes.fromhex(exported.decode()) +
                             bytes([is_initiator]) + ed25519 + mldsa[-MLDSA_KEY_BYTES:] + slhdsa)
    openssl("pkeyutl", "-verify", "-pubin", "-keyform", "DER", "-rawin",
            "-inkey", save(lab, ED25519_PREFIX + ed25519), "-in", save(lab, digest.digest()),
            "-sigfile", save(lab, signature))


def stopped_founder(lab):
    """Returns a stopped founder, a member that is dialing it, and the network's ALPN protocol."""
    founder = lab.found()
    member = lab.member(founder)
    expect(until(lambda: founder.accepts(member)), "the nodes do not connect")
    founder.stop()
    with socket.create_server(("127.0.0.1", founder.port)) as server:
        server.settimeout(TIMEOUT_S)
        with server.accept()[0] as connection:
            hello = connection.recv(1000, socket.MSG_WAITALL) + connection.recv(4096)
    return founder, member, re.search(rb"enr/\d+/[0-9a-f]{32}", hello)[0].decode()


@check
def openssl_client_is_accepted_only_with_an_admitted_key(lab):
    founder, member, protocol = stopped_founder(lab)
    admitted = key_of(lab, founder)

    def connect(key, *options):
        return start(lab, key, "s_client", "-connect", f"127.0.0.1:{member.port}", *options)

    output = connect(admitted, "-alpn", protocol)
    expect_proof(lab, output, member, False)
    expect(b"X25519MLKEM768" in output(), "another key exchange was negotiated")
    for name, output, alert in [
        ("another key", connect(mldsa_key(lab, bytes(32)), "-alpn", protocol), b"unknown ca"),
        ("no key", connect(None, "-alpn", protocol), b"alert"),
        ("X25519 alone", connect(admitted, "-alpn", protocol, "-groups", "X25519"),
         b"handshake failure"),
        ("TLS 1.2", connect(admitted, "-alpn", protocol, "-tls1_2"), b"alert"),
        ("another network", connect(admitted, "-alpn", protocol[:-32] + 32 * "0"),
         b"no application protocol"),
        ("no protocol", connect(admitted), b"unexpected eof"),
    ]:
        expect(until(lambda: alert in output()), lambda: f"{name}: {ascii(output()[-1500:])}")
        expect(not PROOF.search(output()), name + " is accepted")


@check
def openssl_server_is_accepted_with_the_expected_key(lab):
    founder, member, protocol = stopped_founder(lab)
    output = start(lab, key_of(lab, founder), "s_server", "-accept", f"127.0.0.1:{founder.port}",
                   "-Verify", "1", "-alpn", protocol)
    expect_proof(lab, output, member, True)


@check
def openssl_server_is_refused_with_another_key(lab):
    founder, _, protocol = stopped_founder(lab)
    output = start(lab, mldsa_key(lab, bytes(32)), "s_server", "-accept",
                   f"127.0.0.1:{founder.port}", "-Verify", "1", "-alpn", protocol)
    expect(until(lambda: b"unknown ca" in output()), lambda: ascii(output()[-1500:]))
    expect(not PROOF.search(output()), "the node has sent its proof")


if not shutil.which(OPENSSL) or b"ML-DSA-44" not in openssl("list", "-signature-algorithms"):
    print("needs OpenSSL 3.5 or later, for ML-DSA; set OPENSSL to its path")
    sys.exit(77)
main()

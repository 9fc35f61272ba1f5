# RUN
# CHECKS: 6
# SIMULATED
# NEEDS: enr:gateway openssl
"""The gateway's HTTPS listener, with OpenSSL as its client."""
import http.client
import json
import os
import socket
import ssl

from gateway.client import Answer, Gateway, chat, together
from lab import TIMEOUT_S, check, expect, main, run, until
from lab.models import Stub

SETTINGS = 'tls_certificate_file = "crt"\ntls_key_file = "key"'


def certificate(kind="ec -pkeyopt ec_paramgen_curve:P-256"):
    pem = run(*f"openssl req -x509 -newkey {kind} -nodes -keyout - -subj /CN=enr -addext subjectAltName=IP:127.0.0.1".split()).stdout
    at = pem.index("-----BEGIN CERTIFICATE")
    return {"key": pem[:at], "crt": pem[at:]}


def start(lab, stub=None, **options):
    files = certificate(**options)
    gateway = Gateway(lab, stub or Stub(), settings=SETTINGS, files=files)
    gateway.context = ssl.create_default_context(cadata=files["crt"])
    return gateway


def connect(gateway):
    return http.client.HTTPSConnection("127.0.0.1", gateway.api_port, timeout=TIMEOUT_S, context=gateway.context)


def send(client, body):
    client.request("POST", "/v1/chat/completions", json.dumps(body))
    return client.getresponse()


def ask(client, **more):
    response = send(client, chat(stream=True, **more))
    return Answer(response, response.read())


def descriptors(gateway):
    return len(os.listdir(f"/proc/{gateway.process.pid}/fd"))


@check
def both_versions_work_with_rsa_and_a_connection_is_reused(lab):
    gateway = start(lab, kind="rsa:2048")
    for version in (ssl.TLSVersion.TLSv1_3, ssl.TLSVersion.TLSv1_2):
        gateway.context.maximum_version = version
        client = connect(gateway)
        expect(ask(client).good and ask(client).good and client.sock.version() == version.name.replace("_", "."), version.name)


@check
def large_bodies_pass_in_both_directions(lab):
    text = os.urandom(2 << 20).hex()
    stub = Stub(lambda call: call.whole(200, {"choices": [{"message": {"content": text}, "finish_reason": "stop"}]}))
    client = connect(start(lab, stub))
    body = json.loads(send(client, chat(user=text)).read())
    expect(stub.bodies[-1]["user"] == text and body["choices"][0]["message"]["content"] == text, "a body has changed")


@check
def a_client_that_leaves_cancels_its_request(lab):
    def endless(call):
        call.stream(call.events()[:3], end=False)
        call.rfile.read(1)
        stub.disconnects += 1
    stub = Stub(endless)
    client = connect(start(lab, stub))
    response = send(client, chat(stream=True))
    response.readline()
    response.close()
    client.close()
    expect(until(lambda: stub.disconnects), "the provider goes on")


@check
def other_protocols_and_broken_handshakes_leave_nothing_behind(lab):
    gateway = start(lab)
    before = descriptors(gateway)

    def disturb(number):
        with socket.create_connection(("127.0.0.1", gateway.api_port), TIMEOUT_S) as client:
            client.sendall([b"GET / HTTP/1.1\r\nHost: localhost\r\n\r\n", b"\x16\x03\x01\x02\x00\x01", b"", os.urandom(999)][number % 4])
            return number % 4 == 0 and client.recv(100).startswith(b"HTTP")
    expect(not any(together(40, disturb)), "plain HTTP gets a response")
    expect(until(lambda: descriptors(gateway) <= before + 2), lambda: f"{before} descriptors became {descriptors(gateway)}")
    expect(ask(connect(gateway)).good, "the gateway no longer answers")


@check
def the_owner_is_recognized(lab):
    client = connect(start(lab))
    client.request("POST", "/api/pull", json.dumps({"model": "m"}))
    refusal = client.getresponse().read().decode()
    expect("no machine lets the network pull" in refusal, refusal)  # another user is refused before that


@check
def a_key_of_another_certificate_is_refused(lab):
    gateway = Gateway(lab, settings=SETTINGS, files={**certificate(), "key": certificate()["key"]}, wait=False)
    lab.cleanups.remove(gateway.close)
    expect(until(lambda: not gateway.runs()) and "the certificate or its key is invalid" in gateway.log(), gateway.log())


main()

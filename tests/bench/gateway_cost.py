"""See gateway_cost.sh."""
import asyncio
import json
import pathlib
import resource
import shutil
import statistics
import subprocess
import sys
import time
import types

from gateway.client import chat
from gateway.household import ask, await_providers, engine, machine
from lab import Lab, until
from lab.models import slow
from sizes import pick

EVENT = b'data: {"id":"c","object":"chat.completion.chunk","created":1,"model":"m",' \
        b'"choices":[{"index":0,"delta":{"content":" word"},"finish_reason":null}]}\n\n'
CHUNK = b"%x\r\n%s\r\n" % (len(EVENT), EVENT)
CHUNKS = pick(9000, 30)
WHOLE = json.dumps({"data": [{"id": "m"}], "choices": [], "usage": {"total_tokens": 9}}).encode()


async def read_body(reader):
    head = (await reader.readuntil(b"\r\n\r\n")).lower()
    size = int(head.split(b"content-length:")[1].split()[0]) if b"content-length:" in head else 0
    return await reader.readexactly(size)


def post(body):
    data = json.dumps(body).encode()
    return b"POST /v1/chat/completions HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s" % (len(data), data)


def cpu_us(proxy):
    return sum(int(path.read_text().split()[0])
               for path in pathlib.Path(f"/proc/{proxy.process.pid}/task").glob("*/schedstat")) / 1e3


async def latency_us(connection, data):
    begun = time.perf_counter()
    connection[1].write(data)
    assert await read_body(connection[0]) == WHOLE
    return (time.perf_counter() - begun) * 1e6


def start_nginx(lab, upstream):
    port, directory = lab.port(), pathlib.Path(lab.directory)
    paths = "".join(f"{n}_temp_path {directory}/{n};" for n in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    (directory / "conf").write_text(f"""daemon off; master_process off; pid {directory}/pid;
        events {{ worker_connections 9000; }}
        http {{ {paths} access_log off; client_max_body_size 32m; client_body_buffer_size 4m;
        keepalive_requests 100000; upstream u {{ server 127.0.0.1:{upstream}; keepalive 8; }}
        server {{ listen 127.0.0.1:{port}; location / {{ proxy_pass http://u; proxy_http_version 1.1;
        proxy_set_header Connection ""; proxy_buffering off; }} }} }}""")
    process = subprocess.Popen(["nginx", "-e", "/dev/null", "-c", directory / "conf"])
    lab.cleanups.append(process.kill)
    until((directory / "pid").exists)
    return types.SimpleNamespace(process=process, gateway=port)


class Bench:
    """One provider that responds at once, behind nginx, its own node, and a second node."""

    def __init__(self, lab):
        self.lab, self.port, self.writers = lab, lab.port(), []

    def start(self):
        self.nginx = start_nginx(self.lab, self.port)
        self.near = machine(self.lab, "near", settings='[[gateway.providers]]\nname = "p"\n'
                            f'url = "http://127.0.0.1:{self.port}/v1"\nmax_concurrency = 10000')
        self.far = machine(self.lab, "far")
        await_providers(self.far, 1)

    async def serve(self, reader, writer):
        try:
            while True:
                if b'"stream": true' in (await read_body(reader))[-40:]:
                    writer.write(b"HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n"
                                 b"Transfer-Encoding: chunked\r\n\r\n" + CHUNK)
                    self.writers.append(writer)
                else:
                    writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(WHOLE), WHOLE))
        except (asyncio.IncompleteReadError, OSError, asyncio.CancelledError):
            writer.close()

    async def request_cost(self, proxy, data, count):
        connection = await asyncio.open_connection("127.0.0.1", proxy.gateway)
        await latency_us(connection, data)
        before = cpu_us(proxy)
        latency = statistics.median([await latency_us(connection, data) for _ in range(count)])
        return latency, (cpu_us(proxy) - before) / count

    async def bodies(self):
        for size, count in (2000, pick(4000, 10)), (2_000_000, pick(100, 2)):
            data = post(chat("word " * (size // 5)))
            nginx, near, far = [await self.request_cost(one, data, count) for one in (self.nginx, self.near, self.far)]
            print(f"  body of {size:>9,} bytes: {near[1]:5.0f} µs CPU, {near[1] / nginx[1]:.1f} times nginx;"
                  f" a hop through the mesh adds {far[0] - near[0]:.0f} µs")

    async def chunk_cost(self, proxy, count):
        clients, self.writers = [], []
        for _ in range(count):
            clients.append(await asyncio.open_connection("127.0.0.1", proxy.gateway))
            clients[-1][1].write(post(chat("hi", stream=True)))
            await clients[-1][0].readuntil(b"}\n\n")
        before = cpu_us(proxy)
        for i in range(CHUNKS):
            self.writers[i % count].write(CHUNK)
            await clients[i % count][0].readuntil(b"}\n\n")
        cost = (cpu_us(proxy) - before) / CHUNKS
        for _, writer in clients:
            writer.close()
        await asyncio.sleep(1)
        return cost

    async def streams(self):
        for count in pick([3, 300, 3000], [3]):
            nginx, near = [await self.chunk_cost(one, count) for one in (self.nginx, self.near)]
            print(f"  a chunk with {count:>5,} open streams: {near:3.0f} µs CPU, {near / nginx:.1f} times nginx")

    async def memory(self):
        before = self.far.megabytes()
        await self.request_cost(self.far, post(chat("word " * 6_000_000)), 1)
        print(f"  a body of 30 MB raises the peak memory by {self.far.megabytes() - before} MB")

    def compare_machines(self):
        for name, seconds in ("slow", 1), ("fast", 0.05):
            machine(self.lab, name, engine(self.lab, slow(seconds), models=["both", name]), measures=True)
        await_providers(self.far, 3)
        time.sleep(3)  # the nodes measure their models

        def mean_s(model, count):
            begun = time.perf_counter()
            assert all(ask(self.far, model=model).status == 200 for _ in range(count))
            return (time.perf_counter() - begun) / count
        alone = mean_s("fast", 20)
        print("  with a second machine that is 20 times slower, 20 requests take "
              f"{mean_s('both', 20) / alone:.2f} times as long, and the next 100 {mean_s('both', 100) / alone:.2f} times")

    async def unequal(self):
        await asyncio.to_thread(self.compare_machines)


async def main():
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    bench = Bench(Lab())
    await asyncio.start_server(bench.serve, "127.0.0.1", bench.port, limit=1 << 22)
    try:
        await asyncio.to_thread(bench.start)
        for name in sys.argv[1:] or ["memory", "bodies", "streams", "unequal"]:
            await getattr(bench, name)()
    finally:
        bench.lab.close()
        shutil.rmtree(bench.lab.directory)

asyncio.run(main())

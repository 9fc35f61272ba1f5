#!/bin/sh
# Measures how long a decision of specs/gateway takes, and what a proxy adds to a request. The proxies
# are enr, nginx and LiteLLM. All use the same provider, which answers at once (nginx with a fixed
# text). Needs nginx and wrk.
# LiteLLM is left out unless BENCH_LITELLM names a folder into which pip has installed litellm[proxy].
#   BENCH_SECONDS=5
# usage: gateway.sh BUILDDIR SRCDIR
set -eu
. "$2/tests/bench/size.inc"
build=$(cd "$1" && pwd) src=$(cd "$2" && pwd)
seconds=${BENCH_SECONDS:-$(pick 5 1)}
port=$((26000 + $$ % 1000 * 6))
work=$(mktemp -d "${TMPDIR:-/tmp}/dolc-bench.XXXXXX")
pids=
trap 'for pid in $pids; do kill "$pid" 2>/dev/null || :; done; wait; rm -rf "$work"' EXIT

"$build/dolc" compile "$src/specs/gateway/balancer.dol" -I "$src/specs" --target c --single-file -o "$work/c"
gcc -std=gnu11 -O2 -ffp-contract=off -I"$work/c" -I"$src/runtime" "$src/tests/bench/decide.c" \
    "$work/c/gateway/balancer.c" "$src"/runtime/dol/*.c -lm -o "$work/decide"
echo "who answers a request, µs with 64 and with 1,024 machines:"
"$work/decide"

echo "a request through a proxy:"
for tool in nginx wrk; do
    command -v $tool >/dev/null || PATH=$PATH:/usr/sbin
    command -v $tool >/dev/null || { echo "  skipped, no $tool"; exit 0; }
done
"$build/enr" run --help >/dev/null 2>&1 || { echo "  skipped, the gateway is not built"; exit 0; }

answer='{"id":"c1","object":"chat.completion","created":1,"model":"m","choices":[{"index":0,"finish_reason":"stop","message":{"role":"assistant","content":"Yes."}}],"usage":{"prompt_tokens":3,"completion_tokens":1,"total_tokens":4}}'
cat >"$work/nginx.conf" <<END
daemon off;
worker_processes 1;
pid $work/nginx.pid;
error_log $work/error.log;
events { worker_connections 1024; }
http {
    access_log off;
    keepalive_requests 100000000;
    client_body_temp_path $work/body;
    proxy_temp_path $work/proxy;
    fastcgi_temp_path $work/fastcgi;
    uwsgi_temp_path $work/uwsgi;
    scgi_temp_path $work/scgi;
    default_type application/json;
    server {
        listen 127.0.0.1:$port;
        location /v1/models { return 200 '{"object":"list","data":[{"id":"m"}]}'; }
        location / { return 200 '$answer'; }
    }
    upstream provider { server 127.0.0.1:$port; keepalive 64; keepalive_requests 100000000; }
    server {
        listen 127.0.0.1:$((port + 1));
        location / {
            proxy_pass http://provider;
            proxy_http_version 1.1;
            proxy_set_header Connection "";
        }
    }
}
END
nginx -c "$work/nginx.conf" 2>"$work/nginx.log" &
pids="$pids $!"

"$build/enr" init --data-dir "$work/node" --address "127.0.0.1:$((port + 4))" \
    --http "127.0.0.1:$((port + 5))" >/dev/null
cat >>"$work/node/enr.toml" <<END
[gateway]
address = "127.0.0.1:$((port + 2))"
[[gateway.providers]]
name = "provider"
url = "http://127.0.0.1:$port/v1"
max_concurrency = 64
END
"$build/enr" node --config "$work/node/enr.toml" 2>"$work/enr.log" &
pids="$pids $!"

cat >"$work/ask.lua" <<'END'
wrk.method = "POST"
wrk.headers["Content-Type"] = "application/json"
wrk.body = '{"model":"m","messages":[{"role":"user","content":"Is it broken?"}]}'
function done(summary, latency)
    io.write(string.format("RESULT %d %d %d %d\n", latency:percentile(50), latency:percentile(99),
        summary.requests / summary.duration * 1000000, summary.errors.status + summary.errors.timeout))
end
END
ask() { # port, connections: median, 99th percentile (µs), requests a second, errors
    wrk --timeout 30s -t 1 -c "$2" -d "$seconds" -s "$work/ask.lua" "http://127.0.0.1:$1/v1/chat/completions" |
        sed -n 's/^RESULT //p'
}

if [ -n "${BENCH_LITELLM:-}" ]; then
    cat >"$work/litellm.yaml" <<END
model_list:
  - model_name: m
    litellm_params: {model: openai/m, api_base: "http://127.0.0.1:$port/v1", api_key: none}
END
    LITELLM_DANGEROUSLY_PERMIT_WEAK_OR_UNSET_MASTER_KEY=true PYTHONPATH=$BENCH_LITELLM python3 -m litellm.proxy.proxy_cli --config "$work/litellm.yaml" \
        --host 127.0.0.1 --port $((port + 3)) >"$work/litellm.log" 2>&1 &
    pids="$pids $!"
    for _ in $(seq 100); do
        grep -qi 'running on' "$work/litellm.log" && break
        sleep 0.5
    done
fi
for _ in $(seq 300); do
    "$build/enr" models --config "$work/node/enr.toml" 2>&1 | grep -q '^m  *[^u ]' && break
    sleep 0.2
done
printf '  %-16s%12s%12s%14s\n' "" "median, µs" "99 %, µs" "requests/s"
row() { # name, port
    set -- "$1" $(ask "$2" 1) $(ask "$2" 32)
    [ "$5" = 0 ] && [ "$9" = 0 ] || { echo "  $1 gives errors"; exit 1; }
    printf '  %-16s%12d%12d%14d\n' "$1" "$2" "$3" "$8"
}
row "no proxy" "$port"
row nginx $((port + 1))
row enr $((port + 2))
[ -z "${BENCH_LITELLM:-}" ] || row LiteLLM $((port + 3))

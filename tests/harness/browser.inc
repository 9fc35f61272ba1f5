# For scripts that look at pages in Chromium without a window.

serve_folder() { # folder; sets $address, serves until the script ends
    python3 - "$1" "$scratch/port" <<'SERVER' &
import functools, http.server, sys
class Quiet(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *args):
        pass
handler = functools.partial(Quiet, directory=sys.argv[1])
server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler)
with open(sys.argv[2], "w") as f:
    f.write(str(server.server_address[1]))
server.serve_forever()
SERVER
    server=$!
    trap 'kill $server' EXIT
    tries=0
    while [ ! -s "$scratch/port" ] && [ $tries -lt 100 ]; do sleep 0.1; tries=$((tries + 1)); done
    address=http://127.0.0.1:$(cat "$scratch/port")
}

browse() { # profile, address, option...; what the scripts left in <pre>SEEN …</pre>, a line each
    profile=$1 page_address=$2
    shift 2
    timeout 120 chromium --headless --no-sandbox --disable-gpu --disable-dev-shm-usage \
        --user-data-dir="$scratch/profile-$profile" --virtual-time-budget=30000 "$@" \
        --dump-dom "$page_address" 2>"$scratch/log" | grep -o '<pre>SEEN [^<]*' | sed 's/<pre>SEEN //'
}

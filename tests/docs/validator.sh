# RUN
# CHECKS: 3
# BUILD: optimized
# NEEDS: python3
# The servers of docs/examples/validator answer requests as they say, in C and in Python.
set -u
example=$srcdir/docs/examples/validator
export DOLC_STDLIB=$srcdir/stdlib
cat >"$scratch/ask.py" <<'END'
import json, subprocess, sys, urllib.error, urllib.request

name, command = sys.argv[1], sys.argv[2:]
server = subprocess.Popen(command, stdout=subprocess.PIPE, text=True)
address = server.stdout.readline().strip()

def ask(body):
    try:
        with urllib.request.urlopen(address, body.encode(), timeout=180) as r:
            return r.status, r.read()
    except urllib.error.HTTPError as e:
        return e.code, e.read()

good = '{"id": 1, "customer": "Ada", "quantity": 11}'
said = []
try:
    for _ in range(2):
        said.append(ask(good) == (204, b""))
        status, errors = ask(good.replace("11", '11, "express": true'))
        said.append(status == 422 and "express_is_small" in json.loads(errors)["diagnostics"][0]["message"])
        status, errors = ask('{"id": 1,')
        said.append(status == 422 and json.loads(errors)["diagnostics"][0]["code"] == "E0901")
finally:
    server.terminate()
    server.wait()
print("ok" if all(said) else "not ok", name, "" if all(said) else said)
END
libs=$(sed -n 's/^Libs.private: //p' "$builddir/libdolc.pc")
if [ -f "$builddir/.libs/libdolc.a" ]; then
    # shellcheck disable=SC2086
    ${CC:-cc} -std=c11 -Wall -Wextra -Werror -I"$srcdir/include" -o "$scratch/server" "$example/server.c" \
        "$builddir/.libs/libdolc.a" $libs || exit 1
    python3 "$scratch/ask.py" "the server in C" "$scratch/server" 0 "$example/orders.dol" orders.Order
    "$scratch/server" 0 "$example/orders.dol" orders.Ordre 2>&1 | grep -q 'no rules for orders.Ordre' &&
        echo "ok a type that does not exist" || echo "not ok a type that does not exist"
else
    skipping "no libdolc.a"
fi
# A build without shared libraries has nothing that Python could load.
if [ -f "$builddir/.libs/libdolc.so" ]; then
    DOLC_LIBRARY=$builddir/.libs/libdolc.so python3 "$scratch/ask.py" "the server in Python" \
        python3 "$example/server.py" 0 "$example/orders.dol" orders.Order
else
    skipping "no libdolc.so"
fi

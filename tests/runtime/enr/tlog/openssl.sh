# RUN
# CHECKS: 3
# NEEDS: python3
# OPTIONAL
# OpenSSL 3.5 or later ($OPENSSL, or openssl) verifies a daily root, and the ML-DSA signature of a
# checkpoint.
. runtime/enr/tlog/example.inc
openssl=${OPENSSL:-openssl}
"$openssl" list -signature-algorithms 2>/dev/null | grep -q SLH-DSA ||
    { echo "$openssl has no SLH-DSA; set OPENSSL to the path of OpenSSL 3.5 or later"; exit 77; }
"$write_example" "$scratch" 1001 || exit 1

verify() { # KEY MESSAGE SIGNATURE
    "$openssl" pkeyutl -verify -rawin -pubin -inkey "$1" -in "$2" -sigfile "$3"
}

cd "$scratch/logs/roots/1970-01-01" || exit 1
expect "OpenSSL verifies a daily root" "Verified Successfully" verify key.pem root root.sig
sed -i s/1970/1971/ root
expect "OpenSSL refuses an edited root" "Verification Failure" verify key.pem root root.sig

# Builds the signed structure of tlog-cosignature from the checkpoint.
cd "$scratch"/logs/*.shared || exit 1
python3 - <<'END'
from base64 import b64decode
origin, size, root, _, _, line = open("checkpoint", "rb").read().splitlines()
blob = b64decode(line.split()[-1])
name = bytes([len(origin)]) + origin
open("message", "wb").write(b"subtree/v1\n\0" + name + blob[4:12] + name + bytes(8) +
                            int(size).to_bytes(8, "big") + b64decode(root))
open("signature", "wb").write(blob[12:])
key = b64decode(open("vkeys").read().split()[1].split("+", 2)[2])[1:]
open("key.der", "wb").write(bytes.fromhex("30820532300b06096086480165030403110382052100") + key)
END
expect "OpenSSL verifies a checkpoint" "Verified Successfully" verify key.der message signature

# RUN
# WAITS
# LONG
# NEEDS: enr:node python3
# Checks the TLS handshake against OpenSSL 3.5 or later, which is $OPENSSL or the one on the PATH.
. runtime/enr/security/lab.inc

export OPENSSL="${OPENSSL:-openssl}"
"$OPENSSL" list -signature-algorithms 2>/dev/null | grep -q ML-DSA-44 ||
    { echo "needs OpenSSL 3.5 or later, for ML-DSA; set OPENSSL to its path"; exit 77; }
run_checks openssl_handshake

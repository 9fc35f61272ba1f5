# Builds checker.go. The test is skipped if Porcupine is not in Go's module cache and cannot be
# downloaded.
set -u
export GO111MODULE=on GOFLAGS=-buildvcs=false GOCACHE="$builddir/go-cache"
cp runtime/enr/history/go.mod runtime/enr/history/go.sum runtime/enr/history/*.go "$scratch"
if ! (cd "$scratch" && timeout 60 go mod download) >"$scratch/download" 2>&1; then
    grep 'checksum mismatch' "$scratch/download" && exit 1
    echo "cannot download Porcupine: $(head -n 1 "$scratch/download")"
    exit 77
fi
(cd "$scratch" && go build -o checker .) || exit 1

verdict() { # NAME STATUS
    [ "$2" = 0 ] && { echo "ok $1"; return; }
    echo "not ok $1"
    sed 's/^/# /' "$scratch/verdicts"
}

# Also requires enough operations in both regions, so that an empty history cannot pass.
is_linearizable() { # HISTORY
    "$scratch/checker" "$1" >"$scratch/verdicts" 2>&1 &&
        awk '{ gsub(/[(,]/, "") } $4 >= 20 && $6 >= 2 && $9 >= 20 && $11 >= 1 { good++ }
            END { exit good != 2 }' "$scratch/verdicts"
}

# A timeout has the status 2, so it does not count as a rejection.
is_illegal() { # REGIONS HISTORY [OPTION]...
    regions=$1 history=$2
    shift 2
    "$scratch/checker" "$@" "$history" >"$scratch/verdicts" 2>&1
    [ $? = 1 ] && [ "$(grep -c ': illegal' "$scratch/verdicts")" = "$regions" ]
}

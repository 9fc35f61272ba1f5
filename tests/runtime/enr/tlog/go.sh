# RUN
# CHECKS: 3
# LONG
# NEEDS: go
# Go's sumdb/tlog and sumdb/note verify a log of three tile levels, and find an edited entry.
. runtime/enr/tlog/example.inc
export GO111MODULE=off GOFLAGS= GOPATH="${GOPATH:+$GOPATH:}/usr/share/gocode"
export GOCACHE="$builddir/go-cache"
go list golang.org/x/mod/sumdb/tlog >/dev/null 2>&1 ||
    { echo "golang.org/x/mod is not in GOPATH (Debian: golang-golang-x-mod-dev)"; exit 77; }
go build -o "$scratch/verify" runtime/enr/tlog/verify.go && "$write_example" "$scratch" 66000 || exit 1

log=$(echo "$scratch"/logs/*.shared)
expect "Go verifies the log" "^66000 entries extend 1000$" "$scratch/verify" "$log" "$scratch/old"
LC_ALL=C sed -i 's/entry 31337/entry 31338/' "$log/tile/entries/122"
expect "Go finds an edited entry" "^entry 31337 is wrong$" "$scratch/verify" "$log" "$scratch/old"
sed -i '2s/66000/65999/' "$log/checkpoint"
expect "Go refuses an edited checkpoint" "invalid signature" "$scratch/verify" "$log" "$scratch/old"

# RUN
# CHECKS: 33
# LONG
# NEEDS: enr:consensus
# Tests the command line of enr, and that a simulation is identical across processes.
set -u
verdict() { # name, exit status
    if [ "$2" = 0 ]; then echo "ok $1"; else echo "not ok $1"; fi
}

run() {
    "$1" dev sim --seconds 60 --kill nexus@20 --partition 50%@30+10 --seed 7 2>"$scratch/faults"
}
run enr >"$scratch/first"
verdict "a simulation conserves credits" $?
tail -n 1 "$scratch/first" | grep -q '^state     [0-9a-f]\{16\}$'
verdict "the run ends with its state" $?
grep -q 'follow' "$scratch/first"
verdict "a nexus is replaced" $?
run enr | cmp -s - "$scratch/first"
verdict "a fresh process produces the same run" $?
enr dev sim --nodes 4 --service 3 --seconds 30 --kill n00@10 | grep -q '^service   3 of 3 replicas running, 4 started$'
verdict "the scheduler replaces the replica on a killed node" $?
enr dev sim --seconds 20 --kill n03@0+4 --corrupt-log nexus@8+2 --partition-in n05@12+3 \
    >"$scratch/more" &&
    [ "$(grep -cE 'is killed|restarts|logs corrupted|n05 is unable to receive' \
        "$scratch/more")" = 6 ]
verdict "faults at second 0, restarts, damaged logs and one-way partitions" $?
enr dev sim --nodes 5 --seconds 200 --speed-spread 20 --suspend nexus@10+40 --change-address nexus@60 \
    --boot-1970 1@80+10 --boot-ahead 100%@100+10 --power-cut 100%@130+10 >"$scratch/more" &&
    [ "$(grep -cE 'is suspended|new address|in 1970|a year ahead|without power' "$scratch/more")" = 5 ]
verdict "suspend, a new address, wrong clocks and a power cut" $?

# Expects an error message and exit status 2 for a wrong command line.
refused() { # expected message, arguments...
    pattern=$1
    label=$(basename "$(eval "printf '%s' \"\${$#}\"")")
    shift
    enr "$@" >"$scratch/out" 2>"$scratch/err"
    code=$?
    [ "$code" = 2 ] && [ ! -s "$scratch/out" ] && grep -q "$pattern" "$scratch/err"
    verdict "refused: $pattern ($label)" $?
}
refused 'usage: enr'
refused "unknown command 'simulate'" simulate
refused "use 'enr market cancel'" recall
refused "use '--partition'" dev sim --part 50%@5+1
refused 'must be an integer' dev sim --nodes many
refused 'too few for 9 regions' dev sim --nodes 10 --regions 9
refused "invalid fault '--kill nexus'" dev sim --kill nexus
refused 'such as n07@60+10' dev sim --pause n07@60
refused "'n99' matches no nodes; expected a name from n00 to n23" dev sim --kill n99@5
refused "'3x' matches no nodes" dev sim --pause 3x@5+1
refused "'101%' matches no nodes" dev sim --partition 101%@5+1
refused "'1%' matches no nodes" dev sim --kill 1%@5
refused "'25' matches no nodes" dev sim --kill 25@5
refused "matches no scenario" dev chaos nothing
refused "more than one scenario" dev chaos failure
refused 'seeds must be an integer from 1 to 1000000' dev chaos --seeds 0

# User-defined scenarios.
export ENR_SPECS="$srcdir/specs" ENR_INCLUDE="$srcdir/runtime"
enr dev chaos --seeds 2 "$srcdir/docs/examples/chaos/deaths.dol" >"$scratch/own" 2>&1 &&
    grep -q '^Two Deaths: 2 of 2 runs passed$' "$scratch/own"
verdict "scenarios of a file" $?
enr dev chaos --seeds 2 "$srcdir/docs/examples/chaos/returns.dol" >"$scratch/own" 2>&1 &&
    grep -q '^Returns: 2 of 2 runs passed$' "$scratch/own"
verdict "a scenario with a damaged log and one-way partitions" $?
sed 's/"out"/"sideways"/' "$srcdir/docs/examples/chaos/returns.dol" >"$scratch/returns.dol"
refused 'parameters_are_valid' dev chaos "$scratch/returns.dol"
refused 'cannot read' dev chaos "$scratch/nothing.dol"
echo 'module empty' >"$scratch/empty.dol"
refused 'does not contain .const SCENARIOS' dev chaos "$scratch/empty.dol"

# The manual must describe every option.
plain=$(sed 's/\\-/-/g' "$srcdir/docs/man/enr.1")
for command in sim chaos criteria; do
    missing=
    for option in $(enr dev "$command" --help | grep -oE -- '^  +(-., )?--[a-z0-9-]+' |
        grep -oE -- '--.*'); do
        printf '%s\n' "$plain" | grep -qE -- "^\.B.*$option( |\"|$)" || missing="$missing $option"
    done
    [ -z "$missing" ] || echo "missing:$missing"
    [ -z "$missing" ]
    verdict "the manual has the options of $command" $?
done

enr dev chaos --list | grep -q '^1  Nexus Node Failure (600 s)$'
verdict "the scenarios are listed" $?
enr dev sim --seconds 1 >/dev/full 2>"$scratch/err"
verdict "a full disk is reported" $(($? != 2))

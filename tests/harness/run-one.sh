#!/bin/sh
# Runs tests for run.sh. Its argument has a part "unit PROGRAM" or "file PATH" for each test, with a
# tab between them. The path is relative to tests/.
#
# A test file contains its command and the expected result:
#
#   // RUN: dolc check %s        a shell command; if there are several, they are run in order
#   // EXIT: 1                   the exit code of the last command; the default is 0
#   // NEEDS: node               the test is skipped if this program is missing
#   // WAITS                     the test mostly waits, so it runs beside the others
#   // LONG                      the test is run only with --long (.ci/run) or --slow
#   // SLOW                      the test is run only with --slow (make check-all)
#   // FIRST                     the test takes minutes, so it starts before the others
#   // SOURCE-ONLY               the test runs no code of the build, so sanitized builds omit it
#
# A unit test may have the line /* WAITS */ or /* LONG */ in its source file.
#
# A .sh file has # instead of //. If it contains just "# RUN", the file itself is the command.
# %s stands for the test, %b for its name without suffix, and %t for a path where this test alone can
# write files. The working directory is tests/compiler/ for the compiler's tests and tests/ for all
# others. The commands' stdout and stderr must equal the goldens NAME.out and NAME.err beside the
# test, and must be empty if there is no golden. --bless writes the goldens: read them before you
# commit.
#
# A script passes with exit code 0 and is skipped with 77. Its output is shown if it fails. Each
# line "ok NAME" or "not ok NAME" in the output counts as a separate test. Scripts and unit tests
# may listen on the 100 ports that start at $DOLC_TEST_PORT. They fail after a timeout of 10
# minutes, or 40 if they are marked FIRST, or 120 if they are marked SLOW.
set -u
results=$DOLC_TEST_WORK/result.$$

report() {
    printf '%s\n' "$*" >>"$results"
}

count_tap() { # name, output file, exit code
    grep '^ok ' "$2" >>"$results"
    if [ "$3" -eq 124 ]; then
        report "not $1 (timeout)"
        cat "$2"
    elif grep -q '^not ok ' "$2"; then
        sed -n "s|^not ok |not $1: |p" "$2" >>"$results"
        cat "$2"
    elif [ "$3" -eq 77 ]; then
        report "skip $1: $(tail -n 1 "$2")"
    elif [ "$3" -ne 0 ]; then
        report "not $1 (exit $3)"
        cat "$2"
    elif ! grep -q '^ok ' "$2"; then
        report "ok $1"
    fi
}

# Sets DOLC_TEST_PORT to the first of 100 ports that no other test of this run has. They lie below
# those that the system gives to clients, because a client can otherwise connect to itself.
# They lie above 11434, where the nodes of all tests look for Ollama.
claim_ports() {
    block=$(($$ % 200))
    until mkdir "$DOLC_TEST_WORK/ports.$block" 2>/dev/null; do block=$(((block + 1) % 200)); done
    export DOLC_TEST_PORT=$((12000 + block * 100))
}

release_ports() {
    rmdir "$DOLC_TEST_WORK/ports.$block"
}

# Runs a command and stops its process group after the timeout, so that a test that hangs does not
# block the run. That group gets no signals from the terminal, so they are forwarded.
with_timeout() { # minutes, command...
    minutes=$1
    shift
    timeout --kill-after=10 "${minutes}m" "$@" &
    trap 'kill $!; exit 130' INT TERM
    wait $!
    code=$?
    trap - INT TERM
    return $code
}

run_unit() {
    [ "$DOLC_TEST_LONG" = yes ] || ! grep -qsxF '/* LONG */' "$srcdir/$1.c" || return 0
    out=$DOLC_TEST_WORK/unit.$$
    claim_ports
    (cd "$builddir" && with_timeout 10 env LD_PRELOAD="${DOLC_TEST_PRELOAD:-}" \
        CMOCKA_MESSAGE_OUTPUT=TAP "./$1" >"$out" 2>&1)
    count_tap "$1" "$out" $?
    release_ports
}

read_header() { # sets commands, expected_exit, is_script, skip, minutes
    commands= expected_exit=0 is_script=no skip= minutes=10
    while IFS= read -r line; do
        case $line in
        '// RUN: '* | '# RUN: '*) commands="$commands${line#*RUN: }
" ;;
        '# RUN') is_script=yes ;;
        '// EXIT: '* | '# EXIT: '*) expected_exit=${line#*EXIT: } ;;
        '// FIRST'* | '# FIRST'*) [ "$minutes" -gt 40 ] || minutes=40 ;;
        '// SLOW'* | '# SLOW'*) minutes=120; [ "$DOLC_TEST_SLOW" = yes ] || skip=omit ;;
        '// LONG'* | '# LONG'*) [ "$DOLC_TEST_LONG" = yes ] || skip=omit ;;
        '// SOURCE-ONLY' | '# SOURCE-ONLY') [ -z "${DOLC_TEST_SANITIZED:-}" ] || skip=omit ;;
        '// NEEDS: '* | '# NEEDS: '*)
            for tool in ${line#*NEEDS: }; do
                command -v "$tool" >/dev/null 2>&1 || skip="no $tool"
            done ;;
        '//'* | '#'* | '') ;;
        *) break ;;
        esac
    done <"$1"
}

expand() { # command, test
    base=${2%.*}
    printf '%s' "$1" | sed "s|%s|$2|g; s|%b|$base|g; s|%t|$scratch|g"
}

compare() { # golden, actual
    if [ "$DOLC_TEST_BLESS" = yes ]; then
        if [ -s "$2" ]; then cp "$2" "$1"; else rm -f "$1"; fi
    elif [ -f "$1" ]; then
        cmp -s "$1" "$2" || { diff -u "$1" "$2" | head -n 60; return 1; }
    elif [ -s "$2" ]; then
        echo "$1 does not exist, but there is output:"
        head -n 30 "$2"
        return 1
    fi
}

run_golden() { # name, path
    eval "$(expand "$commands" "$2")" >"$scratch.out" 2>"$scratch.err" </dev/null
    code=$?
    sed "s|$scratch|%t|g" "$scratch.out" >"$scratch.o"
    sed "s|$scratch|%t|g" "$scratch.err" >"$scratch.e"
    {
        good=yes
        [ "$code" -eq "$expected_exit" ] || { echo "exit $code, not $expected_exit"; good=no; }
        compare "${2%.*}.out" "$scratch.o" || good=no
        compare "${2%.*}.err" "$scratch.e" || good=no
    } >"$scratch.why" 2>&1
    if [ "$good" = yes ]; then
        report "ok $1"
    else
        report "not $1"
        echo "--- $1"
        cat "$scratch.why"
    fi
}

run_file() { # path relative to tests/
    path=${1#compiler/}
    cd "$srcdir/tests/${1%"$path"}" || exit 2
    read_header "$path"
    mkdir -p "$DOLC_TEST_WORK/$(dirname "$1")"
    scratch=$DOLC_TEST_WORK/$1.tmp
    if [ -n "$skip" ]; then
        [ "$skip" = omit ] || report "skip $1: $skip"
    elif [ "$is_script" = yes ]; then
        mkdir -p "$scratch"
        claim_ports
        with_timeout "$minutes" env scratch="$scratch" sh "$path" >"$scratch.out" 2>&1 </dev/null
        count_tap "$1" "$scratch.out" $?
        release_ports
    elif [ -n "$commands" ]; then
        run_golden "$1" "$path"
    fi
}

set -f
IFS=$(printf '\t')
# shellcheck disable=SC2086
set -- $1
unset IFS
set +f
for job in "$@"; do
    # `times` reports the children of the shell that runs it, so it cannot run in $(...).
    started=$(date +%s.%N)
    times >"$DOLC_TEST_WORK/cpu.$$"
    case $job in
    'unit '*) run_unit "${job#unit }" ;;
    'file '*) run_file "${job#file }" ;;
    esac
    times >>"$DOLC_TEST_WORK/cpu.$$"
    # shellcheck disable=SC2046
    echo "${job#* }" "$started" $(date +%s.%N; cat "$DOLC_TEST_WORK/cpu.$$") >>"$DOLC_TEST_WORK/times.$$"
done

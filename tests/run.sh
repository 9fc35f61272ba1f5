#!/bin/sh
# Runs tests in parallel; the last line of the output is "N passed, N failed, N skipped".
#
#   tests/run.sh [--bless] [--long | --slow] [--jobs N] [--slowest N] [TEST]...
#
# Run it in the build directory. A TEST is a .dol or .sh file, a directory that is searched for such
# files, or a unit test program. Files and directories are relative to tests/, and programs are
# relative to the build directory. The default is all files. harness/run-one.sh describes the format
# of a test file.
#
#   --bless      rewrite the goldens instead of comparing them
#   --long       also run the tests marked LONG; naming a file implies this option
#   --slow       also run the tests marked LONG or SLOW
#   --jobs N     run N tests at a time, not counting those marked WAITS; the default is one per core
#   --slowest N  list the N tests that took longest; test-times.tsv always has the times of all tests
set -u

tests_dir=$(cd "$(dirname "$0")" && pwd)
build_dir=$(pwd)
work=$(mktemp -d "${TMPDIR:-/tmp}/dolc-tests-XXXXXX") || exit 2
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT TERM

die() {
    echo "tests/run.sh: $*" >&2
    exit 2
}

add_directory() {
    (cd "$tests_dir" && find "$1" -name '*.dol' -o -name '*.sh' | sed 's|^\./||' | LC_ALL=C sort |
        xargs grep -lE '^(//|#) RUN' /dev/null) >"$work/found"
    [ -s "$work/found" ] || die "no tests in $tests_dir/$1"
    cat "$work/found" >>"$work/list"
}

add_test() {
    case $1 in
    *.dol | *.sh)
        [ -f "$tests_dir/${1#"$tests_dir/"}" ] || die "no test $1 in $tests_dir"
        printf '%s\n' "${1#"$tests_dir/"}" >>"$work/list"
        long=yes ;;
    *)
        if [ -d "$tests_dir/$1" ]; then
            add_directory "$1"
        elif [ -f "$1" ] && [ -x "$1" ]; then
            printf '%s\n' "$1" >>"$work/programs"
        else
            die "$1 is neither a directory in $tests_dir nor a program in $build_dir"
        fi ;;
    esac
}

bless=no
long=no
slow=no
slowest=0
jobs=$(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN)
: >"$work/list"
: >"$work/programs"
while [ $# -gt 0 ]; do
    case $1 in
    --bless) bless=yes ;;
    --long) long=yes ;;
    --slow) long=yes slow=yes ;;
    --jobs) jobs=$2; shift ;;
    --slowest) slowest=$2; shift ;;
    *) add_test "$1" ;;
    esac
    shift
done
[ -s "$work/list" ] || [ -s "$work/programs" ] || add_directory .

export DOLC_TEST_BLESS=$bless DOLC_TEST_LONG=$long DOLC_TEST_SLOW=$slow DOLC_TEST_WORK=$work
export srcdir="${tests_dir%/*}" builddir="$build_dir"
export PATH="$build_dir:$PATH" LC_ALL=C.UTF-8 NO_COLOR=1 XDG_CACHE_HOME="$work/cache"
export DOLC_LIBDOL="-I$srcdir/runtime $build_dir/.libs/libdol.a -lm"
unset DOLC_STDLIB 2>/dev/null || :

# A build with sanitizers needs unlimited address space, and programs that are linked with its
# libraries must have the same sanitizers. Clang's runtime must find libstdc++ at the start.
# Otherwise it misses the exceptions of optional libraries that are loaded later.
if grep -q '^DOLC_CFLAGS = .*fsanitize=address' "$build_dir/Makefile" 2>/dev/null; then
    export DOLC_TEST_SANITIZED=yes
    export CC="$(sed -n 's/^CC = //p' "$build_dir/Makefile") $(sed -n 's/^DOLC_LDFLAGS = //p' \
        "$build_dir/Makefile")"
    cxx=$(gcc -print-file-name=libstdc++.so.6 2>/dev/null)
    case $CC in
    clang*)
        export DOLC_TEST_PRELOAD="$cxx"
        mkdir "$work/bin"
        printf '#!/bin/sh\nLD_PRELOAD=%s exec %s/dolc "$@"\n' "$cxx" "$build_dir" >"$work/bin/dolc"
        chmod +x "$work/bin/dolc"
        PATH="$work/bin:$PATH" ;;
    esac
fi

# The same for a build that records coverage.
if grep -q '^DOLC_CFLAGS = .*--coverage' "$build_dir/Makefile" 2>/dev/null; then
    export CC="$(sed -n 's/^CC = //p' "$build_dir/Makefile") --coverage"
fi

# The tests that take longest start first, so that no core is idle at the end: those marked FIRST,
# then programs, then scripts.
(cd "$tests_dir" && xargs grep -lE '^(//|#) FIRST' /dev/null <"$work/list" 2>/dev/null) \
    >"$work/first"
grep -vxF -f "$work/first" "$work/list" >"$work/rest"
{
    sed 's/^/file /' "$work/first"
    sed 's/^/unit /' "$work/programs"
    grep '\.sh$' "$work/rest" | sed 's/^/file /'
    grep -v '\.sh$' "$work/rest" | sed 's/^/file /'
} >"$work/jobs"
# The marker of a unit test PROGRAM is in PROGRAM.c.
{
    (cd "$srcdir" && sed 's/$/.c/' "$work/programs" | xargs grep -lsxF '/* WAITS */' /dev/null) |
        sed 's/^/unit /; s/\.c$//'
    (cd "$tests_dir" && xargs grep -lE '^(//|#) WAITS' /dev/null <"$work/list" 2>/dev/null) |
        sed 's/^/file /'
} >"$work/waiting"

# run_jobs NUMBER FILE: runs the tests of a file. A worker gets one script or program at a time, or
# four other tests, which are separated by tabs.
run_jobs() {
    awk '/^unit |\.sh$/ { print; next } { printf "%s%s", $0, ++n % 4 ? "\t" : "\n" }' "$2" |
        tr '\n' '\0' | xargs -0 -r -n 1 -P "$1" sh "$tests_dir/harness/run-one.sh"
}
# Each waiting test uses about a fifth of a core. Four at a time finish before the other tests.
run_jobs 4 "$work/waiting" &
grep -vxF -f "$work/waiting" "$work/jobs" >"$work/others"
run_jobs "$jobs" "$work/others"
wait

# Each line of a times file has the name of a test, its start and end, and the output of `times`
# before and after it, in which the last two fields are the CPU time of child processes.
cat "$work"/times.* 2>/dev/null | awk '
    function seconds(text,    part) { split(text, part, /[ms]/); return part[1] * 60 + part[2] }
    { cpu = seconds($10) + seconds($11) - seconds($6) - seconds($7)
      printf "%.2f\t%.2f\t%s\n", $3 - $2, cpu, $1 }' | LC_ALL=C sort -rn >"$build_dir/test-times.tsv"
if [ "$slowest" -gt 0 ]; then
    printf 'wall s\tCPU s\ttest\n'
    head -n "$slowest" "$build_dir/test-times.tsv"
fi

# Each line of a result file begins with "ok", "not" or "skip".
cat "$work"/result.* >"$work/results" 2>/dev/null
passed=$(grep -c '^ok' "$work/results")
failed=$(grep -c '^not' "$work/results")
skipped=$(grep -c '^skip' "$work/results")
sed -n 's/^not /FAILED /p; s/^skip /skipped /p' "$work/results" | LC_ALL=C sort
echo "$passed passed, $failed failed, $skipped skipped"
[ "$failed" -eq 0 ] && [ "$passed" -gt 0 ]

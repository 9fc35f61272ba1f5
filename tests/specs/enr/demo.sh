#!/bin/sh
# RUN
# CHECKS: 6
# LONG
# The demonstration must print the text in demo.txt. If a constant of a specification changes,
# exactly the lines that depend on it must change, and their new values must follow from the
# formula.
set -u
. "$srcdir/tests/harness/enr.inc"
work=$DOLC_TEST_WORK/demo.$$
mkdir -p "$work"
demo() {
    dolc run -I "$1" "$1/demo.dol" --call demo.report --raw
}

demo "$srcdir/specs" >"$work/lines" || exit 1
if [ "${DOLC_TEST_BLESS:-no}" = yes ]; then
    cp "$work/lines" "$srcdir/tests/specs/enr/demo.txt"
fi
diff -u "$srcdir/tests/specs/enr/demo.txt" "$work/lines" || exit 1

# Arguments: file, sed expression, and the lines that must change (diff -U0 without its headers).
changes() {
    rm -rf "$work/specs"
    copy_enr_corpus "$work/specs"
    sed -i.orig "$2" "$work/specs/enr/$1"
    rm "$work/specs/enr/$1.orig"
    if cmp -s "$work/specs/enr/$1" "$srcdir/specs/enr/$1"; then
        echo "not ok demo: $2 changes nothing in $1"
        return
    fi
    demo "$work/specs" >"$work/changed" || return
    diff -U0 "$work/lines" "$work/changed" | sed '1,2d; /^@@/d' >"$work/got"
    printf '%s\n' "$3" >"$work/want"
    if diff -u "$work/want" "$work/got"; then
        echo "ok demo: $2"
    else
        echo "not ok demo: $2 changes other lines"
    fi
}

. "$srcdir/tests/specs/enr/demo-changes.sh"

# The program that dolc makes from the specifications must print the same.
if make -C "$builddir" enr-demo >"$work/make.log" 2>&1 && "$builddir/enr-demo" >"$work/compiled" &&
    diff -u "$srcdir/tests/specs/enr/demo.txt" "$work/compiled"; then
    echo "ok demo: enr-demo in C"
else
    tail -n 20 "$work/make.log"
    echo "not ok demo: enr-demo in C"
fi

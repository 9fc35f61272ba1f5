# This file is sourced by tests that compare computed values with a table. The columns of the table
# are separated by tabs: id, basis, absolute tolerance, expected JSON, the wrong value in the
# listing of the architecture document ("-" if there is none), and expression.

# values TABLE PREFIX FILE...: computes every expression over these files with the evaluator, and
# compares the results with the table. targets.sh compares compiled code with the evaluator.
values() {
    table=$1 prefix=$2
    shift 2
    files=$*
    tab=$(printf '\t')
    set --
    while IFS=$tab read -r id _ _ _ _ expression; do
        case $id in '#'*) continue ;; esac
        set -- "$@" -e "$expression"
    done <"$table"

    # A single command evaluates all expressions. It prints their values in order, one on each line.
    # shellcheck disable=SC2086
    dolc eval $files "$@" >"$scratch/evaluated" 2>"$scratch/errors"
    code=$?
    if [ "$code" -ne 0 ]; then
        cat "$scratch/errors"
        head -n 40 "$scratch/evaluated"
        echo "not ok $prefix: dolc eval (exit $code)"
    fi
    compare_values "$scratch/evaluated"
}

# compare_values VALUES: compares computed values, one on each line, with the rows of $table.
compare_values() {
    grep -v '^#' "$table" | paste - "$1" | awk -F '\t' -v prefix="$prefix" '
        # Two texts are the same if their numbers are equal within the tolerance and everything else
        # is equal.
        function same(a, b, tolerance,    at, x, y) {
            while (match(a, number)) {
                at = RSTART
                x = substr(a, at, RLENGTH)
                if (!match(b, number) || RSTART != at || substr(a, 1, at - 1) != substr(b, 1, at - 1))
                    return 0
                y = substr(b, at, RLENGTH)
                if (x != y && !close_to(x, y, tolerance))
                    return 0
                a = substr(a, at + length(x))
                b = substr(b, at + length(y))
            }
            return a == b
        }
        # Integers are compared as text, because awk rounds those above 2^53.
        function close_to(x, y, tolerance) {
            if (x !~ /[.e]/ && y !~ /[.e]/)
                return tolerance + 0 > 0 && x - y <= tolerance && y - x <= tolerance
            return x - y <= tolerance && y - x <= tolerance
        }
        BEGIN { number = "-?[0-9]+(\\.[0-9]+)?([eE][-+]?[0-9]+)?" }
        {
            if ($7 == "") verdict = "no value"
            else if (!same($4, $7, $3)) verdict = "expected " $4 ", got " $7
            else if ($5 != "-" && same($5, $7, $3)) verdict = "gives what the document gives: " $5
            else verdict = ""
            if (verdict == "") print "ok " prefix "/" $1
            else print "not ok " prefix "/" $1 ": " verdict
        }'
}

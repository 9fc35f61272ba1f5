# RUN
# CHECKS: 1
# docs/enr/reference/authorization.md lists exactly the rows of the authorization table.
set -u
program=$builddir/tests/runtime/enr/core/authorization
[ -f "$program" ] || { echo "enr node is not in this build"; exit 77; }
"$program" print >"$scratch/rows"
if [ -s "$scratch/rows" ] &&
    grep '^| [a-z]* | `' "$srcdir/docs/enr/reference/authorization.md" | diff - "$scratch/rows"; then
    echo "ok the documented table is current"
else
    echo "not ok the documented table is current; '$program print' prints the rows"
fi

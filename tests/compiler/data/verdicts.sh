# RUN
# CHECKS: 4
# NEEDS: python3
# The command and dol_decode give the verdicts of wanted.tsv, and agree on mutations of its rows.
# decode.sh runs the table as native code and WebAssembly.
set -u
. "$srcdir/tests/compiler/data/decoders.inc"
decoder=$(c_decoder wanted) || exit 1
python3 -B "$here/verdicts.py" command || exit 1
python3 -B "$here/verdicts.py" c "$decoder" || exit 1
python3 -B "$here/mutations.py" wanted 1000 "$decoder"

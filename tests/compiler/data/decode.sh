# RUN
# CHECKS: 12
# LONG
# NEEDS: python3
# dol_decode in C, native code and WebAssembly: the verdicts of wanted.tsv, the issues of issues.py,
# and the same issues as the command for mutated texts. MUTATIONS=N sets the number of those texts.
set -u
. "$srcdir/tests/compiler/data/decoders.inc"
for module in wanted issues; do
    set --
    for target in $(decoder_targets); do
        decoder=$("${target}_decoder" $module) || exit 1
        set -- "$@" "$decoder"
        [ $module = wanted ] && script=verdicts.py || script=issues.py
        python3 -B "$here/$script" "$target" "$decoder" || exit 1
    done
    python3 -B "$here/mutations.py" $module "${MUTATIONS:-5000}" "$@" || exit 1
done

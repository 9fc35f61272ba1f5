# RUN
# CHECKS: 9
# NEEDS: python3
# The issues of dol_decode, dol_validate and dol_encode in C. decode.sh has the other targets.
set -u
. "$srcdir/tests/compiler/data/decoders.inc"
decoder=$(c_decoder issues) || exit 1
python3 -B "$here/issues.py" c "$decoder" || exit 1
python3 -B "$here/mutations.py" issues 1000 "$decoder" || exit 1
# shellcheck disable=SC2046,SC2086
${CC:-cc} -std=c11 -O0 -I"$scratch/issues" -o "$scratch/validate" "$here/validate.c" \
    $(find "$scratch/issues" -name '*.c') $DOLC_LIBDOL && "$scratch/validate"

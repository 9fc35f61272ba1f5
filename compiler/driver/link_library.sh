#!/bin/sh
# usage: link_library.sh OBJCOPY ARCHIVE FILTER SYMBOL COMMAND...
# Runs COMMAND, which links a library. Then merges the objects of the static library ARCHIVE and
# makes their internal symbols local, so that they cannot clash with a program's own symbols.
# FILTER is the objcopy option that selects the symbols, and SYMBOL must still be global afterwards.
# If the tools cannot do this, the archive is left unchanged.
objcopy=$1 archive=$2 filter=$3 symbol=$4
shift 4
"$@" || exit
[ -f "$archive" ] && [ "$objcopy" != no ] || exit 0
one=${archive%.a}-one.o
if ${LD:-ld} -r --whole-archive -o "$one" "$archive" 2>/dev/null &&
    "$objcopy" --localize-hidden --wildcard "$filter" --remove-section='.gnu.lto_*' \
        --remove-section='.gnu.debuglto_*' "$one" 2>/dev/null &&
    ${NM:-nm} "$one" 2>/dev/null | grep -q " T $symbol\$"; then
    rm -f "$archive" && ${AR:-ar} cr "$archive" "$one" && ${RANLIB:-ranlib} "$archive" || exit
fi
rm -f "$one"

#!/bin/sh
# usage: embed.sh TABLE DIRECTORY FILE...
# Prints a C header that defines the array of EmitFile called TABLE, which ends with a NULL path.
# Each FILE is relative to DIRECTORY; its entry has only the last component of its path.
set -eu
table=$1
cd "$2"
shift 2
echo "/* Made by embed.sh. */"
n=0
for file; do
    [ -r "$file" ] || { echo "embed.sh: cannot read $file" >&2 && exit 1; }
    echo "static const unsigned char ${table}_$((n += 1))[] = {"
    od -An -v -tu1 "$file" | LC_ALL=C tr -s ' ' ',' | LC_ALL=C sed 's/^,//; s/,*$/,/'
    echo "0};"
done
echo "static const EmitFile $table[] = {"
n=0
for file; do
    n=$((n + 1))
    echo "    {\"${file##*/}\", (const char *)${table}_$n, sizeof ${table}_$n - 1},"
done
echo "    {NULL, NULL, 0}};"

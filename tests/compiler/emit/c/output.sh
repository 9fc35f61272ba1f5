# RUN
# CHECKS: 11
# If the output cannot be written, the exit code must be 2, one message must name the file and the
# reason, and the old files must still be complete.
set -u
dolc=$(command -v dolc)
spec=$srcdir/tests/compiler/emit/c/names/signal.dol
dolc compile "$spec" --target c -o "$scratch/good" || exit 1

# Checks the exit code and standard error, which are in $scratch/code and $scratch/err. Arguments:
# name of the test, pattern of the message.
expect() {
    if [ "$(cat "$scratch/code")" = 2 ] && grep -q "$2" "$scratch/err" &&
        [ "$(grep -c '^dolc: ' "$scratch/err")" = 1 ]; then
        echo "ok $1"
    else
        cat "$scratch/code" "$scratch/err"
        echo "not ok $1"
    fi
}

# Checks that a folder contains only complete files that dolc writes. Arguments: name of the test,
# folder.
whole() {
    for file in $(cd "$2" && find . -type f); do
        if ! cmp -s "$scratch/good/$file" "$2/$file"; then
            echo "not ok $1: $file"
            return
        fi
    done
    echo "ok $1"
}

try() {
    "$dolc" compile "$spec" --target c -o "$1" >"$scratch/out" 2>"$scratch/err"
    echo $? >"$scratch/code"
}

echo text >"$scratch/file"
try "$scratch/file"
expect "a file where the folder should be" "^dolc: cannot write '.*file/.*': "
try "$scratch/file/below"
expect "a folder below a file" "^dolc: cannot write '.*file/below/.*': "
cp -R "$scratch/good" "$scratch/taken"
rm "$scratch/taken/signal_.h" && mkdir "$scratch/taken/signal_.h"
try "$scratch/taken"
expect "a folder where the file should be" "^dolc: cannot write '.*signal_.h': "

# A name that ends in .c is that of the only source; its header must not hide one of C.
try "$scratch/one/signals.gen.c"
if [ "$(ls "$scratch/one")" = "signals.gen.c
signals.gen.h" ] && ${CC:-cc} -c -I"$srcdir/runtime" -o "$scratch/one.o" "$scratch/one/signals.gen.c"; then
    echo "ok a source with the given name"
else
    echo "not ok a source with the given name: $(ls "$scratch/one")"
fi
try "$scratch/time.c"
expect "a name of the standard library of C" "^dolc: the header time.h beside .* would hide another"

# No file may become larger than a kilobyte.
cp -R "$scratch/good" "$scratch/limit" && rm "$scratch/limit/signal_.c"
(ulimit -f 1 && try "$scratch/limit")
expect "a limit on the size of files" "^dolc: cannot write '.*signal_.c': File too large"
whole "a limit on the size of files leaves nothing half written" "$scratch/limit"

# Runs a command with a small or read-only disk, if mounting is allowed.
mounted() { # options, what to do in sh
    unshare -rm sh -c 'mount -t tmpfs -o "$1" none "$2" && shift 2 && eval "$@"' sh "$1" \
        "$scratch/disk" "$2" 2>/dev/null
}
mkdir "$scratch/disk" "$scratch/saved"
if mounted size=16k true; then
    export dolc spec scratch
    mounted size=16k '"$dolc" compile "$spec" --target c -o "$scratch/disk" 2>"$scratch/err"
        echo $? >"$scratch/code"; cp -R "$scratch/disk/." "$scratch/saved"'
    expect "a full disk" "^dolc: cannot write '.*': No space left on device"
    whole "a full disk holds nothing half written" "$scratch/saved"
    mounted size=1m,ro '"$dolc" compile "$spec" --target c -o "$scratch/disk" 2>"$scratch/err"
        echo $? >"$scratch/code"'
    expect "a read-only disk" "^dolc: cannot write '.*': Read-only file system"
else
    skipping "user namespaces are not allowed"
fi
mkdir "$scratch/locked" && chmod a-w "$scratch/locked"
unprivileged "$dolc" compile "$spec" --target c -o "$scratch/locked" 2>"$scratch/err"
echo $? >"$scratch/code"
expect "a read-only folder" "^dolc: cannot write '.*': Permission denied"

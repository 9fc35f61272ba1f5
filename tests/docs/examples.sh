# RUN
# CHECKS: 49
# Every ```dol block of the documentation must compile without any diagnostic and be formatted. A
# block that is only a part of a file is marked ```dol fragment. The pages of docs/diagnostics/ have
# their own test.
set -u
cd "$scratch" || exit 2
for page in "$srcdir"/README.md "$srcdir"/CONTRIBUTING.md $(find "$srcdir/docs" -name '*.md' | LC_ALL=C sort); do
    name=${page#"$srcdir/"}
    case $name in docs/diagnostics/*) continue ;; esac
    rm -rf blocks && mkdir blocks
    awk '
        /^ *````/ { quoted = !quoted }
        quoted { next }
        /^```dol$/ { on = 1; file = "blocks/" NR ".dol"; next }
        /^```/ { on = 0 }
        on { print > file }' "$page"
    for block in blocks/*.dol; do
        [ -f "$block" ] || continue
        line=${block##*/}
        if dolc check -I "$srcdir/specs" "$block" >out 2>&1 && [ ! -s out ]; then
            echo "ok $name:${line%.dol}"
        else
            echo "not ok $name:${line%.dol}: $(head -n 3 out | tr '\n' ' ')"
        fi
    done
done

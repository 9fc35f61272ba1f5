# RUN
# BUILD: optimized
# Checks the rules of style in CONTRIBUTING.md that a program can check.
set -u
cd "$srcdir" || exit 2
tests=tests/tidy

# Hand-written C files, without the generated ones.
find compiler include tests editors runtime -name '*.[chy]' -o -name '*.re' -o -name '*.def' 2>/dev/null |
    grep -vE '^compiler/syntax/(lexer\.c|parser\.[ch])$|/golden/|tree-sitter' | LC_ALL=C sort >"$scratch/c"
find . -name .git -prune -o -path './build*' -prune -o -type f \( -name '*.[chy]' -o -name '*.re' \
    -o -name '*.def' -o -name '*.sh' -o -name '*.am' -o -name '*.mk' -o -name '*.ac' -o -name '*.m4' \
    -o -name '*.dol' -o -name '*.awk' \) -print | grep -vE '/(aclocal|libtool|lt[a-z~]*)\.m4$|autom4te|/syntax/(lexer\.c|parser\.[ch])$' |
    LC_ALL=C sort >"$scratch/text"

verdict() { # name; findings on stdin
    sed "s|^|  |" >"$scratch/found"
    if [ -s "$scratch/found" ]; then
        echo "not ok $1"
        cat "$scratch/found"
    else
        echo "ok $1"
    fi
}

# Columns are counted in code points. The rows of .def tables are data, not prose.
grep -v '\.def$' "$scratch/c" | LC_ALL=C xargs awk '
    length($0) > 100 && gsub(/[\200-\277]/, "") >= 0 && length($0) > 100 { print FILENAME ":" FNR ": " length($0) " columns" }' |
    verdict "lines of at most 100 columns"

# long-files.txt lists the files that may be longer, each with its reason.
xargs wc -l <"$scratch/c" | awk -v list="$tests/long-files.txt" '
    BEGIN { while ((getline line < list) > 0) { split(line, part, ":"); may[part[1]] = 1 } }
    $2 != "total" && $1 > 900 && !($2 in may) { print $2 ": " $1 " lines" }' |
    verdict "files of at most 900 lines"

xargs grep -nE '\b(strcpy|strcat|sprintf|vsprintf|gets|strtok|asctime|ctime|localtime|gmtime|rand)\(' \
    <"$scratch/c" | sed 's/$/   <- banned: bounded or reentrant calls instead/' | tr -d '\r' |
    verdict "no banned calls"

tab=$(printf '\t')
grep '\.[chy]$' "$scratch/c" | xargs grep -n "$tab" | verdict "no tabs in C"
xargs grep -nE '[ '"$tab"']+$' <"$scratch/text" | verdict "no trailing blanks"
xargs grep -nE '/(home|root|Users)/[a-z]|//[a-z]+:[0-9]+/' <"$scratch/text" |
    grep -v '^\./tests/tidy/tidy\.sh:' | verdict "no paths or hosts of one machine"

grep -rnE --include='*.c' '\\"[a-z_]+\\": |strstr\(.*\\"(paid|refused)' runtime |
    verdict "no JSON is written with printf or read with strstr"

# The C back end generates E_case_count, which stays right when a case is added.
grep -rnE --include='*.[ch]' '[a-z]_[A-Z][A-Za-z]*[a-z](_[a-z_]+)?_[A-Z][a-z][A-Za-z]* \+ 1\b' runtime/enr |
    verdict "no number of cases is derived from the last case"

grep -rhE '^const [A-Z_]+: U?Int' specs | grep -vE '_(MS|S):' |
    grep -E '^const ([A-Z]+_)*(TIMEOUT|INTERVAL|PERIOD|DELAY|TTL|GRACE)[A-Z_]*:' |
    verdict "integer time constants in specs/ name their unit"
grep -rnE --include='*.[ch]' '\b[A-Z_]+ = ([0-9]+ \* )?SIM_(MS|SECOND)\b' runtime/enr | grep -v '_US = ' |
    verdict "time constants of the simulator name their unit"

sed -n '/^gene [A-Za-z]*Message {/,/^}/p' specs/*/*.dol |
    grep -E '^ +(Machine|Buy|Spend|PayOut|Trade|Cancel|Drain|Ended)\b' |
    verdict "calls of local clients are not wire messages"

grep -rnE --include='*.[ch]' '^[a-z].* enr_[a-z_]+\(' runtime/enr/cli | grep -wF "$(
    grep -oE '\benr_[a-z_]+\(' runtime/enr/client/enr_client.h | tr -d '(')" |
    verdict "the command line defines no function of libenr"

# Only the driver prints and ends the process.
find compiler -name '*.[cy]' -o -name '*.re' | grep -vE '^compiler/(driver/|syntax/(lexer|parser)\.c)' |
    xargs grep -nwE '(printf|puts|putchar|perror|fprintf|fputs|exit|_exit)\(' |
    grep -vE '^[^:]+:[0-9]+: *(\*|//|/\*)' | verdict "only the driver prints and exits"

# The tarball contains only sources that a local.mk lists.
for file in $(find compiler -name '*.[chy]' -o -name '*.re' -o -name '*.def' |
    grep -vE '^compiler/syntax/(lexer\.c|parser\.[ch])$'); do
    grep -qwF "$file" Makefile.am $(find compiler -name local.mk) || echo "$file"
done | verdict "every source is listed in a local.mk"

{ ls ./*.md; find docs -name '*.md'; } | LC_ALL=C sort >"$scratch/pages"

# Words in capitals are placeholders for names.
xargs grep -ohE '`(tests|docs|compiler|runtime|specs|stdlib|editors|include|\.ci)/[^` ]*`' <"$scratch/pages" |
    tr -d '`' | sort -u | grep -v '[A-Z]' | while read -r path; do
    [ -e "$path" ] || echo "$path"
done | verdict "every path that a page names exists"

# Code blocks and code spans are skipped: they may show the syntax of links.
xargs awk '
    FNR == 1 { in_code = 0; directory = FILENAME; sub(/[^\/]*$/, "", directory) }
    /^ *```/ { in_code = !in_code; next }
    in_code { next }
    {
        gsub(/`[^`]*`/, "")
        while (match($0, /\]\([^) ]+\)/)) {
            target = substr($0, RSTART + 2, RLENGTH - 3)
            $0 = substr($0, RSTART + RLENGTH)
            sub(/#.*/, "", target)
            if (target != "" && target !~ /^[a-z]+:/) print FILENAME ":" FNR, directory target
        }
    }' <"$scratch/pages" | while read -r place target; do
    [ -e "$target" ] || echo "$place: $target"
done | verdict "every relative link has a target"

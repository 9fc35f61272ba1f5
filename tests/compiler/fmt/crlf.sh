# RUN
# CHECKS: 3
# The formatter keeps the line ends of a file's first line.
cd "$scratch" || exit 2
verdict() { if [ "$2" = 0 ]; then echo "ok $1"; else echo "not ok $1"; fi; }
printf '// a note\r\ngene A {\r\n    has text: String = """\r\n        one\r\n        """\r\n}\r\n' >right.dol
dolc fmt --check right.dol
verdict "a formatted file with CRLF passes the check" $?
sed 's/    has/has/; 3s/\r//' right.dol | dolc fmt - | cmp -s - right.dol
verdict "mixed line ends become those of the first line" $?
sed 's/^gene A/gene   A/' right.dol | dolc fmt --range 2:2 - | cmp -s - right.dol
verdict "a range keeps them too" $?

# RUN
# CHECKS: 6
# A file must have the same meaning with the line ends of Windows as with others. Its texts,
# exegesis, trees, HIR and C must be the same, and fmt must give the same lines,
# with their ends.
set -u
mkdir "$scratch/lf" "$scratch/crlf"
cat >"$scratch/lf/menu.dol" <<'EOF'
module menu

exegesis {
    What there is to eat.

      Prices are in a table.

    Nothing else.
}

/// The menu, line by line,
/// with `bread`.
const MENU: String = """
    soup

    bread\tand \\ butter
      with salt
    """

/* A block
   of two lines. */
const BARE: String = """first
  second"""

gene Price {
    exegesis {
        Money,
        in cents.
    }

    has cents: UInt64 // of the euro

    constraint low {
        this.cents <
            100 and
            this.cents != 7
    }
}

fun is_list(text: String) -> Bool {
    match text {
        """a
b""" => true,
        _ => text == """
            c
            d"""
    }
}
EOF
sed 's/$/\r/' "$scratch/lf/menu.dol" >"$scratch/crlf/menu.dol"
for ends in lf crlf; do
    cd "$scratch/$ends" || exit 2
    {
        dolc eval menu.dol -e MENU -e BARE -e 'Price { cents: 100 }' -e 'is_list("a\nb")' \
            -e 'is_list("c\nd")'
        dolc dump --stage ast menu.dol
        dolc dump --stage hir menu.dol
        dolc doc menu.dol --pages markdown -o doc
        dolc compile menu.dol --target c -o c
    } >all 2>&1
    dolc fmt - <menu.dol >formatted
done
cd "$scratch" || exit 2
want='"soup\n\nbread\tand \\ butter\n  with salt\n"
"first\n  second"'
[ "$(head -n 2 crlf/all)" = "$want" ] && echo "ok texts" || echo "not ok texts: $(head -n 2 crlf/all)"
sed 's/$/\r/' lf/formatted | cmp - crlf/formatted && echo "ok formatted" || echo "not ok formatted"
for what in all doc c; do
    diff -r lf/$what crlf/$what && echo "ok $what" || echo "not ok $what"
done
cmp -s lf/menu.dol lf/formatted && echo "ok the example is formatted" ||
    echo "not ok the example is formatted"

# RUN
# CHECKS: 5
# Functions that only read a value do not copy it, even if it passes through Options, lists and maps.
set -u
cat >"$scratch/shelf.dol" <<'DOL'
module shelf @ 1.0.0

gene Book { has pages: List<UInt64> }
gene Shelf {
    has books: Map<String, Book>
    has open: Option<Book>
    has seen: UInt64

    fun see(books: Map<String, Book>) { this.seen += books.len() }
    fun see_all() { for _ in this.books { this.see(this.books) } }
}

fun length(pages: Option<List<UInt64>>) -> UInt64 {
    pages.map(|p| p.len()).unwrap_or(0)
}

fun open_pages(shelf: Shelf) -> UInt64 {
    let pages: Option<List<UInt64>> = shelf.open.map(|book| book.pages)
    length(pages) + length(pages)
}

fun sizes(shelf: Shelf) -> UInt64 {
    let all: List<Book> = shelf.books.values()
    let by_size: Map<UInt64, Book> = all.map(|book| (book.pages.len(), book)).to_map()
    by_size.len() + length(all.find(|book| book.pages.len() > 9).map(|book| book.pages))
}
DOL
# Counts the copies that the program asks for, but not those of their parts.
copies() {
    dolc compile "$scratch/shelf.dol" --target c -o "$scratch/c" &&
        sed '/^static inline .*_copy(/,/^}/d' "$scratch/c/shelf.c" | grep -c '^ .*_copy(ctx'
}
[ "$(copies)" = 0 ] && echo "ok readers copy nothing" || echo "not ok readers copy nothing"
echo 'fun all(shelf: Shelf) -> List<Book> { shelf.books.values() }' >>"$scratch/shelf.dol"
[ "$(copies)" = 1 ] && echo "ok results are copies" || echo "not ok results are copies"
cat >>"$scratch/shelf.dol" <<'DOL'
fun thin_out(mut counts: Map<UInt64, UInt64>, mut seen: Set<UInt64>) {
    counts.remove(counts.keys()[0])
    counts.remove(counts.entries()[0].0)
    counts.insert(counts.keys()[0] + 1, counts.values()[1])
    seen.remove(seen.to_list()[0])
}
DOL
name="a map is not copied for one of its entries"
[ "$(copies)" = 1 ] && echo "ok $name" || echo "not ok $name"
cat >>"$scratch/shelf.dol" <<'DOL'
fun pages_at(shelf: Shelf, n: UInt64) -> UInt64 { shelf.books.values()[n].pages.len() }
fun skip(mut shelf: Shelf, n: UInt64) { shelf.seen = pages_at(shelf, (n + 1) % (shelf.seen + 1)) }
DOL
name="an argument is not copied because a later one may trap"
[ "$(copies)" = 1 ] && echo "ok $name" || echo "not ok $name"
cat >>"$scratch/shelf.dol" <<'DOL'
fun count(mut seen: UInt64, open: Option<Book>) { seen += open.map(|b| b.pages.len()).unwrap_or(0) }
fun browse(mut shelf: Shelf) { count(shelf.seen, shelf.open) }
DOL
name="an argument is not copied because another field of its variable is mut"
[ "$(copies)" = 1 ] && grep -q 'shelf_count(ctx, &shelf->seen, &shelf->open)' "$scratch/c/shelf.c" &&
    echo "ok $name" || echo "not ok $name"

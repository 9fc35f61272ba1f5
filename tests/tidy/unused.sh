# RUN
# BUILD: optimized
# NEEDS: python3
# Every field of a structure must be read, and every function must be called.
tool=$srcdir/tests/tidy/unused.py
(cd "$srcdir" && python3 "$tool") || echo "not ok unused.py ended early"
# The check itself must notice an unused field and function.
mkdir -p "$scratch/compiler" && cd "$scratch" || exit 2
cat >compiler/small.c <<'END'
struct Pair { int left, right; };
void swap(struct Pair *p) { p->left = 1; } /* p->left */
static int sum(struct Pair *p) { return p->right; }
int main(void) { struct Pair p = {1, 2}; return sum(&p); }
END
found=$(python3 "$tool" | grep '^  ')
[ "$found" = '  compiler/small.c: the field `left` is never read
  compiler/small.c: nobody calls `swap`' ] && echo "ok a field and a function that nobody uses are found" ||
    echo "not ok a field and a function that nobody uses are found: $found"

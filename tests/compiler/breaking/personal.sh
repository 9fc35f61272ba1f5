# RUN
# CHECKS: 3
# Removing `@personal` gets a warning, even with a new major version. Adding it does not.
cd "$scratch" || exit 2
cat >old.dol <<'END'
module m @ 1.0.0
gene User { @personal has email: String }
enum Payment { Transfer { @personal iban: String } }
END
sed 's/@personal //; s/1.0.0/2.0.0/' old.dol >new.dol
dolc breaking old.dol new.dol 2>errors && grep -q 'warning\[W0983\]: `email`' errors &&
    grep -q 'warning\[W0983\]: `iban`' errors && echo "ok removed" || echo "not ok removed"
dolc breaking old.dol new.dol -W no-personal-removed 2>errors && [ ! -s errors ] &&
    echo "ok allowed" || echo "not ok allowed"
sed 's/1.0.0/3.0.0/' old.dol >newer.dol
dolc breaking new.dol newer.dol 2>errors && dolc breaking old.dol newer.dol 2>>errors &&
    [ ! -s errors ] && echo "ok added or kept" || echo "not ok added or kept"

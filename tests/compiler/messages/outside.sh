# RUN: sh %s
# The complete messages for files that a project may not use. driver/untrusted.sh tests the rules.
set -u
work=$(mktemp -d "${DOLC_TEST_WORK:-/tmp}/outside-XXXXXX") || exit 2
trap 'rm -rf "$work"' EXIT
cd "$work" && touch .env && ln -s .env link.dol || exit 2
printf '[project]\nsources = ["..", ".env", "link.dol"]\n' >dol.toml
dolc check 2>&1
echo "exit $?"

# RUN
# CHECKS: 5
# NEEDS: python3
# The commands of docs/dol/how-to/foreign-json.md must print what the page shows.
cd "$scratch" || exit 2
python3 "$srcdir/tests/docs/follow.py" "$srcdir/docs/dol/how-to/foreign-json.md" 5 ||
    echo "not ok the guide: ended early"

# RUN
# CHECKS: 13
# NEEDS: python3
# The commands of docs/dol/tutorial.md must print what the page shows.
rm -rf "$scratch/tutorial" && mkdir "$scratch/tutorial" && cd "$scratch/tutorial" || exit 2
python3 "$srcdir/tests/docs/follow.py" "$srcdir/docs/dol/tutorial.md" 10 ||
    echo "not ok the tutorial: ended early"

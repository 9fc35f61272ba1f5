# usage: sh engines.inc ARGUMENT...
# Runs the program `explore` with the evaluator, and prints its output. Fails if the output with
# compiled code differs.
explore=$builddir/tests/compiler/explore/explore
evaluated=$("$explore" --evaluated "$@") && compiled=$("$explore" --compiled "$@") || exit 1
printf '%s\n' "$evaluated"
[ "$evaluated" = "$compiled" ] && exit 0
printf 'compiled code has a different result:\n%s\n' "$compiled"
exit 1

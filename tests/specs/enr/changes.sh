# RUN
# CHECKS: 2
# LONG
# Mutation test: the DOL tests and tables of this directory, and five other test files, must
# kill at least 95% of 500 mutants, which are sampled with a fixed seed.
set -u
. "$srcdir/tests/harness/enr.inc"
cd "$srcdir" || exit 2
# Relative paths, because `equivalent` and the report name files that way.
files=$(for file in $enr_files; do find "specs/$file" -name '*.dol'; done | sort)
python3 - "$scratch/table.dol" $files <<'PY' || exit 1
import json, re, sys

modules = [re.search(r'^module (\S+)', open(path).read(), re.M).group(1)
           for path in sys.argv[2:] + ['tests/specs/enr/cases.dol']]
lines = ['module enr.table', ''] + ['use %s.*' % name for name in modules] + ['']
for name in 'behaviour', 'vectors':
    for row in open('tests/specs/enr/%s.tsv' % name):
        if row.startswith('#'):
            continue
        test, _, tolerance, expected, _, expression = row.rstrip('\n').split('\t')
        if re.fullmatch(r'-?[0-9.e+-]+', expected) and float(tolerance):
            condition = 'approx_eq(%s, %s, %s)' % (expression, expected, tolerance)
        elif not float(tolerance):
            text = json.dumps('[' + expected + ']', ensure_ascii=False)
            condition = '[%s].to_string() == %s' % (expression, text)
        else:
            continue
        lines.append('test "%s" {\n    then %s\n}\n' % (test, condition))
open(sys.argv[1], 'w').write('\n'.join(lines))
PY

dolc test --written --host tests/specs/enr/hosted.json --mutate 500 $(printf -- '--change %s ' $files) \
    -I specs $files tests/specs/enr/*.dol tests/specs/ledger/exchange.dol \
    tests/specs/ledger/hostile.dol tests/specs/ledger/resize.dol tests/specs/economy/outcomes.dol \
    tests/specs/spirits/hosts.dol "$scratch/table.dol" >"$scratch/out" 2>"$scratch/err"
[ $? -eq 0 ] && echo "ok all tests pass" || echo "not ok a test fails"

python3 - "$scratch/out" "$scratch/err" <<'PY'
import re, sys

same = [line.rstrip('\n').split('\t') for line in open('tests/specs/enr/equivalent') if line[0] != '#']
noticed, tried = map(int, re.match(r'(\d+) of (\d+) mutants killed', open(sys.argv[1]).read()).groups())
missed = []
for line in open(sys.argv[2]):
    found = re.match(r'(specs/\S+):(\d+):\d+: warning\[W1135\]: (.*)', line)
    if not found:
        continue
    path, number, message = found.groups()
    source = open(path).read().split('\n')[int(number) - 1]
    if any(path.endswith('/' + file) and text in source for file, text, _ in same):
        tried -= 1
    else:
        missed.append('%s:%s: %s' % (path, number, message))
percent = 100 * noticed / tried
print('\n'.join(missed))
print('%s at least 95 %% of the mutants are killed (%.1f %%)' % ('ok' if percent >= 95 else 'not ok', percent))
PY

# RUN
# WAITS
# NEEDS: enr:node python3
# Calls every route of a three-node cluster, and validates each response against openapi.json.
set -u
python3 -c 'import jsonschema' 2>/dev/null || { echo "python3-jsonschema is missing"; exit 77; }
TMPDIR=$scratch
export TMPDIR
enr up --nodes 3 --port "$DOLC_TEST_PORT" --seconds 300 --idle --quiet >"$scratch/out" 2>&1 &
up=$!
trap 'kill $up 2>/dev/null; wait' EXIT
python3 -B runtime/enr/node/api.py "$scratch" $((DOLC_TEST_PORT + 1)) ../docs/enr/reference

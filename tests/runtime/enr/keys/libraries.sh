# RUN
# CHECKS: 1
# SLOW
# DOWNLOADS
# NEEDS: enr:gateway
# pymacaroons narrows a key, and the official OpenAI and Anthropic clients use it. $DOLC_KEY_CLIENTS
# may name a directory with the packages of requirements.txt.
set -u
export PYTHONPATH=harness:runtime/enr
packages=${DOLC_KEY_CLIENTS:-$scratch/packages}
[ -n "${DOLC_KEY_CLIENTS:-}" ] ||
    python3 -m pip install --quiet --upgrade --target "$packages" -r runtime/enr/keys/requirements.txt \
        >"$scratch/pip.log" 2>&1 || { echo "pip cannot install pymacaroons, openai and anthropic"; exit 77; }
PYTHONPATH=$PYTHONPATH:$packages python3 -B runtime/enr/keys/official.py

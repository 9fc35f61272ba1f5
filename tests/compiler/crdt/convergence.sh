#!/bin/sh
# RUN
# CHECKS: 1
# LONG
# NEEDS: python3
# Random updates, delivered in random order with losses and duplicates, agree with an independent
# model after every step, and end in equal states. run/calls.sh runs them on every target.
set -eu
histories=12
[ "${DOLC_TEST_SLOW:-no}" = no ] || histories=40
file=$scratch/replicas.dol
cp crdt/replicas.dol "$file"
python3 crdt/model.py calls $histories >>"$file"
sh run/calls.sh "$file" >"$scratch/results"
python3 crdt/model.py check $histories <"$scratch/results"
echo "ok the replicas agree with the model"

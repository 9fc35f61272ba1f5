# RUN
# CHECKS: 1
# SLOW
# DOWNLOADS
# NEEDS: enr:chat enr:qr chromium zbarimg namespaces ip script npm
# Runs chat.py with axe-core, which looks for problems of accessibility in each state of the page.
npm install --prefix "$scratch" --no-audit --no-fund --ignore-scripts axe-core@4.14.1 >"$scratch/npm.log" 2>&1 ||
    { echo "npm cannot install the package axe-core"; exit 77; }
AXE=$scratch/node_modules/axe-core/axe.min.js PYTHONPATH=harness:runtime/enr \
    unshare --net sh -c 'ip link set lo up && exec python3 -B runtime/enr/gateway/chat.py'

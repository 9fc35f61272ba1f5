# Sourced by the tests of API keys and of federation.
. runtime/enr/security/lab.inc
enr gateway --help >/dev/null 2>&1 || { echo "enr gateway is not in this build"; exit 77; }
export PYTHONPATH=runtime/enr/security:runtime/enr/gateway:runtime/enr/keys

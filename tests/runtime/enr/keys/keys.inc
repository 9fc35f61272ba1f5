# Sourced by the tests of API keys and of federation.
. runtime/enr/security/lab.inc
export PYTHONPATH=runtime/enr/security:runtime/enr/gateway:runtime/enr/keys

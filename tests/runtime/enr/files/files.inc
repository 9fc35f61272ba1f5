# Sourced by the tests of files.
. runtime/enr/security/lab.inc
export PYTHONPATH=runtime/enr/security:runtime/enr/files

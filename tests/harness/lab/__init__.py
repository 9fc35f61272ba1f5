"""The harness for tests with whole nodes.

A script marks its checks with @check and calls main(). Each check receives its own Lab.
The script's arguments select checks by a part of their name.
models.py has the stub model server.

A script whose checks depend on each other uses `with scenario() as lab` instead, and reports each
of them with lab.verify().

$ENR is the program under test. The nodes use the 100 ports that start at $DOLC_TEST_PORT.
$ENR_TEST_TIMEOUT_S limits each wait for a condition.
"""
from .checks import check, main, report
from .commands import cc, run
from .conditions import TIMEOUT_S, Failure, expect, skip, until
from .nodes import (BUILD, ENR, SANITIZED, Lab, Node, enr, exchange, leader, needs_linux,
                    pay_each_other, request)
from .scenario import scenario

"""Runs commands with a timeout, and stops all of them on request."""
import contextlib
import dataclasses
import os
import signal
import subprocess
import threading
import time

GRACE_S = 5  # between SIGTERM and SIGKILL


class Interrupted(Exception):
    pass


@dataclasses.dataclass
class Exit:
    code: int | None  # negative for a signal, None after a timeout
    cpu_s: float


def signal_group(group, number):
    with contextlib.suppress(ProcessLookupError):
        os.killpg(group, number)


class Processes:
    def __init__(self):
        self.is_stopping = False

    def stop(self):
        """Makes every current and later call of run() raise Interrupted."""
        self.is_stopping = True

    def run(self, command, timeout_s, **options):
        """Runs a command in its own process group, and kills what remains of the group."""
        if self.is_stopping:
            raise Interrupted
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, process_group=0, **options)
        ended, expired = threading.Event(), threading.Event()
        watchdog = threading.Thread(target=self.watch, args=(process.pid, timeout_s, ended, expired))
        watchdog.start()
        # The process is reaped last, so that its group's number cannot be reused meanwhile.
        os.waitid(os.P_PID, process.pid, os.WEXITED | os.WNOWAIT)
        ended.set()
        watchdog.join()
        signal_group(process.pid, signal.SIGKILL)
        _, status, usage = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
        if self.is_stopping:
            raise Interrupted
        return Exit(None if expired.is_set() else process.returncode,
                    usage.ru_utime + usage.ru_stime)

    def watch(self, group, timeout_s, ended, expired):
        deadline = time.monotonic() + timeout_s
        while not self.is_stopping and time.monotonic() < deadline:
            if ended.wait(0.2):
                return
        expired.set()
        signal_group(group, signal.SIGTERM)
        if not ended.wait(GRACE_S):
            signal_group(group, signal.SIGKILL)

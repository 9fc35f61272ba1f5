"""Faults of a node's process. Each function returns a function that ends the fault."""
import signal


def kill(node):
    node.kill()
    return node.start


def pause(node):
    node.process.send_signal(signal.SIGSTOP)
    return lambda: node.process.send_signal(signal.SIGCONT)

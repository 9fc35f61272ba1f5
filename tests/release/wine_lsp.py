"""Runs the language server under Wine, and converts each URI to the form that VS Code sends on Windows.

usage: wine_lsp.py DOLC.EXE lsp [ARGUMENT]...
"""
import os
import re
import subprocess
import sys
import threading


def relay(source, target, old, new):
    while header := source.readline():
        length = int(header.split(b":")[1])
        source.readline()
        body = re.sub(old, new, source.read(length))
        target.write(b"Content-Length: %d\r\n\r\n%s" % (len(body), body))
        target.flush()
    target.close()


server = subprocess.Popen(["wine", *(re.sub("^/", "z:/", word) if at else word for at, word in enumerate(sys.argv[1:]))],
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE)
threading.Thread(target=relay, args=(sys.stdin.buffer, server.stdin, b"file:///", b"file:///z%3A/"), daemon=True).start()
relay(server.stdout, sys.stdout.buffer, rb"(?<=file://)/(z%3A|Z:)", b"")
os._exit(server.wait())

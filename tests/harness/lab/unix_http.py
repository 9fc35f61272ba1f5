"""HTTP over the Unix socket in a node's data directory."""
import http.client
import os
import socket


class Connection(http.client.HTTPConnection):
    def __init__(self, data_dir, timeout=20):
        super().__init__("enr", timeout=timeout)
        self.data_dir = data_dir

    def connect(self):
        # The path of the socket may be too long for a socket address.
        directory = os.open(self.data_dir, os.O_RDONLY)
        try:
            self.sock = socket.socket(socket.AF_UNIX)
            self.sock.settimeout(self.timeout)
            self.sock.connect(f"/proc/self/fd/{directory}/enr.sock")
        except OSError:
            self.close()
            raise
        finally:
            os.close(directory)

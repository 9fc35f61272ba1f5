"""Runs client.mjs against a gateway with one good provider."""
import subprocess
import sys

import stub

provider = stub.Stub()
gateway = stub.Gateway(sys.argv[1], [("a", provider)])
subprocess.run(["node", sys.argv[2], f"http://127.0.0.1:{gateway.port}/v1"], check=False)
gateway.stop()
provider.stop()

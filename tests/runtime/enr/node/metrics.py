# RUN
# CHECKS: 15
# LONG
# WAITS: it runs Prometheus
# NEEDS: enr:node prometheus promtool
"""Checks the alert rules with promtool, then lets Prometheus scrape three nodes and checks that
every query of the dashboard returns a result."""
import json
import os
import pathlib
import shutil
import urllib.parse

from lab import ENR, request, run, scenario, until

OPERATIONS = pathlib.Path(os.environ["srcdir"], "docs/operations")


def has_result(query):
    path = "/api/v1/query?" + urllib.parse.urlencode({"query": query})
    series = json.loads(request(port, "GET", path)[1])["data"]["result"]
    return series and all(float(one["value"][1]) >= 0 for one in series)


with scenario() as lab:
    rules = shutil.copy(OPERATIONS / "alerts.yml", lab.directory)
    tests = shutil.copy(pathlib.Path(__file__).with_name("alerts.yml"), lab.path("tests.yml"))
    lab.verify("the alerts are valid", run("promtool", "check", "rules", rules).succeeds())
    lab.verify("the alerts fire when they should",
               run("promtool", "test", "rules", tests).succeeds())

    port, *node_ports = (lab.port() for _ in range(7))
    lab.spawn(ENR, "dev", "up", "--nodes", 3, "--port", node_ports[0], "--seconds", 600, "--quiet")
    targets = [f"127.0.0.1:{http}" for http in node_ports[1::2]]
    lab.path("prometheus.yml").write_text(json.dumps({
        "global": {"scrape_interval": "1s", "evaluation_interval": "1s"}, "rule_files": [rules],
        "scrape_configs": [{"job_name": "enr", "static_configs": [{"targets": targets}]}]}))
    lab.spawn("prometheus", f"--config.file={lab.path('prometheus.yml')}",
              f"--storage.tsdb.path={lab.path('data')}", f"--web.listen-address=127.0.0.1:{port}")
    for panel in json.loads((OPERATIONS / "dashboard.json").read_text())["panels"]:
        for query in (target["expr"] for target in panel["targets"]):
            lab.verify(f"{panel['title']}: {query}", until(lambda: has_result(query)))

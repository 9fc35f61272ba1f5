"""Queries about the paths between nodes."""
from lab.payments import ask


def path_is(observer, source, target, kind):
    """Returns an entry of the observer's reachability matrix, if its path is of that kind."""
    matrix = ask(observer, "GET", "/v1/health")["reachability"]
    entries = {(row["from"], entry["to"]): entry for row in matrix for entry in row["peers"]}
    entry = entries[source.id, target.id]
    return entry["path"] == kind and entry

# RUN
# CHECKS: 1
# SIMULATED
# NEEDS: enr:gateway
"""Who may use the controls of the status page, and for how long."""
import json

from lab import check, expect, main, request, until
from lab.kernel import skip_sleep


def post(node, path, secret, body=None, **headers):
    """Returns the status, and the token in the response."""
    headers |= {"Authorization": f"Bearer {secret}"} if secret else {}
    status, text, _ = request(node.http, "POST", path, body and json.dumps(body), headers)
    return status, json.loads(text).get("token")


def ticket_of(node):
    return node.json("status", "--login")["token"]


@check
def the_controls_need_a_current_session_and_an_admin(lab):
    node = lab.found()
    token, ticket, late = node.read("api.token").decode(), ticket_of(node), ticket_of(node)
    expect(post(node, "/v1/login", token)[0] == 404, "a ticket is issued over TCP")
    expect(post(node, "/v1/session", ticket, Origin="http://evil.example")[0] == 403, "another site logs in")
    session = post(node, "/v1/session", ticket)[1]
    for secret in None, token, ticket, session:
        expect(post(node, "/v1/session", secret)[0] == 401, "a session is issued without a fresh ticket")

    member = lab.member(node)
    members_session = post(member, "/v1/session", ticket_of(member))[1]
    for path, body in ("/v1/api-keys/add", {"name": "anna"}), ("/v1/fleet/apply", {"manager": "run-m"}):
        codes = [post(node, path, secret, body)[0] for secret in (None, token, ticket, late, members_session)]
        codes += [post(node, path, session, body, **{header: "http://evil.example"})[0] for header in ("Origin", "Host")]
        codes += [post(member, path, members_session, body)[0], post(node, path, session, body)[0]]
        expect(codes == [401] * 5 + [403] * 3 + [200], f"{path}: {codes}")
    expect(post(node, "/v1/api-keys/add", session, {"name": "b", "caveats": ["spaces = *"]})[0] == 403, "a session reaches notes")
    code = json.loads(request(node.http, "POST", "/v1/pairing", None, {"Authorization": f"Bearer {session}"})[1])["code"]
    invited = lab.join(node, invitation=(f"127.0.0.1:{node.port}", code))
    rights = [sorted(peer["rights"]) for peer in node.status()["peers"] if peer["id"] == invited.id]
    expect(rights == [["member", "serve"]], f"a session grants {rights}")
    services = {"services": [{"name": "db", "replicas": 1}]}
    node.request("POST", "/v1/fleet/apply", json.dumps({"manager": "run-db", **services}))
    for body in {"manager": "default"}, {"manager": "run-db"}, {"manager": "run-m", "partners": ["p"]}, {"manager": "run-m", **services}:
        expect(post(node, "/v1/fleet/apply", session, body)[0] == 403, f"a session may declare {body}")

    for seconds, status in (120, 200), (1800, 401):
        skip_sleep(seconds)
        expect(until(lambda: node.status()["up_ms"] > 1000 * seconds), "the clock does not advance")
        expect(post(node, "/v1/session", late)[0] == 401, "a ticket does not expire")
        expect(post(node, "/v1/fleet/apply", session, {"manager": "run-m"})[0] == status, f"no {status} after {seconds} s")


main()

# RUN
# CHECKS: 3
# WAITS: it tests the kernel's isolation and limits of jobs
# LONG
# NEEDS: enr:node
"""Jobs on real nodes. tests/specs/jobs/protocol.dol has lost messages and hostile members."""
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile

from lab import ENR, TIMEOUT_S, check, expect, main, needs_linux, until

BUDGET = "\n[budget]\ncpu_millicores = 1000\n"


def shared_directory(lab):
    """Returns a directory in which a job can leave traces, whichever user it runs as."""
    path = pathlib.Path(tempfile.mkdtemp(prefix="enr-jobs-", dir="/tmp"))
    path.chmod(0o777)
    lab.cleanups.append(lambda: shutil.rmtree(path))
    return path


def job(name, script, settings="", traces=None):
    command = json.dumps(["sh", "-c", script, "sh"])
    grant = f'write = ["{traces}"]\n' if traces else ""
    return f'\n[[jobs]]\nname = "{name}"\ncommand = {command}\n{grant}{settings}\n'


def enr_job(node, command, *arguments, text=""):
    return subprocess.run([ENR, "job", command, "--config", node.config, *arguments], input=text,
                          capture_output=True, text=True, timeout=2 * TIMEOUT_S)


def submit(node, *arguments):
    result = enr_job(node, "run", "--detach", *arguments)
    expect(result.returncode == 0, result.stderr)
    return result.stdout.strip()


def details(node, number):
    return json.loads(node.request("GET", f"/v1/jobs/show?id={number}")[1])


def await_state(node, number, state):
    expect(until(lambda: details(node, number)["job"]["state"] == state),
           lambda: f"not {state}: {details(node, number)}")
    return details(node, number)


def lines(path):
    return path.read_text().split() if path.exists() else []


def equal(seen, wanted):
    expect(seen == wanted, f"got {seen!r} instead of {wanted!r}")


def is_running(pid):
    try:
        return ") Z" not in pathlib.Path(f"/proc/{pid}/stat").read_text()
    except OSError:
        return False


@check
def a_job_runs_once_is_retried_and_becomes_a_dead_letter(lab):
    needs_linux()
    traces = shared_directory(lab)
    owner = lab.found()
    worker = lab.join(owner, BUDGET + "".join([
        job("echo", f'echo $ENR_JOB_ID >>{traces}/echo; echo "$@"; cat >&2',
            'arguments_from = ["admins"]\nstdin_from = ["members"]', traces=traces),
        job("long", "seq 20000"),
        job("binary", "echo | gzip"),
        job("key", f"cat {lab.directory}/n2/node.key"),
        job("flaky", f"cd {traces}; echo $ENR_JOB_ATTEMPT >>flaky; echo no; [ -e fixed ] || exit 7", traces=traces),
        job("env", "echo ${SECRET-none} ${TZ-none}"),
        job("trusted", "echo ${SECRET-none}", "isolate = false"),
        job("slow", "sleep 600", 'timeout = "200ms"'),
        job("hang", f"sleep 600 & echo $! >{traces}/hang; wait", traces=traces),
        '\n[[jobs]]\nname = "missing"\ncommand = ["/no/such/program"]\n']), start=False)
    worker.start(environment={"SECRET": "s3cret", "TZ": "UTC"})
    expect(until(lambda: owner.accepts(worker) and worker.accepts(owner)), "no connection")

    result = enr_job(owner, "run", "echo", "--stdin", "--", "-x", "$(id)", text="é\n")
    equal((result.returncode, result.stdout, result.stderr[-2:]), (0, "-x $(id)\n", "é\n"))
    equal(lines(traces / "echo"), [f"{owner.id}-1"])
    equal(enr_job(owner, "run", "env").stdout, "none UTC\n")
    equal(enr_job(owner, "run", "trusted").stdout, "s3cret\n")
    whole = "".join(f"{number}\n" for number in range(1, 20001))
    equal(await_state(owner, submit(owner, "long"), "succeeded")["output"],
          {"out": whole[-32768:], "err": "", "is_binary": False, "omitted_bytes": len(whole) - 32768})
    result = enr_job(owner, "run", "binary")
    expect(result.returncode == 2 and "not UTF-8" in result.stderr, "damaged output is a success")

    for node, arguments, code, message in (
            (worker, ["echo", "--", "x"], 125, "`arguments_from`"),
            (owner, ["sh"], 125, "no eligible node has this job"),
            (owner, ["key"], 1, "exited with status 1"),
            (owner, ["slow"], 125, "exceeded its timeout"),
            (owner, ["missing"], 125, "cannot run /no/such/program")):
        result = enr_job(node, "run", "--attempts", "1", *arguments)
        expect(result.returncode == code and message in result.stderr, f"{arguments}: {result}")

    hanging = submit(owner, "hang")
    pid = expect(until(lambda: lines(traces / "hang")), "the job does not start")[0]
    queued = submit(owner, "echo")
    expect(until(lambda: "no spare capacity" in details(owner, queued)["job"]["reason"]),
           "the budget does not hold a job back")
    equal(enr_job(owner, "cancel", hanging).returncode, 0)
    await_state(owner, queued, "succeeded")
    expect(until(lambda: not is_running(pid)), "a cancelled job's child is still running")

    result = enr_job(owner, "run", "flaky", "--attempts", "2", "--json")
    number = str(json.loads(result.stdout)["job"]["id"])
    equal((result.returncode, lines(traces / "flaky")), (7, ["1", "2"]))
    dead = enr_job(owner, "list", "--dead").stdout
    equal(len(dead.splitlines()), 1 + 5)
    owner.kill()
    owner.start()
    expect(until(lambda: enr_job(owner, "list", "--dead").stdout == dead), "dead letters are lost")
    expect("status 7\n\nno\n" in enr_job(owner, "show", number).stdout, "the output is lost")
    (traces / "fixed").touch()
    equal(enr_job(owner, "retry", number).returncode, 0)
    equal(lines(traces / "flaky"), ["1", "2", "1"])

    (traces / "hang").unlink()
    submit(owner, "hang")
    pid = expect(until(lambda: lines(traces / "hang")), "the job does not start")[0]
    worker.kill()
    expect(until(lambda: not is_running(pid)), "a job's child has outlived its node")


@check
def jobs_are_paid_for_and_survive_the_death_of_a_node(lab):
    traces = shared_directory(lab)
    wait = f"cd {traces}; echo $ENR_JOB_ATTEMPT >>$1; until [ -e $1.go ]; do sleep 0.2; done"
    nodes = lab.network(3, BUDGET + "".join([
        job("fixed", 'exit "$1"', 'arguments_from = ["members"]\nprice = 100'),
        job("scarce", f"set -- sold; {wait}", 'price = 50\nauction = "10s"', traces=traces),
        job("paid", wait, 'arguments_from = ["members"]\nprice = 30', traces=traces),
        job("wait", wait, 'arguments_from = ["members"]', traces=traces)]))
    seller, ada, bo = nodes

    def reserved(node):
        return json.loads(seller.request("GET", "/v1/balances")[1])["balances"][node.id]["reserved"]

    def snapshot():
        """Returns the wallets and the pool, once no credits are reserved."""
        state = seller.state()
        holdings = {name: credits["amount"] for name, credits in state["holdings"].items()}
        wallets = [state["balances"][node.id]["amount"] for node in nodes]
        return not holdings["reserved"] and wallets + [holdings["pool"]]

    def await_payment(before, buyer, price):
        """The pool gets 2 % tax, and a surcharge that depends on the measured latency."""
        def changes():
            after = snapshot()
            return after[0] == before[0] + price and [new - old for new, old in zip(after, before)]
        *seen, fees = expect(until(changes), lambda: f"{price} credits: {before} -> {snapshot()}")
        equal(seen[1:], [-price - fees if node is buyer else 0 for node in (ada, bo)])
        expect(price // 50 <= fees <= 5 * price, f"{fees} credits of fees on {price}")
        return snapshot()

    on_seller = ["--on", seller.id, "--attempts", "1"]
    expect(until(lambda: not list(pathlib.Path(seller.directory).glob("grants/*"))), "no grants")
    before = snapshot()
    result = enr_job(ada, "run", "fixed", *on_seller, "--max-price", "99", "0")
    expect(result.returncode == 125 and "asks for 100 credits" in result.stderr, str(result))
    result = enr_job(ada, "run", "scarce", *on_seller, "--max-price", "999999")
    expect(result.returncode == 125 and "too few credits" in result.stderr, str(result))
    equal(enr_job(ada, "run", "fixed", *on_seller, "--max-price", "100", "3").returncode, 3)
    await_payment(before, None, 0)
    equal(enr_job(ada, "run", "fixed", *on_seller, "--max-price", "500", "0").returncode, 0)
    before = await_payment(before, ada, 100)

    loser = submit(ada, "scarce", *on_seller, "--max-price", "200")
    winner = submit(bo, "scarce", *on_seller, "--max-price", "400")
    await_state(bo, winner, "running")
    expect(until(lambda: reserved(ada) == 0), "the loser's bid is not refunded")
    equal(enr_job(ada, "cancel", loser).returncode, 0)
    (traces / "sold.go").touch()
    equal(await_state(bo, winner, "succeeded")["job"]["price"], 200)
    before = await_payment(before, bo, 200)

    # An owner that restarts resumes the attempt, and pays for it.
    number = submit(ada, "paid", *on_seller, "--max-price", "30", "resumed")
    expect(until(lambda: lines(traces / "resumed")), "the job does not start")
    ada.kill()
    (traces / "resumed.go").touch()
    ada.start()
    await_state(ada, number, "succeeded")
    equal(lines(traces / "resumed"), ["1"])
    await_payment(before, ada, 30)

    # A job moves on if its worker dies.
    number = submit(ada, "wait", "--on", bo.id, "--on", seller.id, "moved")
    expect(until(lambda: lines(traces / "moved")), "the job does not start")
    first = next(node for node in nodes
                 if json.loads(node.request("GET", "/v1/jobs")[1])["running_here"])
    first.kill()
    (traces / "moved.go").touch()
    history = await_state(ada, number, "succeeded")["history"]
    expect("lost" in history[0]["outcome"] and history[0]["node"] != history[1]["node"],
           str(history))
    equal(lines(traces / "moved"), ["1", "2"])


@check
def a_service_waits_for_the_memory_of_a_job(lab):
    traces = shared_directory(lab)
    service = ('\n[[services]]\nname = "db"\ncommand = ["sleep", "600"]\nport = 9000\nmemory_mb = 80\n'
               'replication = "GpuSingleton"\n')
    node = lab.found("\n[budget]\nmemory_mb = 100\n" + service + job(
        "big", f"until [ -e {traces}/go ]; do sleep 0.1; done", "cpu_millicores = 100\nmemory_mb = 80", traces=traces))
    running, queued = submit(node, "big"), submit(node, "big")
    await_state(node, running, "running")
    expect(node.enr("service", "approve", "db", "r").succeeds(), "no approval")
    expect(until(lambda: "[budget]" in node.log()), "the service does not wait for the job")
    (traces / "go").touch()
    expect(until(lambda: node.has_logged("service.promoted")), "the service does not start")
    equal(details(node, queued)["job"]["state"], "queued")


if os.geteuid() != 0 and subprocess.run(["unshare", "-Um", "true"]).returncode != 0:
    print("needs user namespaces")
    sys.exit(77)
main()

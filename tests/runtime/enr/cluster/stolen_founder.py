# RUN
# CHECKS: 6
# SIMULATED
# LONG
# NEEDS: enr:node
"""The founder's laptop is stolen. The other two voters, which are no admins, revoke it by a
vote."""
from lab import pay_each_other, scenario, until

with scenario(on_machines=True) as lab:
    stolen, second, third = lab.network(3, rights=["--may-invite"])
    stolen.kill()
    lab.require("two voters pay", until(lambda: second.pays(third)))
    lab.verify("one vote of three does not revoke the founder",
               second.enr("revoke", stolen.id).succeeds() and not second.peer(stolen.id)["revoked"])
    lab.verify("a majority of the voters revokes the founder",
               third.enr("revoke", stolen.id).succeeds()
               and until(lambda: all(node.peer(stolen.id)["revoked"] for node in (second, third))))
    lab.verify("the other nodes still pay", pay_each_other(second, third))

    # The thief starts the node, which has not seen its revocation.
    stolen.start()
    lab.verify("the thief cannot pay", not stolen.pays(second)
               and (peer := second.peer(stolen.id))["revoked"] and not peer["connected"])
    stolen.enr("revoke", second.id)
    lab.verify("the thief cannot revoke another node",
               pay_each_other(second, third) and not third.peer(second.id)["revoked"])
    lab.verify("the network still grows", pay_each_other(third, lab.member(second)))

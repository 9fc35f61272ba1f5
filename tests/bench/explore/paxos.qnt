// docs/examples/protocols/paxos.dol in Quint. A proposal with ballot 0 stands for None.
module protocol {
  const BUG: bool
  pure val ACCEPTORS = 1.to(3)
  pure val BALLOTS = 1.to(3)
  pure val QUORUMS = ACCEPTORS.powerset().filter(q => q.size() == 2)
  pure val VALUES = Set("X", "Y")

  type Proposal = { ballot: int, value: str }

  var promised: int -> int
  var accepted: int -> Proposal
  var promises: (int, int) -> Proposal
  var proposals: int -> str
  var votes: Set[(int, int)]

  def isChosen(v) =
    proposals.keys().exists(b => proposals.get(b) == v and votes.filter(x => x._1 == b).size() >= 2)
  val safe = not(isChosen("X") and isChosen("Y"))

  action init = all {
    promised' = ACCEPTORS.mapBy(_ => 0),
    accepted' = ACCEPTORS.mapBy(_ => { ballot: 0, value: "" }),
    promises' = Map(), proposals' = Map(), votes' = Set(),
  }

  action promise(a, b) = all {
    b > promised.get(a),
    promised' = promised.set(a, b), promises' = promises.put((b, a), accepted.get(a)),
    accepted' = accepted, proposals' = proposals, votes' = votes,
  }

  def latest(b, quorum, own) = quorum.fold({ ballot: 0, value: own }, (best, a) =>
    if (promises.get((b, a)).ballot > best.ballot) promises.get((b, a)) else best)

  action propose(b, quorum, own) = all {
    not(proposals.keys().contains(b)),
    quorum.forall(a => promises.keys().contains((b, a))),
    proposals' = proposals.put(b, latest(b, quorum, own).value),
    promised' = promised, accepted' = accepted, promises' = promises, votes' = votes,
  }

  action accept(a, b) = all {
    proposals.keys().contains(b), b >= promised.get(a),
    promised' = if (BUG) promised else promised.set(a, b),
    accepted' = accepted.set(a, { ballot: b, value: proposals.get(b) }),
    votes' = votes.union(Set((b, a))), promises' = promises, proposals' = proposals,
  }

  // The simulator ends a run if no action is enabled for the values that it picked. Each action
  // therefore picks from the values for which it is enabled.
  action step = any {
    nondet x = tuples(ACCEPTORS, BALLOTS).filter(y => y._2 > promised.get(y._1)).oneOf()
    promise(x._1, x._2),

    nondet x = tuples(BALLOTS.exclude(proposals.keys()), QUORUMS, VALUES)
      .filter(y => y._2.forall(a => promises.keys().contains((y._1, a)))).oneOf()
    propose(x._1, x._2, x._3),

    nondet x = tuples(ACCEPTORS, proposals.keys()).filter(y => y._2 >= promised.get(y._1)).oneOf()
    accept(x._1, x._2),
  }
}

module correct { import protocol(BUG = false).* }
module buggy { import protocol(BUG = true).* }

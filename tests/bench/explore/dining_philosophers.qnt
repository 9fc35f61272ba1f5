// docs/examples/protocols/dining_philosophers.dol in Quint.
module protocol {
  const BUG: bool
  pure val N = 8
  pure val PHILOSOPHERS = 0.to(N - 1)
  pure val NOBODY = -1

  var owner: int -> int

  pure def forks(p) = if (BUG or p < N - 1) (p, (p + 1) % N) else (0, p)
  def nextFork(p) = if (owner.get(forks(p)._1) == p) forks(p)._2 else forks(p)._1
  def canTake(p) = owner.get(nextFork(p)) == NOBODY
  def isEating(p) = owner.get(nextFork(p)) == p

  val safe = PHILOSOPHERS.exists(p => canTake(p) or isEating(p))

  action init = owner' = PHILOSOPHERS.mapBy(_ => NOBODY)

  // The simulator ends a run if it picks a philosopher who cannot move, so pick only from the rest.
  action step = {
    nondet p = PHILOSOPHERS.filter(q => canTake(q) or isEating(q)).oneOf()
    if (canTake(p)) owner' = owner.set(nextFork(p), p)
    else owner' = owner.set(forks(p)._1, NOBODY).set(forks(p)._2, NOBODY)
  }
}

module correct { import protocol(BUG = false).* }
module buggy { import protocol(BUG = true).* }

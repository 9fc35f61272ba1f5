// docs/examples/protocols/peterson.dol in Quint.
module protocol {
  const BUG: bool

  type Location = Idle | Entering | Waiting | Critical

  var location: int -> Location
  var interested: Set[int]
  var turn: int

  val safe = not(location.get(0) == Critical and location.get(1) == Critical)

  action init = all { location' = Map(0 -> Idle, 1 -> Idle), interested' = Set(), turn' = 0 }

  action move(t, target, nextInterested, nextTurn) = all {
    location' = location.set(t, target), interested' = nextInterested, turn' = nextTurn,
  }

  action announce(t, target) = move(t, target, interested.union(Set(t)), turn)
  action giveWay(t, target) = move(t, target, interested, 1 - t)

  action step = {
    nondet t = Set(0, 1).oneOf()
    match location.get(t) {
      | Idle => if (BUG) giveWay(t, Entering) else announce(t, Entering)
      | Entering => if (BUG) announce(t, Waiting) else giveWay(t, Waiting)
      | Waiting =>
          val mayEnter = turn == t or not(interested.contains(1 - t))
          move(t, if (mayEnter) Critical else Waiting, interested, turn)
      | Critical => move(t, Idle, interested.exclude(Set(t)), turn)
    }
  }
}

module correct { import protocol(BUG = false).* }
module buggy { import protocol(BUG = true).* }

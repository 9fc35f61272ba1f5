// docs/examples/protocols/two_phase_commit.dol in Quint.
module protocol {
  const BUG: bool
  val PARTICIPANTS = 1.to(5)

  type Phase = Working | Prepared | Committed | Aborted
  type Message = Vote(int) | Commit | Abort

  var phase: int -> Phase
  var decided: bool
  var votes: Set[int]
  var sent: Set[Message]

  val safe = not(PARTICIPANTS.exists(p => phase.get(p) == Committed)
    and PARTICIPANTS.exists(p => phase.get(p) == Aborted))

  action init = all {
    phase' = PARTICIPANTS.mapBy(_ => Working), decided' = false, votes' = Set(), sent' = Set(),
  }

  action enter(p, target, messages) = all {
    phase' = phase.set(p, target), decided' = decided, votes' = votes, sent' = sent.union(messages),
  }

  action decide(message) = all {
    not(decided), phase' = phase, decided' = true, votes' = votes, sent' = sent.union(Set(message)),
  }

  action step = {
    nondet p = PARTICIPANTS.oneOf()
    any {
      all { phase.get(p) == Working, enter(p, Prepared, Set(Vote(p))) },
      all {
        phase.get(p) == Working or (BUG and phase.get(p) == Prepared), enter(p, Aborted, Set()),
      },
      all {
        not(decided), sent.contains(Vote(p)),
        phase' = phase, decided' = decided, votes' = votes.union(Set(p)), sent' = sent,
      },
      all { votes == PARTICIPANTS, decide(Commit) },
      decide(Abort),
      all { sent.contains(Commit), enter(p, Committed, Set()) },
      all { sent.contains(Abort), enter(p, Aborted, Set()) },
    }
  }
}

module correct { import protocol(BUG = false).* }
module buggy { import protocol(BUG = true).* }

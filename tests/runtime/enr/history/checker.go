// Command checker tests a history of enr for linearizability with Porcupine, region by region.
// docs/enr/how-to/simulation.md describes the input.
//
// It prints one line for each region. The exit status is 0 if every region is linearizable, 1 if
// one is not, and 2 if the input is invalid or the search timed out.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"math"
	"os"
	"sort"
	"time"

	"github.com/anishathalye/porcupine"
)

type event struct {
	Event, Node, To, Status, Source string
	ID, Region, Claim, Token        uint64
	Amount, Balance, Ms             int64
	Balances                        map[string]int64
	// The position in the file, which is the order of the events in real time.
	line int64
}

type wallet struct {
	balance int64
	// The transfers that are on their way to the wallet. A read determines how many have arrived.
	// An operation for each arrival would be equivalent, but would stay open for so long that the
	// search became exponential.
	inbound int64
}

// state is never modified, as Porcupine requires.
type state map[string]wallet

// A payment within a region is one operation. A transfer is a debit in the source region and an
// announcement in the destination region, which may credit it at any later time.
type (
	payment struct {
		from, to string // to is empty for a transfer
		amount   int64
	}
	announcement struct{ to string }
	read         struct {
		balances  map[string]int64
		isSettled bool // every transfer must have arrived
	}
)

func tax(amount int64) int64 { return amount * 2 / 100 }

func step(before state, input interface{}, transferAmount int64) (bool, state) {
	after := make(state, len(before))
	for owner, w := range before {
		after[owner] = w
	}
	add := func(owner string, credits, transfers int64) {
		after[owner] = wallet{after[owner].balance + credits, after[owner].inbound + transfers}
	}
	switch op := input.(type) {
	case payment:
		add(op.from, -op.amount-tax(op.amount), 0)
		if op.to != "" {
			add(op.to, op.amount, 0)
		}
	case announcement:
		add(op.to, 0, 1)
	case read:
		for owner, credits := range op.balances {
			if _, isKnown := before[owner]; !isKnown && credits != 0 {
				return false, nil
			}
		}
		for owner, w := range before {
			gain := op.balances[owner] - w.balance
			arrived := gain / transferAmount
			if gain < 0 || gain%transferAmount != 0 || arrived > w.inbound ||
				(op.isSettled && arrived < w.inbound) {
				return false, nil
			}
			add(owner, gain, -arrived)
		}
	}
	return true, after
}

type region struct {
	opening                            state
	operations                         []porcupine.Operation
	payments, transfers, reads, finals int
}

func (r *region) add(input interface{}, call, end int64) {
	r.operations = append(r.operations, porcupine.Operation{Input: input, Call: call, Return: end})
}

type history struct {
	regions        map[uint64]*region
	homes          map[string]*region
	transferAmount int64
}

func fail(format string, args ...interface{}) {
	fmt.Fprintf(os.Stderr, "checker: "+format+"\n", args...)
	os.Exit(2)
}

func readEvents(path string) (events []event) {
	file, err := os.Open(path)
	if err != nil {
		fail("%v", err)
	}
	defer file.Close()
	for decoder := json.NewDecoder(file); ; {
		e := event{line: int64(len(events) + 1)}
		if err := decoder.Decode(&e); err == io.EOF {
			return events
		} else if err != nil {
			fail("%s:%d: %v", path, e.line, err)
		}
		events = append(events, e)
	}
}

// addPayment leaves out a refused payment, so any effect that it had makes a read illegal. A
// payment without a result may take effect at any later time, or never.
func (h *history) addPayment(call, end event) {
	source, destination := h.homes[call.Node], h.homes[call.To]
	if source == nil || destination == nil {
		fail("line %d: unknown node", call.line)
	}
	switch end.Status {
	case "refused":
		return
	case "paid":
		source.payments++
	default:
		end.line = math.MaxInt64
	}
	if source == destination {
		source.add(payment{call.Node, call.To, call.Amount}, call.line, end.line)
		return
	}
	if h.transferAmount != 0 && h.transferAmount != call.Amount {
		fail("line %d: all transfers must have the same amount", call.line)
	}
	h.transferAmount = call.Amount
	source.add(payment{call.Node, "", call.Amount}, call.line, end.line)
	destination.add(announcement{call.To}, call.line, call.line)
	destination.transfers++
}

func build(events []event, source string) *history {
	h := &history{regions: map[uint64]*region{}, homes: map[string]*region{}}
	ends := map[uint64]event{}
	for _, e := range events {
		if e.Event == "return" {
			ends[e.ID] = e
		}
	}
	isSettled := false
	for _, e := range events {
		switch end := ends[e.ID]; e.Event {
		case "node":
			if h.regions[e.Region] == nil {
				h.regions[e.Region] = &region{opening: state{}}
			}
			h.homes[e.Node] = h.regions[e.Region]
			h.homes[e.Node].opening[e.Node] = wallet{balance: e.Balance}
		case "pay":
			h.addPayment(e, end)
		case "settled":
			isSettled = true
		case "read":
			r := h.regions[e.Region]
			if r == nil {
				fail("line %d: unknown region", e.line)
			}
			if end.Status == "ok" && end.Source == source {
				r.add(read{end.Balances, isSettled}, e.line, end.line)
				r.reads++
				if isSettled {
					r.finals++
				}
			}
		}
	}
	if h.transferAmount == 0 {
		h.transferAmount = 1
	}
	return h
}

func (h *history) check(r *region, timeout time.Duration) porcupine.CheckResult {
	model := porcupine.Model{
		Init: func() interface{} { return r.opening },
		Step: func(before, input, _ interface{}) (bool, interface{}) {
			return step(before.(state), input, h.transferAmount)
		},
		Equal: func(a, b interface{}) bool {
			for owner, w := range a.(state) {
				if b.(state)[owner] != w {
					return false
				}
			}
			return true
		},
	}
	return porcupine.CheckOperationsTimeout(model, r.operations, timeout)
}

func main() {
	source := flag.String("source", "leader", "check the reads from: leader, replica or snapshot")
	timeout := flag.Duration("timeout", time.Minute, "the time limit for each region")
	isLease := flag.Bool("lease", false, "the history is that of a service's lease")
	flag.Parse()
	if flag.NArg() != 1 {
		fail("usage: checker [-lease | -source SOURCE] [-timeout DURATION] HISTORY")
	}
	if *isLease {
		os.Exit(checkLease(readEvents(flag.Arg(0)), *timeout))
	}
	h := build(readEvents(flag.Arg(0)), *source)
	var ids []uint64
	for id := range h.regions {
		ids = append(ids, id)
	}
	if len(ids) == 0 {
		fail("the history has no nodes")
	}
	sort.Slice(ids, func(i, k int) bool { return ids[i] < ids[k] })
	status := 0
	for _, id := range ids {
		r, verdict := h.regions[id], "linearizable"
		switch h.check(r, *timeout) {
		case porcupine.Illegal:
			verdict, status = "illegal", 1
		case porcupine.Unknown:
			fail("region %d: the search timed out", id)
		}
		fmt.Printf("region %d: %s (%d payments, %d incoming transfers, %d reads, %d final reads)\n",
			id, verdict, r.payments, r.transfers, r.reads, r.finals)
	}
	os.Exit(status)
}

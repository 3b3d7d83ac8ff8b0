// Checks with Porcupine that a history of bids and reads is linearizable.
//
// It reads a JSON array of operations (history.ts) from standard input, and prints Ok, Illegal or Unknown (timed out).
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
)

type operation struct {
	Kind      string // "bid" or "read"
	AuctionID string
	CallUs    int64
	ReturnUs  int64
	Bidder    int
	Amount    int64  // the amount that was bid, or the price that was read
	Outcome   string // of a bid: "accepted", or the code of its refusal
	BidCount  int    // of a read
}

// An English auction with plain bids and an increment of 1.
type auction struct {
	price    int64
	leader   int
	bidCount int
}

func step(state auction, op operation) (bool, auction) {
	if op.Kind == "read" {
		return op.Amount == state.price && op.BidCount == state.bidCount, state
	}
	switch op.Outcome {
	case "accepted":
		return op.Amount > state.price, auction{op.Amount, op.Bidder, state.bidCount + 1}
	case "bid_too_low":
		return op.Amount <= state.price, state
	case "already_leading":
		return op.Bidder == state.leader, state
	}
	return false, state
}

func splitByAuction(history []porcupine.Operation) [][]porcupine.Operation {
	byAuction := map[string][]porcupine.Operation{}
	for _, op := range history {
		id := op.Input.(operation).AuctionID
		byAuction[id] = append(byAuction[id], op)
	}
	return slices.Collect(maps.Values(byAuction))
}

func main() {
	var recorded []operation
	if err := json.NewDecoder(os.Stdin).Decode(&recorded); err != nil {
		log.Fatal(err)
	}
	var history []porcupine.Operation
	for _, op := range recorded {
		history = append(history, porcupine.Operation{Input: op, Call: op.CallUs, Return: op.ReturnUs})
	}
	model := porcupine.Model{
		Partition: splitByAuction,
		Init:      func() any { return auction{leader: -1} },
		Step: func(state, input, _ any) (bool, any) {
			return step(state.(auction), input.(operation))
		},
	}
	fmt.Println(porcupine.CheckOperationsTimeout(model, history, 2*time.Minute))
}

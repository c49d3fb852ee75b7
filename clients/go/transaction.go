// The life of a transaction: its start with its options, its commit, and its rollback.

package main

import (
	"context"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/pingcap/kvproto/pkg/kvrpcpb"
	tikverr "github.com/tikv/client-go/v2/error"
	"github.com/tikv/client-go/v2/kv"
	"github.com/tikv/client-go/v2/oracle"
	"github.com/tikv/client-go/v2/tikv"
	txnkv "github.com/tikv/client-go/v2/txnkv/transaction"
)

const timestampBackoffMs = 15_000

type transaction struct {
	*txnkv.KVTxn
	session *session
	store   *tikv.KVStore
	ctx     context.Context
	mode    string
	options []string
	// The options that changed a request.
	used map[string]bool
	// The results of the reads of the current request.
	reads []any
	// Whether keys had a value, as far as an optimistic transaction's reads showed that.
	existed map[string]bool
	// The keys that the commit writes or locks, and those of them that were flushed.
	touched, flushed map[string]bool
	// The timestamp of lock requests; 0 before the first one.
	forUpdateTS uint64
	// The newest version in spite of which a fair lock was granted.
	conflictTS uint64
	// True once a statement has ended with a lock, so that the primary key no longer changes.
	hasPrimary bool
	// True if a key must be absent, and is not written.
	hasCheck bool
}

func (s *session) begin(asked request) (*transaction, response) {
	t := &transaction{
		session: s, store: s.store(asked.Options), mode: asked.Mode, options: asked.Options,
		used: map[string]bool{}, existed: map[string]bool{}, touched: map[string]bool{}, flushed: map[string]bool{},
	}
	t.ctx = context.Background()
	if asked.TimeoutMs > 0 {
		// Only the deadline ends it, because client-go's background work still uses it.
		ctx, cancel := context.WithTimeout(t.ctx, time.Duration(asked.TimeoutMs)*time.Millisecond)
		context.AfterFunc(ctx, cancel)
		t.ctx = ctx
	}
	if err := t.start(asked.StalenessMs); err != nil {
		return nil, t.result("fail", err)
	}
	if err := t.execute(asked.Statements); err != nil {
		t.rollBack()
		return nil, t.result("fail", err)
	}
	return t, response{Type: "ok", Reads: t.reads}
}

func (t *transaction) start(stalenessMs int64) (err error) {
	startTS := uint64(math.MaxUint64)
	if t.mode != "latest" {
		if startTS, err = t.timestamp(); err != nil {
			return err
		}
	}
	options := []tikv.TxnOption{tikv.WithStartTS(startTS - oracle.ComposeTS(stalenessMs, 0))}
	if t.mode == "optimistic" && t.has("pipelined") {
		options = append(options, tikv.WithPipelinedMemDB())
	}
	if t.KVTxn, err = t.store.Begin(options...); err != nil {
		return err
	}
	t.session.clock.follow(t.KVTxn)
	t.uses("tidb")
	if t.mode == "pessimistic" {
		t.SetPessimistic(true)
	}
	if t.has("assertions") {
		t.SetAssertionLevel(kvrpcpb.AssertionLevel_Strict)
	}
	if t.mode == "stale" {
		t.GetSnapshot().SetIsStalenessReadOnly(true)
		t.GetSnapshot().SetReplicaRead(kv.ReplicaReadMixed)
	} else if t.uses("follower-reads") {
		t.GetSnapshot().SetReplicaRead(kv.ReplicaReadFollower)
	}
	return nil
}

func (t *transaction) commit(statements []statement) response {
	if err := t.execute(statements); err != nil {
		t.rollBack()
		return t.result("fail", err)
	}
	t.finishStatement()
	writes := len(t.touched) > 0
	// Locks alone cannot show that an existence check passed, but client-go relies on them.
	mayBeAsync := t.has("client-go") || !t.hasCheck
	if !t.IsPipelined() && (writes || t.hasCheck && mayBeAsync) {
		isAsync, isOnePC := mayBeAsync && t.uses("async-commit"), t.uses("one-pc")
		t.SetEnableAsyncCommit(isAsync)
		t.SetEnable1PC(isOnePC)
		t.SetCausalConsistency((isAsync || isOnePC) && t.uses("causal"))
	}
	var info txnkv.TxnInfo
	t.SetCommitCallback(func(json string, _ error) { info = read[txnkv.TxnInfo]([]byte(json)) })
	t.session.commits.watch(t.StartTS())
	err := t.Commit(t.ctx)
	// A search of interleavings judges client-go by what it tells its application.
	isCareful := t.session.clock == nil && !t.has("client-go")
	switch {
	case err == nil:
		result := t.result("ok", nil)
		result.Reads, result.ForUpdateTS = t.reads, t.forUpdateTS
		if t.mode != "latest" {
			result.StartTS = t.StartTS()
		}
		if writes {
			result.CommitTS = info.CommitTS
		}
		return result
	case tikverr.IsErrorUndetermined(err), isCareful && t.session.commits.mayBeCommitted():
		return t.result("info", err)
	}
	return t.result("fail", err)
}

// rollBack removes the locks in the background.
func (t *transaction) rollBack() {
	go func() {
		if t.IsInAggressiveLockingMode() {
			t.CancelAggressiveLocking(t.ctx)
		}
		// Locks that are left expire.
		_ = t.Rollback()
	}()
}

func (t *transaction) result(outcome string, err error) response {
	if t.session.commits.hasResolvedRegion.Swap(false) {
		t.uses("region-resolve")
	}
	result := response{Type: outcome, Used: slices.Sorted(maps.Keys(t.used))}
	if err != nil {
		result.Error = describe(err)
	}
	return result
}

func (t *transaction) timestamp() (uint64, error) {
	backoffer := tikv.NewBackofferWithVars(t.ctx, timestampBackoffMs, nil)
	return t.store.GetTimestampWithRetry(backoffer, oracle.GlobalTxnScope)
}

func (t *transaction) has(option string) bool {
	return slices.Contains(t.options, option)
}

// uses is like has, where the option is about to change a request.
func (t *transaction) uses(option string) bool {
	if t.has(option) {
		t.used[option] = true
	}
	return t.has(option)
}

// Takes locks statement by statement, as TiDB does.
//
// A statement that meets a newer version or a live lock is retried with a newer timestamp. With fair
// locking it keeps the locks that it needs again.

package main

import (
	"errors"
	"slices"
	"time"

	"github.com/pingcap/kvproto/pkg/kvrpcpb"
	tikverr "github.com/tikv/client-go/v2/error"
	"github.com/tikv/client-go/v2/kv"
)

const (
	// Under a scheduler a statement fails after this many attempts. Otherwise it has a deadline.
	attemptsMax = 4
	// The time for which a lock request waits in the store.
	scheduledWaitMs = 100
	waitMs          = 1000
)

type purpose int

const (
	toWrite purpose = iota
	toRead
	toInsert
	toShare
	ifExists
)

func (t *transaction) lockOne(key []byte, why purpose) error {
	if _, isOwn := t.written(key); isOwn {
		return nil
	}
	if t.IsPessimistic() {
		_, err := t.lock(why, key)
		return err
	}
	// client-go forgets which keys it has flushed, and flushes the lock over the write.
	if t.flushed[string(key)] && !t.has("client-go") {
		return nil
	}
	t.touched[string(key)] = true
	return t.LockKeys(t.ctx, kv.NewLockCtx(0, kv.LockNoWait, time.Now()), key)
}

// lock takes pessimistic locks, and returns the values that the stores sent.
func (t *transaction) lock(why purpose, keys ...[]byte) (_ map[string]kv.ReturnedValue, err error) {
	isNew := func(key []byte) bool { return !t.flags(key).HasLocked() }
	if slices.ContainsFunc(keys, isNew) && t.uses("new-lock-ts") {
		if err := t.renewTimestamp(); err != nil {
			return nil, err
		}
	}
	for attempts := 1; ; attempts++ {
		returned, err := t.attempt(why, keys)
		if err == nil {
			t.finishStatement()
			return returned, nil
		}
		if !isRetryable(err) || t.session.clock != nil && attempts == attemptsMax {
			return nil, err
		}
		if err := t.retryStatement(); err != nil {
			return nil, err
		}
	}
}

// firstAttempt locks keys for a statement that is then retried, whether that succeeds or not.
func (t *transaction) firstAttempt(texts []text) error {
	t.uses("statement-retries")
	var keys [][]byte
	for _, key := range texts {
		keys = append(keys, key)
	}
	together := max(len(keys), 1)
	if t.has("fair-locking") {
		together = 1
	}
	for part := range slices.Chunk(keys, together) {
		if _, err := t.attempt(toWrite, part); isRetryable(err) {
			break
		} else if err != nil {
			return err
		}
	}
	return t.retryStatement()
}

func (t *transaction) attempt(why purpose, keys [][]byte) (map[string]kv.ReturnedValue, error) {
	isFair := len(keys) == 1 && why != toShare && t.uses("fair-locking")
	if !isFair {
		t.finishStatement()
	} else if !t.IsInAggressiveLockingMode() {
		t.StartAggressiveLocking()
	}
	t.forUpdateTS = max(t.forUpdateTS, t.StartTS())
	lock := kv.NewLockCtx(t.forUpdateTS, t.lockWaitMs(), time.Now())
	// A lock that is kept from the last attempt must know whether its key exists.
	if t.has("assertions") || isFair && why == toInsert {
		lock.InitCheckExistence(len(keys))
	}
	switch why {
	case toRead:
		lock.InitReturnValues(len(keys))
	case toInsert:
		t.GetMemBuffer().UpdateFlags(keys[0], kv.SetPresumeKeyNotExists)
	case toShare:
		t.uses("shared-locks")
		lock.InShareMode = true
	case ifExists:
		t.uses("lock-if-exists")
		lock.InitReturnValues(len(keys))
		lock.LockOnlyIfExists = true
	}
	if err := t.LockKeys(t.ctx, lock, keys...); err != nil {
		return nil, err
	}
	if ts := lock.MaxLockedWithConflictTS; ts != 0 {
		t.conflictTS = max(t.conflictTS, ts)
		reason := kvrpcpb.WriteConflict_PessimisticRetry
		return nil, tikverr.NewErrWriteConflictWithArgs(t.StartTS(), 0, ts, keys[0], reason)
	}
	if !isFair {
		t.noteLocks()
	}
	return lock.Values, nil
}

func (t *transaction) lockWaitMs() int64 {
	switch {
	case t.uses("lock-waits") && t.session.clock != nil:
		return scheduledWaitMs
	case t.session.clock != nil:
		return kv.LockNoWait
	}
	return waitMs
}

func isRetryable(err error) bool {
	return tikverr.IsErrWriteConflict(err) ||
		errors.Is(err, tikverr.ErrLockAcquireFailAndNoWaitSet) || errors.Is(err, tikverr.ErrLockWaitTimeout)
}

func (t *transaction) retryStatement() error {
	if t.IsInAggressiveLockingMode() {
		t.RetryAggressiveLocking(t.ctx)
	}
	return t.renewTimestamp()
}

func (t *transaction) renewTimestamp() error {
	now, err := t.timestamp()
	t.forUpdateTS = max(t.forUpdateTS, now, t.conflictTS)
	return err
}

// finishStatement keeps the fair locks of the statement's last attempt until the commit.
func (t *transaction) finishStatement() {
	if t.IsInAggressiveLockingMode() {
		t.DoneAggressiveLocking(t.ctx)
		t.noteLocks()
	}
}

func (t *transaction) noteLocks() {
	for it := t.GetMemBuffer().GetMemDB().IterWithFlags(nil, nil); it.Valid(); _ = it.Next() {
		if it.Flags().HasLocked() {
			t.touched[string(it.Key())], t.hasPrimary = true, true
		}
	}
}

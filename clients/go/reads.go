// Point reads and scans, with the transaction's own writes on top of its snapshot.

package main

import (
	"bytes"
	"slices"

	tikverr "github.com/tikv/client-go/v2/error"
	"github.com/tikv/client-go/v2/kv"
	"github.com/tikv/client-go/v2/txnkv/txnsnapshot"
)

// read returns the value of each key, or nil.
func (t *transaction) read(keys ...[]byte) ([]text, error) {
	// TiDB never combines it with follower reads, for which the leader would not check its locks in memory.
	checksTS := t.mode != "stale" && !t.has("follower-reads") && t.uses("check-ts-reads")
	if checksTS {
		t.GetSnapshot().SetIsolationLevel(txnsnapshot.RCCheckTS)
	}
	found, err := t.get(keys)
	t.GetSnapshot().SetIsolationLevel(txnsnapshot.SI)
	if checksTS && tikverr.IsErrWriteConflict(err) {
		// TiDB retries a read that failed its check, without the check.
		found, err = t.get(keys)
	}
	if err != nil {
		return nil, err
	}
	values := make([]text, len(keys))
	for i, key := range keys {
		// A buffered value is overwritten in place by the next write of its key.
		values[i] = orNil(bytes.Clone(found[string(key)].Value))
		if _, isOwn := t.written(key); !isOwn && !t.IsPessimistic() {
			t.existed[string(key)] = values[i] != nil
		}
	}
	return values, nil
}

func (t *transaction) get(keys [][]byte) (map[string]kv.ValueEntry, error) {
	var ofOne []kv.GetOption
	var ofBatch []kv.BatchGetOption
	if t.uses("commit-ts-reads") {
		ofOne, ofBatch = append(ofOne, kv.WithReturnCommitTS()), append(ofBatch, kv.WithReturnCommitTS())
	}
	keys = slices.CompactFunc(slices.SortedFunc(slices.Values(keys), bytes.Compare), bytes.Equal)
	if len(keys) > 1 {
		return t.BatchGet(t.ctx, keys, ofBatch...)
	}
	entry, err := t.Get(t.ctx, keys[0], ofOne...)
	if tikverr.IsErrNotFound(err) {
		return nil, nil
	}
	return map[string]kv.ValueEntry{string(keys[0]): entry}, err
}

// readLocked reads a key so that the transaction fails if another one writes it before the commit.
func (t *transaction) readLocked(key []byte) (text, error) {
	if value, isOwn := t.written(key); isOwn {
		return value, nil
	}
	if !t.IsPessimistic() {
		values, err := t.read(key)
		if err != nil {
			return nil, err
		}
		return values[0], t.lockOne(key, toWrite)
	}
	returned, err := t.lock(toRead, key)
	if err != nil || !returned[string(key)].AlreadyLocked {
		return orNil(returned[string(key)].Value), err
	}
	// The key was locked earlier, without its value.
	entry, err := t.store.GetSnapshot(t.forUpdateTS).Get(t.ctx, key)
	if tikverr.IsErrNotFound(err) {
		return nil, nil
	}
	return entry.Value, err
}

func (t *transaction) scan(start []byte, within scanArgument) ([][2]text, error) {
	open, from, to := t.Iter, start, []byte(orNil(within.End))
	if within.Reverse {
		open, from, to = t.IterReverse, to, from
	}
	iterator, err := open(from, to)
	if err != nil {
		return nil, err
	}
	defer iterator.Close()
	pairs := [][2]text{}
	for ; err == nil && iterator.Valid(); err = iterator.Next() {
		pairs = append(pairs, [2]text{bytes.Clone(iterator.Key()), bytes.Clone(iterator.Value())})
		if len(pairs) == within.Limit {
			break
		}
	}
	return pairs, err
}

// written returns the transaction's own buffered write to a key.
func (t *transaction) written(key []byte) (value text, isOwn bool) {
	value, err := t.GetMemBuffer().GetLocal(t.ctx, key)
	return orNil(bytes.Clone(value)), err == nil
}

// orNil maps client-go's empty value, which stands for none, to nil.
func orNil(value []byte) text {
	if len(value) == 0 {
		return nil
	}
	return value
}

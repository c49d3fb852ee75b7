// Executes statements with the calls and key flags that TiDB uses for them.

package main

import (
	"fmt"
	"maps"
	"slices"

	"github.com/tikv/client-go/v2/kv"
)

func (t *transaction) execute(statements []statement) error {
	t.reads = nil
	for len(statements) > 0 {
		if keys := leadingKeys(statements, "r"); len(keys) > 0 {
			values, err := t.read(keys...)
			if err != nil {
				return err
			}
			for _, value := range values {
				t.reads = append(t.reads, value)
			}
			statements = statements[len(keys):]
			continue
		}
		writes := slices.DeleteFunc(leadingKeys(statements, "w", "delete"), func(key []byte) bool {
			_, isOwn := t.written(key)
			return isOwn
		})
		if len(writes) > 1 && t.IsPessimistic() && t.uses("batch-locks") {
			if _, err := t.lock(toWrite, writes...); err != nil {
				return err
			}
		}
		if err := t.executeOne(statements[0]); err != nil {
			return err
		}
		statements = statements[1:]
	}
	return nil
}

// leadingKeys returns the keys of the first statements, as long as they have one of these names.
func leadingKeys(statements []statement, names ...string) (keys [][]byte) {
	for _, it := range statements {
		if !slices.Contains(names, it.name) {
			break
		}
		keys = append(keys, it.key)
	}
	return keys
}

func (t *transaction) executeOne(it statement) error {
	switch it.name {
	case "r-locked":
		value, err := t.readLocked(it.key)
		t.reads = append(t.reads, value)
		return err
	case "scan":
		pairs, err := t.scan(it.key, read[scanArgument](it.argument))
		t.reads = append(t.reads, pairs)
		return err
	case "w":
		return t.write(it.key, read[text](it.argument))
	case "w-unlocked":
		return t.buffer(it.key, read[text](it.argument))
	case "delete":
		return t.write(it.key, nil)
	case "append":
		list, err := t.readLocked(it.key)
		if err != nil {
			return err
		}
		if list != nil {
			list = slices.Concat(list, text(" "))
		}
		return t.write(it.key, slices.Concat(list, read[text](it.argument)))
	case "insert":
		return t.insert(it.key, read[text](it.argument))
	case "assert-absent":
		if t.IsPessimistic() {
			return fmt.Errorf("an existence check needs an optimistic transaction")
		}
		return t.insert(it.key, nil)
	case "lock":
		return t.lockOne(it.key, toWrite)
	case "shared-lock":
		if t.hasPrimary {
			return t.lockOne(it.key, toShare)
		}
		return t.lockOne(it.key, toWrite)
	case "lock-if-exists":
		if t.IsPessimistic() {
			return t.lockOne(it.key, ifExists)
		}
	case "attempt":
		if t.IsPessimistic() {
			return t.firstAttempt(read[[]text](it.argument))
		}
	case "flush":
		if t.IsPipelined() {
			return t.flush()
		}
	default:
		return fmt.Errorf("there is no statement %q", it.name)
	}
	return nil
}

// write puts a value, or with nil deletes the key.
func (t *transaction) write(key []byte, value text) error {
	if flags := t.flags(key); value == nil && flags.HasPresumeKeyNotExists() && !flags.HasLocked() {
		return fmt.Errorf("%s must be absent, so it can only be written", key)
	}
	if t.IsPessimistic() {
		if err := t.lockOne(key, toWrite); err != nil {
			return err
		}
	}
	return t.buffer(key, value)
}

func (t *transaction) buffer(key []byte, value text, flags ...kv.FlagsOp) error {
	t.touched[string(key)] = true
	existed, isKnown := t.existed[string(key)]
	if current := t.flags(key); current.HasPresumeKeyNotExists() {
		existed, isKnown = false, true
	} else if t.IsPessimistic() {
		existed, isKnown = current.HasLockedValueExists(), current.HasLocked()
	}
	// Each write clears this flag, although the key still has no lock.
	if t.flags(key).HasNeedConstraintCheckInPrewrite() {
		flags = append(flags, kv.SetNeedConstraintCheckInPrewrite)
	}
	// An assertion is about the committed state, and only the first flush checks that.
	if isKnown && !t.flushed[string(key)] && t.uses("assertions") {
		assertion := kv.SetAssertNotExist
		if existed {
			assertion = kv.SetAssertExist
		}
		flags = append(flags, assertion)
	}
	if value == nil {
		return t.GetMemBuffer().DeleteWithFlags(key, flags...)
	}
	return t.GetMemBuffer().SetWithFlags(key, value, flags...)
}

// insert lets the transaction commit only if a key has no value. With nil it does not write the key.
func (t *transaction) insert(key []byte, value text) error {
	var flags []kv.FlagsOp
	_, isOwn := t.written(key)
	switch {
	case isOwn || t.flushed[string(key)] || t.flags(key).HasLocked():
		if current, err := t.readLocked(key); err != nil {
			return err
		} else if current != nil {
			return fmt.Errorf("%s already exists", key)
		} else if value == nil {
			return nil
		}
	case value == nil:
		// client-go checks a key that was inserted and then deleted.
		t.hasCheck = true
		return t.GetMemBuffer().DeleteWithFlags(key, kv.SetPresumeKeyNotExists)
	case !t.IsPessimistic():
		t.GetMemBuffer().UpdateFlags(key, kv.SetPresumeKeyNotExists)
	case t.hasPrimary && t.uses("lazy-inserts"):
		t.GetMemBuffer().UpdateFlags(key, kv.SetPresumeKeyNotExists)
		flags = append(flags, kv.SetNeedConstraintCheckInPrewrite)
	default:
		if _, err := t.lock(toInsert, key); err != nil {
			return err
		}
	}
	return t.buffer(key, value, flags...)
}

func (t *transaction) flush() error {
	t.uses("pipelined")
	maps.Copy(t.flushed, t.touched)
	if _, err := t.GetMemBuffer().Flush(true); err != nil {
		return err
	}
	return t.GetMemBuffer().FlushWait()
}

func (t *transaction) flags(key []byte) kv.KeyFlags {
	// The only error is that the key has none.
	flags, _ := t.GetMemBuffer().GetFlags(key)
	return flags
}

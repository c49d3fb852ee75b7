// Adapts client-go to the tester's scheduler, which holds every call and moves PD's clock.
//
// Only timing is changed: client-go does nothing because of a timer, and its idea of the time follows
// PD's. Heartbeats are the exception. They are still sent every 10 s of real time.

package main

import (
	"context"
	"reflect"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/pingcap/failpoint"
	"github.com/pingcap/log"
	"github.com/tikv/client-go/v2/config"
	"github.com/tikv/client-go/v2/oracle"
	"github.com/tikv/client-go/v2/oracle/oracles"
	"github.com/tikv/client-go/v2/tikv"
	txnkv "github.com/tikv/client-go/v2/txnkv/transaction"
	"github.com/tikv/client-go/v2/util"
	"go.uber.org/zap/zapcore"
)

// A request for a timestamp may wait at the gate for this long.
const pdTimeoutSeconds = 3600

func configureForScheduler() error {
	config.UpdateGlobal(func(it *config.Config) {
		it.TiKVClient.MaxBatchSize = 0
		it.TiKVClient.GrpcConnectionCount = 1
		it.PDClient.PDServerTimeout = pdTimeoutSeconds
	})
	// The tester waits until every thread sleeps, and idle processors spin.
	runtime.GOMAXPROCS(1)
	// Every injected error, and the end of every session, would be logged with a stack trace.
	log.SetLevel(zapcore.DPanicLevel)
	// Backoffs still count towards their limits.
	util.EnableFailpoints()
	return failpoint.Enable("tikvclient/fastBackoffBySkipSleep", "return")
}

// scheduledClock is an oracle that refreshes its timestamp when that is needed, not periodically.
type scheduledClock struct {
	oracle.Oracle
	// The time by which PD's clock has moved since the last timestamp.
	aheadMs     atomic.Int64
	transaction atomic.Pointer[txnkv.KVTxn]
}

func newScheduledClock(pd *tikv.CodecPDClient) (*scheduledClock, error) {
	inner, err := oracles.NewPdOracle(pd, &oracles.PDOracleOptions{UpdateInterval: time.Hour, NoUpdateTS: true})
	return &scheduledClock{Oracle: inner}, err
}

// Close does nothing, because each store of a session calls it, and the oracle has no background work.
func (*scheduledClock) Close() {}

// follow makes a transaction age with PD's clock.
func (c *scheduledClock) follow(transaction *txnkv.KVTxn) {
	if c != nil {
		c.transaction.Store(transaction)
	}
}

// advance is called only while all other goroutines wait at the gate.
func (c *scheduledClock) advance(ms int64) {
	c.aheadMs.Add(ms)
	if transaction := c.transaction.Load(); transaction != nil {
		// The TTL of locks and the window of an async commit count from this field, which has no setter.
		field := reflect.ValueOf(transaction).Elem().FieldByName("startTime")
		began := reflect.NewAt(field.Type(), field.Addr().UnsafePointer()).Interface().(*time.Time)
		*began = began.Add(-time.Duration(ms) * time.Millisecond)
	}
}

func (c *scheduledClock) GetTimestamp(ctx context.Context, option *oracle.Option) (uint64, error) {
	timestamp, err := c.Oracle.GetTimestamp(ctx, option)
	if err == nil {
		c.aheadMs.Store(0)
	}
	return timestamp, err
}

func (c *scheduledClock) GetLowResolutionTimestamp(ctx context.Context, option *oracle.Option) (uint64, error) {
	return c.GetTimestamp(ctx, option)
}

func (c *scheduledClock) UntilExpired(lockTS, ttlMs uint64, option *oracle.Option) int64 {
	return c.Oracle.UntilExpired(lockTS, ttlMs, option) - c.aheadMs.Load()
}

func (c *scheduledClock) IsExpired(lockTS, ttlMs uint64, option *oracle.Option) bool {
	return c.UntilExpired(lockTS, ttlMs, option) <= 0
}

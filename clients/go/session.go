// Version 2 of the protocol: serves one transaction at a time.

package main

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/pingcap/kvproto/pkg/kvrpcpb"
	"github.com/tikv/client-go/v2/config"
	"github.com/tikv/client-go/v2/oracle"
	"github.com/tikv/client-go/v2/tikv"
	"github.com/tikv/client-go/v2/tikvrpc"
)

// session is an instance of client-go, with its caches and background work.
type session struct {
	lifetime
	pd      *tikv.CodecPDClient
	commits *commitWatcher
	work    chan request
	// Guards the stores, and orders the responses with the end of the session.
	mutex sync.Mutex
	// A store's way to resolve locks is fixed when it is created. The key is true for region-resolve.
	stores map[bool]*tikv.KVStore
	// Nil unless a scheduler drives this process.
	clock *scheduledClock
}

var liteThreshold = config.DefaultTiKVClient().ResolveLockLiteThreshold

func serveTransactions(hello handshake) {
	shared, err := connect(hello)
	if err != nil {
		reject(err)
	}
	s := shared.newSession()
	respond(abilities(hello))
	// The tester also moves the clock and resets while a request is in progress.
	for {
		switch asked := receive[request](); asked.F {
		case "clock":
			s.clock.advance(asked.AdvanceMs)
		case "reset":
			s.end()
			s = shared.newSession()
			respond(response{Type: "reset"})
		default:
			s.work <- asked
		}
	}
}

func (c *connection) newSession() *session {
	s := &session{work: make(chan request, 1), stores: map[bool]*tikv.KVStore{}}
	s.commits = &commitWatcher{Client: sessionStores{c.stores, &s.lifetime}}
	var err error
	if s.pd, err = c.withCodec(sessionPD{c.pd, &s.lifetime}); err != nil {
		reject(err)
	}
	if c.hello.Scheduled {
		s.isStarting.Store(true)
		if s.clock, err = newScheduledClock(s.pd); err != nil {
			reject(err)
		}
		s.isStarting.Store(false)
	} else {
		// Later, a fault could keep PD from responding.
		s.open(false)
		s.open(true)
	}
	go s.serve()
	return s
}

// open does what txnkv.NewClient does, except that it does not look for TiDB's GC safe point in
// PD's etcd: no TiDB runs here, and the embedded PD has no etcd.
func (s *session) open(resolvesRegions bool) *tikv.KVStore {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if store := s.stores[resolvesRegions]; store != nil {
		return store
	}
	config.UpdateGlobal(func(it *config.Config) {
		it.TiKVClient.ResolveLockLiteThreshold = liteThreshold
		if resolvesRegions {
			it.TiKVClient.ResolveLockLiteThreshold = 0
		}
	})
	s.isStarting.Store(s.clock != nil)
	defer s.isStarting.Store(false)
	store, err := tikv.NewKVStore("jepsen-tikv", s.pd, tikv.NewMockSafePointKV(), s.commits)
	if err != nil {
		reject(err)
	}
	if s.clock != nil {
		store.GetOracle().Close()
		store.SetOracle(s.clock)
	}
	s.stores[resolvesRegions] = store
	return store
}

// end abandons the request in progress, which then gets no response.
func (s *session) end() {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	s.hasEnded.Store(true)
	close(s.work)
	for _, store := range s.stores {
		// It waits for the store's background work.
		go store.Close()
	}
}

func (s *session) respond(result response) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if !s.hasEnded.Load() {
		respond(result)
	}
}

func (s *session) serve() {
	var open *transaction
	for asked := range s.work {
		var result response
		switch asked.F {
		case "begin":
			open, result = s.begin(asked)
		case "commit":
			result = open.commit(asked.Statements)
		case "rollback":
			open.rollBack()
			result = response{Type: "ok"}
		case "resolve-locks":
			result = response{Type: "ok"}
			if err := s.resolveLocks(asked); err != nil {
				result = response{Type: "fail", Error: err.Error()}
			}
		default:
			exit(fmt.Sprintf("there is no request %q", asked.F))
		}
		s.respond(result)
	}
}

// store applies the options that client-go does not set for each transaction.
func (s *session) store(options []string) *tikv.KVStore {
	origin := kvrpcpb.RequestOrigin_RequestOriginUnknown
	if slices.Contains(options, "tidb") {
		origin = kvrpcpb.RequestOrigin_RequestOriginTiDB
	}
	tikvrpc.SetDefaultRequestOrigin(origin)
	return s.open(slices.Contains(options, "region-resolve"))
}

// resolveLocks is the first phase of GC.
func (s *session) resolveLocks(asked request) error {
	store := s.store(asked.Options)
	safePoint, err := store.CurrentTimestamp(oracle.GlobalTxnScope)
	if err != nil {
		return err
	}
	resolver := tikv.NewRegionLockResolver("jepsen-tikv", store)
	for _, keys := range asked.Ranges {
		_, err := tikv.ResolveLocksForRange(context.Background(), resolver, safePoint, keys[0], keys[1],
			tikv.NewGcResolveLockMaxBackoffer, tikv.GCScanLockLimit)
		if err != nil {
			return err
		}
	}
	return nil
}

// Version 2 of the protocol: connects to the cluster, and serves one transaction at a time.

package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/pingcap/kvproto/pkg/kvrpcpb"
	"github.com/tikv/client-go/v2/config"
	"github.com/tikv/client-go/v2/oracle"
	"github.com/tikv/client-go/v2/tikv"
	"github.com/tikv/client-go/v2/tikvrpc"
)

type session struct {
	// A store's way to resolve locks is fixed when it is created: by key, or with region-resolve.
	byKey, byRegion *tikv.KVStore
	commits         *commitWatcher
	// Nil unless a scheduler drives this process.
	clock *scheduledClock
}

func serveTransactions(hello handshake) {
	s, err := connect(hello)
	if err != nil {
		reject(err)
	}
	respond(abilities(hello))
	// The clock also moves while a request is in progress.
	work := make(chan request, 1)
	go s.serve(work)
	for {
		if asked := receive[request](); asked.F == "clock" {
			s.clock.advance(asked.AdvanceMs)
		} else {
			work <- asked
		}
	}
}

// connect does what txnkv.NewClient does, except that it does not look for TiDB's GC safe point in
// PD's etcd: no TiDB runs here, and the embedded PD has no etcd.
func connect(hello handshake) (*session, error) {
	s := &session{}
	if hello.Scheduled {
		if err := configureForScheduler(); err != nil {
			return nil, err
		}
	}
	plain, err := tikv.NewPDClient(hello.PD)
	if err != nil {
		return nil, err
	}
	pd := tikv.NewCodecPDClient(tikv.ModeTxn, plain)
	if hello.APIVersion == 2 {
		if pd, err = tikv.NewCodecPDClientWithKeyspace(tikv.ModeTxn, plain, hello.Keyspace); err != nil {
			return nil, err
		}
	}
	security := tikv.WithSecurity(config.GetGlobalConfig().Security)
	s.commits = &commitWatcher{Client: tikv.NewRPCClient(security, tikv.WithCodec(pd.GetCodec()))}
	if s.byKey, err = tikv.NewKVStore("by-key", pd, tikv.NewMockSafePointKV(), s.commits); err != nil {
		return nil, err
	}
	config.UpdateGlobal(func(it *config.Config) { it.TiKVClient.ResolveLockLiteThreshold = 0 })
	if s.byRegion, err = tikv.NewKVStore("by-region", pd, tikv.NewMockSafePointKV(), s.commits); err != nil {
		return nil, err
	}
	if hello.Scheduled {
		s.clock, err = installClock(s.byKey, s.byRegion)
	}
	return s, err
}

func (s *session) serve(work <-chan request) {
	var open *transaction
	for asked := range work {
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
		respond(result)
	}
}

// store applies the options that client-go does not set for each transaction.
func (s *session) store(options []string) *tikv.KVStore {
	origin := kvrpcpb.RequestOrigin_RequestOriginUnknown
	if slices.Contains(options, "tidb") {
		origin = kvrpcpb.RequestOrigin_RequestOriginTiDB
	}
	tikvrpc.SetDefaultRequestOrigin(origin)
	if slices.Contains(options, "region-resolve") {
		return s.byRegion
	}
	return s.byKey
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

package main

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/pingcap/kvproto/pkg/errorpb"
	"github.com/pingcap/kvproto/pkg/kvrpcpb"
	"github.com/tikv/client-go/v2/tikv"
	"github.com/tikv/client-go/v2/tikvrpc"
)

// exchange is a request and its response, which is nil if it was lost.
type exchange struct {
	tikv.Client
	request, response any
}

func (e exchange) SendRequest(context.Context, string, *tikvrpc.Request, time.Duration) (*tikvrpc.Response, error) {
	if e.response == nil {
		return nil, errors.New("timed out")
	}
	return &tikvrpc.Response{Resp: e.response}, nil
}

func TestOnlyARejectionOfEveryCopyIsADefiniteFailure(t *testing.T) {
	prewrite := func(key string, isAsync bool, response any) exchange {
		mutations := []*kvrpcpb.Mutation{{Key: []byte(key)}}
		request := &kvrpcpb.PrewriteRequest{StartVersion: 7, Mutations: mutations, UseAsyncCommit: isAsync}
		return exchange{request: request, response: response}
	}
	commit := func(response any) exchange {
		return exchange{request: &kvrpcpb.CommitRequest{StartVersion: 7, Keys: [][]byte{{'a'}}}, response: response}
	}
	locked := &kvrpcpb.PrewriteResponse{}
	conflict := &kvrpcpb.PrewriteResponse{Errors: []*kvrpcpb.KeyError{{Conflict: &kvrpcpb.WriteConflict{}}}}
	moved := &kvrpcpb.PrewriteResponse{RegionError: &errorpb.Error{}}
	rolledBack := &kvrpcpb.CommitResponse{Error: &kvrpcpb.KeyError{Retryable: "TxnLockNotFound"}}
	aborted := &kvrpcpb.CommitResponse{Error: &kvrpcpb.KeyError{Abort: "an engine error"}}
	for _, it := range []struct {
		name           string
		exchanges      []exchange
		mayBeCommitted bool
	}{
		{"a lost two-phase prewrite", []exchange{prewrite("a", false, nil)}, false},
		{"a lost commit", []exchange{prewrite("a", false, locked), commit(nil)}, true},
		{"a commit without a lock", []exchange{prewrite("a", false, locked), commit(rolledBack)}, false},
		{"a commit with an unknown error", []exchange{prewrite("a", false, locked), commit(aborted)}, true},
		{"a conflict on another key", []exchange{prewrite("a", true, nil), prewrite("b", true, conflict)}, false},
		{"a conflict after a timeout", []exchange{prewrite("a", true, nil), prewrite("a", true, conflict)}, true},
		{"a conflict after a region error", []exchange{prewrite("a", true, moved), prewrite("a", true, conflict)}, true},
	} {
		watcher := &commitWatcher{}
		watcher.watch(7)
		for _, exchange := range it.exchanges {
			watcher.Client = exchange
			_, _ = watcher.SendRequest(context.Background(), "", &tikvrpc.Request{Req: exchange.request}, 0)
		}
		if watcher.mayBeCommitted() != it.mayBeCommitted {
			t.Errorf("%s: mayBeCommitted is %v", it.name, !it.mayBeCommitted)
		}
	}
}

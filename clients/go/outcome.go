// Decides whether a commit that returned an error definitely failed, for tests of the servers.
//
// client-go calls every error but ErrResultUndetermined a definite failure, which is not always true.
// So the requests that can commit a transaction are watched: commits, and prewrites with async commit
// or 1PC. It failed if none was sent, or if the stores rejected every one that had some key.

package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pingcap/kvproto/pkg/kvrpcpb"
	tikverr "github.com/tikv/client-go/v2/error"
	"github.com/tikv/client-go/v2/tikv"
	"github.com/tikv/client-go/v2/tikvrpc"
)

// commitWatcher is a transport that changes nothing.
type commitWatcher struct {
	tikv.Client
	mutex   sync.Mutex
	startTS uint64
	// For each key that was in a deciding request, the number of those that were not rejected.
	unrejected map[string]int
	// True if the locks of a whole region were resolved.
	hasResolvedRegion atomic.Bool
}

func (w *commitWatcher) watch(startTS uint64) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.startTS, w.unrejected = startTS, map[string]int{}
}

func (w *commitWatcher) mayBeCommitted() bool {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	for _, count := range w.unrejected {
		if count == 0 {
			return false
		}
	}
	return len(w.unrejected) > 0
}

func (w *commitWatcher) SendRequest(
	ctx context.Context, address string, request *tikvrpc.Request, timeout time.Duration,
) (*tikvrpc.Response, error) {
	if request.Type == tikvrpc.CmdResolveLock && len(request.ResolveLock().Keys) == 0 {
		w.hasResolvedRegion.Store(true)
	}
	startTS, keys := decidingKeys(request)
	w.count(startTS, keys, 1)
	response, err := w.Client.SendRequest(ctx, address, request, timeout)
	if err == nil && isRejection(response) {
		w.count(startTS, keys, -1)
	}
	return response, err
}

func (w *commitWatcher) count(startTS uint64, keys [][]byte, change int) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if startTS != w.startTS {
		return
	}
	for _, key := range keys {
		w.unrejected[string(key)] += change
	}
}

func decidingKeys(request *tikvrpc.Request) (startTS uint64, keys [][]byte) {
	switch it := request.Req.(type) {
	case *kvrpcpb.CommitRequest:
		return it.StartVersion, it.Keys
	case *kvrpcpb.PrewriteRequest:
		if it.UseAsyncCommit || it.TryOnePc {
			for _, mutation := range it.Mutations {
				keys = append(keys, mutation.Key)
			}
		}
		return it.StartVersion, keys
	}
	return 0, nil
}

// isRejection is false for region errors, some of which come after the request was proposed.
func isRejection(response *tikvrpc.Response) bool {
	switch it := response.Resp.(type) {
	case *kvrpcpb.CommitResponse:
		return it.RegionError == nil && (it.Error.GetCommitTsExpired() != nil || it.Error.GetRetryable() != "")
	case *kvrpcpb.PrewriteResponse:
		return it.RegionError == nil && len(it.Errors) > 0
	}
	return false
}

// describe shortens the common errors, whose messages are whole protocol buffers.
func describe(err error) string {
	var conflict *tikverr.ErrWriteConflict
	var exists *tikverr.ErrKeyExist
	var deadlock *tikverr.ErrDeadlock
	switch {
	case errors.As(err, &conflict):
		return fmt.Sprintf("write conflict on %s (%s)", conflict.GetKey(), conflict.GetReason())
	case errors.As(err, &exists):
		return fmt.Sprintf("%s already exists", exists.GetKey())
	case errors.As(err, &deadlock):
		return fmt.Sprintf("deadlock on %s", deadlock.GetLockKey())
	}
	return err.Error()
}

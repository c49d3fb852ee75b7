// Shows that TiKV accepts a prewrite after its rollback, so that an async commit writes only some keys.
//
// The program sends the requests of a slow writer and of a reader that gives up on it. It writes three
// new keys. The exit code is 1 if the bug is shown, 0 if not, and 2 if the test could not be set up.
package main

import (
	"context"
	"flag"
	"fmt"
	"math"
	"os"
	"time"

	pb "github.com/pingcap/kvproto/pkg/kvrpcpb"
	"github.com/pingcap/log"
	"github.com/tikv/client-go/v2/tikv"
	"github.com/tikv/client-go/v2/tikvrpc"
	"github.com/tikv/client-go/v2/txnkv"
	"go.uber.org/zap/zapcore"
)

var (
	pd      = flag.String("pd", "127.0.0.1:2379", "the address of PD")
	control = flag.Bool("control", false, "mark the late prewrite as a retry, which makes TiKV look for the rollback")

	ctx    = context.Background()
	client *txnkv.Client
)

func main() {
	flag.Parse()
	log.SetLevel(zapcore.FatalLevel)
	client = must(txnkv.NewClient([]string{*pd}))
	start := must(client.GetTimestamp(ctx))
	key := func(name string) []byte { return fmt.Appendf(nil, "rollback-%d-%s", start, name) }
	a, b, c := key("a"), key("b"), key("c")
	prewrite := func(key []byte, action pb.PrewriteRequest_PessimisticAction, secondaries ...[]byte) *pb.PrewriteResponse {
		return send(key, tikvrpc.CmdPrewrite, &pb.PrewriteRequest{
			Mutations:   []*pb.Mutation{{Op: pb.Op_Put, Key: key, Value: []byte("written")}},
			PrimaryLock: a, Secondaries: secondaries, StartVersion: start, ForUpdateTs: start, LockTtl: 1,
			UseAsyncCommit: true, PessimisticActions: []pb.PrewriteRequest_PessimisticAction{action},
		}).(*pb.PrewriteResponse)
	}

	// The writer locks and prewrites a and b. It writes c without a lock, as TiDB does for an index.
	for _, key := range [][]byte{a, b} {
		locked := send(key, tikvrpc.CmdPessimisticLock, &pb.PessimisticLockRequest{
			Mutations:   []*pb.Mutation{{Op: pb.Op_PessimisticLock, Key: key}},
			PrimaryLock: a, StartVersion: start, ForUpdateTs: start, LockTtl: 1,
		}).(*pb.PessimisticLockResponse)
		require(len(locked.Errors) == 0, locked)
	}
	ofA := prewrite(a, pb.PrewriteRequest_DO_PESSIMISTIC_CHECK, b, c)
	ofB := prewrite(b, pb.PrewriteRequest_DO_PESSIMISTIC_CHECK)
	require(ofA.MinCommitTs != 0 && ofB.MinCommitTs != 0, fmt.Sprint("no async commit: ", ofA, ofB))

	// The reader finds no lock on c, which rolls that key back, and begins to roll back the others.
	status := send(a, tikvrpc.CmdCheckTxnStatus, &pb.CheckTxnStatusRequest{
		PrimaryKey: a, LockTs: start, CurrentTs: math.MaxUint64,
	}).(*pb.CheckTxnStatusResponse)
	require(status.LockInfo.GetUseAsyncCommit(), status)
	checked := send(c, tikvrpc.CmdCheckSecondaryLocks, &pb.CheckSecondaryLocksRequest{
		Keys: [][]byte{c}, StartVersion: start,
	}).(*pb.CheckSecondaryLocksResponse)
	require(checked.Error == nil && len(checked.Locks) == 0 && checked.CommitTs == 0, checked)
	resolved := send(b, tikvrpc.CmdResolveLock, &pb.ResolveLockRequest{
		Keys: [][]byte{b}, StartVersion: start,
	}).(*pb.ResolveLockResponse)
	require(resolved.Error == nil, resolved)

	// The writer's last prewrite arrives. If it succeeds, the application is told that it has committed.
	ofC := prewrite(c, pb.PrewriteRequest_SKIP_PESSIMISTIC_CHECK)
	if len(ofC.Errors) > 0 {
		require(ofC.Errors[0].Conflict != nil, ofC)
		verdict(false, "the prewrite after the rollback was rejected")
	}
	commit := max(ofA.MinCommitTs, ofB.MinCommitTs, ofC.MinCommitTs)
	for _, key := range [][]byte{a, b, c} {
		send(key, tikvrpc.CmdCommit, &pb.CommitRequest{Keys: [][]byte{key}, StartVersion: start, CommitVersion: commit})
	}
	values := must(must(client.Begin()).BatchGet(ctx, [][]byte{a, b, c}))
	verdict(len(values) < 3, "all prewrites succeeded, and %d of the 3 keys were written", len(values))
}

// send returns the response of the key's leader.
func send(key []byte, command tikvrpc.CmdType, request any) any {
	backoffer := tikv.NewBackofferWithVars(ctx, 20_000, nil)
	region := must(client.GetRegionCache().LocateKey(backoffer, key)).Region
	wrapped := tikvrpc.NewRequest(command, request, pb.Context{IsRetryRequest: *control})
	response := must(client.SendReq(backoffer, wrapped, region, 20*time.Second))
	require(must(response.GetRegionError()) == nil, response.Resp)
	return response.Resp
}

func verdict(isShown bool, format string, arguments ...any) {
	if isShown {
		fmt.Printf("BUG SHOWN: "+format+"\n", arguments...)
		os.Exit(1)
	}
	fmt.Printf("NOT SHOWN: "+format+"\n", arguments...)
	os.Exit(0)
}

func must[T any](value T, err error) T {
	require(err == nil, err)
	return value
}

func require(condition bool, problem any) {
	if !condition {
		fmt.Println("COULD NOT BE SET UP:", problem)
		os.Exit(2)
	}
}

// Shows that a store's waiter manager and a scheduler thread deadlock on a hot key.
//
// Fair and ordinary lock requests wait briefly for a few keys. It is a race, so a run can miss it.
// Use a disposable cluster: once the bug is shown, the store needs a restart.
// The exit code is 1 if the bug is shown, 0 if not, and 2 if the test could not be set up.
package main

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"sync/atomic"
	"time"

	pb "github.com/pingcap/kvproto/pkg/kvrpcpb"
	"github.com/pingcap/kvproto/pkg/tikvpb"
	"github.com/pingcap/log"
	"github.com/tikv/client-go/v2/txnkv"
	"go.uber.org/zap/zapcore"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
)

const (
	keys, waiters = 4, 48
	// Waits expire around the default of pessimistic-txn.wake-up-delay-duration, which is 20 ms.
	waitMsMax = 30
	// A request that has no response after this time hangs.
	patience = 15 * time.Second
)

var (
	pd       = flag.String("pd", "127.0.0.1:2379", "the address of PD")
	duration = flag.Duration("time", 5*time.Minute, "how long to try")
	control  = flag.Bool("control", false, "do without fair locking")

	ctx      = context.Background()
	store    tikvpb.TikvClient
	route    *pb.Context
	requests atomic.Int64
)

func main() {
	flag.Parse()
	log.SetLevel(zapcore.FatalLevel)
	client := must(txnkv.NewClient([]string{*pd}))
	prefix := fmt.Sprintf("hot-%d-", must(client.GetTimestamp(ctx)))
	region := must(client.GetPDClient().GetRegion(ctx, []byte(prefix)))
	require(region != nil && region.Leader != nil, "the region has no leader")
	route = &pb.Context{RegionId: region.Meta.Id, RegionEpoch: region.Meta.RegionEpoch, Peer: region.Leader}
	address := must(client.GetPDClient().GetStore(ctx, region.Leader.StoreId)).Address
	store = tikvpb.NewTikvClient(must(grpc.NewClient(address, grpc.WithTransportCredentials(insecure.NewCredentials()))))

	for waiter := range waiters {
		go func() {
			for key := fmt.Append([]byte(prefix), waiter%keys); ; requests.Add(1) {
				lockAndRelease(key, must(client.GetTimestamp(ctx)))
			}
		}()
	}
	// The wait goes on until the last request has a response, or hangs.
	for end, served := time.Now().Add(*duration), int64(-1); time.Now().Before(end) || served == requests.Load(); {
		served = requests.Load()
		time.Sleep(time.Second)
	}
	verdict(false, "%d lock requests got a response", requests.Load())
}

func lockAndRelease(key []byte, ts uint64) {
	request := &pb.PessimisticLockRequest{
		Context: route, Mutations: []*pb.Mutation{{Op: pb.Op_PessimisticLock, Key: key}}, PrimaryLock: key,
		StartVersion: ts, ForUpdateTs: ts, LockTtl: 20_000, IsFirstLock: true, WaitTimeout: 1 + rand.Int64N(waitMsMax),
	}
	if !*control && rand.IntN(2) == 0 {
		request.WakeUpMode = pb.PessimisticLockWakeUpMode_WakeUpModeForceLock
	}
	limited, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	locked, err := store.KvPessimisticLock(limited, request)
	judge(err)
	require(locked.RegionError == nil, locked)
	if len(locked.Errors) == 0 {
		_, err = store.KVPessimisticRollback(limited, &pb.PessimisticRollbackRequest{
			Context: route, Keys: [][]byte{key}, StartVersion: ts, ForUpdateTs: ts,
		})
		judge(err)
	}
}

// judge tells a stuck waiter manager from a store that is down or slow.
func judge(err error) {
	if status.Code(err) == codes.DeadlineExceeded {
		limited, cancel := context.WithTimeout(ctx, patience)
		defer cancel()
		must(store.RawGet(limited, &pb.RawGetRequest{Context: route, Key: []byte("any")}))
		if _, err := store.GetLockWaitInfo(limited, &pb.GetLockWaitInfoRequest{}); status.Code(err) == codes.DeadlineExceeded {
			verdict(true, "after %d lock requests, locks and GetLockWaitInfo hang, although the store serves reads", requests.Load())
		}
	}
	require(err == nil, err)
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

// Shows that one RawGetKeyTTL request crashes a store that has TTL off, which is the default.
//
// Use a disposable cluster: once the bug is shown, the store needs a restart.
// The exit code is 1 if the bug is shown, 0 if not, and 2 if the test could not be set up.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"time"

	pb "github.com/pingcap/kvproto/pkg/kvrpcpb"
	"github.com/pingcap/kvproto/pkg/tikvpb"
	"github.com/pingcap/log"
	"github.com/tikv/client-go/v2/tikv"
	"go.uber.org/zap/zapcore"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
)

var (
	pd      = flag.String("pd", "127.0.0.1:2379", "the address of PD")
	control = flag.Bool("control", false, "send RawGet instead")
)

func main() {
	flag.Parse()
	log.SetLevel(zapcore.FatalLevel)
	// A panicking store first resolves its backtrace, which is slow in a debug build.
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	key, client := []byte("absent"), must(tikv.NewPDClient([]string{*pd}))
	region := must(client.GetRegion(ctx, key))
	require(region != nil && region.Leader != nil, "the region has no leader")
	route := &pb.Context{RegionId: region.Meta.Id, RegionEpoch: region.Meta.RegionEpoch, Peer: region.Leader}

	// Unlike rawkv, a plain call is not retried on the next leader, which would crash as well.
	address := must(client.GetStore(ctx, region.Leader.StoreId)).Address
	store := tikvpb.NewTikvClient(must(grpc.NewClient(address, grpc.WithTransportCredentials(insecure.NewCredentials()))))
	get := &pb.RawGetRequest{Context: route, Key: key}
	before := must(store.RawGet(ctx, get))
	require(before.RegionError == nil && before.Error == "", before)

	var err error
	if *control {
		_, err = store.RawGet(ctx, get)
	} else {
		_, err = store.RawGetKeyTTL(ctx, &pb.RawGetKeyTTLRequest{Context: route, Key: key})
	}
	if err == nil {
		verdict(false, "the store at %s responded", address)
	}
	time.Sleep(time.Second)
	_, afterwards := store.RawGet(ctx, get)
	require(status.Code(afterwards) == codes.Unavailable, err)
	verdict(true, "the store at %s went down during the request; its log has the panic", address)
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

// Shows that client-go rolls back an acknowledged async commit if CheckSecondaryLocks fails.
//
// A writer dies after Commit has returned. A reader then recovers its transaction, and one of its
// requests gets the response of a store that cannot read. The program writes two new keys.
// The exit code is 1 if the bug is shown, 0 if not, and 2 if the test could not be set up.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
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
	status  = flag.String("status", "", "the status address of the only store, if it has failpoints: it then fails by itself")
	control = flag.Bool("control", false, "let CheckSecondaryLocks succeed")

	ctx        = context.Background()
	hasChecked atomic.Bool
)

func main() {
	flag.Parse()
	log.SetLevel(zapcore.FatalLevel)
	writer, reader := must(txnkv.NewClient([]string{*pd})), must(txnkv.NewClient([]string{*pd}))
	writer.SetTiKVClient(dyingWriter{writer.GetTiKVClient()})
	reader.SetTiKVClient(failingStore{reader.GetTiKVClient()})

	write := must(writer.Begin())
	write.SetEnableAsyncCommit(true)
	keys := [][]byte{fmt.Appendf(nil, "check-%d-a", write.StartTS()), fmt.Appendf(nil, "check-%d-b", write.StartTS())}
	err := errors.Join(write.Set(keys[0], []byte("written")), write.Set(keys[1], []byte("written")), write.Commit(ctx))
	require(err == nil, err)

	// The read waits until the locks expire. A correct client may pass the store's error on.
	values, err := must(reader.Begin()).BatchGet(ctx, keys)
	if err != nil {
		values = must(must(reader.Begin()).BatchGet(ctx, keys))
	}
	require(hasChecked.Load(), "the reader sent no CheckSecondaryLocks")
	verdict(len(values) < 2, "Commit succeeded, and a later read found %d of its 2 keys", len(values))
}

// dyingWriter loses the requests that an async commit sends after it has returned.
type dyingWriter struct{ tikv.Client }

func (w dyingWriter) SendRequest(ctx context.Context, address string, request *tikvrpc.Request, timeout time.Duration) (*tikvrpc.Response, error) {
	if request.Type == tikvrpc.CmdCommit {
		select {}
	}
	return w.Client.SendRequest(ctx, address, request, timeout)
}

// failingStore fails the first CheckSecondaryLocks, as an I/O error or a bad checksum does.
type failingStore struct{ tikv.Client }

func (s failingStore) SendRequest(ctx context.Context, address string, request *tikvrpc.Request, timeout time.Duration) (*tikvrpc.Response, error) {
	if request.Type != tikvrpc.CmdCheckSecondaryLocks || hasChecked.Swap(true) || *control {
		return s.Client.SendRequest(ctx, address, request, timeout)
	}
	if *status == "" {
		return &tikvrpc.Response{Resp: &pb.CheckSecondaryLocksResponse{Error: &pb.KeyError{Abort: "IO error"}}}, nil
	}
	failpoint := "http://" + *status + "/fail/raftkv_async_snapshot_err"
	set := must(http.DefaultClient.Do(must(http.NewRequest(http.MethodPut, failpoint, strings.NewReader("1*return")))))
	require(set.StatusCode == http.StatusOK, "the store has no failpoints")
	response := must(s.Client.SendRequest(ctx, address, request, timeout))
	require(response.Resp.(*pb.CheckSecondaryLocksResponse).Error != nil, "another request met the failpoint")
	fmt.Println("the store responded:", response.Resp.(*pb.CheckSecondaryLocksResponse).Error)
	return response, nil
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

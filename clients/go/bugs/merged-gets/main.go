// Shows that a busy store's merged point gets can miss a one-phase commit.
//
// Each writer transfers money within its own pair of accounts, and each reader gets a random pair in
// one snapshot. It is a race, so a run can miss it. The program overwrites the keys "account-*".
// The exit code is 1 if the bug is shown, 0 if not, and 2 if the test could not be set up.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pingcap/log"
	"github.com/tikv/client-go/v2/config"
	"github.com/tikv/client-go/v2/txnkv"
	"go.uber.org/zap/zapcore"
)

const pairs, readers, balance = 16, 256, 100

var (
	pd       = flag.String("pd", "127.0.0.1:2379", "the address of PD")
	duration = flag.Duration("time", 5*time.Minute, "how long to try")
	control  = flag.Bool("control", false, "send each get in a call of its own, so that TiKV cannot merge them")

	ctx    = context.Background()
	client *txnkv.Client
)

func main() {
	flag.Parse()
	log.SetLevel(zapcore.FatalLevel)
	if *control {
		config.UpdateGlobal(func(c *config.Config) { c.TiKVClient.MaxBatchSize = 0 })
	}
	client = must(txnkv.NewClient([]string{*pd}))
	var transfers, snapshots atomic.Int64
	for pair := range pairs {
		err := transfer(pair, 0)
		require(err == nil, err)
		go func() {
			for amount := 1; ; amount++ {
				if transfer(pair, amount) == nil {
					transfers.Add(1)
				}
			}
		}()
	}
	for range readers {
		go func() {
			for {
				pair, ts := rand.IntN(pairs), must(client.GetTimestamp(ctx))
				if first := read(pair, ts); first[0]+first[1] != 2*balance {
					verdict(true, "two balances must total 200, but were %v and then %v at timestamp %d", first, read(pair, ts), ts)
				}
				snapshots.Add(1)
			}
		}()
	}
	time.Sleep(*duration)
	require(transfers.Load() > 0 && snapshots.Load() > 0, "the cluster served too few requests")
	verdict(false, "all %d snapshots had the right total, during %d transfers", snapshots.Load(), transfers.Load())
}

// transfer writes both accounts of a pair. Whether it commits or not, their sum is unchanged.
func transfer(pair, amount int) error {
	txn := must(client.Begin())
	txn.SetEnable1PC(true)
	return errors.Join(
		txn.Set(key(2*pair), []byte(strconv.Itoa(balance-amount))),
		txn.Set(key(2*pair+1), []byte(strconv.Itoa(balance+amount))),
		txn.Commit(ctx))
}

// read uses a new KVSnapshot, because a KVSnapshot caches what it has read.
func read(pair int, ts uint64) (balances [2]int) {
	snapshot := client.GetSnapshot(ts)
	var gets sync.WaitGroup
	for i := range balances {
		gets.Go(func() {
			entry := must(snapshot.Get(ctx, key(2*pair+i)))
			balances[i] = must(strconv.Atoi(string(entry.Value)))
		})
	}
	gets.Wait()
	return balances
}

func key(account int) []byte { return fmt.Appendf(nil, "account-%04d", account) }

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

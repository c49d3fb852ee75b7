// Command batched-reads shows a snapshot isolation violation in TiKV's merged point gets.
//
// Each writer transfers money within its own pair of accounts. Each reader gets a random pair in
// one snapshot. If the total is wrong, it reads the pair again at the same timestamp.
// The program overwrites the keys "account-*": use a disposable cluster.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tikv/client-go/v2/config"
	"github.com/tikv/client-go/v2/txnkv"
)

const balance = 100

var (
	pd       = flag.String("pd", "127.0.0.1:2379", "PD endpoint")
	commit   = flag.String("commit", "1pc", "commit protocol: 1pc, async or 2pc")
	unary    = flag.Bool("unary", false, "disable client-go's batching (a control)")
	pairs    = flag.Int("pairs", 16, "pairs of accounts, each with one writer")
	readers  = flag.Int("readers", 256, "concurrent snapshots")
	duration = flag.Duration("time", time.Minute, "duration")

	ctx = context.Background()
)

func main() {
	flag.Parse()
	if *unary {
		config.UpdateGlobal(func(c *config.Config) { c.TiKVClient.MaxBatchSize = 0 })
	}
	client := must(txnkv.NewClient([]string{*pd}))
	for pair := range *pairs {
		check(transfer(client, pair, 0))
	}

	var transfers, snapshots, wrong atomic.Int64
	var workers sync.WaitGroup
	end := time.Now().Add(*duration)
	for pair := range *pairs {
		workers.Go(func() {
			for amount := 1; time.Now().Before(end); amount++ {
				if transfer(client, pair, amount) == nil {
					transfers.Add(1)
				}
			}
		})
	}
	for range *readers {
		workers.Go(func() {
			for time.Now().Before(end) {
				snapshots.Add(1)
				if !audit(client, rand.IntN(*pairs)) {
					wrong.Add(1)
				}
			}
		})
	}
	workers.Wait()
	fmt.Printf("%d wrong totals in %d snapshots, %d transfers\n",
		wrong.Load(), snapshots.Load(), transfers.Load())
	if wrong.Load() > 0 {
		os.Exit(1)
	}
}

// transfer writes both accounts of a pair. Whether it commits or not, their sum is unchanged.
func transfer(client *txnkv.Client, pair, amount int) error {
	txn := must(client.Begin())
	txn.SetEnable1PC(*commit == "1pc")
	txn.SetEnableAsyncCommit(*commit == "async")
	check(txn.Set(key(2*pair), []byte(strconv.Itoa(balance-amount))))
	check(txn.Set(key(2*pair+1), []byte(strconv.Itoa(balance+amount))))
	return txn.Commit(ctx)
}

// audit reports whether a pair has the right total in a new snapshot.
func audit(client *txnkv.Client, pair int) bool {
	ts := must(client.GetTimestamp(ctx))
	first := read(client, pair, ts)
	if first[0]+first[1] == 2*balance {
		return true
	}
	fmt.Printf("pair %d at ts %d: first %v, then %v\n", pair, ts, first, read(client, pair, ts))
	return false
}

// read uses a new KVSnapshot, because a KVSnapshot caches what it has read.
func read(client *txnkv.Client, pair int, ts uint64) (balances [2]int) {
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

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Panic(err)
	}
}

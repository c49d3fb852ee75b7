// Shows that a restored backup lacks a row whose commit record has a GC fence.
//
// The program writes a new key, backs it up, and restores it under another prefix, with BR's requests.
// The exit code is 1 if the bug is shown, 0 if not, and 2 if the test could not be set up.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"time"

	brpb "github.com/pingcap/kvproto/pkg/brpb"
	"github.com/pingcap/kvproto/pkg/encryptionpb"
	sstpb "github.com/pingcap/kvproto/pkg/import_sstpb"
	pb "github.com/pingcap/kvproto/pkg/kvrpcpb"
	"github.com/pingcap/kvproto/pkg/tikvpb"
	"github.com/pingcap/log"
	"github.com/tikv/client-go/v2/txnkv"
	"go.uber.org/zap/zapcore"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

var (
	pd        = flag.String("pd", "127.0.0.1:2379", "the address of PD")
	directory = flag.String("backup", os.TempDir(), "where to leave the backup; run as the stores' user, on a machine that shares it with them")
	control   = flag.Bool("control", false, "roll back a transaction that started one timestamp later")

	ctx    = context.Background()
	client *txnkv.Client
)

func main() {
	flag.Parse()
	log.SetLevel(zapcore.FatalLevel)
	client = must(txnkv.NewClient([]string{*pd}))
	now := func() uint64 { return must(client.GetTimestamp(ctx)) }
	// Eight bytes are the same in a key and in its encoded form.
	run := fmt.Sprintf("%07x", time.Now().UnixMilli()&0xfffffff)
	row, restored := []byte("g"+run+"-row"), []byte("h"+run+"-row")
	leader, route := locate(row)
	store := tikvpb.NewTikvClient(leader)

	// A one-phase commit computes its timestamp, so another transaction can start at that very one.
	first := must(store.KvPrewrite(ctx, &pb.PrewriteRequest{
		Context: route, Mutations: []*pb.Mutation{{Key: row, Value: []byte("first")}},
		PrimaryLock: row, StartVersion: now(), MinCommitTs: now(), TryOnePc: true,
	}))
	require(first.OnePcCommitTs != 0, first)
	abandoned, later := first.OnePcCommitTs, now()
	if *control {
		abandoned = later
	}
	second := must(client.Begin())
	err := errors.Join(second.Set(row, []byte("second")), second.Commit(ctx))
	require(err == nil, err)
	// A reader rolls back that other transaction, whose primary is the row.
	status := must(store.KvCheckTxnStatus(ctx, &pb.CheckTxnStatusRequest{
		Context: route, PrimaryKey: row, LockTs: abandoned, CurrentTs: now(), RollbackIfNotExist: true,
	}))
	require(status.Action == pb.Action_LockNotExistRollback, status)
	must(client.GetSnapshot(second.StartTS()).Get(ctx, row))

	path := must(os.MkdirTemp(*directory, "backup-"))
	storage := &brpb.StorageBackend{Backend: &brpb.StorageBackend_Local{Local: &brpb.Local{Path: path}}}
	cipher := &brpb.CipherInfo{CipherType: encryptionpb.EncryptionMethod_PLAINTEXT}
	backup := must(must(brpb.NewBackupClient(leader).Backup(ctx, &brpb.BackupRequest{
		ClusterId: client.GetClusterID(), StartKey: row, EndKey: []byte(string(row) + "!"),
		EndVersion: second.StartTS(), StorageBackend: storage, CipherInfo: cipher,
	})).Recv())
	require(backup.Error == nil && len(backup.Files) == 1 && backup.Files[0].TotalKvs == 1, backup)

	leader, route = locate(restored)
	file, prefix := backup.Files[0], restored[:8]
	sst := sstpb.SSTMeta{
		Uuid: fmt.Appendf(nil, "%016x", now()), Length: file.Size_, CfName: file.Cf,
		Range:    &sstpb.Range{Start: prefix, End: []byte(string(prefix) + "\xff\xff")},
		RegionId: route.RegionId, RegionEpoch: route.RegionEpoch,
	}
	for _, peer := range must(client.GetPDClient().GetRegionByID(ctx, route.RegionId)).Meta.Peers {
		download := must(sstpb.NewImportSSTClient(dial(peer.StoreId)).Download(ctx, &sstpb.DownloadRequest{
			Sst: sst, Name: file.Name, StorageBackend: storage, CipherInfo: cipher,
			RewriteRule: sstpb.RewriteRule{OldKeyPrefix: row[:8], NewKeyPrefix: prefix},
		}))
		require(download.Error == nil && !download.IsEmpty, download)
	}
	ingest := must(sstpb.NewImportSSTClient(leader).Ingest(ctx, &sstpb.IngestRequest{Context: route, Sst: &sst}))
	require(ingest.Error == nil, ingest)
	values := must(must(client.Begin()).BatchGet(ctx, [][]byte{restored}))
	verdict(len(values) == 0, "the backup had 1 row, and a read of the restored copy found %d", len(values))
}

// locate returns the leader of a key's region, and the context of requests to it.
func locate(key []byte) (*grpc.ClientConn, *pb.Context) {
	region := must(client.GetPDClient().GetRegion(ctx, key))
	require(region != nil && region.Leader != nil, "the region has no leader")
	return dial(region.Leader.StoreId), &pb.Context{RegionId: region.Meta.Id, RegionEpoch: region.Meta.RegionEpoch, Peer: region.Leader}
}

func dial(store uint64) *grpc.ClientConn {
	address := must(client.GetPDClient().GetStore(ctx, store)).Address
	return must(grpc.NewClient(address, grpc.WithTransportCredentials(insecure.NewCredentials())))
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

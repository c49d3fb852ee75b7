// The connections to PD and the stores, which the sessions of one process share.
//
// A session reaches them through wrappers. Once it has ended, these fail all its calls, so that its
// background work stops.

package main

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/tikv/client-go/v2/config"
	"github.com/tikv/client-go/v2/tikv"
	"github.com/tikv/client-go/v2/tikvrpc"
	pd "github.com/tikv/pd/client"
)

type connection struct {
	hello  handshake
	pd     pd.Client
	stores tikv.Client
}

func connect(hello handshake) (*connection, error) {
	plain, err := tikv.NewPDClient(hello.PD)
	if err != nil {
		return nil, err
	}
	c := &connection{hello: hello, pd: plain}
	coded, err := c.withCodec(plain)
	if err != nil {
		return nil, err
	}
	security := tikv.WithSecurity(config.GetGlobalConfig().Security)
	c.stores = tikv.NewRPCClient(security, tikv.WithCodec(coded.GetCodec()))
	return c, nil
}

func (c *connection) withCodec(client pd.Client) (*tikv.CodecPDClient, error) {
	if c.hello.APIVersion == 2 {
		return tikv.NewCodecPDClientWithKeyspace(tikv.ModeTxn, client, c.hello.Keyspace)
	}
	return tikv.NewCodecPDClient(tikv.ModeTxn, client), nil
}

// lifetime is the state of a session.
type lifetime struct {
	// A new oracle takes a timestamp, which is no step of the episode.
	isStarting atomic.Bool
	hasEnded   atomic.Bool
}

type sessionPD struct {
	pd.Client
	*lifetime
}

func (p sessionPD) GetTS(ctx context.Context) (physical, logical int64, err error) {
	switch {
	case p.hasEnded.Load():
		return 0, 0, context.Canceled
	case p.isStarting.Load():
		return 1, 0, nil
	}
	return p.Client.GetTS(ctx)
}

func (sessionPD) Close() {}

type sessionStores struct {
	tikv.Client
	*lifetime
}

func (s sessionStores) SendRequest(
	ctx context.Context, address string, request *tikvrpc.Request, timeout time.Duration,
) (*tikvrpc.Response, error) {
	if !s.hasEnded.Load() {
		response, err := s.Client.SendRequest(ctx, address, request, timeout)
		if !s.hasEnded.Load() {
			return response, err
		}
	}
	return nil, context.Canceled
}

func (sessionStores) Close() error { return nil }

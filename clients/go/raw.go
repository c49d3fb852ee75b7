// Version 1 of the protocol: raw operations, with client-go's rawkv.

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/pingcap/kvproto/pkg/kvrpcpb"
	"github.com/tikv/client-go/v2/config"
	"github.com/tikv/client-go/v2/rawkv"
)

type operation struct {
	F     string          `json:"f"`
	Key   string          `json:"key"`
	Value json.RawMessage `json:"value"`
}

type rawResponse struct {
	Type  string `json:"type"`
	Value any    `json:"value,omitempty"`
	Error string `json:"error,omitempty"`
}

type bounds struct {
	Start   string  `json:"start"`
	End     *string `json:"end"`
	Limit   int     `json:"limit"`
	Reverse bool    `json:"reverse"`
	KeyOnly bool    `json:"key_only"`
}

func connectRaw(hello handshake) *rawkv.Client {
	options := []rawkv.ClientOpt{rawkv.WithSecurity(config.GetGlobalConfig().Security)}
	if hello.APIVersion == 2 {
		options = append(options, rawkv.WithAPIVersion(kvrpcpb.APIVersion_V2), rawkv.WithKeyspace(hello.Keyspace))
	}
	client, err := rawkv.NewClientWithOpts(context.Background(), hello.PD, options...)
	if err != nil {
		reject(err)
	}
	return client.SetAtomicForCAS(hello.Atomic)
}

func serveRaw(hello handshake) {
	client := connectRaw(hello)
	respond(map[string]any{
		"protocol": 1,
		"operations": []string{
			"get", "put", "put-ttl", "cas", "delete", "scan", "batch-get", "batch-put", "batch-delete", "delete-range",
		},
		"arguments":       []string{"reverse", "key_only"},
		"scheduled":       true,
		"reset":           true,
		"library":         "client-go",
		"library-version": libraryVersion(),
	})
	for {
		asked := receive[operation]()
		if asked.F == "reset" {
			_ = client.Close()
			client = connectRaw(hello)
			respond(rawResponse{Type: "reset"})
			continue
		}
		ctx, cancel := context.WithTimeout(context.Background(), time.Duration(hello.TimeoutMs)*time.Millisecond)
		value, err := executeRaw(ctx, client, asked)
		cancel()
		switch {
		case err == nil:
			respond(rawResponse{Type: "ok", Value: value})
		case asked.F == "get" || asked.F == "batch-get" || asked.F == "scan":
			respond(rawResponse{Type: "fail", Error: err.Error()})
		default:
			// client-go does not say if a write that failed was applied.
			respond(rawResponse{Type: "info", Error: err.Error()})
		}
	}
}

// executeRaw returns the value of the response ok.
func executeRaw(ctx context.Context, client *rawkv.Client, asked operation) (any, error) {
	key := []byte(asked.Key)
	switch asked.F {
	case "get":
		value, err := client.Get(ctx, key)
		return nullable(value), err
	case "put":
		if asked.Value[0] == '{' {
			expiring := read[struct {
				Put string `json:"put"`
				TTL uint64 `json:"ttl_s"`
			}](asked.Value)
			return nil, client.PutWithTTL(ctx, key, []byte(expiring.Put), expiring.TTL)
		}
		return nil, client.Put(ctx, key, []byte(read[string](asked.Value)))
	case "delete":
		return nil, client.Delete(ctx, key)
	case "cas":
		wanted := read[struct {
			Expected *string `json:"expected"`
			New      string  `json:"new"`
		}](asked.Value)
		var expected []byte
		if wanted.Expected != nil {
			expected = []byte(*wanted.Expected)
		}
		previous, swapped, err := client.CompareAndSwap(ctx, key, expected, []byte(wanted.New))
		return map[string]any{"swapped": swapped, "previous": nullable(previous)}, err
	case "batch-get":
		keys := read[[]string](asked.Value)
		values, err := client.BatchGet(ctx, byteStrings(keys))
		return pairs(byteStrings(keys), values), err
	case "batch-put":
		var keys, values []string
		for _, pair := range read[[][2]string](asked.Value) {
			keys, values = append(keys, pair[0]), append(values, pair[1])
		}
		return nil, client.BatchPut(ctx, byteStrings(keys), byteStrings(values))
	case "batch-delete":
		return nil, client.BatchDelete(ctx, byteStrings(read[[]string](asked.Value)))
	case "scan":
		within := read[bounds](asked.Value)
		scan, from, to := client.Scan, []byte(within.Start), within.end()
		if within.Reverse {
			scan, from, to = client.ReverseScan, to, from
		}
		if within.KeyOnly {
			keys, _, err := scan(ctx, from, to, within.Limit, rawkv.ScanKeyOnly())
			texts := make([]text, len(keys))
			for i, key := range keys {
				texts[i] = text(string(key))
			}
			return texts, err
		}
		keys, values, err := scan(ctx, from, to, within.Limit)
		return pairs(keys, values), err
	case "delete-range":
		within := read[bounds](asked.Value)
		return nil, client.DeleteRange(ctx, []byte(within.Start), within.end())
	}
	return nil, fmt.Errorf("there is no operation %q", asked.F)
}

func (within bounds) end() []byte {
	if within.End == nil {
		return nil
	}
	return []byte(*within.End)
}

func nullable(value []byte) *string {
	if value == nil {
		return nil
	}
	text := string(value)
	return &text
}

func byteStrings(texts []string) [][]byte {
	all := make([][]byte, len(texts))
	for i, text := range texts {
		all[i] = []byte(text)
	}
	return all
}

func pairs(keys, values [][]byte) [][2]*string {
	pairs := make([][2]*string, len(keys))
	for i, key := range keys {
		// client-go returns the error of a scan as a pair whose key is nil.
		name := string(key)
		pairs[i] = [2]*string{&name}
		if i < len(values) {
			pairs[i][1] = nullable(values[i])
		}
	}
	return pairs
}

// Executes the operations of jepsen-tikv with client-go: raw ones with rawkv, transactions with txnkv.
//
//	go build -o client-go-worker . && jepsen-tikv test --client-command ./client-go-worker
//
// The protocol is in docs/clients.md: one line of JSON for each request on stdin, one response on stdout.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"syscall"

	"github.com/tikv/client-go/v2/config"
)

// handshake is the first line.
type handshake struct {
	Protocol   int      `json:"protocol"`
	PD         []string `json:"pd"`
	Atomic     bool     `json:"atomic"`
	TimeoutMs  int64    `json:"timeout_ms"`
	APIVersion int      `json:"api_version"`
	Keyspace   string   `json:"keyspace"`
	Scheduled  bool     `json:"scheduled"`
	TLS        *struct {
		CA, Cert, Key string
	} `json:"tls"`
}

var (
	requests  = bufio.NewReader(os.Stdin)
	responses = takeStdout()
)

func main() {
	hello := receive[handshake]()
	if tls := hello.TLS; tls != nil {
		config.UpdateGlobal(func(it *config.Config) {
			it.Security = config.NewSecurity(tls.CA, tls.Cert, tls.Key, nil)
		})
	}
	if hello.Scheduled {
		if err := configureForScheduler(); err != nil {
			reject(err)
		}
	}
	switch hello.Protocol {
	case 1:
		serveRaw(hello)
	case 2:
		serveTransactions(hello)
	default:
		reject(fmt.Errorf("there is no protocol version %d", hello.Protocol))
	}
}

// Libraries write their logs to stdout, which belongs to the protocol: they get stderr in its place.
func takeStdout() *os.File {
	own, err := syscall.Dup(1)
	if err == nil {
		err = syscall.Dup3(2, 1, 0)
	}
	if err != nil {
		exit(err.Error())
	}
	return os.NewFile(uintptr(own), "protocol")
}

// receive returns the next request. The program ends with stdin.
func receive[T any]() T {
	line, err := requests.ReadBytes('\n')
	if err != nil {
		os.Exit(0)
	}
	return read[T](line)
}

func read[T any](value json.RawMessage) T {
	var to T
	if err := json.Unmarshal(value, &to); err != nil {
		exit(err.Error())
	}
	return to
}

func respond(line any) {
	if err := json.NewEncoder(responses).Encode(line); err != nil {
		exit(err.Error())
	}
}

// reject fails the handshake.
func reject(err error) {
	respond(map[string]string{"error": err.Error()})
	exit(err.Error())
}

func exit(why string) {
	fmt.Fprintln(os.Stderr, why)
	os.Exit(1)
}

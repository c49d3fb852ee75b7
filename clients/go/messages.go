// The messages of version 2 of the protocol.

package main

import (
	"encoding/hex"
	"encoding/json"
	"unicode/utf8"
)

// abilities returns the response to the handshake.
func abilities(hello handshake) map[string]any {
	options := []string{
		"async-commit", "one-pc", "causal", "fair-locking", "shared-locks", "batch-locks", "lock-if-exists",
		"lock-waits", "new-lock-ts", "statement-retries", "lazy-inserts", "assertions",
		"region-resolve", "check-ts-reads", "commit-ts-reads", "follower-reads", "tidb", "client-go",
	}
	// This client-go sends the keys of a pipelined transaction's requests without their keyspace.
	if hello.APIVersion != 2 {
		options = append(options, "pipelined")
	}
	return map[string]any{
		"protocol": 2,
		"modes":    []string{"optimistic", "pessimistic", "stale", "latest"},
		"statements": []string{
			"r", "r-locked", "w", "delete", "append", "scan", "insert", "assert-absent", "w-unlocked", "lock",
			"shared-lock", "lock-if-exists", "attempt", "flush",
		},
		"options":         options,
		"scheduled":       true,
		"reset":           true,
		"library":         "client-go",
		"library-version": libraryVersion(),
	}
}

type request struct {
	F           string      `json:"f"`
	Mode        string      `json:"mode"`
	StalenessMs int64       `json:"staleness_ms"`
	TimeoutMs   int64       `json:"timeout_ms"`
	Options     []string    `json:"options"`
	Statements  []statement `json:"statements"`
	Ranges      [][2]text   `json:"ranges"`
	AdvanceMs   int64       `json:"advance_ms"`
}

type response struct {
	Type        string   `json:"type"`
	Error       string   `json:"error,omitempty"`
	Reads       []any    `json:"reads,omitempty"`
	StartTS     uint64   `json:"start_ts,omitempty"`
	ForUpdateTS uint64   `json:"for_update_ts,omitempty"`
	CommitTS    uint64   `json:"commit_ts,omitempty"`
	Used        []string `json:"used,omitempty"`
}

// statement is [name, key, argument].
type statement struct {
	name     string
	key      text
	argument json.RawMessage
}

func (s *statement) UnmarshalJSON(data []byte) error {
	return json.Unmarshal(data, &[]any{&s.name, &s.key, &s.argument})
}

type scanArgument struct {
	End     text `json:"end"`
	Limit   int  `json:"limit"`
	Reverse bool `json:"reverse"`
}

// text is a key or value: a string if it is UTF-8, otherwise {"hex":"00ff"}. Nil is null.
type text []byte

func (t text) MarshalJSON() ([]byte, error) {
	switch {
	case t == nil:
		return []byte("null"), nil
	case utf8.Valid(t):
		return json.Marshal(string(t))
	}
	return json.Marshal(map[string]string{"hex": hex.EncodeToString(t)})
}

func (t *text) UnmarshalJSON(data []byte) (err error) {
	if data[0] == '{' {
		*t, err = hex.DecodeString(read[map[string]string](data)["hex"])
	} else {
		*t = text(read[string](data))
	}
	return err
}

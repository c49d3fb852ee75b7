"""Carries out operations of jepsen-tikv with a client from PyPI, `tikv-client` or `tikv-python`.

    pip install tikv-python==0.1.1
    jepsen-tikv test --client-command 'python3 clients/python/worker.py tikv-python'

`tikv-client` 0.0.4 is published only for Python 3.11, so this file must also run there.

The protocol is in docs/clients.md: one line of JSON for each operation on stdin, one answer on stdout.
"""

import json
import sys
from typing import Any

COMMON = ["get", "put", "delete", "scan", "batch-get", "batch-put", "batch-delete", "delete-range"]


class TikvClient:
    """`tikv-client` 0.0.4, the bindings of the Rust crate."""

    operations = COMMON
    arguments = ["key_only"]

    def __init__(self, session: dict[str, Any]) -> None:
        from tikv_client import RawClient

        self.client = RawClient.connect(session["pd"])

    def get(self, key: bytes) -> bytes | None:
        return self.client.get(key)

    def put(self, key: bytes, value: bytes) -> None:
        self.client.put(key, value)

    def delete(self, key: bytes) -> None:
        self.client.delete(key)

    def batch_get(self, keys: list[bytes]) -> dict[bytes, bytes]:
        return dict(self.client.batch_get(keys))

    def batch_put(self, pairs: dict[bytes, bytes]) -> None:
        self.client.batch_put(pairs)

    def batch_delete(self, keys: list[bytes]) -> None:
        self.client.batch_delete(keys)

    def delete_range(self, start: bytes, end: bytes) -> None:
        self.client.delete_range(start=start, end=end)


class TikvPython:
    """`tikv-python` 0.1.1, pure Python."""

    operations = [*COMMON, "cas", "put-ttl"]
    arguments = ["reverse", "key_only"]

    def __init__(self, session: dict[str, Any]) -> None:
        import tikv

        self.client = tikv.RawClient(session["pd"], atomic=session["atomic"])

    def get(self, key: bytes) -> bytes | None:
        return self.client.get(key)

    def put(self, key: bytes, value: bytes) -> None:
        self.client.put(key, value)

    def delete(self, key: bytes) -> None:
        self.client.delete(key)

    def put_ttl(self, key: bytes, value: bytes, ttl_s: int) -> None:
        self.client.put(key, value, ttl=ttl_s)

    def cas(self, key: bytes, expected: bytes | None, new: bytes) -> tuple[bool, bytes | None]:
        result = self.client.compare_and_swap(key, expected, new)
        return result.swapped, result.previous

    def batch_get(self, keys: list[bytes]) -> dict[bytes, bytes]:
        return self.client.get_many(keys)

    def batch_put(self, pairs: dict[bytes, bytes]) -> None:
        self.client.put_many(pairs)

    def batch_delete(self, keys: list[bytes]) -> None:
        self.client.delete_many(keys)

    def delete_range(self, start: bytes, end: bytes) -> None:
        self.client.delete_range(start, end)


LIBRARIES = {"tikv-client": TikvClient, "tikv-python": TikvPython}
READS = {"get", "batch-get", "scan"}


def text(value: bytes | None) -> str | None:
    return None if value is None else value.decode()


def scan(library: Any, request: dict[str, Any]) -> list[Any]:
    """Both libraries have the same calls, but only one takes `reverse`."""
    end = request["end"]
    arguments = {"start": request["start"].encode(), "end": end and end.encode(), "limit": request["limit"]}
    if request["reverse"]:
        arguments["reverse"] = True
    if request["key_only"]:
        return [text(key) for key in library.scan_keys(**arguments)]
    return [[text(key), text(value)] for key, value in library.scan(**arguments)]


def carry_out(client: Any, f: str, key: Any, value: Any) -> Any:
    """Returns the `value` of the answer `ok`."""
    key = key and key.encode()
    if f == "get":
        return text(client.get(key))
    if f == "put":
        if isinstance(value, dict):
            client.put_ttl(key, value["put"].encode(), value["ttl_s"])
        else:
            client.put(key, value.encode())
    elif f == "delete":
        client.delete(key)
    elif f == "cas":
        expected = value["expected"]
        swapped, previous = client.cas(key, expected and expected.encode(), value["new"].encode())
        return {"swapped": swapped, "previous": text(previous)}
    elif f == "batch-get":
        found = client.batch_get([key.encode() for key in value])
        return [[key, text(found.get(key.encode()))] for key in value]
    elif f == "batch-put":
        client.batch_put({key.encode(): value.encode() for key, value in value})
    elif f == "batch-delete":
        client.batch_delete([key.encode() for key in value])
    elif f == "scan":
        return scan(client.client, value)
    elif f == "delete-range":
        client.delete_range(value["start"].encode(), value["end"].encode())
    return None


def main(library: str) -> None:
    session = json.loads(sys.stdin.readline())
    if session["api_version"] != 1:
        print(json.dumps({"error": "this library speaks version 1 of TiKV's API only"}), flush=True)
        return
    client = library(session)
    print(json.dumps({"protocol": 1, "operations": client.operations, "arguments": client.arguments}), flush=True)
    for line in sys.stdin:
        operation = json.loads(line)
        f = operation["f"]
        try:
            answer = {"type": "ok", "value": carry_out(client, f, operation["key"], operation["value"])}
        except Exception as error:
            # Neither library says if a write that failed was applied.
            kind = "fail" if f in READS else "info"
            answer = {"type": kind, "error": f"{type(error).__name__}: {error}"}
        print(json.dumps(answer), flush=True)


if __name__ == "__main__":
    if len(sys.argv) != 2 or sys.argv[1] not in LIBRARIES:
        sys.exit(f"usage: worker.py {'|'.join(LIBRARIES)}")
    main(LIBRARIES[sys.argv[1]])

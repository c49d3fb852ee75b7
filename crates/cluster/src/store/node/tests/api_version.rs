//! The API of clients and stores: the same version, and keys that belong to the call.

use super::*;

/// The refusal of a raw put, or of a transactional get, in the store's words.
fn refusal(reply: &StoreResponse) -> &str {
    match reply {
        StoreResponse::Put(put) => &put.error,
        StoreResponse::KvGet(get) => get.error.as_ref().map_or("", |error| &error.abort),
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_request_of_another_api_or_with_keys_of_another_mode_is_refused_in_tikvs_words() {
    let mut stores = Stores::new(1, 1, &[]);
    for (storage, requested, key, of_put, of_get) in [
        (ApiVersion::V1, kv::ApiVersion::V1, "k", "", ""),
        (
            ApiVersion::V1,
            kv::ApiVersion::V2,
            "r\0\0\0k",
            "Api version in request does not match with TiKV storage, cmd: raw_put, storage: V1ttl, request: V2",
            "Error(ApiVersionNotMatched { cmd: get, storage_api_version: V1ttl, req_api_version: V2 })",
        ),
        (
            ApiVersion::V2,
            kv::ApiVersion::V1,
            "k",
            "Api version in request does not match with TiKV storage, cmd: raw_put, storage: V2, request: V1",
            "Error(InvalidKeyMode { cmd: get, storage_api_version: V2, key: \"6B\" })",
        ),
        (
            ApiVersion::V2,
            kv::ApiVersion::V2,
            "r\0\0\0k",
            "",
            "Error(InvalidKeyMode { cmd: get, storage_api_version: V2, key: \"720000006B\" })",
        ),
        (
            ApiVersion::V2,
            kv::ApiVersion::V2,
            "x\0\0\0k",
            "Key mode mismatched with the request mode, cmd: raw_put, storage: V2, key: 780000006B",
            "",
        ),
    ] {
        stores.set_api_version(storage);
        let asking = |context: Option<kv::Context>| {
            context.map(|it| kv::Context { api_version: requested.into(), ..it })
        };
        let put = stores.ask(REGION, |context| kv::RawPutRequest {
            context: asking(context),
            key: key.into(),
            ..Default::default()
        });
        assert_eq!(refusal(&put), of_put, "{storage:?} {requested:?}");
        let version = stores.ts();
        let get = stores.ask(REGION, |context| kv::GetRequest {
            context: asking(context),
            key: key.into(),
            version,
            ..kv::GetRequest::default()
        });
        assert_eq!(refusal(&get), of_get, "{storage:?} {requested:?}");
    }
}

#[test]
fn raw_keys_of_api_v2_lie_between_encoded_bounds_and_come_back_as_they_were() {
    let mut stores = Stores::new(1, 1, &[]);
    stores.set_api_version(ApiVersion::V2);
    let asking = |context: Option<kv::Context>| {
        context.map(|it| kv::Context { api_version: kv::ApiVersion::V2.into(), ..it })
    };
    let put = |key: &str| kv::RawPutRequest {
        key: key.into(),
        value: b"v".to_vec(),
        ..Default::default()
    };
    for key in ["r\0\0\0k", "r\0\0\0long enough for two groups"] {
        let done = stores
            .ask(REGION, |context| kv::RawPutRequest { context: asking(context), ..put(key) });
        assert_eq!(refusal(&done), "");
    }
    let scan = |start: &str, end: &str| kv::RawScanRequest {
        start_key: start.into(),
        end_key: end.into(),
        limit: 9,
        ..Default::default()
    };
    let found = |reply: StoreResponse| match reply {
        StoreResponse::Scan(scan) => scan.kvs,
        other => panic!("{other:?}"),
    };
    let all = stores.ask(REGION, |context| kv::RawScanRequest {
        context: asking(context),
        ..scan("r\0\0\0", "r\0\0\x01")
    });
    let keys: Vec<_> = found(all).into_iter().map(|pair| pair.key).collect();
    assert_eq!(keys, [&b"r\0\0\0k"[..], b"r\0\0\0long enough for two groups"]);
    let beyond = stores.ask(REGION, |context| kv::RawScanRequest {
        context: asking(context),
        ..scan("r\0\0\0", "x")
    });
    let error = found(beyond).pop().and_then(|pair| pair.error).expect("it is refused");
    assert!(error.abort.contains("InvalidKeyRangeMode { cmd: raw_scan"), "{error:?}");
}

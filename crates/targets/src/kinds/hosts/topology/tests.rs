use super::*;

const META: &str = "\
user: admin
tidb_version: v8.5.4
topology:
  global: { user: admin, ssh_port: 22, enable_tls: yes, deploy_dir: /deploy, data_dir: /data }
  tidb_servers:
    - host: 10.0.0.9
  tikv_servers:
    - &first
      host: 10.0.0.1
      manage_host: mgmt-1
      ssh_port: '2222'
      config: { server.labels: { zone: z1 } }
    - <<: *first
      port: 20161
      advertise_addr: tikv.example:443
      log_dir: logs
      config: { server: { labels.dc: 2 } }
  pd_servers:
    - host: fd00::1
      advertise_peer_addr: https://[fd00::2]:2390/
";
const SMALL: &str = "pd_servers:\n- host: a\ntikv_servers:\n- host: a\n";

fn parse(text: impl AsRef<[u8]>) -> Result<Topology, String> {
    Topology::parse(text.as_ref(), Path::new("/nonexistent")).map_err(|it| it.to_string())
}

#[test]
fn meta_yaml_is_read_with_the_defaults_of_tiup() {
    let topology = parse(META).expect("valid");
    assert!(topology.has_tls && topology.user.as_deref() == Some("admin"));
    let [pd, first, second] = &topology.servers[..] else { panic!("{topology:?}") };
    assert_eq!(topology.pd_endpoints(), ["[fd00::1]:2379"]);
    assert_eq!(pd.peer_address.as_deref(), Some("[fd00::2]:2390"));
    assert_eq!((&*first.address, &*first.data_dir), ("10.0.0.1:20160", "/data/tikv-20160"));
    assert_eq!(first.log_file, "/deploy/tikv-20160/log/tikv.log");
    assert_eq!(second.log_file, "/deploy/tikv-20161/logs/tikv.log");
    assert_eq!((&*second.address, second.port), ("tikv.example:443", 20161));
    assert_eq!(second.login, ("mgmt-1".into(), Some(2222)));
    assert_eq!((first.labels.get("zone"), second.labels.get("dc")), (Some("z1"), Some("2")));
    assert_eq!(topology.by_host(), [vec![pd], vec![first, second]]);
    assert!(topology.security().expect_err("no files").contains("pass --ca"));
}

#[test]
fn labels_are_read_in_every_notation() {
    for (pd, store) in [
        ("labels: {site: a}", "server.labels: {site: a}"),
        ("labels.Site: A", "server.labels.SITE: A"),
        ("server.labels: {site: a}", "server: {labels: {site: a}}"),
        ("labels: {<<: {site: b}, site: a}", "server.labels: {<<: [{site: a}, {site: b}]}"),
    ] {
        let text = format!(
            "pd_servers: [{{host: p, config: {{{pd}}}}}]\n\
             tikv_servers: [{{host: s, config: {{{store}}}}}]"
        );
        for server in parse(&text).expect("valid").servers {
            assert_eq!(server.labels.get("site"), Some("a"), "{text}");
        }
    }
}

#[test]
fn the_default_ssh_port_and_the_case_of_a_name_make_no_second_host() {
    for (more, hosts) in [("  ssh_port: 22", 1), ("  manage_host: A", 1), ("  ssh_port: 23", 2)] {
        assert_eq!(parse(format!("{SMALL}{more}")).expect(more).by_host().len(), hosts, "{more}");
    }
}

#[test]
fn the_encoding_does_not_matter() {
    let windows = format!("\u{feff}---\r\n{}...\r\n", SMALL.replace('\n', " # é\r\n"));
    let utf16: Vec<u8> = windows.encode_utf16().flat_map(u16::to_le_bytes).collect();
    let plain = parse(SMALL).expect("valid");
    assert_eq!((&plain.user, &plain.key, plain.by_host().len()), (&None, &None, 1));
    for variant in [windows.into_bytes(), utf16] {
        assert_eq!(parse(variant).as_ref(), Ok(&plain));
    }
    let error = parse([b"# \xe9\n", SMALL.as_bytes()].concat()).expect_err("Latin-1");
    assert!(error.contains("line 1 is not UTF-8"), "{error}");
}

#[test]
fn a_document_that_would_exhaust_memory_or_time_is_rejected_with_the_limit() {
    let doubled = |times| {
        let doubling = (1..=times).map(|it| format!("a{it}: &a{it} [*a{0}, *a{0}]\n", it - 1));
        format!("{SMALL}a0: &a0 x\n{}", doubling.collect::<String>())
    };
    let servers = |stores| {
        let more = (1..stores).map(|it| format!("- {{host: b, port: {}}}\n", 1_000 + it));
        format!("{SMALL}{}", more.collect::<String>())
    };
    let anchors = (0..60).fold("*a13".to_owned(), |inner, it| format!("&b{it} [{inner}]"));
    assert!(parse(doubled(13)).is_ok());
    assert_eq!(parse(servers(4_999)).map(|it| it.servers.len()), Ok(5_000));
    for (text, limit) in [
        (doubled(60), "64 MiB"),
        (format!("{}b: {anchors}", doubled(13)), "64 MiB"),
        ("- ".repeat(100_000), "64 levels"),
        (servers(5_000), "5000 servers"),
        (format!("{SMALL}global: {{data_dir: {}}}", "d".repeat(4_097)), "4096 bytes"),
    ] {
        let error = Topology::parse(text.as_bytes(), Path::new("/")).expect_err(limit);
        assert!(error.exceeds_limit() && error.to_string().contains(limit), "{error}");
    }
}

#[test]
fn an_error_names_the_field() {
    for (more, error) in [
        ("- host: -oProxyCommand=x", "tikv_servers[1].host is \"-oProxyCommand=x\", not a host"),
        ("- host: b;reboot", "tikv_servers[1].host is \"b;reboot\", not a host"),
        ("- host: b:20160", "without user or port"),
        ("- b", "tikv_servers[1] has no host"),
        ("- host: a", "tikv_servers[1] repeats the address a:20160"),
        ("  port: 70000", "tikv_servers[0].port is \"70000\", not a port"),
        ("  port: 22", "tikv_servers[0] uses the ssh port"),
        ("  log_dir: \"a\\nb\"", "tikv_servers[0].log_dir has a control character"),
        ("global: { user: $(id) }", "global.user is \"$(id)\", not a user name"),
        ("global: { ssh_key: key }", "global.ssh_key /nonexistent/key is not a file"),
        ("global: { enable_tls: maybe }", "not true or false"),
        ("\t- host: b", "not valid YAML"),
        ("---\na: b", "expected one YAML mapping"),
    ] {
        let found = parse(format!("{SMALL}{more}\n")).expect_err(more);
        assert!(found.contains(error), "{more}: {found}");
    }
    assert!(
        parse("pd_servers:\n- host: a").expect_err("no").starts_with("tikv_servers is missing")
    );
}

//! A flag that is known to crash TiKV runs on an attached cluster after consent.

use super::{SMALL, servers::Servers};
use crate::place::{Place, tested::is_tested};
use tokio::{
    io::{self, AsyncReadExt, AsyncWriteExt},
    net::{TcpListener, TcpStream},
};

/// Returns an address at which PD reports a commit, so that the stand-ins pass for TiKV 8.5.0.
fn disguised_pd(servers: &Servers) -> String {
    let listener = servers.runtime.block_on(TcpListener::bind("127.0.0.1:0")).expect("a port");
    let (address, pd) = (listener.local_addr().expect("an address"), servers.pd.clone());
    servers.runtime.spawn(async move {
        while let Ok((client, _)) = listener.accept().await {
            tokio::spawn(relay(client, pd.clone()));
        }
    });
    address.to_string()
}

async fn relay(client: TcpStream, pd: String) -> io::Result<()> {
    let (mut from_client, mut to_client) = client.into_split();
    let (mut from_pd, mut to_pd) = TcpStream::connect(pd).await?.into_split();
    tokio::spawn(async move { io::copy(&mut from_client, &mut to_pd).await });
    let mut bytes = Vec::with_capacity(1 << 16);
    while from_pd.read_buf(&mut bytes).await? > 0 {
        while let Some(at) = bytes.windows(6).position(|it| it == b"\"None\"") {
            bytes[at..at + 6].copy_from_slice(b"\"abcd\"");
        }
        to_client.write_all(&bytes).await?;
        bytes.clear();
    }
    Ok(())
}

#[test]
#[ignore = "long: two runs on an attached cluster"]
fn follower_reads_need_consent_except_on_the_embedded_cluster() {
    let servers = Servers::stand_ins();
    let (embedded, tikv) = (&servers.pd, disguised_pd(&servers));
    let test = format!("test --target attach {SMALL} --nemesis none --replica-read follower");
    let risk = "risk: --replica-read with a raw workload can crash a store";

    for flags in ["", "--allow-faults", "--allow-faults --allow-crash feed-lock-panic"] {
        let place = Place::new();
        let (code, output) = place.run(&format!("{test} --pd {tikv} {flags}"));
        assert_eq!(code, Some(64), "{output}");
        assert!(output.contains(risk) && !place.latest().exists(), "{output}");
    }

    let accepted = format!("{tikv} --allow-crash follower-read-index-panic");
    for (pd, announcements) in [(&accepted, 1), (embedded, 0)] {
        let (code, output) = Place::new().run_until(&format!("{test} --pd {pd}"), is_tested);
        assert_eq!((code, output.matches(risk).count()), (Some(0), announcements), "{output}");
    }
}

//! Reads an attached cluster as earlier releases stored it, in plans and in undo records.
//!
//! | Old form | Today |
//! |---|---|
//! | `"ssh": ["me@host"]` | `"access": {"ssh": ["me@host"]}` |
//! | `"ssh": ["topology=FILE"]`, and likewise `tiup-cluster=` and `kubernetes=` | `"access": {"topology": "FILE"}` |
//! | `"topology": {"file": "FILE"}`, and likewise `tiup-cluster` and `kubernetes` | the same |
//! | credentials in the addresses of `pd` | none |

use super::{Access, AttachConfig, private_words::bare_address};
use serde::{Deserialize, Deserializer, de::Error};
use serde_json::{Map, Value};

/// Deserializes an attached cluster that any release has stored.
pub fn attached<'de, D: Deserializer<'de>>(deserializer: D) -> Result<AttachConfig, D::Error> {
    let mut fields = Map::deserialize(deserializer)?;
    let access = take_old_access(&mut fields).map_err(D::Error::custom)?;
    let mut attach = AttachConfig::deserialize(Value::Object(fields)).map_err(D::Error::custom)?;
    if !access.is_local() {
        if !attach.access.is_local() {
            return Err(D::Error::custom("access excludes ssh and topology"));
        }
        attach.access = access;
    }
    for address in &mut attach.pd {
        *address = bare_address("--pd", address).to_owned();
    }
    Ok(attach)
}

fn take_old_access(fields: &mut Map<String, Value>) -> Result<Access, serde_json::Error> {
    let ssh: Vec<String> = match fields.remove("ssh") {
        Some(ssh) => serde_json::from_value(ssh)?,
        None => Vec::new(),
    };
    match fields.remove("topology") {
        None | Some(Value::Null) => Ok(encoded_in(&ssh).unwrap_or_else(|| Access::by_ssh(&ssh))),
        Some(_) if !ssh.is_empty() => Err(Error::custom("ssh and topology exclude each other")),
        Some(topology) => match topology.get("file") {
            Some(file) => Deserialize::deserialize(file).map(Access::Topology),
            None => serde_json::from_value(topology),
        },
    }
}

/// Returns the access that a single destination of the form `FLAG=VALUE` stood for.
fn encoded_in(ssh: &[String]) -> Option<Access> {
    let [entry] = ssh else { return None };
    match entry.split_once('=')? {
        ("tiup-cluster", name) => Some(Access::TiupCluster(name.into())),
        ("topology", path) => Some(Access::Topology(path.into())),
        ("kubernetes", value) => {
            let mut words = value.splitn(2, ' ').map(String::from);
            Some(Access::Kubernetes { cluster: words.next()?, image: words.next() })
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn read(mut fields: Value) -> Result<Access, String> {
        fields["pd"] = json!(["pd:2379"]);
        fields["ssh-command"] = json!(["ssh"]);
        fields["keep-keys"] = json!(false);
        attached(fields).map(|attach| attach.access).map_err(|error| error.to_string())
    }

    #[test]
    fn each_old_form_of_access_is_read() {
        let file = || Access::Topology("/a b=c".into());
        let tiup = || Access::TiupCluster("a".into());
        let pods = || Access::Kubernetes { cluster: "a/b".into(), image: Some("c:1".into()) };
        for (old, access) in [
            (json!({"ssh": []}), Access::Local),
            (json!({"ssh": ["me@host"]}), Access::Ssh(vec!["me@host".into()])),
            (json!({"ssh": ["topology=/a b=c"]}), file()),
            (json!({"ssh": ["tiup-cluster=a"]}), tiup()),
            (json!({"ssh": ["kubernetes=a/b c:1"]}), pods()),
            (json!({"topology": {"file": "/a b=c"}}), file()),
            (json!({"topology": {"tiup-cluster": "a"}}), tiup()),
            (json!({"topology": {"kubernetes": {"cluster": "a/b", "image": "c:1"}}}), pods()),
        ] {
            assert_eq!(read(old), Ok(access));
        }
    }

    #[test]
    fn two_kinds_of_access_and_unknown_fields_are_rejected() {
        for (fields, reason) in [
            (json!({"ssh": ["a"], "topology": {"file": "b"}}), "exclude each other"),
            (json!({"ssh": ["a"], "access": {"topology": "b"}}), "access excludes"),
            (json!({"topologies": ["a"]}), "unknown field"),
        ] {
            let error = read(fields).expect_err(reason);
            assert!(error.contains(reason), "{error}");
        }
    }
}

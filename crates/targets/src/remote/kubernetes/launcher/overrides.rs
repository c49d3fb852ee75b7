//! Merges the user's `--pod-overrides` into the manifest of a pod. Pure.

use serde_json::Value;

/// Parses a part of a pod's manifest.
pub fn parse(text: &str) -> Result<Value, String> {
    let invalid = |why: &dyn std::fmt::Display| {
        let example = r#"{"spec": {"nodeSelector": {"pool": "tools"}}}"#;
        format!("--pod-overrides is not valid: {why}; use JSON such as {example}")
    };
    let overrides: Value = serde_json::from_str(text).map_err(|why| invalid(&why))?;
    let only = |part: &Value, names: &[&str]| {
        let fields = part.as_object().ok_or_else(|| invalid(&format!("{part} is no object")))?;
        match fields.iter().find(|(name, it)| !names.contains(&name.as_str()) || !it.is_object()) {
            Some((name, _)) => {
                Err(invalid(&format!("{name} is not one of the objects {}", names.join(" and "))))
            }
            None => Ok(()),
        }
    };
    only(&overrides, &["metadata", "spec"])?;
    overrides.get("metadata").map_or(Ok(()), |it| only(it, &["labels", "annotations"]))?;
    Ok(overrides)
}

/// Merges objects by key, and lists of named objects by name. Any other value is replaced.
pub fn merge(base: &mut Value, patch: &Value) {
    match (base, patch) {
        (Value::Object(base), Value::Object(patch)) => {
            for (key, value) in patch {
                merge(base.entry(key).or_insert(Value::Null), value);
            }
        }
        (Value::Array(base), Value::Array(patch))
            if patch.iter().all(|it| it["name"].is_string()) =>
        {
            for item in patch {
                match base.iter_mut().find(|it| it["name"] == item["name"]) {
                    Some(own) => merge(own, item),
                    None => base.push(item.clone()),
                }
            }
        }
        (base, patch) => base.clone_from(patch),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn named_items_are_merged_and_other_lists_replaced() {
        let mut pod = json!({"containers": [{"name": "a", "image": "i"}], "tolerations": [{}]});
        let (containers, tolerations) = (json!([{"name": "a", "tty": true}]), json!([{"key": 1}]));
        merge(&mut pod, &json!({"containers": containers, "tolerations": tolerations}));
        let containers = json!([{"name": "a", "image": "i", "tty": true}]);
        assert_eq!(pod, json!({"containers": containers, "tolerations": tolerations}));
    }

    #[test]
    fn an_error_names_the_wrong_field() {
        for (text, cause) in [
            ("pool=tools", "line 1"),
            ("[]", "[] is no object"),
            (r#"{"nodeSelector": {}}"#, "nodeSelector is not one of"),
            (r#"{"spec": null}"#, "spec is not one of"),
            (r#"{"metadata": {"name": "mine"}}"#, "name is not one of"),
        ] {
            assert!(parse(text).is_err_and(|why| why.contains(cause)), "{text}");
        }
    }
}

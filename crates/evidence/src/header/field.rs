//! [`Field`]: one value of a header, which may be absent or have an unexpected shape.

use serde::{Deserialize, Deserializer, Serialize, Serializer, de::DeserializeOwned};
use serde_json::Value;
use std::collections::BTreeMap;

/// A field of a header.
///
/// Other tools write headers too, and may use our names for other things. So a field of another
/// shape is not an error. It [is present](Self::is_present) and can be displayed, but has no value.
#[derive(Debug, Clone, PartialEq)]
pub struct Field<T> {
    /// The JSON as the file has it; `None` if the file lacks the field.
    stored: Option<Value>,
    /// The typed value, which was parsed from `stored` or inferred from other fields.
    value: Option<T>,
}

impl<T> Field<T> {
    /// Its stored or inferred value. A field of another shape has none.
    pub fn get(&self) -> Option<&T> {
        self.value.as_ref()
    }

    /// Returns true if the header has this field, in any shape.
    pub fn is_present(&self) -> bool {
        self.stored.is_some()
    }

    /// The field as the file has it, for display.
    pub fn stored(&self) -> Option<&Value> {
        self.stored.as_ref()
    }

    /// The field as the file has it, if that is a string.
    pub fn as_str(&self) -> Option<&str> {
        self.stored.as_ref()?.as_str()
    }

    /// A field that the file lacks, with a value that follows from other fields.
    pub(crate) fn inferred(value: T) -> Self {
        Self { stored: None, value: Some(value) }
    }

    /// The elements of a stored list, in any shape.
    pub(crate) fn elements(&self) -> &[Value] {
        self.stored.as_ref().and_then(Value::as_array).map_or(&[], Vec::as_slice)
    }
}

impl<T: DeserializeOwned> Field<Vec<T>> {
    /// The well-formed elements of a list.
    pub fn items(&self) -> Vec<T> {
        self.elements().iter().filter_map(|element| T::deserialize(element).ok()).collect()
    }
}

impl Field<BTreeMap<String, u64>> {
    /// The well-formed entries of a map of counts.
    pub fn counts(&self) -> BTreeMap<String, u64> {
        let entries = self.stored().and_then(Value::as_object).into_iter().flatten();
        entries.filter_map(|(name, count)| Some((name.clone(), count.as_u64()?))).collect()
    }
}

impl<T> Default for Field<T> {
    fn default() -> Self {
        Self { stored: None, value: None }
    }
}

impl<T: Serialize> From<T> for Field<T> {
    fn from(value: T) -> Self {
        Self { stored: serde_json::to_value(&value).ok(), value: Some(value) }
    }
}

/// An absent field is written as null.
impl<T> Serialize for Field<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.stored.serialize(serializer)
    }
}

impl<'de, T: DeserializeOwned> Deserialize<'de> for Field<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let stored = Value::deserialize(deserializer)?;
        Ok(Self { value: T::deserialize(&stored).ok(), stored: Some(stored) })
    }
}

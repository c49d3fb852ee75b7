//! Stores nested structs as the fields of one flat JSON object, as `verdict.json` has them.
//!
//! Serde's `flatten` would buffer those fields before it reads them, and its errors would not name
//! the field. Here each value is read straight into its place. Declare a struct with
//! [`json_fields!`], and give each field one of four kinds of [`Storage`].

use serde::{
    Deserializer, Serialize, Serializer,
    de::{DeserializeOwned, Error, IgnoredAny, MapAccess, Visitor},
    ser::SerializeMap,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
    marker::PhantomData,
};

/// Declares a struct that implements [`JsonFields`]. Each field is `name: Type => storage`:
///
/// ```text
/// json_fields! {
///     #[derive(Default)]
///     pub struct Example {
///         pub target: String => Required("target"),
///         pub notes: Vec<String> => Optional("notes"),
///         pub import: ImportNotes => Inline,
///         pub scratch: u64 => Unstored,
///     }
/// }
/// ```
///
/// With no notes, this is stored as `{"target": "tikv", "lacks-times": true}`, where `lacks-times`
/// is a field of `ImportNotes`. The outermost struct implements serde's traits by calling this
/// module's `serialize` and `deserialize`.
macro_rules! json_fields {
    (
        $(#[$attribute:meta])*
        pub struct $name:ident {
            $($(#[$doc:meta])* pub $field:ident: $type:ty => $storage:expr,)+
        }
    ) => {
        $(#[$attribute])*
        pub struct $name {
            $($(#[$doc])* pub $field: $type,)+
        }

        impl $crate::json_fields::JsonFields for $name {
            fn write<M: serde::ser::SerializeMap>(&self, map: &mut M) -> Result<(), M::Error> {
                use $crate::json_fields::Storage;
                $($storage.write(&self.$field, map)?;)+
                Ok(())
            }

            fn read<'de, M: serde::de::MapAccess<'de>>(
                &mut self,
                key: &str,
                map: &mut M,
            ) -> Result<bool, M::Error> {
                use $crate::json_fields::Storage;
                // Expands to `a.read(..)? || b.read(..)? || ...`, so the first field that owns the
                // key reads the value.
                Ok($($storage.read(&mut self.$field, key, map)?)||+)
            }

            fn required_keys() -> Vec<&'static str> {
                use $crate::json_fields::Storage;
                [$(Storage::<$type>::required_keys(&$storage)),+].concat()
            }
        }
    };
}
pub(crate) use json_fields;

/// A struct whose fields are entries of a JSON object.
pub(crate) trait JsonFields: Default {
    /// Writes the entries in the order of their declaration.
    fn write<M: SerializeMap>(&self, map: &mut M) -> Result<(), M::Error>;

    /// Reads the value of the key that `map` has just returned. Returns false, and reads nothing,
    /// if no field has that key.
    fn read<'de, M: MapAccess<'de>>(&mut self, key: &str, map: &mut M) -> Result<bool, M::Error>;

    /// The keys that the object must have.
    fn required_keys() -> Vec<&'static str>;
}

/// How one field is stored. The methods are those of [`JsonFields`].
pub(crate) trait Storage<T> {
    fn write<M: SerializeMap>(&self, field: &T, map: &mut M) -> Result<(), M::Error>;

    fn read<'de, M: MapAccess<'de>>(
        &self,
        field: &mut T,
        key: &str,
        map: &mut M,
    ) -> Result<bool, M::Error>;

    fn required_keys(&self) -> Vec<&'static str> {
        Vec::new()
    }
}

/// Every object has the field, under this key.
pub(crate) struct Required(pub &'static str);
/// The field has this key, and is omitted if it [is empty](IsEmpty).
pub(crate) struct Optional(pub &'static str);
/// The field is a struct whose own fields are entries of the same object.
pub(crate) struct Inline;
/// The field is not stored.
pub(crate) struct Unstored;

/// The test for omitting an [`Optional`] field.
pub(crate) trait IsEmpty {
    fn is_empty(&self) -> bool;
}

/// Writes a struct as one object.
pub(crate) fn serialize<S: Serializer>(
    fields: &impl JsonFields,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    let mut map = serializer.serialize_map(None)?;
    fields.write(&mut map)?;
    map.end()
}

/// Reads a struct from one object. Unknown keys are skipped, since later releases may add some.
pub(crate) fn deserialize<'de, T: JsonFields, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<T, D::Error> {
    deserializer.deserialize_map(ObjectVisitor(PhantomData))
}

struct ObjectVisitor<T>(PhantomData<T>);

impl<'de, T: JsonFields> Visitor<'de> for ObjectVisitor<T> {
    type Value = T;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<M: MapAccess<'de>>(self, mut map: M) -> Result<T, M::Error> {
        let mut fields = T::default();
        let mut read_keys = BTreeSet::new();
        while let Some(key) = map.next_key::<String>()? {
            if read_keys.contains(&key) {
                return Err(M::Error::custom(format_args!("duplicate field `{key}`")));
            }
            if fields.read(&key, &mut map)? {
                read_keys.insert(key);
            } else {
                map.next_value::<IgnoredAny>()?;
            }
        }
        match T::required_keys().into_iter().find(|key| !read_keys.contains(*key)) {
            Some(key) => Err(M::Error::missing_field(key)),
            None => Ok(fields),
        }
    }
}

impl<T: Serialize + DeserializeOwned> Storage<T> for Required {
    fn write<M: SerializeMap>(&self, field: &T, map: &mut M) -> Result<(), M::Error> {
        map.serialize_entry(self.0, field)
    }

    fn read<'de, M: MapAccess<'de>>(
        &self,
        field: &mut T,
        key: &str,
        map: &mut M,
    ) -> Result<bool, M::Error> {
        if key != self.0 {
            return Ok(false);
        }
        *field = map.next_value()?;
        Ok(true)
    }

    fn required_keys(&self) -> Vec<&'static str> {
        vec![self.0]
    }
}

impl<T: Serialize + DeserializeOwned + IsEmpty> Storage<T> for Optional {
    fn write<M: SerializeMap>(&self, field: &T, map: &mut M) -> Result<(), M::Error> {
        if field.is_empty() { Ok(()) } else { Required(self.0).write(field, map) }
    }

    fn read<'de, M: MapAccess<'de>>(
        &self,
        field: &mut T,
        key: &str,
        map: &mut M,
    ) -> Result<bool, M::Error> {
        Required(self.0).read(field, key, map)
    }
}

impl<T: JsonFields> Storage<T> for Inline {
    fn write<M: SerializeMap>(&self, field: &T, map: &mut M) -> Result<(), M::Error> {
        field.write(map)
    }

    fn read<'de, M: MapAccess<'de>>(
        &self,
        field: &mut T,
        key: &str,
        map: &mut M,
    ) -> Result<bool, M::Error> {
        field.read(key, map)
    }

    fn required_keys(&self) -> Vec<&'static str> {
        T::required_keys()
    }
}

impl<T> Storage<T> for Unstored {
    fn write<M: SerializeMap>(&self, _: &T, _: &mut M) -> Result<(), M::Error> {
        Ok(())
    }

    fn read<'de, M: MapAccess<'de>>(
        &self,
        _: &mut T,
        _: &str,
        _: &mut M,
    ) -> Result<bool, M::Error> {
        Ok(false)
    }
}

impl IsEmpty for bool {
    fn is_empty(&self) -> bool {
        !self
    }
}

impl<T> IsEmpty for Option<T> {
    fn is_empty(&self) -> bool {
        self.is_none()
    }
}

impl<T> IsEmpty for Vec<T> {
    fn is_empty(&self) -> bool {
        Vec::is_empty(self)
    }
}

impl<T> IsEmpty for BTreeSet<T> {
    fn is_empty(&self) -> bool {
        BTreeSet::is_empty(self)
    }
}

impl<K, V> IsEmpty for BTreeMap<K, V> {
    fn is_empty(&self) -> bool {
        BTreeMap::is_empty(self)
    }
}

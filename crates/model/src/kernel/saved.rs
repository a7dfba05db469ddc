//! The serial form of folded states, for snapshots. A snapshot makes a start fast; the facts can replace it at any time.
//!
//! A value is its fields in order. Texts and lists begin with their length, and an enum with the name of its arm. The form
//! has no versions of its own: a snapshot names the version of its fold, and one of another version is not read.
//!
//! [`saved_records`](crate::saved_records) and [`saved_choices`](crate::saved_choices) write the form of a type from the names of its
//! fields. A field that is missing there does not compile.

mod vocabulary;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::hash::Hash;

use super::Index;

pub trait Saved: Sized {
    fn save(&self, out: &mut Vec<u8>);
    /// Decodes a value from the front of `input`; `None` when there is no valid one.
    fn restore(input: &mut &[u8]) -> Option<Self>;
}

pub fn saved(value: &impl Saved) -> Vec<u8> {
    let mut out = Vec::new();
    value.save(&mut out);
    out
}

/// Decodes a value; `None` unless the bytes are exactly one value.
pub fn restored<T: Saved>(mut bytes: &[u8]) -> Option<T> {
    let value = T::restore(&mut bytes)?;
    bytes.is_empty().then_some(value)
}

/// `Name { field, field }` for structs; a field without a name is its number.
#[macro_export]
macro_rules! saved_records {
    ($($name:ident { $($field:tt),* })*) => {$(
        impl $crate::kernel::Saved for $name {
            fn save(&self, out: &mut Vec<u8>) {
                $($crate::kernel::Saved::save(&self.$field, out);)*
            }
            fn restore(input: &mut &[u8]) -> Option<Self> {
                Some(Self { $($field: $crate::kernel::Saved::restore(input)?),* })
            }
        }
    )*};
}

/// `Name { Arm, Arm(value), Arm { field, field } }` for enums.
#[macro_export]
macro_rules! saved_choices {
    ($($name:ident { $($arm:ident $(($inner:ident))? $({ $($field:ident),* })?),* })*) => {$(
        impl $crate::kernel::Saved for $name {
            fn save(&self, out: &mut Vec<u8>) {
                match self {$(
                    Self::$arm $(($inner))? $({ $($field),* })? => {
                        $crate::kernel::save_text(stringify!($arm), out);
                        $($crate::kernel::Saved::save($inner, out);)?
                        $($($crate::kernel::Saved::save($field, out);)*)?
                    }
                )*}
            }
            fn restore(input: &mut &[u8]) -> Option<Self> {
                match $crate::kernel::restore_text(input)? {
                    $(stringify!($arm) => {
                        $(let $inner = $crate::kernel::Saved::restore(input)?;)?
                        Some(Self::$arm $(($inner))? $({ $($field: $crate::kernel::Saved::restore(input)?),* })?)
                    })*
                    _ => None,
                }
            }
        }
    )*};
}

fn take<'a>(input: &mut &'a [u8], len: usize) -> Option<&'a [u8]> {
    let (head, tail) = input.split_at_checked(len)?;
    *input = tail;
    Some(head)
}

macro_rules! numbers {
    ($($number:ty),*) => {$(
        impl Saved for $number {
            fn save(&self, out: &mut Vec<u8>) {
                out.extend_from_slice(&self.to_le_bytes());
            }
            fn restore(input: &mut &[u8]) -> Option<Self> {
                take(input, size_of::<Self>())?.try_into().ok().map(Self::from_le_bytes)
            }
        }
    )*};
}
numbers!(u8, u16, u32, u64, i32, i64);

fn save_len(len: usize, out: &mut Vec<u8>) {
    u32::try_from(len).expect("a state has fewer than four billion entries").save(out);
}

fn restore_len(input: &mut &[u8]) -> Option<u32> {
    u32::restore(input)
}

pub fn save_text(text: &str, out: &mut Vec<u8>) {
    save_len(text.len(), out);
    out.extend_from_slice(text.as_bytes());
}

pub fn restore_text<'a>(input: &mut &'a [u8]) -> Option<&'a str> {
    let len = usize::try_from(restore_len(input)?).ok()?;
    std::str::from_utf8(take(input, len)?).ok()
}

impl Saved for String {
    fn save(&self, out: &mut Vec<u8>) {
        save_text(self, out);
    }
    fn restore(input: &mut &[u8]) -> Option<Self> {
        restore_text(input).map(str::to_owned)
    }
}

impl Saved for bool {
    fn save(&self, out: &mut Vec<u8>) {
        u8::from(*self).save(out);
    }
    fn restore(input: &mut &[u8]) -> Option<Self> {
        match u8::restore(input)? {
            0 => Some(false),
            1 => Some(true),
            _ => None,
        }
    }
}

impl<T: Saved> Saved for Box<T> {
    fn save(&self, out: &mut Vec<u8>) {
        self.as_ref().save(out);
    }
    fn restore(input: &mut &[u8]) -> Option<Self> {
        T::restore(input).map(Self::new)
    }
}

impl<T: Saved> Saved for Option<T> {
    fn save(&self, out: &mut Vec<u8>) {
        self.is_some().save(out);
        if let Some(value) = self {
            value.save(out);
        }
    }
    fn restore(input: &mut &[u8]) -> Option<Self> {
        if bool::restore(input)? { T::restore(input).map(Some) } else { Some(None) }
    }
}

/// Saved as two optional sides, of which one is present.
impl<T: Saved + Clone, E: Saved + Clone> Saved for Result<T, E> {
    fn save(&self, out: &mut Vec<u8>) {
        self.clone().ok().save(out);
        self.clone().err().save(out);
    }
    fn restore(input: &mut &[u8]) -> Option<Self> {
        match (Option::restore(input)?, Option::restore(input)?) {
            (Some(value), None) => Some(Ok(value)),
            (None, Some(error)) => Some(Err(error)),
            _ => None,
        }
    }
}

macro_rules! tuples {
    ($(($($name:ident $place:tt),*))*) => {$(
        impl<$($name: Saved),*> Saved for ($($name,)*) {
            fn save(&self, out: &mut Vec<u8>) {
                $(self.$place.save(out);)*
            }
            fn restore(input: &mut &[u8]) -> Option<Self> {
                Some(($($name::restore(input)?,)*))
            }
        }
    )*};
}
tuples!((A 0, B 1) (A 0, B 1, C 2));

macro_rules! lists {
    ($($list:ident $(: $bound:ident)?),*) => {$(
        impl<T: Saved $(+ $bound)?> Saved for $list<T> {
            fn save(&self, out: &mut Vec<u8>) {
                save_len(self.len(), out);
                self.iter().for_each(|value| value.save(out));
            }
            fn restore(input: &mut &[u8]) -> Option<Self> {
                (0..restore_len(input)?).map(|_| T::restore(input)).collect()
            }
        }
    )*};
}
lists!(Vec, VecDeque, BTreeSet: Ord);

impl<K: Saved + Ord, V: Saved> Saved for BTreeMap<K, V> {
    fn save(&self, out: &mut Vec<u8>) {
        save_len(self.len(), out);
        for (key, value) in self {
            key.save(out);
            value.save(out);
        }
    }
    fn restore(input: &mut &[u8]) -> Option<Self> {
        (0..restore_len(input)?).map(|_| <(K, V)>::restore(input)).collect()
    }
}

/// By key, so that equal tables have equal bytes.
impl<K: Saved + Eq + Hash + Ord, V: Saved> Saved for Index<K, V> {
    fn save(&self, out: &mut Vec<u8>) {
        save_len(self.len(), out);
        for (key, value) in self.in_order() {
            key.save(out);
            value.save(out);
        }
    }
    fn restore(input: &mut &[u8]) -> Option<Self> {
        let mut index = Self::default();
        for _ in 0..restore_len(input)? {
            let (key, value) = Saved::restore(input)?;
            index.insert(key, value);
        }
        Some(index)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::vocabulary::{AgentId, Destination, QueueId};

    #[test]
    fn bytes_are_one_whole_value_or_none() {
        let agent_id = AgentId::from_name("anna").unwrap();
        let value = (BTreeMap::from([(agent_id, vec![1_u32, 2])]), Some("ü".to_owned()), true);
        let bytes = saved(&value);
        type Value = (BTreeMap<AgentId, Vec<u32>>, Option<String>, bool);
        assert_eq!(restored::<Value>(&bytes), Some(value));
        for end in 0..bytes.len() {
            assert_eq!(restored::<Value>(&bytes[..end]), None, "{end}");
        }
        assert_eq!(restored::<Value>(&[bytes, vec![0]].concat()), None);
    }

    #[test]
    fn an_arm_that_is_not_known_is_no_value() {
        let to = Destination::Queue(QueueId::from_name("sales").unwrap());
        let bytes = saved(&to);
        assert_eq!(restored(&bytes), Some(to));
        let other = String::from_utf8(bytes).unwrap().replace("Queue", "Other");
        assert_eq!(restored::<Destination>(other.as_bytes()), None);
    }
}

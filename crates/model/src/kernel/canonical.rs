//! The canonical bytes of values, for digests that are stored or that processes of different releases compare.
//!
//! Version 1 is the text `Item { item_id: itm_1, agent_id: Some(agt_anna), causes: [evt_1, evt_2], reason: "a \"b\"" }`. It
//! looks like `Debug` text because the first digests hashed that. Issued invoices, ids and stores hold such digests, so the
//! bytes of an existing value never change. Another encoding needs another version, recorded beside each digest that uses it.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{self, Write as _};
use std::sync::Arc;

/// The characters above ASCII that a text escapes, as the starts and exclusive ends of ranges. The last range has no end.
static ESCAPED_BOUNDS: &[u32] = &include!("canonical_escapes.in");

/// A value with canonical bytes. [`canonical!`](crate::canonical!) implements it.
pub trait Canonical {
    fn write_v1(&self, out: &mut String);
}

/// Version 1 of a value's canonical bytes.
pub fn canonical_v1(value: &(impl Canonical + ?Sized)) -> String {
    // Most records would outgrow a small buffer.
    let mut out = String::with_capacity(1_024);
    value.write_v1(&mut out);
    out
}

/// Declares the stored names of types, variants and fields. A field or variant that is not listed does not compile.
///
/// - `records`: `Name { field, field }`, in stored order.
/// - `choices`: `Name { Variant, Variant(it), Variant { field } }`.
/// - `custom`: `Name = |pattern| value;` has the bytes of that value.
///
/// `checksum` covers the names and their order, so that neither a rename nor a new field changes a digest unnoticed: the
/// compiler reports an array of another size.
///
/// - **After a rename,** keep the stored name: `new_name as "old_name"`. The checksum stays.
/// - **A new field** goes behind a semicolon, and is written only when it is set, so that existing values keep their bytes:
///   `Name { old; new } + { "new": new.as_ref() }`. `new: _` leaves it out.
/// - **A new variant or type** changes no existing value. Take the new checksum from the compiler's message.
#[macro_export]
macro_rules! canonical {
    (@name $name:ident) => { stringify!($name) };
    (@name $name:ident $stored:literal) => { $stored };
    (
        $(checksum $checksum:literal
        $(records {$(
            $record:ident $(<$parameter:ty>)? $(as $record_as:literal)?
            { $($field:ident $(as $field_as:literal)?),* $(; $($other:ident $(: $unused:pat)?),*)? }
            $(+ { $($label:literal: $optional:expr),* })?
        )*})?
        $(choices {$(
            $choice:ident {$(
                $arm:ident $(as $arm_as:literal)? $(($inner:ident))? $({ $($part:ident $(as $part_as:literal)?),* })?
            ),*}
        )*})?)?
        $(custom { $($custom:ty = |$pattern:pat_param| $value:expr;)* })?
    ) => {
        $(
            const _: [(); $checksum] = [(); $crate::kernel::names_checksum(concat!(
                $($($crate::canonical!(@name $record $($record_as)?), " ", $($crate::canonical!(@name $field $($field_as)?), " ",)*)*)?
                $($($($crate::canonical!(@name $arm $($arm_as)?), " ", $($($crate::canonical!(@name $part $($part_as)?), " ",)*)?)*)*)?
            ))];
            $($(impl $crate::kernel::Canonical for $record $(<$parameter>)? {
                fn write_v1(&self, out: &mut String) {
                    let Self { $($field,)* $($($other $(: $unused)?,)*)? } = self;
                    out.push_str($crate::canonical!(@name $record $($record_as)?));
                    $crate::kernel::write_fields(out, &[
                        $(($crate::canonical!(@name $field $($field_as)?), Some($field)),)*
                        $($(($label, $optional.as_ref().map(|it| it as &dyn $crate::kernel::Canonical)),)*)?
                    ]);
                }
            })*)?
            $($(impl $crate::kernel::Canonical for $choice {
                fn write_v1(&self, out: &mut String) {
                    match self {$(
                        Self::$arm $(($inner))? $({ $($part),* })? => {
                            out.push_str($crate::canonical!(@name $arm $($arm_as)?));
                            $($crate::kernel::Canonical::write_v1(&$crate::kernel::NamedTuple("", &[$inner]), out);)?
                            $($crate::kernel::write_fields(out, &[$(($crate::canonical!(@name $part $($part_as)?), Some($part))),*]);)?
                        }
                    )*}
                }
            })*)?
        )?
        $($(impl $crate::kernel::Canonical for $custom {
            fn write_v1(&self, out: &mut String) {
                let $pattern = self;
                $crate::kernel::Canonical::write_v1(&$value, out);
            }
        })*)?
    };
}

#[doc(hidden)]
pub const fn names_checksum(names: &str) -> usize {
    let (mut sum, mut rest) = (0, names.as_bytes());
    while let [byte, tail @ ..] = rest {
        (sum, rest) = ((sum * 257 + *byte as usize) % 999_983, tail);
    }
    sum
}

#[doc(hidden)]
pub fn write_fields(out: &mut String, fields: &[(&str, Option<&dyn Canonical>)]) {
    let set = fields.iter().filter_map(|(name, value)| Some((name, (*value)?)));
    write_list(out, [" { ", " }"], set, |(name, value), out| {
        out.extend([*name, ": "]);
        value.write_v1(out);
    });
}

fn write_list<T>(
    out: &mut String,
    [open, close]: [&str; 2],
    entries: impl IntoIterator<Item = T>,
    write: impl Fn(T, &mut String),
) {
    out.push_str(open);
    for (nth, entry) in entries.into_iter().enumerate() {
        out.push_str(if nth == 0 { "" } else { ", " });
        write(entry, out);
    }
    out.push_str(close);
}

/// Written as `Name(value, value)`.
pub struct NamedTuple<'a>(pub &'a str, pub &'a [&'a dyn Canonical]);

impl Canonical for NamedTuple<'_> {
    fn write_v1(&self, out: &mut String) {
        out.push_str(self.0);
        write_list(out, ["(", ")"], self.1, Canonical::write_v1);
    }
}

/// Written as it is, without quotes.
impl Canonical for fmt::Arguments<'_> {
    fn write_v1(&self, out: &mut String) {
        // Writing to a `String` cannot fail.
        let _ = out.write_fmt(*self);
    }
}

impl Canonical for str {
    fn write_v1(&self, out: &mut String) {
        let escaped = |code: u32| ESCAPED_BOUNDS.partition_point(|bound| *bound <= code) % 2 == 1;
        out.push('"');
        for character in self.chars() {
            match character {
                '"' | '\\' => out.extend(['\\', character]),
                ' '..='~' => out.push(character),
                '\0' => out.push_str("\\0"),
                '\t' => out.push_str("\\t"),
                '\n' => out.push_str("\\n"),
                '\r' => out.push_str("\\r"),
                _ if character.is_ascii() || escaped(character.into()) => {
                    format_args!("\\u{{{:x}}}", u32::from(character)).write_v1(out);
                }
                _ => out.push(character),
            }
        }
        out.push('"');
    }
}

macro_rules! numbers {
    ($($number:ty),*) => {
        canonical! { custom { $($number = |number| format_args!("{}", number);)* } }
    };
}
numbers!(bool, u8, u16, u32, u64, i32, i64);

macro_rules! generic {
    ($(<$($parameter:ident $(: ?$sized:ident)?),*> $type:ty = |$pattern:pat_param, $out:ident| $write:expr;)*) => {$(
        impl<$($parameter: Canonical $(+ ?$sized)?),*> Canonical for $type {
            fn write_v1(&self, $out: &mut String) {
                let $pattern = self;
                $write;
            }
        }
    )*};
}
generic! {
    <> String = |text, out| text.as_str().write_v1(out);
    <> () = |(), out| out.push_str("()");
    <T: ?Sized> &T = |it, out| T::write_v1(it, out);
    <T> Box<T> = |it, out| T::write_v1(it, out);
    <T> Arc<T> = |it, out| T::write_v1(it, out);
    <A, B> (A, B) = |(a, b), out| NamedTuple("", &[a, b]).write_v1(out);
    <A, B, C> (A, B, C) = |(a, b, c), out| NamedTuple("", &[a, b, c]).write_v1(out);
    <T> [T] = |list, out| write_list(out, ["[", "]"], list, T::write_v1);
    <T> Vec<T> = |list, out| list.as_slice().write_v1(out);
    <T> BTreeSet<T> = |set, out| write_list(out, ["{", "}"], set, T::write_v1);
    <K, V> BTreeMap<K, V> = |map, out| write_list(out, ["{", "}"], map, |(key, value), out| {
        key.write_v1(out);
        out.push_str(": ");
        value.write_v1(out);
    });
    <T> Option<T> = |option, out| match option {
        Some(value) => NamedTuple("Some", &[value]).write_v1(out),
        None => out.push_str("None"),
    };
    <T, E> Result<T, E> = |result, out| match result {
        Ok(value) => NamedTuple("Ok", &[value]).write_v1(out),
        Err(error) => NamedTuple("Err", &[error]).write_v1(out),
    };
}

#[cfg(test)]
mod tests {
    use super::*;

    struct Renamed {
        total: u32,
        added: Option<bool>,
    }

    canonical! {
        checksum 318198
        records { Renamed as "Line" { total as "sum"; added } + { "added": added.as_ref() } }
    }

    #[test]
    fn a_rename_or_a_new_field_leaves_the_bytes_of_existing_values_alone() {
        assert_eq!(canonical_v1(&Renamed { total: 1, added: None }), "Line { sum: 1 }");
        assert_eq!(canonical_v1(&Renamed { total: 1, added: Some(true) }), "Line { sum: 1, added: true }");
    }
}

//! The macro that declares the facts of one log. It derives everything that follows from the declaration alone, such as
//! a fact's name.

/// Writes the enum as it stands, and for it
///
/// - `arm`: the name of a fact, as in the schema;
/// - behind `each`: the field of that name, which every fact has; one without it does not compile;
/// - behind `some`: the field of that name of the facts that have one, `None` of the others.
macro_rules! facts {
    (
        $(#[$of_log:meta])*
        pub enum $log:ident $arms:tt
        $($(#[$of_field:meta])* $how:ident $field:ident: $type:ident;)*
    ) => {
        $(#[$of_log])*
        pub enum $log $arms
        facts!(@arm $log $arms);
        $(facts!(@$how $log $arms $(#[$of_field])* $field: $type);)*
    };
    (@arm $log:ident { $($(#[$of_arm:meta])* $arm:ident $fields:tt),* $(,)? }) => {
        impl $log {
            fn arm(&self) -> &'static str {
                match self {
                    $(Self::$arm { .. } => stringify!($arm),)*
                }
            }
        }
    };
    (
        @each $log:ident { $($(#[$of_arm:meta])* $arm:ident $fields:tt),* $(,)? }
        $(#[$of_field:meta])* $field:ident: $type:ident
    ) => {
        impl $log {
            $(#[$of_field])*
            pub fn $field(&self) -> &$type {
                match self {
                    $(Self::$arm { $field, .. } => $field,)*
                }
            }
        }
    };
    (
        @some $log:ident {
            $(
                $(#[$of_arm:meta])*
                $arm:ident { $($(#[$of_other:meta])* $other:ident: $other_type:ty),* $(,)? }
            ),* $(,)?
        }
        $(#[$of_field:meta])* $field:ident: $type:ident
    ) => {
        impl $log {
            $(#[$of_field])*
            #[allow(unused_variables, reason = "of each fact the one field is taken, if it has it")]
            pub fn $field(&self) -> Option<&$type> {
                // Shadowed in the arms that bind the field.
                let $field = None::<&$type>;
                match self {
                    $(Self::$arm { $($other),* } => Option::<&$type>::from($field),)*
                }
            }
        }
    };
}

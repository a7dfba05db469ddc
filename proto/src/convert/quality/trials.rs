//! Converts the parts of trials, in facts, requests and responses.

use trunkline_model::facts::quality::{
    CriterionKind, DefectExample, DefectSeverity, DefectStatus, TrialCriterion, TrialVerdict,
};

use crate::convert::{DecodeError, Field};
use crate::quality::v1 as wire;

message!(DefectExample { contact_id, comment });
repeated!(DefectExample);
message!(TrialCriterion { kind, term, unit, target_number, value_number, measured, more_is_better, met });
repeated!(TrialCriterion);
values!(DefectSeverity as wire::DefectSeverity [Blocking, Major, Minor]);
values!(DefectStatus as wire::DefectStatus [Open, Fixed, Closed]);
values!(TrialVerdict as wire::TrialVerdict [GoOn, Extend, Stop]);
values!(CriterionKind as wire::CriterionKind [Term, Evaluations, BlockingDefects]);

macro_rules! enum_fields {
    ($($field:ident, $read:ident: $core:ident;)*) => {$(
        /// The wire number, for a response.
        pub fn $field(it: $core) -> i32 {
            it.to_wire()
        }

        /// The value of a request's field.
        ///
        /// # Errors
        /// When it is absent or unknown.
        pub fn $read(number: i32) -> Result<$core, DecodeError> {
            Field::from_wire(number, stringify!($field))
        }
    )*};
}

enum_fields! {
    severity, read_severity: DefectSeverity;
    status, read_status: DefectStatus;
    verdict, read_verdict: TrialVerdict;
}

pub fn criteria(criteria: &[TrialCriterion]) -> Vec<wire::TrialCriterion> {
    criteria.iter().filter_map(Field::to_wire).collect()
}

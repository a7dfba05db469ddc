//! Callbacks and agents' own calls, which count towards the limits of a number. The contacts log has their numbers sealed, so the
//! owner opens each one and records its digest.

use trunkline_model::facts::{ContactFact, Recorded};
use trunkline_model::kernel::rows::{Order, RowsMut, below, read, write};
use trunkline_model::saved_records;
use trunkline_model::vocabulary::{AttemptId, CompanyId, ContactId, Party, PhoneNumber, Timestamp};

use crate::index::{Index, key};

const UNCOUNTED: &str = "uncounted/";

/// One outbound call that no campaign made.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OtherCall {
    pub company_id: CompanyId,
    pub contact_id: ContactId,
    pub number: PhoneNumber,
    pub called_at: Timestamp,
    pub connected: bool,
}

saved_records! {
    OtherCall { company_id, contact_id, number, called_at, connected }
}

impl OtherCall {
    pub(crate) fn key(&self) -> String {
        format!("{UNCOUNTED}{:015}/{}", self.called_at.0, self.contact_id)
    }
}

impl Index<'_> {
    /// The oldest calls that wait for [`Decision::count_other_call`](crate::Decision::count_other_call).
    pub fn uncounted_calls(self, count_max: usize) -> Vec<OtherCall> {
        below(self.0, UNCOUNTED, Order::Ascending, count_max)
    }
}

pub fn fold_other_calls(rows: &mut dyn RowsMut, record: &[Recorded<ContactFact>]) {
    for Recorded { meta, fact } in record {
        let key = || key::outbound(fact.contact_id());
        let mut expect = |company_id: &CompanyId, number: &PhoneNumber| {
            let (company_id, contact_id, number) =
                (company_id.clone(), fact.contact_id().clone(), number.clone());
            write(
                rows,
                &key(),
                &OtherCall { company_id, contact_id, number, called_at: Timestamp(0), connected: false },
            );
        };
        match fact {
            ContactFact::CallbackPromised { company_id, number, .. } => expect(company_id, number),
            ContactFact::CallPlaced { contact_id, company_id, .. }
                if AttemptId::of_contact(contact_id).is_none() =>
            {
                for other in record {
                    if let ContactFact::ContactArrived { caller: Some(number), .. } = &other.fact {
                        expect(company_id, number);
                    }
                }
            }
            ContactFact::CallbackBegun { .. } | ContactFact::LegAnswered { party: Party::Caller, .. } => {
                let Some(mut call) = read::<OtherCall>(&*rows, &key()) else { continue };
                call.connected = matches!(fact, ContactFact::LegAnswered { .. });
                if !call.connected {
                    call.called_at = meta.occurred_at;
                }
                write(rows, &key(), &call);
                write(rows, &call.key(), &call);
            }
            ContactFact::ContactEnded { .. } if rows.get(&key()).is_some() => rows.remove(&key()),
            // No other fact begins or ends such a call.
            _ => {}
        }
    }
}

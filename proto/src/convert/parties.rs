//! Converts the parties of invoices.

use trunkline_model::facts::{BankAccount, InvoiceProfile, Invoicing, LegalParty, Seller};

use crate::common::v1 as wire;

message!(Seller { seller_id, party, account, number_prefix });
repeated!(Seller);
message!(LegalParty {
    name,
    street,
    address_extra,
    postcode,
    city,
    region,
    country,
    vat_id,
    tax_number,
    registration,
    endpoint_scheme,
    endpoint,
    contact_name,
    contact_phone,
    contact_email,
    kpp,
    signatory,
    signatory_position,
    accountant
});
message!(BankAccount { holder, number, bic, bank, correspondent });
message!(Invoicing {
    seller_id,
    party,
    language,
    reference,
    payment_day_count,
    vat_category,
    vat_rate_milli_percent,
    vat_reason,
    profile,
    contract
});
since_ever!(InvoiceProfile as wire::InvoiceProfile: En16931, Peppol, Xrechnung);

// A company without it cannot be invoiced.
optional_boxed!(Invoicing);

/// Whether a company is invoiced in a way that needs version 15 of the directory log, or version 5 of the billing log.
pub(super) fn has_profile_or_category_o(invoicing: &Invoicing) -> bool {
    invoicing.profile != InvoiceProfile::En16931 || invoicing.vat_category == "O"
}

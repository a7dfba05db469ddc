//! The shape of the parties of invoices: the operator's legal entities, and how companies are invoiced.

use serde_saphyr::Spanned;

use super::{DocumentSchema, Text};
use crate::keys::{NEEDED, NOTHING, parts};

parts! {
    /// A legal entity of the operator that issues invoices. [Invoices](reference/invoices.md) explains their content.
    Seller at "operator.sellers[]" {
        /// Its id.
        id: Text = NEEDED, "`sel_…`";
        /// Its full legal name.
        name: Text = NEEDED, "text";
        /// Its address.
        address: Option<Spanned<Address>> = NEEDED, "keys";
        /// Its VAT id, with the code of the country. Without one it needs `tax_number` and `registration`.
        vat_id: Option<Text> = NOTHING, "`DE136695976`";
        /// The tax office's own number; in Russia the ИНН.
        tax_number: Option<Text> = NOTHING, "text";
        /// The КПП of a Russian organisation.
        kpp: Option<Text> = NOTHING, "`770101001`";
        /// The person who signs Russian documents for it.
        signatory: Option<Text> = NOTHING, "text, as `Иванов И. И.`";
        /// That person's position.
        signatory_position: Option<Text> = NOTHING, "text";
        /// The accountant who signs its Russian invoices.
        accountant: Option<Text> = NOTHING, "text";
        /// Its entry in the register of companies; in Russia the ОГРН or ОГРНИП.
        registration: Option<Text> = NOTHING, "text, as `HRB 100200`";
        /// Where electronic documents reach it.
        electronic_address: Option<Text> = NOTHING, "e-mail address, or scheme and address, as `0204:991-01234-56`";
        /// The person or department that answers questions about invoices.
        contact: Option<Spanned<Contact>> = NOTHING, "keys";
        /// The account to which companies pay.
        account: Option<Spanned<Account>> = NOTHING, "keys";
        /// What the numbers of its invoices begin with. Two sellers have different ones.
        number_prefix: Option<Text> = "\"\"", "at most 20 of A-Z, a-z, А-Я, а-я, 0-9, `-`, `/`, `.`, `_`";
    }

    /// The address of a seller; a company's `invoicing` has the same keys.
    Address at "operator.sellers[].address" {
        /// Street and number.
        street: Text = NEEDED, "text";
        /// Floor, building or post box.
        extra: Option<Text> = NOTHING, "text";
        /// The postal code.
        postcode: Option<Text> = NOTHING, "text";
        /// The town.
        city: Text = NEEDED, "text";
        /// State or province, where addresses need it.
        region: Option<Text> = NOTHING, "text";
        /// The country.
        country: Text = NEEDED, "two letters of ISO 3166-1, as `DE`";
    }

    /// A person or department of a seller; a company's `invoicing` has the same keys.
    Contact at "operator.sellers[].contact" {
        /// Its name.
        name: Text = NEEDED, "text";
        /// Its phone number.
        phone: Option<Text> = NOTHING, "text";
        /// Its e-mail address.
        email: Option<Text> = NOTHING, "text";
    }

    /// A bank account.
    Account at "operator.sellers[].account" {
        /// Its IBAN, or another number where there are none.
        number: Text = NEEDED, "`DE89 3704 0044 0532 0130 00`";
        /// The name of its holder. Without it, the seller.
        holder: Option<Text> = NOTHING, "text";
        /// The bank's BIC; in Russia its БИК.
        bic: Option<Text> = NOTHING, "text";
        /// The name of the bank.
        bank: Option<Text> = NOTHING, "text";
        /// The correspondent account of a Russian bank.
        correspondent: Option<Text> = NOTHING, "20 digits";
    }

    /// How a company is invoiced.
    Invoicing at "companies[].invoicing" {
        /// The legal entity that issues its invoices.
        seller: Text = NEEDED, "`sel_…`";
        /// Its full legal name. Without it, its name.
        name: Option<Text> = NOTHING, "text";
        /// Its address.
        address: Option<Spanned<Address>> = NEEDED, "keys";
        /// Its VAT id, with the code of the country. Needed when it owes the tax.
        vat_id: Option<Text> = NOTHING, "`DE136695976`";
        /// The tax office's own number; in Russia the ИНН.
        tax_number: Option<Text> = NOTHING, "text";
        /// The КПП of a Russian organisation.
        kpp: Option<Text> = NOTHING, "`770101001`";
        /// The person who signs Russian documents for it.
        signatory: Option<Text> = NOTHING, "text, as `Иванов И. И.`";
        /// That person's position.
        signatory_position: Option<Text> = NOTHING, "text";
        /// Its entry in the register of companies; in Russia the ОГРН or ОГРНИП.
        registration: Option<Text> = NOTHING, "text";
        /// Where electronic documents reach it.
        electronic_address: Option<Text> = NOTHING, "e-mail address, or scheme and address, as `0204:991-01234-56`";
        /// The person or department that gets its invoices.
        contact: Option<Spanned<Contact>> = NOTHING, "keys";
        /// The language of its PDFs.
        language: Option<Text> = "en", "`en`, `de` or `ru`";
        /// What it asked to see on its invoices, such as a cost centre.
        reference: Option<Text> = NOTHING, "text";
        /// The signed contract as its documents cite it.
        contract: Option<Text> = NOTHING, "text, as `Договор № 14 от 12.01.2026`";
        /// The payment is due this many days after the day of issue.
        payment_days: Option<DocumentSchema> = "30", "0 to 365";
        /// The rate of VAT, or why there is none. `reverse_charge`: the company owes the tax; `outside_scope`: the service is not subject
        /// to VAT, as is usual for a business outside the EU; `export`: an exempt export; `exempt` and `zero`: the law taxes the service so.
        vat: Text = NEEDED, "`19 %`, `reverse_charge`, `outside_scope`, `export`, `exempt` or `zero`";
        /// The words that explain it on the invoice. Needed for `exempt`.
        vat_reason: Option<Text> = NOTHING, "text";
        /// The rules of its XML invoices: EN 16931 alone, Peppol BIS Billing 3.0 or XRechnung 3.0.
        profile: Option<Text> = "en16931", "`en16931`, `peppol` or `xrechnung`";
    }
}

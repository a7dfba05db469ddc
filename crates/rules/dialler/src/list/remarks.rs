//! What a client is told about a row. The words are stored.

macro_rules! remarks {
    ($($(#[$doc:meta])* $name:ident { $($arm:ident $word:literal $text:literal,)* })*) => {
        $(
            $(#[$doc])*
            #[derive(Debug, Clone, Copy, PartialEq, Eq)]
            pub enum $name {
                $(#[doc = $text] $arm,)*
            }

            impl $name {
                /// The word that is stored with the row.
                pub const fn as_str(self) -> &'static str {
                    match self {
                        $(Self::$arm => $word,)*
                    }
                }
            }
        )*

        /// The word of every [`RowRefusal`] and [`RowNotice`].
        pub const REMARKS: &[&str] = &[$($($word,)*)*];

        /// The sentence for the word of a [`RowRefusal`] or [`RowNotice`]. Any other remark stays as it is.
        pub fn remark_text(remark: &str) -> &str {
            match remark {
                $($($word => $text,)*)*
                other => other,
            }
        }
    };
}

remarks! {
    RowRefusal {
        NoNumber "no_number" "The row has no telephone number.",
        NoEmail "no_email" "The row has no valid e-mail address.",
        DigitsLost "digits_lost" "A spreadsheet has rounded the number, and digits are lost: format the column as text.",
        InvalidNumber "invalid_number" "The country has no such telephone number.",
        AmbiguousNumber "ambiguous_number" "The digits can be two different numbers: write the number with + and one country code.",
        BarredNumber "barred_number" "The operator bars calls to this number (agents_may_not_call), or it is a premium-rate or satellite number.",
        NoCountry "no_country" "The number has no country code, and the list no country.",
        UnknownZone "unknown_zone" "The time zone is unknown or ambiguous: write it as Europe/Berlin, EST or UTC+3.",
        UnknownPhoneCode "unknown_phone_code" "The row's country code is no country's.",
        DoNotCallUnread "do_not_call_unread" "The do-not-call cell is neither yes, no nor a date. An earlier lead with this number is still called.",
        KeyConflict "key_conflict" "A lead has this key, but neither this full name nor this number. If the column only numbers the rows, give it the role other.",
        SeveralLeads "several_leads" "The row fits several leads with its numbers: give it a key or the full name.",
        NumberOverused "number_overused" "20 other people in the campaign have this number: give the rows a key if that is right.",
        TooManyCells "too_many_cells" "The row has more cells than the header: a value may contain the separator.",
        TooLong "too_long" "The row has more than 8,000 bytes or more than 10 numbers.",
        NumberElsewhere "number_elsewhere" "A column without a role seems to hold a number or a part of one: give it a role, or the role other.",
        OpenQuote "open_quote" "A quotation mark is opened and never closed.",
    }
    /// What was assumed or left out in a row that is used.
    RowNotice {
        ZeroRestored "zero_restored" "The number lacked its leading zero.",
        ExtensionDropped "extension_dropped" "The digits after the number were left out.",
        NumberSkipped "number_skipped" "One of the row's numbers is invalid and was left out.",
        ConsentDenied "consent_denied" "The row denies consent: no campaign of the company calls its numbers.",
        DoNotCall "do_not_call" "The row's numbers go on the company's do-not-call list.",
        BarredSkipped "barred_skipped" "The operator bars one of the row's numbers, which was left out.",
        CountryFromRow "country_from_row" "The number was read by the row's country, which is not the list's.",
        CountryUnread "country_unread" "The row's country is not recognised, so the number was read by the list's.",
        KeyUnread "key_unread" "The key is a rounded number or a placeholder, and was left out.",
        ColumnUnused "column_unused" "A column without a role may hold a consent, a do-not-call mark, a country or a number: check the roles.",
        ValueMissing "value_missing" "The notice uses a column that is empty or missing in this row.",
        RowsInCell "rows_in_cell" "A cell seems to contain further rows: look for stray quotation marks.",
        NameChanged "name_changed" "The lead with this key and number had another name.",
        NumberShared "number_shared" "A lead with another name has the same number or address.",
        NumberAdded "number_added" "The lead gets a further number, and keeps its earlier ones. If those are wrong, withdraw the lead and send it again.",
        ValuesUpdated "values_updated" "The row's values replace the lead's earlier ones.",
        LeadClosed "lead_closed" "The lead is closed, and the row does not open it again.",
        ConsentUnread "consent_unread" "The consent is neither yes, no nor a past date. The lead is called unless a rule set needs a consent.",
        RegionUnread "region_unread" "The region is no known name or code such as US-FL, so the number decides it.",
        ZoneDiffers "zone_differs" "The row's time zone is not that of its region or number. The row's zone is used.",
        ZoneIgnored "zone_ignored" "UTC is no time zone of the lead's country, so the region and the number decide.",
        ZoneUnknown "zone_unknown" "The number gives no time zone, so the hours must be open in its whole country: add a region or a zone.",
    }
}

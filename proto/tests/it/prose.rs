//! Every fact becomes one line, without personal data.

use crate::samples;

use samples::all;
use trunkline_model::facts::{AnyFact, ContactFact};
use trunkline_proto::prose::{prose, short};

#[test]
fn every_fact_has_its_sentence() {
    for (name, fact, sentence) in all() {
        assert_eq!(prose(&fact), sentence, "{name}");
    }
}

#[test]
fn no_line_shows_a_number_a_name_an_address_or_a_secret() {
    let private =
        ["15112345678", "15198765432", "30555010", "Ortega", "Anna", "Okafor", "192.0.2.17", "phone-"];
    let secret = ["0123456789abcdef", "fedcba98", "aaaabbbb"];
    for (name, fact, _) in all() {
        let line = prose(&fact);
        for word in private.iter().chain(&secret) {
            assert!(!line.contains(word), "{name}: {line}");
        }
        assert!(!line.contains('\n') && !line.ends_with('.') && !line.is_empty(), "{name}: {line}");
    }
}

#[test]
fn a_leg_without_audio_is_not_said_to_have_lost_nothing() {
    let (_, mut fact, _) = all().into_iter().find(|(name, ..)| *name == "LegMeasured").unwrap();
    let AnyFact::Contacts(ContactFact::LegMeasured { quality, .. }) = &mut fact else { panic!("{fact:?}") };
    (quality.inbound_expected_count, quality.inbound_lost_count) = (0, 0);
    assert_eq!(prose(&fact), "audio of the caller: PCMA, no packets received");
}

#[test]
fn what_the_mint_made_is_cut_and_what_a_person_wrote_is_not() {
    for (id, shown) in [
        ("agt_anna", "agt_anna"),
        ("ofr_01jnf9h4aab7c8d9e0f1g2h38x", "ofr_…h38x"),
        ("que_abcdefghijklmnopqrst", "que_abcdefghijklmnopqrst"),
        ("no-prefix", "no-prefix"),
    ] {
        assert_eq!(short(&id), shown);
    }
}

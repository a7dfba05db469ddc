//! Asterisk's `queue_log`: lines from real systems, and each kind of event.
use crate::data;
use crate::forms::log_of;

use trunkline_model::vocabulary::Millis;
use trunkline_replay::log::{Log, Source};
use trunkline_replay::{End, Shift, play};
use trunkline_tables::text::Text;

const fn s(seconds: i64) -> Millis {
    Millis::from_secs(seconds)
}

fn read(name: &str) -> Log {
    let path = data::path(&format!("call-platform-records/asterisk-queue-log/{name}"));
    let log = Log::read(&[Text::open(&path, None).unwrap()], 1).unwrap();
    assert_eq!((log.source, log.unread.count), (Source::QueueLog, 0));
    log
}

#[test]
#[ignore = "needs the outside data"]
fn calls_cut_off_by_the_beginning_of_a_log_are_taken_with_what_is_left_of_them() {
    let log = read("queue_log_2010_lines.txt");
    let calls: Vec<_> = log.day.calls.iter().map(|call| (call.at.0 / 1_000, call.talk)).collect();
    assert_eq!(calls, [(1_266_833_931, s(4)), (1_266_834_002, s(8))]);
    let waited: Vec<_> =
        log.ends.iter().map(|end| matches!(end, End::Answered { waited, .. } if *waited > s(1))).collect();
    assert_eq!(waited, [true, true]);
    assert!(play(&log.day).iter().all(|end| matches!(end, End::Answered { .. })));
}

#[test]
#[ignore = "needs the outside data"]
fn a_caller_who_gave_up_waits_as_long_again_where_no_agent_serves_it() {
    let log = read("queue_log_2020_abandon.txt");
    let ends = play(&log.day);
    assert_eq!(ends[0], End::Abandoned { waited: s(68) });
    assert_eq!(ends[0], log.ends[0]);
}

/// A call that comes at 100 and, if it is answered at all, at 110 by `SIP/1`.
#[test]
fn every_way_out_of_a_queue_is_read_whatever_the_version_writes() {
    let answered = |talk| (Some(End::Answered { agent: 0, waited: s(10) }), talk);
    let gave_up = |waited| (Some(End::Abandoned { waited: s(waited) }), None);
    let flowed_out = |waited| (Some(End::FlowedOut { waited: s(waited) }), None);
    for (line, (end, talk)) in [
        ("170|c|q|SIP/1|COMPLETECALLER|10|60|1", answered(Some(s(60)))),
        ("170|c|q|SIP/1|COMPLETEAGENT|10|60", answered(Some(s(60)))),
        ("170|c|q|SIP/1|completeagent|10|60", answered(Some(s(60)))),
        ("170|c|q|SIP/1|TRANSFER|200|office", answered(Some(s(60)))),
        ("170|c|q|SIP/1|TRANSFER|200|office|10|59", answered(Some(s(59)))),
        ("170|c|q|SIP/1|BLINDTRANSFER|200|office|10|60|1", answered(Some(s(60)))),
        ("170|c|q|SIP/1|ATTENDEDTRANSFER|BRIDGE|b|10|60|1", answered(Some(s(60)))),
        ("170|c|q|SIP/1|ATTENDEDTRANSFER|LINK|a|b|10|60|1", answered(Some(s(60)))),
        ("170|x|q|NONE|INFO|the log ends", answered(None)),
        ("140|c|q|NONE|ABANDON|1|1|40", gave_up(40)),
        ("140|c|q|NONE|ABANDON|1", gave_up(40)),
        ("140|c|q|NONE|EXITWITHTIMEOUT|1|1|40", flowed_out(40)),
        ("140|c|q|NONE|EXITWITHTIMEOUT|1", flowed_out(40)),
        ("140|c|q|NONE|EXITEMPTY|1|1|40", flowed_out(40)),
        ("140|c|q|NONE|EXITWITHKEY|5|1", flowed_out(40)),
        ("140|c|q|NONE|EXITWITHKEY|5|1|1|39", flowed_out(39)),
        ("140|c|q|NONE|WITHDRAW|1|1|40", flowed_out(40)),
        ("140|c|q|NONE|INFO|the log ends", (None, None)),
    ] {
        let connect = if line.starts_with("170") { "110|c|q|SIP/1|CONNECT|10|x|3\n" } else { "" };
        let log = log_of(&format!("100|c|q|NONE|ENTERQUEUE||1555|1\n{connect}{line}\n"));
        assert_eq!((log.ends.first().copied(), log.talks.first().copied().flatten()), (end, talk), "{line}");
        assert_eq!((log.ends.len() + log.cut_off, log.unread.count), (1, 0), "{line}");
    }
}

#[test]
fn one_call_may_visit_queues_one_after_the_other_and_one_of_them_twice() {
    let log = log_of(
        "100|c|a|NONE|ENTERQUEUE||1|1\n\
         130|c|a|NONE|EXITWITHTIMEOUT|1|1|30\n\
         130|c|b|NONE|ENTERQUEUE||1|1\n\
         140|c|b|NONE|EXITWITHKEY|1|1\n\
         140|c|a|NONE|ENTERQUEUE||1|1\n\
         145|c|a|SIP/1|CONNECT|5|x|1\n\
         150|c|a|SIP/1|COMPLETECALLER|5|5|1\n",
    );
    let ends = [
        End::FlowedOut { waited: s(30) },
        End::FlowedOut { waited: s(10) },
        End::Answered { agent: 0, waited: s(5) },
    ];
    assert_eq!((log.ends, log.cut_off), (ends.to_vec(), 0));
}

fn shifts(log: &Log) -> Vec<(String, Vec<(i64, i64)>)> {
    let seconds = |shift: &Shift| (shift.from.0.div_euclid(1_000), shift.until.0.div_euclid(1_000));
    let agents = log.day.agents.iter();
    agents.map(|agent| (agent.name.clone(), agent.shifts.iter().map(seconds).collect())).collect()
}

#[test]
fn when_a_member_was_there_is_what_its_lines_say() {
    for (lines, there) in [
        // Added and removed; paused meanwhile.
        (
            "100|-|q|M|ADDMEMBER|\n130|-|q|M|PAUSE|\n140|-|q|M|UNPAUSE|\n200|-|q|M|REMOVEMEMBER|",
            &[(100, 130), (140, 200)][..],
        ),
        (
            "100|-|q|M|ADDMEMBER|PAUSED\n130|-|NONE|M|UNPAUSEALL|\n200|-|q|M|REMOVEMEMBER|\n210|-|NONE|M|UNPAUSEALL|",
            &[(130, 200)],
        ),
        // Paused in one queue of two, it still serves the other.
        (
            "100|-|q|M|ADDMEMBER|\n100|-|r|M|ADDMEMBER|\n130|-|q|M|PAUSE|\n150|-|r|M|PAUSE|\n200|-|r|M|REMOVEMEMBER|\n200|-|q|M|REMOVEMEMBER|",
            &[(100, 150)],
        ),
        // It was there when the log began.
        ("50|-|NONE|NONE|CONFIGRELOAD|\n60|-|q|N|ADDMEMBER|\n200|-|q|M|REMOVEMEMBER|", &[(60, 200)]),
        ("60|-|q|N|ADDMEMBER|\n200|-|NONE|M|AGENTLOGOFF|SIP/1|80", &[(120, 200)]),
        ("100|-|NONE|M|AGENTLOGIN|SIP/1\n200|-|NONE|M|AGENTLOGOFF|SIP/1|100", &[(100, 200)]),
    ] {
        let log = log_of(lines);
        let (_, found) = shifts(&log).swap_remove(0);
        assert_eq!((found, log.inferred_count), (there.to_vec(), 0), "{lines}");
    }
}

#[test]
fn a_member_of_the_configuration_is_there_while_it_talks_but_not_while_it_is_paused() {
    let call = |at: i64, id: &str| {
        format!(
            "{at}|{id}|q|NONE|ENTERQUEUE||1|1\n{at}|{id}|q|M|CONNECT|0|x|0\n{}|{id}|q|M|COMPLETECALLER|0|10|1\n",
            at + 10
        )
    };
    let log = log_of(&format!("{}120|-|q|M|PAUSE|\n150|-|q|M|UNPAUSE|\n{}", call(100, "a"), call(200, "b")));
    assert_eq!(shifts(&log), [("M".to_owned(), vec![(100, 120), (150, 210)])]);
    assert_eq!(log.inferred_count, 1);
}

#[test]
fn members_who_let_calls_ring_do_not_answer_in_the_replay() {
    let mut lines = "0|-|q|M|ADDMEMBER|\n0|-|q|N|ADDMEMBER|\n".to_owned();
    for nth in 0..20 {
        let at = 1_000 + nth * 600;
        lines += &format!("{at}|c{nth}|q|NONE|ENTERQUEUE||1|1\n");
        // Both have gone home before the eleventh call, and come back for the last.
        lines += &if (10..19).contains(&nth) {
            format!(
                "{}|c{nth}|q|M|RINGNOANSWER|15000\n{}|c{nth}|q|N|RINGNOANSWER|15000\n{}|c{nth}|q|NONE|ABANDON|1|1|40\n",
                at + 15,
                at + 30,
                at + 40
            )
        } else {
            format!("{}|c{nth}|q|M|CONNECT|5|x|4\n{}|c{nth}|q|M|COMPLETECALLER|5|60|1\n", at + 5, at + 65)
        };
    }
    let log = log_of(&lines);
    let gave_up = |ends: &[End]| ends.iter().filter(|end| matches!(end, End::Abandoned { .. })).count();
    assert_eq!((gave_up(&log.ends), gave_up(&play(&log.day)), log.missed_count), (9, 9, 2));
    // The log does not say that they were away: they were signed in.
    let present: i64 = log.present.iter().map(|shift| shift.until.since(shift.from).0).sum();
    assert_eq!(present, 2 * (1_000 + 19 * 600 + 65) * 1_000 + 2);
}

#[test]
fn a_ring_that_the_caller_cuts_off_costs_that_caller_alone() {
    let log = log_of(
        "0|-|q|M|ADDMEMBER|\n\
         100|a|q|NONE|ENTERQUEUE||1|1\n\
         108|a|q|M|RINGCANCELED|8000\n\
         108|a|q|NONE|ABANDON|1|1|8\n\
         120|b|q|NONE|ENTERQUEUE||1|1\n\
         122|b|q|M|CONNECT|2|x|2\n\
         150|b|q|M|COMPLETECALLER|2|28|1\n",
    );
    let ends = play(&log.day);
    assert_eq!(ends[0], End::Abandoned { waited: s(8) });
    assert_eq!(ends[1], End::Answered { agent: 0, waited: s(0) });
}

/// `ADDMEMBER` has the telephone's name, and lines of calls the member's.
#[test]
fn a_member_that_is_added_by_the_name_of_its_telephone_counts_once() {
    let answers = |at: i64, member: &str| {
        format!(
            "{at}|c{at}|q|NONE|ENTERQUEUE||1|1\n{}|c{at}|q|{member}|CONNECT|2|x|2\n{}|c{at}|q|{member}|COMPLETECALLER|2|8|1\n",
            at + 2,
            at + 10
        )
    };
    let comes = |at: i64, phone: &str, until: i64| {
        format!("{at}|-|q|{phone}|ADDMEMBER|\n{until}|-|q|{phone}|REMOVEMEMBER|\n")
    };
    for (lines, there) in [
        // By the number in its name.
        (
            comes(100, "Local/21@desks/n", 900)
                + &comes(100, "PJSIP/22", 900)
                + &answers(200, "Ann (22)")
                + &answers(300, "21"),
            &[("21", &[(100, 900)][..]), ("Ann (22)", &[(100, 900)])][..],
        ),
        // By the times at which it was called: Ann is called when only one telephone is there.
        (
            comes(100, "SIP/a1", 400)
                + &comes(300, "SIP/a2", 900)
                + &answers(320, "Bob")
                + &answers(200, "Bob")
                + &answers(500, "Ann"),
            &[("Ann", &[(300, 900)]), ("Bob", &[(100, 400)])],
        ),
        // One telephone, two members in turn.
        (
            comes(100, "SIP/a1", 400)
                + &comes(500, "SIP/a1", 900)
                + &answers(200, "Ann")
                + &answers(600, "Bob"),
            &[("Ann", &[(100, 400)]), ("Bob", &[(500, 900)])],
        ),
        // A static member is not matched to a phone that was added later.
        (
            comes(400, "SIP/a1", 900) + &answers(200, "Ann"),
            &[("Ann", &[(202, 210)]), ("SIP/a1", &[(400, 900)])],
        ),
        // Names that are the same need no guess.
        (comes(100, "SIP/a1", 400) + &answers(200, "SIP/a1"), &[("SIP/a1", &[(100, 400)])]),
    ] {
        let log = log_of(&lines);
        let there: Vec<_> = there.iter().map(|(name, times)| ((*name).to_owned(), times.to_vec())).collect();
        assert_eq!(shifts(&log), there, "{lines}");
    }
}

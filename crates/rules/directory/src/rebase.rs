//! Rebases a scheduled definition onto changes that were made after it but take effect before it.

use trunkline_model::facts::campaigns::Campaign;
use trunkline_model::facts::{
    Agent, ApiKey, BlocklistEntry, Calendar, CannedReply, Company, Flow, Inbox, Number, Operator, Person,
    Prompt, Queue, Rostering, Script, Skill, Team,
};
use trunkline_model::vocabulary::QueuePlan;

/// A definition, or a part of one, that was planned when `before` was in force.
pub(super) trait Rebase: Clone + PartialEq {
    /// Takes over what a later decision changed from `before` to `after`, except where this definition has a change of its own.
    fn carry(&mut self, before: &Self, after: &Self);
}

/// Rebases a field as a single value.
fn whole<T: Clone + PartialEq>(planned: &mut T, before: &T, after: &T) {
    if planned == before {
        planned.clone_from(after);
    }
}

/// Rebases a list item by item. Removed items stay removed.
fn each<T: Clone + PartialEq, K: PartialEq>(
    planned: &mut Vec<T>,
    before: &[T],
    after: &[T],
    key: impl Fn(&T) -> K,
) {
    each_by(planned, before, after, key, whole);
}

/// As [`each`], with `carry` for an item that all three lists have.
fn each_by<T: Clone + PartialEq, K: PartialEq>(
    planned: &mut Vec<T>,
    before: &[T],
    after: &[T],
    key: impl Fn(&T) -> K,
    carry: fn(&mut T, &T, &T),
) {
    if planned.as_slice() == before {
        *planned = after.to_vec();
        return;
    }
    let find = |list: &[T], it: &T| list.iter().position(|other| key(other) == key(it));
    planned.retain(|it| find(before, it).is_none() || find(after, it).is_some());
    for it in after {
        match (find(before, it), find(planned, it)) {
            (None, None) => planned.push(it.clone()),
            (Some(old), Some(own)) => carry(&mut planned[own], &before[old], it),
            _ => {}
        }
    }
}

/// Says how each field of a definition is carried. A field that is left out does not compile.
macro_rules! carry {
    ($($kind:ident { $($field:ident $(($how:ident $(, $key:expr)?))?),* $(,)? })*) => {$(
        impl Rebase for $kind {
            fn carry(&mut self, before: &Self, after: &Self) {
                let $kind { $($field),* } = self;
                $(carry!(@ $field, &before.$field, &after.$field $(, $how $(, $key)?)?);)*
            }
        }
    )*};
    (@ $planned:expr, $before:expr, $after:expr) => { whole($planned, $before, $after) };
    (@ $planned:expr, $before:expr, $after:expr, parts) => { $planned.carry($before, $after) };
    (@ $planned:expr, $before:expr, $after:expr, each, $key:expr) => { each($planned, $before, $after, $key) };
    (@ $planned:expr, $before:expr, $after:expr, parts, $key:expr) => { each_by($planned, $before, $after, $key, Rebase::carry) };
}

carry! {
    Operator {
        operator_id, name, time_zone, waiting_count_max, agents_unnamed, callers_shown, alerts, call_limits,
        not_ready_reasons(each, |it| it.reason.clone()),
        trunks(each, |it| it.trunk_id.clone()),
        number_zones(each, |it| it.prefix.clone()),
        rule_sets(each, |it| it.rule_set_id.clone()),
        call_rules(each, |it| it.prefix.clone()),
        sellers(each, |it| it.seller_id.clone()),
        rostering(parts),
        pay_rules(each, |it| it.name.clone()),
        scorecards(each, |it| it.scorecard_id.clone()),
        staff_groups(each, |it| it.staff_group_id.clone()),
        sites(each, |it| it.site_id.clone()),
    }
    Company {
        company_id, name, cell, test, service_level_threshold_ms, share, personal_day_count, contact_day_count,
        recording_day_count, recordings_held, speech, drafts,
        invoicing,
        approvals, exam, trial,
        lending,
        evaluation_forms(each, |it| it.form_id.clone()),
        contact_reasons(each, |it| it.topic.clone()),
        terms(each, |it| it.name.clone()),
        wrap_up_codes(each, |it| it.code.clone()),
        campaigns(parts, |it| it.campaign_id.clone()),
        webhooks(each, |it| it.webhook_id.clone()),
        interpreter_lines(each, |it| it.line_id.clone()),
    }
    Campaign {
        campaign_id, title, queue_id, purpose, mode, time_zone, hours, caller_id, trunk_id, ring_ms, attempt_count_max, retry,
        closing_codes, success_codes, refusal_codes, do_not_call_codes, abandon_limit_basis_points, abandon_prompt, opt_out_key,
        opt_out_prompt, keep_free_count, line_count_max, per_second_count_max, waiting_count_max, flow_id, inbox_id, subject, text,
        machine_prompt, machine_detection_off, caller_id_pool(each, |it| it.number.clone()),
    }
    Rostering {
        shift_templates, adherence, leave_quotas,
        work_rules(each, |it| it.work_rule_id.clone()),
        leave_types(each, |it| it.leave_type_id.clone()),
    }
    Skill { skill_id, name }
    Team { team_id, name }
    Prompt { name, title, music, audio, text, language, voice }
    Calendar {
        calendar_id, name, time_zone, open,
        closed_dates(each, Clone::clone),
        open_dates(each, Clone::clone),
        special_days(each, |it| it.date.clone()),
    }
    Queue {
        queue_id, company_id, name, required_skills, priority, offer_timeout_ms, wrap_up_ms, wait_ms_max,
        waiting_count_max, miss_count_max, reoffer_after_ms, wrap_up_mode, wrap_up_code_required,
        wrap_up_extension_ms_max, miss_reason, miss_return_ms, service_level_threshold_ms, announcements, recording,
        alerts, client_centre, screen_pop, plan(parts),
    }
    QueuePlan {
        tier, head_start_ms, ageing, steps, selection, ring, last_agent, pullable, channel,
        exits(each, |it| it.when),
    }
    Flow {
        flow_id, company_id, calendar_id, closed_prompt, closed_to, greeting_prompt, music, queue_id, survey_flow_id,
        name, steps(each, |it| it.name.clone()),
        call_button,
    }
    Number { number, company_id, flow_id }
    ApiKey { name, key_sha256, company_id, expires_at, previous_sha256, previous_until, kept }
    BlocklistEntry { number, company_id, reason }
    Person {
        login, name, role, agent_id, language, password_hash, subject, kept, password_chosen,
        companies(each, Clone::clone),
        teams(each, Clone::clone),
    }
    Inbox {
        inbox_id, company_id, name, queue_id, calendar_id, language, receipt, bot, continue_ms, customer_idle_ms,
        agent_idle_ms, survey, rules, transport,
    }
    CannedReply { reply_id, company_id, title, shortcut, language, text, queues(each, Clone::clone) }
    Script { script_id, company_id, title, text, pages, queues(each, Clone::clone) }
}

impl Rebase for Agent {
    fn carry(&mut self, before: &Self, after: &Self) {
        let Agent {
            agent_id,
            name,
            cell,
            site_id,
            skills,
            sip_user,
            sip_ha1_md5,
            sip_ha1_sha256,
            sip_password_short,
            team_id,
            staff_number,
            public_name,
            team_company_id,
            channels,
            pay_rule,
            work_rule_id,
            week_ms,
        } = self;
        whole(agent_id, &before.agent_id, &after.agent_id);
        whole(name, &before.name, &after.name);
        whole(cell, &before.cell, &after.cell);
        whole(site_id, &before.site_id, &after.site_id);
        whole(team_id, &before.team_id, &after.team_id);
        whole(public_name, &before.public_name, &after.public_name);
        whole(staff_number, &before.staff_number, &after.staff_number);
        whole(team_company_id, &before.team_company_id, &after.team_company_id);
        whole(work_rule_id, &before.work_rule_id, &after.work_rule_id);
        whole(week_ms, &before.week_ms, &after.week_ms);
        whole(pay_rule, &before.pay_rule, &after.pay_rule);
        each(skills, &before.skills, &after.skills, |it| it.skill_id.clone());
        each(channels, &before.channels, &after.channels, |it| it.channel);
        // The digests of the password contain the user: they change together.
        let account = |it: &Agent| {
            (it.sip_user.clone(), it.sip_ha1_md5.clone(), it.sip_ha1_sha256.clone(), it.sip_password_short)
        };
        let mut planned =
            (sip_user.clone(), sip_ha1_md5.clone(), sip_ha1_sha256.clone(), *sip_password_short);
        whole(&mut planned, &account(before), &account(after));
        (*sip_user, *sip_ha1_md5, *sip_ha1_sha256, *sip_password_short) = planned;
    }
}

/// Whether a contract is agreed.
impl Rebase for () {
    fn carry(&mut self, (): &Self, (): &Self) {}
}

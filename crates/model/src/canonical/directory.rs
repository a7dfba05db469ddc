//! The canonical bytes of definitions. Proposals and billing's settled months hold digests of them.

use crate::facts::campaigns::*;
use crate::facts::quality::*;
use crate::facts::*;
use crate::vocabulary::*;

crate::canonical! {
    checksum 650051
    records {
        AdherenceRules { tolerance_ms, target_basis_points, outside_counted, break_reasons, training_reasons }
        Ageing { every_ms, by, most }
        Agent {
            agent_id, name, cell, site_id, skills, sip_user, sip_ha1_md5, sip_ha1_sha256, team_id, staff_number, team_company_id,
            channels, pay_rule, work_rule_id, week_ms; public_name, sip_password_short
        } + {
            "public_name": (!public_name.is_empty()).then_some(public_name),
            "sip_password_short": sip_password_short.then_some(sip_password_short)
        }
        AlertThresholds { wait_ms, service_level_basis_points, service_level_margin_basis_points, contact_count_min, break_ms }
        Announcement { after_ms, every_ms, prompt }
        ApiInbox { url, text_length_max, files, window_ms }
        ApiKey { name, key_sha256, company_id, expires_at, previous_sha256, previous_until, kept }
        Asking { prompt, wait_ms, tries }
        BotParameter { name, value }
        VoiceBot { url, parameters, silence_ms, limit_ms, close_answer }
        Band { above_ms, above_count, price, flat }
        BankAccount { holder, number, bic; bank, correspondent } + {
            "bank": (!bank.is_empty()).then_some(bank),
            "correspondent": (!correspondent.is_empty()).then_some(correspondent)
        }
        Bitrix24 { default_user_number, users, creates_leads }
        Bitrix24User { agent_id, user_number }
        BlocklistEntry { number, company_id, reason }
        BreakRule { above_ms, length_ms }
        // Neither the name nor the special days change a price.
        Calendar { calendar_id, time_zone, open, closed_dates, open_dates; name: _, special_days: _ }
        CallButton { origins, call_count_max, external }
        CallLimit { event, scope, event_count_max, within_ms, whole_days }
        CallLimits { agent_count_max, number_count_max, external_ms_max }
        CallRule { prefix, allowed }
        CallbackTerms { prompt, first, attempts_max, retry_ms, ring_ms, within_ms, hours, trunk_id }
        CallingHours { from_minute, until_minute }
        Campaign {
            campaign_id, title, queue_id, purpose, mode, time_zone, hours, caller_id, trunk_id, ring_ms, attempt_count_max, retry,
            closing_codes, success_codes, refusal_codes, abandon_limit_basis_points, abandon_prompt, opt_out_key, opt_out_prompt,
            keep_free_count, line_count_max, per_second_count_max, waiting_count_max, flow_id, inbox_id, subject, text;
            do_not_call_codes, caller_id_pool, machine_prompt, machine_detection_off
        } + {
            "do_not_call_codes": (!do_not_call_codes.is_empty()).then_some(do_not_call_codes),
            "caller_id_pool": (!caller_id_pool.is_empty()).then_some(caller_id_pool),
            "machine_prompt": (!machine_prompt.is_empty()).then_some(machine_prompt),
            "machine_detection_off": machine_detection_off.then_some(machine_detection_off)
        }
        PooledCallerId { number, prefixes }
        CannedReply { reply_id, company_id, title, shortcut, language, queues, text }
        Certification { company_id, agent_id, exam_version, attempt_number, author, granted_at, expires_at }
        ChannelRule { channel, capacity, interrupted_by }
        ClientCentre { direction, number, trunk_id, ring_ms, share_basis_points, expected_wait_ms_max, first_date, last_date }
        Company {
            company_id, name, cell, service_level_threshold_ms, share, lending, evaluation_forms, contact_reasons, terms,
            personal_day_count, contact_day_count, speech, recording_day_count, recordings_held, test, invoicing, wrap_up_codes,
            campaigns, webhooks, approvals, exam, trial; interpreter_lines, drafts
        } + {
            "interpreter_lines": Some(interpreter_lines).filter(|it| !it.is_empty()), "drafts": drafts.as_ref()
        }
        Contract {
            contract_id, company_id, version, effective_at, currency, unit, price, price_per_ms, first_increment_ms, increment_ms,
            monthly_minimum, tariff, priced_per
        }
        Credit { term, bonus, point_basis_points, whole_points, prices, limit_basis_points, contact_count_max }
        DraftSettings { server, summarised, evaluated, token_count_max }
        EmailInbox {
            address, sender_name, imap_url, smtp_url, user, oauth, plus_addressing, fallback_charset, form_senders, signature
        }
        EvaluationChoice { text, point_count }
        EvaluationForm { form_id, company_id, title, queues, shares, pass_basis_points, sample_count, groups }
        EvaluationGroup { title, weight, questions }
        EvaluationQuestion {
            key, text, answer, point_count_max, optional, critical, fatal, condition_key, condition_yes; choices, guidance
        } + {
            "choices": (!choices.is_empty()).then_some(choices),
            "guidance": (!guidance.is_empty()).then_some(guidance)
        }
        Exam {
            exam_id, title, version, voluntary, drawn_count, pass_basis_points, time_limit_ms, pause_ms, validity_ms, grace_ms,
            questions
        }
        ExamQuestion { text, right, wrong }
        Exit { when, after_ms, to }
        Fee { name, price, unit_count, due, prorated }
        Flow {
            flow_id, name, company_id, calendar_id, closed_prompt, closed_to, greeting_prompt, music, queue_id, steps,
            survey_flow_id, call_button
        }
        FlowStep { name, act, ways, otherwise }
        HoursChange { kind, key, before, after }
        Inbox {
            inbox_id, company_id, name, queue_id, calendar_id, language, receipt, bot, continue_ms, customer_idle_ms,
            agent_idle_ms, transport; survey, rules
        } + { "survey": survey.as_ref(), "rules": (!rules.is_empty()).then_some(rules) }
        InboxBot { name, url, silence_ms }
        InboxRule { name, senders, recipients, subject_phrases, text_phrases, languages, queue_id, priority, tags, spam }
        InboxSurvey { question, url, delay_ms }
        Invoicing {
            seller_id, party, language, reference, payment_day_count, vat_category, vat_rate_milli_percent, vat_reason, profile;
            contract
        } + { "contract": (!contract.is_empty()).then_some(contract) }
        LastAgent { within_ms, for_ms, wait_if_busy }
        LegalParty {
            name, street, address_extra, postcode, city, region, country, vat_id, tax_number, registration, endpoint_scheme,
            endpoint, contact_name, contact_phone, contact_email; kpp, signatory, signatory_position, accountant
        } + {
            "kpp": (!kpp.is_empty()).then_some(kpp),
            "signatory": (!signatory.is_empty()).then_some(signatory),
            "signatory_position": (!signatory_position.is_empty()).then_some(signatory_position),
            "accountant": (!accountant.is_empty()).then_some(accountant)
        }
        Lending { borrowers, service_level_basis_points, free_agent_count }
        LeaveQuota { agent_count_max, staff_group_ids, first_date, last_date, weekdays }
        LeaveType { leave_type_id, name, day_count, calendar_days, carried_day_count_max, planners_only, outside_quota }
        MailOauth { token_url, client_id, scope; authorize_url } + {
            "authorize_url": (!authorize_url.is_empty()).then_some(authorize_url)
        }
        Minimum { amount, period, prorated, after_credits }
        NotReadyReason { reason, limit_ms }
        Number { number, company_id, flow_id }
        NumberPlan { country, national_prefix, international_prefix, national, incoming, outgoing }
        NumberZone { prefix, time_zone }
        OpenDate { date, from_minute, to_minute }
        OpeningSpan { weekday, from_minute, to_minute }
        Operator {
            operator_id, name, time_zone, not_ready_reasons, waiting_count_max, trunks, number_zones, call_rules, agents_unnamed,
            callers_shown, sellers, rostering, pay_rules, rule_sets, scorecards, staff_groups, alerts; sites, call_limits
        } + {
            "sites": (!sites.is_empty()).then_some(sites),
            "call_limits": (*call_limits != CallLimits::default()).then_some(call_limits)
        }
        OutsideNumber { number, trunk_id, ring_ms, otherwise }
        PayRule { name, price, paid, surcharges, surcharges_combined }
        Person { login, name, role, companies, teams, agent_id, language, password_hash, subject, kept, password_chosen }
        PhraseRule { name, forbidden, texts, queues }
        Price {
            name, measure, price, per_ms, per_count, queues, wrap_up_codes, activities, simultaneous, steps, after_ms,
            length_ms_max, short_ms, short_count_max, free_ms, free_count, bands, band_rule, bands_count_free, boundary,
            passed_basis_points; languages
        } + {
            "languages": Some(languages).filter(|it| !it.is_empty())
        }
        Prompt { name, music, audio; title, text, language, voice } + {
            "title": (!title.is_empty()).then_some(title), "text": (!text.is_empty()).then_some(text),
            "language": (!language.is_empty()).then_some(language), "voice": (!voice.is_empty()).then_some(voice)
        }
        Proposal { proposal_id, company_id, scopes, facts, hours, planned_at, proposed_at, digest }
        Queue {
            queue_id, company_id, name, required_skills, priority, offer_timeout_ms, wrap_up_ms, wait_ms_max, waiting_count_max,
            miss_count_max, reoffer_after_ms, wrap_up_mode, wrap_up_code_required, wrap_up_extension_ms_max, miss_reason,
            miss_return_ms, plan, service_level_threshold_ms, announcements, recording, client_centre, screen_pop, alerts
        }
        QueuePlan { tier, head_start_ms, ageing, steps, selection, ring, last_agent, pullable, exits, channel }
        ReasonGroup { topic, reasons }
        RetryDelays { busy_ms, unanswered_ms, machine_ms, declined_ms, abandoned_ms, connected_ms, failed_ms }
        Rewrite { from, to }
        Ring { at_once, one_more_every_ms, most }
        Rostering { work_rules, shift_templates, adherence; leave_types, leave_quotas } + {
            "leave_types": (!leave_types.is_empty()).then_some(leave_types),
            "leave_quotas": (!leave_quotas.is_empty()).then_some(leave_quotas)
        }
        RuleSet {
            rule_set_id, title, source, review, regions, purposes, first_date, last_date, time_zones, hours, holidays,
            holiday_from_minute, holiday_to_minute, limits, modes, consent_modes, ring_ms_min, abandon_limit_basis_points,
            agent_after_abandoned_ms, agent_after_machine_ms, registry, registry_age_ms_max, prefixes, opt_out_key_required
        }
        SavedView { title, page, company_id, query, shared }
        Scorecard { scorecard_id, title, teams, parts, evaluation_count_min, bonus }
        ScorecardPart { metric, weight, floor_hundredths, target_hundredths, wrap_up_codes }
        Script { script_id, company_id, queues, title, text, pages }
        ScriptBranch { field, is, at_least, at_most, to }
        ScriptField { name, label, kind, required, options, at_least, at_most, initial }
        ScriptPage { name, title, text, fields, branches, next }
        Selection { prefer, strategy, idle_since }
        Seller { seller_id, party, account, number_prefix }
        ServiceLevel { threshold_ms, short_ms, abandons, flow_outs, callbacks }
        Share { guaranteed_agent_count, quota_agent_count, agent_count_max, waiting_count_max }
        ShiftTemplate {
            first_start_minute, last_start_minute, step_ms, length_ms, breaks, staff_group_ids; work_rule_ids, gap_ms, gap_after_ms
        } + {
            "work_rule_ids": (!work_rule_ids.is_empty()).then_some(work_rule_ids),
            "gap_ms": (gap_ms.0 != 0).then_some(gap_ms), "gap_after_ms": (gap_after_ms.0 != 0).then_some(gap_after_ms)
        }
        Site { site_id, name }
        SiteShare { site, percent }
        Skill { skill_id, name }
        SmsInbox { url, account, sender, system_type, decimal_receipt_ids, webhook_url; numbers, default_alphabet } + {
            "numbers": (!numbers.is_empty()).then_some(numbers),
            "default_alphabet": (*default_alphabet != SmsAlphabet::Gsm).then_some(default_alphabet)
        }
        SpecialDay { date, weekday }
        SpeechSettings { transcribed, language, phrases; values_synthesized, bots_allowed } + {
            "values_synthesized": values_synthesized.then_some(true),
            "bots_allowed": bots_allowed.then_some(true)
        }
        StaffGroup {
            staff_group_id, name, queues, teams, calendar_id, service_level_basis_points, occupancy_max_basis_points,
            shrinkage_basis_points
        }
        Step { after_ms, required_skills, priority, to }
        StepWay { when, way }
        Steps { first_ms, next_ms, rounding, seconds }
        Surcharge { name, basis_points, hours, dates, calendar_id }
        SurchargeHours { weekday, from_minute, to_minute }
        Tariff {
            time_zone, prices, fees, surcharges, surcharges_combined, minimum, credits, credit_limit_basis_points,
            credits_include_top_up
        }
        Team { team_id, name }
        TelegramInbox { api_url, webhook_url }
        TemplateBreak { length_ms }
        Term {
            name, metric, target_basis_points, target_ms, period, queues, service_level, interval_basis_points, calendar_id,
            counted_when
        }
        Trial { trial_id, first_date, last_date, terms, evaluation_count_min }
        Trunk {
            trunk_id, address, caller_id, number_plan, user, registers, weight; line_count, inbound_line_count, per_second_count,
            number
        } + {
            "limits": (*line_count > 0 || *per_second_count > 0).then_some((line_count, inbound_line_count, per_second_count)),
            "number": number.as_ref()
        }
        VoicemailTerms { prompt, length_ms_max }
        WebChatInbox { origins, identity_required, title, greeting, color, offline_inbox_id }
        InterpreterLanguage { language, digits }
        InterpreterLine { line_id, name, number, trunk_id, digits, languages, passed_on }
        Webhook { webhook_id, name, url, events, personal_data, bitrix24 }
        WhatsAppInbox { phone_number_id, api_url, templates; business_account_id } + {
            "business_account_id": (!business_account_id.is_empty()).then_some(business_account_id)
        }
        WhatsAppTemplate { name, language, text; header, buttons } + {
            "header": (!header.is_empty()).then_some(header),
            "buttons": (!buttons.is_empty()).then_some(buttons)
        }
        WorkRules {
            work_rule_id, day_ms_max, week_ms_max, rest_ms_min, work_day_count_max, off_day_count_min, weekend_count_max, breaks,
            break_ms_min, stretch_ms_max; overtime_ms_max, balance_period, balance_ms_max, spread_ms_max
        } + {
            "overtime_ms_max": overtime_ms_max, "balance_period": balance_period, "balance_ms_max": balance_ms_max,
            "spread_ms_max": (spread_ms_max.0 != 0).then_some(spread_ms_max)
        }
        WrapUpCode { code, meaning }
    }
    choices {
        Activity { Ring, Talk, Hold, Consultation, WrapUp, Outside, Automated, Lost, Idle, Paused, Overflow, StandBy, Bot, Interpreter }
        AlertKind {
            LongWait, QueueStopped, InboxFailing, NumberCallLimit, ServiceLevel, CertificationsEnding, AgentCallLimit, Unreachable,
            LongBreak
        }
        AnswerKind { Yes, No, Scale, Choice }
        ApprovalScope { Scripts, Hours, WrapUpCodes, Forms, Approvals, Articles }
        BalancePeriod { Month, Quarter, HalfYear, Year }
        BandRule { Graduated, Volume }
        Boundary { Split, Start }
        CalledFirst { Agent, Caller }
        CampaignPurpose { Sales, Survey, Notice, Debt }
        Channel { Voice, Chat, Email, Task }
        Combined { Highest, Added }
        CountedWhen { Entered, Left, Ended }
        DefinitionKind {
            Operator, Company, Skill, Calendar, Queue, Flow, Number, Agent, Contract, ApiKey, BlocklistEntry, Person, Script,
            Inbox, CannedReply, Team, Prompt
        }
        Destination { Queue(it), Flow(it), Number(it), Callback(it), Voicemail(it), End { prompt } }
        DialMode { Agentless, Preview, Progressive, Predictive }
        DirectoryFact {
            RevisionApplied { revision, author, effective_at, source_sha256 }, OperatorDefined(it), CompanyDefined(it),
            SkillDefined(it), CalendarDefined(it), QueueDefined(it), FlowDefined(it), NumberDefined(it), AgentDefined(it),
            ContractDefined(it), ApiKeyDefined(it), BlocklistEntryDefined(it), PersonDefined(it), ScriptDefined(it),
            InboxDefined(it), CannedReplyDefined(it), TeamDefined(it), PromptDefined(it), RevisionCommented { comment },
            CompanyMoved { company_id }, ArticlesMoved { company_id },
            AudioStored { sha256, samples }, DefinitionRetired { kind, key }, RevisionWithdrawn { effective_at },
            ContractRestored { contract_id }, PassKeyMinted { secret, minted_at }, PassEnded { pass_id, expires_at },
            PersonSignedOut { login, signed_out_at }, ChangeProposed(it),
            ProposalDecided { proposal_id, outcome, author, reason, decided_at },
            CalendarPinned { company_id, calendar_id, pinned }, CertificationGranted(it),
            CertificationRevoked { company_id, agent_id, author, revoked_at },
            NewsHoldsChanged { company_id, held_agent_ids, released_agent_ids, expires_at },
            AlertsAcknowledged { kind, queue_ids, agent_ids, author, expires_at },
            SecretStored { name, sealed, author, stored_at }, SecretRemoved { name, author },
            ViewSaved { view_id, view, author, saved_at }, ViewDeleted { view_id, author },
            TrafficMoved { shares, percent_per_minute, at_once, author, moved_at }
        }
        Due { Monthly, Once }
        ErrorClass { Customer, Business, Compliance }
        ExitCause { Unserved(it), Key(it), QueueFull, WaitedTooLong }
        IdleBasis { Available, LastContact, SignIn, LastInbound }
        InboxTransport { WebChat(it), Email(it), Telegram(it), WhatsApp(it), Sms(it), Api(it) }
        InvoiceProfile { En16931, Peppol, Xrechnung }
        KpiMetric { Quality, Adherence, MissedOffers, Results, Csat, FirstContactResolution }
        LimitScope { Person, Lead }
        LimitedEvent { Attempts, Conversations, Messages, Refusals }
        Measure {
            ContactTime, TeamTime, AutomatedTime, Contacts, Results, Messages, Passed, AgentMessages, CustomerMessages,
            BotMessages, Conversations, OverflowCalls, Attempts, Leads, Reached, LeadResults, BotTime,
            InterpreterTime
        }
        MinimumPeriod { Month, Quarter }
        NumberOf { Caller, Dialled, Digits }
        OverflowDirection { ToClient, FromClient }
        PaidTime { SignedIn, Productive }
        PricedPer { Contact, Segment }
        ProposalOutcome { Approved, Rejected, Overridden, Withdrawn, Superseded }
        RatingScale { Csat, Nps }
        RecordingRule { Never, OnRequest, Always }
        Role { Administrator, Supervisor, Agent, Manager, Reader, Evaluator }
        Rounding { Up, Nearest }
        ScriptFieldKind { Text, LongText, Integer, Number, YesNo, Choice, MultipleChoice, Date, Phone, Email }
        Seconds { Kept, Down, Up }
        SelectionStrategy { LongestIdle, FewestContacts, LeastTalkTime, RoundRobin, Random, Linear, MostSkilled, FewestSkills }
        Simultaneous { Shared, Each }
        SmsAlphabet { Gsm, Ascii, Latin1 }
        StepAction {
            Say { prompt }, Menu(it), Digits { asking, count_min, count_max, secret }, Rating { asking, scale },
            Hours { calendar_id }, Language { language }, Priority { by }, Number { of }, Lookup { url, wait_ms }, Bot(it)
        }
        StepTarget { Step(it), To(it) }
        TermMetric {
            ServiceLevel, IntervalsKept, Abandonment, AverageSpeedOfAnswer, AverageHandlingTime, LongestWait, FirstResponseInTime,
            NextResponseInTime, ResolutionInTime, AverageFirstResponseTime, AverageNextResponseTime, AverageResolutionTime,
            DigitalShare, QualityScore, CustomerAccuracy, BusinessAccuracy, ComplianceAccuracy, Csat, Nps, FirstContactResolution
        }
        TermPeriod { Day, Week, Month, Quarter }
        Treatment { Ignored, Missed, MissedAfter, KeptWithin }
        Unserved { NobodyCan, NobodySignedIn, NobodyReady }
        UsageUnit { TalkTime, WorkTime, SignedInTime }
        WrapUpMode { Timed, None, TimedForced, Mandatory, OnRequest }
    }
    custom { AudioSamples = |AudioSamples(bytes)| format_args!("AudioSamples({} bytes)", bytes.len()); }
}

//! Which service may call what, in a cluster whose services have certificates. People's requests come through the gateway; a person
//! who asks a service directly shows an operator's key instead ([`crate::guard`]).

use std::collections::BTreeMap;

use trunkline_runtime::tls::Identity;
use trunkline_runtime::tls::Identity::{
    AgentState, Billing, Channels, Dialler, Directory, Gateway, Media, Quality, Reporting, Routing, Workforce,
};

/// Methods, and the services that may call them.
type Row = (&'static [Identity], &'static [&'static str]);

/// The methods of each service. A method that is not listed has no allowed caller; a test compares the table with the schemas.
#[rustfmt::skip]
const TABLE: &[(&str, &[Row])] = &[
    ("trunkline.agent_state.v1.AgentStateService", &[
        (&[Gateway], &[
            "SignIn", "KeepSession", "SignOut", "GoReady", "GoNotReady", "ForcePresence", "RequestWrapUp", "ExtendWrapUp",
            "FinishWrapUp", "NoteContact", "SaveWrapUpDraft", "GetWrapUpDraft", "WatchAgents",
        ]),
        // `trunkline apply`, beside directory, asks which of the removed agents are signed in. Media asks whether a supervisor is
        // ready.
        (&[Gateway, Channels, Directory, Media], &["ListAgents"]),
        // Processes find each other, and share the cells, by their leases.
        (&Identity::ALL, &["ListLeases"]),
        (&[Media], &["RegisterDevice", "UnregisterDevice", "HoldReservation"]),
        (&[Channels, Media], &["AcceptReservation", "TakeOverReservation"]),
        (&[Media], &["ReportInternalCall"]),
        (&[Reporting], &["RecordScriptAnswers"]),
        (&[Routing], &["ReserveAgents"]),
        (&[Channels, Media, Routing], &["ReleaseReservation"]),
        (&[Billing, Channels, Dialler, Directory, Media, Quality, Reporting, Routing, Workforce], &[
            "AcquireLease", "RenewLease", "ReleaseLease",
        ]),
        (&[AgentState], &["DefineRoster"]),
    ]),
    ("trunkline.agent_state.v1.RaftService", &[
        (&[AgentState], &["Append", "AppendStream", "Vote", "InstallSnapshot", "TakeOver"]),
        // `trunkline raft status` asks each replica.
        (&[AgentState, Gateway], &["Identify"]),
    ]),
    ("trunkline.agent_state.v1.RaftAdminService", &[
        (&[Gateway], &["GetRaftStatus", "AddVoter", "AddLearner", "RemoveVoter", "TransferLeadership"]),
    ]),
    ("trunkline.agreements.v1.AgreementService", &[
        (&[Gateway], &["ListContracts"]),
    ]),
    ("trunkline.audit.v1.AuditService", &[
        (&[Gateway], &["ListAuditEntries", "GetAuditState"]),
        // Services record the audited changes that reach them without a gateway.
        (&[Gateway, Directory, Billing, AgentState, Reporting], &["WriteAuditEntries"]),
    ]),
    ("trunkline.billing.v1.BillingService", &[
        (&[Gateway], &[
            "GetRunningInvoice", "ListRatedItems", "ListUnpricedWork", "PreviewInvoice", "IssueInvoice", "ListInvoices", "GetInvoice",
            "DownloadInvoice", "CancelInvoice", "CreditInvoice", "OpenDispute", "ListDisputes", "GetDispute", "AnswerDispute",
            "WithdrawDispute", "GetWorkBalance", "GetBillingState", "ListCosts", "RecordCosts", "GetMargin", "ListSuspendedWork", "ReleaseWork",
            "MarkInvoicePaid", "GetBillingOverview", "GetQueueCharges",
        ]),
    ]),
    ("trunkline.billing.v1.ReconciliationService", &[
        (&[Gateway], &["GetReconciliation", "ListReconciliationContacts"]),
        // The contacts export has each contact's amount.
        (&[Reporting], &["ListContactAmounts"]),
    ]),
    ("trunkline.billing.v1.CellLedgerService", &[(&[Billing], &["ReadCellLedger"])]),
    ("trunkline.billing.v1.LedgerService", &[(&[Gateway], &["RebuildLedger"])]),
    ("trunkline.channels.v1.AgentMessageService", &[
        (&[Gateway], &["SendAgentMessage", "ListAgentMessages", "ConfirmAgentMessage"]),
    ]),
    ("trunkline.channels.v1.CaseService", &[
        (&[Gateway], &[
            "ListDeskCases", "CountDeskCases", "GetCaseThread", "GetCaseFile", "GetCaseHtml", "ListCaseOwners", "ChangeCase", "WorkOnCase",
            "ListDeskMailboxes", "StartMailThread", "SearchDeskThreads", "MergeThread", "UnmergeThread", "SplitThread",
            "ChangeThreadCustomer", "BlockSender",
        ]),
    ]),
    ("trunkline.channels.v1.ContactSubjectService", &[(&[Gateway], &["GetContactSubjects"])]),
    ("trunkline.channels.v1.CustomerDataService", &[
        (&[Reporting], &["ExportCustomer", "EraseCustomer"]),
    ]),
    ("trunkline.channels.v1.DeskService", &[
        (&[Gateway], &[
            "WatchWork", "GetDeskThread", "SendReply", "AddNote", "ResendReply", "SignalAgentTyping", "GetDeskFile", "GetDeskHtml",
            "ListCannedReplies", "GetTimeline", "LinkCustomer", "SaveCase", "TransferContact", "GetMailDraft",
        ]),
    ]),
    ("trunkline.channels.v1.ImportService", &[
        (&[Gateway], &["PlanCustomerImport", "ImportCustomers", "StartMailImport", "GetMailImport", "CancelMailImport"]),
    ]),
    ("trunkline.channels.v1.InboxService", &[
        (&[Gateway], &["ReceiveProviderWebhook", "ListFailingInboxes"]),
    ]),
    ("trunkline.channels.v1.InboxSetupService", &[
        (&[Gateway], &["GetMailboxSignIn", "StartMailboxSignIn", "FinishMailboxSignIn", "GetFetchedTemplates", "FetchTemplates"]),
    ]),
    ("trunkline.channels.v1.KnowledgeDeskService", &[
        (&[Gateway], &["ListDeskArticles", "SearchDeskArticles", "GetDeskArticle", "RecordArticleUse", "ListDeskNews", "ConfirmNews"]),
    ]),
    ("trunkline.channels.v1.KnowledgeService", &[
        (&[Gateway], &[
            "ListArticles", "GetArticle", "SearchArticles", "SaveArticle", "PreviewArticle", "ImportArticle", "DecideArticle",
            "OverrideArticle", "ListNewsReceipts", "GetKnowledgeUsage",
        ]),
    ]),
    ("trunkline.channels.v1.NoticeService", &[
        (&[Dialler], &["SendNotice", "ReleaseNotices"]),
    ]),
    ("trunkline.channels.v1.SearchService", &[(&[Gateway], &["SearchThreads"])]),
    ("trunkline.channels.v1.ThreadService", &[
        (&[Gateway], &[
            "PostMessage", "ReportMessageStatus", "SendBotReply", "HandOverThread", "ResolveThread", "GetThread", "GetThreadFile",
            "GetThreadHtml", "ReviewTranscript", "ListCases",
        ]),
        // An agent reads an evaluated contact.
        (&[Gateway, Quality], &["GetTranscript"]),
    ]),
    ("trunkline.channels.v1.VisitorService", &[
        (&[Gateway], &[
            "DescribeChat", "SendVisitorMessage", "WatchVisitorThread", "SignalVisitor", "GetVisitorFile", "GetCaseStatus", "GetSurvey",
            "SubmitRating",
        ]),
    ]),
    ("trunkline.channels.v1.WebhookService", &[
        (&[Gateway], &["ListEvents", "ListWebhooks", "ListWebhookDeliveries", "TestWebhook", "EnableWebhook", "RetryWebhookDelivery"]),
    ]),
    ("trunkline.dialler.v1.CampaignDeskService", &[
        (&[Gateway], &["ListPreviewCampaigns", "TakePreview", "DialPreview", "GetDeskLead", "MarkAttempt"]),
    ]),
    ("trunkline.dialler.v1.CampaignReportService", &[
        (&[Gateway], &["GetFunnel", "GetCampaignDay", "GetComplianceReport", "DownloadAttempts"]),
    ]),
    ("trunkline.dialler.v1.CampaignService", &[
        (&[Gateway], &["ListAllCampaigns", "ListCampaigns", "GetCampaignStatus", "SwitchCampaign", "ListRuleSets"]),
    ]),
    ("trunkline.dialler.v1.DoNotCallService", &[
        (&[Gateway], &["GetDoNotCallSummary", "UploadDoNotCallPart", "ImportDoNotCallFile", "UndoDoNotCallFile"]),
    ]),
    ("trunkline.dialler.v1.GateService", &[
        (&[Channels, Media], &["CheckPermit"]),
        (&[Media], &["CheckCall"]),
    ]),
    ("trunkline.dialler.v1.LeadDataService", &[
        (&[Reporting], &["ExportLeads", "EraseLeads"]),
    ]),
    ("trunkline.dialler.v1.LeadService", &[
        (&[Gateway], &[
            "ExplainLead", "WithdrawLead", "WithdrawList", "SuppressNumbers", "ListSuppressions", "LiftSuppression", "RecordConsent",
            "LoadRegistry",
        ]),
    ]),
    ("trunkline.dialler.v1.LeadListService", &[
        (&[Gateway], &["UploadListPart", "PreviewList", "ImportList", "AddLeads", "ListLeadLists", "ListRows", "DownloadListResults"]),
    ]),
    ("trunkline.dialler.v1.OperatorListService", &[
        (&[Gateway], &[
            "GetOperatorListSummary", "UploadOperatorListPart", "ImportOperatorListFile", "UndoOperatorListFile", "AddOperatorEntries",
            "GetOperatorEntry", "LiftOperatorEntry",
        ]),
    ]),
    ("trunkline.dialler.v1.SteeringService", &[
        (&[Gateway], &["GetLeadSupply", "ConfigureList", "PreviewRecycling", "RecycleLeads", "UndoRecycling", "ListLeadCallbacks"]),
    ]),
    ("trunkline.directory.v1.AccessService", &[
        (&[Gateway], &[
            "ListPeople", "AddPerson", "ChangePerson", "RemovePerson", "InvitePerson", "SignPersonOut", "SetPassword", "AdmitPerson",
            "ListApiKeys", "AddApiKey", "RotateApiKey", "RevokeApiKey", "SetUpCluster",
        ]),
    ]),
    ("trunkline.directory.v1.ApprovalService", &[
        (&[Gateway], &["ListProposals", "ApproveProposal", "RejectProposal", "OverrideProposal", "WithdrawProposal"]),
    ]),
    ("trunkline.directory.v1.CertificationService", &[
        (&[Gateway], &["ListCertifications", "GrantCertification", "RevokeCertification"]),
        (&[Quality], &["RecordExamPass"]),
        (&[Channels], &["RecordNewsHolds"]),
    ]),
    ("trunkline.directory.v1.CampaignSettingsService", &[(&[Gateway], &["GetCampaignSettings", "ChangeCampaignSettings"])]),
    ("trunkline.directory.v1.SettingsService", &[(&[Gateway], &[
        "GetQualitySettings", "ChangeQualitySettings", "GetExamSettings", "ChangeExamSettings", "GetScorecardSettings",
        "ChangeScorecardSettings", "GetPlanningSettings", "ChangePlanningSettings",
    ])]),
    ("trunkline.directory.v1.ConfigurationService", &[
        (&[Gateway], &[
            "GetDocument", "ListDefinitions", "PlanChangeSet", "ApplyChangeSet", "ListRevisions", "GetRevision", "PlanRestore",
            "PlanAgentImport", "ChangeAgentSkills", "StoreAudio", "GetAudio", "TryFlow",
        ]),
    ]),
    ("trunkline.directory.v1.AlertService", &[
        (&[Gateway], &["AcknowledgeAlerts"]),
    ]),
    ("trunkline.directory.v1.DirectoryService", &[
        (&[Gateway], &["PlanDirectory", "ApplyDirectory", "ListPlannedRevisions", "WithdrawRevision", "EndPass"]),
    ]),
    ("trunkline.directory.v1.NameService", &[
        // The gateway answers these itself.
        (&[], &["ListNames", "ListCompanyNames"]),
    ]),
    // Likewise.
    ("trunkline.directory.v1.SetupService", &[(&[], &["GetSetupStatus", "SendInvitation", "StoreSecret"])]),
    ("trunkline.directory.v1.SecretService", &[(&[Gateway], &["ListSecrets", "RemoveSecret", "RecordSecret"])]),
    ("trunkline.directory.v1.ViewService", &[(&[Gateway], &["ListViews", "SaveView", "DeleteView"])]),
    ("trunkline.directory.v1.BackupStatusService", &[(&[Gateway], &["GetBackupStatus"])]),
    ("trunkline.directory.v1.StoreIdentityService", &[
        (&[AgentState, Channels, Dialler, Media, Quality, Reporting], &["RecordStore"]),
    ]),
    ("trunkline.directory.v1.TrafficService", &[
        (&[Gateway], &["GetTraffic", "MoveTraffic"]),
    ]),
    ("trunkline.floor.v1.FloorService", &[
        // The gateway answers these itself.
        (&[], &["ListAlerts", "GetFloorFigures", "GetRoster", "ListProviderFaults"]),
    ]),
    ("trunkline.media.v1.CallService", &[
        (&[Gateway], &["TransferCall", "ConsultCall", "JoinCall", "HandOverCall", "ResumeCall", "RecordCall", "ListenToCall", "TakeOverCall"]),
        (&[Gateway], &["PlaceCall", "ListCallQueues"]),
        (&[Gateway], &["GetCall", "WatchCall", "AnswerCall", "MuteCall", "HoldCall", "RetrieveCall", "SendDtmf", "HangUpCall", "SwapCall"]),
        (&[Gateway], &["CallInterpreter"]),
        (&[Gateway], &["LeaveMessage"]),
        (&[Gateway], &["StopListening", "GetListening"]),
    ]),
    ("trunkline.media.v1.CampaignCallService", &[
        (&[Dialler], &["DialLead", "DescribePools"]),
        (&[Media], &["CloseOpenLine"]),
    ]),
    ("trunkline.media.v1.ContactService", &[
        (&[Gateway], &["OpenContact", "ScheduleCallback", "PromiseCallback", "CloseContact", "TakeContact", "DeclineContact", "CompleteContact"]),
    ]),
    ("trunkline.media.v1.MediaService", &[
        (&[Routing], &["OfferContact", "CancelOffer", "TurnAwayContact"]),
        (&[Gateway, Directory, Media], &["DescribeNode"]),
    ]),
    ("trunkline.media.v1.PhoneService", &[
        (&[Gateway], &["ConnectPhone", "ConnectVisitor"]),
        (&[Media], &["LocatePhones"]),
    ]),
    ("trunkline.media.v1.PromptService", &[(&[Gateway], &["PreviewPrompt"])]),
    ("trunkline.media.v1.RecordingFileService", &[
        (&[Quality], &["StoreRecordingFile", "GetRecordingFile", "RedactRecording"]),
    ]),
    ("trunkline.media.v1.RecordingService", &[
        (&[Gateway, Quality], &["GetRecording"]),
    ]),
    ("trunkline.media.v1.SipRelayService", &[
        (&[Media], &["SendSipRequest", "ForwardSipRequest"]),
    ]),
    ("trunkline.media.v1.SipTraceService", &[
        // `trunkline sip-trace` runs beside a gateway.
        (&[Gateway], &["FindSipCalls", "GetSipTrace"]),
    ]),
    ("trunkline.media.v1.TrunkUsageService", &[(&[Media], &["CountTrunkCalls"])]),
    ("trunkline.media.v1.VoicemailService", &[
        (&[Gateway], &["GetVoicemail"]),
    ]),
    ("trunkline.quality.v1.SpeechService", &[
        (&[Gateway], &["GetCallTranscript", "SearchTranscripts", "GetSpeechReport"]),
    ]),
    ("trunkline.quality.v1.DraftService", &[
        (&[Gateway], &["RequestOwnSummary", "GetOwnSummary", "RequestSummary", "GetSummary"]),
        (&[Gateway], &["GetEvaluationDraft", "GetDraftAgreement", "GetDraftUsage"]),
    ]),
    ("trunkline.quality.v1.EvaluationService", &[
        (&[Reporting], &["ExportComments"]),
        (&[Gateway], &[
            "ListEvaluations", "GetEvaluation", "ListAssignments", "GetAssignment", "AssignEvaluation", "DrawSample",
            "PreviewForm", "PreviewScore", "SubmitEvaluation", "CancelEvaluation", "DecideAppeal", "AddCoachingNote", "RaiseAppeal",
            "RaiseClientAppeal", "CorrectEvaluation",
        ]),
    ]),
    ("trunkline.quality.v1.OwnContactService", &[(&[Gateway], &["GetOwnCall", "GetOwnRecording", "GetOwnTranscript"])]),
    ("trunkline.quality.v1.CalibrationService", &[
        (&[Gateway], &["OpenCalibration", "ListCalibrations", "GetCalibration", "ScoreCalibration", "CloseCalibration"]),
    ]),
    ("trunkline.quality.v1.FigureService", &[
        (&[Gateway], &["GetQualityFigures", "ListFigureContacts", "ListContactReasons", "ChooseContactReason"]),
        (&[Gateway], &["GetBotReport", "ListBotCalls"]),
        (&[Reporting], &["GetQualityTallies"]),
    ]),
    ("trunkline.quality.v1.KpiService", &[
        (&[Gateway], &["ListKpis", "GetOwnQuality", "OpenContest", "ListContests", "EnterContest"]),
        // A margin includes the bonuses.
        (&[Gateway, Billing], &["ListBonuses"]),
    ]),
    ("trunkline.quality.v1.ExamService", &[
        (&[Gateway], &["ListExams", "BeginExam", "SubmitExam"]),
    ]),
    ("trunkline.quality.v1.TrialService", &[
        (&[Gateway], &["GetTrial", "RaiseDefect", "UpdateDefect", "ReviewDefect", "DecideTrial"]),
    ]),
    ("trunkline.reporting.v1.ActivitySpanService", &[
        (&[Workforce], &["ListActivitySpans"]),
    ]),
    ("trunkline.workforce.v1.AdherenceService", &[
        (&[Gateway], &["GetAgentAdherence", "ExcuseExceptions"]),
        // Adherence is a part of agents' KPIs.
        (&[Gateway, Quality], &["ListAdherence"]),
    ]),
    ("trunkline.workforce.v1.RosterService", &[
        (&[Gateway], &[
            "GetWeekRoster", "ChangeShifts", "ImportRoster", "DownloadRoster", "PublishRoster", "DiscardDraft", "StartSolver",
            "StopSolver", "ListCoverCandidates", "OfferShifts", "SetWorkPatterns", "PlanActivity",
        ]),
    ]),
    ("trunkline.workforce.v1.ShiftRequestService", &[
        (&[Gateway], &[
            "ListAgentShifts", "ListSwapOptions", "RequestLeave", "RequestSwap", "AnswerShiftRequest", "ChangeCalendarFeed",
            "GetCalendarFeed", "ListShiftRequests", "DecideShiftRequest", "RecordAbsence", "SetPreferences",
            "GetAgentLeave", "GetLeaveCalendar", "SetLeaveAllowance",
        ]),
    ]),
    ("trunkline.reporting.v1.CellReportService", &[(&[Reporting], &["ReadCellReports"])]),
    ("trunkline.reporting.v1.ContactCostService", &[(&[Gateway], &["GetContactCosts"])]),
    ("trunkline.reporting.v1.ExportService", &[
        (&[Gateway], &[
            "CreateExport", "ListExports", "GetExportFile", "DeleteExport", "CreateSchedule", "ListSchedules", "DeleteSchedule",
        ]),
    ]),
    ("trunkline.reporting.v1.SetupSupportService", &[(&[Gateway], &["DescribeSetupSupport", "SealSecret", "SendMail"])]),
    ("trunkline.reporting.v1.DemandService", &[(&[Workforce], &["GetDemand"])]),
    ("trunkline.workforce.v1.ForecastService", &[
        (&[Gateway], &[
            "GetForecast", "GetForecastAccuracy", "AnnouncePromotion", "WithdrawPromotion", "AdjustForecast",
            "WithdrawAdjustment", "ListStaffGroups", "GetStaffingNeed",
        ]),
        (&[Gateway, Reporting], &["ListAdjustments"]),
    ]),
    ("trunkline.workforce.v1.IntervalImportService", &[
        (&[Gateway], &["PlanIntervalImport", "ImportIntervals", "ListIntervalImports", "WithdrawIntervalImport"]),
        (&[Reporting], &["GetImportedHistory"]),
    ]),
    ("trunkline.workforce.v1.WhatIfService", &[(&[Gateway], &["RunWhatIf", "PriceWhatIf", "GetSharingSaving", "PlanHiring", "PriceHiring"])]),
    ("trunkline.reporting.v1.IntradayService", &[
        (&[Gateway], &["GetIntraday", "ListAbandonedContacts", "GetTodayFigures", "GetContactParties"]),
    ]),
    ("trunkline.reporting.v1.PrivacyService", &[
        (&[Gateway], &["FindPersonalData", "ExportPersonalData", "ErasePersonalData", "ListErasures"]),
    ]),
    ("trunkline.reporting.v1.ReportingService", &[
        (&[Gateway], &[
            "ListIntervals", "GetReport", "WatchLive", "GetContact", "ListCallbacks", "ListVoicemails",
            "GetLiveBoard", "GetStaffing", "GetReportingState",
        ]),
        (&[Gateway], &["ListTransferTargets", "ListAgentQueues", "GetAgentDay", "ListAgentCallbacks"]),
        // The exit criteria of a trial name terms.
        (&[Gateway, Quality], &["ListTerms"]),
        (&[Gateway], &["GetAudioQuality"]),
        (&[Channels], &["LookUpContact"]),
        // A customer's timeline shows calls, and the agent of a call may read it.
        (&[Gateway, Channels], &["ListContacts", "GetDeskContact"]),
        // A margin compares charges with the agents' time.
        (&[Gateway, Billing], &["ListTimesheets"]),
    ]),
    ("trunkline.reporting.v1.ReportedWorkService", &[(&[Billing], &["ListReportedWork"])]),
    ("trunkline.reporting.v1.ReportStoreService", &[(&[Gateway], &["RebuildReportStore"])]),
    // `trunkline verify`, beside the gateway.
    ("trunkline.stores.v1.StoreService", &[(&[Gateway], &["GetStore", "ListStoreTotals"])]),
    ("trunkline.reporting.v1.ScriptService", &[
        (&[Gateway], &["SaveScriptAnswers"]),
    ]),
    ("trunkline.routing.v1.RoutingService", &[
        // As with agents.
        (&[Gateway, Directory], &["ListQueues"]),
        // Media tells callers their place.
        (&[Gateway, Media], &["ExplainContact"]),
        (&[Gateway], &[
            "WatchQueues", "ReplanQueue", "PauseQueue", "DrainQueue", "ResumeQueue", "ReprioritiseContact",
            "MoveContact", "WantAgent", "PushContact", "PullContact",
        ]),
    ]),
    ("trunkline.routing.v1.StandByService", &[
        (&[Dialler], &["RequestStandBys"]),
    ]),
];

/// By path, as `/trunkline.media.v1.MediaService/OfferContact`, the services that may call it.
pub fn by_path() -> BTreeMap<String, &'static [Identity]> {
    let mut paths = BTreeMap::new();
    for (service, rows) in TABLE {
        for (callers, methods) in *rows {
            for method in *methods {
                let twice = paths.insert(format!("/{service}/{method}"), *callers);
                debug_assert!(twice.is_none(), "{service}/{method} has two rows");
            }
        }
    }
    paths
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::guard::rpc_kinds;

    #[test]
    fn every_method_of_the_schemas_has_its_row_and_no_other_has() {
        let paths: BTreeSet<String> = rpc_kinds(trunkline_schemas::DESCRIPTOR).into_keys().collect();
        let rows: BTreeSet<String> = by_path().into_keys().collect();
        let missing: Vec<_> = paths.difference(&rows).collect();
        let left_over: Vec<_> = rows.difference(&paths).collect();
        assert!(missing.is_empty(), "say in TABLE which services may call {missing:#?}");
        assert!(left_over.is_empty(), "there are no such methods: {left_over:#?}");
    }
}

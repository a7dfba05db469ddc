// Made by tools/api.js from the gateway’s OpenAPI document.

export interface paths {
    "/v1/adherence": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the adherence and conformance of agents in a period, up to now.
         * @description Lists the adherence and conformance of agents in a period, up to now.
         */
        get: operations["ListAdherence"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/adherence/excuses": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Excuses the exceptions of agents in a span.
         * @description Excuses the exceptions of agents in a span.
         */
        post: operations["ExcuseExceptions"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the agents at one Raft index.
         * @description Lists the agents at one Raft index.
         *     The leader answers, after a majority has confirmed its state, unless the request accepts a stale answer.
         */
        get: operations["ListAgents"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents:changeSkills": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Gives agents skills or takes them away, as one revision that counts at once.
         * @description Gives agents skills or takes them away, as one revision that counts at once.
         */
        post: operations["ChangeAgentSkills"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents:watch": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Streams all agents and then every change, until the client disconnects.
         * @description Streams all agents and then every change, until the client disconnects.
         *     Desktops and boards use it. A client that was disconnected asks again with the last index that it received, and
         *     gets what it missed.
         */
        get: operations["WatchAgents"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}:call": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * An agent calls a customer or a colleague. The agent's own phone rings first. Any media node takes this request.
         * @description An agent calls a customer or a colleague. The agent's own phone rings first. Any media node takes this request.
         *
         *     A call to a customer is the agent's next contact, and is given up unless the agent is ready within a minute. It is
         *     tried once. A call to a colleague is no contact.
         */
        post: operations["PlaceCall"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}:connectPhone": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Connects the browser phone of an agent, and registers it. A new connection replaces the old one and keeps its call.
         * @description Connects the browser phone of an agent, and registers it. A new connection replaces the old one and keeps its call.
         *
         *     Refused with PHONE_ELSEWHERE while another browser is connected, unless `take_over` is set.
         */
        post: operations["ConnectPhone"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}:extendWrapUp": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Extends wrap-up, as far as the queue allows.
         * @description Extends wrap-up, as far as the queue allows.
         */
        post: operations["ExtendWrapUp"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}:finishWrapUp": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Ends wrap-up before its deadline.
         * @description Ends wrap-up before its deadline.
         */
        post: operations["FinishWrapUp"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}:force": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * A supervisor decides about the agent.
         * @description A supervisor decides about the agent.
         *     This never cuts off a live contact: a change that would end it takes effect after the contact.
         */
        post: operations["ForcePresence"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}:goNotReady": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Makes an agent not ready, for a reason.
         * @description Makes an agent not ready, for a reason.
         */
        post: operations["GoNotReady"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}:goReady": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Makes an agent ready to take contacts.
         * @description Makes an agent ready to take contacts.
         */
        post: operations["GoReady"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}:keepSession": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Reports that the desktop of the session is alive.
         * @description Reports that the desktop of the session is alive.
         *     Repeat it well before the session's lease ends.
         */
        post: operations["KeepSession"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}:noteContact": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * The agent writes a note on the contact that it serves, also in wrap-up.
         * @description The agent writes a note on the contact that it serves, also in wrap-up.
         */
        post: operations["NoteContact"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}:requestWrapUp": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * The agent requests wrap-up after the present contact.
         * @description The agent requests wrap-up after the present contact.
         *     This has an effect only in queues with wrap-up on request.
         */
        post: operations["RequestWrapUp"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}:saveWrapUpDraft": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Saves the wrap-up code and the note that the agent has entered so far, from the answer to the end of wrap-up. When
         * @description Saves the wrap-up code and the note that the agent has entered so far, from the answer to the end of wrap-up. When
         *     wrap-up ends, in whatever way, the draft becomes the contact's result and a note. From feature level 6 on.
         */
        post: operations["SaveWrapUpDraft"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}:signIn": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Begins a session.
         * @description Begins a session.
         *     Afterwards the agent is not ready.
         */
        post: operations["SignIn"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}:signOut": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Ends a session and first releases its live reservations.
         * @description Ends a session and first releases its live reservations.
         */
        post: operations["SignOut"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/absences": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Records approved leave, such as a sick day, and removes the shifts in it.
         * @description Records approved leave, such as a sick day, and removes the shifts in it.
         */
        post: operations["RecordAbsence"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/adherence": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns an agent's own adherence today and in this month.
         * @description Returns an agent's own adherence today and in this month.
         */
        get: operations["GetAgentAdherence"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/calendar-feed": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Issues a secret address for the agent's shifts as iCalendar, or revokes it. The former address stops working.
         * @description Issues a secret address for the agent's shifts as iCalendar, or revokes it. The former address stops working.
         */
        post: operations["ChangeCalendarFeed"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/call": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the state of an agent's live call. NOT_FOUND when the agent has none.
         * @description Returns the state of an agent's live call. NOT_FOUND when the agent has none.
         */
        get: operations["GetCall"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/call:watch": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Streams the state of an agent's live call: at once, and at each change. The stream ends when the agent has left the
         * @description Streams the state of an agent's live call: at once, and at each change. The stream ends when the agent has left the
         *     call. NOT_FOUND when the agent has none.
         */
        get: operations["WatchCall"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/callbacks": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the open callbacks that are assigned to an agent, the next due first.
         * @description Lists the open callbacks that are assigned to an agent, the next due first.
         */
        get: operations["ListAgentCallbacks"];
        put?: never;
        /**
         * An agent promises a customer to be called back, in a queue that the agent serves.
         * @description An agent promises a customer to be called back, in a queue that the agent serves.
         */
        post: operations["PromiseCallback"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/callQueues": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the queues for which an agent can call customers.
         * @description Lists the queues for which an agent can call customers.
         */
        get: operations["ListCallQueues"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/contacts/{contact_id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns what an agent needs to know of a contact that it is offered or serves: the customer's last contacts, the
         * @description Returns what an agent needs to know of a contact that it is offered or serves: the customer's last contacts, the
         *     client's script and its wrap-up codes.
         */
        get: operations["GetDeskContact"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/contacts/{contact_id}:addNote": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Adds an internal note.
         * @description Adds an internal note.
         */
        post: operations["AddNote"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/contacts/{contact_id}:link": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Links the customer with another address, or undoes a link.
         * @description Links the customer with another address, or undoes a link.
         */
        post: operations["LinkCustomer"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/contacts/{contact_id}:reply": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Queues a reply. It is refused with ABORTED if the customer has written after `last_seen_number`.
         * @description Queues a reply. It is refused with ABORTED if the customer has written after `last_seen_number`.
         */
        post: operations["SendReply"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/contacts/{contact_id}:resend": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Queues a failed or unconfirmed reply again.
         * @description Queues a failed or unconfirmed reply again.
         */
        post: operations["ResendReply"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/contacts/{contact_id}:saveScriptAnswers": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Validates and saves an agent's answers, and says which page follows. From the answer until the end of wrap-up.
         * @description Validates and saves an agent's answers, and says which page follows. From the answer until the end of wrap-up.
         */
        post: operations["SaveScriptAnswers"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/contacts/{contact_id}:typing": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Shows the visitor for 6 seconds that the agent is typing. Nothing is stored.
         * @description Shows the visitor for 6 seconds that the agent is typing. Nothing is stored.
         */
        post: operations["SignalAgentTyping"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/contacts/{contact_id}/cannedReplies": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the canned replies for the contact's queue, with the known variables filled in.
         * @description Lists the canned replies for the contact's queue, with the known variables filled in.
         */
        get: operations["ListCannedReplies"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/contacts/{contact_id}/case": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Changes the thread's case. It opens one if the thread has none, or only a closed one.
         * @description Changes the thread's case. It opens one if the thread has none, or only a closed one.
         */
        post: operations["SaveCase"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/contacts/{contact_id}/lead": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the lead of a campaign's call that the agent has.
         * @description Returns the lead of a campaign's call that the agent has.
         */
        get: operations["GetDeskLead"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/contacts/{contact_id}/lead/mark": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Says that a machine answered, or that the person wants a later call or none.
         * @description Says that a machine answered, or that the person wants a later call or none.
         */
        post: operations["MarkAttempt"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/contacts/{contact_id}/messages/{number}/file": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Downloads a file of a message.
         * @description Downloads a file of a message.
         */
        get: operations["GetDeskFile"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/contacts/{contact_id}/messages/{number}/html": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the sanitised HTML of an e-mail.
         * @description Returns the sanitised HTML of an e-mail.
         */
        get: operations["GetDeskHtml"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/contacts/{contact_id}/reasons": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the reasons from which an agent chooses for a contact that it served.
         * @description Lists the reasons from which an agent chooses for a contact that it served.
         */
        get: operations["ListContactReasons"];
        put?: never;
        /**
         * Names the reason for a contact, until a day after its end.
         * @description Names the reason for a contact, until a day after its end.
         */
        post: operations["ChooseContactReason"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/contacts/{contact_id}/thread": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the thread of a contact, with notes.
         * @description Returns the thread of a contact, with notes.
         */
        get: operations["GetDeskThread"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/contacts/{contact_id}/timeline": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the customer's threads, cases and calls at this company.
         * @description Returns the customer's threads, cases and calls at this company.
         */
        get: operations["GetTimeline"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/contests/{contest_id}:enter": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Enters or leaves a contest.
         * @description Enters or leaves a contest.
         */
        post: operations["EnterContest"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/day": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns an agent's time and contacts since midnight in the operator's time zone.
         * @description Returns an agent's time and contacts since midnight in the operator's time zone.
         */
        get: operations["GetAgentDay"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/evaluations/{evaluation_id}:appeal": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Objects to answers of an evaluation: once, within 14 days of its release.
         * @description Objects to answers of an evaluation: once, within 14 days of its release.
         */
        post: operations["RaiseAppeal"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/exams": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the exams of the companies that the agent could serve, with the agent's certification and last attempt.
         * @description Lists the exams of the companies that the agent could serve, with the agent's certification and last attempt.
         */
        get: operations["ListExams"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/exams/{exam_id}:begin": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Begins an attempt, or returns the one in progress.
         * @description Begins an attempt, or returns the one in progress.
         */
        post: operations["BeginExam"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/exams/{exam_id}:submit": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Marks an attempt. A pass certifies the agent. Submitted again, an attempt keeps its first result.
         * @description Marks an attempt. A pass certifies the agent. Submitted again, an attempt keeps its first result.
         */
        post: operations["SubmitExam"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/leave": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Asks for whole days of leave.
         * @description Asks for whole days of leave.
         */
        post: operations["RequestLeave"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/listening": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the call that a supervisor listens to. NOT_FOUND when there is none.
         * @description Returns the call that a supervisor listens to. NOT_FOUND when there is none.
         */
        get: operations["GetListening"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/preview-campaigns": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the running preview campaigns that the agent may work on.
         * @description Lists the running preview campaigns that the agent may work on.
         */
        get: operations["ListPreviewCampaigns"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/previews": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Gives the agent a campaign's next lead for five minutes. The lead before it is skipped.
         * @description Gives the agent a campaign's next lead for five minutes. The lead before it is skipped.
         */
        post: operations["TakePreview"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/previews/{lead_id}/dial": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Calls that lead. The rules are checked again, and the agent's phone rings first.
         * @description Calls that lead. The rules are checked again, and the agent's phone rings first.
         */
        post: operations["DialPreview"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/quality": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns an agent's KPI, evaluations and contests.
         * @description Returns an agent's KPI, evaluations and contests.
         */
        get: operations["GetOwnQuality"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/queues": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the queues that an agent serves, with their waiting contacts.
         * @description Lists the queues that an agent serves, with their waiting contacts.
         */
        get: operations["ListAgentQueues"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/shift-requests/{request_id}/answer": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Accepts or declines a swap or an offered shift, or withdraws the agent's own request.
         * @description Accepts or declines a swap or an offered shift, or withdraws the agent's own request.
         */
        post: operations["AnswerShiftRequest"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/shift-requests/{request_id}/decision": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Approves or declines a request. Approval changes the published roster.
         * @description Approves or declines a request. Approval changes the published roster.
         */
        post: operations["DecideShiftRequest"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/shifts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists an agent's published shifts and requests, from today on.
         * @description Lists an agent's published shifts and requests, from today on.
         */
        get: operations["ListAgentShifts"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/swap-options": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the swaps of a shift that break no rule.
         * @description Lists the swaps of a shift that break no rule.
         */
        get: operations["ListSwapOptions"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/swaps": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Asks a colleague to take or exchange a shift. A planner decides once the colleague has accepted.
         * @description Asks a colleague to take or exchange a shift. A planner decides once the colleague has accepted.
         */
        post: operations["RequestSwap"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/transferTargets": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Searches the colleagues and queues that an agent can call, consult or transfer to, with their presence.
         * @description Searches the colleagues and queues that an agent can call, consult or transfer to, with their presence.
         */
        get: operations["ListTransferTargets"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/work:watch": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Streams the agent's digital contacts: the whole list at once, after each change, and at least every 5 seconds.
         * @description Streams the agent's digital contacts: the whole list at once, after each change, and at least every 5 seconds.
         */
        get: operations["WatchWork"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/agents/{agent_id}/wrapUpDraft": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the saved draft, as the leader has it.
         * @description Returns the saved draft, as the leader has it.
         */
        get: operations["GetWrapUpDraft"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/assignments": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the evaluations that wait for a score, a release or the decision of an appeal, oldest first.
         * @description Lists the evaluations that wait for a score, a release or the decision of an appeal, oldest first.
         */
        get: operations["ListAssignments"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/audio-quality": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Reports packet loss, jitter, round-trip time and estimated MOS by agent and by trunk.
         * @description Reports packet loss, jitter, round-trip time and estimated MOS by agent and by trunk.
         */
        get: operations["GetAudioQuality"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/audit": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists audited actions, newest first.
         * @description Lists audited actions, newest first.
         */
        get: operations["ListAuditEntries"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/audit/state": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Says how far the audit log goes, and whether its chain of digests is whole.
         * @description Says how far the audit log goes, and whether its chain of digests is whole.
         */
        get: operations["GetAuditState"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/billing/{company_id}/costs": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Records costs that the company's contract passes on, such as a carrier's bill. Costs that were recorded before change nothing.
         * @description Records costs that the company's contract passes on, such as a carrier's bill. Costs that were recorded before change nothing.
         */
        post: operations["RecordCosts"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/billing/{company_id}/disputes/{dispute_id}:answer": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Answers a dispute, with a credit note when the operator gives something back.
         * @description Answers a dispute, with a credit note when the operator gives something back.
         */
        post: operations["AnswerDispute"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/billing/{company_id}/invoices": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Issues the invoice of a month. It gets the next number of its seller.
         * @description Issues the invoice of a month. It gets the next number of its seller.
         */
        post: operations["IssueInvoice"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/billing/{company_id}/invoices/{invoice_id}:cancel": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Takes an issued invoice back, with a credit note for all of it.
         * @description Takes an issued invoice back, with a credit note for all of it.
         */
        post: operations["CancelInvoice"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/billing/{company_id}/invoices/{invoice_id}:credit": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Gives a part of an issued invoice back, with a credit note.
         * @description Gives a part of an issued invoice back, with a credit note.
         */
        post: operations["CreditInvoice"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/billing/{company_id}/invoices/{invoice_id}:markPaid": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Marks an invoice as paid, or as unpaid again.
         * @description Marks an invoice as paid, or as unpaid again.
         */
        post: operations["MarkInvoicePaid"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/billing/{company_id}/suspended/{item_id}:release": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Releases a suspended piece of work: it is charged for the time that the operator says, or free.
         * @description Releases a suspended piece of work: it is charged for the time that the operator says, or free.
         */
        post: operations["ReleaseWork"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/billing/overview": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the invoices, outstanding amounts and open disputes of all companies.
         * @description Returns the invoices, outstanding amounts and open disputes of all companies.
         */
        get: operations["GetBillingOverview"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/billing/state": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the digest of the ledger and its counts.
         * @description Returns the digest of the ledger and its counts.
         */
        get: operations["GetBillingState"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/billing/store:rebuild": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Begins to rebuild the ledger of the process that answers, and deletes its copies in the archive.
         * @description Begins to rebuild the ledger of the process that answers, and deletes its copies in the archive.
         *     The old one answers until the new one has read the logs. Issued invoices do not change.
         *     Each process has its own; `trunkline rebuild billing` asks all of them.
         */
        post: operations["RebuildLedger"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/billing/unpriced": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists work that costs nothing because its company had no contract.
         * @description Lists work that costs nothing because its company had no contract.
         */
        get: operations["ListUnpricedWork"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/bonuses": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the bonuses that are paid for a month, or a company's part of those that were earned in it.
         * @description Lists the bonuses that are paid for a month, or a company's part of those that were earned in it.
         */
        get: operations["ListBonuses"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/campaigns": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the campaigns of all companies.
         * @description Lists the campaigns of all companies.
         */
        get: operations["ListAllCampaigns"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/abandoned": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the contacts that were abandoned in the last hour, and whether the same caller has been served since.
         * @description Lists the contacts that were abandoned in the last hour, and whether the same caller has been served since.
         */
        get: operations["ListAbandonedContacts"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/assignments:draw": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Samples the contacts that ended since the last draw, without waiting for the end of the week.
         * @description Samples the contacts that ended since the last draw, without waiting for the end of the week.
         */
        post: operations["DrawSample"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/balance": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns where the time of a month went: charged, free by rule, or suspended.
         * @description Returns where the time of a month went: charged, free by rule, or suspended.
         */
        get: operations["GetWorkBalance"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/calibrations": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the calibrations, newest first, without forms and scores.
         * @description Lists the calibrations, newest first, without forms and scores.
         */
        get: operations["ListCalibrations"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/callbacks": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the open callbacks that callers of a company were promised, the next due first.
         * @description Lists the open callbacks that callers of a company were promised, the next due first.
         */
        get: operations["ListCallbacks"];
        put?: never;
        /**
         * Arranges a callback at a certain time, by one agent or by any free agent.
         * @description Arranges a callback at a certain time, by one agent or by any free agent.
         */
        post: operations["ScheduleCallback"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/campaigns": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists a company's campaigns with their status.
         * @description Lists a company's campaigns with their status.
         */
        get: operations["ListCampaigns"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/campaigns/{campaign_id}/attempts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the attempts of a period, each with the evidence of its permit.
         * @description Returns the attempts of a period, each with the evidence of its permit.
         */
        get: operations["DownloadAttempts"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/campaigns/{campaign_id}/compliance": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns abandon rates, calling hours and rule sets for each day of a period.
         * @description Returns abandon rates, calling hours and rule sets for each day of a period.
         */
        get: operations["GetComplianceReport"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/campaigns/{campaign_id}/day": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the attempts of a day by outcome and by quarter-hour.
         * @description Returns the attempts of a day by outcome and by quarter-hour.
         */
        get: operations["GetCampaignDay"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/campaigns/{campaign_id}/funnel": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the way from the rows of all lists to the results.
         * @description Returns the way from the rows of all lists to the results.
         */
        get: operations["GetFunnel"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/campaigns/{campaign_id}/leads": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Adds up to 1,000 leads at once, to the campaign's list `API`.
         * @description Adds up to 1,000 leads at once, to the campaign's list `API`.
         *     The leads of a repeated request are merged, so that no person is called twice for it.
         */
        post: operations["AddLeads"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/campaigns/{campaign_id}/leads/withdraw": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Takes leads of a campaign back.
         * @description Takes leads of a campaign back.
         */
        post: operations["WithdrawLead"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/campaigns/{campaign_id}/lists": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the lists of a campaign, newest first, with the imports in progress.
         * @description Lists the lists of a campaign, newest first, with the imports in progress.
         */
        get: operations["ListLeadLists"];
        put?: never;
        /**
         * Begins to import an uploaded file; ListLeadLists shows the progress.
         * @description Begins to import an uploaded file; ListLeadLists shows the progress.
         *     The same file, read in the same way, is the same list and changes nothing.
         */
        post: operations["ImportList"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/campaigns/{campaign_id}/lists/{list_id}/results": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the client's rows in their order, with the results as further columns.
         * @description Returns the client's rows in their order, with the results as further columns.
         */
        get: operations["DownloadListResults"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/campaigns/{campaign_id}/lists/{list_id}/rows": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the rows of a list in their order, each with its fate.
         * @description Lists the rows of a list in their order, each with its fate.
         */
        get: operations["ListRows"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/campaigns/{campaign_id}/lists/{list_id}/withdraw": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Takes a list back.
         * @description Takes a list back.
         */
        post: operations["WithdrawList"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/campaigns/{campaign_id}/status": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns what a campaign does now, and the one reason why it does not dial faster.
         * @description Returns what a campaign does now, and the one reason why it does not dial faster.
         */
        get: operations["GetCampaignStatus"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/campaigns/{campaign_id}/switch": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Starts or pauses a campaign. Calls under way go on.
         * @description Starts or pauses a campaign. Calls under way go on.
         */
        post: operations["SwitchCampaign"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/campaigns/{campaign_id}/uploads": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Stores the next part of a file.
         * @description Stores the next part of a file.
         *     An upload is deleted with its import, or an hour after its last part.
         */
        post: operations["UploadListPart"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/campaigns/{campaign_id}/uploads/{upload_id}/preview": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Says how an uploaded file would be read, and changes nothing.
         * @description Says how an uploaded file would be read, and changes nothing.
         */
        post: operations["PreviewList"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/cases": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists a company's cases, newest first.
         * @description Lists a company's cases, newest first.
         */
        get: operations["ListCases"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/certifications": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the agents who could serve the company, with their certifications, and the queues that are about to lose their last certified agent.
         * @description Lists the agents who could serve the company, with their certifications, and the queues that are about to lose their last certified agent.
         */
        get: operations["ListCertifications"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/certifications/{agent_id}:grant": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Certifies an agent without an exam, for the exam's validity.
         * @description Certifies an agent without an exam, for the exam's validity.
         */
        post: operations["GrantCertification"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/certifications/{agent_id}:revoke": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Ends an agent's certification. Conversations in progress go on.
         * @description Ends an agent's certification. Conversations in progress go on.
         */
        post: operations["RevokeCertification"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/consents": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Records that a person gave or withdrew consent.
         * @description Records that a person gave or withdrew consent.
         */
        post: operations["RecordConsent"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/contacts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the contact records of a company, newest first.
         * @description Lists the contact records of a company, newest first.
         */
        get: operations["ListContacts"];
        put?: never;
        /**
         * Opens a digital contact: a chat, an e-mail or a task, by the channel of its queue.
         * @description Opens a digital contact: a chat, an e-mail or a task, by the channel of its queue.
         */
        post: operations["OpenContact"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/contacts/{contact_id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns one contact record with its facts.
         * @description Returns one contact record with its facts.
         */
        get: operations["GetContact"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/contacts/{contact_id}:close": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Ends a digital contact, or cancels a promised callback. It does not end calls: their callers hang up.
         * @description Ends a digital contact, or cancels a promised callback. It does not end calls: their callers hang up.
         */
        post: operations["CloseContact"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/contacts/{contact_id}/assignments": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Picks a contact for evaluation. Such a pick stays out of published figures.
         * @description Picks a contact for evaluation. Such a pick stays out of published figures.
         */
        post: operations["AssignEvaluation"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/contacts/{contact_id}/assignments/{evaluation_id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns an evaluation in any state, whole.
         * @description Returns an evaluation in any state, whole.
         */
        get: operations["GetAssignment"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/contacts/{contact_id}/assignments/{evaluation_id}:cancel": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Cancels an evaluation that is not released.
         * @description Cancels an evaluation that is not released.
         */
        post: operations["CancelEvaluation"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/contacts/{contact_id}/assignments/{evaluation_id}:coach": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Adds a note that the agent reads and the client does not.
         * @description Adds a note that the agent reads and the client does not.
         */
        post: operations["AddCoachingNote"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/contacts/{contact_id}/assignments/{evaluation_id}:decide": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Decides an appeal. The first evaluator cannot.
         * @description Decides an appeal. The first evaluator cannot.
         */
        post: operations["DecideAppeal"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/contacts/{contact_id}/assignments/{evaluation_id}:submit": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Stores answers and comments, and may release the evaluation.
         * @description Stores answers and comments, and may release the evaluation.
         */
        post: operations["SubmitEvaluation"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/contacts/{contact_id}/calibrations": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Opens a calibration. Its author's answers are the reference.
         * @description Opens a calibration. Its author's answers are the reference.
         */
        post: operations["OpenCalibration"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/contacts/{contact_id}/calibrations/{calibration_id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns a calibration. Until it is closed, it has only the requester's own answers.
         * @description Returns a calibration. Until it is closed, it has only the requester's own answers.
         */
        get: operations["GetCalibration"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/contacts/{contact_id}/calibrations/{calibration_id}:close": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Closes a calibration that has its reference.
         * @description Closes a calibration that has its reference.
         */
        post: operations["CloseCalibration"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/contacts/{contact_id}/calibrations/{calibration_id}:score": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Stores or replaces the requester's answers.
         * @description Stores or replaces the requester's answers.
         */
        post: operations["ScoreCalibration"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/contacts/{contact_id}/evaluations/{evaluation_id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns a released evaluation, without logins, coaching notes and the texts of its appeal. Where the operator hides
         * @description Returns a released evaluation, without logins, coaching notes and the texts of its appeal. Where the operator hides
         *     the names of agents, it has no comments.
         */
        get: operations["GetEvaluation"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/contacts/{contact_id}/recording": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the audio of one recording. One that is under way ends a few seconds ago.
         * @description Returns the audio of one recording. One that is under way ends a few seconds ago.
         *     NOT_FOUND when there is none for the company and contact, or when it was deleted.
         */
        get: operations["GetRecording"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/contacts/{contact_id}/recording/transcript": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the speech figures and the transcript of a recording, as far as they exist.
         * @description Returns the speech figures and the transcript of a recording, as far as they exist.
         */
        get: operations["GetCallTranscript"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/contacts/{contact_id}/transcript": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the thread of a contact.
         * @description Returns the thread of a contact.
         */
        get: operations["GetTranscript"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/contests": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the contests of a company, newest first.
         * @description Lists the contests of a company, newest first.
         */
        get: operations["ListContests"];
        put?: never;
        /**
         * Announces a contest of at most two weeks, at least four weeks after the last one.
         * @description Announces a contest of at most two weeks, at least four weeks after the last one.
         */
        post: operations["OpenContest"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/contracts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists every version of a company's contracts.
         * @description Lists every version of a company's contracts.
         */
        get: operations["ListContracts"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/costs": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the recorded costs of a month.
         * @description Lists the recorded costs of a month.
         */
        get: operations["ListCosts"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/disputes": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the disputes of a company.
         * @description Lists the disputes of a company.
         */
        get: operations["ListDisputes"];
        put?: never;
        /**
         * Opens a dispute about an issued invoice.
         * @description Opens a dispute about an issued invoice.
         */
        post: operations["OpenDispute"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/disputes/{dispute_id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns a dispute with its evidence.
         * @description Returns a dispute with its evidence.
         */
        get: operations["GetDispute"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/disputes/{dispute_id}:withdraw": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Takes a dispute back.
         * @description Takes a dispute back.
         */
        post: operations["WithdrawDispute"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/do-not-call": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists that list.
         * @description Lists that list.
         */
        get: operations["ListSuppressions"];
        put?: never;
        /**
         * Puts numbers on the company's do-not-call list. No permit follows the response.
         * @description Puts numbers on the company's do-not-call list. No permit follows the response.
         */
        post: operations["SuppressNumbers"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/do-not-call/lift": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Takes a number off it.
         * @description Takes a number off it.
         */
        post: operations["LiftSuppression"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/erasures": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists a company's erasures, with its retention and legal hold.
         * @description Lists a company's erasures, with its retention and legal hold.
         */
        get: operations["ListErasures"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/evaluations": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the released evaluations of a month's contacts, newest first, without answers and comments.
         * @description Lists the released evaluations of a month's contacts, newest first, without answers and comments.
         */
        get: operations["ListEvaluations"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/events": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists a company's events after a cursor. They are those that webhooks deliver, without personal data.
         * @description Lists a company's events after a cursor. They are those that webhooks deliver, without personal data.
         */
        get: operations["ListEvents"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/exports": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the exports of a company that are kept, newest first.
         * @description Lists the exports of a company that are kept, newest first.
         */
        get: operations["ListExports"];
        put?: never;
        /**
         * Begins to write an export.
         * @description Begins to write an export.
         *     The answer comes at once; ListExports shows the progress.
         */
        post: operations["CreateExport"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/exports/{export_id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /**
         * Deletes an export and its file.
         * @description Deletes an export and its file.
         *     One that is being written, or delivered, stops.
         */
        delete: operations["DeleteExport"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/exports/{export_id}/file": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the file of an export.
         * @description Returns the file of an export.
         */
        get: operations["GetExportFile"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/forecast": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the forecast of some days by quarter-hour, beside the contacts that were offered.
         * @description Returns the forecast of some days by quarter-hour, beside the contacts that were offered.
         */
        get: operations["GetForecast"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/forecast/accuracy": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns how good the forecasts of the last four weeks were.
         * @description Returns how good the forecasts of the last four weeks were.
         */
        get: operations["GetForecastAccuracy"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/forecast/adjustments": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the adjustments and promotions in force.
         * @description Lists the adjustments and promotions in force.
         */
        get: operations["ListAdjustments"];
        put?: never;
        /**
         * Adjusts the forecast, or excludes days from its history.
         * @description Adjusts the forecast, or excludes days from its history.
         */
        post: operations["AdjustForecast"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/forecast/adjustments/{adjustment_id}:withdraw": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Withdraws an adjustment or a promotion.
         * @description Withdraws an adjustment or a promotion.
         */
        post: operations["WithdrawAdjustment"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/forecast/promotions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Announces a promotion, or gives the client's own figures.
         * @description Announces a promotion, or gives the client's own figures.
         */
        post: operations["AnnouncePromotion"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/forecast/promotions/{adjustment_id}:withdraw": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Withdraws a promotion.
         * @description Withdraws a promotion.
         */
        post: operations["WithdrawPromotion"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/forms/{form_id}:score": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Computes the score of some answers. Stores nothing.
         * @description Computes the score of some answers. Stores nothing.
         */
        post: operations["PreviewScore"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/inboxes/{inbox_id}/messages": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Takes a customer's message for an API inbox. A repeat with the same external id returns the first result.
         * @description Takes a customer's message for an API inbox. A repeat with the same external id returns the first result.
         */
        post: operations["PostMessage"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/intervals": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the 15-minute cells (UTC) of a company's queues.
         * @description Lists the 15-minute cells (UTC) of a company's queues.
         */
        get: operations["ListIntervals"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/intraday": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns a day by quarter-hour: contacts forecast and offered, service level, and agents needed and present.
         * @description Returns a day by quarter-hour: contacts forecast and offered, service level, and agents needed and present.
         */
        get: operations["GetIntraday"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/invoices": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists issued invoices and credit notes.
         * @description Lists issued invoices and credit notes.
         */
        get: operations["ListInvoices"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/invoices/{invoice_id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns an issued invoice or credit note.
         * @description Returns an issued invoice or credit note.
         */
        get: operations["GetInvoice"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/invoices/{invoice_id}/file": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns an issued invoice or credit note as a file.
         * @description Returns an issued invoice or credit note as a file.
         */
        get: operations["DownloadInvoice"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/invoices/preview": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns what the invoice of a month would be.
         * @description Returns what the invoice of a month would be.
         */
        get: operations["PreviewInvoice"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/invoices/running": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the running invoice of a month.
         * @description Returns the running invoice of a month.
         */
        get: operations["GetRunningInvoice"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/items": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the rated items behind an invoice line.
         * @description Lists the rated items behind an invoice line.
         */
        get: operations["ListRatedItems"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/leads/explain": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Says why a number was or was not called at an instant, in each campaign that has it.
         * @description Says why a number was or was not called at an instant, in each campaign that has it.
         */
        post: operations["ExplainLead"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/live": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the live counts of a company.
         * @description Returns the live counts of a company.
         */
        get: operations["GetLiveBoard"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/live:watch": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Streams the live counts of a company: at once, whenever they change, and every 10 seconds.
         * @description Streams the live counts of a company: at once, whenever they change, and every 10 seconds.
         */
        get: operations["WatchLive"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/names": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the names that appear in one company's reports, contacts and invoices, including removed ones.
         * @description Lists the names that appear in one company's reports, contacts and invoices, including removed ones.
         *     A client of the company gets the agents that served it or belong to its team, unless the operator hides their names.
         */
        get: operations["ListCompanyNames"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/personal-data:erase": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Erases a person, or every customer of a company, for good.
         * @description Erases a person, or every customer of a company, for good.
         *     Reports and invoices keep their figures. Refused under legal hold, and while one of the contacts is open.
         */
        post: operations["ErasePersonalData"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/personal-data:export": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Returns everything that is held about a person, except audio.
         * @description Returns everything that is held about a person, except audio.
         */
        post: operations["ExportPersonalData"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/personal-data:find": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Says what is held about a person.
         * @description Says what is held about a person.
         */
        post: operations["FindPersonalData"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/proposals": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists a company's proposals, newest first.
         * @description Lists a company's proposals, newest first.
         */
        get: operations["ListProposals"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/proposals/{proposal_id}:approve": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Puts a proposal in force, from its planned date or from now, whichever is later. Only a manager of the company may.
         * @description Puts a proposal in force, from its planned date or from now, whichever is later. Only a manager of the company may.
         */
        post: operations["ApproveProposal"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/proposals/{proposal_id}:override": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Puts a pending or rejected proposal in force without approval. The company sees the reason at once.
         * @description Puts a pending or rejected proposal in force without approval. The company sees the reason at once.
         */
        post: operations["OverrideProposal"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/proposals/{proposal_id}:reject": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Rejects a proposal. Only a manager of the company may.
         * @description Rejects a proposal. Only a manager of the company may.
         */
        post: operations["RejectProposal"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/proposals/{proposal_id}:withdraw": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Takes a pending or rejected proposal back. The same changes then make a new one.
         * @description Takes a pending or rejected proposal back. The same changes then make a new one.
         */
        post: operations["WithdrawProposal"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/quality": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the figures of the contacts that ended in a month.
         * @description Returns the figures of the contacts that ended in a month.
         */
        get: operations["GetQualityFigures"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/quality/contacts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the contacts that count against a figure, or that have a reason.
         * @description Lists the contacts that count against a figure, or that have a reason.
         */
        get: operations["ListFigureContacts"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/queue-charges": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the charges of a month by queue, from which a campaign's cost per result follows.
         * @description Returns the charges of a month by queue, from which a campaign's cost per result follows.
         */
        get: operations["GetQueueCharges"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/reconciliation": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the reconciliation of a month: from the report's totals to each line of the invoice.
         * @description Returns the reconciliation of a month: from the report's totals to each line of the invoice.
         */
        get: operations["GetReconciliation"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/reconciliation/contacts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the contacts behind a row of the reconciliation.
         * @description Lists the contacts behind a row of the reconciliation.
         */
        get: operations["ListReconciliationContacts"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/registries/{registry}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Loads a part of the company's copy of a do-not-call registry.
         * @description Loads a part of the company's copy of a do-not-call registry.
         */
        post: operations["LoadRegistry"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/report": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Reports a company's service over any period, step by step.
         * @description Reports a company's service over any period, step by step.
         */
        get: operations["GetReport"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/schedules": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the regular exports of a company.
         * @description Lists the regular exports of a company.
         */
        get: operations["ListSchedules"];
        put?: never;
        /**
         * Defines a regular export.
         * @description Defines a regular export.
         */
        post: operations["CreateSchedule"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/schedules/{schedule_id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /**
         * Ends a regular export.
         * @description Ends a regular export.
         *     What it has written is kept as long as any export.
         */
        delete: operations["DeleteSchedule"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/speech": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Sums a company's speech figures and phrases over a period, and says how many recordings wait.
         * @description Sums a company's speech figures and phrases over a period, and says how many recordings wait.
         */
        get: operations["GetSpeechReport"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/suspended": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists work that is suspended: no contract is for it, or its facts contradict each other.
         * @description Lists work that is suspended: no contract is for it, or its facts contradict each other.
         */
        get: operations["ListSuspendedWork"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/terms": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Compares a company's SLA terms with what happened.
         * @description Compares a company's SLA terms with what happened.
         */
        get: operations["ListTerms"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/threads/{thread_id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns a thread with its messages.
         * @description Returns a thread with its messages.
         */
        get: operations["GetThread"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/threads/{thread_id}:handOver": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Moves a thread from its bot to a queue. The waiting time starts here.
         * @description Moves a thread from its bot to a queue. The waiting time starts here.
         */
        post: operations["HandOverThread"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/threads/{thread_id}:reply": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Sends a bot's reply. It is refused once the thread has left the bot.
         * @description Sends a bot's reply. It is refused once the thread has left the bot.
         */
        post: operations["SendBotReply"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/threads/{thread_id}:resolve": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Ends the contact of a thread that its bot has resolved.
         * @description Ends the contact of a thread that its bot has resolved.
         */
        post: operations["ResolveThread"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/threads/{thread_id}/messages/{number}:report": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Reports the delivery status of a reply of an API inbox. A status never moves back.
         * @description Reports the delivery status of a reply of an API inbox. A status never moves back.
         */
        post: operations["ReportMessageStatus"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/threads/{thread_id}/messages/{number}/file": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Downloads a file of a message.
         * @description Downloads a file of a message.
         */
        get: operations["GetThreadFile"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/threads/{thread_id}/messages/{number}/html": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the sanitised HTML of an e-mail.
         * @description Returns the sanitised HTML of an e-mail.
         */
        get: operations["GetThreadHtml"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/transcripts:search": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Searches a company's transcripts. The words travel in the body, so that no proxy logs them.
         * @description Searches a company's transcripts. The words travel in the body, so that no proxy logs them.
         */
        post: operations["SearchTranscripts"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/trial": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the trial with its exit criteria, defects and decisions.
         * @description Returns the trial with its exit criteria, defects and decisions.
         */
        get: operations["GetTrial"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/trial:decide": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Ends or extends the trial, and freezes its figures. Only a manager of the company may.
         * @description Ends or extends the trial, and freezes its figures. Only a manager of the company may.
         */
        post: operations["DecideTrial"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/trial/defects": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Records a defect.
         * @description Records a defect.
         */
        post: operations["RaiseDefect"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/trial/defects/{defect_id}:review": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Closes or reopens a defect. Only a manager of the company may.
         * @description Closes or reopens a defect. Only a manager of the company may.
         */
        post: operations["ReviewDefect"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/trial/defects/{defect_id}:update": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Sets a defect's owner and due date, or marks it fixed.
         * @description Sets a defect's owner and due date, or marks it fixed.
         */
        post: operations["UpdateDefect"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/voicemails": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the messages that callers left for a company, newest first.
         * @description Lists the messages that callers left for a company, newest first.
         *     VoicemailService has the audio.
         */
        get: operations["ListVoicemails"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/voicemails/{contact_id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the audio of one message.
         * @description Returns the audio of one message.
         *     NOT_FOUND when there is no message for the company and contact.
         */
        get: operations["GetVoicemail"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/webhooks": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists a company's webhooks with the state of their deliveries.
         * @description Lists a company's webhooks with the state of their deliveries.
         */
        get: operations["ListWebhooks"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/webhooks/{webhook_id}:enable": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Resumes a disabled webhook where it stopped, and attempts all pending deliveries now.
         * @description Resumes a disabled webhook where it stopped, and attempts all pending deliveries now.
         */
        post: operations["EnableWebhook"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/webhooks/{webhook_id}:test": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Sends the event `webhook.test`, once. The deliveries show its result.
         * @description Sends the event `webhook.test`, once. The deliveries show its result.
         */
        post: operations["TestWebhook"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/webhooks/{webhook_id}/deliveries": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the deliveries of a webhook, newest first.
         * @description Lists the deliveries of a webhook, newest first.
         */
        get: operations["ListWebhookDeliveries"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/companies/{company_id}/webhooks/{webhook_id}/deliveries/{event_id}:retry": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Attempts a delivery again now, also one that succeeded or was given up.
         * @description Attempts a delivery again now, also one that succeeded or was given up.
         */
        post: operations["RetryWebhookDelivery"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}:answer": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Makes the agent's ringing phone answer. Refused with CANNOT_ANSWER unless the phone supports the `talk` event.
         * @description Makes the agent's ringing phone answer. Refused with CANNOT_ANSWER unless the phone supports the `talk` event.
         */
        post: operations["AnswerCall"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}:complete": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * An agent completes a digital contact.
         * @description An agent completes a digital contact.
         */
        post: operations["CompleteContact"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}:consult": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Starts a warm transfer: calls a colleague, any agent of a queue or an external number. The caller is on hold.
         * @description Starts a warm transfer: calls a colleague, any agent of a queue or an external number. The caller is on hold.
         */
        post: operations["ConsultCall"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}:decline": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * An agent declines an offered digital contact.
         * @description An agent declines an offered digital contact.
         */
        post: operations["DeclineContact"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}:handOver": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Completes a warm transfer: the caller stays with the consulted party. The agent's call ends.
         * @description Completes a warm transfer: the caller stays with the consulted party. The agent's call ends.
         */
        post: operations["HandOverCall"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}:hangUp": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Does what hanging up the phone does: declines a ringing call, ends a conversation, or leaves the caller with the
         * @description Does what hanging up the phone does: declines a ringing call, ends a conversation, or leaves the caller with the
         *     consulted party.
         */
        post: operations["HangUpCall"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}:hold": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Holds the caller, who hears music. Refused during a consultation.
         * @description Holds the caller, who hears music. Refused during a consultation.
         */
        post: operations["HoldCall"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}:join": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * A conference of the caller, the agent and the consulted party.
         * @description A conference of the caller, the agent and the consulted party.
         */
        post: operations["JoinCall"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}:listen": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * A supervisor listens to a conversation: its own phone is called. Asked again, it changes the sides that hear the
         * @description A supervisor listens to a conversation: its own phone is called. Asked again, it changes the sides that hear the
         *     supervisor. Hanging up the phone or StopListening ends it.
         */
        post: operations["ListenToCall"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}:move": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Moves a waiting contact to another queue, with the time that it has waited.
         * @description Moves a waiting contact to another queue, with the time that it has waited.
         *     Refused when that queue is full or drained.
         */
        post: operations["MoveContact"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}:mute": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Mutes or unmutes the agent in the media node. A muted agent is neither heard nor recorded.
         * @description Mutes or unmutes the agent in the media node. A muted agent is neither heard nor recorded.
         */
        post: operations["MuteCall"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}:pull": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * An agent takes a waiting contact out of turn, where its queue is `pullable`.
         * @description An agent takes a waiting contact out of turn, where its queue is `pullable`.
         */
        post: operations["PullContact"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}:push": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Makes a waiting contact the next one of an agent, before all other contacts, and even if the agent lacks a skill.
         * @description Makes a waiting contact the next one of an agent, before all other contacts, and even if the agent lacks a skill.
         */
        post: operations["PushContact"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}:record": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Begins, pauses or ends the recording of the conversation, as far as the queue's rule allows it.
         * @description Begins, pauses or ends the recording of the conversation, as far as the queue's rule allows it.
         */
        post: operations["RecordCall"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}:reprioritise": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Gives a waiting contact another priority.
         * @description Gives a waiting contact another priority.
         */
        post: operations["ReprioritiseContact"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}:resume": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Cancels a consultation: hangs up on the consulted party. The agent talks to the caller again.
         * @description Cancels a consultation: hangs up on the consulted party. The agent talks to the caller again.
         */
        post: operations["ResumeCall"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}:retrieve": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Ends a hold. A hold that the phone began is ended on the phone.
         * @description Ends a hold. A hold that the phone began is ended on the phone.
         */
        post: operations["RetrieveCall"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}:sendDtmf": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Sends DTMF digits to the parties that the agent talks to.
         * @description Sends DTMF digits to the parties that the agent talks to.
         */
        post: operations["SendDtmf"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}:stopListening": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * A supervisor stops listening: its phone is hung up on. Does nothing when it does not listen.
         * @description A supervisor stops listening: its phone is hung up on. Does nothing when it does not listen.
         */
        post: operations["StopListening"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}:swap": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Alternates between the caller and the consulted party. The other one hears music.
         * @description Alternates between the caller and the consulted party. The other one hears music.
         */
        post: operations["SwapCall"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}:take": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * An agent accepts an offered digital contact. The call returns when this agent or another one has the contact.
         * @description An agent accepts an offered digital contact. The call returns when this agent or another one has the contact.
         */
        post: operations["TakeContact"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}:takeOver": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * A supervisor takes the caller over from the agent. The two go on talking until the supervisor has answered; the phone of a
         * @description A supervisor takes the caller over from the agent. The two go on talking until the supervisor has answered; the phone of a
         *     supervisor that listens does not ring again. Refused unless the supervisor is ready for calls.
         */
        post: operations["TakeOverCall"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}:transfer": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * A blind transfer. The agent's call ends, and wrap-up may follow.
         * @description A blind transfer. The agent's call ends, and wrap-up may follow.
         *
         *     A queue gives the caller to any agent who can serve it. A busy colleague is waited for one minute. A closed queue
         *     is refused, and so is a colleague that is signed out or on a break. When a colleague or an external number does not
         *     answer, the caller waits in the queue that it came from. A transferred caller keeps the time it has waited.
         */
        post: operations["TransferCall"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}:want": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Names the agent who gets a waiting contact before all others, for a limited time.
         * @description Names the agent who gets a waiting contact before all others, for a limited time.
         */
        post: operations["WantAgent"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}/explain": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Explains why a contact still waits, and what would end its wait.
         * @description Explains why a contact still waits, and what would end its wait.
         */
        get: operations["ExplainContact"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/contacts/{contact_id}/transcript": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the thread of a contact with its internal notes, for the operator's staff.
         * @description Returns the thread of a contact with its internal notes, for the operator's staff.
         */
        get: operations["ReviewTranscript"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/directory:apply": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Applies a document as one revision, completely or not at all.
         * @description Applies a document as one revision, completely or not at all.
         */
        post: operations["ApplyDirectory"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/directory:plan": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Reads a document and returns the changes that it would make, or every problem in it.
         * @description Reads a document and returns the changes that it would make, or every problem in it.
         *     Changes nothing.
         */
        post: operations["PlanDirectory"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/directory:withdraw": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Withdraws a planned revision, with all others of its date.
         * @description Withdraws a planned revision, with all others of its date.
         */
        post: operations["WithdrawRevision"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/directory/agent-import:plan": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Reads agents from a spreadsheet, and returns the edits of its good rows. Changes nothing.
         * @description Reads agents from a spreadsheet, and returns the edits of its good rows. Changes nothing.
         */
        post: operations["PlanAgentImport"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/directory/audio": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Stores a part of an upload. A prompt then names it by its digest.
         * @description Stores a part of an upload. A prompt then names it by its digest.
         */
        post: operations["StoreAudio"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/directory/audio/{sha256}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns a part of an upload.
         * @description Returns a part of an upload.
         */
        get: operations["GetAudio"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/directory/changes:apply": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Applies a change set as one revision, completely or not at all. What it does not name stays.
         * @description Applies a change set as one revision, completely or not at all. What it does not name stays.
         */
        post: operations["ApplyChangeSet"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/directory/changes:plan": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Returns what a change set would do, or why it cannot be applied. Changes nothing.
         * @description Returns what a change set would do, or why it cannot be applied. Changes nothing.
         */
        post: operations["PlanChangeSet"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/directory/definitions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the definitions in force, without secrets and API keys.
         * @description Lists the definitions in force, without secrets and API keys.
         */
        get: operations["ListDefinitions"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/directory/document": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the configuration as a document that applies without change. It contains no secret.
         * @description Returns the configuration as a document that applies without change. It contains no secret.
         */
        get: operations["GetDocument"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/directory/planned": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Says which revisions are planned for later, and what they change.
         * @description Says which revisions are planned for later, and what they change.
         */
        get: operations["ListPlannedRevisions"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/directory/revisions": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists revisions, newest first.
         * @description Lists revisions, newest first.
         */
        get: operations["ListRevisions"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/directory/revisions/{revision}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns a revision with all that it changed.
         * @description Returns a revision with all that it changed.
         */
        get: operations["GetRevision"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/directory/revisions/{revision}/restore": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the change set that leads back to the configuration of a revision. Changes nothing.
         * @description Returns the change set that leads back to the configuration of a revision. Changes nothing.
         */
        get: operations["PlanRestore"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/floor/alerts": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists what needs a supervisor's decision, grouped by cause; callers come before agents.
         * @description Lists what needs a supervisor's decision, grouped by cause; callers come before agents.
         */
        get: operations["ListAlerts"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/floor/alerts:acknowledge": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Acknowledges the alerts of one kind about some queues or agents, for all supervisors and for a limited time.
         * @description Acknowledges the alerts of one kind about some queues or agents, for all supervisors and for a limited time.
         */
        post: operations["AcknowledgeAlerts"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/floor/figures": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns today's service level, abandons, ASA and AHT of all queues of all companies.
         * @description Returns today's service level, abandons, ASA and AHT of all queues of all companies.
         *     The figures are computed at most every five seconds.
         */
        get: operations["GetFloorFigures"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/floor/roster": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the team, site and skills of every agent, and the skills that each queue requires.
         * @description Returns the team, site and skills of every agent, and the skills that each queue requires.
         */
        get: operations["GetRoster"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/flows/{flow_id}:try": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Takes a simulated caller through a flow. Changes nothing, and calls no CRM.
         * @description Takes a simulated caller through a flow. Changes nothing, and calls no CRM.
         */
        post: operations["TryFlow"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/keys": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the keys of the REST interface, by name.
         * @description Lists the keys of the REST interface, by name.
         */
        get: operations["ListApiKeys"];
        put?: never;
        /**
         * Makes a key. The answer alone has the key itself.
         * @description Makes a key. The answer alone has the key itself.
         */
        post: operations["AddApiKey"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/keys/{name}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /**
         * Makes a key void at once.
         * @description Makes a key void at once.
         */
        delete: operations["RevokeApiKey"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/keys/{name}:rotate": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Replaces a key by a new one of the same name. The answer alone has the new key itself.
         * @description Replaces a key by a new one of the same name. The answer alone has the new key itself.
         */
        post: operations["RotateApiKey"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/kpis": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the KPIs of a month.
         * @description Lists the KPIs of a month.
         */
        get: operations["ListKpis"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/leases": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the leases that are held, with their holders, at one Raft index.
         * @description Lists the leases that are held, with their holders, at one Raft index.
         */
        get: operations["ListLeases"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/margin/{company_id}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the charges of a month beside the pay of the agents, hour by hour. For the operator alone.
         * @description Returns the charges of a month beside the pay of the agents, hour by hour. For the operator alone.
         */
        get: operations["GetMargin"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/names": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the names of the operator's companies, queues, skills, agents and wrap-up codes, including removed ones.
         * @description Lists the names of the operator's companies, queues, skills, agents and wrap-up codes, including removed ones.
         */
        get: operations["ListNames"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/people": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the people, by login.
         * @description Lists the people, by login.
         */
        get: operations["ListPeople"];
        put?: never;
        /**
         * Adds a person, who cannot sign in before choosing a password: see InvitePerson.
         * @description Adds a person, who cannot sign in before choosing a password: see InvitePerson.
         */
        post: operations["AddPerson"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/people/{login}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        /**
         * Changes all that is said of a person except the login and the password.
         * @description Changes all that is said of a person except the login and the password.
         */
        put: operations["ChangePerson"];
        post?: never;
        /**
         * Removes a person, and ends the sessions of the person.
         * @description Removes a person, and ends the sessions of the person.
         */
        delete: operations["RemovePerson"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/people/{login}:invite": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Makes a link with which the person chooses a password, once. The present password counts until then.
         * @description Makes a link with which the person chooses a password, once. The present password counts until then.
         */
        post: operations["InvitePerson"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/people/{login}:signOut": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Ends all sessions of a person, at every gateway.
         * @description Ends all sessions of a person, at every gateway.
         */
        post: operations["SignPersonOut"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/queues": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the queues, as the owners of their cells see them.
         * @description Lists the queues, as the owners of their cells see them.
         */
        get: operations["ListQueues"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/queues:watch": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Streams all queues and then each that changes, until the client disconnects.
         * @description Streams all queues and then each that changes, until the client disconnects.
         *     There are at most four messages a second, each with the present state.
         */
        get: operations["WatchQueues"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/queues/{queue_id}:drain": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Drains a queue until it is resumed.
         * @description Drains a queue until it is resumed.
         *     Waiting contacts are served, and new ones are turned away.
         */
        post: operations["DrainQueue"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/queues/{queue_id}:pause": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Pauses a queue until it is resumed.
         * @description Pauses a queue until it is resumed.
         *     Waiting contacts keep their places and are not offered, new contacts may join, and ringing offers go on.
         */
        post: operations["PauseQueue"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/queues/{queue_id}:replan": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Applies the present definition of a queue to all contacts that wait in it.
         * @description Applies the present definition of a queue to all contacts that wait in it.
         */
        post: operations["ReplanQueue"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/queues/{queue_id}:resume": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Resumes a paused or drained queue.
         * @description Resumes a paused or drained queue.
         */
        post: operations["ResumeQueue"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/raft": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the members of the cluster, with the present status that each reports.
         * @description Returns the members of the cluster, with the present status that each reports.
         */
        get: operations["GetRaftStatus"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/raft:addLearner": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Makes the replica at an address a learner: it receives the log and has no vote.
         * @description Makes the replica at an address a learner: it receives the log and has no vote.
         *     AddVoter gives it a vote later.
         */
        post: operations["AddLearner"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/raft:addVoter": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Makes the replica at an address a voter.
         * @description Makes the replica at an address a voter.
         *     The replica first receives the log as a learner, and votes once it has nearly all of it. The call answers after
         *     about a second; repeat it until the replica votes.
         */
        post: operations["AddVoter"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/raft:removeVoter": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Takes the vote from a voter, whether it runs or not.
         * @description Takes the vote from a voter, whether it runs or not.
         *     FAILED_PRECONDITION when too few of the others answer to go on without it. A leader that is removed hands the
         *     leadership over first.
         */
        post: operations["RemoveVoter"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/raft:transferLeadership": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Makes another voter the leader, without the pause of an election.
         * @description Makes another voter the leader, without the pause of an election.
         */
        post: operations["TransferLeadership"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/reporting/state": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the digest of the reports, and the position that they have reached in each log.
         * @description Returns the digest of the reports, and the position that they have reached in each log.
         */
        get: operations["GetReportingState"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/reporting/store:rebuild": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Begins to rebuild the report store of the process that answers, and deletes its copies in the archive.
         * @description Begins to rebuild the report store of the process that answers, and deletes its copies in the archive.
         *     The old one answers until the new one has read the logs. Published figures that differ then get a dated correction.
         *     Each process has its own; `trunkline rebuild reporting` asks all of them.
         */
        post: operations["RebuildReportStore"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/rule-sets": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the rule sets in effect, and the presets.
         * @description Lists the rule sets in effect, and the presets.
         */
        get: operations["ListRuleSets"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/sharing-saving": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns how many agents some companies save by sharing them.
         * @description Returns how many agents some companies save by sharing them.
         */
        get: operations["GetSharingSaving"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/staff-groups": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the staff groups with their queues and agents.
         * @description Lists the staff groups with their queues and agents.
         */
        get: operations["ListStaffGroups"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/staff-groups/{staff_group_id}:priceWhatIf": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * As RunWhatIf, with each company's revenue, credits, cost and margin.
         * @description As RunWhatIf, with each company's revenue, credits, cost and margin.
         */
        post: operations["PriceWhatIf"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/staff-groups/{staff_group_id}:runWhatIf": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Plays the published roster and a scenario with the same contacts, and returns the service of each company.
         * @description Plays the published roster and a scenario with the same contacts, and returns the service of each company.
         */
        post: operations["RunWhatIf"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/staff-groups/{staff_group_id}/cover": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the agents who may work an extra shift within their rules.
         * @description Lists the agents who may work an extra shift within their rules.
         */
        get: operations["ListCoverCandidates"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/staff-groups/{staff_group_id}/need": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the agents that a staff group needs on queue, by quarter-hour.
         * @description Returns the agents that a staff group needs on queue, by quarter-hour.
         */
        get: operations["GetStaffingNeed"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/staff-groups/{staff_group_id}/offers": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Offers agents an extra shift. It is published when the agent accepts.
         * @description Offers agents an extra shift. It is published when the agent accepts.
         */
        post: operations["OfferShifts"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/staff-groups/{staff_group_id}/rosters/{week}": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns a week's shifts, the rules that they break, and the agents needed and scheduled.
         * @description Returns a week's shifts, the rules that they break, and the agents needed and scheduled.
         */
        get: operations["GetWeekRoster"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/staff-groups/{staff_group_id}/rosters/{week}/changes": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Removes and adds shifts in the draft, which begins as a copy of the published roster.
         * @description Removes and adds shifts in the draft, which begins as a copy of the published roster.
         */
        post: operations["ChangeShifts"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/staff-groups/{staff_group_id}/rosters/{week}/draft": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        post?: never;
        /**
         * Discards the draft.
         * @description Discards the draft.
         */
        delete: operations["DiscardDraft"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/staff-groups/{staff_group_id}/rosters/{week}/file": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Returns the draft, or else the published roster, as a CSV file that can be imported.
         * @description Returns the draft, or else the published roster, as a CSV file that can be imported.
         */
        get: operations["DownloadRoster"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/staff-groups/{staff_group_id}/rosters/{week}/import": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Replaces the draft by the shifts of a CSV file.
         * @description Replaces the draft by the shifts of a CSV file.
         */
        post: operations["ImportRoster"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/staff-groups/{staff_group_id}/rosters/{week}/publication": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Shows the draft to the agents. A draft that breaks a rule is refused.
         * @description Shows the draft to the agents. A draft that breaks a rule is refused.
         */
        post: operations["PublishRoster"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/staff-groups/{staff_group_id}/rosters/{week}/solver": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Starts to draft the week. GetWeekRoster shows the progress; the result replaces the draft.
         * @description Starts to draft the week. GetWeekRoster shows the progress; the result replaces the draft.
         */
        post: operations["StartSolver"];
        /**
         * Stops the solver. The best roster so far becomes the draft.
         * @description Stops the solver. The best roster so far becomes the draft.
         */
        delete: operations["StopSolver"];
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/staff-groups/{staff_group_id}/shift-requests": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists a staff group's open requests, with what each would do to rules and cover.
         * @description Lists a staff group's open requests, with what each would do to rules and cover.
         */
        get: operations["ListShiftRequests"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/staffing": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Computes how many agents a load needs, or what callers meet with a given number.
         * @description Computes how many agents a load needs, or what callers meet with a given number.
         */
        get: operations["GetStaffing"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/timesheets": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Lists the agents' timesheets.
         * @description Lists the agents' timesheets.
         *     Every second of a session belongs to exactly one activity.
         */
        get: operations["ListTimesheets"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/traffic": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        /**
         * Says how new calls and agents' phones are divided among sites.
         * @description Says how new calls and agents' phones are divided among sites.
         */
        get: operations["GetTraffic"];
        put?: never;
        post?: never;
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
    "/v1/traffic:move": {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        get?: never;
        put?: never;
        /**
         * Gives sites other shares of new calls and agents' phones.
         * @description Gives sites other shares of new calls and agents' phones.
         */
        post: operations["MoveTraffic"];
        delete?: never;
        options?: never;
        head?: never;
        patch?: never;
        trace?: never;
    };
}
export type webhooks = Record<string, never>;
export interface components {
    schemas: {
        /** @description What went wrong (RFC 9457). */
        Problem: {
            /** @description One sentence for a person. */
            detail: string;
            /** @description For machines, as `OFFER_EXPIRED`; never changes. */
            reason: string;
            status: number;
            title: string;
            /** Format: uri-reference */
            type: string;
        };
        /** @description Names the replica to add. */
        "trunkline.agent_state.v1.AddLearnerRequest": {
            /** @description The address of the replica, as `10.0.0.7:7401`. */
            address?: string;
            /** @description The cluster, as in the configuration; empty for the cluster of the replica that answers. */
            cluster?: string;
        };
        /** @description The replica is a learner and stays one. */
        "trunkline.agent_state.v1.AddLearnerResponse": {
            /**
             * Format: uint64
             * @description The number of log entries that it lacks.
             */
            behindCount: string;
            /**
             * Format: uint64
             * @description The id of the replica at the address.
             */
            nodeId: string;
        };
        /** @description Names the replica to add. */
        "trunkline.agent_state.v1.AddVoterRequest": {
            /** @description The address of the replica, as `10.0.0.7:7401`. */
            address?: string;
            /** @description The cluster, as in the configuration; empty for the cluster of the replica that answers. */
            cluster?: string;
            /**
             * Format: uint64
             * @description The voter that it replaces in the same step, for example one that lost its disk. Zero for none.
             */
            replacedNodeId?: string;
        };
        /** @description The progress of the new voter. */
        "trunkline.agent_state.v1.AddVoterResponse": {
            /**
             * Format: uint64
             * @description The number of log entries that it lacks.
             */
            behindCount: string;
            /**
             * Format: uint64
             * @description The id of the replica at the address.
             */
            nodeId: string;
            /** @description The number of voters now. */
            voterCount: number;
            /** @description Whether it votes. Until then it is a learner, and the call may be repeated. */
            voting: boolean;
        };
        /** @description One contact of an agent. */
        "trunkline.agent_state.v1.AgentSlot": {
            /**
             * @description RESERVED, TALKING, ON_HOLD or WRAP_UP.
             * @enum {string}
             */
            activity: "AGENT_ACTIVITY_UNSPECIFIED" | "AGENT_ACTIVITY_SIGNED_OUT" | "AGENT_ACTIVITY_NOT_READY" | "AGENT_ACTIVITY_READY" | "AGENT_ACTIVITY_RESERVED" | "AGENT_ACTIVITY_TALKING" | "AGENT_ACTIVITY_WRAP_UP" | "AGENT_ACTIVITY_ON_HOLD";
            /** @description The campaign for which the agent stands by, `cpg_…`. The slot has no contact then. */
            campaignId: string;
            /**
             * @description The channel of the contact.
             * @enum {string}
             */
            channel: "CHANNEL_UNSPECIFIED" | "CHANNEL_CHAT" | "CHANNEL_EMAIL" | "CHANNEL_TASK";
            /** @description The company, `cmp_…`. */
            companyId: string;
            /** @description The contact, `ctc_…`. */
            contactId: string;
            /**
             * Format: int64
             * @description Unix time at which this activity ends by itself; zero when it does not.
             */
            endsAtMs: string;
            /** @description The offer, `ofr_…`. */
            offerId: string;
            /** @description The queue, `que_…`. */
            queueId: string;
            /** @description Whether the media node has lost its lease since, so that it is unknown whether the contact is still live. */
            unconfirmed: boolean;
        };
        /** @description One agent, as clients see it. */
        "trunkline.agent_state.v1.AgentView": {
            /**
             * @description The present activity.
             * @enum {string}
             */
            activity: "AGENT_ACTIVITY_UNSPECIFIED" | "AGENT_ACTIVITY_SIGNED_OUT" | "AGENT_ACTIVITY_NOT_READY" | "AGENT_ACTIVITY_READY" | "AGENT_ACTIVITY_RESERVED" | "AGENT_ACTIVITY_TALKING" | "AGENT_ACTIVITY_WRAP_UP" | "AGENT_ACTIVITY_ON_HOLD";
            /** @description The agent, `agt_…`. */
            agentId: string;
            /** @description The channels that the agent serves. */
            channels: components["schemas"]["trunkline.directory.v1.ChannelRule"][];
            /** @description The agent's main contact, `ctc_…`; empty when there is none. `slots` has all contacts. */
            contactId: string;
            /** @description The SIP URI of the agent's phone; empty when there is none. */
            deviceUri: string;
            /** @description Whether the desktop is silent. The agent then takes no more contacts, and keeps a present one. */
            lost: boolean;
            /** @description The presence after the present contact and its wrap-up; absent for ready. */
            next?: components["schemas"]["trunkline.agent_state.v1.NextPresence"];
            /** @description Whether the agent has a phone that can be called. */
            reachable: boolean;
            /** @description The reason for not ready; empty otherwise. */
            reason: string;
            /** @description The session, `ses_…`; empty when signed out. */
            sessionId: string;
            /**
             * Format: int64
             * @description Unix time of the start of that activity.
             */
            sinceMs: string;
            /** @description The site of the session, `sit_…`; empty when none was given, or when signed out. */
            siteId: string;
            /** @description The contacts of the agent, from reservation to wrap-up, in the order of the reservations. */
            slots: components["schemas"]["trunkline.agent_state.v1.AgentSlot"][];
            /**
             * Format: int64
             * @description Unix time at which the agent becomes ready again by itself; zero when there is no such time.
             */
            untilMs: string;
            /**
             * Format: int64
             * @description Unix time at which the wrap-up ends by itself; zero when there is no wrap-up, or none with an end.
             */
            wrapUpEndsAtMs: string;
        };
        /** @description Extends wrap-up. */
        "trunkline.agent_state.v1.ExtendWrapUpRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /**
             * Format: int64
             * @description The extension in milliseconds; more than zero.
             */
            byMs?: string;
            /** @description Idempotency key, `cmd_…`. */
            commandId?: string;
            /**
             * @description The offer whose conversation ended, `ofr_…`; an offer other than that of the wrap-up is refused with WRONG_OFFER.
             *     Empty for the present one.
             */
            offerId?: string;
        };
        /** @description Wrap-up ends later. */
        "trunkline.agent_state.v1.ExtendWrapUpResponse": {
            /**
             * Format: int64
             * @description Unix time at which wrap-up now ends by itself.
             */
            endsAtMs: string;
        };
        /** @description Ends wrap-up. */
        "trunkline.agent_state.v1.FinishWrapUpRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description Idempotency key, `cmd_…`. */
            commandId?: string;
            /**
             * @description The offer whose conversation ended, `ofr_…`; an offer other than that of the wrap-up is refused with WRONG_OFFER.
             *     Empty for the present one.
             */
            offerId?: string;
            /**
             * @description The result of the contact, a word from the queue's list, at most 64 bytes. Some queues require it; a text of
             *     spaces counts as empty. When empty, the code of the saved draft counts.
             */
            wrapUpCode?: string;
        };
        /** @description Wrap-up ended. */
        "trunkline.agent_state.v1.FinishWrapUpResponse": Record<string, never>;
        /** @description A supervisor's decision about an agent. */
        "trunkline.agent_state.v1.ForcePresenceRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The author of the decision. Required, at most 128 bytes. */
            author?: string;
            /** @description Idempotency key, `cmd_…`. */
            commandId?: string;
            /**
             * Format: int64
             * @description With NOT_READY: after how many milliseconds the agent becomes ready again by itself; zero for never.
             */
            durationMs?: string;
            /**
             * @description With NOT_READY: the reason for not ready, a word from the operator's list. Required with NOT_READY, empty
             *     otherwise.
             */
            notReadyReason?: string;
            /**
             * @description The new presence of the agent.
             * @enum {string}
             */
            presence?: "PRESENCE_WANTED_UNSPECIFIED" | "PRESENCE_WANTED_READY" | "PRESENCE_WANTED_NOT_READY" | "PRESENCE_WANTED_SIGNED_OUT";
            /** @description The reason. Required, at most 200 bytes. For a sign-out it is also the reason for the end of the session. */
            reason?: string;
        };
        /** @description The agent has the new presence, or gets it when the contact ends. */
        "trunkline.agent_state.v1.ForcePresenceResponse": Record<string, never>;
        /** @description The members of the cluster. */
        "trunkline.agent_state.v1.GetRaftStatusResponse": {
            /** @description The cluster, as in the configuration. */
            cluster: string;
            /**
             * Format: uint64
             * @description The voter that leads, as far as the answering replica knows. Zero when there is none, or when no majority answers
             *     it.
             */
            leaderNodeId: string;
            /** @description The members, by id. */
            members: components["schemas"]["trunkline.agent_state.v1.RaftMemberView"][];
        };
        /** @description A draft. */
        "trunkline.agent_state.v1.GetWrapUpDraftResponse": {
            /** @description The saved note; empty for none. */
            note: string;
            /** @description The saved wrap-up code; empty for none. */
            wrapUpCode: string;
        };
        /** @description Makes an agent not ready. */
        "trunkline.agent_state.v1.GoNotReadyRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /**
             * Format: uint64
             * @description The client's count of its requests in this session, from 1; zero when it does not count. A number below the last
             *     one is refused with OUT_OF_ORDER, and so is the last one with another choice. The same choice with the same
             *     number succeeds and changes nothing.
             */
            clientSequence?: string;
            /** @description Idempotency key, `cmd_…`. */
            commandId?: string;
            /**
             * Format: int64
             * @description After how many milliseconds the agent becomes ready again by itself; zero for never.
             */
            durationMs?: string;
            /** @description The reason, a word from the operator's list such as `lunch`. Required, at most 200 bytes. */
            reason?: string;
            /**
             * @description The session of the request, `ses_…`; another one is refused with WRONG_SESSION. Empty for the live session.
             *     Required with a client sequence.
             */
            sessionId?: string;
        };
        /** @description The agent is not ready, or becomes so when the contact ends. */
        "trunkline.agent_state.v1.GoNotReadyResponse": Record<string, never>;
        /** @description Makes an agent ready. */
        "trunkline.agent_state.v1.GoReadyRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /**
             * Format: uint64
             * @description The client's count of its requests in this session, from 1; zero when it does not count. A number below the last
             *     one is refused with OUT_OF_ORDER, and so is the last one with another choice. The same choice with the same
             *     number succeeds and changes nothing.
             */
            clientSequence?: string;
            /** @description Idempotency key, `cmd_…`. */
            commandId?: string;
            /**
             * @description The session of the request, `ses_…`; another one is refused with WRONG_SESSION. Empty for the live session.
             *     Required with a client sequence.
             */
            sessionId?: string;
        };
        /** @description The agent is ready, or becomes ready when the wrap-up ends. */
        "trunkline.agent_state.v1.GoReadyResponse": Record<string, never>;
        /** @description Reports that the desktop is alive. */
        "trunkline.agent_state.v1.KeepSessionRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description Idempotency key, `cmd_…`. */
            commandId?: string;
            /** @description The session, `ses_…`. */
            sessionId?: string;
        };
        /** @description The session goes on. An agent whose session was lost is ready again only after GoReady. */
        "trunkline.agent_state.v1.KeepSessionResponse": {
            /**
             * Format: int64
             * @description Unix time at which the session is lost unless the desktop reports again; zero when the session has no lease.
             */
            expiresAtMs: string;
        };
        /** @description One lease that is held. */
        "trunkline.agent_state.v1.LeaseView": {
            /** @description The holder's gRPC address; empty when it serves nothing. */
            address: string;
            /**
             * Format: uint64
             * @description The epoch of the lease: the Raft index of its grant.
             */
            epoch: string;
            /**
             * Format: int64
             * @description Unix time at which the lease lapses unless it is renewed.
             */
            expiresAtMs: string;
            /** @description The holder, `nod_…`. */
            holder: string;
            /** @description The resource, as `routing/0`. */
            resource: string;
        };
        /** @description All agents at one Raft index. */
        "trunkline.agent_state.v1.ListAgentsResponse": {
            /** @description The agents, by id. */
            agents: components["schemas"]["trunkline.agent_state.v1.AgentView"][];
            /** @description The feature level at that index. From level 1 on, agents that are not reachable are not reserved. */
            featureLevel: number;
            /**
             * Format: int64
             * @description Unix time at which the last command of this state was proposed.
             */
            knownAtMs: string;
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
            /**
             * Format: uint64
             * @description The Raft index of this state.
             */
            raftIndex: string;
            /** @description Whether the answer may be outdated, because no majority confirmed it. */
            stale: boolean;
        };
        /** @description The leases that are held at one Raft index. */
        "trunkline.agent_state.v1.ListLeasesResponse": {
            /**
             * Format: int64
             * @description Unix time at which the last command of this state was proposed.
             */
            knownAtMs: string;
            /** @description The leases, by resource. */
            leases: components["schemas"]["trunkline.agent_state.v1.LeaseView"][];
            /**
             * Format: uint64
             * @description The Raft index of this state.
             */
            raftIndex: string;
            /** @description Whether the answer may be outdated, because no majority confirmed it. */
            stale: boolean;
        };
        /** @description The presence of an agent after the present contact and its wrap-up. */
        "trunkline.agent_state.v1.NextPresence": {
            /**
             * Format: int64
             * @description With NOT_READY: after how many milliseconds from then the agent becomes ready again by itself; zero for never.
             */
            durationMs: string;
            /**
             * @description NOT_READY or SIGNED_OUT.
             * @enum {string}
             */
            presence: "PRESENCE_WANTED_UNSPECIFIED" | "PRESENCE_WANTED_READY" | "PRESENCE_WANTED_NOT_READY" | "PRESENCE_WANTED_SIGNED_OUT";
            /** @description The reason. */
            reason: string;
        };
        /** @description A note on a contact. */
        "trunkline.agent_state.v1.NoteContactRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description Idempotency key, `cmd_…`. */
            commandId?: string;
            /** @description The note, 1 to 4,000 bytes. */
            note?: string;
            /**
             * @description The offer under which the agent serves the contact, `ofr_…`; another one is refused with WRONG_OFFER. Empty for the
             *     present one.
             */
            offerId?: string;
        };
        /** @description The note is written. */
        "trunkline.agent_state.v1.NoteContactResponse": Record<string, never>;
        /** @description One member of the cluster, with the status that it reports. */
        "trunkline.agent_state.v1.RaftMemberView": {
            /** @description Its address. */
            address: string;
            /**
             * Format: uint64
             * @description The last Raft index it has applied.
             */
            appliedIndex: string;
            /**
             * Format: int64
             * @description How far its clock is ahead of the clock of the answering replica; negative when it is behind.
             */
            clockOffsetMs: string;
            /** @description The highest feature level that it supports. */
            featureLevel: number;
            /**
             * Format: uint64
             * @description The id of the member.
             */
            nodeId: string;
            /**
             * @description Its role in its term.
             * @enum {string}
             */
            role: "RAFT_ROLE_UNSPECIFIED" | "RAFT_ROLE_FOLLOWER" | "RAFT_ROLE_CANDIDATE" | "RAFT_ROLE_LEADER" | "RAFT_ROLE_LEARNER";
            /** @description The configured site at which it runs; empty when none is configured. */
            site: string;
            /**
             * Format: uint64
             * @description Its Raft term.
             */
            term: string;
            /** @description Why the member does not answer; the fields below are then unset. Empty when it answers. */
            unreachableReason: string;
            /** @description Whether it votes; a learner does not. */
            voting: boolean;
        };
        /** @description Names the voter to remove. */
        "trunkline.agent_state.v1.RemoveVoterRequest": {
            /** @description The cluster, as in the configuration; empty for the cluster of the replica that answers. */
            cluster?: string;
            /**
             * Format: uint64
             * @description The id of the voter or learner.
             */
            nodeId?: string;
        };
        /** @description The replica has no vote. */
        "trunkline.agent_state.v1.RemoveVoterResponse": {
            /** @description Whether this call removed it; false when it was not a member. */
            removed: boolean;
            /** @description The number of voters now. */
            voterCount: number;
        };
        /** @description Asks for wrap-up. */
        "trunkline.agent_state.v1.RequestWrapUpRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description Idempotency key, `cmd_…`. */
            commandId?: string;
            /**
             * @description The offer of the present conversation, `ofr_…`; another one is refused with WRONG_OFFER. Empty for the present
             *     one.
             */
            offerId?: string;
        };
        /** @description Wrap-up follows the contact, in queues with wrap-up on request. */
        "trunkline.agent_state.v1.RequestWrapUpResponse": Record<string, never>;
        /** @description Replaces both values of the draft. */
        "trunkline.agent_state.v1.SaveWrapUpDraftRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description Idempotency key, `cmd_…`. */
            commandId?: string;
            /** @description The note as typed, at most 4,000 bytes; empty for none. NoteContact empties it. */
            note?: string;
            /** @description As in NoteContactRequest. */
            offerId?: string;
            /** @description As in FinishWrapUpRequest; empty for none. */
            wrapUpCode?: string;
        };
        /** @description The draft is saved. */
        "trunkline.agent_state.v1.SaveWrapUpDraftResponse": Record<string, never>;
        /** @description Begins a session. */
        "trunkline.agent_state.v1.SignInRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description Idempotency key, `cmd_…`. */
            commandId?: string;
            /**
             * Format: int64
             * @description How long the desktop may be silent before the session is lost: one second to one hour. Zero when the desktop sends
             *     no signs of life. Half an hour after the loss, the session gives its digital contacts back and ends, unless it still
             *     has a call. A lost session without contacts ends as soon as the agent begins another one.
             */
            leaseMs?: string;
            /** @description The new session, `ses_…`; created when empty. */
            sessionId?: string;
            /** @description The agent's site, `sit_…`; may be empty. */
            siteId?: string;
        };
        /** @description A session began. */
        "trunkline.agent_state.v1.SignInResponse": {
            /**
             * Format: uint64
             * @description The highest client sequence in the session so far: zero in a new session. A reloaded desktop continues from it.
             */
            clientSequence: string;
            /** @description The session, `ses_…`. */
            sessionId: string;
        };
        /** @description Ends a session. */
        "trunkline.agent_state.v1.SignOutRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /**
             * Format: uint64
             * @description The client's count of its requests in this session, from 1; zero when it does not count. A number below the last
             *     one is refused with OUT_OF_ORDER. So is the last one again, because a sign-out with this number would have ended
             *     the session.
             */
            clientSequence?: string;
            /** @description Idempotency key, `cmd_…`. */
            commandId?: string;
            /** @description The reason, for the timesheet. */
            reason?: string;
            /**
             * @description The session that ends, `ses_…`; another one is refused with WRONG_SESSION. Empty for the live session. Required
             *     with a client sequence.
             */
            sessionId?: string;
        };
        /** @description A session ended. */
        "trunkline.agent_state.v1.SignOutResponse": {
            /** @description The session that ended, `ses_…`. */
            sessionId: string;
        };
        /** @description Names the voter that becomes the leader. */
        "trunkline.agent_state.v1.TransferLeadershipRequest": {
            /** @description The cluster, as in the configuration; empty for the cluster of the replica that answers. */
            cluster?: string;
            /**
             * Format: uint64
             * @description The voter; zero for the one that has most of the log.
             */
            nodeId?: string;
        };
        /** @description The voter leads. */
        "trunkline.agent_state.v1.TransferLeadershipResponse": {
            /** @description Its address. */
            address: string;
            /**
             * Format: uint64
             * @description The voter that leads now.
             */
            nodeId: string;
            /**
             * Format: int64
             * @description For how long the voters took no commands, in milliseconds.
             */
            pausedMs: string;
            /** @description Whether this call made it the leader; false when it led before. */
            transferred: boolean;
        };
        /** @description Agents at one Raft index. */
        "trunkline.agent_state.v1.WatchAgentsResponse": {
            /** @description The agents, by id. Empty when nothing has changed for a while; the message shows that the stream is alive. */
            agents: components["schemas"]["trunkline.agent_state.v1.AgentView"][];
            /** @description The present feature level. From level 1 on, agents that are not reachable are not reserved. */
            featureLevel: number;
            /**
             * Format: int64
             * @description Unix time at which the last command of this state was proposed.
             */
            knownAtMs: string;
            /**
             * Format: uint64
             * @description The Raft index of this state, which never falls within a stream. Zero while more messages of the same index
             *     follow. They count together: a client that is disconnected in between must discard them.
             */
            raftIndex: string;
            /** @description Whether the answering voter does not lead, so that the state may be behind. */
            stale: boolean;
            /** @description Whether a complete list begins here: the client forgets all earlier agents. Otherwise these are changes. */
            whole: boolean;
        };
        /** @description A version of a contract, with the time in which it is in force. */
        "trunkline.agreements.v1.ContractVersion": {
            /** @description The contract, `ctr_…`. */
            contractId: string;
            /** @description ISO 4217. */
            currency: string;
            /**
             * Format: int64
             * @description Unix time from which it is in force.
             */
            fromMs: string;
            /**
             * @description Whether a contact with several agents is priced once, or once for each agent.
             * @enum {string}
             */
            pricedPer: "PRICED_PER_UNSPECIFIED" | "PRICED_PER_SEGMENT";
            /** @description All its terms. A contract with one price has the equivalent tariff, whose price is named after its unit. */
            tariff?: components["schemas"]["trunkline.directory.v1.Tariff"];
            /**
             * Format: int64
             * @description Unix time until which it is in force, exclusive; zero when no end is known.
             */
            toMs: string;
            /** @description The version, from 1. */
            version: number;
        };
        /** @description The contracts of a company. */
        "trunkline.agreements.v1.ListContractsResponse": {
            /** @description The calendars that surcharges name, with their closed dates only. */
            calendars: components["schemas"]["trunkline.directory.v1.Calendar"][];
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
            /** @description The operator's IANA time zone; it applies where a tariff names none. */
            timeZone: string;
            /** @description Past, current and agreed future versions, oldest first. */
            versions: components["schemas"]["trunkline.agreements.v1.ContractVersion"][];
        };
        "trunkline.audit.v1.ActionAudited": {
            digest: string;
            entry?: components["schemas"]["trunkline.audit.v1.AuditEntry"];
            /** Format: uint64 */
            number: string;
        };
        "trunkline.audit.v1.AuditEntry": {
            action: string;
            actor: string;
            actorKind: string;
            address: string;
            /** Format: int64 */
            atMs: string;
            companyId: string;
            detail: string;
            /** Format: uint64 */
            noteNumber: string;
            role: string;
            source: string;
            subject: string;
        };
        /** @description The state of the audit log. */
        "trunkline.audit.v1.GetAuditStateResponse": {
            /**
             * Format: uint64
             * @description The first entry whose digest does not fit; zero when the chain is whole.
             */
            brokenNumber: string;
            /** @description The digest of the last entry. Kept elsewhere, it proves later that nothing before it was changed. */
            digest: string;
            /**
             * Format: uint64
             * @description The number of entries.
             */
            entryCount: string;
            /**
             * Format: int64
             * @description Unix time of the last entry; zero when there is none.
             */
            lastAtMs: string;
        };
        /** @description Audited actions. */
        "trunkline.audit.v1.ListAuditEntriesResponse": {
            /** @description The actions, newest first. */
            entries: components["schemas"]["trunkline.audit.v1.ActionAudited"][];
            /**
             * @description The token for the next page; empty at the end. A page of a search may have few entries, or none, and a token: the
             *     search goes on there.
             */
            nextPageToken: string;
        };
        "trunkline.billing.v1.AnswerDisputeRequest": {
            answer?: string;
            companyId?: string;
            /** Format: int64 */
            creditedMicros?: string;
            disputeId?: string;
        };
        "trunkline.billing.v1.AnswerDisputeResponse": {
            dispute?: components["schemas"]["trunkline.billing.v1.Dispute"];
        };
        "trunkline.billing.v1.BilledPart": {
            /** Format: int64 */
            billedMs: string;
            lineId: string;
        };
        "trunkline.billing.v1.CancelInvoiceRequest": {
            companyId?: string;
            invoiceId?: string;
            reason?: string;
        };
        "trunkline.billing.v1.CancelInvoiceResponse": {
            creditNote?: components["schemas"]["trunkline.billing.v1.Invoice"];
        };
        "trunkline.billing.v1.CostEntry": {
            amount?: components["schemas"]["trunkline.common.v1.Money"];
            date?: string;
            description?: string;
            priceName?: string;
            /** Format: int64 */
            rateBillionths?: string;
            rateDate?: string;
            reference?: string;
        };
        "trunkline.billing.v1.CostRecorded": {
            companyId: string;
            cost?: components["schemas"]["trunkline.billing.v1.PassedCost"];
            itemId: string;
            /** Format: int64 */
            occurredAtMs: string;
        };
        "trunkline.billing.v1.CountedSpan": {
            /** @enum {string} */
            activity: "ACTIVITY_UNSPECIFIED" | "ACTIVITY_RING" | "ACTIVITY_TALK" | "ACTIVITY_HOLD" | "ACTIVITY_CONSULTATION" | "ACTIVITY_WRAP_UP" | "ACTIVITY_OUTSIDE" | "ACTIVITY_AUTOMATED" | "ACTIVITY_LOST" | "ACTIVITY_IDLE" | "ACTIVITY_PAUSED" | "ACTIVITY_STAND_BY" | "ACTIVITY_OVERFLOW";
            /** Format: int64 */
            fromMs: string;
            /** Format: int64 */
            toMs: string;
        };
        "trunkline.billing.v1.CreditInvoiceRequest": {
            companyId?: string;
            credits?: components["schemas"]["trunkline.billing.v1.LineCredit"][];
            invoiceId?: string;
            reason?: string;
            requestKey?: string;
        };
        "trunkline.billing.v1.CreditInvoiceResponse": {
            creditNote?: components["schemas"]["trunkline.billing.v1.Invoice"];
        };
        "trunkline.billing.v1.Dispute": {
            answer: string;
            claim: string;
            /** Format: int64 */
            claimedMicros: string;
            /** Format: int64 */
            closedAtMs: string;
            companyId: string;
            contactId: string;
            /** Format: int64 */
            creditedMicros: string;
            creditNoteId: string;
            currency: string;
            disputeId: string;
            evidence: components["schemas"]["trunkline.billing.v1.RatedItem"][];
            /** Format: uint64 */
            evidenceCount: string;
            invoiceId: string;
            lineId: string;
            month: string;
            /** Format: int64 */
            openedAtMs: string;
            /** @enum {string} */
            state: "DISPUTE_STATE_UNSPECIFIED" | "DISPUTE_STATE_OPEN" | "DISPUTE_STATE_ACCEPTED" | "DISPUTE_STATE_PARTLY_ACCEPTED" | "DISPUTE_STATE_REFUSED" | "DISPUTE_STATE_WITHDRAWN";
        };
        "trunkline.billing.v1.ExchangeRate": {
            /** Format: int64 */
            billionths: string;
            currency: string;
            date: string;
        };
        "trunkline.billing.v1.FreeTime": {
            /** Format: int64 */
            durationMs: string;
            reason: string;
        };
        "trunkline.billing.v1.GetBillingOverviewResponse": {
            invoices: components["schemas"]["trunkline.billing.v1.Invoice"][];
            month: string;
            openDisputes: components["schemas"]["trunkline.billing.v1.Dispute"][];
            receivables: components["schemas"]["trunkline.billing.v1.Receivable"][];
            uninvoicedCompanyIds: string[];
        };
        /** @description The digest of the ledger. */
        "trunkline.billing.v1.GetBillingStateResponse": {
            /**
             * Format: uint64
             * @description The number of rated items.
             */
            itemCount: string;
            /** @description SHA-256 of the ledger, hex. */
            stateHash: string;
            /**
             * Format: uint64
             * @description The number of facts that could not be priced.
             */
            unratedCount: string;
        };
        "trunkline.billing.v1.GetDisputeResponse": {
            dispute?: components["schemas"]["trunkline.billing.v1.Dispute"];
        };
        "trunkline.billing.v1.GetInvoiceResponse": {
            invoice?: components["schemas"]["trunkline.billing.v1.Invoice"];
        };
        "trunkline.billing.v1.GetMarginResponse": {
            /** Format: int64 */
            bonusMicros: string;
            companyId: string;
            /** Format: int64 */
            costMicros: string;
            currency: string;
            hours: components["schemas"]["trunkline.billing.v1.MarginHour"][];
            /** Format: int64 */
            idleCostMicros: string;
            month: string;
            /** Format: int64 */
            monthlyMicros: string;
            /** Format: int64 */
            revenueMicros: string;
            timeZone: string;
        };
        "trunkline.billing.v1.GetQueueChargesResponse": {
            charges: components["schemas"]["trunkline.billing.v1.QueueCharge"][];
            month: string;
        };
        /** @description The reconciliation of a month. The lines of `sections` and `other_lines` are those of the invoice. */
        "trunkline.billing.v1.GetReconciliationResponse": {
            /** @description The company, `cmp_…`. */
            companyId: string;
            /** @description ISO 4217; empty when there is neither a charge nor a contract. */
            currency: string;
            /** @description The issued invoice, `inv_…`; empty when the statement leads to the running invoice. */
            invoiceId: string;
            /** @description The month, `YYYY-MM`. */
            month: string;
            /**
             * Format: int64
             * @description The invoice's total before VAT, in micro-units.
             */
            netMicros: string;
            /** @description The lines that charge no quantity of work: fees, the minimum, credits, passed-on costs and corrections of earlier months. */
            otherLines: components["schemas"]["trunkline.billing.v1.InvoiceLine"][];
            /** @description The totals of the month's report: `handled`, `talk`, `hold`, `wrap_up`, and `outage` if there was any. */
            report: components["schemas"]["trunkline.billing.v1.ReconciliationRow"][];
            /** @description One for each price of each contract version. */
            sections: components["schemas"]["trunkline.billing.v1.ReconciliationSection"][];
            /**
             * Format: uint64
             * @description The number of differences that no rule explains. The month reconciles when it is zero.
             */
            unexplainedCount: string;
        };
        /** @description A running invoice. */
        "trunkline.billing.v1.GetRunningInvoiceResponse": {
            /** @description The company, `cmp_…`. */
            companyId: string;
            /** @description Its name. */
            companyName: string;
            /** @description ISO 4217. */
            currency: string;
            /** @description The digest of the items, hex. */
            itemsHash: string;
            /** @description The lines. */
            lines: components["schemas"]["trunkline.billing.v1.InvoiceLine"][];
            /** @description The month, `YYYY-MM`. */
            month: string;
            /**
             * Format: int64
             * @description Sum of the lines, in micro-units.
             */
            totalMicros: string;
        };
        "trunkline.billing.v1.GetWorkBalanceResponse": {
            companyId: string;
            month: string;
            parts: components["schemas"]["trunkline.billing.v1.WorkPart"][];
            /** Format: int64 */
            roundingMs: string;
        };
        "trunkline.billing.v1.Invoice": {
            balance: components["schemas"]["trunkline.billing.v1.WorkPart"][];
            buyerName: string;
            companyId: string;
            correctsInvoiceId: string;
            creditedItems: components["schemas"]["trunkline.billing.v1.RatedItem"][];
            /** Format: int64 */
            creditedMicros: string;
            currency: string;
            disputeId: string;
            dueOn: string;
            invoiceId: string;
            issuedOn: string;
            itemsHash: string;
            /** @enum {string} */
            kind: "INVOICE_KIND_UNSPECIFIED" | "INVOICE_KIND_INVOICE" | "INVOICE_KIND_CREDIT_NOTE";
            lines: components["schemas"]["trunkline.billing.v1.InvoiceLine"][];
            month: string;
            /** Format: int64 */
            netMicros: string;
            number: string;
            /** Format: int64 */
            outstandingMicros: string;
            overdue: boolean;
            /** Format: int64 */
            overpaidMicros: string;
            /** Format: int64 */
            paidMicros: string;
            paidOn: string;
            paymentReference: string;
            pinned: string[];
            reason: string;
            replacementInvoiceId: string;
            replacesInvoiceId: string;
            sellerId: string;
            sellerName: string;
            /** @enum {string} */
            state: "INVOICE_STATE_UNSPECIFIED" | "INVOICE_STATE_ISSUED" | "INVOICE_STATE_PARTLY_CREDITED" | "INVOICE_STATE_CANCELLED";
            /** Format: int64 */
            taxMicros: string;
            /** Format: int64 */
            totalMicros: string;
            vat: components["schemas"]["trunkline.billing.v1.VatSum"][];
        };
        "trunkline.billing.v1.InvoiceLine": {
            /** Format: int64 */
            amountMicros: string;
            /** Format: int64 */
            billedMs: string;
            correctedMonth: string;
            description: string;
            details?: components["schemas"]["trunkline.billing.v1.LineDetails"];
            explanation: string;
            factorBasisPoints: number;
            /** Format: uint64 */
            itemCount: string;
            /** @enum {string} */
            kind: "INVOICE_LINE_KIND_UNSPECIFIED" | "INVOICE_LINE_KIND_TIME" | "INVOICE_LINE_KIND_PIECES" | "INVOICE_LINE_KIND_PASSED" | "INVOICE_LINE_KIND_FLAT" | "INVOICE_LINE_KIND_FEE" | "INVOICE_LINE_KIND_MINIMUM" | "INVOICE_LINE_KIND_CREDIT" | "INVOICE_LINE_KIND_BONUS";
            lineId: string;
            /** Format: int64 */
            measuredMs: string;
            name: string;
            /** Format: uint64 */
            pieceCount: string;
            /** Format: int64 */
            priceMicros: string;
            pricePer: string;
            /** Format: uint64 */
            pricePerCount: string;
            /** Format: int64 */
            pricePerMs: string;
            quantity: string;
            /** @enum {string} */
            unit: "LINE_UNIT_UNSPECIFIED" | "LINE_UNIT_SECOND" | "LINE_UNIT_PIECE" | "LINE_UNIT_DAY" | "LINE_UNIT_PERCENT" | "LINE_UNIT_LUMP_SUM";
            unitPrice: string;
            vatCategory: string;
            vatRateMilliPercent: number;
        };
        "trunkline.billing.v1.IssueInvoiceRequest": {
            companyId?: string;
            month?: string;
            withoutFigures?: boolean;
        };
        "trunkline.billing.v1.IssueInvoiceResponse": {
            invoice?: components["schemas"]["trunkline.billing.v1.Invoice"];
        };
        "trunkline.billing.v1.ItemBreakdown": {
            counted: components["schemas"]["trunkline.billing.v1.CountedSpan"][];
            free: components["schemas"]["trunkline.billing.v1.FreeTime"][];
            parts: components["schemas"]["trunkline.billing.v1.BilledPart"][];
            /** Format: int64 */
            roundingMs: string;
        };
        "trunkline.billing.v1.LineCredit": {
            /** Format: int64 */
            amountMicros?: string;
            lineId?: string;
        };
        "trunkline.billing.v1.LineDetails": {
            activities: ("ACTIVITY_UNSPECIFIED" | "ACTIVITY_RING" | "ACTIVITY_TALK" | "ACTIVITY_HOLD" | "ACTIVITY_CONSULTATION" | "ACTIVITY_WRAP_UP" | "ACTIVITY_OUTSIDE" | "ACTIVITY_AUTOMATED" | "ACTIVITY_LOST" | "ACTIVITY_IDLE" | "ACTIVITY_PAUSED" | "ACTIVITY_STAND_BY" | "ACTIVITY_OVERFLOW")[];
            /** Format: int32 */
            addedBasisPoints: number;
            /** Format: uint64 */
            bandAboveCount: string;
            /** Format: int64 */
            bandAboveMs: string;
            /** Format: uint64 */
            bandUpToCount: string;
            /** Format: int64 */
            bandUpToMs: string;
            /** Format: int64 */
            baseMicros: string;
            dayCount: number;
            /** Format: int64 */
            minimumMicros: string;
            periodDayCount: number;
            serviceCredit?: components["schemas"]["trunkline.billing.v1.ServiceCredit"];
            subject: string;
            surcharges: string[];
            unshared: boolean;
            volumePriced: boolean;
        };
        "trunkline.billing.v1.ListCostsResponse": {
            costs: components["schemas"]["trunkline.billing.v1.CostRecorded"][];
            nextPageToken: string;
        };
        "trunkline.billing.v1.ListDisputesResponse": {
            disputes: components["schemas"]["trunkline.billing.v1.Dispute"][];
            nextPageToken: string;
        };
        "trunkline.billing.v1.ListInvoicesResponse": {
            invoices: components["schemas"]["trunkline.billing.v1.Invoice"][];
            nextPageToken: string;
        };
        /** @description Rated items. */
        "trunkline.billing.v1.ListRatedItemsResponse": {
            /** @description The items, by time, then by id. */
            items: components["schemas"]["trunkline.billing.v1.RatedItem"][];
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
            /**
             * Format: uint64
             * @description The number of items on all pages.
             */
            totalCount: string;
        };
        /** @description The contacts of a row. */
        "trunkline.billing.v1.ListReconciliationContactsResponse": {
            /** @description By time. The entries of all pages add up to the row. */
            entries: components["schemas"]["trunkline.billing.v1.ReconciliationEntry"][];
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
            /**
             * Format: uint64
             * @description The number of entries on all pages.
             */
            totalCount: string;
        };
        "trunkline.billing.v1.ListSuspendedWorkResponse": {
            nextPageToken: string;
            work: components["schemas"]["trunkline.billing.v1.SuspendedWork"][];
        };
        /** @description Work without a price. */
        "trunkline.billing.v1.ListUnpricedWorkResponse": {
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
            /** @description By company, month and unit. */
            work: components["schemas"]["trunkline.billing.v1.UnpricedWork"][];
        };
        "trunkline.billing.v1.MarginHour": {
            /** Format: int64 */
            costMicros: string;
            /** Format: int64 */
            fromMs: string;
            /** Format: int64 */
            revenueMicros: string;
            /** Format: int64 */
            workedMs: string;
        };
        "trunkline.billing.v1.MarkInvoicePaidRequest": {
            companyId?: string;
            invoiceId?: string;
            paidOn?: string;
            reference?: string;
            unpaid?: boolean;
        };
        "trunkline.billing.v1.MarkInvoicePaidResponse": {
            invoice?: components["schemas"]["trunkline.billing.v1.Invoice"];
        };
        "trunkline.billing.v1.OpenDisputeRequest": {
            claim?: string;
            /** Format: int64 */
            claimedMicros?: string;
            companyId?: string;
            contactId?: string;
            invoiceId?: string;
            lineId?: string;
            month?: string;
        };
        "trunkline.billing.v1.OpenDisputeResponse": {
            dispute?: components["schemas"]["trunkline.billing.v1.Dispute"];
        };
        "trunkline.billing.v1.PassedCost": {
            amount?: components["schemas"]["trunkline.common.v1.Money"];
            description: string;
            exchange?: components["schemas"]["trunkline.billing.v1.ExchangeRate"];
            priceName: string;
            reference: string;
        };
        "trunkline.billing.v1.PreviewInvoiceResponse": {
            invoice?: components["schemas"]["trunkline.billing.v1.Invoice"];
            /** Format: int64 */
            openSessionsMicros: string;
            problems: string[];
        };
        "trunkline.billing.v1.QueueCharge": {
            /** Format: int64 */
            amountMicros: string;
            currency: string;
            queueId: string;
        };
        "trunkline.billing.v1.RatedItem": {
            agentId: string;
            /** Format: int64 */
            billedMs: string;
            breakdown?: components["schemas"]["trunkline.billing.v1.ItemBreakdown"];
            causeEventIds: string[];
            contactId: string;
            exactAmount: string;
            itemId: string;
            lineId: string;
            /** Format: int64 */
            measuredMs: string;
            /** Format: int64 */
            occurredAtMs: string;
        };
        /** @description Asks for a rebuild. */
        "trunkline.billing.v1.RebuildLedgerRequest": Record<string, never>;
        /** @description The rebuild has begun, and goes on after a restart. */
        "trunkline.billing.v1.RebuildLedgerResponse": Record<string, never>;
        "trunkline.billing.v1.Receivable": {
            currency: string;
            /** Format: int64 */
            outstandingMicros: string;
            /** Format: int64 */
            overdueMicros: string;
        };
        /** @description What one contact, agent or item adds to a row. An entry without any of these is about the month as a whole. */
        "trunkline.billing.v1.ReconciliationEntry": {
            /** @description The agent, `agt_…`, for signed-in time. */
            agentId: string;
            /**
             * Format: int64
             * @description What the month's invoice charges for the contact under all prices, before VAT, in micro-units.
             */
            amountMicros: string;
            /**
             * Format: int64
             * @description Unix time at which the contact or work began; zero if there is none.
             */
            beganAtMs: string;
            /** @description The contact, `ctc_…`. */
            contactId: string;
            /** @description The currency of the amount; empty if the entry is no contact's, or the month has no contract. */
            currency: string;
            /**
             * Format: int64
             * @description Its time in milliseconds.
             */
            durationMs: string;
            /** @description The item, `itm_…`, for work without a contact, such as a stand-by. */
            itemId: string;
            /** @description The invoice line, for a line that differs from its items. */
            lineId: string;
            /**
             * Format: int32
             * @description Its pieces.
             */
            pieceCount: number;
            /** @description The queue, `que_…`, in which report and ledger differ; in other rows the contact's first. */
            queueId: string;
            /** @description Its row. */
            row: string;
        };
        /** @description A quantity, or the reason for a difference between two. */
        "trunkline.billing.v1.ReconciliationRow": {
            /** @description The activity of `added` and `not_counted`, or the reason of `free`; else empty. */
            detail: string;
            /**
             * Format: int64
             * @description Its time in milliseconds; negative when it takes time off.
             */
            durationMs: string;
            /**
             * Format: uint64
             * @description The number of entries behind it.
             */
            entryCount: string;
            /** @description What the row is, as `counted`, `other_queues` or `rounding`; docs/reference/reconciliation.md lists all kinds. */
            kind: string;
            /** @description The row in English words. */
            label: string;
            /**
             * Format: int32
             * @description Its pieces; negative when it takes pieces off.
             */
            pieceCount: number;
            /** @description Names the row within the statement, for ListReconciliationContacts. */
            row: string;
        };
        /** @description The way from a counted quantity to the lines of one price. */
        "trunkline.billing.v1.ReconciliationSection": {
            /** @description The contract, `ctr_…`; empty for a month without one. */
            contractId: string;
            /**
             * Format: int64
             * @description Unix time from which the price applies in this month.
             */
            fromMs: string;
            /** @description The invoice's lines of the price, one for each band and surcharge. Their quantities add up to `billed`. */
            lines: components["schemas"]["trunkline.billing.v1.InvoiceLine"][];
            /** @description The price, as the contract names it. */
            price: string;
            /** @description The first is `counted` and the last is `billed`, which is the sum of all others. */
            rows: components["schemas"]["trunkline.billing.v1.ReconciliationRow"][];
            /** @description Where the first row comes from: `report`, `timesheets`, or `ledger` for a quantity that reports do not have. */
            source: string;
            /** @description Whether the rows are times; else they are pieces. */
            timed: boolean;
            /**
             * Format: int64
             * @description Unix time until which it applies, exclusive.
             */
            toMs: string;
            /** @description The version of the contract. */
            version: number;
        };
        "trunkline.billing.v1.RecordCostsRequest": {
            companyId?: string;
            costs?: components["schemas"]["trunkline.billing.v1.CostEntry"][];
        };
        "trunkline.billing.v1.RecordCostsResponse": {
            knownCount: number;
            recordedCount: number;
        };
        "trunkline.billing.v1.ReleaseWorkRequest": {
            /** Format: int64 */
            beganAtMs?: string;
            companyId?: string;
            /** Format: int64 */
            endedAtMs?: string;
            free?: boolean;
            itemId?: string;
            reason?: string;
        };
        "trunkline.billing.v1.ReleaseWorkResponse": {
            charged: boolean;
            /** Format: int64 */
            measuredMs: string;
            reason: string;
        };
        "trunkline.billing.v1.ServiceCredit": {
            /** Format: int64 */
            appliedBillionths: string;
            limitBasisPoints: number;
            measuredBasisPoints: number;
            pointBasisPoints: number;
            targetBasisPoints: number;
            totalLimitBasisPoints: number;
            wholePoints: boolean;
        };
        "trunkline.billing.v1.SuspendedWork": {
            agentId: string;
            causeEventIds: string[];
            contactId: string;
            contradictory: boolean;
            /** Format: int64 */
            endedAtMs: string;
            itemId: string;
            /** Format: int64 */
            measuredMs: string;
            reason: string;
            sessionId: string;
            unit: string;
        };
        /** @description The work of a company in a month, as far as no contract was for its time. */
        "trunkline.billing.v1.UnpricedWork": {
            /** @description The company, `cmp_…`. */
            companyId: string;
            /**
             * Format: int64
             * @description How long they took, in milliseconds.
             */
            measuredMs: string;
            /** @description The month, `YYYY-MM` in the operator's zone. */
            month: string;
            /** @description The unit that a contract would charge: `talk_time`, `work_time` or `signed_in_time`. */
            unit: string;
            /**
             * Format: uint64
             * @description The number of pieces of work.
             */
            workCount: string;
        };
        "trunkline.billing.v1.VatSum": {
            category: string;
            rateMilliPercent: number;
            reason: string;
            /** Format: int64 */
            taxableMicros: string;
            /** Format: int64 */
            taxMicros: string;
        };
        "trunkline.billing.v1.WithdrawDisputeRequest": {
            companyId?: string;
            disputeId?: string;
        };
        "trunkline.billing.v1.WithdrawDisputeResponse": {
            dispute?: components["schemas"]["trunkline.billing.v1.Dispute"];
        };
        "trunkline.billing.v1.WorkPart": {
            /** @enum {string} */
            fate: "WORK_FATE_UNSPECIFIED" | "WORK_FATE_CHARGED" | "WORK_FATE_FREE" | "WORK_FATE_SUSPENDED";
            /** Format: int64 */
            measuredMs: string;
            reason: string;
            /** Format: uint64 */
            workCount: string;
        };
        "trunkline.campaigns.v1.PermitEvidence": {
            /** Format: uint64 */
            abandonedCount: string;
            agentRequired: boolean;
            attemptNumber: number;
            /** @enum {string} */
            cause: "ATTEMPT_CAUSE_UNSPECIFIED" | "ATTEMPT_CAUSE_CALLBACK" | "ATTEMPT_CAUSE_RETRY" | "ATTEMPT_CAUSE_NEW_LEAD";
            /** Format: uint64 */
            connectedCount: string;
            /** Format: int64 */
            consentAtMs: string;
            /** Format: uint64 */
            directoryRevision: string;
            limitBasisPoints: number;
            localTimes: string[];
            period: string;
            /** Format: int64 */
            registryDatedAtMs: string;
            ruleSets: string[];
            /** Format: uint64 */
            uncoveredCount: string;
            zoneSources: string[];
        };
        /** @description An internal note. */
        "trunkline.channels.v1.AddNoteRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The client's id for the note. A repeat returns the first result. */
            commandId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
            /** @description The text, at most 10,000 characters. */
            text?: string;
        };
        /** @description The note is stored. */
        "trunkline.channels.v1.AddNoteResponse": {
            /**
             * Format: uint64
             * @description The message's number in its thread.
             */
            number: string;
        };
        "trunkline.channels.v1.Attribute": {
            key: string;
            value: string;
        };
        "trunkline.channels.v1.Capabilities": {
            characterCountMax: number;
            /** Format: uint64 */
            fileByteCountMax: string;
            templates: components["schemas"]["trunkline.channels.v1.Template"][];
            /** Format: int64 */
            windowEndsAtMs: string;
        };
        "trunkline.channels.v1.Case": {
            /** Format: uint64 */
            caseNumber: string;
            /** Format: int64 */
            changedAtMs: string;
            /** Format: int64 */
            dueAtMs: string;
            /** Format: uint64 */
            previousCaseNumber: string;
            publicText: string;
            /** @enum {string} */
            status: "CASE_STATUS_UNSPECIFIED" | "CASE_STATUS_OPEN" | "CASE_STATUS_WAITING" | "CASE_STATUS_SOLVED" | "CASE_STATUS_CLOSED";
            statusToken: string;
            threadId: string;
            title: string;
        };
        "trunkline.channels.v1.Customer": {
            address: string;
            aliases: string[];
            claimedEmail: string;
            customerId: string;
            name: string;
            optedOut: boolean;
            verified: boolean;
        };
        /** @description A canned reply for one contact. */
        "trunkline.channels.v1.DeskCannedReply": {
            /** @description The canned reply, `rpl_…`. */
            cannedReplyId: string;
            /** @description Its language code. */
            language: string;
            /** @description Its shortcut. */
            shortcut: string;
            /** @description Its text. Variables without a known value stay as `{variable}`. */
            text: string;
            /** @description Its title. */
            title: string;
        };
        /** @description Enables a webhook. */
        "trunkline.channels.v1.EnableWebhookRequest": {
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The webhook, `whk_…`. */
            webhookId?: string;
        };
        /** @description It is enabled. */
        "trunkline.channels.v1.EnableWebhookResponse": Record<string, never>;
        "trunkline.channels.v1.FileInfo": {
            /** Format: uint64 */
            byteCount: string;
            fileName: string;
            mediaType: string;
        };
        "trunkline.channels.v1.FileUpload": {
            content?: string;
            fileName?: string;
        };
        /** @description The HTML of an e-mail. */
        "trunkline.channels.v1.GetDeskHtmlResponse": {
            /** @description The number of remote images that were removed. */
            blockedImageCount: number;
            /** @description The sanitised HTML, with inline images as `data:` URLs; empty if the mail has no HTML or more than 1 MB of it. */
            html: string;
        };
        /** @description A thread, with notes. */
        "trunkline.channels.v1.GetDeskThreadResponse": {
            /** @description Its messages in order, at most 200. */
            messages: components["schemas"]["trunkline.channels.v1.Message"][];
            /** @description The thread. */
            thread?: components["schemas"]["trunkline.channels.v1.Thread"];
            /** @description Whether more messages follow. Ask again after the last one. */
            truncated: boolean;
        };
        /** @description The HTML of an e-mail. */
        "trunkline.channels.v1.GetThreadHtmlResponse": {
            /** @description The number of remote images that were removed. */
            blockedImageCount: number;
            /** @description The sanitised HTML, with inline images as `data:` URLs; empty if the mail has no HTML or more than 1 MB of it. */
            html: string;
        };
        /** @description A thread, without notes. */
        "trunkline.channels.v1.GetThreadResponse": {
            /** @description Its messages in order, at most 200. */
            messages: components["schemas"]["trunkline.channels.v1.Message"][];
            /** @description The thread. */
            thread?: components["schemas"]["trunkline.channels.v1.Thread"];
            /** @description Whether more messages follow. Ask again after the last one. */
            truncated: boolean;
        };
        /** @description A customer's history at one company. */
        "trunkline.channels.v1.GetTimelineResponse": {
            /** @description Threads and calls, newest first; at most 50. */
            items: components["schemas"]["trunkline.channels.v1.TimelineItem"][];
            /** @description The customers that are linked with this one. */
            linkedCustomers: components["schemas"]["trunkline.channels.v1.Customer"][];
        };
        /** @description A thread, without notes. */
        "trunkline.channels.v1.GetTranscriptResponse": {
            /** @description Its messages in order, at most 200. */
            messages: components["schemas"]["trunkline.channels.v1.Message"][];
            /** @description The thread. */
            thread?: components["schemas"]["trunkline.channels.v1.Thread"];
            /** @description Whether more messages follow. Ask again after the last one. */
            truncated: boolean;
        };
        /** @description Moves a thread to a queue. */
        "trunkline.channels.v1.HandOverThreadRequest": {
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description A queue of the company with the same channel, `que_…`; empty for the inbox's queue. */
            queueId?: string;
            /** @description What the bot has learnt. The agent sees it as a note. */
            summary?: string;
            /** @description The thread, `thr_…`. */
            threadId?: string;
        };
        /** @description The contact waits in the queue. */
        "trunkline.channels.v1.HandOverThreadResponse": Record<string, never>;
        /** @description Links two customers. */
        "trunkline.channels.v1.LinkCustomerRequest": {
            /** @description A phone number (E.164) or an e-mail address to link with. */
            address?: string;
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
            /** @description The linked customer to unlink instead, `cus_…`. */
            unlinkCustomerId?: string;
        };
        /** @description The change is durable. */
        "trunkline.channels.v1.LinkCustomerResponse": Record<string, never>;
        /** @description Canned replies. */
        "trunkline.channels.v1.ListCannedRepliesResponse": {
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
            /** @description The replies, by title. */
            replies: components["schemas"]["trunkline.channels.v1.DeskCannedReply"][];
        };
        /** @description Cases. */
        "trunkline.channels.v1.ListCasesResponse": {
            /** @description The cases, newest first. */
            cases: components["schemas"]["trunkline.channels.v1.Case"][];
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
        };
        /** @description Events. */
        "trunkline.channels.v1.ListEventsResponse": {
            /** @description The position after these events. It is never empty, and does not expire. */
            cursor: string;
            /** @description The events; those of one contact or thread are in order. */
            events: components["schemas"]["trunkline.channels.v1.PublicEvent"][];
            /** @description Whether more may be read at once, even if this response has no event. */
            more: boolean;
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
        };
        /** @description Deliveries. The log keeps the last 500 delivered events, and as many failed ones. */
        "trunkline.channels.v1.ListWebhookDeliveriesResponse": {
            /** @description The deliveries, newest event first. */
            deliveries: components["schemas"]["trunkline.channels.v1.WebhookDelivery"][];
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
            /** @description How many there are in this state. */
            totalCount: number;
        };
        /** @description Webhooks. */
        "trunkline.channels.v1.ListWebhooksResponse": {
            /** @description The webhooks, by id. */
            webhooks: components["schemas"]["trunkline.channels.v1.WebhookStatus"][];
        };
        "trunkline.channels.v1.Message": {
            /** Format: int64 */
            addedAtMs: string;
            agentId: string;
            content?: components["schemas"]["trunkline.channels.v1.MessageContent"];
            failureReason: string;
            /** @enum {string} */
            kind: "MESSAGE_KIND_UNSPECIFIED" | "MESSAGE_KIND_CUSTOMER" | "MESSAGE_KIND_AUTOMATIC" | "MESSAGE_KIND_BULK" | "MESSAGE_KIND_AGENT" | "MESSAGE_KIND_BOT" | "MESSAGE_KIND_RECEIPT" | "MESSAGE_KIND_NOTE";
            /** Format: uint64 */
            number: string;
            /** @enum {string} */
            status: "DELIVERY_STATUS_UNSPECIFIED" | "DELIVERY_STATUS_QUEUED" | "DELIVERY_STATUS_SENDING" | "DELIVERY_STATUS_UNCONFIRMED" | "DELIVERY_STATUS_SENT" | "DELIVERY_STATUS_FAILED" | "DELIVERY_STATUS_DELIVERED" | "DELIVERY_STATUS_READ";
        };
        "trunkline.channels.v1.MessageContent": {
            aliases: string[];
            attributes: components["schemas"]["trunkline.channels.v1.Attribute"][];
            cc: string[];
            claimedEmail: string;
            externalId: string;
            files: components["schemas"]["trunkline.channels.v1.FileInfo"][];
            html: boolean;
            originalStored: boolean;
            senderAddress: string;
            senderName: string;
            subject: string;
            template?: components["schemas"]["trunkline.channels.v1.Template"];
            text: string;
            verified: boolean;
        };
        /** @description A customer's message. */
        "trunkline.channels.v1.PostMessageRequest": {
            /** @description The customer's address or id in the channel. Required, at most 320 bytes. */
            address?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The sender's id for the message. Required, at most 200 bytes. */
            externalId?: string;
            /** @description At most 10 files. */
            files?: components["schemas"]["trunkline.channels.v1.FileUpload"][];
            /** @description The inbox, `inb_…`. */
            inboxId?: string;
            /** @description The customer's name, at most 200 bytes. */
            name?: string;
            /**
             * Format: int64
             * @description Unix time at which the customer sent it; zero for now.
             */
            sentAtMs?: string;
            /** @description The subject, at most 1,000 bytes. */
            subject?: string;
            /** @description The text. Required unless there are files. */
            text?: string;
        };
        /** @description The message is durable. */
        "trunkline.channels.v1.PostMessageResponse": {
            /** @description The thread's live contact, or else its last one, `ctc_…`. */
            contactId: string;
            /** @description Whether the inbox already had the external id. */
            duplicate: boolean;
            /**
             * Format: uint64
             * @description The message's number in its thread.
             */
            number: string;
            /** @description The thread, `thr_…`. */
            threadId: string;
        };
        /** @description Something that happened to a contact, a thread or a case. */
        "trunkline.channels.v1.PublicEvent": {
            /** @description What it is about. */
            data?: components["schemas"]["trunkline.channels.v1.PublicEventData"];
            /** @description Its id, `evt_…`; the `webhook-id` of its deliveries. */
            id: string;
            /** @description When it happened, RFC 3339. */
            timestamp: string;
            /** @description Its type, as `contact.ended`. */
            type: string;
        };
        /** @description The values of an event. Those that its type does not have are empty. */
        "trunkline.channels.v1.PublicEventData": {
            /** @description The agent, `agt_…`. */
            agentId: string;
            /**
             * Format: uint64
             * @description The number of the case.
             */
            caseNumber: string;
            /** @description Why the contact ended, as `completed`. */
            cause: string;
            /** @description The company, `cmp_…`. */
            companyId: string;
            /** @description The contact, `ctc_…`. */
            contactId: string;
            /** @description The inbox, `inb_…`. */
            inboxId: string;
            /** @description The kind of the message: `customer`, `bulk`, `agent` or `bot`; `receipt` for a receipt or a notice that has failed. */
            kind: string;
            /** @description The message, `msg_…`. */
            messageId: string;
            /**
             * Format: uint64
             * @description The number of the message in its thread.
             */
            messageNumber: string;
            /** @description The queue, `que_…`. */
            queueId: string;
            /** @description Why the message has failed, as a code such as `smtp_550`. */
            reason: string;
            /** @description The status of the case. */
            status: string;
            /** @description The thread, `thr_…`. */
            threadId: string;
            /** @description The agent to which the contact was transferred, `agt_…`. */
            toAgentId: string;
            /** @description The queue to which the contact was transferred, `que_…`. */
            toQueueId: string;
        };
        /** @description The delivery status of a reply. */
        "trunkline.channels.v1.ReportMessageStatusRequest": {
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /**
             * Format: uint64
             * @description The message's number in its thread.
             */
            number?: string;
            /** @description Why it failed: a code of at most 40 of `a-z`, `0-9` and `_`. */
            reason?: string;
            /**
             * @description Sent, delivered, read or failed.
             * @enum {string}
             */
            status?: "DELIVERY_STATUS_UNSPECIFIED" | "DELIVERY_STATUS_QUEUED" | "DELIVERY_STATUS_SENDING" | "DELIVERY_STATUS_UNCONFIRMED" | "DELIVERY_STATUS_SENT" | "DELIVERY_STATUS_FAILED" | "DELIVERY_STATUS_DELIVERED" | "DELIVERY_STATUS_READ";
            /** @description The thread, `thr_…`. */
            threadId?: string;
        };
        /** @description The status is durable, or the message already had a later one. */
        "trunkline.channels.v1.ReportMessageStatusResponse": Record<string, never>;
        /** @description Queues a reply again. */
        "trunkline.channels.v1.ResendReplyRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
            /**
             * Format: uint64
             * @description The message's number in its thread.
             */
            number?: string;
        };
        /** @description The reply is queued. */
        "trunkline.channels.v1.ResendReplyResponse": Record<string, never>;
        /** @description Ends a bot's contact. */
        "trunkline.channels.v1.ResolveThreadRequest": {
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The thread, `thr_…`. */
            threadId?: string;
        };
        /** @description The contact has ended. */
        "trunkline.channels.v1.ResolveThreadResponse": Record<string, never>;
        /** @description Retries a delivery. */
        "trunkline.channels.v1.RetryWebhookDeliveryRequest": {
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The event, `evt_…`. */
            eventId?: string;
            /** @description The webhook, `whk_…`. */
            webhookId?: string;
        };
        /** @description The delivery is pending. */
        "trunkline.channels.v1.RetryWebhookDeliveryResponse": Record<string, never>;
        /** @description A thread, with notes. */
        "trunkline.channels.v1.ReviewTranscriptResponse": {
            /** @description Its messages in order, at most 200. */
            messages: components["schemas"]["trunkline.channels.v1.Message"][];
            /** @description The thread. */
            thread?: components["schemas"]["trunkline.channels.v1.Thread"];
            /** @description Whether more messages follow. Ask again after the last one. */
            truncated: boolean;
        };
        /** @description Opens or changes a case. */
        "trunkline.channels.v1.SaveCaseRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
            /**
             * Format: int64
             * @description The working time until the case is due, by the inbox's calendar; zero keeps the due time.
             */
            dueInMs?: string;
            /** @description The text for the status page, at most 2,000 characters; absent keeps it. */
            publicText?: string;
            /**
             * @description The status; unspecified keeps it.
             * @enum {string}
             */
            status?: "CASE_STATUS_UNSPECIFIED" | "CASE_STATUS_OPEN" | "CASE_STATUS_WAITING" | "CASE_STATUS_SOLVED" | "CASE_STATUS_CLOSED";
            /** @description The title, at most 200 characters; absent keeps it. */
            title?: string;
        };
        /** @description The case is durable. */
        "trunkline.channels.v1.SaveCaseResponse": {
            /** @description The case. */
            case?: components["schemas"]["trunkline.channels.v1.Case"];
        };
        /** @description A bot's reply. */
        "trunkline.channels.v1.SendBotReplyRequest": {
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The bot's id for the reply. Required; a repeat returns the first result. */
            externalId?: string;
            /** @description At most 10 files. */
            files?: components["schemas"]["trunkline.channels.v1.FileUpload"][];
            /** @description The text. Required unless there are files. */
            text?: string;
            /** @description The thread, `thr_…`. */
            threadId?: string;
        };
        /** @description The reply is queued. */
        "trunkline.channels.v1.SendBotReplyResponse": {
            /**
             * Format: uint64
             * @description The message's number in its thread.
             */
            number: string;
        };
        /** @description An agent's reply. */
        "trunkline.channels.v1.SendReplyRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The canned reply that the agent inserted, `rpl_…`. The reply is refused while one of its variables is unfilled. */
            cannedReplyId?: string;
            /** @description Further recipients of an e-mail; at most 10. */
            cc?: string[];
            /** @description The client's id for the reply. A repeat returns the first result. */
            commandId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
            /** @description At most 10 files. */
            files?: components["schemas"]["trunkline.channels.v1.FileUpload"][];
            /**
             * Format: uint64
             * @description The number of the last message that the agent has seen.
             */
            lastSeenNumber?: string;
            /** @description An approved template with its parameters, instead of a text. */
            template?: components["schemas"]["trunkline.channels.v1.Template"];
            /** @description The text. Required unless there are files or a template. */
            text?: string;
        };
        /** @description The reply is queued. */
        "trunkline.channels.v1.SendReplyResponse": {
            /**
             * Format: uint64
             * @description The message's number in its thread.
             */
            number: string;
        };
        /** @description An agent is typing. */
        "trunkline.channels.v1.SignalAgentTypingRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
        };
        /** @description The signal was passed on. */
        "trunkline.channels.v1.SignalAgentTypingResponse": Record<string, never>;
        "trunkline.channels.v1.Template": {
            language: string;
            parameters: string[];
            template: string;
            text: string;
        };
        /** @description Sends a test event. */
        "trunkline.channels.v1.TestWebhookRequest": {
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The webhook, `whk_…`. */
            webhookId?: string;
        };
        /** @description The test event is pending. */
        "trunkline.channels.v1.TestWebhookResponse": {
            /** @description Its id, `evt_…`. */
            eventId: string;
        };
        "trunkline.channels.v1.Thread": {
            capabilities?: components["schemas"]["trunkline.channels.v1.Capabilities"];
            case?: components["schemas"]["trunkline.channels.v1.Case"];
            companyId: string;
            contactId: string;
            customer?: components["schemas"]["trunkline.channels.v1.Customer"];
            inboxId: string;
            inboxKind: string;
            /** Format: int64 */
            lastMessageAtMs: string;
            /** Format: uint64 */
            lastNumber: string;
            /** Format: int64 */
            openedAtMs: string;
            /** @enum {string} */
            state: "THREAD_STATE_UNSPECIFIED" | "THREAD_STATE_BOT" | "THREAD_STATE_WAITING" | "THREAD_STATE_ACTIVE" | "THREAD_STATE_FINISHED" | "THREAD_STATE_ERASED";
            subject: string;
            threadId: string;
        };
        /** @description A thread or a call. */
        "trunkline.channels.v1.TimelineItem": {
            /** @description The last agent that served it, `agt_…`; empty if none did. */
            agentId: string;
            /**
             * Format: int64
             * @description Unix time at which it began.
             */
            beganAtMs: string;
            /** @description The contact of a call, `ctc_…`. */
            contactId: string;
            /** @description The first 120 characters of the thread's first message. */
            preview: string;
            /**
             * Format: int64
             * @description The talk time of a call.
             */
            talkedMs: string;
            /** @description The thread with its case; absent for a call. */
            thread?: components["schemas"]["trunkline.channels.v1.Thread"];
        };
        /** @description An agent's digital contacts. */
        "trunkline.channels.v1.WatchWorkResponse": {
            /** @description The contacts that the agent is offered or serves, oldest first. */
            items: components["schemas"]["trunkline.channels.v1.WorkItem"][];
        };
        /** @description One request to a webhook. */
        "trunkline.channels.v1.WebhookAttempt": {
            /**
             * Format: int64
             * @description Unix time at which it began.
             */
            beganAtMs: string;
            /**
             * Format: int64
             * @description How long it took.
             */
            durationMs: string;
            /** @description Why it failed; empty for a success. */
            failure: string;
            /** @description The HTTP status; zero without a response. */
            statusNumber: number;
        };
        /** @description The delivery of one event. */
        "trunkline.channels.v1.WebhookDelivery": {
            /** @description The last ten attempts, oldest first. */
            attempts: components["schemas"]["trunkline.channels.v1.WebhookAttempt"][];
            /**
             * Format: int64
             * @description Unix time of the next attempt of a pending delivery; otherwise zero.
             */
            dueAtMs: string;
            /** @description The event, without personal data. */
            event?: components["schemas"]["trunkline.channels.v1.PublicEvent"];
            /** @description `pending`, `delivered` or `failed`. */
            state: string;
        };
        /** @description A webhook and the state of its deliveries. */
        "trunkline.channels.v1.WebhookStatus": {
            /**
             * Format: int64
             * @description Unix time of the last successful delivery; zero for none.
             */
            deliveredAtMs: string;
            /**
             * Format: int64
             * @description Unix time of the oldest pending event; zero for none.
             */
            oldestPendingAtMs: string;
            /** @description The deliveries that are pending. Beyond 1,000, events wait in the logs and are not counted. */
            pendingCount: number;
            /** @description Why it is blocked or failing. */
            problem: string;
            /** @description The secrets in its file: more than one during a rotation. */
            secretCount: number;
            /** @description `active`; `failing` while a delivery waits for a retry; `blocked` while nothing can be sent; or `disabled`. */
            state: string;
            /** @description Its definition. */
            webhook?: components["schemas"]["trunkline.directory.v1.Webhook"];
        };
        /** @description A digital contact at an agent's desk. */
        "trunkline.channels.v1.WorkItem": {
            /** @description The company, `cmp_…`. */
            companyId: string;
            /** @description The contact, `ctc_…`. */
            contactId: string;
            /** @description The customer's name, or else the address. */
            customerName: string;
            /** @description Whether a web chat visitor has the chat open. */
            customerOnline: boolean;
            /** @description Whether the customer is typing. */
            customerTyping: boolean;
            /** @description The kind of inbox, as in Thread. */
            inboxKind: string;
            /**
             * @description The kind of the last message.
             * @enum {string}
             */
            lastKind: "MESSAGE_KIND_UNSPECIFIED" | "MESSAGE_KIND_CUSTOMER" | "MESSAGE_KIND_AUTOMATIC" | "MESSAGE_KIND_BULK" | "MESSAGE_KIND_AGENT" | "MESSAGE_KIND_BOT" | "MESSAGE_KIND_RECEIPT" | "MESSAGE_KIND_NOTE";
            /**
             * Format: uint64
             * @description The number of the last message or note.
             */
            lastNumber: string;
            /** @description Whether the agent has yet to accept it. */
            offered: boolean;
            /** @description The first 120 characters of the last message. */
            preview: string;
            /** @description The queue, `que_…`. */
            queueId: string;
            /**
             * Format: int64
             * @description Unix time at which the contact returns to the queue without a reply; zero if never.
             */
            replyDueAtMs: string;
            /**
             * Format: uint64
             * @description Grows with each change of the thread, including delivery statuses and its case.
             */
            revision: string;
            /** @description The thread, `thr_…`; empty for a contact whose text is in another system. */
            threadId: string;
            /**
             * Format: int64
             * @description Unix time of the customer's oldest unanswered message; zero if it is the customer's turn.
             */
            unansweredSinceMs: string;
        };
        "trunkline.common.v1.Money": {
            /** Format: int64 */
            amountMicros: string;
            currency: string;
        };
        "trunkline.contacts.v1.About": {
            author: string;
            /** @enum {string} */
            channel: "CHANNEL_UNSPECIFIED" | "CHANNEL_CHAT" | "CHANNEL_EMAIL" | "CHANNEL_TASK";
            link: string;
            reference: string;
            subject: string;
        };
        /** @description Leads from a program. */
        "trunkline.dialler.v1.AddLeadsRequest": {
            /** @description The campaign, `cpg_…`. */
            campaignId?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description Country and roles. */
            format?: components["schemas"]["trunkline.dialler.v1.ListFormat"];
            /** @description The leads. Their columns are named as in a file, such as `phone`, `id` and `name`. */
            leads?: components["schemas"]["trunkline.dialler.v1.LeadValues"][];
        };
        /** @description What became of the leads. */
        "trunkline.dialler.v1.AddLeadsResponse": {
            /** @description Their list. */
            list?: components["schemas"]["trunkline.dialler.v1.LeadList"];
            /** @description One for each lead of the request, in its order. */
            rows: components["schemas"]["trunkline.dialler.v1.LeadRow"][];
        };
        /** @description An attempt with the evidence of its permit. */
        "trunkline.dialler.v1.AttemptView": {
            /** @description The attempt, `att_…`. */
            attemptId: string;
            /** @description The contact of the attempt, `ctc_…`. */
            contactId: string;
            /** @description Why a notice has failed or waits again, as a code. */
            deliveryReason: string;
            /**
             * @description How far a notice has come by now; not set for a call.
             * @enum {string}
             */
            deliveryStatus: "DELIVERY_STATUS_UNSPECIFIED" | "DELIVERY_STATUS_QUEUED" | "DELIVERY_STATUS_SENDING" | "DELIVERY_STATUS_UNCONFIRMED" | "DELIVERY_STATUS_SENT" | "DELIVERY_STATUS_FAILED" | "DELIVERY_STATUS_DELIVERED" | "DELIVERY_STATUS_READ";
            /** @description What was true at the permit. */
            evidence?: components["schemas"]["trunkline.campaigns.v1.PermitEvidence"];
            /**
             * @description How it ended; not set while it is under way.
             * @enum {string}
             */
            outcome: "ATTEMPT_OUTCOME_UNSPECIFIED" | "ATTEMPT_OUTCOME_CONNECTED" | "ATTEMPT_OUTCOME_ANSWERED" | "ATTEMPT_OUTCOME_SENT" | "ATTEMPT_OUTCOME_MACHINE" | "ATTEMPT_OUTCOME_ABANDONED" | "ATTEMPT_OUTCOME_BUSY" | "ATTEMPT_OUTCOME_UNANSWERED" | "ATTEMPT_OUTCOME_WRONG_NUMBER" | "ATTEMPT_OUTCOME_DECLINED" | "ATTEMPT_OUTCOME_UNWANTED" | "ATTEMPT_OUTCOME_BLOCKED" | "ATTEMPT_OUTCOME_FAILED" | "ATTEMPT_OUTCOME_NOT_PLACED" | "ATTEMPT_OUTCOME_UNKNOWN" | "ATTEMPT_OUTCOME_UNDELIVERED";
            /**
             * Format: int64
             * @description Unix time of the permit.
             */
            permittedAtMs: string;
            /** @description The agent's code; may be empty. */
            wrapUpCode: string;
        };
        /** @description A decision of the gate on a call that no campaign made. */
        "trunkline.dialler.v1.CallCheck": {
            /**
             * Format: int64
             * @description Unix time of the decision.
             */
            checkedAtMs: string;
            /** @description The contact, `ctc_…`; empty if its request was refused. */
            contactId: string;
            /** @description Whether the customer has asked for the call. */
            customerRequested: boolean;
            /** @description The rule that forbade the call, as in a finding; empty if it was allowed. */
            rule: string;
            /**
             * @description How far the call had come.
             * @enum {string}
             */
            stage: "CALL_STAGE_UNSPECIFIED" | "CALL_STAGE_REQUEST" | "CALL_STAGE_DUE" | "CALL_STAGE_DIAL";
        };
        /** @description A quarter-hour of a campaign. */
        "trunkline.dialler.v1.CampaignInterval": {
            /**
             * Format: uint64
             * @description Those that were answered and found no agent.
             */
            abandonedCount: string;
            /**
             * Format: uint64
             * @description Attempts.
             */
            attemptCount: string;
            /**
             * Format: uint64
             * @description Those in which a person talked to an agent.
             */
            connectedCount: string;
            /**
             * Format: int64
             * @description Unix time at which it begins.
             */
            fromMs: string;
            /**
             * Format: int64
             * @description The talk time of all.
             */
            talkMs: string;
        };
        /** @description What a campaign does now. */
        "trunkline.dialler.v1.CampaignStatus": {
            /**
             * Format: uint64
             * @description The calls of today's budget that were abandoned.
             */
            abandonedCount: string;
            /**
             * Format: int64
             * @description Unix time at which the last open calling hours end; 0 if none end.
             */
            closesAtMs: string;
            /**
             * Format: uint64
             * @description The calls of today's budget that reached an agent, counted after their wrap-up.
             */
            connectedCount: string;
            /**
             * @description The one reason why it does not dial faster: `paused`, `alarm`, `leads`, `hours`, `rules`, `nodes`, `failures`,
             *     `lines`, `rate`, `queue`, `budget` or `agents`.
             */
            constraint: string;
            /**
             * Format: int64
             * @description Unix time of these figures.
             */
            countedAtMs: string;
            /** @description The alarm (`wrong_numbers`, `blocked`, `abandoned`, `undelivered`, `recovery`), or the rule, the hours or the failure in English; may be empty. */
            detail: string;
            /**
             * Format: uint64
             * @description The leads whose turn has come and whose hours are open, counted up to 10,000. Only GetCampaignStatus counts them.
             */
            dueCount: string;
            /**
             * Format: uint64
             * @description The agents that stand by.
             */
            freeAgentCount: string;
            /** @description With the alarm `recovery`, whether the cause is the loss of the keys instead of lost records. */
            keysLost: boolean;
            /** @description The abandon limit: the campaign's, or a stricter one of a rule set. */
            limitBasisPoints: number;
            /**
             * Format: uint64
             * @description The lines in use.
             */
            lineCount: string;
            /**
             * Format: int64
             * @description With the alarm `recovery`, the Unix time after which records are lost, or at which the loss of the keys was accepted; otherwise 0.
             */
            lostSinceMs: string;
            /**
             * Format: int64
             * @description Unix time at which the next closed calling hours open; 0 if none are closed.
             */
            opensAtMs: string;
            /**
             * Format: uint64
             * @description The calls that ring.
             */
            ringingCount: string;
            /** @description Whether it is started. */
            running: boolean;
            /**
             * Format: uint64
             * @description The conversations.
             */
            talkingCount: string;
            /**
             * Format: uint64
             * @description The calls under way beyond the waiting agents.
             */
            uncoveredCount: string;
            /**
             * Format: uint64
             * @description How many such calls the budget allows.
             */
            uncoveredCountMax: string;
            /**
             * Format: uint64
             * @description The agents in wrap-up.
             */
            wrapUpCount: string;
        };
        /** @description A campaign with its status. */
        "trunkline.dialler.v1.CampaignView": {
            /** @description Its definition. */
            campaign?: components["schemas"]["trunkline.directory.v1.Campaign"];
            /** @description The company, `cmp_…`. */
            companyId: string;
            /** @description What it does now. In the list of all companies it may be absent: GetCampaignStatus has it. */
            status?: components["schemas"]["trunkline.dialler.v1.CampaignStatus"];
        };
        /** @description The leads that are closed for one reason. */
        "trunkline.dialler.v1.ClosedLeadCount": {
            /**
             * Format: uint64
             * @description How many leads.
             */
            leadCount: string;
            /** @description As `close_reason` in a list's results, such as `suppressed` or `no_consent`. */
            reason: string;
        };
        /** @description The figures of a day or a period. */
        "trunkline.dialler.v1.ComplianceFigures": {
            /** @description Abandoned of connected and abandoned, in hundredths of a percent. */
            abandonedBasisPoints: number;
            /**
             * Format: uint64
             * @description Calls that were answered and found no agent. Each counts as a person.
             */
            abandonedCount: string;
            /**
             * Format: uint64
             * @description Calls and notices that were placed.
             */
            attemptCount: string;
            /**
             * Format: uint64
             * @description Calls in which a person talked to an agent.
             */
            connectedCount: string;
            /**
             * Format: uint64
             * @description Attempts whose permit names a consent.
             */
            consentCount: string;
            /** @description The earliest time of day at a called person's place, `HH:MM`. */
            earliestLocalTime: string;
            /** @description The latest. */
            latestLocalTime: string;
            /** @description The strictest limit of its permits; zero without one. */
            limitBasisPoints: number;
            /**
             * Format: uint64
             * @description Calls in which the agent met a machine.
             */
            machineCount: string;
            /** @description The same by Ofcom's formula, which takes the share of machines off the abandoned calls. */
            ofcomBasisPoints: number;
            /** @description Its name. */
            period: string;
            /** @description The age of the oldest copy of a do-not-call registry that a permit relied on. */
            registryAgeDayCountMax: number;
            /**
             * Format: int64
             * @description The shortest ringing of a call that the dialler gave up; zero without one.
             */
            unansweredRingMsMin: string;
        };
        /** @description Calls the lead that the agent holds. */
        "trunkline.dialler.v1.DialPreviewRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The lead, `led_…`. */
            leadId?: string;
        };
        /** @description The call has begun. */
        "trunkline.dialler.v1.DialPreviewResponse": {
            /** @description The contact of the attempt, `ctc_…`. */
            contactId: string;
        };
        /** @description Names a person by exactly one of `number`, `key` and `lead_id`. */
        "trunkline.dialler.v1.ExplainLeadRequest": {
            /**
             * Format: int64
             * @description Unix time to answer for; 0 for now.
             */
            atMs?: string;
            /** @description Only this campaign, `cpg_…`; empty for all. */
            campaignId?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The client's key for the person. */
            key?: string;
            /** @description The lead, `led_…`. */
            leadId?: string;
            /** @description The number with `+` and its country code, or an e-mail address. */
            number?: string;
        };
        /** @description Why a person was or was not called. */
        "trunkline.dialler.v1.ExplainLeadResponse": {
            /**
             * Format: int64
             * @description Unix time that is answered for.
             */
            atMs: string;
            /** @description The gate's decisions on agents' own calls and scheduled callbacks to the number up to that time, newest first, at most 50. */
            callChecks: components["schemas"]["trunkline.dialler.v1.CallCheck"][];
            /** @description The person's leads, newest first, at most 20; none when no list has the person. */
            leads: components["schemas"]["trunkline.dialler.v1.LeadExplanation"][];
            /** @description The number's present entry in the do-not-call list, if it has one. */
            suppression?: components["schemas"]["trunkline.dialler.v1.SuppressedNumber"];
        };
        /** @description A step of a funnel. */
        "trunkline.dialler.v1.FunnelStep": {
            /**
             * Format: uint64
             * @description The leads that came this far.
             */
            count: string;
            /** @description Where the others went: `merged`, `refused`, `not_tried`, `to_retry`, or the reason for which a lead was closed. */
            losses: components["schemas"]["trunkline.dialler.v1.NamedCount"][];
            /** @description Which. */
            name: string;
        };
        /** @description The settled attempts of a day, by the time of their permits. */
        "trunkline.dialler.v1.GetCampaignDayResponse": {
            /** @description The quarter-hours that have attempts, in order. */
            intervals: components["schemas"]["trunkline.dialler.v1.CampaignInterval"][];
            /** @description By outcome. */
            outcomes: components["schemas"]["trunkline.dialler.v1.NamedCount"][];
        };
        /** @description What a campaign does now. */
        "trunkline.dialler.v1.GetCampaignStatusResponse": {
            /** @description The campaign with its status. */
            campaign?: components["schemas"]["trunkline.dialler.v1.CampaignView"];
        };
        /** @description A compliance report. */
        "trunkline.dialler.v1.GetComplianceReportResponse": {
            /** @description The days that have attempts, in order. */
            days: components["schemas"]["trunkline.dialler.v1.ComplianceFigures"][];
            /** @description The attempts by outcome. */
            outcomes: components["schemas"]["trunkline.dialler.v1.NamedCount"][];
            /** @description The period. */
            period: string;
            /** @description The leads that got a wrap-up code for the first time, by code. */
            results: components["schemas"]["trunkline.dialler.v1.NamedCount"][];
            /** @description The rule sets that permitted attempts, `rul_…`. */
            ruleSets: components["schemas"]["trunkline.dialler.v1.NamedCount"][];
            /** @description The IANA zone of its days. */
            timeZone: string;
            /** @description The whole period. */
            total?: components["schemas"]["trunkline.dialler.v1.ComplianceFigures"];
            /** @description The zones of the called leads. An attempt at a lead with several zones counts in each. */
            zones: components["schemas"]["trunkline.dialler.v1.ZoneFigures"][];
        };
        /** @description The lead of a call. */
        "trunkline.dialler.v1.GetDeskLeadResponse": {
            /** @description Its attempts, newest first. */
            attempts: components["schemas"]["trunkline.dialler.v1.AttemptView"][];
            /** @description The lead. */
            lead?: components["schemas"]["trunkline.dialler.v1.LeadView"];
            /** @description What the portal calls its campaign; may be empty. */
            title: string;
        };
        /** @description The steps from rows to results. Each step is the one before, less its losses. */
        "trunkline.dialler.v1.GetFunnelResponse": {
            /** @description The reached leads by their last wrap-up code, most frequent first; the name is empty without a code. */
            results: components["schemas"]["trunkline.dialler.v1.NamedCount"][];
            /**
             * Format: uint64
             * @description The rows of all imported lists.
             */
            rowCount: string;
            /** @description `leads`, `callable`, `dialled` and `reached`, in this order. */
            steps: components["schemas"]["trunkline.dialler.v1.FunnelStep"][];
        };
        /** @description Asks for an import. */
        "trunkline.dialler.v1.ImportListRequest": {
            /** @description The campaign, `cpg_…`. */
            campaignId?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description How to read it. */
            format?: components["schemas"]["trunkline.dialler.v1.ListFormat"];
            /** @description What the list is called, such as the name of its file: at most 200 characters, and no personal data. */
            title?: string;
            /** @description The upload. */
            uploadId?: string;
        };
        /** @description The list. */
        "trunkline.dialler.v1.ImportListResponse": {
            /** @description As ListLeadLists shows it. */
            list?: components["schemas"]["trunkline.dialler.v1.LeadList"];
            /** @description Whether the campaign had this list already. */
            repeatedImport: boolean;
        };
        /** @description One cell of a lead's row. */
        "trunkline.dialler.v1.LeadCell": {
            /** @description Its heading. */
            column: string;
            /** @description Its value. */
            text: string;
        };
        /** @description The verdict on one lead. */
        "trunkline.dialler.v1.LeadExplanation": {
            /**
             * Format: uint64
             * @description With `yes` for the present: the leads that come first, counted up to 10,000.
             */
            aheadCount: string;
            /** @description `yes`, `not_before`, `not_now` (until something changes) or `never`. */
            answer: string;
            /** @description Its attempts up to that instant, newest first. */
            attempts: components["schemas"]["trunkline.dialler.v1.AttemptView"][];
            /**
             * @description With `never`: why.
             * @enum {string}
             */
            closeReason: "CLOSE_REASON_UNSPECIFIED" | "CLOSE_REASON_RESULT" | "CLOSE_REASON_DELIVERED" | "CLOSE_REASON_OUT_OF_ATTEMPTS" | "CLOSE_REASON_WRONG_NUMBER" | "CLOSE_REASON_SUPPRESSED" | "CLOSE_REASON_REGISTERED" | "CLOSE_REASON_NO_CONSENT" | "CLOSE_REASON_WITHDRAWN" | "CLOSE_REASON_ERASED" | "CLOSE_REASON_UNDELIVERED";
            /** @description Every check, also those that passed. */
            findings: components["schemas"]["trunkline.dialler.v1.RuleFinding"][];
            /** @description The lead. */
            lead?: components["schemas"]["trunkline.dialler.v1.LeadView"];
            /**
             * Format: int64
             * @description With `not_before`: Unix time from which it may be called.
             */
            nextAtMs: string;
            /** @description The answer in English. With `yes`, also why the lead was not called all the same. */
            summary: string;
        };
        /** @description A list. Once it is imported, its rows are the sum of the taken, merged and refused ones. */
        "trunkline.dialler.v1.LeadList": {
            /** @description The names of its columns. */
            columns: string[];
            /** @description Why the import failed. */
            error: string;
            /**
             * Format: int64
             * @description Unix time of the end of the import; zero before.
             */
            importedAtMs: string;
            /** @description Its id, `lst_…`. */
            listId: string;
            /**
             * Format: uint64
             * @description Rows of a person who was a lead already.
             */
            mergedCount: string;
            /**
             * Format: uint64
             * @description Rows that cannot be used.
             */
            refusedCount: string;
            /** @description The remarks on its rows; empty during the import. */
            remarks: components["schemas"]["trunkline.dialler.v1.RemarkCount"][];
            /**
             * Format: uint64
             * @description The rows below the header.
             */
            rowCount: string;
            /** @description `importing`, `imported`, `failed` or `withdrawn`. Only the leads of an imported list are called. */
            state: string;
            /**
             * Format: uint64
             * @description Rows that became leads.
             */
            takenCount: string;
            /** @description What it is called. */
            title: string;
        };
        /** @description A row of a list. */
        "trunkline.dialler.v1.LeadRow": {
            /** @description As the client sent them; none once they are erased. */
            cells: string[];
            /** @description `taken`, `merged` or `refused`. */
            fate: string;
            /** @description The lead, `led_…`; empty for a refused row. */
            leadId: string;
            /**
             * Format: uint64
             * @description Its line in the file, from 1.
             */
            lineNumber: string;
            /** @description In E.164 form; only in a preview. */
            numbers: string[];
            /** @description The words of the remarks after the first. */
            otherRemarks: string[];
            /** @description The word for why it was refused, or for a notice; empty when there is nothing to say. */
            remark: string;
            /** @description All its remarks as English sentences. */
            remarkText: string;
        };
        /** @description The values of a lead. */
        "trunkline.dialler.v1.LeadValues": {
            /** @description By column. */
            values?: Record<string, never>;
        };
        /** @description A person on a list. */
        "trunkline.dialler.v1.LeadView": {
            /** @description Its attempts that count. */
            attemptCount: number;
            /**
             * Format: int64
             * @description Unix time of an agreed callback; 0 if there is none.
             */
            callbackAtMs: string;
            /** @description The campaign, `cpg_…`. */
            campaignId: string;
            /** @description Its row. */
            cells: components["schemas"]["trunkline.dialler.v1.LeadCell"][];
            /** @description The company, `cmp_…`. */
            companyId: string;
            /** @description The lead, `led_…`. */
            leadId: string;
            /**
             * Format: uint64
             * @description The line of its row.
             */
            lineNumber: string;
            /** @description The list, `lst_…`. */
            listId: string;
            /** @description The cells that hold a name. */
            name: string;
            /** @description Its numbers or addresses; none after an erasure. */
            numbers: string[];
            /** @description Where the person may be (ISO 3166). */
            regions: string[];
            /** @description The zones that its row or its numbers give. */
            timeZones: string[];
        };
        /** @description Takes a number off the do-not-call list. */
        "trunkline.dialler.v1.LiftSuppressionRequest": {
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The number with `+` and its country code, or an e-mail address. */
            number?: string;
        };
        /** @description The number is not on the list. */
        "trunkline.dialler.v1.LiftSuppressionResponse": {
            /** @description Whether it was before. */
            lifted: boolean;
        };
        /** @description All campaigns. */
        "trunkline.dialler.v1.ListAllCampaignsResponse": {
            /** @description By company. */
            campaigns: components["schemas"]["trunkline.dialler.v1.CampaignView"][];
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
        };
        /** @description A company's campaigns. */
        "trunkline.dialler.v1.ListCampaignsResponse": {
            /** @description In the order of the configuration. */
            campaigns: components["schemas"]["trunkline.dialler.v1.CampaignView"][];
        };
        /** @description A column of a list. */
        "trunkline.dialler.v1.ListColumn": {
            /** @description As in the header; `column 1` and so on in a file without one. */
            name: string;
            /**
             * @description `number`, `key`, `name`, `zone`, `region`, `consent`, `email`, `do_not_call`, `status`, `phone_code`, `area_code`,
             *     `country` or `other`.
             */
            role: string;
        };
        /** @description How a file is read. What is left empty is found out. */
        "trunkline.dialler.v1.ListFormat": {
            /** @description The roles of columns whose names do not tell them. */
            columns: components["schemas"]["trunkline.dialler.v1.ListColumn"][];
            /** @description The ISO 3166 code for numbers without a country code; that of the campaign's caller id when empty. */
            country: string;
            /** @description A code page such as `windows-1251`; UTF-8 when empty. A byte-order mark overrides it. */
            encoding: string;
            /** @description The sheet of a workbook; the first when empty. */
            sheet: string;
        };
        /** @description The lists. */
        "trunkline.dialler.v1.ListLeadListsResponse": {
            /** @description Newest first. */
            lists: components["schemas"]["trunkline.dialler.v1.LeadList"][];
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
        };
        /** @description An agent's preview campaigns. */
        "trunkline.dialler.v1.ListPreviewCampaignsResponse": {
            /** @description By company. */
            campaigns: components["schemas"]["trunkline.dialler.v1.PreviewCampaign"][];
        };
        /** @description A page of rows. */
        "trunkline.dialler.v1.ListRowsResponse": {
            /** @description Whether further rows follow. */
            more: boolean;
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
            /** @description By line number. */
            rows: components["schemas"]["trunkline.dialler.v1.LeadRow"][];
        };
        /** @description The rule sets. */
        "trunkline.dialler.v1.ListRuleSetsResponse": {
            /** @description The presets; `rul_uk` is `preset: uk`. All need a lawyer's check. */
            presets: components["schemas"]["trunkline.directory.v1.RuleSet"][];
            /** @description Those in effect. */
            ruleSets: components["schemas"]["trunkline.directory.v1.RuleSet"][];
        };
        /** @description A page of the do-not-call list. */
        "trunkline.dialler.v1.ListSuppressionsResponse": {
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
            /** @description At most 200, in no meaningful order. */
            suppressions: components["schemas"]["trunkline.dialler.v1.SuppressedNumber"][];
        };
        /** @description A part of a copy. All parts of a copy have the same date, and a part may be repeated. */
        "trunkline.dialler.v1.LoadRegistryRequest": {
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /**
             * Format: int64
             * @description Unix time at which the copy was made.
             */
            datedAtMs?: string;
            /** @description Whether the copy is complete with this part. */
            last?: boolean;
            /** @description At most 10,000, with `+` and the country code. One that is malformed refuses the part. */
            numbers?: string[];
            /** @description The registry, as a rule set names it. */
            registry?: string;
        };
        /** @description The part is durable. */
        "trunkline.dialler.v1.LoadRegistryResponse": Record<string, never>;
        /** @description An agent's key. */
        "trunkline.dialler.v1.MarkAttemptRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The contact of the attempt, `ctc_…`. */
            contactId?: string;
            /**
             * Format: int64
             * @description For a later call: Unix time of it, within 366 days and the lead's calling hours.
             */
            dueAtMs?: string;
            /**
             * @description Which key.
             * @enum {string}
             */
            mark?: "ATTEMPT_MARK_UNSPECIFIED" | "ATTEMPT_MARK_MACHINE" | "ATTEMPT_MARK_CALL_LATER" | "ATTEMPT_MARK_NEVER_AGAIN";
        };
        /** @description The mark is durable. */
        "trunkline.dialler.v1.MarkAttemptResponse": Record<string, never>;
        /** @description How often something occurs. */
        "trunkline.dialler.v1.NamedCount": {
            /**
             * Format: uint64
             * @description How often.
             */
            count: string;
            /** @description An outcome, a reason, or a wrap-up code. */
            name: string;
        };
        /** @description A running preview campaign. */
        "trunkline.dialler.v1.PreviewCampaign": {
            /** @description The campaign, `cpg_…`. */
            campaignId: string;
            /** @description The company, `cmp_…`. */
            companyId: string;
            /** @description Whether a lead's turn has come. */
            due: boolean;
            /** @description What the portal calls it; may be empty. */
            title: string;
        };
        /** @description Asks how a file would be read. */
        "trunkline.dialler.v1.PreviewListRequest": {
            /** @description The campaign, `cpg_…`. */
            campaignId?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description How to read it. */
            format?: components["schemas"]["trunkline.dialler.v1.ListFormat"];
            /** @description The upload. */
            uploadId?: string;
        };
        /** @description The beginning of a file as it would be imported. */
        "trunkline.dialler.v1.PreviewListResponse": {
            /** @description The leads of the counted rows that would not be called. */
            closedLeads: components["schemas"]["trunkline.dialler.v1.ClosedLeadCount"][];
            /** @description How it is read, with every column. */
            format?: components["schemas"]["trunkline.dialler.v1.ListFormat"];
            /**
             * Format: uint64
             * @description Those that would join a lead.
             */
            mergedCount: string;
            /** @description Whether the file has more rows than were counted. */
            more: boolean;
            /** @description Why it cannot be imported like this; empty when it can. */
            obstacle: string;
            /**
             * Format: uint64
             * @description Those that cannot be used.
             */
            refusedCount: string;
            /** @description The remarks on the counted rows. */
            remarks: components["schemas"]["trunkline.dialler.v1.RemarkCount"][];
            /** @description Whether the campaign has this list already, so that an import changes nothing. Not known when `more` is set. */
            repeatedImport: boolean;
            /** @description The first 20 rows. None has a lead. */
            rows: components["schemas"]["trunkline.dialler.v1.LeadRow"][];
            /** @description The sheets of a workbook. */
            sheets: string[];
            /**
             * Format: uint64
             * @description Of the first 10,000 rows, those that would become leads.
             */
            takenCount: string;
        };
        /** @description A consent, or its withdrawal. */
        "trunkline.dialler.v1.RecordConsentRequest": {
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /**
             * Format: int64
             * @description Unix time at which the person gave or withdrew it; 0 for now.
             */
            givenAtMs?: string;
            /** @description Whether it was given. */
            granted?: boolean;
            /** @description The number with `+` and its country code, or an e-mail address. */
            number?: string;
            /** @description Where the proof is kept, such as `web form 4711`: at most 200 bytes, and no personal data. */
            proof?: string;
        };
        /** @description The consent is recorded. */
        "trunkline.dialler.v1.RecordConsentResponse": Record<string, never>;
        /** @description The rows with one fate and one remark. A row with several remarks counts for each. */
        "trunkline.dialler.v1.RemarkCount": {
            /** @description `taken`, `merged` or `refused`. */
            fate: string;
            /**
             * Format: uint64
             * @description The line of the first of them.
             */
            firstLineNumber: string;
            /** @description The word of the remark. */
            remark: string;
            /** @description The same as an English sentence. */
            remarkText: string;
            /**
             * Format: uint64
             * @description How many rows.
             */
            rowCount: string;
        };
        /** @description One reason for or against a call. */
        "trunkline.dialler.v1.RuleFinding": {
            /**
             * Format: int64
             * @description Unix time at which it allows the call again; or else that of the consent, the suppression, the registry copy or the
             *     end of the hours; or 0.
             */
            atMs: string;
            /** @description Whether it allows the call. */
            passed: boolean;
            /**
             * @description What it is about: `lead`, `campaign`, `do_not_call`, `registry`, `number`, `consent`, `attempts`, `turn`, `lock`,
             *     `limit`, `agent_waiting`, `hours`, `coverage`, `mode`, `ring`, `caller_id`, `opt_out_key` or `registry_age`.
             */
            rule: string;
            /** @description The rule set that asks for it, `rul_…`; may be empty. */
            ruleSetId: string;
            /** @description The finding in English, with the lead's local times. */
            text: string;
            /** @description For `attempts` and `limit`: how many are used. */
            usedCount: number;
            /** @description For `attempts` and `limit`: how many are allowed. */
            usedCountMax: number;
        };
        /** @description An entry of a do-not-call list. */
        "trunkline.dialler.v1.SuppressedNumber": {
            /** @description The number; empty after its erasure or retention. The entry still holds. */
            number: string;
            /**
             * @description What put it there.
             * @enum {string}
             */
            source: "SUPPRESSION_SOURCE_UNSPECIFIED" | "SUPPRESSION_SOURCE_CLIENT" | "SUPPRESSION_SOURCE_AGENT" | "SUPPRESSION_SOURCE_OPT_OUT" | "SUPPRESSION_SOURCE_NETWORK";
            /**
             * Format: int64
             * @description Unix time of that.
             */
            suppressedAtMs: string;
        };
        /** @description Numbers that the company must not call. */
        "trunkline.dialler.v1.SuppressNumbersRequest": {
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description At most 1,000, with `+` and the country code, or e-mail addresses. One that is malformed refuses all. */
            numbers?: string[];
        };
        /** @description The numbers are on the list. */
        "trunkline.dialler.v1.SuppressNumbersResponse": {
            /** @description How many were not before. */
            addedCount: number;
            /** @description Those of `numbers` that no list would take, such as one that lacks a digit. They bar no lead. */
            doubtfulNumbers: string[];
        };
        /** @description Starts or pauses a campaign. */
        "trunkline.dialler.v1.SwitchCampaignRequest": {
            /** @description The campaign, `cpg_…`. */
            campaignId?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description Whether it is to dial. */
            running?: boolean;
        };
        /** @description The switch is durable. */
        "trunkline.dialler.v1.SwitchCampaignResponse": Record<string, never>;
        /** @description Asks for the next lead. */
        "trunkline.dialler.v1.TakePreviewRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The campaign, `cpg_…`. */
            campaignId?: string;
        };
        /** @description The next lead. */
        "trunkline.dialler.v1.TakePreviewResponse": {
            /**
             * Format: int64
             * @description Unix time until which no other agent gets it.
             */
            heldUntilMs: string;
            /** @description Absent when no lead may be called now. */
            lead?: components["schemas"]["trunkline.dialler.v1.LeadView"];
        };
        /** @description A part of a file. */
        "trunkline.dialler.v1.UploadListPartRequest": {
            /**
             * Format: uint64
             * @description The size of the whole file: at most 500,000,000 bytes.
             */
            byteCount?: string;
            /** @description The campaign, `cpg_…`. */
            campaignId?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description At most 524,288 bytes. */
            content?: string;
            /**
             * Format: uint64
             * @description Where this part begins. A part may be sent again.
             */
            offset?: string;
            /** @description Empty for the first part; then as its answer says. */
            uploadId?: string;
        };
        /** @description The state of an upload. */
        "trunkline.dialler.v1.UploadListPartResponse": {
            /**
             * Format: uint64
             * @description The offset of the next part.
             */
            receivedByteCount: string;
            /** @description Its id. */
            uploadId: string;
        };
        /** @description Names a person by exactly one of `number`, `key` and `lead_id`. */
        "trunkline.dialler.v1.WithdrawLeadRequest": {
            /** @description The campaign, `cpg_…`. */
            campaignId?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The client's key for the person. */
            key?: string;
            /** @description The lead, `led_…`. */
            leadId?: string;
            /** @description The number with `+` and its country code, or an e-mail address. */
            number?: string;
        };
        /** @description The leads get no further permit. */
        "trunkline.dialler.v1.WithdrawLeadResponse": {
            /** @description How many were still to be called. */
            withdrawnCount: number;
        };
        /** @description Takes a list back. */
        "trunkline.dialler.v1.WithdrawListRequest": {
            /** @description The campaign, `cpg_…`. */
            campaignId?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The list, `lst_…`. */
            listId?: string;
        };
        /** @description No lead of the list gets a further permit. */
        "trunkline.dialler.v1.WithdrawListResponse": Record<string, never>;
        /** @description The attempts in one zone that has one source. */
        "trunkline.dialler.v1.ZoneFigures": {
            /**
             * Format: uint64
             * @description Calls and notices that were placed.
             */
            attemptCount: string;
            /** @description The earliest time of day there, `HH:MM`. */
            earliestLocalTime: string;
            /** @description The latest. */
            latestLocalTime: string;
            /** @description As in `PermitEvidence.zone_sources`. */
            source: string;
            /** @description The IANA name. */
            timeZone: string;
        };
        /** @description Acknowledges alerts. */
        "trunkline.directory.v1.AcknowledgeAlertsRequest": {
            /** @description The agents, `agt_…`, for a kind that is about agents; at most 10,000. An agent's next break is not covered. */
            agentIds?: string[];
            /** @description The author. Required, at most 128 bytes. */
            author?: string;
            /**
             * Format: int64
             * @description For how long: one minute to 12 hours; zero for 15 minutes.
             */
            forMs?: string;
            /**
             * @description Their kind.
             * @enum {string}
             */
            kind?: "ALERT_KIND_UNSPECIFIED" | "ALERT_KIND_LONG_WAIT" | "ALERT_KIND_QUEUE_STOPPED" | "ALERT_KIND_SERVICE_LEVEL" | "ALERT_KIND_UNREACHABLE" | "ALERT_KIND_LONG_BREAK" | "ALERT_KIND_INBOX_FAILING" | "ALERT_KIND_CERTIFICATIONS_ENDING";
            /** @description The queues, `que_…`, for a kind that is about queues; at most 10,000. */
            queueIds?: string[];
            /** @description Ends the acknowledgement instead. */
            withdrawn?: boolean;
        };
        /** @description The acknowledgement is in the log. */
        "trunkline.directory.v1.AcknowledgeAlertsResponse": {
            /**
             * Format: int64
             * @description Unix time at which it ends.
             */
            expiresAtMs: string;
        };
        /** @description A key to make. */
        "trunkline.directory.v1.AddApiKeyRequest": {
            /** @description As in AddPersonRequest. */
            author?: string;
            /** @description The only company that the key may see, `cmp_…`; empty for a key of the operator. */
            companyId?: string;
            /**
             * Format: int64
             * @description Unix time at which the key ends; zero for never.
             */
            expiresAtMs?: string;
            /** @description The operator's name for it, at most 100 bytes. */
            name?: string;
        };
        /** @description The key is there. */
        "trunkline.directory.v1.AddApiKeyResponse": {
            /** @description What is known of it. */
            key?: components["schemas"]["trunkline.directory.v1.ApiKeyView"];
            /** @description The key itself. Only its digest is stored. */
            secret: string;
        };
        /** @description A person to add. */
        "trunkline.directory.v1.AddPersonRequest": {
            /** @description The agent that the person is, `agt_…`. Needed for the role of an agent. */
            agentId?: string;
            /** @description The author of the change; the person who asks, or the name of the key, when empty. */
            author?: string;
            /** @description What a manager or a reader sees, `cmp_…`. Needed for these roles. It limits a supervisor to these companies. */
            companies?: string[];
            /** @description The language of the portal, as `de`; empty for that of the browser. */
            language?: string;
            /** @description What the person types to sign in: an e-mail address or a word. Capital letters count as small ones. */
            login?: string;
            /** @description The displayed name. */
            name?: string;
            /**
             * @description What the person may do.
             * @enum {string}
             */
            role?: "ROLE_UNSPECIFIED" | "ROLE_ADMINISTRATOR" | "ROLE_SUPERVISOR" | "ROLE_AGENT" | "ROLE_MANAGER" | "ROLE_READER" | "ROLE_EVALUATOR";
            /** @description The person at an identity provider, as `corp:00u1a2b3`; empty for none. */
            subject?: string;
            /** @description The teams that a supervisor is limited to, `tem_…`; empty for no limit. */
            teams?: string[];
        };
        /** @description The person is there. */
        "trunkline.directory.v1.AddPersonResponse": {
            /** @description As it is now. */
            person?: components["schemas"]["trunkline.directory.v1.PersonView"];
        };
        /** @description An agent's last certification for a company. */
        "trunkline.directory.v1.AgentCertification": {
            /** @description The agent, `agt_…`. */
            agentId: string;
            /** @description The trainer who granted it; empty after an exam. */
            author: string;
            /**
             * Format: int64
             * @description Unix time of its end: the expiry, the revocation, or the end of the grace period of a newer exam.
             */
            endsAtMs: string;
            /** @description The version of the exam that it is for. */
            examVersion: number;
            /**
             * Format: int64
             * @description Unix time at which it was granted; zero when the agent never had one.
             */
            grantedAtMs: string;
            /** @description Whether it was revoked. */
            revoked: boolean;
            /** @description Whether it is valid now. */
            valid: boolean;
        };
        /** @description Why an agent was left out. */
        "trunkline.directory.v1.AgentRefusal": {
            /** @description The agent, `agt_…`. */
            agentId: string;
            /** @description The cause in words. */
            reason: string;
        };
        /** @description A skill at a level. */
        "trunkline.directory.v1.AgentSkill": {
            /** @description From 1 to 10; zero for 10. */
            level?: number;
            /** @description The skill, `skl_…`. */
            skillId?: string;
        };
        /** @description A key of the REST interface. */
        "trunkline.directory.v1.ApiKeyView": {
            /** @description The only company that the key may see, `cmp_…`; empty for a key of the operator. */
            companyId: string;
            /**
             * Format: int64
             * @description Unix time at which the key ends; zero for never.
             */
            expiresAtMs: string;
            /** @description Whether documents leave the key alone, because the last change was made here. */
            kept: boolean;
            /** @description The address from which it was used then. */
            lastAddress: string;
            /**
             * Format: int64
             * @description Unix time of the last use, to the hour; zero when none is known.
             */
            lastUsedAtMs: string;
            /** @description The operator's name for the key. */
            name: string;
            /**
             * Format: int64
             * @description Unix time until which the key before the last rotation counts too; zero when it does not.
             */
            previousUntilMs: string;
        };
        /** @description A change set to apply. */
        "trunkline.directory.v1.ApplyChangeSetRequest": {
            /** @description The author of the change; the person who asks, or the name of the key, when empty. */
            author?: string;
            /** @description Why the revision is made, for the history; at most 500 bytes. */
            comment?: string;
            /** @description Each definition that the plan retires, as `queue que_summer`. A removal that is not listed refuses the request. */
            confirmedRemovals?: string[];
            /** @description At most 20,000 edits, one for each definition. */
            edits?: components["schemas"]["trunkline.directory.v1.Edit"][];
            /**
             * Format: int64
             * @description Unix time from which it counts; zero for now.
             */
            effectiveAtMs?: string;
        };
        /** @description The result. */
        "trunkline.directory.v1.ApplyChangeSetResponse": {
            /** @description The changes in words. */
            changes: components["schemas"]["trunkline.directory.v1.Change"][];
            /** @description What it did, or why it was not applied. */
            plan?: components["schemas"]["trunkline.directory.v1.ChangeSetPlan"];
            /**
             * Format: uint64
             * @description The new revision; zero when nothing was applied.
             */
            revision: string;
        };
        /** @description A document to apply. */
        "trunkline.directory.v1.ApplyDirectoryRequest": {
            /** @description The author of the change. */
            author?: string;
            /**
             * Format: uint64
             * @description The revision with which the plan was compared. The request is refused when another revision was applied since.
             */
            baseRevision?: string;
            /** @description Why the revision is made, for the history; at most 500 bytes. */
            comment?: string;
            /** @description The document in YAML. */
            document?: string;
            /**
             * Format: int64
             * @description Unix time from which the revision applies; zero for now. It may not be in the past.
             */
            effectiveAtMs?: string;
            /** @description The name of the document, for the places of problems. */
            fileName?: string;
            /** @description Whether the definitions in the document override what the portal changed last. */
            forced?: boolean;
            /**
             * Format: uint64
             * @description A planned revision whose place it takes, with all others of its date; zero for none.
             */
            withdrawsRevision?: string;
        };
        /** @description The result. */
        "trunkline.directory.v1.ApplyDirectoryResponse": {
            /** @description The changes. */
            changes: components["schemas"]["trunkline.directory.v1.Change"][];
            /** @description Possible mistakes that do not prevent the document from being applied. */
            notices: components["schemas"]["trunkline.directory.v1.Problem"][];
            /** @description The reasons why the document was not applied; empty when it was. */
            problems: components["schemas"]["trunkline.directory.v1.Problem"][];
            /**
             * Format: uint64
             * @description The new revision; the base revision when nothing changed.
             */
            revision: string;
        };
        /** @description Approves a proposal. */
        "trunkline.directory.v1.ApproveProposalRequest": {
            /** @description The author. Required; the gateway fills it in for a person. */
            author?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The `digest` of the proposal that the author has read. */
            digest?: string;
            /** @description The proposal, `prp_…`. */
            proposalId?: string;
            /** @description A comment; at most 500 bytes. */
            reason?: string;
        };
        /** @description The approval is in the log. */
        "trunkline.directory.v1.ApproveProposalResponse": {
            /** @description The proposal as it is now. */
            proposal?: components["schemas"]["trunkline.directory.v1.ProposalView"];
        };
        "trunkline.directory.v1.Band": {
            aboveCount: number;
            /** Format: int64 */
            aboveMs: string;
            flat?: components["schemas"]["trunkline.common.v1.Money"];
            price?: components["schemas"]["trunkline.common.v1.Money"];
        };
        "trunkline.directory.v1.Bitrix24": {
            createsLeads: boolean;
            defaultUserNumber: number;
            users: components["schemas"]["trunkline.directory.v1.Bitrix24User"][];
        };
        "trunkline.directory.v1.Bitrix24User": {
            agentId: string;
            userNumber: number;
        };
        "trunkline.directory.v1.Calendar": {
            calendarId: string;
            closedDates: string[];
            name: string;
            open: components["schemas"]["trunkline.directory.v1.OpeningSpan"][];
            openDates: components["schemas"]["trunkline.directory.v1.OpenDate"][];
            specialDays: components["schemas"]["trunkline.directory.v1.SpecialDay"][];
            timeZone: string;
        };
        "trunkline.directory.v1.CallLimit": {
            /** @enum {string} */
            event: "LIMITED_EVENT_UNSPECIFIED" | "LIMITED_EVENT_ATTEMPTS" | "LIMITED_EVENT_CONVERSATIONS" | "LIMITED_EVENT_MESSAGES" | "LIMITED_EVENT_REFUSALS";
            eventCountMax: number;
            /** @enum {string} */
            scope: "LIMIT_SCOPE_UNSPECIFIED" | "LIMIT_SCOPE_PERSON" | "LIMIT_SCOPE_LEAD";
            wholeDays: boolean;
            /** Format: int64 */
            withinMs: string;
        };
        "trunkline.directory.v1.Campaign": {
            abandonLimitBasisPoints: number;
            abandonPrompt: string;
            attemptCountMax: number;
            callerId: string;
            campaignId: string;
            closingCodes: string[];
            doNotCallCodes: string[];
            flowId: string;
            hours: components["schemas"]["trunkline.directory.v1.OpeningSpan"][];
            inboxId: string;
            keepFreeCount: number;
            lineCountMax: number;
            /** @enum {string} */
            mode: "DIAL_MODE_UNSPECIFIED" | "DIAL_MODE_AGENTLESS" | "DIAL_MODE_PREVIEW" | "DIAL_MODE_PROGRESSIVE" | "DIAL_MODE_PREDICTIVE";
            optOutKey: string;
            optOutPrompt: string;
            perSecondCountMax: number;
            /** @enum {string} */
            purpose: "CAMPAIGN_PURPOSE_UNSPECIFIED" | "CAMPAIGN_PURPOSE_SALES" | "CAMPAIGN_PURPOSE_SURVEY" | "CAMPAIGN_PURPOSE_NOTICE" | "CAMPAIGN_PURPOSE_DEBT";
            queueId: string;
            refusalCodes: string[];
            retry?: components["schemas"]["trunkline.directory.v1.RetryDelays"];
            /** Format: int64 */
            ringMs: string;
            subject: string;
            successCodes: string[];
            text: string;
            timeZone: string;
            title: string;
            trunkId: string;
            waitingCountMax: number;
        };
        /** @description Why a cell is refused. */
        "trunkline.directory.v1.CellProblem": {
            /** @description The cause for programs, as `TEAM_UNKNOWN`. */
            code: string;
            /** @description Its column, from 1; zero when the file lacks the column. */
            columnNumber: number;
            /** @description The cause in words. */
            reason: string;
            /** @description The skill, row or agent that the cause names. */
            subject: string;
            /** @description A value of the cell that would be accepted; may be empty. */
            suggestion: string;
        };
        /** @description A queue whose skilled agents all lose their certification. */
        "trunkline.directory.v1.CertificationWarning": {
            /**
             * Format: int64
             * @description Unix time at which the last certification ends; zero when there is none now.
             */
            endsAtMs: string;
            /** @description The queue, `que_…`. */
            queueId: string;
        };
        /** @description One difference between the present configuration and the document. */
        "trunkline.directory.v1.Change": {
            /** @description The company whose approval it waits for, `cmp_…`; empty for a change that applies. */
            approverCompanyId: string;
            /** @description The difference in words: `offer_timeout 15 s → 20 s`. */
            detail: string;
            /** @description Whether a person should be asked before: it removes a company, a contract, or all API keys there were. */
            grave: boolean;
            /**
             * @description What happens to the definition.
             * @enum {string}
             */
            kind: "CHANGE_KIND_UNSPECIFIED" | "CHANGE_KIND_ADDED" | "CHANGE_KIND_CHANGED" | "CHANGE_KIND_RETIRED";
            /** @description The id of the definition, as `que_aurora`. */
            subjectKey: string;
            /** @description The kind of the definition, as `queue`. */
            subjectKind: string;
        };
        /** @description A change of the skills of some agents. Their other skills stay. */
        "trunkline.directory.v1.ChangeAgentSkillsRequest": {
            /** @description The agents, `agt_…`; at most 5,000. */
            agentIds?: string[];
            /** @description The author of the change; the person who asks, or the name of the key, when empty. */
            author?: string;
            /** @description Skills to take away, `skl_…`. */
            removedSkillIds?: string[];
            /** @description Skills to add, or to set to another level. */
            skills?: components["schemas"]["trunkline.directory.v1.AgentSkill"][];
        };
        /** @description The result. */
        "trunkline.directory.v1.ChangeAgentSkillsResponse": {
            /** @description The changes in words. */
            changes: components["schemas"]["trunkline.directory.v1.Change"][];
            /** @description The agents that were left out. */
            refusals: components["schemas"]["trunkline.directory.v1.AgentRefusal"][];
            /**
             * Format: uint64
             * @description The new revision; zero when nothing changed.
             */
            revision: string;
        };
        /** @description What a person is to be. */
        "trunkline.directory.v1.ChangePersonRequest": {
            /** @description As in AddPersonRequest. */
            agentId?: string;
            /** @description As in AddPersonRequest. */
            author?: string;
            /** @description As in AddPersonRequest. */
            companies?: string[];
            /** @description As in AddPersonRequest. */
            language?: string;
            /** @description The login of the person. It never changes. */
            login?: string;
            /** @description The displayed name. */
            name?: string;
            /**
             * @description What the person may do.
             * @enum {string}
             */
            role?: "ROLE_UNSPECIFIED" | "ROLE_ADMINISTRATOR" | "ROLE_SUPERVISOR" | "ROLE_AGENT" | "ROLE_MANAGER" | "ROLE_READER" | "ROLE_EVALUATOR";
            /** @description As in AddPersonRequest. */
            subject?: string;
            /** @description The teams that a supervisor is limited to, `tem_…`; empty for no limit. */
            teams?: string[];
        };
        /** @description The person is changed. */
        "trunkline.directory.v1.ChangePersonResponse": {
            /** @description As it is now. */
            person?: components["schemas"]["trunkline.directory.v1.PersonView"];
        };
        /** @description What a change set does. */
        "trunkline.directory.v1.ChangeSetPlan": {
            /** @description Keys that need a new decision. */
            conflicts: components["schemas"]["trunkline.directory.v1.Conflict"][];
            /** @description The differences, removals first; empty when there are problems or conflicts. */
            differences: components["schemas"]["trunkline.directory.v1.Difference"][];
            /** @description Possible mistakes that it would introduce. */
            notices: components["schemas"]["trunkline.directory.v1.FieldProblem"][];
            /** @description The reasons why it cannot be applied. */
            problems: components["schemas"]["trunkline.directory.v1.FieldProblem"][];
        };
        "trunkline.directory.v1.ChannelRule": {
            /** @enum {string} */
            channel: "CHANNEL_UNSPECIFIED" | "CHANNEL_CHAT" | "CHANNEL_EMAIL" | "CHANNEL_TASK";
            contactCountMax: number;
            interruptedBy: ("CHANNEL_UNSPECIFIED" | "CHANNEL_CHAT" | "CHANNEL_EMAIL" | "CHANNEL_TASK")[];
        };
        /** @description A key that another revision changed after the author saw it. */
        "trunkline.directory.v1.Conflict": {
            /** @description The author of that revision. */
            author: string;
            /** @description The value in force, as JSON. */
            currentJson: string;
            /** @description The key of the definition; empty when the whole definition was added or removed. */
            field: string;
            /** @description Its id, number, name or login; of a contract also the version, as `ctr_aurora/2`. */
            key: string;
            /** @description The kind of the definition, as `queue`. */
            kind: string;
            /**
             * Format: uint64
             * @description The last revision that changed the definition.
             */
            revision: string;
        };
        "trunkline.directory.v1.Credit": {
            bonus: boolean;
            contactCountMax: number;
            limitBasisPoints: number;
            pointBasisPoints: number;
            prices: string[];
            term: string;
            wholePoints: boolean;
        };
        /** @description One definition. */
        "trunkline.directory.v1.Definition": {
            /** @description The company of a queue, flow, number, script or contract, `cmp_…`. */
            companyId: string;
            /** @description A JSON object with its keys, as in a document. Keys with their default value are left out. */
            json: string;
            /** @description Its id, number, name or login; of a contract also the version, as `ctr_aurora/2`. */
            key: string;
            /** @description The kind of the definition, as `queue`. */
            kind: string;
        };
        /** @description A definition before and after a change. */
        "trunkline.directory.v1.Difference": {
            /** @description The definition after; empty when it is retired. */
            afterJson: string;
            /** @description In a plan: the company whose approval it waits for, `cmp_…`; empty for a change that applies. */
            approverCompanyId: string;
            /** @description The definition before, as in Definition; empty when it is added. */
            beforeJson: string;
            /**
             * @description What happens to it.
             * @enum {string}
             */
            change: "CHANGE_KIND_UNSPECIFIED" | "CHANGE_KIND_ADDED" | "CHANGE_KIND_CHANGED" | "CHANGE_KIND_RETIRED";
            /** @description The company of a queue, flow, number, script or contract, `cmp_…`. */
            companyId: string;
            /** @description The keys that a document set, and that documents leave alone after this change. */
            fieldsTakenOver: string[];
            /** @description Its id, number, name or login; of a contract also the version, as `ctr_aurora/2`. */
            key: string;
            /** @description The kind of the definition, as `queue`. */
            kind: string;
            /** @description Whether its password or key changes too. */
            secretChanged: boolean;
        };
        /** @description The name of a company, queue, skill or agent. */
        "trunkline.directory.v1.DisplayName": {
            /**
             * @description The channel of a queue.
             * @enum {string}
             */
            channel: "CHANNEL_UNSPECIFIED" | "CHANNEL_CHAT" | "CHANNEL_EMAIL" | "CHANNEL_TASK";
            /** @description The company of a queue, `cmp_…`; empty for the other kinds. */
            companyId: string;
            /** @description The id, as `que_aurora`. */
            id: string;
            /** @description The current name, or the last one. */
            name: string;
            /** @description Whether the configuration no longer has it. */
            removed: boolean;
        };
        /** @description A change of one definition. */
        "trunkline.directory.v1.Edit": {
            /**
             * @description Whether the definition is added, changed or retired.
             * @enum {string}
             */
            change: "CHANGE_KIND_UNSPECIFIED" | "CHANGE_KIND_ADDED" | "CHANGE_KIND_CHANGED" | "CHANGE_KIND_RETIRED";
            /** @description The company of a new queue, flow, number, script or contract, `cmp_…`. */
            companyId: string;
            /** @description A JSON object with the keys to set, as in a document; null resets a key. Other keys keep their values. */
            json: string;
            /** @description Its id, number, name or login; of a contract also the version, as `ctr_aurora/2`. */
            key: string;
            /** @description The kind of the definition, as `queue`. */
            kind: string;
            /**
             * @description A JSON object with the values that the author saw, null for a default. A key whose value has changed since is a
             *     conflict. Keys that are missing here are overwritten.
             */
            previousJson: string;
        };
        "trunkline.directory.v1.EvaluationForm": {
            companyId: string;
            formId: string;
            groups: components["schemas"]["trunkline.directory.v1.EvaluationGroup"][];
            passBasisPoints: number;
            queueIds: string[];
            sampleCount: number;
            shares: boolean;
            title: string;
        };
        "trunkline.directory.v1.EvaluationGroup": {
            questions: components["schemas"]["trunkline.directory.v1.EvaluationQuestion"][];
            title: string;
            weight: number;
        };
        "trunkline.directory.v1.EvaluationQuestion": {
            /** @enum {string} */
            answer: "ANSWER_KIND_UNSPECIFIED" | "ANSWER_KIND_YES" | "ANSWER_KIND_NO" | "ANSWER_KIND_SCALE";
            conditionKey: string;
            conditionYes: boolean;
            /** @enum {string} */
            critical: "ERROR_CLASS_UNSPECIFIED" | "ERROR_CLASS_CUSTOMER" | "ERROR_CLASS_BUSINESS" | "ERROR_CLASS_COMPLIANCE";
            fatal: boolean;
            key: string;
            optional: boolean;
            pointCountMax: number;
            text: string;
        };
        "trunkline.directory.v1.Fee": {
            /** @enum {string} */
            due: "DUE_UNSPECIFIED" | "DUE_ONCE";
            name: string;
            price?: components["schemas"]["trunkline.common.v1.Money"];
            prorated: boolean;
            unitCount: number;
        };
        /** @description A problem or notice about a definition. */
        "trunkline.directory.v1.FieldProblem": {
            /** @description The place in the definition, as `exits[0].to.queue`; empty for all of it. */
            field: string;
            /** @description Its id, number, name or login; of a contract also the version, as `ctr_aurora/2`. */
            key: string;
            /** @description The kind of the definition, as `queue`. */
            kind: string;
            /** @description The problem in words. */
            reason: string;
        };
        /** @description The part. */
        "trunkline.directory.v1.GetAudioResponse": {
            /** @description As in StoreAudioRequest. */
            samples: string;
        };
        /** @description The document. */
        "trunkline.directory.v1.GetDocumentResponse": {
            /** @description The document in YAML. */
            document: string;
            /**
             * Format: uint64
             * @description The revision that it describes.
             */
            revision: string;
        };
        /** @description The revision. */
        "trunkline.directory.v1.GetRevisionResponse": {
            /** @description With all its differences. */
            revision?: components["schemas"]["trunkline.directory.v1.Revision"];
        };
        /** @description The division. Without shares, every site takes what it gets. */
        "trunkline.directory.v1.GetTrafficResponse": {
            /** @description By how many percents shares change in a minute. */
            percentPerMinute: number;
            /** @description The shares at this moment. */
            shares: components["schemas"]["trunkline.directory.v1.SiteShare"][];
            /** @description The shares that are wanted in the end. */
            wanted: components["schemas"]["trunkline.directory.v1.SiteShare"][];
        };
        /** @description Certifies an agent. */
        "trunkline.directory.v1.GrantCertificationRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The author. Required; the gateway fills it in for a person. */
            author?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
        };
        /** @description The certification is in the log. */
        "trunkline.directory.v1.GrantCertificationResponse": {
            /** @description The certification. */
            certification?: components["schemas"]["trunkline.directory.v1.AgentCertification"];
        };
        /** @description A person who is to choose a password. */
        "trunkline.directory.v1.InvitePersonRequest": {
            /** @description The login of the person. */
            login?: string;
            /**
             * Format: int64
             * @description For how many milliseconds the link counts, at most 7 days; zero for 3 days.
             */
            validMs?: string;
        };
        /** @description A link to hand to the person. */
        "trunkline.directory.v1.InvitePersonResponse": {
            /**
             * Format: int64
             * @description Unix time at which the link ends.
             */
            expiresAtMs: string;
            /** @description What follows the address of the portal, as `/welcome#pass-…`. It works once: a new password makes it void. */
            path: string;
        };
        /** @description The keys. */
        "trunkline.directory.v1.ListApiKeysResponse": {
            /** @description By name. */
            keys: components["schemas"]["trunkline.directory.v1.ApiKeyView"][];
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
        };
        /** @description A company's certifications. */
        "trunkline.directory.v1.ListCertificationsResponse": {
            /** @description The agents that a queue of the company could ring, and those who have had a certification, by id. */
            agents: components["schemas"]["trunkline.directory.v1.AgentCertification"][];
            /** @description The title of the company's exam; empty when it has none. */
            examTitle: string;
            /** @description The exam's version. */
            examVersion: number;
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
            /** @description Whether only certified agents serve the company. */
            required: boolean;
            /** @description The queues that have no certified agent, or will have none within 14 days. */
            warnings: components["schemas"]["trunkline.directory.v1.CertificationWarning"][];
        };
        /** @description One company's names. */
        "trunkline.directory.v1.ListCompanyNamesResponse": {
            /** @description The company, its queues, the skills that they require, and agents, each kind by id. */
            names: components["schemas"]["trunkline.directory.v1.DisplayName"][];
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
            /** @description Its wrap-up codes. */
            wrapUpCodes: components["schemas"]["trunkline.directory.v1.WrapUpCodeName"][];
        };
        /** @description The definitions in force. */
        "trunkline.directory.v1.ListDefinitionsResponse": {
            /** @description By kind and key. */
            definitions: components["schemas"]["trunkline.directory.v1.Definition"][];
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
            /**
             * Format: uint64
             * @description The last revision.
             */
            revision: string;
        };
        /** @description The operator's names. */
        "trunkline.directory.v1.ListNamesResponse": {
            /** @description Companies, queues, skills and agents, each kind by id. */
            names: components["schemas"]["trunkline.directory.v1.DisplayName"][];
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
            /** @description The reasons that an agent can give for being not ready; any reason is allowed when the list is empty. */
            notReadyReasons: components["schemas"]["trunkline.directory.v1.NotReadyReasonName"][];
            /** @description The wrap-up codes of these companies. */
            wrapUpCodes: components["schemas"]["trunkline.directory.v1.WrapUpCodeName"][];
        };
        /** @description The people. */
        "trunkline.directory.v1.ListPeopleResponse": {
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
            /** @description By login. */
            people: components["schemas"]["trunkline.directory.v1.PersonView"][];
        };
        /** @description What is planned, by date. */
        "trunkline.directory.v1.ListPlannedRevisionsResponse": {
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
            /** @description One for each date. */
            revisions: components["schemas"]["trunkline.directory.v1.PlannedRevision"][];
        };
        /** @description A company's proposals. */
        "trunkline.directory.v1.ListProposalsResponse": {
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
            /** @description Newest first. */
            proposals: components["schemas"]["trunkline.directory.v1.ProposalView"][];
            /** @description What needs the company's approval now. */
            scopes: ("APPROVAL_SCOPE_UNSPECIFIED" | "APPROVAL_SCOPE_SCRIPTS" | "APPROVAL_SCOPE_HOURS" | "APPROVAL_SCOPE_WRAP_UP_CODES" | "APPROVAL_SCOPE_FORMS" | "APPROVAL_SCOPE_APPROVALS")[];
        };
        /** @description Revisions, newest first. */
        "trunkline.directory.v1.ListRevisionsResponse": {
            /**
             * Format: uint64
             * @description The `before_revision` of the next page; zero on the last.
             */
            nextBeforeRevision: string;
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
            /** @description Each with its first five differences, or with that of the definition asked for. */
            revisions: components["schemas"]["trunkline.directory.v1.Revision"][];
        };
        "trunkline.directory.v1.Minimum": {
            afterCredits: boolean;
            amount?: components["schemas"]["trunkline.common.v1.Money"];
            /** @enum {string} */
            period: "MINIMUM_PERIOD_UNSPECIFIED" | "MINIMUM_PERIOD_QUARTER";
            prorated: boolean;
        };
        /** @description Other shares. */
        "trunkline.directory.v1.MoveTrafficRequest": {
            /** @description Whether the new shares count at once, as when a site must be left. */
            atOnce?: boolean;
            /** @description The author of the change. */
            author?: string;
            /** @description By how many percents shares change in a minute, from 1 to 100; zero for 10. */
            percentPerMinute?: number;
            /** @description All sites with a share. The shares add up to 100 %. */
            shares?: components["schemas"]["trunkline.directory.v1.SiteShare"][];
        };
        /** @description The shares move, or have moved. */
        "trunkline.directory.v1.MoveTrafficResponse": Record<string, never>;
        /** @description A reason for being not ready. */
        "trunkline.directory.v1.NotReadyReasonName": {
            /**
             * Format: int64
             * @description How long it may last; zero for no limit.
             */
            limitMs: string;
            /** @description The reason, as `lunch`. */
            reason: string;
        };
        "trunkline.directory.v1.OpenDate": {
            date: string;
            fromMinute: number;
            toMinute: number;
        };
        "trunkline.directory.v1.OpeningSpan": {
            fromMinute: number;
            toMinute: number;
            weekday: number;
        };
        /** @description Overrides an approval. */
        "trunkline.directory.v1.OverrideProposalRequest": {
            /** @description The author. Required; the gateway fills it in for a person. */
            author?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The `digest` of the proposal that the author has read. */
            digest?: string;
            /** @description The proposal, `prp_…`. */
            proposalId?: string;
            /** @description Why. Required, at most 500 bytes. */
            reason?: string;
        };
        /** @description The override is in the log. */
        "trunkline.directory.v1.OverrideProposalResponse": {
            /** @description The proposal as it is now. */
            proposal?: components["schemas"]["trunkline.directory.v1.ProposalView"];
        };
        /** @description A person who may sign in. */
        "trunkline.directory.v1.PersonView": {
            /** @description The agent that the person is, `agt_…`; empty for a person who serves no contacts. */
            agentId: string;
            /** @description The companies that a manager or a reader sees, or that a supervisor is limited to, `cmp_…`. */
            companies: string[];
            /** @description Whether documents leave the person alone, because the last change was made here. */
            kept: boolean;
            /** @description The language of the portal, as `de`; empty for that of the browser. */
            language: string;
            /**
             * Format: int64
             * @description Unix time of the last sign-in; zero when none is known.
             */
            lastSignedInAtMs: string;
            /** @description What the person types to sign in, in lower case. */
            login: string;
            /** @description The displayed name. */
            name: string;
            /** @description Whether the person has a password. */
            protected: boolean;
            /**
             * @description What the person may do.
             * @enum {string}
             */
            role: "ROLE_UNSPECIFIED" | "ROLE_ADMINISTRATOR" | "ROLE_SUPERVISOR" | "ROLE_AGENT" | "ROLE_MANAGER" | "ROLE_READER" | "ROLE_EVALUATOR";
            /** @description The person at an identity provider, as `corp:00u1a2b3`; empty for a person who uses none. */
            subject: string;
            /** @description The teams that a supervisor is limited to, `tem_…`. */
            teams: string[];
        };
        /** @description A spreadsheet of agents. */
        "trunkline.directory.v1.PlanAgentImportRequest": {
            /** @description What each column means, as in SheetColumn; recognised from the headings when the list is empty. */
            columns?: string[];
            /** @description The file: CSV, XLSX, XLS or ODS, with at most 10,000 rows. */
            content?: string;
            /** @description Values to read instead of those in the file. */
            corrections?: components["schemas"]["trunkline.directory.v1.SheetCell"][];
            /** @description Pending edits, which count as applied. */
            edits?: components["schemas"]["trunkline.directory.v1.Edit"][];
        };
        /** @description What the spreadsheet would change. */
        "trunkline.directory.v1.PlanAgentImportResponse": {
            /** @description The columns of the file. */
            columns: components["schemas"]["trunkline.directory.v1.SheetColumn"][];
            /** @description The edits of the good rows, relative to the pending ones. */
            edits: components["schemas"]["trunkline.directory.v1.Edit"][];
            /** @description The row with the headings, from 1. */
            headingRowNumber: number;
            /** @description The rows below the headings. */
            rows: components["schemas"]["trunkline.directory.v1.SheetRow"][];
            /** @description The sheet that was read; empty for CSV. */
            sheet: string;
        };
        /** @description A change set to check. */
        "trunkline.directory.v1.PlanChangeSetRequest": {
            /** @description At most 20,000 edits, one for each definition. */
            edits?: components["schemas"]["trunkline.directory.v1.Edit"][];
            /**
             * Format: int64
             * @description Unix time from which it would count; zero for now.
             */
            effectiveAtMs?: string;
        };
        /** @description The result of the check. */
        "trunkline.directory.v1.PlanChangeSetResponse": {
            /**
             * Format: uint64
             * @description The revision with which it was compared.
             */
            baseRevision: string;
            /** @description What it would do. */
            plan?: components["schemas"]["trunkline.directory.v1.ChangeSetPlan"];
        };
        /** @description A document to check. */
        "trunkline.directory.v1.PlanDirectoryRequest": {
            /** @description The document in YAML. */
            document?: string;
            /**
             * Format: int64
             * @description Unix time from which it would count; zero for now, or for the date of the revision it would withdraw.
             */
            effectiveAtMs?: string;
            /** @description The name of the document, for the places of problems. */
            fileName?: string;
            /** @description Whether the definitions in the document override what the portal changed last. */
            forced?: boolean;
            /**
             * Format: uint64
             * @description A planned revision whose place it would take; zero for none.
             */
            withdrawsRevision?: string;
        };
        /** @description The result of the check. */
        "trunkline.directory.v1.PlanDirectoryResponse": {
            /**
             * Format: uint64
             * @description The revision with which the document was compared.
             */
            baseRevision: string;
            /** @description The changes that the document would make; empty when there are none, or when there are problems. */
            changes: components["schemas"]["trunkline.directory.v1.Change"][];
            /** @description Possible mistakes that do not prevent the document from being applied. */
            notices: components["schemas"]["trunkline.directory.v1.Problem"][];
            /** @description The reasons why the document cannot be applied; empty when it can. */
            problems: components["schemas"]["trunkline.directory.v1.Problem"][];
        };
        /** @description What is planned for one date. */
        "trunkline.directory.v1.PlannedRevision": {
            /** @description The author of that revision. */
            author: string;
            /** @description What changes then. */
            changes: components["schemas"]["trunkline.directory.v1.Change"][];
            /**
             * Format: int64
             * @description Unix time from which it counts.
             */
            effectiveAtMs: string;
            /**
             * Format: uint64
             * @description The last revision of that date.
             */
            revision: string;
        };
        /** @description The way back. */
        "trunkline.directory.v1.PlanRestoreResponse": {
            /** @description The change set. It leaves people, API keys and passwords alone, and gives a contract its old prices as a new version. */
            edits: components["schemas"]["trunkline.directory.v1.Edit"][];
        };
        "trunkline.directory.v1.Price": {
            activities: ("ACTIVITY_UNSPECIFIED" | "ACTIVITY_RING" | "ACTIVITY_TALK" | "ACTIVITY_HOLD" | "ACTIVITY_CONSULTATION" | "ACTIVITY_WRAP_UP" | "ACTIVITY_OUTSIDE" | "ACTIVITY_AUTOMATED" | "ACTIVITY_LOST" | "ACTIVITY_IDLE" | "ACTIVITY_PAUSED" | "ACTIVITY_STAND_BY" | "ACTIVITY_OVERFLOW")[];
            /** Format: int64 */
            afterMs: string;
            /** @enum {string} */
            bandRule: "BAND_RULE_UNSPECIFIED" | "BAND_RULE_VOLUME";
            bands: components["schemas"]["trunkline.directory.v1.Band"][];
            bandsCountFree: boolean;
            /** @enum {string} */
            boundary: "BOUNDARY_UNSPECIFIED" | "BOUNDARY_START";
            freeCount: number;
            /** Format: int64 */
            freeMs: string;
            /** Format: int64 */
            lengthMsMax: string;
            /** @enum {string} */
            measure: "MEASURE_UNSPECIFIED" | "MEASURE_CONTACT_TIME" | "MEASURE_TEAM_TIME" | "MEASURE_AUTOMATED_TIME" | "MEASURE_CONTACTS" | "MEASURE_RESULTS" | "MEASURE_MESSAGES" | "MEASURE_PASSED" | "MEASURE_AGENT_MESSAGES" | "MEASURE_CUSTOMER_MESSAGES" | "MEASURE_BOT_MESSAGES" | "MEASURE_CONVERSATIONS" | "MEASURE_ATTEMPTS" | "MEASURE_LEADS" | "MEASURE_REACHED" | "MEASURE_LEAD_RESULTS" | "MEASURE_OVERFLOW_CALLS";
            name: string;
            passedBasisPoints: number;
            perCount: number;
            /** Format: int64 */
            perMs: string;
            price?: components["schemas"]["trunkline.common.v1.Money"];
            queues: string[];
            shortCountMax: number;
            /** Format: int64 */
            shortMs: string;
            /** @enum {string} */
            simultaneous: "SIMULTANEOUS_UNSPECIFIED" | "SIMULTANEOUS_EACH";
            steps?: components["schemas"]["trunkline.directory.v1.Steps"];
            wrapUpCodes: string[];
        };
        /** @description One reason why a document cannot be applied. */
        "trunkline.directory.v1.Problem": {
            /** @description The column, from 1; zero when unknown. */
            columnNumber: number;
            /** @description The document's name. */
            fileName: string;
            /** @description The line, from 1. */
            lineNumber: number;
            /** @description The problem in words. */
            reason: string;
        };
        /** @description A proposal, as the company reads it. */
        "trunkline.directory.v1.ProposalView": {
            /** @description The author of the revision that made it. */
            author: string;
            /** @description The author's comment on that revision. */
            comment: string;
            /**
             * Format: int64
             * @description Unix time of the decision.
             */
            decidedAtMs: string;
            /** @description The person or key that decided. */
            decidedBy: string;
            /** @description SHA-256 of its content, hex. */
            digest: string;
            /**
             * Format: int64
             * @description Unix time from which it is in force; zero unless it was approved or overridden.
             */
            effectiveAtMs: string;
            /** @description The company's other changes that wait with them, without details. */
            otherChanges: components["schemas"]["trunkline.directory.v1.Change"][];
            /**
             * @description How it ended; unspecified while it is pending.
             * @enum {string}
             */
            outcome: "PROPOSAL_OUTCOME_UNSPECIFIED" | "PROPOSAL_OUTCOME_APPROVED" | "PROPOSAL_OUTCOME_REJECTED" | "PROPOSAL_OUTCOME_OVERRIDDEN" | "PROPOSAL_OUTCOME_WITHDRAWN" | "PROPOSAL_OUTCOME_SUPERSEDED";
            /**
             * Format: int64
             * @description Unix time before which it does not apply; zero when it applies from its approval on.
             */
            plannedAtMs: string;
            /** @description The proposal, `prp_…`. */
            proposalId: string;
            /**
             * Format: int64
             * @description Unix time at which it was made.
             */
            proposedAtMs: string;
            /** @description The reason for the decision. */
            reason: string;
            /** @description The parts that need the approval. */
            scopes: ("APPROVAL_SCOPE_UNSPECIFIED" | "APPROVAL_SCOPE_SCRIPTS" | "APPROVAL_SCOPE_HOURS" | "APPROVAL_SCOPE_WRAP_UP_CODES" | "APPROVAL_SCOPE_FORMS" | "APPROVAL_SCOPE_APPROVALS")[];
            /** @description Old and new text of each part that needs the approval. */
            texts: components["schemas"]["trunkline.directory.v1.ProposedText"][];
        };
        /** @description One part of a configuration before and after a proposal. */
        "trunkline.directory.v1.ProposedText": {
            /** @description The proposed text. */
            after: string;
            /** @description The present text, as a document has it; empty for none. Without hours, a flow is always open. */
            before: string;
            /** @description The id or number of the definition. */
            key: string;
            /**
             * @description The kind of part.
             * @enum {string}
             */
            scope: "APPROVAL_SCOPE_UNSPECIFIED" | "APPROVAL_SCOPE_SCRIPTS" | "APPROVAL_SCOPE_HOURS" | "APPROVAL_SCOPE_WRAP_UP_CODES" | "APPROVAL_SCOPE_FORMS" | "APPROVAL_SCOPE_APPROVALS";
        };
        /** @description Rejects a proposal. */
        "trunkline.directory.v1.RejectProposalRequest": {
            /** @description The author. Required; the gateway fills it in for a person. */
            author?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The `digest` of the proposal that the author has read. */
            digest?: string;
            /** @description The proposal, `prp_…`. */
            proposalId?: string;
            /** @description Why. Required, at most 500 bytes. */
            reason?: string;
        };
        /** @description The rejection is in the log. */
        "trunkline.directory.v1.RejectProposalResponse": {
            /** @description The proposal as it is now. */
            proposal?: components["schemas"]["trunkline.directory.v1.ProposalView"];
        };
        /** @description The person is removed. */
        "trunkline.directory.v1.RemovePersonResponse": Record<string, never>;
        "trunkline.directory.v1.RetryDelays": {
            /** Format: int64 */
            abandonedMs: string;
            /** Format: int64 */
            busyMs: string;
            /** Format: int64 */
            connectedMs: string;
            /** Format: int64 */
            declinedMs: string;
            /** Format: int64 */
            failedMs: string;
            /** Format: int64 */
            machineMs: string;
            /** Format: int64 */
            unansweredMs: string;
        };
        /** @description One revision. */
        "trunkline.directory.v1.Revision": {
            /**
             * Format: int64
             * @description Unix time at which it was applied.
             */
            appliedAtMs: string;
            /** @description Its author. */
            author: string;
            /** @description What it changed in words, in the same order. */
            changes: components["schemas"]["trunkline.directory.v1.Change"][];
            /** @description Why it was made; may be empty. */
            comment: string;
            /** @description How many definitions it changed. */
            differenceCount: number;
            /** @description What it changed, removals first. */
            differences: components["schemas"]["trunkline.directory.v1.Difference"][];
            /** @description Whether it came from a document. */
            documented: boolean;
            /**
             * Format: int64
             * @description Unix time from which it counts.
             */
            effectiveAtMs: string;
            /**
             * Format: uint64
             * @description Its number.
             */
            revision: string;
            /** @description Whether it was planned for later and withdrawn. */
            withdrawn: boolean;
        };
        /** @description The key is void. */
        "trunkline.directory.v1.RevokeApiKeyResponse": Record<string, never>;
        /** @description Ends an agent's certification. */
        "trunkline.directory.v1.RevokeCertificationRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The author. Required; the gateway fills it in for a person. */
            author?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
        };
        /** @description The revocation is in the log. */
        "trunkline.directory.v1.RevokeCertificationResponse": {
            /** @description The certification. */
            certification?: components["schemas"]["trunkline.directory.v1.AgentCertification"];
        };
        /** @description A key to replace. */
        "trunkline.directory.v1.RotateApiKeyRequest": {
            /** @description As in AddPersonRequest. */
            author?: string;
            /** @description The name of the key. */
            name?: string;
            /**
             * Format: int64
             * @description For how many milliseconds the old key counts too, at most 31 days; zero for not at all.
             */
            overlapMs?: string;
        };
        /** @description The new key is there. */
        "trunkline.directory.v1.RotateApiKeyResponse": {
            /** @description What is known of it. */
            key?: components["schemas"]["trunkline.directory.v1.ApiKeyView"];
            /** @description The key itself. Only its digest is stored. */
            secret: string;
        };
        "trunkline.directory.v1.RuleSet": {
            abandonLimitBasisPoints: number;
            /** Format: int64 */
            agentAfterAbandonedMs: string;
            /** Format: int64 */
            agentAfterMachineMs: string;
            consentModes: ("DIAL_MODE_UNSPECIFIED" | "DIAL_MODE_AGENTLESS" | "DIAL_MODE_PREVIEW" | "DIAL_MODE_PROGRESSIVE" | "DIAL_MODE_PREDICTIVE")[];
            firstDate: string;
            holidayFromMinute: number;
            holidays: string[];
            holidayToMinute: number;
            hours: components["schemas"]["trunkline.directory.v1.OpeningSpan"][];
            lastDate: string;
            limits: components["schemas"]["trunkline.directory.v1.CallLimit"][];
            modes: ("DIAL_MODE_UNSPECIFIED" | "DIAL_MODE_AGENTLESS" | "DIAL_MODE_PREVIEW" | "DIAL_MODE_PROGRESSIVE" | "DIAL_MODE_PREDICTIVE")[];
            optOutKeyRequired: boolean;
            prefixes: string[];
            purposes: ("CAMPAIGN_PURPOSE_UNSPECIFIED" | "CAMPAIGN_PURPOSE_SALES" | "CAMPAIGN_PURPOSE_SURVEY" | "CAMPAIGN_PURPOSE_NOTICE" | "CAMPAIGN_PURPOSE_DEBT")[];
            regions: string[];
            registry: string;
            /** Format: int64 */
            registryAgeMsMax: string;
            review: string;
            /** Format: int64 */
            ringMsMin: string;
            ruleSetId: string;
            source: string;
            timeZones: string[];
            title: string;
        };
        "trunkline.directory.v1.Scorecard": {
            bonus?: components["schemas"]["trunkline.common.v1.Money"];
            evaluationCountMin: number;
            parts: components["schemas"]["trunkline.directory.v1.ScorecardPart"][];
            scorecardId: string;
            teamIds: string[];
            title: string;
        };
        "trunkline.directory.v1.ScorecardPart": {
            floorHundredths: number;
            /** @enum {string} */
            metric: "KPI_METRIC_UNSPECIFIED" | "KPI_METRIC_QUALITY" | "KPI_METRIC_ADHERENCE" | "KPI_METRIC_MISSED_OFFERS" | "KPI_METRIC_RESULTS" | "KPI_METRIC_CSAT" | "KPI_METRIC_FIRST_CONTACT_RESOLUTION";
            targetHundredths: number;
            weight: number;
            wrapUpCodes: string[];
        };
        "trunkline.directory.v1.ScriptBranch": {
            atLeast: string;
            atMost: string;
            field: string;
            is: string[];
            to: string;
        };
        "trunkline.directory.v1.ScriptField": {
            atLeast: string;
            atMost: string;
            field: string;
            initial: string;
            /** @enum {string} */
            kind: "SCRIPT_FIELD_KIND_UNSPECIFIED" | "SCRIPT_FIELD_KIND_TEXT" | "SCRIPT_FIELD_KIND_LONG_TEXT" | "SCRIPT_FIELD_KIND_INTEGER" | "SCRIPT_FIELD_KIND_NUMBER" | "SCRIPT_FIELD_KIND_YES_NO" | "SCRIPT_FIELD_KIND_CHOICE" | "SCRIPT_FIELD_KIND_MULTIPLE_CHOICE" | "SCRIPT_FIELD_KIND_DATE" | "SCRIPT_FIELD_KIND_PHONE" | "SCRIPT_FIELD_KIND_EMAIL";
            label: string;
            options: string[];
            required: boolean;
        };
        "trunkline.directory.v1.ScriptPage": {
            branches: components["schemas"]["trunkline.directory.v1.ScriptBranch"][];
            fields: components["schemas"]["trunkline.directory.v1.ScriptField"][];
            next: string;
            page: string;
            text: string;
            title: string;
        };
        /** @description A cell of a spreadsheet. */
        "trunkline.directory.v1.SheetCell": {
            /** @description Its column, from 1. */
            columnNumber?: number;
            /** @description Its row, from 1. */
            rowNumber?: number;
            /** @description Its value. */
            value?: string;
        };
        /** @description A column of a spreadsheet. */
        "trunkline.directory.v1.SheetColumn": {
            /**
             * @description One of `id`, `staff_number`, `name`, `first_name`, `last_name`, `email`, `team`, `site`, `skills`, `extension` and
             *     `password`; empty for a column that is not imported.
             */
            field: string;
            /** @description Its heading. */
            heading: string;
        };
        /** @description A row of a spreadsheet. */
        "trunkline.directory.v1.SheetRow": {
            /** @description The agent that it describes, `agt_…`; empty when it is refused. */
            agentId: string;
            /** @description Its values, by column. Passwords are left out. */
            cells: string[];
            /**
             * @description Whether the agent is added or changed; unspecified when it stays as it is, or the row is refused.
             * @enum {string}
             */
            change: "CHANGE_KIND_UNSPECIFIED" | "CHANGE_KIND_ADDED" | "CHANGE_KIND_CHANGED" | "CHANGE_KIND_RETIRED";
            /** @description Why it is refused; empty for a good row. */
            problems: components["schemas"]["trunkline.directory.v1.CellProblem"][];
            /** @description Its number, from 1. */
            rowNumber: number;
        };
        /** @description A person whose sessions are to end. */
        "trunkline.directory.v1.SignPersonOutRequest": {
            /** @description The login of the person. */
            login?: string;
        };
        /** @description The sessions have ended. */
        "trunkline.directory.v1.SignPersonOutResponse": Record<string, never>;
        "trunkline.directory.v1.SiteShare": {
            percent: number;
            site: string;
        };
        "trunkline.directory.v1.SpecialDay": {
            date: string;
            weekday: number;
        };
        "trunkline.directory.v1.Steps": {
            /** Format: int64 */
            firstMs: string;
            /** Format: int64 */
            nextMs: string;
            /** @enum {string} */
            rounding: "ROUNDING_UNSPECIFIED" | "ROUNDING_NEAREST";
            /** @enum {string} */
            seconds: "SECONDS_UNSPECIFIED" | "SECONDS_DOWN" | "SECONDS_UP";
        };
        /** @description A part of an upload. */
        "trunkline.directory.v1.StoreAudioRequest": {
            /** @description Linear PCM, 16 bits little-endian, mono, 8,000 samples a second; at most 30 s. */
            samples?: string;
        };
        /** @description The part is stored. */
        "trunkline.directory.v1.StoreAudioResponse": {
            /** @description SHA-256 of the samples, hex. */
            sha256: string;
        };
        "trunkline.directory.v1.Surcharge": {
            /** Format: int32 */
            basisPoints: number;
            calendarId: string;
            dates: string[];
            hours: components["schemas"]["trunkline.directory.v1.SurchargeHours"][];
            name: string;
        };
        "trunkline.directory.v1.SurchargeHours": {
            fromMinute: number;
            toMinute: number;
            weekday: number;
        };
        "trunkline.directory.v1.Tariff": {
            creditLimitBasisPoints: number;
            credits: components["schemas"]["trunkline.directory.v1.Credit"][];
            creditsIncludeTopUp: boolean;
            fees: components["schemas"]["trunkline.directory.v1.Fee"][];
            minimum?: components["schemas"]["trunkline.directory.v1.Minimum"];
            prices: components["schemas"]["trunkline.directory.v1.Price"][];
            surcharges: components["schemas"]["trunkline.directory.v1.Surcharge"][];
            /** @enum {string} */
            surchargesCombined: "COMBINED_UNSPECIFIED" | "COMBINED_ADDED";
            timeZone: string;
        };
        /** @description Something that happens to a simulated caller. */
        "trunkline.directory.v1.TrialEvent": {
            /**
             * @description One of `prompt`, `language`, `note`, `open`, `closed`, `unreachable`, the questions `menu`, `digits` and `lookup`, `reply`,
             *     and the ends `queue`, `callback`, `external`, `voicemail` and `hangup`.
             */
            kind: string;
            /** @description The prompt, language, note, calendar, step, URL, reply, queue or number. */
            subject: string;
        };
        /** @description A simulated call, with all that the caller has done so far. */
        "trunkline.directory.v1.TryFlowRequest": {
            /**
             * Format: int64
             * @description Unix time of the call; zero for now.
             */
            calledAtMs?: string;
            /** @description The caller's number, E.164; an invented one when empty. */
            caller?: string;
            /** @description Pending edits, which count as applied. */
            edits?: components["schemas"]["trunkline.directory.v1.Edit"][];
            /** @description The flow, `flw_…`. */
            flowId?: string;
            /** @description The reply to each question so far: DTMF digits, or the answer of a CRM lookup. An empty one is silence. */
            replies?: string[];
        };
        /** @description The call up to its end, or to the first question without a reply. */
        "trunkline.directory.v1.TryFlowResponse": {
            /** @description What happened, in order. */
            events: components["schemas"]["trunkline.directory.v1.TrialEvent"][];
            /** @description Why the flow cannot be tried. */
            problems: components["schemas"]["trunkline.directory.v1.FieldProblem"][];
        };
        "trunkline.directory.v1.Webhook": {
            bitrix24?: components["schemas"]["trunkline.directory.v1.Bitrix24"];
            events: string[];
            name: string;
            personalData: boolean;
            url: string;
            webhookId: string;
        };
        /** @description Withdraws a proposal. */
        "trunkline.directory.v1.WithdrawProposalRequest": {
            /** @description The author. Required; the gateway fills it in for a person. */
            author?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The `digest` of the proposal that the author has read. */
            digest?: string;
            /** @description The proposal, `prp_…`. */
            proposalId?: string;
            /** @description A comment; at most 500 bytes. */
            reason?: string;
        };
        /** @description The withdrawal is in the log. */
        "trunkline.directory.v1.WithdrawProposalResponse": {
            /** @description The proposal as it is now. */
            proposal?: components["schemas"]["trunkline.directory.v1.ProposalView"];
        };
        /** @description A planned revision to withdraw. */
        "trunkline.directory.v1.WithdrawRevisionRequest": {
            /** @description The author of the withdrawal. */
            author?: string;
            /** @description Whether only to say what would not happen then. */
            dryRun?: boolean;
            /**
             * Format: uint64
             * @description Which.
             */
            revision?: string;
        };
        /** @description What was withdrawn. */
        "trunkline.directory.v1.WithdrawRevisionResponse": {
            /** @description What differs at the date of the withdrawn revision from what was planned. */
            changes: components["schemas"]["trunkline.directory.v1.Change"][];
            /** @description Why it was not withdrawn; empty when it was. */
            problems: components["schemas"]["trunkline.directory.v1.Problem"][];
            /**
             * Format: uint64
             * @description The revision that says so; when nothing was withdrawn, the last one there is.
             */
            revision: string;
        };
        "trunkline.directory.v1.WrapUpCode": {
            code: string;
            meaning: string;
        };
        /** @description The meaning of a wrap-up code. */
        "trunkline.directory.v1.WrapUpCodeName": {
            /** @description The stored code. */
            code: string;
            /** @description The company that defines it, `cmp_…`. */
            companyId: string;
            /** @description The current meaning, or the last one; empty when the code speaks for itself. */
            meaning: string;
            /** @description Whether the configuration no longer has it. */
            removed: boolean;
        };
        /** @description Queues or agents with the same cause for a decision. */
        "trunkline.floor.v1.Alert": {
            /** @description The supervisor who acknowledged it; empty while it is open. */
            acknowledgedBy: string;
            /**
             * Format: int64
             * @description Unix time at which the acknowledgement ends; zero while it is open.
             */
            acknowledgedUntilMs: string;
            /**
             * @description The cause.
             * @enum {string}
             */
            kind: "ALERT_KIND_UNSPECIFIED" | "ALERT_KIND_LONG_WAIT" | "ALERT_KIND_QUEUE_STOPPED" | "ALERT_KIND_SERVICE_LEVEL" | "ALERT_KIND_UNREACHABLE" | "ALERT_KIND_LONG_BREAK" | "ALERT_KIND_INBOX_FAILING" | "ALERT_KIND_CERTIFICATIONS_ENDING";
            /** @description The site of unreachable agents, `sit_…`; otherwise empty. */
            siteId: string;
            /** @description The queues or agents, the worst first. */
            subjects: components["schemas"]["trunkline.floor.v1.AlertSubject"][];
        };
        /** @description One queue or agent in an alert. */
        "trunkline.floor.v1.AlertSubject": {
            /** @description The agent, `agt_…`; empty for a queue. */
            agentId: string;
            /** @description The service level at risk: that of the last 30 minutes if it is below the target, otherwise today's. */
            levelBasisPoints: number;
            /**
             * Format: int64
             * @description The threshold that this time has passed; zero for a kind without one.
             */
            limitMs: string;
            /** @description The queue, `que_…`; empty for an agent. */
            queueId: string;
            /** @description Whether `level_basis_points` is that of the last 30 minutes. */
            recent: boolean;
            /**
             * Format: int64
             * @description Unix time at which the wait, the pause of the queue, or the agent's state began; zero for a service level.
             */
            sinceMs: string;
            /** @description The target of the service level. */
            targetBasisPoints: number;
        };
        /** @description Today's figures, in the operator's time zone. */
        "trunkline.floor.v1.GetFloorFiguresResponse": {
            /** @description With `by_agent`: the agents who handled a contact, once for each company. */
            agents: components["schemas"]["trunkline.reporting.v1.AgentToday"][];
            /** @description The companies, by id. One is missing while no process that reports it answers. */
            companies: components["schemas"]["trunkline.reporting.v1.CompanyToday"][];
        };
        /** @description The agents and queues in force. NameService has their names. */
        "trunkline.floor.v1.GetRosterResponse": {
            /** @description The agents, by id. */
            agents: components["schemas"]["trunkline.floor.v1.RosterAgent"][];
            /** @description The distinct sets of skills that agents have. */
            profiles: components["schemas"]["trunkline.floor.v1.SkillProfile"][];
            /** @description The queues, by id. */
            queues: components["schemas"]["trunkline.floor.v1.RosterQueue"][];
        };
        /** @description The alerts. */
        "trunkline.floor.v1.ListAlertsResponse": {
            /** @description Open alerts, the most urgent first, then acknowledged ones. */
            alerts: components["schemas"]["trunkline.floor.v1.Alert"][];
            /** @description The services that do not answer now, and whose alerts are missing: `agent-state`, `routing` or `reporting`. */
            unavailableServices: string[];
        };
        /** @description An agent's place on the floor. */
        "trunkline.floor.v1.RosterAgent": {
            /** @description The agent, `agt_…`. */
            agentId: string;
            /** @description The user part of the phone's SIP address. */
            extension: string;
            /** @description The place of its skills in `profiles`, from 0. */
            profileIndex: number;
            /** @description The usual site, `sit_…`; empty for none. A session may name another. */
            siteId: string;
            /** @description The team, `tem_…`; empty for none. */
            teamId: string;
        };
        /** @description What a queue asks of an agent. */
        "trunkline.floor.v1.RosterQueue": {
            /**
             * @description The channel.
             * @enum {string}
             */
            channel: "CHANNEL_UNSPECIFIED" | "CHANNEL_CHAT" | "CHANNEL_EMAIL" | "CHANNEL_TASK";
            /** @description The company, `cmp_…`. */
            companyId: string;
            /** @description The queue, `que_…`. */
            queueId: string;
            /** @description The skills, at their lowest levels, that add an agent to the queue; of alternatives, the first. */
            skills: components["schemas"]["trunkline.floor.v1.RosterSkill"][];
            /** @description The teams with a member who can serve it, `tem_…`. */
            teamIds: string[];
        };
        /** @description A skill at a level. */
        "trunkline.floor.v1.RosterSkill": {
            /** @description The level, from 1. */
            level: number;
            /** @description The skill, `skl_…`. */
            skillId: string;
        };
        /** @description A set of skills, and what an agent can serve with it. */
        "trunkline.floor.v1.SkillProfile": {
            /** @description The companies with a queue that it can serve, `cmp_…`. */
            companyIds: string[];
            /** @description The skills. */
            skills: components["schemas"]["trunkline.floor.v1.RosterSkill"][];
        };
        /** @description A live call, as one of its agents or supervisors sees it. */
        "trunkline.media.v1.AgentCall": {
            /** @description Whether AnswerCall works. */
            answerable: boolean;
            /** @description The agent's consultation; absent without one. */
            consultation?: components["schemas"]["trunkline.media.v1.CallConsultation"];
            /** @description The contact, `ctc_…`. For a call between colleagues it serves only for call control. */
            contactId: string;
            /**
             * @description For SUPERVISOR: the sides that hear it.
             * @enum {string}
             */
            heardBy: "LISTENING_UNSPECIFIED" | "LISTENING_SILENT" | "LISTENING_TO_AGENT" | "LISTENING_TO_BOTH";
            /** @description Whether the agent holds the caller, from its desk or its phone. */
            held: boolean;
            /** @description Whether the caller holds the agent. */
            heldByCaller: boolean;
            /** @description Whether the agent's phone holds the caller. */
            heldByPhone: boolean;
            /** @description Whether it is a call between colleagues. */
            internal: boolean;
            /** @description Whether the agent is muted. */
            muted: boolean;
            /** @description The colleague of an internal call; for CONSULTED and SUPERVISOR the agent that has the caller. `agt_…`. */
            otherAgentId: string;
            /**
             * @description How far the agent's leg has come.
             * @enum {string}
             */
            phase: "CALL_PHASE_UNSPECIFIED" | "CALL_PHASE_RINGING" | "CALL_PHASE_DIALING" | "CALL_PHASE_TALKING" | "CALL_PHASE_RECONNECTING";
            /**
             * Format: int64
             * @description With RECONNECTING: Unix time at which the caller returns to the queue.
             */
            reconnectUntilMs: string;
            /**
             * @description The state of the recording.
             * @enum {string}
             */
            recording: "CALL_RECORDING_UNSPECIFIED" | "CALL_RECORDING_RUNNING" | "CALL_RECORDING_PAUSED";
            /** @description The actions that RecordCall allows now. */
            recordingActions: ("RECORDING_ACTION_UNSPECIFIED" | "RECORDING_ACTION_BEGIN" | "RECORDING_ACTION_PAUSE" | "RECORDING_ACTION_RESUME" | "RECORDING_ACTION_END")[];
            /**
             * @description Why the agent is on the call.
             * @enum {string}
             */
            role: "CALL_ROLE_UNSPECIFIED" | "CALL_ROLE_AGENT" | "CALL_ROLE_CONSULTED" | "CALL_ROLE_SUPERVISOR";
            /**
             * Format: int64
             * @description Unix time at which the ringing or the conversation began; zero until the phone rings.
             */
            sinceMs: string;
        };
        /** @description Answers a ringing call. */
        "trunkline.media.v1.AnswerCallRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
        };
        /** @description The phone was asked to answer. */
        "trunkline.media.v1.AnswerCallResponse": Record<string, never>;
        "trunkline.media.v1.AudioSpan": {
            /** Format: int64 */
            fromMs: string;
            /** Format: int64 */
            toMs: string;
        };
        /** @description A consultation, as the consulting agent sees it. */
        "trunkline.media.v1.CallConsultation": {
            /** @description The colleague, `agt_…`; empty for a number, and until an agent of a queue has answered. */
            agentId: string;
            /** @description The external number; empty for a colleague or a queue. */
            number: string;
            /**
             * @description How far it has come.
             * @enum {string}
             */
            phase: "CONSULTATION_PHASE_UNSPECIFIED" | "CONSULTATION_PHASE_RINGING" | "CONSULTATION_PHASE_TALKING" | "CONSULTATION_PHASE_HELD" | "CONSULTATION_PHASE_CONFERENCE";
            /** @description The consulted queue, `que_…`; empty for a colleague or a number. */
            queueId: string;
            /**
             * Format: int64
             * @description Unix time at which the consulted party was called, or answered.
             */
            sinceMs: string;
        };
        /** @description Ends a digital contact or cancels a callback. */
        "trunkline.media.v1.CloseContactRequest": {
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
        };
        /** @description The contact has ended. */
        "trunkline.media.v1.CloseContactResponse": Record<string, never>;
        /** @description Completes a digital contact. */
        "trunkline.media.v1.CompleteContactRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
            /**
             * Format: uint64
             * @description The number of the last message of the contact's thread that the agent has seen. The request is refused with ABORTED
             *     if the customer has written since. Zero if the contact has no thread, or to complete it in any case.
             */
            lastSeenNumber?: string;
            /**
             * @description `NO_ANSWER_NEEDED` or `SPAM` exempts a contact without any agent's reply from every term and every price. After a reply
             *     it only takes the customer's last messages out of the next response time. Without either, a message that still waits
             *     counts as a missed response.
             * @enum {string}
             */
            result?: "COMPLETION_RESULT_UNSPECIFIED" | "COMPLETION_RESULT_UNANSWERED" | "COMPLETION_RESULT_NO_ANSWER_NEEDED" | "COMPLETION_RESULT_SPAM";
        };
        /** @description The contact has ended. The agent's wrap-up may follow. */
        "trunkline.media.v1.CompleteContactResponse": Record<string, never>;
        /** @description Connects a browser phone. */
        "trunkline.media.v1.ConnectPhoneRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description Identifies the browser across reloads and tabs, 1 to 64 bytes. */
            instanceId?: string;
            /** @description The SDP offer, with one audio stream and a data channel; at most 16,384 bytes. */
            offer?: string;
            /** @description Whether the browser asks for Opus. Counts when `media.webrtc.codec` is `auto`. */
            opus?: boolean;
            /** @description Whether the phone of another browser is replaced. Its call moves here. */
            takeOver?: boolean;
        };
        /** @description The node waits for the browser's connectivity checks. */
        "trunkline.media.v1.ConnectPhoneResponse": {
            /** @description The SDP answer. */
            answer: string;
        };
        /** @description Begins a consultation. Names one of the three targets. */
        "trunkline.media.v1.ConsultCallRequest": {
            /** @description The agent that talks to the caller, `agt_…`. */
            agentId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
            /** @description A colleague, `agt_…`. */
            toAgentId?: string;
            /** @description An external number, E.164, that a rule of `operator.agents_may_call` allows. */
            toNumber?: string;
            /** @description A queue of the same company, `que_…`. Its agents are asked before waiting callers, for at most ten minutes. */
            toQueueId?: string;
        };
        /** @description The consulted party is being called. */
        "trunkline.media.v1.ConsultCallResponse": Record<string, never>;
        /** @description Declines an offered contact. */
        "trunkline.media.v1.DeclineContactRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
        };
        /** @description Routing offers the contact to another agent. */
        "trunkline.media.v1.DeclineContactResponse": Record<string, never>;
        /** @description The agent's newest call. */
        "trunkline.media.v1.GetCallResponse": {
            /** @description The call. */
            call?: components["schemas"]["trunkline.media.v1.AgentCall"];
        };
        /** @description The call that the supervisor listens to. */
        "trunkline.media.v1.GetListeningResponse": {
            /** @description The call. */
            call?: components["schemas"]["trunkline.media.v1.AgentCall"];
        };
        /** @description A message. */
        "trunkline.media.v1.GetVoicemailResponse": {
            /** @description The complete file. */
            audio: string;
            /**
             * Format: uint64
             * @description The size of the file in bytes.
             */
            byteCount: string;
            /** @description The type of the file: `audio/wav`, mono, 8,000 Hz, µ-law. */
            contentType: string;
            /**
             * Format: int64
             * @description The length of the message in milliseconds.
             */
            recordedMs: string;
            /** @description SHA-256 of the file, hex, as in VoicemailLeft. */
            sha256: string;
        };
        /** @description Completes a warm transfer. */
        "trunkline.media.v1.HandOverCallRequest": {
            /** @description The agent that talks to the caller, `agt_…`. */
            agentId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
        };
        /** @description The agent's call has ended. */
        "trunkline.media.v1.HandOverCallResponse": Record<string, never>;
        /** @description Ends an agent's leg. */
        "trunkline.media.v1.HangUpCallRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
        };
        /** @description The agent's leg has ended. */
        "trunkline.media.v1.HangUpCallResponse": Record<string, never>;
        /** @description Holds the caller. */
        "trunkline.media.v1.HoldCallRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
        };
        /** @description The caller hears music. */
        "trunkline.media.v1.HoldCallResponse": Record<string, never>;
        /** @description Brings the three together. */
        "trunkline.media.v1.JoinCallRequest": {
            /** @description The agent that talks to the caller, `agt_…`. */
            agentId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
        };
        /** @description All three hear each other. */
        "trunkline.media.v1.JoinCallResponse": Record<string, never>;
        /** @description The queues for calls whose skills the agent has. */
        "trunkline.media.v1.ListCallQueuesResponse": {
            /** @description The queues, `que_…`; none when the operator lets agents call no number. */
            queueIds: string[];
        };
        /** @description Listens to a conversation. */
        "trunkline.media.v1.ListenToCallRequest": {
            /** @description The agent that the supervisor is, `agt_…`, with a registered phone. */
            agentId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
            /**
             * @description The sides that hear the supervisor; without it neither.
             * @enum {string}
             */
            heardBy?: "LISTENING_UNSPECIFIED" | "LISTENING_SILENT" | "LISTENING_TO_AGENT" | "LISTENING_TO_BOTH";
        };
        /** @description The supervisor's phone rings, or the supervisor is heard as wanted. */
        "trunkline.media.v1.ListenToCallResponse": Record<string, never>;
        /** @description Mutes or unmutes an agent. */
        "trunkline.media.v1.MuteCallRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
            /** @description Whether the agent is muted from now on. */
            muted?: boolean;
        };
        /** @description It is done. */
        "trunkline.media.v1.MuteCallResponse": Record<string, never>;
        /** @description Opens a digital contact. */
        "trunkline.media.v1.OpenContactRequest": {
            /** @description The author of the request. Required, at most 128 bytes. */
            author?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The address at which the agent works on the contact, at most 500 bytes. */
            link?: string;
            /** @description The queue, `que_…`, of the channel chat, email or task. */
            queueId?: string;
            /**
             * @description The name of the contact in the other system, such as a ticket number, at most 100 bytes. While a contact with
             *     this name is live, another request with it opens nothing. May be empty.
             */
            reference?: string;
            /** @description The text that an agent reads before accepting the contact, at most 200 bytes. */
            subject?: string;
        };
        /** @description The contact is in the log. */
        "trunkline.media.v1.OpenContactResponse": {
            /** @description The contact, `ctc_…`. */
            contactId: string;
            /** @description Whether a live contact already had the reference; `contact_id` is then its id. */
            known: boolean;
        };
        /** @description Calls a customer or a colleague. Names one of the two. */
        "trunkline.media.v1.PlaceCallRequest": {
            /** @description The agent that calls, `agt_…`, with a registered phone. */
            agentId?: string;
            /** @description Whether the customer has asked for this call. Only a later objection then forbids it, and the statement is recorded. */
            customerRequested?: boolean;
            /** @description The queue for which the customer is called, `que_…`. May be empty when the agent works for one company. */
            queueId?: string;
            /** @description At most 100 bytes. While a contact with this reference is live, another request with it calls no customer. */
            reference?: string;
            /** @description What the call to a customer is about, at most 200 bytes. */
            subject?: string;
            /** @description A colleague, `agt_…`. */
            toAgentId?: string;
            /** @description A customer's number, E.164, that a rule of `operator.agents_may_call` allows. */
            toNumber?: string;
        };
        /** @description The agent's phone will ring. */
        "trunkline.media.v1.PlaceCallResponse": {
            /** @description The contact, `ctc_…`; empty for a call to a colleague. */
            contactId: string;
        };
        /** @description A callback that an agent promises. */
        "trunkline.media.v1.PromiseCallbackRequest": {
            /** @description The agent who promises it, `agt_…`. */
            agentId?: string;
            /** @description Whether the customer has asked for this call. Only a later objection then forbids it, and the statement is recorded. */
            customerRequested?: boolean;
            /**
             * Format: int64
             * @description Unix time from which the number is called; zero for at once. At most 31 days from now.
             */
            dueAtMs?: string;
            /** @description The number to call, E.164. */
            number?: string;
            /** @description Whether the agent who promises it calls; otherwise any free agent does. */
            own?: boolean;
            /** @description The queue whose agents call, `que_…`, of the channel voice. The agent must have its skills. */
            queueId?: string;
            /** @description As in OpenContactRequest. A promise that is sent again with the same one is made once. */
            reference?: string;
            /** @description What it is about, at most 200 bytes. */
            subject?: string;
        };
        /** @description The callback is in the log. */
        "trunkline.media.v1.PromiseCallbackResponse": {
            /** @description The contact, `ctc_…`. */
            contactId: string;
            /** @description Whether a live contact already had the reference; `contact_id` is then its id. */
            known: boolean;
        };
        /** @description Begins, pauses or ends a recording. */
        "trunkline.media.v1.RecordCallRequest": {
            /**
             * @description What to do.
             * @enum {string}
             */
            action?: "RECORDING_ACTION_UNSPECIFIED" | "RECORDING_ACTION_BEGIN" | "RECORDING_ACTION_PAUSE" | "RECORDING_ACTION_RESUME" | "RECORDING_ACTION_END";
            /** @description The agent that talks to the caller, `agt_…`. */
            agentId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
        };
        /** @description It is done. */
        "trunkline.media.v1.RecordCallResponse": Record<string, never>;
        /** @description Cancels a consultation. */
        "trunkline.media.v1.ResumeCallRequest": {
            /** @description The agent that talks to the caller, `agt_…`. */
            agentId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
        };
        /** @description Agent and caller hear each other. */
        "trunkline.media.v1.ResumeCallResponse": Record<string, never>;
        /** @description Ends a hold. */
        "trunkline.media.v1.RetrieveCallRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
        };
        /** @description Agent and caller hear each other. */
        "trunkline.media.v1.RetrieveCallResponse": Record<string, never>;
        /** @description Arranges a callback. */
        "trunkline.media.v1.ScheduleCallbackRequest": {
            /**
             * @description The agent who calls, `agt_…`; empty for any free agent. The callback waits for this agent even while the agent is
             *     away.
             */
            agentId?: string;
            /** @description How often the number is called at most, 1 to 10; zero for three times. */
            attemptCountMax?: number;
            /** @description The author of the request. Required, at most 128 bytes. */
            author?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description Whether the customer has asked for this call. Only a later objection then forbids it, and the statement is recorded. */
            customerRequested?: boolean;
            /**
             * Format: int64
             * @description Unix time from which the number is called; zero for at once. At most 31 days from now.
             */
            dueAtMs?: string;
            /** @description The address at which the agent finds more, at most 500 bytes. */
            link?: string;
            /** @description The called number, E.164. */
            number?: string;
            /**
             * Format: int64
             * @description For how many milliseconds after that time no other agent may call; zero for the whole time of the callback.
             */
            ownedForMs?: string;
            /** @description The queue whose agents call, `que_…`, of the channel voice. */
            queueId?: string;
            /** @description As in OpenContactRequest. */
            reference?: string;
            /**
             * Format: int64
             * @description The time from one attempt to the next, in milliseconds: one minute to one day; zero for five minutes.
             */
            retryMs?: string;
            /** @description The subject of the call, at most 200 bytes. */
            subject?: string;
            /**
             * Format: int64
             * @description For how many milliseconds after that time the number is tried: one minute to one week; zero for a day.
             */
            withinMs?: string;
        };
        /** @description The callback is in the log. */
        "trunkline.media.v1.ScheduleCallbackResponse": {
            /** @description The contact, `ctc_…`. */
            contactId: string;
            /** @description Whether a live contact already had the reference; `contact_id` is then its id. */
            known: boolean;
        };
        /** @description Sends DTMF digits. */
        "trunkline.media.v1.SendDtmfRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
            /** @description 1 to 32 of `0` to `9`, `*`, `#` and `A` to `D`. */
            digits?: string;
        };
        /** @description The digits are being sent. */
        "trunkline.media.v1.SendDtmfResponse": Record<string, never>;
        /** @description Stops listening to a conversation. */
        "trunkline.media.v1.StopListeningRequest": {
            /** @description The agent that the supervisor is, `agt_…`. */
            agentId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
        };
        /** @description The supervisor does not listen. */
        "trunkline.media.v1.StopListeningResponse": Record<string, never>;
        /** @description Alternates between the caller and the consulted party. */
        "trunkline.media.v1.SwapCallRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
        };
        /** @description The agent talks to the other of the two. */
        "trunkline.media.v1.SwapCallResponse": Record<string, never>;
        /** @description Accepts an offered contact. */
        "trunkline.media.v1.TakeContactRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
        };
        /** @description The agent has the contact. */
        "trunkline.media.v1.TakeContactResponse": Record<string, never>;
        /** @description Takes a caller over from its agent. */
        "trunkline.media.v1.TakeOverCallRequest": {
            /** @description The agent that the supervisor is, `agt_…`, with a registered phone. */
            agentId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
        };
        /** @description Agent-state reserves the supervisor, who then has the caller. */
        "trunkline.media.v1.TakeOverCallResponse": Record<string, never>;
        /** @description A blind transfer. Names one of the three targets. */
        "trunkline.media.v1.TransferCallRequest": {
            /** @description The agent that talks to the caller, `agt_…`. */
            agentId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
            /** @description What the next agent reads before answering, at most 200 bytes. */
            note?: string;
            /** @description A colleague, `agt_…`. */
            toAgentId?: string;
            /** @description An external number, E.164, that a rule of `operator.agents_may_call` allows. */
            toNumber?: string;
            /** @description A queue of the same company, `que_…`. */
            toQueueId?: string;
        };
        /** @description The agent's call has ended. */
        "trunkline.media.v1.TransferCallResponse": Record<string, never>;
        /** @description The present state of the call. */
        "trunkline.media.v1.WatchCallResponse": {
            /** @description The call. */
            call?: components["schemas"]["trunkline.media.v1.AgentCall"];
        };
        /** @description A coaching note. */
        "trunkline.quality.v1.AddCoachingNoteRequest": {
            /** @description The login of the author. */
            author?: string;
            /** @description The note. */
            comment?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
            /** @description The evaluation, `evl_…`. */
            evaluationId?: string;
        };
        /** @description The result. */
        "trunkline.quality.v1.AddCoachingNoteResponse": {
            /** @description The evaluation. */
            evaluation?: components["schemas"]["trunkline.quality.v1.Evaluation"];
        };
        /** @description The figures of the contacts that one agent was the last to handle, and of its evaluations. */
        "trunkline.quality.v1.AgentFigures": {
            /** @description The agent, `agt_…`. */
            agentId: string;
            /**
             * Format: uint64
             * @description The calls that it served.
             */
            callCount: string;
            /** @description The figures. */
            figures: components["schemas"]["trunkline.quality.v1.QualityFigure"][];
            /**
             * Format: uint64
             * @description The callers that reached the survey.
             */
            surveyedCount: string;
        };
        /** @description An agent's objection to answers, and its decision. */
        "trunkline.quality.v1.Appeal": {
            /** @description All answers after the decision; empty before it. */
            answers: components["schemas"]["trunkline.quality.v1.QuestionAnswer"][];
            /** @description The login of the evaluator that decided it. */
            author: string;
            /** @description The grounds of the decision. */
            decision: string;
            /** @description The score before the appeal. */
            firstScore?: components["schemas"]["trunkline.quality.v1.Score"];
            /** @description The agent's grounds. */
            grounds: string;
            /** @description The questions. */
            keys: string[];
        };
        /** @description A question of an attempt. */
        "trunkline.quality.v1.AskedQuestion": {
            /** @description Whether several options are right. */
            multiple: boolean;
            /** @description Its options, shuffled. */
            options: string[];
            /** @description The question. */
            text: string;
        };
        "trunkline.quality.v1.Assessment": {
            answers: components["schemas"]["trunkline.quality.v1.QuestionAnswer"][];
            feedback: string;
            marks: components["schemas"]["trunkline.quality.v1.EvaluationMark"][];
        };
        /** @description Names a contact that has ended. */
        "trunkline.quality.v1.AssignEvaluationRequest": {
            /** @description The agent whose part is scored, `agt_…`; the last one in charge when empty. */
            agentId?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
        };
        /** @description The result. */
        "trunkline.quality.v1.AssignEvaluationResponse": {
            /** @description The evaluation. */
            evaluation?: components["schemas"]["trunkline.quality.v1.Evaluation"];
        };
        /** @description Begins an attempt. */
        "trunkline.quality.v1.BeginExamRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The exam, `exm_…`. */
            examId?: string;
        };
        /** @description An attempt in progress. */
        "trunkline.quality.v1.BeginExamResponse": {
            /** @description The agent's attempt at the company's exams, from 1. */
            attemptNumber: number;
            /**
             * Format: int64
             * @description Unix time after which answers are refused.
             */
            deadlineAtMs: string;
            /** @description The questions that were drawn. */
            questions: components["schemas"]["trunkline.quality.v1.AskedQuestion"][];
        };
        /** @description An amount for payroll. */
        "trunkline.quality.v1.Bonus": {
            /** @description The agent, `agt_…`. */
            agentId: string;
            /** @description The amount. */
            amount?: components["schemas"]["trunkline.common.v1.Money"];
            /** @description The month in which it was earned. */
            month: string;
            /** @description The revision of that month's KPI. After the first, the amount is a difference. */
            revision: number;
            /** @description The agent's number in the personnel records. */
            staffNumber: string;
        };
        /** @description One contact that several people score. */
        "trunkline.quality.v1.Calibration": {
            /** @description The agent, `agt_…`. */
            agentId: string;
            /** @description The login of the evaluator whose answers are the reference. */
            author: string;
            /** @description The calibration, `clb_…`. */
            calibrationId: string;
            /** @description Whether it takes no more scores, and shows all of them. */
            closed: boolean;
            /** @description The company, `cmp_…`. */
            companyId: string;
            /** @description The contact, `ctc_…`. */
            contactId: string;
            /** @description The participants' answers. */
            entries: components["schemas"]["trunkline.quality.v1.CalibrationEntry"][];
            /** @description The form. */
            form?: components["schemas"]["trunkline.directory.v1.EvaluationForm"];
            /** @description The version of the form. */
            formVersion: number;
            /**
             * Format: int64
             * @description Unix time at which it was opened.
             */
            openedAtMs: string;
            /** @description How many people have scored it. */
            participantCount: number;
            /** @description The agreement on each question of the form; empty until it is closed. */
            questions: components["schemas"]["trunkline.quality.v1.QuestionAgreement"][];
            /** @description How many recordings the contact has. */
            recordingCount: number;
            /** @description The thread of a digital contact, `thr_…`. */
            threadId: string;
        };
        /** @description One participant's answers. */
        "trunkline.quality.v1.CalibrationEntry": {
            /** @description The share of questions that are answered as in the reference; absent until the calibration is closed. */
            agreementBasisPoints: number;
            /** @description The answers and comments. */
            assessment?: components["schemas"]["trunkline.quality.v1.Assessment"];
            /** @description The login of the author. */
            author: string;
            /** @description The score. */
            score?: components["schemas"]["trunkline.quality.v1.Score"];
        };
        /** @description Names an evaluation. */
        "trunkline.quality.v1.CancelEvaluationRequest": {
            /** @description The login of the author. */
            author?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
            /** @description The evaluation, `evl_…`. */
            evaluationId?: string;
        };
        /** @description The result. */
        "trunkline.quality.v1.CancelEvaluationResponse": {
            /** @description The evaluation. */
            evaluation?: components["schemas"]["trunkline.quality.v1.Evaluation"];
        };
        /** @description A reason for a contact. */
        "trunkline.quality.v1.ChooseContactReasonRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
            /** @description One of the listed reasons. */
            reason?: string;
        };
        /** @description The result. */
        "trunkline.quality.v1.ChooseContactReasonResponse": Record<string, never>;
        /** @description Names a calibration. */
        "trunkline.quality.v1.CloseCalibrationRequest": {
            /** @description The login of the author. */
            author?: string;
            /** @description The calibration, `clb_…`. */
            calibrationId?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
        };
        /** @description The result. */
        "trunkline.quality.v1.CloseCalibrationResponse": {
            /** @description The calibration. */
            calibration?: components["schemas"]["trunkline.quality.v1.Calibration"];
        };
        /** @description A note for the agent. */
        "trunkline.quality.v1.CoachingNote": {
            /**
             * Format: int64
             * @description Unix time at which it was added.
             */
            addedAtMs: string;
            /** @description The login of the author. */
            author: string;
            /** @description The note. */
            comment: string;
        };
        "trunkline.quality.v1.CompanyWork": {
            companyId: string;
            /** Format: int64 */
            connectedMs: string;
        };
        "trunkline.quality.v1.Contest": {
            contestId: string;
            /** Format: int64 */
            fromMs: string;
            /** @enum {string} */
            metric: "KPI_METRIC_UNSPECIFIED" | "KPI_METRIC_QUALITY" | "KPI_METRIC_ADHERENCE" | "KPI_METRIC_MISSED_OFFERS" | "KPI_METRIC_RESULTS" | "KPI_METRIC_CSAT" | "KPI_METRIC_FIRST_CONTACT_RESOLUTION";
            qualityFloorBasisPoints: number;
            title: string;
            /** Format: int64 */
            toMs: string;
            wrapUpCodes: string[];
        };
        /** @description An entrant's place. */
        "trunkline.quality.v1.ContestPlace": {
            /** @description The agent's name. */
            name: string;
            /** @description From 1. Equal values share a place. */
            place: number;
            /**
             * Format: uint64
             * @description The value, in hundredths of a percent or of a count.
             */
            valueHundredths: string;
        };
        /** @description A contest with its top three. */
        "trunkline.quality.v1.ContestStanding": {
            /** @description The company, `cmp_…`. */
            companyId: string;
            /** @description The contest. */
            contest?: components["schemas"]["trunkline.quality.v1.Contest"];
            /** @description Whether the requesting agent entered it. */
            entered: boolean;
            /** @description How many agents entered it. */
            entrantCount: number;
            /** @description The requesting agent's place; absent without one. */
            own?: components["schemas"]["trunkline.quality.v1.ContestPlace"];
            /** @description The first three entrants. */
            top: components["schemas"]["trunkline.quality.v1.ContestPlace"][];
        };
        /** @description The decision of an appeal. */
        "trunkline.quality.v1.DecideAppealRequest": {
            /** @description The answers that change. Only appealed questions can, and those that depend on them. */
            answers?: components["schemas"]["trunkline.quality.v1.QuestionAnswer"][];
            /** @description The login of the author. */
            author?: string;
            /** @description The grounds of the decision. */
            comment?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
            /** @description The evaluation, `evl_…`. */
            evaluationId?: string;
        };
        /** @description The result. */
        "trunkline.quality.v1.DecideAppealResponse": {
            /** @description The evaluation. */
            evaluation?: components["schemas"]["trunkline.quality.v1.Evaluation"];
        };
        /** @description Decides about the present trial. */
        "trunkline.quality.v1.DecideTrialRequest": {
            /** @description The author. Required; the gateway fills it in for a person. */
            author?: string;
            /** @description A comment; at most 2,000 bytes. */
            comment?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description For an extension: the new last day, `YYYY-MM-DD`. */
            lastDate?: string;
            /** @description The trial, `trl_…`. */
            trialId?: string;
            /**
             * @description The decision.
             * @enum {string}
             */
            verdict?: "TRIAL_VERDICT_UNSPECIFIED" | "TRIAL_VERDICT_GO_ON" | "TRIAL_VERDICT_EXTEND" | "TRIAL_VERDICT_STOP";
        };
        /** @description The decision is in the log. */
        "trunkline.quality.v1.DecideTrialResponse": {
            /** @description The decision with its figures. */
            decision?: components["schemas"]["trunkline.quality.v1.TrialDecisionView"];
        };
        /** @description A step in a defect's history. */
        "trunkline.quality.v1.DefectEntry": {
            /** @description The author. */
            author: string;
            /**
             * Format: int64
             * @description Its Unix time.
             */
            changedAtMs: string;
            /** @description The author's comment. */
            comment: string;
            /**
             * @description The status after it.
             * @enum {string}
             */
            status: "DEFECT_STATUS_UNSPECIFIED" | "DEFECT_STATUS_OPEN" | "DEFECT_STATUS_FIXED" | "DEFECT_STATUS_CLOSED";
        };
        "trunkline.quality.v1.DefectExample": {
            comment: string;
            contactId: string;
        };
        /** @description A defect. */
        "trunkline.quality.v1.DefectView": {
            /** @description The defect, `dfc_…`. */
            defectId: string;
            /** @description The day by which it is to be fixed, `YYYY-MM-DD`; may be empty. */
            dueDate: string;
            /** @description Its history, from the raising on. */
            entries: components["schemas"]["trunkline.quality.v1.DefectEntry"][];
            /** @description The contacts that show it. */
            examples: components["schemas"]["trunkline.quality.v1.DefectExample"][];
            /** @description Whether it is open after its due date. */
            overdue: boolean;
            /** @description The operator's person in charge; may be empty. */
            owner: string;
            /**
             * @description How grave it is.
             * @enum {string}
             */
            severity: "DEFECT_SEVERITY_UNSPECIFIED" | "DEFECT_SEVERITY_BLOCKING" | "DEFECT_SEVERITY_MAJOR" | "DEFECT_SEVERITY_MINOR";
            /**
             * @description Its status.
             * @enum {string}
             */
            status: "DEFECT_STATUS_UNSPECIFIED" | "DEFECT_STATUS_OPEN" | "DEFECT_STATUS_FIXED" | "DEFECT_STATUS_CLOSED";
            /** @description What is wrong, without customers' data; at most 200 bytes. */
            title: string;
        };
        /** @description Names a company. */
        "trunkline.quality.v1.DrawSampleRequest": {
            /** @description The company, `cmp_…`. */
            companyId?: string;
        };
        /** @description The result. */
        "trunkline.quality.v1.DrawSampleResponse": {
            /** @description How many evaluations were assigned. */
            evaluationCount: number;
        };
        /** @description Names a contest. */
        "trunkline.quality.v1.EnterContestRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The contest, `cst_…`. */
            contestId?: string;
            /** @description Whether the agent takes part from now on. */
            entered?: boolean;
        };
        /** @description The result. */
        "trunkline.quality.v1.EnterContestResponse": Record<string, never>;
        /** @description The evaluation of one agent's part in a contact. */
        "trunkline.quality.v1.Evaluation": {
            /** @description The agent, `agt_…`. */
            agentId: string;
            /** @description The appeal, if there is one. */
            appeal?: components["schemas"]["trunkline.quality.v1.Appeal"];
            /**
             * Format: int64
             * @description Unix time until which the agent can appeal; zero before the release.
             */
            appealUntilMs: string;
            /** @description The evaluator's answers and comments. Absent in lists. */
            assessment?: components["schemas"]["trunkline.quality.v1.Assessment"];
            /** @description The evaluator's login. */
            author: string;
            /** @description The company, `cmp_…`. */
            companyId: string;
            /** @description The contact, `ctc_…`. */
            contactId: string;
            /**
             * Format: int64
             * @description Unix time of the contact's end.
             */
            endedAtMs: string;
            /** @description The evaluation, `evl_…`. */
            evaluationId: string;
            /** @description The form, in the version that the evaluation began with. Absent in lists. */
            form?: components["schemas"]["trunkline.directory.v1.EvaluationForm"];
            /** @description The number of that version. */
            formVersion: number;
            /** @description The coaching notes, oldest first. */
            notes: components["schemas"]["trunkline.quality.v1.CoachingNote"][];
            /** @description The queue, `que_…`. */
            queueId: string;
            /** @description How many recordings the contact has. */
            recordingCount: number;
            /** @description The score that counts; absent before the first submission. */
            score?: components["schemas"]["trunkline.quality.v1.Score"];
            /**
             * @description Its state.
             * @enum {string}
             */
            state: "EVALUATION_STATE_UNSPECIFIED" | "EVALUATION_STATE_ASSIGNED" | "EVALUATION_STATE_SUBMITTED" | "EVALUATION_STATE_RELEASED" | "EVALUATION_STATE_APPEALED" | "EVALUATION_STATE_CANCELLED";
            /** @description Why the contact was picked: `manual`, `low_rating` or `phrase`; empty for a random sample. */
            target: string;
            /** @description The thread of a digital contact, `thr_…`. */
            threadId: string;
        };
        "trunkline.quality.v1.EvaluationMark": {
            comment: string;
            key: string;
            /** Format: int64 */
            offsetMs: string;
            recording: number;
        };
        /** @description The answer to one question. */
        "trunkline.quality.v1.ExamAnswer": {
            /** @description The chosen options, from 0; none for no answer. */
            optionIndex?: number[];
        };
        /** @description The result of an attempt. One that ran out of time has no right answer. */
        "trunkline.quality.v1.ExamResult": {
            /** @description Whether the pass mark was reached. */
            passed: boolean;
            /** @description How many were asked; zero when the attempt ran out of time. */
            questionCount: number;
            /** @description How many questions were answered right. */
            rightCount: number;
        };
        /** @description An exam, as an agent sees it. */
        "trunkline.quality.v1.ExamView": {
            /**
             * Format: int64
             * @description Unix time at which the agent's certification ends; zero without a valid one.
             */
            certifiedUntilMs: string;
            /** @description The company, `cmp_…`. */
            companyId: string;
            /**
             * Format: int64
             * @description Unix time at which the attempt in progress ends; zero without one.
             */
            deadlineAtMs: string;
            /** @description The exam, `exm_…`. */
            examId: string;
            /** @description The result of the last attempt, if it has ended. */
            lastResult?: components["schemas"]["trunkline.quality.v1.ExamResult"];
            /**
             * Format: int64
             * @description Unix time from which the next attempt may begin; zero for now.
             */
            nextAttemptAtMs: string;
            /** @description The share of right answers that passes. */
            passBasisPoints: number;
            /** @description How many questions an attempt has; zero when only trainers certify. */
            questionCount: number;
            /** @description Whether only certified agents serve the company. */
            required: boolean;
            /**
             * Format: int64
             * @description How long an attempt may take.
             */
            timeLimitMs: string;
            /** @description Its title. */
            title: string;
        };
        /** @description A contact behind a figure. */
        "trunkline.quality.v1.FigureContact": {
            /** @description The agent, `agt_…`. */
            agentId: string;
            /** @description The contact, `ctc_…`. */
            contactId: string;
            /**
             * Format: int64
             * @description Unix time of its end.
             */
            endedAtMs: string;
            /** @description The evaluation, for the figures that rest on evaluations. */
            evaluationId: string;
        };
        /** @description The result. */
        "trunkline.quality.v1.GetAssignmentResponse": {
            /** @description The evaluation. */
            evaluation?: components["schemas"]["trunkline.quality.v1.Evaluation"];
        };
        /** @description The result. */
        "trunkline.quality.v1.GetCalibrationResponse": {
            /** @description The calibration. */
            calibration?: components["schemas"]["trunkline.quality.v1.Calibration"];
        };
        /** @description What is known about the speech in a recording. */
        "trunkline.quality.v1.GetCallTranscriptResponse": {
            /** @description Absent until the recording is analysed, and once it is deleted. */
            analysis?: components["schemas"]["trunkline.quality.v1.SpeechAnalysis"];
            /**
             * @description Whether its audio is masked.
             * @enum {string}
             */
            masking: "MASKING_STATE_UNSPECIFIED" | "MASKING_STATE_PENDING" | "MASKING_STATE_DONE" | "MASKING_STATE_NONE";
            /**
             * @description Whether it has a transcript.
             * @enum {string}
             */
            state: "TRANSCRIPT_STATE_UNSPECIFIED" | "TRANSCRIPT_STATE_READY" | "TRANSCRIPT_STATE_WAITING" | "TRANSCRIPT_STATE_NONE";
            /** @description Present when the state is READY. */
            transcript?: components["schemas"]["trunkline.quality.v1.Transcript"];
        };
        /** @description The result. */
        "trunkline.quality.v1.GetEvaluationResponse": {
            /** @description The evaluation. */
            evaluation?: components["schemas"]["trunkline.quality.v1.Evaluation"];
        };
        /** @description The result. */
        "trunkline.quality.v1.GetOwnQualityResponse": {
            /** @description The current contests of the companies that the agent served in the last four weeks. */
            contests: components["schemas"]["trunkline.quality.v1.ContestStanding"][];
            /** @description The released evaluations of the month's contacts, whole, newest first. */
            evaluations: components["schemas"]["trunkline.quality.v1.Evaluation"][];
            /** @description The KPI; absent without a scorecard. */
            kpi?: components["schemas"]["trunkline.quality.v1.Kpi"];
            /** @description The month. */
            month: string;
        };
        /** @description The result. */
        "trunkline.quality.v1.GetQualityFiguresResponse": {
            /** @description The figures of each agent. */
            agents: components["schemas"]["trunkline.quality.v1.AgentFigures"][];
            /**
             * Format: uint64
             * @description The calls among them.
             */
            callCount: string;
            /**
             * Format: uint64
             * @description The sampled evaluations that were cancelled.
             */
            cancelledCount: string;
            /** @description The figures. Targeted picks are left out. */
            figures: components["schemas"]["trunkline.quality.v1.QualityFigure"][];
            /**
             * Format: int64
             * @description Unix time until which first-contact resolution can still change.
             */
            finalAtMs: string;
            /** @description The month. */
            month: string;
            /**
             * Format: uint64
             * @description The sampled evaluations that are not released yet.
             */
            openCount: string;
            /**
             * Format: uint64
             * @description The callers that gave a rating.
             */
            ratedCount: string;
            /** @description The reasons for contact, most frequent first; empty where no agent chose one. */
            reasons: components["schemas"]["trunkline.quality.v1.ReasonCount"][];
            /**
             * Format: uint64
             * @description The contacts that an agent served.
             */
            servedCount: string;
            /**
             * Format: uint64
             * @description The callers that reached the survey.
             */
            surveyedCount: string;
        };
        /** @description A company's speech figures. */
        "trunkline.quality.v1.GetSpeechReportResponse": {
            /** @description The sums of each agent. */
            agents: components["schemas"]["trunkline.quality.v1.SpeechPart"][];
            /** @description The recordings that were analysed. */
            analysedCount: number;
            /** @description The phrases, by name. */
            phrases: components["schemas"]["trunkline.quality.v1.PhraseFigures"][];
            /** @description Those with a transcript. */
            transcribedCount: number;
            /** @description Whether the company has consented and the operator has a speech-to-text server. */
            transcribing: boolean;
            /** @description The company's recordings that wait now, whatever the period. */
            waitingCount: number;
            /**
             * Format: int64
             * @description Unix time since which the oldest of them waits; zero when none waits.
             */
            waitingSinceMs: string;
        };
        /** @description A trial. All fields are empty when the company has had none. */
        "trunkline.quality.v1.GetTrialResponse": {
            /** @description The exit criteria: as they are now, or as the final decision froze them. */
            criteria: components["schemas"]["trunkline.quality.v1.TrialCriterion"][];
            /** @description Its decisions, oldest first. */
            decisions: components["schemas"]["trunkline.quality.v1.TrialDecisionView"][];
            /** @description Its defects, oldest first. */
            defects: components["schemas"]["trunkline.quality.v1.DefectView"][];
            /** @description Whether it takes no more decisions and defects. */
            ended: boolean;
            /** @description Its first day, `YYYY-MM-DD`. */
            firstDate: string;
            /** @description Its last day, with extensions. */
            lastDate: string;
            /** @description The trial, `trl_…`. */
            trialId: string;
        };
        /** @description The points of the questions of a group that apply. */
        "trunkline.quality.v1.GroupScore": {
            /** @description The points earned. */
            pointCount: number;
            /** @description The points possible. */
            pointCountMax: number;
        };
        /** @description An agent's KPI for a month, and how it came about. */
        "trunkline.quality.v1.Kpi": {
            /** @description The agent, `agt_…`. */
            agentId: string;
            /** @description The month's bonus; absent without one. */
            bonus?: components["schemas"]["trunkline.common.v1.Money"];
            /** @description The weighted mean of the parts that were measured, from 0 to 10,000; absent without a KPI. */
            kpiHundredths: number;
            /** @description One for each part of the scorecard, in its order. */
            parts: components["schemas"]["trunkline.quality.v1.KpiPartResult"][];
            /** @description What it was computed from. Its revision is zero while the month is provisional. */
            statement?: components["schemas"]["trunkline.quality.v1.KpiStatement"];
        };
        "trunkline.quality.v1.KpiMeasure": {
            /** Format: uint64 */
            denominator: string;
            /** Format: uint64 */
            numerator: string;
        };
        /** @description The result of a part of a KPI. */
        "trunkline.quality.v1.KpiPartResult": {
            /** @description What it earns, from 0 to 10,000. */
            pointHundredths: number;
            /**
             * Format: uint64
             * @description The value, in hundredths of a percent or of a count; absent when there was nothing to measure.
             */
            valueHundredths: string;
        };
        "trunkline.quality.v1.KpiStatement": {
            measures: components["schemas"]["trunkline.quality.v1.KpiMeasure"][];
            month: string;
            payable?: components["schemas"]["trunkline.common.v1.Money"];
            payrollMonth: string;
            qualityMonthCount: number;
            revision: number;
            scorecard?: components["schemas"]["trunkline.directory.v1.Scorecard"];
            work: components["schemas"]["trunkline.quality.v1.CompanyWork"][];
        };
        /** @description The result. */
        "trunkline.quality.v1.ListAssignmentsResponse": {
            /** @description The evaluations. */
            evaluations: components["schemas"]["trunkline.quality.v1.Evaluation"][];
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
        };
        /** @description The result. */
        "trunkline.quality.v1.ListBonusesResponse": {
            /** @description The bonuses. A month has them from the ninth day of the next one. */
            bonuses: components["schemas"]["trunkline.quality.v1.Bonus"][];
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
        };
        /** @description The result. */
        "trunkline.quality.v1.ListCalibrationsResponse": {
            /** @description The calibrations. */
            calibrations: components["schemas"]["trunkline.quality.v1.Calibration"][];
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
        };
        /** @description The result. */
        "trunkline.quality.v1.ListContactReasonsResponse": {
            /** @description The reason that was chosen; empty for none. */
            chosen: string;
            /** @description The reasons, as `Booking/Change`; empty when the company has no list. */
            reasons: string[];
        };
        /** @description The result. */
        "trunkline.quality.v1.ListContestsResponse": {
            /** @description The contests. */
            contests: components["schemas"]["trunkline.quality.v1.ContestStanding"][];
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
        };
        /** @description The result. */
        "trunkline.quality.v1.ListEvaluationsResponse": {
            /** @description The evaluations. */
            evaluations: components["schemas"]["trunkline.quality.v1.Evaluation"][];
            /** @description Asks for the next page; empty on the last one. */
            nextPageToken: string;
        };
        /** @description An agent's exams. */
        "trunkline.quality.v1.ListExamsResponse": {
            /** @description By company. */
            exams: components["schemas"]["trunkline.quality.v1.ExamView"][];
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
        };
        /** @description The result. */
        "trunkline.quality.v1.ListFigureContactsResponse": {
            /**
             * Format: uint64
             * @description How many there are in all.
             */
            contactCount: string;
            /** @description The contacts, newest first. */
            contacts: components["schemas"]["trunkline.quality.v1.FigureContact"][];
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
        };
        /** @description The result. */
        "trunkline.quality.v1.ListKpisResponse": {
            /** @description The KPIs of the agents that have a scorecard and served a contact. */
            kpis: components["schemas"]["trunkline.quality.v1.Kpi"][];
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
        };
        /** @description Names a contact that has ended. */
        "trunkline.quality.v1.OpenCalibrationRequest": {
            /** @description The agent whose part is scored, `agt_…`; the last one in charge when empty. */
            agentId?: string;
            /** @description The login of the author. */
            author?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
        };
        /** @description The result. */
        "trunkline.quality.v1.OpenCalibrationResponse": {
            /** @description The calibration. */
            calibration?: components["schemas"]["trunkline.quality.v1.Calibration"];
        };
        /** @description A contest. */
        "trunkline.quality.v1.OpenContestRequest": {
            /** @description The login of the author. */
            author?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /**
             * Format: int64
             * @description Unix time of its start; now when it is earlier.
             */
            fromMs?: string;
            /**
             * @description Quality, results, CSAT or first-contact resolution.
             * @enum {string}
             */
            metric?: "KPI_METRIC_UNSPECIFIED" | "KPI_METRIC_QUALITY" | "KPI_METRIC_ADHERENCE" | "KPI_METRIC_MISSED_OFFERS" | "KPI_METRIC_RESULTS" | "KPI_METRIC_CSAT" | "KPI_METRIC_FIRST_CONTACT_RESOLUTION";
            /** @description An entrant whose mean score of the last four weeks is lower gets no place. */
            qualityFloorBasisPoints?: number;
            /** @description The title. */
            title?: string;
            /**
             * Format: int64
             * @description Unix time of its end.
             */
            toMs?: string;
            /** @description The wrap-up codes that count as results. */
            wrapUpCodes?: string[];
        };
        /** @description The result. */
        "trunkline.quality.v1.OpenContestResponse": {
            /** @description The contest. */
            contest?: components["schemas"]["trunkline.quality.v1.Contest"];
        };
        /** @description How often agents said a phrase. */
        "trunkline.quality.v1.PhraseFigures": {
            /** @description The agents' parts of calls in which it was looked for. */
            checkedCount: number;
            /** @description Whether agents must not say it. Otherwise they must. */
            forbidden: boolean;
            /** @description Those in which it was found. */
            foundCount: number;
            /** @description The name of the phrase. */
            phrase: string;
            /** @description The newest 20 contacts that lack the required phrase or have the forbidden one, `ctc_…`. */
            reviewContactIds: string[];
        };
        "trunkline.quality.v1.PhraseResult": {
            agentId: string;
            forbidden: boolean;
            found: boolean;
            phrase: string;
        };
        /** @description Answers to a form. */
        "trunkline.quality.v1.PreviewScoreRequest": {
            /** @description The answers so far. */
            answers?: components["schemas"]["trunkline.quality.v1.QuestionAnswer"][];
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The form, `frm_…`. */
            formId?: string;
            /** @description The version of the form. */
            formVersion?: number;
        };
        /** @description The result. */
        "trunkline.quality.v1.PreviewScoreResponse": {
            /** @description The questions that are asked after these answers. */
            askedKeys: string[];
            /** @description The score, with unanswered questions left out. */
            score?: components["schemas"]["trunkline.quality.v1.Score"];
        };
        /** @description One figure. */
        "trunkline.quality.v1.QualityFigure": {
            /**
             * Format: int32
             * @description The value; absent when there was nothing to measure. NPS runs from -10,000 to 10,000.
             */
            basisPoints: number;
            /** @description The upper end of that interval. */
            highBasisPoints: number;
            /** @description The lower end of the 95 % Wilson interval; absent for the mean score and NPS. */
            lowBasisPoints: number;
            /**
             * @description `quality_score`, `customer_accuracy`, `business_accuracy`, `compliance_accuracy`, `csat`, `nps` or
             *     `first_contact_resolution`.
             */
            metric: string;
            /**
             * Format: uint64
             * @description The evaluations, contacts or ratings that it rests on.
             */
            sampleCount: string;
        };
        /** @description How many participants answered a question as the reference did. */
        "trunkline.quality.v1.QuestionAgreement": {
            /** @description Their number, without the reference's author. */
            agreeingCount: number;
            /** @description The question's key. */
            key: string;
        };
        "trunkline.quality.v1.QuestionAnswer": {
            key: string;
            pointCount: number;
        };
        /** @description An appeal. */
        "trunkline.quality.v1.RaiseAppealRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The grounds. */
            comment?: string;
            /** @description The evaluation, `evl_…`. */
            evaluationId?: string;
            /** @description The questions. */
            keys?: string[];
        };
        /** @description The result. */
        "trunkline.quality.v1.RaiseAppealResponse": {
            /** @description The evaluation. */
            evaluation?: components["schemas"]["trunkline.quality.v1.Evaluation"];
        };
        /** @description Records a defect. */
        "trunkline.quality.v1.RaiseDefectRequest": {
            /** @description The author. Required; the gateway fills it in for a person. */
            author?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description An id of the client's choice, `dfc_…`, so that a retry makes no second defect; may be empty. */
            defectId?: string;
            /** @description The day by which it is to be fixed, `YYYY-MM-DD`; may be empty. */
            dueDate?: string;
            /** @description The contacts that show it; at most 20. */
            examples?: components["schemas"]["trunkline.quality.v1.DefectExample"][];
            /** @description The operator's person in charge; may be empty. */
            owner?: string;
            /**
             * @description How grave it is.
             * @enum {string}
             */
            severity?: "DEFECT_SEVERITY_UNSPECIFIED" | "DEFECT_SEVERITY_BLOCKING" | "DEFECT_SEVERITY_MAJOR" | "DEFECT_SEVERITY_MINOR";
            /** @description What is wrong, without customers' data; at most 200 bytes. */
            title?: string;
        };
        /** @description The defect is in the log. */
        "trunkline.quality.v1.RaiseDefectResponse": {
            /** @description The defect as it is now. */
            defect?: components["schemas"]["trunkline.quality.v1.DefectView"];
        };
        /** @description How many contacts had a reason. */
        "trunkline.quality.v1.ReasonCount": {
            /**
             * Format: uint64
             * @description The number of contacts.
             */
            contactCount: string;
            /** @description The reason; `other`; or empty where the agent chose none. */
            reason: string;
        };
        /** @description Closes or reopens a defect. */
        "trunkline.quality.v1.ReviewDefectRequest": {
            /** @description The author. Required; the gateway fills it in for a person. */
            author?: string;
            /** @description A comment; at most 2,000 bytes. */
            comment?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The defect, `dfc_…`. */
            defectId?: string;
            /**
             * @description Closed or open.
             * @enum {string}
             */
            status?: "DEFECT_STATUS_UNSPECIFIED" | "DEFECT_STATUS_OPEN" | "DEFECT_STATUS_FIXED" | "DEFECT_STATUS_CLOSED";
        };
        /** @description The change is in the log. */
        "trunkline.quality.v1.ReviewDefectResponse": {
            /** @description The defect as it is now. */
            defect?: components["schemas"]["trunkline.quality.v1.DefectView"];
        };
        /** @description What some answers amount to. */
        "trunkline.quality.v1.Score": {
            /** @description The score, rounded half-up; zero after a fatal error. Absent when no question applies. */
            basisPoints: number;
            /** @description The score without the rule for fatal errors. */
            beforeFatalBasisPoints: number;
            /** @description The share of the points of critical questions; absent when none applies. */
            criticalBasisPoints: number;
            /** @description The classes of the critical errors. */
            errors: ("ERROR_CLASS_UNSPECIFIED" | "ERROR_CLASS_CUSTOMER" | "ERROR_CLASS_BUSINESS" | "ERROR_CLASS_COMPLIANCE")[];
            /** @description Whether a fatal question failed. */
            fatal: boolean;
            /** @description The points of each group of the form, in order. */
            groups: components["schemas"]["trunkline.quality.v1.GroupScore"][];
            /** @description Whether the exact score reaches the form's pass mark. */
            passed: boolean;
        };
        /** @description A participant's answers. */
        "trunkline.quality.v1.ScoreCalibrationRequest": {
            /** @description An answer to every question that is asked, and comments. */
            assessment?: components["schemas"]["trunkline.quality.v1.Assessment"];
            /** @description The login of the author. */
            author?: string;
            /** @description The calibration, `clb_…`. */
            calibrationId?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
        };
        /** @description The result. */
        "trunkline.quality.v1.ScoreCalibrationResponse": {
            /** @description The calibration. */
            calibration?: components["schemas"]["trunkline.quality.v1.Calibration"];
        };
        /** @description A search in transcripts. */
        "trunkline.quality.v1.SearchTranscriptsRequest": {
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /**
             * Format: int64
             * @description Unix time from which contacts arrived; zero for no bound.
             */
            fromMs?: string;
            /** @description `next_page_token` of the previous page; empty for the first page. */
            pageToken?: string;
            /**
             * @description Words that must all occur, and phrases in quotes; at most 200 bytes. A word of five letters or more also finds longer words
             *     that begin with it.
             */
            query?: string;
            /**
             * Format: int64
             * @description Unix time before which they arrived; zero for no bound.
             */
            toMs?: string;
        };
        /** @description One page of results. */
        "trunkline.quality.v1.SearchTranscriptsResponse": {
            /** @description At most 20 recordings, newest first. */
            hits: components["schemas"]["trunkline.quality.v1.TranscriptHit"][];
            /** @description Whether the index is still being built, so that transcripts may be missing. */
            incomplete: boolean;
            /** @description The token for the next page; empty at the end. A page may be empty and still have one. */
            nextPageToken: string;
        };
        /** @description Who spoke when in a recording. It is stored beside the recording. */
        "trunkline.quality.v1.SpeechAnalysis": {
            /** @description The speech on the agents' channel. */
            agentSpeech: components["schemas"]["trunkline.media.v1.AudioSpan"][];
            /** @description The customer's speech. */
            customerSpeech: components["schemas"]["trunkline.media.v1.AudioSpan"][];
            /** @description Where the customer was on hold. */
            holds: components["schemas"]["trunkline.media.v1.AudioSpan"][];
            /** @description Where both spoke. */
            overtalk: components["schemas"]["trunkline.media.v1.AudioSpan"][];
            /** @description The figures of each agent. */
            parts: components["schemas"]["trunkline.quality.v1.SpeechPart"][];
            /** @description Where the recording was paused. */
            pauses: components["schemas"]["trunkline.media.v1.AudioSpan"][];
            /**
             * Format: int64
             * @description The length of the recording.
             */
            recordedMs: string;
        };
        "trunkline.quality.v1.SpeechPart": {
            agentId: string;
            /** Format: int64 */
            agentMs: string;
            /** Format: int64 */
            customerMs: string;
            /** Format: int64 */
            measuredMs: string;
            /** Format: int64 */
            overtalkMs: string;
            /** Format: int64 */
            silenceMs: string;
        };
        /** @description An evaluator's answers and comments. */
        "trunkline.quality.v1.SubmitEvaluationRequest": {
            /** @description The answers and comments. A release needs an answer to every question that is asked. */
            assessment?: components["schemas"]["trunkline.quality.v1.Assessment"];
            /** @description The login of the author. */
            author?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
            /** @description The evaluation, `evl_…`. */
            evaluationId?: string;
            /** @description Whether the evaluation is released, and no longer changes. */
            released?: boolean;
        };
        /** @description The result. */
        "trunkline.quality.v1.SubmitEvaluationResponse": {
            /** @description The evaluation. */
            evaluation?: components["schemas"]["trunkline.quality.v1.Evaluation"];
        };
        /** @description Answers the questions of an attempt. */
        "trunkline.quality.v1.SubmitExamRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description One for each question, in their order. */
            answers?: components["schemas"]["trunkline.quality.v1.ExamAnswer"][];
            /** @description The agent's attempt at the company's exams, from 1. */
            attemptNumber?: number;
            /** @description The exam, `exm_…`. */
            examId?: string;
        };
        /** @description The result of an attempt. */
        "trunkline.quality.v1.SubmitExamResponse": {
            /** @description The result. */
            result?: components["schemas"]["trunkline.quality.v1.ExamResult"];
        };
        /** @description The text of a recording, with card numbers masked. It is stored beside the recording. */
        "trunkline.quality.v1.Transcript": {
            /** @description What was said, in order of time. */
            lines: components["schemas"]["trunkline.quality.v1.TranscriptLine"][];
            /** @description The spans that are silenced in the audio. */
            masked: components["schemas"]["trunkline.media.v1.AudioSpan"][];
            /** @description The model that the server was asked for. */
            model: string;
            /** @description Each phrase of the company, for each agent to whom it applies. */
            phrases: components["schemas"]["trunkline.quality.v1.PhraseResult"][];
        };
        /** @description A recording whose transcript matches. */
        "trunkline.quality.v1.TranscriptHit": {
            /** @description The first agent in the recording, `agt_…`. */
            agentId: string;
            /**
             * Format: int64
             * @description Unix time at which the contact arrived.
             */
            arrivedAtMs: string;
            /** @description The contact, `ctc_…`. */
            contactId: string;
            /** @description The first three lines that match. */
            lines: components["schemas"]["trunkline.quality.v1.TranscriptLine"][];
            /** @description The number of the recording within the contact. */
            recording: number;
        };
        /** @description What one party said at a stretch. */
        "trunkline.quality.v1.TranscriptLine": {
            /** @description The agent who was connected, `agt_…`; empty for the customer, and when there was none. */
            agentId: string;
            /** @description Whether the customer spoke. Otherwise an agent did, or another party that the customer heard. */
            byCustomer: boolean;
            /**
             * Format: int64
             * @description Its start, from the start of the recording.
             */
            fromMs: string;
            /** @description The names of the phrases that begin in it. */
            phrases: string[];
            /** @description The words. */
            text: string;
            /**
             * Format: int64
             * @description Its end.
             */
            toMs: string;
        };
        "trunkline.quality.v1.TrialCriterion": {
            /** @enum {string} */
            kind: "CRITERION_KIND_UNSPECIFIED" | "CRITERION_KIND_TERM" | "CRITERION_KIND_EVALUATIONS" | "CRITERION_KIND_BLOCKING_DEFECTS";
            measured: boolean;
            met: boolean;
            moreIsBetter: boolean;
            /** Format: uint64 */
            targetNumber: string;
            term: string;
            unit: string;
            /** Format: uint64 */
            valueNumber: string;
        };
        /** @description A decision about a trial. */
        "trunkline.quality.v1.TrialDecisionView": {
            /** @description The author. */
            author: string;
            /** @description The author's comment. */
            comment: string;
            /** @description The figures on which it rested. */
            criteria: components["schemas"]["trunkline.quality.v1.TrialCriterion"][];
            /**
             * Format: int64
             * @description Its Unix time.
             */
            decidedAtMs: string;
            /** @description The trial's last day after it. */
            lastDate: string;
            /**
             * @description The decision.
             * @enum {string}
             */
            verdict: "TRIAL_VERDICT_UNSPECIFIED" | "TRIAL_VERDICT_GO_ON" | "TRIAL_VERDICT_EXTEND" | "TRIAL_VERDICT_STOP";
        };
        /** @description Changes a defect that is not closed. */
        "trunkline.quality.v1.UpdateDefectRequest": {
            /** @description The author. Required; the gateway fills it in for a person. */
            author?: string;
            /** @description A comment; at most 2,000 bytes. */
            comment?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The defect, `dfc_…`. */
            defectId?: string;
            /** @description Its new due date, `YYYY-MM-DD`; unchanged when empty. */
            dueDate?: string;
            /** @description Marks it fixed. */
            fixed?: boolean;
            /** @description Its new owner; unchanged when empty. */
            owner?: string;
        };
        /** @description The change is in the log. */
        "trunkline.quality.v1.UpdateDefectResponse": {
            /** @description The defect as it is now. */
            defect?: components["schemas"]["trunkline.quality.v1.DefectView"];
        };
        /** @description A contact whose caller gave up. */
        "trunkline.reporting.v1.AbandonedContact": {
            /** @description The contact. */
            contact?: components["schemas"]["trunkline.reporting.v1.ContactRecord"];
            /** @description Whether the caller's number is known. Otherwise a later contact cannot be matched. */
            identified: boolean;
            /** @description The first contact in which an agent talked to the same number afterwards, `ctc_…`; empty for none. */
            servedContactId: string;
        };
        /** @description One agent's part in a contact. */
        "trunkline.reporting.v1.AgentSegment": {
            /** @description The agent, `agt_…`. */
            agentId: string;
            /**
             * Format: int64
             * @description Unix time at which the agent was connected to the caller, or to the consulting agent.
             */
            beganAtMs: string;
            /**
             * Format: int64
             * @description The time for which the agent waited for the customer to answer.
             */
            diallingMs: string;
            /**
             * Format: int64
             * @description Unix time at which the agent left; zero while on the line.
             */
            endedAtMs: string;
            /**
             * Format: int64
             * @description Hold time, consultations included.
             */
            holdMs: string;
            /**
             * Format: int64
             * @description The time in which a fault kept the agent from serving the contact.
             */
            outageMs: string;
            /** @description The queue for which the agent worked, `que_…`. */
            queueId: string;
            /** @description `first_handler`, `blind_transfer`, `warm_transfer`, `consulted`, `conference`, `takeover` or `requeued`. */
            role: string;
            /**
             * Format: int64
             * @description Talk time without hold.
             */
            talkMs: string;
            /** @description Whether the agent left by transferring the caller. */
            transferred: boolean;
            /** @description The wrap-up code that this agent chose; empty for none. */
            wrapUpCode: string;
            /**
             * Format: int64
             * @description Wrap-up time.
             */
            wrapUpMs: string;
        };
        /** @description What an agent handled for a company today. */
        "trunkline.reporting.v1.AgentToday": {
            /** @description The agent, `agt_…`. */
            agentId: string;
            /** @description The company, `cmp_…`. */
            companyId: string;
            /**
             * Format: uint64
             * @description Contacts that the agent was in charge of.
             */
            handledCount: string;
            /**
             * Format: int64
             * @description The agent's talk, hold and wrap-up.
             */
            handleMs: string;
        };
        "trunkline.reporting.v1.AudioQuality": {
            /** Format: int64 */
            durationMs: string;
            inboundLossBasisPoints: number;
            /** Format: int64 */
            jitterMs: string;
            mosHundredths: number;
            outboundLossBasisPoints: number;
            peakLossBasisPoints: number;
            /** @enum {string} */
            rating: "AUDIO_RATING_UNSPECIFIED" | "AUDIO_RATING_GOOD" | "AUDIO_RATING_FAIR" | "AUDIO_RATING_POOR";
            /** Format: int64 */
            roundTripMs: string;
        };
        "trunkline.reporting.v1.AudioQualityRow": {
            agentId: string;
            /** Format: uint64 */
            legCount: string;
            /** Format: uint64 */
            poorLegCount: string;
            quality?: components["schemas"]["trunkline.reporting.v1.AudioQuality"];
            trunkId: string;
            worstCompanyId: string;
            worstContactId: string;
            worstMosHundredths: number;
        };
        /** @description An open callback. */
        "trunkline.reporting.v1.Callback": {
            /** @description The agent who calls, `agt_…`; empty for any free agent. */
            agentId: string;
            /** @description The number of attempts so far. */
            attemptCount: number;
            /** @description The contact whose caller is called. */
            contact?: components["schemas"]["trunkline.reporting.v1.ContactRecord"];
            /**
             * Format: int64
             * @description Unix time from which the caller is called.
             */
            dueAtMs: string;
        };
        /** @description The contacts of one channel. */
        "trunkline.reporting.v1.ChannelCount": {
            /**
             * Format: uint64
             * @description Of these, those that an agent answered.
             */
            answeredCount: string;
            /** @description `voice`, `chat`, `email` or `task`. */
            channel: string;
            /**
             * Format: uint64
             * @description Contacts that were offered.
             */
            enteredCount: string;
        };
        "trunkline.reporting.v1.Colleague": {
            colleagueId: string;
            /** @enum {string} */
            presence: "COLLEAGUE_PRESENCE_UNSPECIFIED" | "COLLEAGUE_PRESENCE_AVAILABLE" | "COLLEAGUE_PRESENCE_WRAP_UP" | "COLLEAGUE_PRESENCE_ON_CALL" | "COLLEAGUE_PRESENCE_BUSY" | "COLLEAGUE_PRESENCE_BREAK" | "COLLEAGUE_PRESENCE_UNREACHABLE" | "COLLEAGUE_PRESENCE_SIGNED_OUT";
            reason: string;
            /** Format: int64 */
            sinceMs: string;
            siteId: string;
            skills: string[];
            teamId: string;
        };
        /** @description Today's figures of a company. */
        "trunkline.reporting.v1.CompanyToday": {
            /** @description The company, `cmp_…`. */
            companyId: string;
            /** @description Its queues, by id. */
            queues: components["schemas"]["trunkline.reporting.v1.QueueToday"][];
            /** @description Its total. A contact that passes through two queues counts once here, and in each of the queues. */
            total?: components["schemas"]["trunkline.reporting.v1.ServiceCounts"];
        };
        /** @description The record of one contact. */
        "trunkline.reporting.v1.ContactRecord": {
            /** @description The description of a contact without an incoming call; absent for others. */
            about?: components["schemas"]["trunkline.contacts.v1.About"];
            /** @description The last agent that was in charge of it, `agt_…`. */
            agentId: string;
            /** @description The messages that agents sent, without notes. */
            agentMessageCount: number;
            /** @description The agents' parts in it, in order. */
            agentSegments: components["schemas"]["trunkline.reporting.v1.AgentSegment"][];
            /**
             * Format: int64
             * @description Unix time of arrival.
             */
            arrivedAtMs: string;
            /** @description The messages that a bot sent. */
            botMessageCount: number;
            /** @description The caller's number, E.164. */
            caller: string;
            /** @description The cause of the end, as `completed`; empty while live. */
            cause: string;
            /** @description The channel: `voice`, `chat`, `email` or `task`. */
            channel: string;
            /** @description The company, `cmp_…`; empty when no company has the dialled number. */
            companyId: string;
            /**
             * @description Why the agent completed it without a reply: `no_answer_needed`, `spam`, or `unanswered` for no reason; else empty. If
             *     `agent_message_count` is not zero, it is about the last messages only.
             */
            completionResult: string;
            /**
             * Format: int64
             * @description Unix time at which caller and agent first heard each other; zero when they never did.
             */
            connectedAtMs: string;
            /** @description The contact, `ctc_…`. */
            contactId: string;
            /** @description The messages that the customer wrote, without automatic mail. */
            customerMessageCount: number;
            /** @description The dialled number, E.164. */
            dialled: string;
            /**
             * Format: int64
             * @description The time for which its agents waited for the customer to answer.
             */
            diallingMs: string;
            /**
             * Format: int64
             * @description Unix time of the end; zero while live.
             */
            endedAtMs: string;
            /** @description The party that ended it: caller, agent or system. */
            endedBy: string;
            /** @description Why it left its last queue without an agent, as `nobody_signed_in`; empty when it did not. */
            flowOutReason: string;
            /**
             * Format: int64
             * @description The hold time of all its agents, consultations included.
             */
            holdMs: string;
            /** @description The notes that agents wrote on it, in the order of time. */
            notes: components["schemas"]["trunkline.reporting.v1.Note"][];
            /** @description The number of offers, including those that failed. */
            offerCount: number;
            /** @description How it began: `inbound`, `callback`, `manual_outbound` or `campaign`. */
            origin: string;
            /**
             * Format: int64
             * @description The time in which a fault kept its agents from serving it.
             */
            outageMs: string;
            /** @description The last queue in which it waited, `que_…`. */
            queueId: string;
            /** @description Its queue visits, in order. */
            queueSegments: components["schemas"]["trunkline.reporting.v1.QueueSegment"][];
            /** @description The response and resolution times that have ended with a reply or a completion; empty for a call. */
            responses: components["schemas"]["trunkline.reporting.v1.ResponseTime"][];
            /** @description The answers to its scripts. */
            scriptAnswers: components["schemas"]["trunkline.reporting.v1.ScriptAnswers"][];
            /** @description The SIP Call-ID of the caller's leg. */
            sipCallId: string;
            /** @description The final SIP status when the INVITE was never answered; zero otherwise. */
            sipStatus: number;
            /**
             * Format: int64
             * @description The time for which agents were connected to the caller, with hold and without outage.
             */
            talkedMs: string;
            /**
             * Format: int64
             * @description The talk time of all its agents, without hold.
             */
            talkMs: string;
            /** @description How often agents transferred it. */
            transferCount: number;
            /**
             * Format: int64
             * @description The length of the voicemail that the caller left; absent without one.
             */
            voicemailMs: string;
            /**
             * Format: int64
             * @description The waiting time of all visits.
             */
            waitedMs: string;
            /** @description The final result: the wrap-up code of the last agent in charge that chose one; empty when none did. */
            wrapUpCode: string;
            /**
             * Format: int64
             * @description The wrap-up time of all its agents.
             */
            wrapUpMs: string;
        };
        /** @description Asks for an export. */
        "trunkline.reporting.v1.CreateExportRequest": {
            /** @description The name of this request, `cmd_…`. A repeated request gets the same export. */
            commandId?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /**
             * @description For `contacts`: only those that ListContacts gives with these filters, within `period`; company and paging are
             *     ignored. For `intervals`: only `queue_id`.
             */
            filter?: components["schemas"]["trunkline.reporting.v1.ListContactsRequest"];
            /** @description `csv`, `csv_spreadsheet`, `xlsx` or `parquet`; `csv` when empty. */
            format?: string;
            /** @description `2026`, `2026-Q4`, `2026-12`, `2026-W51`, `2026-12-24`, or two of these with `..` between; the current month when empty. */
            period?: string;
            /** @description The time zone of the period and of times in the file, an IANA name; the operator's when empty. */
            timeZone?: string;
            /** @description The table: `contacts`, `intervals`, `company_intervals`, `timesheets`, `terms` or `answers`. */
            what?: string;
        };
        /** @description The export. */
        "trunkline.reporting.v1.CreateExportResponse": {
            /** @description As ListExports shows it. */
            export?: components["schemas"]["trunkline.reporting.v1.Export"];
        };
        /** @description Defines a regular export. */
        "trunkline.reporting.v1.CreateScheduleRequest": {
            /** @description The local time from which it is due, as `06:00`, which it is when empty. Contacts that last beyond midnight are complete by then. */
            at?: string;
            /** @description The name of this request, `cmd_…`. A repeated request gets the same schedule. */
            commandId?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description `day`, `week` or `month`: how often, and the whole one before that the file covers. */
            every?: string;
            /** @description `csv`, `csv_spreadsheet`, `xlsx` or `parquet`; `csv` when empty. */
            format?: string;
            /**
             * @description The day on which it is due: of the week from 1 for Monday to 7, or of the month from 1 to 31. Shorter months have it on
             *     their last day. 1 when zero; not for `day`.
             */
            onDay?: number;
            /** @description The mail addresses that get the file, at most 20. */
            recipients?: string[];
            /** @description The name of a folder or bucket in the settings of reporting; empty for none. Parquet goes there in one file a day. */
            target?: string;
            /** @description The time zone, an IANA name; the operator's when empty. */
            timeZone?: string;
            /** @description The table: `contacts`, `intervals`, `company_intervals`, `timesheets`, `terms` or `answers`. */
            what?: string;
        };
        /** @description The regular export. */
        "trunkline.reporting.v1.CreateScheduleResponse": {
            /** @description As ListSchedules shows it. */
            schedule?: components["schemas"]["trunkline.reporting.v1.Schedule"];
        };
        /** @description The export is gone. */
        "trunkline.reporting.v1.DeleteExportResponse": Record<string, never>;
        /** @description The schedule is gone. */
        "trunkline.reporting.v1.DeleteScheduleResponse": Record<string, never>;
        /** @description What agents say and ask. */
        "trunkline.reporting.v1.DeskScript": {
            /** @description Its pages, if it has branches and forms. The contact has the answers. */
            pages: components["schemas"]["trunkline.directory.v1.ScriptPage"][];
            /** @description Its id, `scr_…`. */
            scriptId: string;
            /** @description The text: plain, or with headings, lists, emphasis and links as in Markdown. */
            text: string;
            /** @description The title. */
            title: string;
            /** @description The pages that lead to the present one or to the end, in order. */
            visitedPages: string[];
        };
        /** @description Asks to erase a person, or every customer of a company. */
        "trunkline.reporting.v1.ErasePersonalDataRequest": {
            /** @description As in FindPersonalDataRequest. Empty with `everyone_of`. */
            address?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description To erase every customer, as when the client leaves: the company's id once more. */
            everyoneOf?: string;
            /** @description As in FindPersonalDataRequest. */
            otherAddresses?: string[];
        };
        /** @description The personal data is erased. */
        "trunkline.reporting.v1.ErasePersonalDataResponse": {
            /** @description What was erased. Its counts are zero when nothing was held. */
            erasure?: components["schemas"]["trunkline.reporting.v1.Erasure"];
            /** @description The joined addresses that the request did not name. What is held under them stays, and no later search shows that they were joined. */
            leftAddresses: string[];
            /** @description Whether more addresses may have been joined than that. */
            leftAddressesTruncated: boolean;
        };
        /** @description One erasure. It does not name the person. */
        "trunkline.reporting.v1.Erasure": {
            /**
             * Format: uint64
             * @description The contacts whose personal data it erased.
             */
            contactCount: string;
            /**
             * Format: int64
             * @description Unix time.
             */
            erasedAtMs: string;
            /** @description Its id, `ers_…`, which is the subject of its audit entry. */
            erasureId: string;
            /** @description Whether it erased every customer of the company. */
            everyone: boolean;
            /** @description The leads of one person that were erased. */
            leadCount: number;
            /** @description The threads that it erased. */
            threadCount: number;
        };
        /** @description A value that is expected. */
        "trunkline.reporting.v1.ExpectedValue": {
            /** @description The upper end of the interval. */
            high?: components["schemas"]["trunkline.reporting.v1.TermValue"];
            /** @description The lower end of the interval. */
            low?: components["schemas"]["trunkline.reporting.v1.TermValue"];
            /** @description The most probable value. */
            middle?: components["schemas"]["trunkline.reporting.v1.TermValue"];
        };
        /** @description One export. */
        "trunkline.reporting.v1.Export": {
            /**
             * Format: uint64
             * @description The size of the file in bytes; zero until it is ready.
             */
            byteCount: string;
            /**
             * Format: int64
             * @description Unix time of the request.
             */
            createdAtMs: string;
            /** @description Days of the period. */
            dayCount: number;
            /** @description Where the file goes, and what became of it. */
            deliveries: components["schemas"]["trunkline.reporting.v1.ExportDelivery"][];
            /** @description Why it failed, in one sentence; empty when it did not. */
            error: string;
            /** @description Its id, `exp_…`. */
            exportId: string;
            /** @description The name of the file. */
            fileName: string;
            /** @description Whether it has only the rows that a filter selects. */
            filtered: boolean;
            /**
             * Format: int64
             * @description Unix time at which it became ready or failed; zero before.
             */
            finishedAtMs: string;
            /** @description The format. */
            format: string;
            /**
             * Format: int64
             * @description Unix time from which the file may be deleted; zero until it is ready.
             */
            keptUntilMs: string;
            /** @description The period. */
            period: string;
            /**
             * Format: uint64
             * @description Rows written so far.
             */
            rowCount: string;
            /** @description The schedule that asked for it, `sch_…`; empty when a request did. */
            scheduleId: string;
            /** @description `waiting`, `running`, `ready` or `failed`. */
            state: string;
            /** @description The time zone of the period and of times in the file. */
            timeZone: string;
            /** @description The table. */
            what: string;
            /** @description Days of the period that are written. */
            writtenDayCount: number;
        };
        /** @description The delivery of one file to one place. */
        "trunkline.reporting.v1.ExportDelivery": {
            /** @description Attempts so far. */
            attemptCount: number;
            /** @description Why the last attempt failed; empty when it did not. */
            error: string;
            /**
             * Format: int64
             * @description Unix time of the last attempt; zero before the first.
             */
            lastAttemptAtMs: string;
            /**
             * Format: int64
             * @description Unix time of the next attempt; zero when there is none.
             */
            nextAttemptAtMs: string;
            /** @description `waiting`, `delivered`, `retrying` or `failed`. */
            state: string;
            /** @description A mail address, or the name of a target. */
            to: string;
        };
        /** @description A contact with all its personal values. */
        "trunkline.reporting.v1.ExportedContact": {
            /** @description The record, with the agents' notes. */
            contact?: components["schemas"]["trunkline.reporting.v1.ContactRecord"];
            /** @description The call recordings that were made; GetRecording and GetCallTranscript return each, numbered from 1, while it is kept. */
            recordingCount: number;
            /** @description The personal values of its facts, in order of time. */
            values: components["schemas"]["trunkline.reporting.v1.PersonalValue"][];
            /** @description Whether the caller left a voicemail, which GetVoicemail returns. */
            voicemailLeft: boolean;
        };
        /** @description Asks for everything that is held about a person. */
        "trunkline.reporting.v1.ExportPersonalDataRequest": {
            /** @description As in FindPersonalDataRequest. */
            address?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description As in FindPersonalDataRequest. */
            otherAddresses?: string[];
            /** @description Lets `threads_json` go on in later pages, after 8 MiB. Without it, the request fails when the messages exceed 16 MiB. */
            pagedThreads?: boolean;
            /** @description How many contacts, at most 1,000; zero for 50. After 50, a page also ends when it has taken 10 s. */
            pageSize?: number;
            /** @description `next_page_token` of the previous page; empty for the first page. */
            pageToken?: string;
        };
        /** @description One page of what is held about a person. */
        "trunkline.reporting.v1.ExportPersonalDataResponse": {
            /** @description The contacts, newest first. */
            contacts: components["schemas"]["trunkline.reporting.v1.ExportedContact"][];
            /** @description On the first page: the leads with their rows and attempts, as a JSON array; empty when there are none. */
            leadsJson: string;
            /**
             * @description On the first page: the joined addresses that the request did not name. They may be other people's, so they are no part of the
             *     person's copy.
             */
            leftAddresses: string[];
            /** @description Whether more addresses may be joined than `left_addresses` has. */
            leftAddressesTruncated: boolean;
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
            /** @description On the first page: the number's consents and its do-not-call entry, as a JSON object; empty when it has neither. */
            numberJson: string;
            /** @description On the first page: `number_json` for each of `other_addresses` that has one, as a JSON object by address; empty when none has. */
            otherNumbersJson: string;
            /**
             * @description The threads with their messages, as a JSON array; empty when there are none. Later pages have some only with `paged_threads`;
             *     a thread may then have an entry on several pages.
             */
            threadsJson: string;
        };
        /** @description One fact in plain text. */
        "trunkline.reporting.v1.FactLine": {
            /** @description The agent that the fact is about, `agt_…`; of a transfer or a requested consultation, the agent that had the caller. */
            agentId: string;
            /** @description The cell. */
            cell: number;
            /** @description Its id, `evt_…`. */
            eventId: string;
            /** @description The log of the fact. */
            log: string;
            /** @description The name of the fact, as `ContactArrived`. */
            name: string;
            /**
             * Format: int64
             * @description Unix time at which the fact happened.
             */
            occurredAtMs: string;
            /** @description The colleague that is asked for, or the target of a transfer, `agt_…`. */
            otherAgentId: string;
            /**
             * Format: uint64
             * @description The position of the record.
             */
            position: string;
            /** @description The queue that the contact enters or leaves, or the target of a transfer, `que_…`. */
            queueId: string;
            /** @description Whether the fact is part of a supervisor's takeover, and so no consultation or transfer. */
            takenOver: boolean;
            /** @description The fact as one line of text; phone numbers are redacted. */
            text: string;
        };
        /**
         * @description Counts and sums of a company, a queue or an agent in a period: `entered = answered + abandoned + left + waiting`.
         *     No count has a contact twice. A contact that overflows or is transferred is offered once to the company and once to
         *     each of its queues, so the rows of queues may add up to more than the total. Times always add up.
         */
        "trunkline.reporting.v1.Figures": {
            /**
             * Format: uint64
             * @description Of these, those whose caller gave up.
             */
            abandonedCount: string;
            /**
             * Format: uint64
             * @description Of the abandoned contacts, those that waited less than 5 s.
             */
            abandonedShortCount: string;
            /**
             * Format: int64
             * @description The sum of the waits of abandoned visits.
             */
            abandonedWaitMs: string;
            /**
             * Format: uint64
             * @description Of these, those that an agent answered.
             */
            answeredCount: string;
            /**
             * Format: int64
             * @description The sum of the waits of answered visits.
             */
            answeredWaitMs: string;
            /**
             * Format: uint64
             * @description Of these, those that reached the caller and an agent.
             */
            callbackAnsweredCount: string;
            /**
             * Format: uint64
             * @description Callbacks, each once however often it was tried; they are in none of the numbers above.
             */
            callbackCount: string;
            /** @description The channel mix: the offered contacts by channel. Channels without any are left out. */
            channels: components["schemas"]["trunkline.reporting.v1.ChannelCount"][];
            /**
             * Format: uint64
             * @description Contacts in which an agent assisted as a consulted colleague or a conference member.
             */
            consultedCount: string;
            /**
             * Format: int64
             * @description The part of `hold_ms` in which agents consulted.
             */
            consultMs: string;
            /**
             * Format: int64
             * @description The time for which agents waited for customers to answer callbacks and outbound calls. Timesheets have it as `dial`.
             */
            diallingMs: string;
            /**
             * Format: uint64
             * @description Contacts that were offered. Each waits from its first queueing, across overflows.
             */
            enteredCount: string;
            /**
             * Format: uint64
             * @description Contacts that an agent was in charge of, of any origin. A consulted colleague or conference member handles none.
             */
            handledCount: string;
            /**
             * Format: int64
             * @description The hold time of all agents. A consultation is hold for both agents.
             */
            holdMs: string;
            /** @description Of these, those that left the queue without an agent, by reason. */
            left: components["schemas"]["trunkline.reporting.v1.LeftCount"][];
            /** @description Every metric in each of its usual definitions. */
            metrics: components["schemas"]["trunkline.reporting.v1.Metric"][];
            /**
             * Format: uint64
             * @description Digital contacts that an agent completed as needing no answer, without any reply. They are not offered contacts, and count
             *     in no wait, response time or handle time. The agents' time and `handled_count` include them.
             */
            noAnswerNeededCount: string;
            /**
             * Format: int64
             * @description The time in which a fault kept agents from serving these contacts. It is no part of any metric.
             */
            outageMs: string;
            /**
             * Format: uint64
             * @description Of these, those that the customer answered.
             */
            outboundAnsweredCount: string;
            /**
             * Format: uint64
             * @description Calls that agents placed; they are neither offered contacts nor callbacks.
             */
            outboundCount: string;
            /** @description Waits of answered visits that 50, 80, 90, 95 and 99 percent of them did not exceed, by nearest rank. */
            percentiles: components["schemas"]["trunkline.reporting.v1.WaitPercentile"][];
            /**
             * Format: uint64
             * @description Of these, those whose caller gave up.
             */
            requeuedAbandonedCount: string;
            /**
             * Format: uint64
             * @description Contacts that waited again after a transfer or after their agent gave them back. That wait is in no service level.
             */
            requeuedCount: string;
            /** @description The response and resolution times of digital contacts; kinds with nothing to measure are left out. */
            responses: components["schemas"]["trunkline.reporting.v1.ResponseFigures"][];
            /**
             * @description The service level that the portal, the floor and `trunkline report` show: each contact is judged by the definition that
             *     the company agreed for its queue. `variant` names that definition; it is `own` for one without a name, and `mixed` when
             *     several applied.
             */
            serviceLevel?: components["schemas"]["trunkline.reporting.v1.Metric"];
            /**
             * Format: uint64
             * @description The same for spam.
             */
            spamCount: string;
            /**
             * Format: int64
             * @description The talk time of all agents without hold, callbacks and outbound calls included.
             */
            talkMs: string;
            /**
             * Format: uint64
             * @description Of these, those that an agent transferred.
             */
            transferredCount: string;
            /**
             * Format: uint64
             * @description Of these, those that have not ended.
             */
            waitingCount: string;
            /**
             * Format: int64
             * @description The longest wait of all visits that ended.
             */
            waitMsMax: string;
            /** @description Answered and abandoned visits by the length of their wait. */
            waits: components["schemas"]["trunkline.reporting.v1.WaitBucket"][];
            /**
             * Format: int64
             * @description Wrap-up.
             */
            wrapUpMs: string;
        };
        /** @description Asks what is held about a person. */
        "trunkline.reporting.v1.FindPersonalDataRequest": {
            /** @description A whole telephone number, an e-mail address, a messenger id, or one contact, `ctc_…`. At most 320 bytes. */
            address?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The person's further addresses, at most 20. No other address is taken, whatever joins it with these. */
            otherAddresses?: string[];
        };
        /** @description What is held about a person. */
        "trunkline.reporting.v1.FindPersonalDataResponse": {
            /** @description The addresses of the request, and then those that links, leads or messages join with them, nearest first. At most 100. */
            addresses: components["schemas"]["trunkline.reporting.v1.PersonalAddress"][];
            /** @description Whether more addresses may be joined than are listed. */
            addressesTruncated: boolean;
            /** @description Whether the number is on a blocklist. That is configuration, which erasure does not change. */
            blocklisted: boolean;
            /** @description The records of the number's consent, given or withdrawn. Erasure keeps them. */
            consentCount: number;
            /**
             * Format: uint64
             * @description All contacts.
             */
            contactCount: string;
            /** @description The newest 100 contacts. */
            contacts: components["schemas"]["trunkline.reporting.v1.ContactRecord"][];
            /** @description Whether the number is on the company's do-not-call list. Erasure removes the number from the entry, which still blocks calls. */
            doNotCall: boolean;
            /** @description The leads on the lists of campaigns. */
            leadCount: number;
            /** @description The agents' notes on all contacts. */
            noteCount: number;
            /** @description The contacts that are in progress or wait for a callback. They prevent erasure. */
            openContactIds: string[];
            /**
             * @description The rows that were merged into the person's leads by a shared number, and have none of the addresses. They may be other people's.
             *     An export leaves them out; an erasure takes a lead with all its rows.
             */
            otherRowCount: number;
            /** @description The threads of chat, e-mail and messengers. */
            threadCount: number;
            /** @description The newest 100 threads. */
            threads: components["schemas"]["trunkline.reporting.v1.PersonalThread"][];
            /** @description The voicemails. */
            voicemailCount: number;
        };
        /** @description An agent's day so far. */
        "trunkline.reporting.v1.GetAgentDayResponse": {
            /** @description The contacts that arrived on this day and in which the agent took part, newest first; at most 1,000 of a company. */
            contacts: components["schemas"]["trunkline.reporting.v1.ContactRecord"][];
            /**
             * Format: int64
             * @description Unix time at which the day began.
             */
            fromMs: string;
            /** @description How often the agent was in charge of one of `contacts` and has left it. Consultations do not count. */
            handledCount: number;
            /**
             * Format: int64
             * @description The talk, hold and wrap-up time of those.
             */
            handlingMs: string;
            /** @description The agent's time by activity. */
            lines: components["schemas"]["trunkline.reporting.v1.TimesheetLine"][];
        };
        "trunkline.reporting.v1.GetAudioQualityResponse": {
            agents: components["schemas"]["trunkline.reporting.v1.AudioQualityRow"][];
            partial: boolean;
            trunks: components["schemas"]["trunkline.reporting.v1.AudioQualityRow"][];
        };
        /** @description One contact with its facts. */
        "trunkline.reporting.v1.GetContactResponse": {
            /** @description The record. */
            contact?: components["schemas"]["trunkline.reporting.v1.ContactRecord"];
            /** @description All facts of the contact from all logs, in order of time. */
            facts: components["schemas"]["trunkline.reporting.v1.FactLine"][];
            /**
             * Format: int64
             * @description Unix time of the report interval of its first visit; zero when it entered no queue.
             */
            intervalFromMs: string;
            /** @description The audio quality of its legs that have ended, in the order in which they ended. */
            legs: components["schemas"]["trunkline.reporting.v1.MeasuredLeg"][];
            /** @description The notes that agents wrote on it, in the order of time. */
            notes: components["schemas"]["trunkline.reporting.v1.Note"][];
            /** @description What it came to, as the last agent said; empty when none did. */
            wrapUpCode: string;
        };
        /** @description A contact at an agent's desk. */
        "trunkline.reporting.v1.GetDeskContactResponse": {
            /** @description The name of the company. */
            companyName: string;
            /**
             * @description How far a consultation is.
             * @enum {string}
             */
            consultationState: "CONSULTATION_STATE_UNSPECIFIED" | "CONSULTATION_STATE_RINGING" | "CONSULTATION_STATE_TALKING" | "CONSULTATION_STATE_CONFERENCE";
            /** @description The consulted colleague, `agt_…`; empty for an external number and without a consultation. */
            consultedAgentId: string;
            /** @description The contact. */
            contact?: components["schemas"]["trunkline.reporting.v1.ContactRecord"];
            /** @description The notes on it, in the order of time. */
            notes: components["schemas"]["trunkline.reporting.v1.Note"][];
            /** @description The earlier contacts of the same customer with this company, newest first; at most 10. */
            pastContacts: components["schemas"]["trunkline.reporting.v1.PastContact"][];
            /** @description The name of the queue. */
            queueName: string;
            /**
             * @description Whether conversations of the queue are recorded.
             * @enum {string}
             */
            recording: "RECORDING_RULE_UNSPECIFIED" | "RECORDING_RULE_ON_REQUEST" | "RECORDING_RULE_ALWAYS";
            /**
             * @description Whether the conversation is being recorded.
             * @enum {string}
             */
            recordingState: "RECORDING_STATE_UNSPECIFIED" | "RECORDING_STATE_RECORDING" | "RECORDING_STATE_PAUSED";
            /** @description The CRM page to open when the agent answers; empty when the queue has no screen pop, or a value for it is missing. */
            screenPopUrl: string;
            /** @description The scripts for the queue, and those that have answers, as they were when the contact was connected. */
            scripts: components["schemas"]["trunkline.reporting.v1.DeskScript"][];
            /** @description Whether the agent must say what the contact came to before wrap-up ends. */
            wrapUpCodeRequired: boolean;
            /** @description What the contact can come to; any word is allowed when the list is empty. */
            wrapUpCodes: components["schemas"]["trunkline.directory.v1.WrapUpCode"][];
        };
        /** @description A day by quarter-hour. */
        "trunkline.reporting.v1.GetIntradayResponse": {
            /** @description The weeks of history that the forecast learns from, 2 to 8; zero without a forecast. */
            forecastWeekCount: number;
            /** @description Every quarter-hour of the day, in order. */
            intervals: components["schemas"]["trunkline.reporting.v1.IntradayInterval"][];
            /** @description The agents who can serve the queues and are signed in now. */
            signedInAgentCount: number;
            /** @description The service level that agents are computed for: that of the agreement, otherwise 80 %. */
            targetBasisPoints: number;
            /**
             * Format: int64
             * @description The longest wait that is in time.
             */
            thresholdMs: string;
            /** @description The sum of the quarter-hours. */
            total?: components["schemas"]["trunkline.reporting.v1.ServiceCounts"];
            /** @description Whether the forecast lacks adjustments and promotions, because the service workforce did not answer. */
            unadjusted: boolean;
        };
        /** @description Live counts. */
        "trunkline.reporting.v1.GetLiveBoardResponse": {
            /** @description Contacts that have not ended. */
            liveContactCount: number;
            /**
             * Format: int64
             * @description Unix time since which the longest waiting contact waits; zero when none waits.
             */
            longestWaitingSinceMs: string;
            /** @description Agents who can serve the company, are ready and have a phone that can be called. */
            readyAgentCount: number;
            /** @description Agents who can serve the company and are signed in. */
            signedInAgentCount: number;
            /** @description Of these, contacts that talk to an agent. */
            talkingCount: number;
            /** @description Of these, contacts that wait in a queue. */
            waitingCount: number;
        };
        /** @description The digest. */
        "trunkline.reporting.v1.GetReportingStateResponse": {
            /**
             * Format: uint64
             * @description The number of facts that were read.
             */
            factCount: string;
            /** @description SHA-256 of the folded state, hex. */
            stateHash: string;
            /** @description The position that reporting has reached in each log. */
            watermarks: components["schemas"]["trunkline.reporting.v1.Watermark"][];
        };
        /** @description A report. */
        "trunkline.reporting.v1.GetReportResponse": {
            /** @description The company, `cmp_…`. */
            companyId: string;
            /** @description Its name. */
            companyName: string;
            /**
             * Format: int64
             * @description Unix time of the beginning of the period.
             */
            fromMs: string;
            /** @description What was published of the period, with its corrections; absent for periods other than complete days and months. */
            published?: components["schemas"]["trunkline.reports.v1.FiguresPublished"];
            /**
             * Format: int64
             * @description Unix time at which that revision was published.
             */
            publishedAtMs: string;
            /** @description The rows, by time, then queue or agent. Steps without a visit are left out. */
            rows: components["schemas"]["trunkline.reporting.v1.ReportRow"][];
            /** @description The IANA time zone of days and steps. */
            timeZone: string;
            /**
             * Format: int64
             * @description Unix time of its end, exclusive.
             */
            toMs: string;
            /** @description The figures of the whole period. */
            total?: components["schemas"]["trunkline.reporting.v1.Figures"];
            /** @description The position that reporting has reached in the contacts log. */
            watermarks: components["schemas"]["trunkline.reporting.v1.Watermark"][];
        };
        /** @description The agents that a load needs, and what callers then meet. */
        "trunkline.reporting.v1.GetStaffingResponse": {
            /** @description Contacts whose callers give up. */
            abandonedBasisPoints: number;
            /** @description The agents who have to be there. */
            agentCount: number;
            /**
             * Format: int64
             * @description The work that comes in each second: 29,167 are 29.167 erlangs.
             */
            loadMs: string;
            /**
             * Format: int64
             * @description The average speed of answer (ASA): the mean wait of all contacts; absent when the queue grows without end.
             */
            meanWaitMs: string;
            /** @description The part of their time that agents are taken. */
            occupancyBasisPoints: number;
            /** @description The agents to be scheduled so that so many are there; zero when the request gave their number. */
            scheduledCount: number;
            /** @description Contacts answered in time, of all. */
            serviceLevelBasisPoints: number;
            /** @description Contacts that have to wait. */
            waitingBasisPoints: number;
        };
        /**
         * @description One queue in one 15-minute interval: numerators and denominators, never percentages. Fields mean what they mean in
         *     Figures. A contact is offered to the queue once, in the interval in which it first came to it.
         */
        "trunkline.reporting.v1.IntervalCell": {
            /**
             * Format: uint64
             * @description Of these, those whose caller left.
             */
            abandonedCount: string;
            /**
             * Format: int64
             * @description The sum of the waits of abandoned visits.
             */
            abandonedWaitMs: string;
            /**
             * Format: uint64
             * @description Abandoned visits that waited no longer than the service-level threshold.
             */
            abandonedWithinThresholdCount: string;
            /**
             * Format: uint64
             * @description Of these, those that an agent answered.
             */
            answeredCount: string;
            /**
             * Format: int64
             * @description The sum of the waits of answered visits.
             */
            answeredWaitMs: string;
            /**
             * Format: uint64
             * @description Answered visits that waited no longer than the service-level threshold.
             */
            answeredWithinThresholdCount: string;
            /**
             * Format: uint64
             * @description Of these, those that reached the caller and an agent.
             */
            callbackAnsweredCount: string;
            /**
             * Format: uint64
             * @description Callbacks, each once however often it was tried. They are in none of the counts above.
             */
            callbackCount: string;
            /**
             * Format: int64
             * @description The part of `hold_ms` that belongs to callbacks.
             */
            callbackHoldMs: string;
            /**
             * Format: int64
             * @description The part of `talk_ms` that belongs to callbacks.
             */
            callbackTalkMs: string;
            /**
             * Format: int64
             * @description The part of `wrap_up_ms` that belongs to callbacks.
             */
            callbackWrapUpMs: string;
            /** @description The offered contacts by channel; channels without any are left out. */
            channels: components["schemas"]["trunkline.reporting.v1.ChannelCount"][];
            /** @description The company, `cmp_…`. */
            companyId: string;
            /**
             * Format: int64
             * @description The time for which agents waited for customers to answer.
             */
            diallingMs: string;
            /**
             * Format: uint64
             * @description Visits that began in this interval.
             */
            enteredCount: string;
            /**
             * Format: uint64
             * @description Of these, those that left the queue otherwise, without an agent.
             */
            flowedOutCount: string;
            /**
             * Format: int64
             * @description Unix time of the start, in milliseconds, a multiple of 900,000.
             */
            fromMs: string;
            /**
             * Format: uint64
             * @description Contacts that an agent handled, of any origin.
             */
            handledCount: string;
            /**
             * Format: int64
             * @description The agents' hold time, consultations included.
             */
            holdMs: string;
            /**
             * Format: uint64
             * @description Digital contacts that an agent completed as needing no answer, without any reply. They are not offered contacts, and count
             *     in no wait, response time or handle time. The agents' time and `handled_count` include them.
             */
            noAnswerNeededCount: string;
            /**
             * Format: int64
             * @description The time in which a fault kept agents from serving these contacts.
             */
            outageMs: string;
            /**
             * Format: uint64
             * @description Of these, those that the customer answered.
             */
            outboundAnsweredCount: string;
            /**
             * Format: uint64
             * @description Calls that agents placed.
             */
            outboundCount: string;
            /** @description The queue, `que_…`. */
            queueId: string;
            /** @description The response and resolution times of digital contacts; kinds with nothing to measure are left out. */
            responses: components["schemas"]["trunkline.reporting.v1.ResponseFigures"][];
            /**
             * Format: uint64
             * @description The same for spam.
             */
            spamCount: string;
            /**
             * Format: int64
             * @description The agents' talk time without hold, callbacks and outbound calls included.
             */
            talkMs: string;
            /**
             * Format: uint64
             * @description Of these, those that an agent transferred.
             */
            transferredCount: string;
            /**
             * Format: uint64
             * @description Of these, those that have not ended.
             */
            waitingCount: string;
            /**
             * Format: int64
             * @description The longest wait of all visits that ended.
             */
            waitMsMax: string;
            /**
             * Format: int64
             * @description The agents' wrap-up time, callbacks and outbound calls included.
             */
            wrapUpMs: string;
        };
        /** @description One quarter-hour. Agents are computed by Erlang C. */
        "trunkline.reporting.v1.IntradayInterval": {
            /** @description The contacts that were offered in it. */
            counts?: components["schemas"]["trunkline.reporting.v1.ServiceCounts"];
            /**
             * @description The service level that the forecast contacts get from the agents signed in now, with `added_agent_count`. Absent
             *     for a quarter-hour that is over, or has no forecast contacts.
             */
            expectedBasisPoints: number;
            /** @description The agents that the forecast contacts need. */
            forecastAgentCount: number;
            /**
             * Format: uint64
             * @description The contacts that are forecast, in hundredths.
             */
            forecastHundredths: string;
            /**
             * Format: uint64
             * @description The contacts that are forecast, times `forecast_week_count`, rounded.
             */
            forecastNumerator: string;
            /**
             * Format: int64
             * @description Unix time of its beginning.
             */
            fromMs: string;
            /** @description The agents that the offered contacts needed. */
            neededAgentCount: number;
            /**
             * Format: int64
             * @description The time for which agents worked for the company, or were ready and could serve its queues. Divided by the length
             *     of the quarter-hour, it is the number of agents present.
             */
            staffedMs: string;
            /**
             * Format: uint64
             * @description Only for the rest of today: the forecast, corrected by today's contacts so far. `expected_basis_points` uses it.
             */
            updatedHundredths: string;
        };
        /** @description One day, week, month or quarter of a term, judged by the version in force at its end. */
        "trunkline.reporting.v1.JudgedPeriod": {
            /**
             * Format: int64
             * @description Unix time of its beginning.
             */
            fromMs: string;
            /** @description Its name, as `2026-12-15` or `2026-W51`. */
            label: string;
            /**
             * Format: int64
             * @description Unix time of its end, exclusive.
             */
            toMs: string;
            /** @description Its value so far. */
            value?: components["schemas"]["trunkline.reporting.v1.TermValue"];
            /** @description `kept` or `missed`. */
            verdict: string;
        };
        /** @description Visits that left a queue without an agent. */
        "trunkline.reporting.v1.LeftCount": {
            /** @description The reason, as `waited_too_long`. */
            reason: string;
            /**
             * Format: uint64
             * @description The number of visits.
             */
            visitCount: string;
        };
        /** @description The abandoned contacts of the last hour. */
        "trunkline.reporting.v1.ListAbandonedContactsResponse": {
            /** @description The contacts, newest first; at most 100. */
            contacts: components["schemas"]["trunkline.reporting.v1.AbandonedContact"][];
        };
        /** @description An agent's open callbacks. */
        "trunkline.reporting.v1.ListAgentCallbacksResponse": {
            /** @description The callbacks, by the time from which they are due. */
            callbacks: components["schemas"]["trunkline.reporting.v1.Callback"][];
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
        };
        "trunkline.reporting.v1.ListAgentQueuesResponse": {
            queues: components["schemas"]["trunkline.reporting.v1.QueueBacklog"][];
        };
        /** @description Open callbacks. */
        "trunkline.reporting.v1.ListCallbacksResponse": {
            /** @description The callbacks, by the time from which they are due. */
            callbacks: components["schemas"]["trunkline.reporting.v1.Callback"][];
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
        };
        /** @description Asks for contact records. */
        "trunkline.reporting.v1.ListContactsRequest": {
            /** @description Only contacts in which this agent took part, `agt_…`. */
            agentId?: string;
            /** @description Only contacts whose caller's number contains these digits. */
            caller?: string;
            /** @description Only contacts of this channel: `voice`, `chat`, `email` or `task`. */
            channel?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /**
             * @description Only the contacts that this figure of a report counts: `entered`, `answered`, `answered_in_time`, `answered_late`,
             *     `abandoned`, `abandoned_short` (in less than 5 s), `abandoned_long`, `flowed_out`, `waiting`, `callback`,
             *     `callback_answered`, `outbound`, `outbound_answered`, `handled`, `transferred`, `consulted`, `held`, `requeued`,
             *     `requeued_abandoned`, `no_answer_needed`, `spam`, `closed_unanswered` or `last_message_no_answer_needed`.
             *     The times, the queue, the agent and the waits then mean what they mean in the report.
             *     With `term`: `numerator` (the default), `denominator`, `missed` (the contacts that count against the term) or
             *     `abandoned_short` (those that the term leaves out as short abandons).
             */
            figure?: string;
            /** @description With the figure `flowed_out`: only contacts that left for this reason, as `waited_too_long`. */
            flowOutReason?: string;
            /**
             * Format: int64
             * @description Only contacts that arrived at or after this Unix time; zero for all.
             */
            fromMs?: string;
            /** @description Only contacts of this origin: `inbound`, `callback`, `manual_outbound` or `campaign`. */
            origin?: string;
            /** @description Only contacts with this outcome: `answered`, `abandoned`, `left`, `live`, or a cause such as `completed`. */
            outcome?: string;
            /** @description The greatest number of entries; zero for 100, at most 1,000. */
            pageSize?: number;
            /** @description `next_page_token` of the previous page; empty for the first page. */
            pageToken?: string;
            /** @description Only contacts that were in this queue at any time, `que_…`. */
            queueId?: string;
            /**
             * @description Only the contacts that the SLA term of this name counts, by its queues, hours and exclusions. The times are those by
             *     which the term counts.
             */
            term?: string;
            /**
             * Format: int64
             * @description Only contacts that arrived before this Unix time; zero for all.
             */
            toMs?: string;
            /**
             * Format: int64
             * @description Only contacts that waited at most so long; zero for any wait.
             */
            waitedMsMax?: string;
            /**
             * Format: int64
             * @description Only contacts that waited at least so long.
             */
            waitedMsMin?: string;
            /** @description Only contacts with this final result. */
            wrapUpCode?: string;
        };
        /** @description Contact records. */
        "trunkline.reporting.v1.ListContactsResponse": {
            /** @description The records, newest first. */
            contacts: components["schemas"]["trunkline.reporting.v1.ContactRecord"][];
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
            /**
             * Format: uint64
             * @description The number of contacts on all pages.
             */
            totalCount: string;
        };
        /** @description A company's erasures, and what governs them. */
        "trunkline.reporting.v1.ListErasuresResponse": {
            /** @description Whether the cluster has a key store. Without one, nothing can be erased. */
            encrypted: boolean;
            /** @description The erasures, newest first. */
            erasures: components["schemas"]["trunkline.reporting.v1.Erasure"][];
            /** @description Whether the company is under legal hold. */
            held: boolean;
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
            /** @description Personal data is erased this many days after a contact's end; zero for never. */
            personalDayCount: number;
        };
        /** @description The exports. */
        "trunkline.reporting.v1.ListExportsResponse": {
            /** @description The exports, newest first. */
            exports: components["schemas"]["trunkline.reporting.v1.Export"][];
        };
        /** @description Interval cells. */
        "trunkline.reporting.v1.ListIntervalsResponse": {
            /** @description The cells, by start, then by queue. */
            cells: components["schemas"]["trunkline.reporting.v1.IntervalCell"][];
            /** @description The position that reporting has reached in the contacts log. */
            watermarks: components["schemas"]["trunkline.reporting.v1.Watermark"][];
        };
        /** @description The regular exports. */
        "trunkline.reporting.v1.ListSchedulesResponse": {
            /** @description Whether reporting has a mail server, so that a schedule can have recipients. */
            mailConfigured: boolean;
            /** @description The schedules, oldest first. */
            schedules: components["schemas"]["trunkline.reporting.v1.Schedule"][];
        };
        /** @description The SLA terms. */
        "trunkline.reporting.v1.ListTermsResponse": {
            /** @description The terms in force, in the order of the agreement. */
            terms: components["schemas"]["trunkline.reporting.v1.TermState"][];
            /** @description The IANA time zone of their periods. */
            timeZone: string;
        };
        /** @description Timesheets. */
        "trunkline.reporting.v1.ListTimesheetsResponse": {
            /** @description The lines, by agent, then activity, then channel, then company. */
            lines: components["schemas"]["trunkline.reporting.v1.TimesheetLine"][];
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
        };
        "trunkline.reporting.v1.ListTransferTargetsResponse": {
            colleagueCount: number;
            colleagues: components["schemas"]["trunkline.reporting.v1.Colleague"][];
            queues: components["schemas"]["trunkline.reporting.v1.TransferQueue"][];
        };
        /** @description Messages. */
        "trunkline.reporting.v1.ListVoicemailsResponse": {
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
            /** @description The messages, newest first. */
            voicemails: components["schemas"]["trunkline.reporting.v1.Voicemail"][];
        };
        /** @description The live counts of a queue. */
        "trunkline.reporting.v1.LiveQueue": {
            /**
             * Format: int64
             * @description How long a contact that comes now will probably wait, from the handling times and agents of today, and at least as long
             *     as the longest present wait; zero for no wait, and with `expected_wait_unknown`.
             */
            expectedWaitMs: string;
            /** @description There is no estimate: no agent serves the queue, or none has finished one of its contacts today. */
            expectedWaitUnknown: boolean;
            /**
             * Format: int64
             * @description Unix time since which the longest waiting contact waits; zero when none waits.
             */
            longestWaitingSinceMs: string;
            /** @description The queue, `que_…`. */
            queueId: string;
            /** @description Its name. */
            queueName: string;
            /** @description Agents who can serve it, are ready and have a phone that can be called. */
            readyAgentCount: number;
            /** @description Contacts that talk to an agent. */
            talkingCount: number;
            /** @description Contacts that wait. */
            waitingCount: number;
        };
        /** @description A contact that waits. */
        "trunkline.reporting.v1.LiveWait": {
            /** @description The contact, `ctc_…`. */
            contactId: string;
            /** @description The queue, `que_…`. */
            queueId: string;
            /**
             * Format: int64
             * @description Unix time since which it waits.
             */
            sinceMs: string;
        };
        "trunkline.reporting.v1.MeasuredLeg": {
            agentId: string;
            codec: string;
            encrypted: boolean;
            legId: string;
            party: string;
            quality?: components["schemas"]["trunkline.reporting.v1.AudioQuality"];
            trunkId: string;
        };
        /** @description A metric that is to be divided for display. */
        "trunkline.reporting.v1.Metric": {
            /**
             * Format: uint64
             * @description The denominator; zero when there was nothing to measure.
             */
            denominator: string;
            /** @description The metric, as `service_level`. */
            metric: string;
            /**
             * Format: uint64
             * @description Above the line.
             */
            numerator: string;
            /** @description `share`, or `ms` for a mean time. */
            unit: string;
            /** @description Which of its usual definitions, as `genesys`. */
            variant: string;
        };
        /** @description A note that an agent wrote on a contact. */
        "trunkline.reporting.v1.Note": {
            /** @description The agent, `agt_…`. */
            agentId: string;
            /**
             * Format: int64
             * @description Unix time at which it was written.
             */
            notedAtMs: string;
            /** @description The note, as typed. */
            text: string;
        };
        /** @description An earlier contact of a customer. */
        "trunkline.reporting.v1.PastContact": {
            /** @description The contact. */
            contact?: components["schemas"]["trunkline.reporting.v1.ContactRecord"];
            /** @description The notes on it, in the order of time. */
            notes: components["schemas"]["trunkline.reporting.v1.Note"][];
            /** @description What it came to, as the last agent said; empty when none did. */
            wrapUpCode: string;
        };
        /** @description An address that may be the person's, with what is held under it alone. */
        "trunkline.reporting.v1.PersonalAddress": {
            /** @description As a request names it. An anonymous visitor is named by a contact, `ctc_…`. */
            address: string;
            /** @description Whether the request named it. */
            chosen: boolean;
            /**
             * Format: uint64
             * @description Its contacts.
             */
            contactCount: string;
            /**
             * @description Unless it is chosen: `link` for an agent's link, `lead` for a row of a campaign's list, `message` when a sender gave both, `contact`
             *     for the number of a contact.
             */
            joinedBy: string;
            /** @description Unless it is chosen: the listed address with which it is joined. */
            joinedWith: string;
            /** @description Its leads. */
            leadCount: number;
            /** @description The sender of its newest thread, or else the name in its lead. */
            name: string;
            /** @description Whether it was searched. If not, the last five fields are empty; choose it to have it searched. */
            searched: boolean;
            /** @description The subject of that thread, or the beginning of its text. */
            subject: string;
            /** @description Its threads. */
            threadCount: number;
        };
        /** @description A thread that holds data of the person. */
        "trunkline.reporting.v1.PersonalThread": {
            /** @description Its latest contact, `ctc_…`. */
            contactId: string;
            /**
             * Format: int64
             * @description Unix time of its last message.
             */
            lastMessageAtMs: string;
            /** @description The address of its customer. */
            senderAddress: string;
            /** @description The name of its customer. */
            senderName: string;
            /** @description Its subject, or the beginning of its text. */
            subject: string;
            /** @description The thread, `thr_…`. */
            threadId: string;
            /** @description Whether an erasure takes all of it. Otherwise it is another customer's, and loses only the person's part. */
            whole: boolean;
        };
        /** @description A personal value in a fact. */
        "trunkline.reporting.v1.PersonalValue": {
            /** @description The stored field, such as `contacts.About.link`; empty for an `evaluation_comment`. */
            field: string;
            /**
             * @description `caller`, `forwarded_by`, `callback_number`, `external_number`, `digits`, `ivr_result`, `reference`, `subject`, `link`,
             *     `sip_call_id`, `sip_dialog` or `evaluation_comment`; for any other field its name, such as `note`.
             */
            kind: string;
            /**
             * Format: int64
             * @description Unix time of the fact.
             */
            occurredAtMs: string;
            /** @description The value. */
            value: string;
        };
        "trunkline.reporting.v1.QueueBacklog": {
            /** Format: int64 */
            longestWaitingSinceMs: string;
            queueId: string;
            waitingCount: number;
        };
        /** @description One visit of a contact to a queue. */
        "trunkline.reporting.v1.QueueSegment": {
            /**
             * Format: int64
             * @description Unix time at which it came.
             */
            enteredAtMs: string;
            /**
             * @description How the contact came to it: `first`, `overflow`, `transfer`, `requeue`, `callback` or `outbound`; `consultation` when
             *     an agent consulted the queue and kept the caller.
             */
            entry: string;
            /** @description Why it flowed out, as `overflowed`; otherwise empty. */
            flowOutReason: string;
            /**
             * Format: int64
             * @description Unix time at which it left; zero while it waits.
             */
            leftAtMs: string;
            /** @description `answered`, `abandoned`, `flowed_out` or `waiting`. */
            outcome: string;
            /** @description The queue, `que_…`. */
            queueId: string;
        };
        /** @description Today's figures of a queue. */
        "trunkline.reporting.v1.QueueToday": {
            /** @description The figures. */
            counts?: components["schemas"]["trunkline.reporting.v1.ServiceCounts"];
            /** @description The queue, `que_…`. */
            queueId: string;
            /** @description The service level of the contacts that left the queue in the last 30 minutes. */
            recent?: components["schemas"]["trunkline.reporting.v1.ServiceLevelRatio"];
            /** @description The agreed service level; zero when no term covers the queue. */
            targetBasisPoints: number;
            /** @description The service level of each of the last eight quarter-hours, the present one last; empty without contacts in them. */
            trend: components["schemas"]["trunkline.reporting.v1.ServiceLevelRatio"][];
        };
        /** @description Asks for a rebuild. */
        "trunkline.reporting.v1.RebuildReportStoreRequest": Record<string, never>;
        /** @description The rebuild has begun, and goes on after a restart. */
        "trunkline.reporting.v1.RebuildReportStoreResponse": Record<string, never>;
        /** @description The figures of one step of a report. */
        "trunkline.reporting.v1.ReportRow": {
            /** @description The agent, `agt_…`, when there is a row for each. */
            agentId: string;
            /** @description The figures. */
            figures?: components["schemas"]["trunkline.reporting.v1.Figures"];
            /**
             * Format: int64
             * @description Unix time of its beginning.
             */
            fromMs: string;
            /** @description Its beginning in local time, as `2026-12-24`, or `2026-10-25 02:00+02:00`. */
            label: string;
            /** @description The queue, `que_…`, when there is a row for each. */
            queueId: string;
            /**
             * Format: int64
             * @description Unix time of its end, exclusive.
             */
            toMs: string;
        };
        /** @description The response times of one kind in a period, round the clock. */
        "trunkline.reporting.v1.ResponseFigures": {
            /**
             * Format: uint64
             * @description The waits that ended with an agent's reply; of `resolution`, with the completion of the contact.
             */
            answeredCount: string;
            /**
             * Format: uint64
             * @description Of the unanswered waits, those that an agent ended by completing the contact. They are missed, however short.
             */
            closedUnansweredCount: string;
            /** @description `first_response`, `next_response` or `resolution`. */
            kind: string;
            /**
             * Format: int64
             * @description The longest of them.
             */
            longestMs: string;
            /**
             * Format: int64
             * @description Their median, by nearest rank.
             */
            medianMs: string;
            /**
             * Format: uint64
             * @description The waits after a reply whose messages needed no answer, as a last "thank you". They are in none of the other numbers.
             */
            noAnswerNeededCount: string;
            /**
             * Format: int64
             * @description The sum of the answered waits.
             */
            totalMs: string;
            /**
             * Format: uint64
             * @description The waits that go on, or that ended otherwise. They are in none of the times.
             */
            unansweredCount: string;
        };
        /** @description One wait of a customer for a reply, or for the completion of the contact. */
        "trunkline.reporting.v1.ResponseTime": {
            /** @description The agent that ended it, `agt_…`. */
            agentId: string;
            /**
             * Format: int64
             * @description How long it took.
             */
            durationMs: string;
            /**
             * Format: int64
             * @description Unix time at which the wait began.
             */
            fromMs: string;
            /** @description `first_response`, `next_response` or `resolution`. */
            kind: string;
        };
        /** @description An agent's answers up to one page. */
        "trunkline.reporting.v1.SaveScriptAnswersRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description All answers so far. Those of pages that do not lead to `page` are dropped. */
            answers?: components["schemas"]["trunkline.reporting.v1.ScriptAnswer"][];
            /** @description The contact, `ctc_…`. */
            contactId?: string;
            /** @description Whether the agent stays on the page. Its valid answers are then saved, and the others left out. */
            draft?: boolean;
            /** @description The page that the agent is on. */
            page?: string;
            /** @description The script, `scr_…`. */
            scriptId?: string;
        };
        /** @description The result of saving. */
        "trunkline.reporting.v1.SaveScriptAnswersResponse": {
            /** @description The answers that are missing or invalid. Nothing is saved then. */
            problems: components["schemas"]["trunkline.reporting.v1.ScriptAnswerProblem"][];
            /** @description What is saved now; absent when there are problems. */
            saved?: components["schemas"]["trunkline.reporting.v1.ScriptAnswers"];
            /** @description The pages that lead to the present one or to the end, in order. */
            visitedPages: string[];
        };
        /** @description A regular export. */
        "trunkline.reporting.v1.Schedule": {
            /** @description The local time. */
            at: string;
            /** @description `day`, `week` or `month`. */
            every: string;
            /** @description The format. */
            format: string;
            /** @description Why it failed; empty when it did not. */
            lastError: string;
            /** @description The last export, `exp_…`; empty before the first. */
            lastExportId: string;
            /** @description What became of the last export: empty before the first, otherwise `running`, `delivered`, `retrying` or `failed`. */
            lastState: string;
            /**
             * Format: int64
             * @description Unix time from which the next export is due.
             */
            nextAtMs: string;
            /** @description The period that the next export covers. */
            nextPeriod: string;
            /** @description The day of the week or month; zero for `day`. */
            onDay: number;
            /** @description The mail addresses that get the file. */
            recipients: string[];
            /** @description Its id, `sch_…`. */
            scheduleId: string;
            /** @description The folder or bucket that gets the file; empty for none. */
            target: string;
            /** @description The time zone. */
            timeZone: string;
            /** @description The table. */
            what: string;
        };
        /** @description The answer to one field. */
        "trunkline.reporting.v1.ScriptAnswer": {
            /** @description The field's name. */
            field: string;
            /** @description The value, as text. */
            value: string;
        };
        /** @description Why an answer is not accepted. */
        "trunkline.reporting.v1.ScriptAnswerProblem": {
            /** @description `missing`, `malformed`, `out_of_range` or `too_long`. */
            code: string;
            /** @description The field. */
            field: string;
            /** @description The field's page. */
            page: string;
            /** @description What is expected, in English. */
            reason: string;
        };
        /** @description The answers to one script in one contact. */
        "trunkline.reporting.v1.ScriptAnswers": {
            /** @description The answers, in the script's order; none after erasure. */
            answers: components["schemas"]["trunkline.reporting.v1.ScriptAnswer"][];
            /** @description Whether an agent reached its end. */
            completed: boolean;
            /** @description The page at which it stands; empty once it is completed. */
            page: string;
            /**
             * Format: int64
             * @description Unix time at which they were last saved.
             */
            savedAtMs: string;
            /** @description The script, `scr_…`. */
            scriptId: string;
        };
        /** @description Counts and sums of contacts, from which service level, abandon rate, ASA and AHT follow. */
        "trunkline.reporting.v1.ServiceCounts": {
            /**
             * Format: uint64
             * @description Of these, those whose caller gave up.
             */
            abandonedCount: string;
            /**
             * Format: uint64
             * @description Of these, those that an agent answered.
             */
            answeredCount: string;
            /**
             * Format: int64
             * @description The sum of the waits of answered contacts.
             */
            answeredWaitMs: string;
            /**
             * Format: uint64
             * @description Contacts that an agent was in charge of.
             */
            handledCount: string;
            /**
             * Format: int64
             * @description Talk, hold and wrap-up.
             */
            handleMs: string;
            /**
             * Format: uint64
             * @description Contacts that were offered.
             */
            offeredCount: string;
            /** @description The service level, by the definition of the agreed term. */
            serviceLevel?: components["schemas"]["trunkline.reporting.v1.ServiceLevelRatio"];
        };
        /** @description A service level that is divided for display. */
        "trunkline.reporting.v1.ServiceLevelRatio": {
            /**
             * Format: uint64
             * @description Contacts that count; zero when there was nothing to measure.
             */
            denominator: string;
            /**
             * Format: uint64
             * @description Contacts that were served in time.
             */
            numerator: string;
        };
        /** @description One day, measured by a term's own definition. */
        "trunkline.reporting.v1.TermDay": {
            /**
             * Format: int64
             * @description Unix time of its beginning.
             */
            fromMs: string;
            /** @description The value of the term's period up to the end of the day. */
            soFar?: components["schemas"]["trunkline.reporting.v1.TermValue"];
            /**
             * Format: int64
             * @description Unix time of its end, exclusive.
             */
            toMs: string;
            /** @description The value of the day. */
            value?: components["schemas"]["trunkline.reporting.v1.TermValue"];
        };
        /** @description A term, and how it stands. */
        "trunkline.reporting.v1.TermState": {
            /** @description How callers count that gave up: `ignored`, `missed`, `missed_after` or `kept_within`; empty without a definition. */
            abandons: string;
            /** @description The agreed value. */
            agreed?: components["schemas"]["trunkline.reporting.v1.TermValue"];
            /** @description Only contacts within the hours of this calendar count, `cal_…`; empty for all hours. */
            calendarId: string;
            /** @description How callers count that asked for a callback, in the same words. */
            callbacks: string;
            /** @description The instant that decides in which period a contact counts: `entered`, `left` or `ended`. */
            countedWhen: string;
            /** @description The days of the judged period that had something to measure, in order. */
            days: components["schemas"]["trunkline.reporting.v1.TermDay"][];
            /** @description The definition of service level, as `genesys`; `own` for one of the agreement's own; empty for metrics without one. */
            definition: string;
            /**
             * @description The value that is expected at the end of the period, and the interval that it will probably be in. Absent with fewer
             *     than 14 days of calls.
             */
            expected?: components["schemas"]["trunkline.reporting.v1.ExpectedValue"];
            /** @description How contacts count that left the queue without an agent, in the same words. */
            flowOuts: string;
            /**
             * Format: int64
             * @description Unix time of the beginning of the running period.
             */
            fromMs: string;
            /** @description Of `intervals_kept`: the service level that a quarter-hour must reach. */
            intervalTargetBasisPoints: number;
            /** @description What is measured, as `service_level`. */
            metric: string;
            /** @description How many of them are missed. */
            missedPeriodCount: number;
            /** @description Whether the value has to be at least the agreed one; otherwise at most. */
            moreIsBetter: boolean;
            /** @description The value of the whole judged period. */
            overall?: components["schemas"]["trunkline.reporting.v1.TermValue"];
            /** @description The length of the period: `day`, `week`, `month` or `quarter`. */
            period: string;
            /** @description How many of them have begun, including those with nothing to measure. */
            periodCount: number;
            /**
             * @description The term's own days, weeks, months or quarters that overlap the judged period, in order. Those with nothing to
             *     measure are left out.
             */
            periods: components["schemas"]["trunkline.reporting.v1.JudgedPeriod"][];
            /** @description The value of the period before. */
            previous?: components["schemas"]["trunkline.reporting.v1.TermValue"];
            /** @description The verdict on `previous`. */
            previousVerdict: string;
            /** @description The queues, `que_…`; empty for all queues of the company. */
            queueIds: string[];
            /**
             * Format: uint64
             * @description How many callers that left out in `periods`.
             */
            shortAbandonCount: string;
            /**
             * Format: int64
             * @description Callers that gave up sooner than this don't count; zero when all do, or when the metric has no such rule.
             */
            shortAbandonMs: string;
            /**
             * Format: int64
             * @description Unix time from which this version counts.
             */
            sinceMs: string;
            /** @description The value of the running period up to now. */
            soFar?: components["schemas"]["trunkline.reporting.v1.TermValue"];
            /** @description Its name in the agreement. */
            term: string;
            /**
             * Format: int64
             * @description The longest wait that is in time; zero for the threshold of each queue.
             */
            thresholdMs: string;
            /** @description The value of today; absent when there was nothing to measure. */
            today?: components["schemas"]["trunkline.reporting.v1.TermValue"];
            /**
             * Format: int64
             * @description Unix time of its end, exclusive.
             */
            toMs: string;
            /** @description `share` for values in hundredths of a percent, `ms` for times. */
            unit: string;
            /** @description `missed` when any of `periods` is missed, `open` when there was nothing to measure, otherwise `kept`. */
            verdict: string;
            /** @description The version of the term, from 1. */
            version: number;
        };
        /** @description A measured or agreed value. */
        "trunkline.reporting.v1.TermValue": {
            /** @description Hundredths of a percent, for a share. */
            basisPoints: number;
            /**
             * Format: uint64
             * @description The denominator; zero for an agreed value.
             */
            denominator: string;
            /**
             * Format: uint64
             * @description The numerator; zero for an agreed value.
             */
            numerator: string;
            /**
             * Format: int64
             * @description Milliseconds, for a time.
             */
            valueMs: string;
        };
        /** @description The time of one agent in one activity for one company. */
        "trunkline.reporting.v1.TimesheetLine": {
            /**
             * @description The activity: ring, dial, talk, hold, consult, written (work on chats, e-mails and tasks), wrap_up, stand_by, outage, paused
             *     or idle.
             */
            activity: string;
            /** @description The agent, `agt_…`. */
            agentId: string;
            /** @description The channel of the contacts: voice, chat, email or task; empty without a company. */
            channel: string;
            /** @description The company, `cmp_…`; empty for paused, idle, and outage between contacts. */
            companyId: string;
            /**
             * Format: int64
             * @description The sum of the times that each contact took by itself: three contacts at once take three times the wall clock.
             *     Zero without a company.
             */
            contactTimeMs: string;
            /**
             * Format: int64
             * @description Agent time: contacts that the agent has at once share it. Over all lines of an agent, it adds up to the wall clock of the
             *     sessions.
             */
            durationMs: string;
            /**
             * Format: int64
             * @description Unix time at which the quarter-hour began, when each has lines of its own; otherwise zero.
             */
            fromMs: string;
            /** @description The reason of a pause; otherwise empty. */
            reason: string;
        };
        "trunkline.reporting.v1.TransferQueue": {
            availableAgentCount: number;
            backlog?: components["schemas"]["trunkline.reporting.v1.QueueBacklog"];
            signedInAgentCount: number;
        };
        /** @description A message that a caller left. */
        "trunkline.reporting.v1.Voicemail": {
            /**
             * Format: uint64
             * @description The size of the file in bytes.
             */
            byteCount: string;
            /** @description The caller's number, E.164. */
            caller: string;
            /** @description The contact, `ctc_…`. */
            contactId: string;
            /** @description The dialled number, E.164. */
            dialled: string;
            /**
             * Format: int64
             * @description Unix time at which the message ended.
             */
            leftAtMs: string;
            /** @description The media node that keeps the message, `nod_…`. */
            nodeId: string;
            /** @description The queue that the contact left, `que_…`; empty when it entered none. */
            queueId: string;
            /**
             * Format: int64
             * @description The length of the message in milliseconds.
             */
            recordedMs: string;
            /** @description SHA-256 of the file, hex. */
            sha256: string;
        };
        /** @description Visits with waits of similar length. */
        "trunkline.reporting.v1.WaitBucket": {
            /**
             * Format: uint64
             * @description Abandoned visits.
             */
            abandonedCount: string;
            /**
             * Format: uint64
             * @description Answered visits.
             */
            answeredCount: string;
            /**
             * Format: int64
             * @description The longest wait in it; zero when there is no longest.
             */
            waitMsMax: string;
        };
        /** @description A percentile of waits. */
        "trunkline.reporting.v1.WaitPercentile": {
            /** @description The percentile. */
            percent: number;
            /**
             * Format: int64
             * @description The wait.
             */
            waitMs: string;
        };
        /** @description The live counts at one moment. */
        "trunkline.reporting.v1.WatchLiveResponse": {
            /**
             * Format: int64
             * @description Unix time at which they were counted.
             */
            atMs: string;
            /** @description The counts of the company. */
            board?: components["schemas"]["trunkline.reporting.v1.GetLiveBoardResponse"];
            /**
             * Format: int64
             * @description Unix time of the newest fact in them.
             */
            occurredAtMs: string;
            /** @description Its queues, by id. */
            queues: components["schemas"]["trunkline.reporting.v1.LiveQueue"][];
            /** @description The figures of today, in the operator's time zone. */
            today?: components["schemas"]["trunkline.reporting.v1.Figures"];
            /** @description The contacts that wait, the longest first; at most 100. */
            waits: components["schemas"]["trunkline.reporting.v1.LiveWait"][];
        };
        /** @description The position that reporting has reached in one log. */
        "trunkline.reporting.v1.Watermark": {
            /** @description The cell. */
            cell: number;
            /** @description The log. */
            log: string;
            /**
             * Format: int64
             * @description Unix time of the newest fact that was read.
             */
            occurredAtMs: string;
            /**
             * Format: uint64
             * @description The position of the last record that was read.
             */
            position: string;
        };
        "trunkline.reports.v1.Correction": {
            name: string;
            /** Format: uint64 */
            newDenominator: string;
            /** Format: uint64 */
            newNumerator: string;
            /** Format: uint64 */
            oldDenominator: string;
            /** Format: uint64 */
            oldNumerator: string;
            queueId: string;
        };
        "trunkline.reports.v1.Figure": {
            definitionVersion: number;
            /** Format: uint64 */
            denominator: string;
            name: string;
            /** Format: uint64 */
            numerator: string;
            queueId: string;
        };
        "trunkline.reports.v1.FiguresPublished": {
            cause: string;
            companyId: string;
            corrections: components["schemas"]["trunkline.reports.v1.Correction"][];
            figures: components["schemas"]["trunkline.reports.v1.Figure"][];
            /** Format: int64 */
            fromMs: string;
            period: string;
            revision: number;
            ruleChange: string;
            rulesVersion: number;
            timeZone: string;
            /** Format: int64 */
            toMs: string;
        };
        /** @description An agent who is not offered the contact. */
        "trunkline.routing.v1.Candidate": {
            /** @description The agent, `agt_…`. */
            agentId: string;
            /** @description The reason, as a sentence. */
            reason: string;
        };
        /** @description Drains a queue. */
        "trunkline.routing.v1.DrainQueueRequest": {
            /** @description The author of the decision. Required, at most 128 bytes. */
            author?: string;
            /** @description The queue, `que_…`. */
            queueId?: string;
            /** @description The reason. Required, at most 200 bytes. */
            reason?: string;
        };
        /** @description The decision is in the log, or was there already. */
        "trunkline.routing.v1.DrainQueueResponse": Record<string, never>;
        /** @description The distribution of an expected wait. */
        "trunkline.routing.v1.ExpectedWait": {
            /**
             * Format: int64
             * @description 50 % of such waits are shorter.
             */
            p50Ms: string;
            /**
             * Format: int64
             * @description 80 % of such waits are shorter.
             */
            p80Ms: string;
            /**
             * Format: int64
             * @description 95 % of such waits are shorter.
             */
            p95Ms: string;
        };
        /** @description A waiting contact, as the owner of its cell sees it. */
        "trunkline.routing.v1.ExplainContactResponse": {
            /**
             * @description The agents who come closest to serving the contact, each with the reason why it is not offered to them; at most
             *     five.
             */
            candidates: components["schemas"]["trunkline.routing.v1.Candidate"][];
            /** @description The company, `cmp_…`. */
            companyId: string;
            /** @description The contact, `ctc_…`. */
            contactId: string;
            /**
             * Format: int64
             * @description Unix time from which the wait counts for ranking.
             */
            enqueuedAtMs: string;
            /** @description The expected remaining wait in the queue; absent when it cannot be estimated. */
            expectedWait?: components["schemas"]["trunkline.routing.v1.ExpectedWait"];
            /** @description Required skills that no agent has at any level, `skl_…`. */
            nobodyHas: string[];
            /** @description The place in the queue, from 1. */
            place: number;
            /**
             * Format: int32
             * @description The present priority, after the steps that have begun; the smallest is served first.
             */
            priority: number;
            /**
             * Format: int64
             * @description Unix time at which the contact came to this queue.
             */
            queuedAtMs: string;
            /** @description The queue, `que_…`. */
            queueId: string;
            /**
             * @description Why the contact waits: `offered`, `asked`, `leaves`, `queue_paused`, `node_lost`, `kept_back`, `hard_quota`,
             *     `not_lent`, `waits_for_agent`, `not_certified`,
             *     `nobody_can`, `nobody_signed_in`, `nobody_ready`, `all_busy`, `no_device` or `missed`.
             */
            reason: string;
            /** @description The events that would end the wait, one sentence each. */
            releases: string[];
            /** @description The present requirements, one clause each, after the steps that have begun. */
            requiredSkills: string[];
            /** @description The number of rounds of offers so far in this visit. */
            roundCount: number;
            /** @description How the shares of companies affect the contact's turn, as a sentence; empty when they do not. */
            share: string;
            /** @description The number of agents who can serve the contact. */
            staffing?: components["schemas"]["trunkline.routing.v1.Staffing"];
            /** @description The number of steps of the plan that have begun. */
            step: number;
            /** @description The strategy that selects an agent: `longest_idle`, `fewest_contacts` and so on. */
            strategy: string;
            /** @description The operator's decision that paused or drained the queue; absent while the queue is open. */
            switched?: components["schemas"]["trunkline.routing.v1.QueueSwitch"];
            /** @description The number of the visit within the contact, from 1. */
            visit: number;
            /** @description The only agent to whom the contact is offered now; absent when any agent who can serve it may get it. */
            wanted?: components["schemas"]["trunkline.routing.v1.WantedAgent"];
        };
        /** @description The queues. */
        "trunkline.routing.v1.ListQueuesResponse": {
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
            /** @description The queues, by id. */
            queues: components["schemas"]["trunkline.routing.v1.QueueView"][];
        };
        /** @description Moves a contact to another queue. */
        "trunkline.routing.v1.MoveContactRequest": {
            /** @description The author of the decision. Required, at most 128 bytes. */
            author?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
            /** @description The new queue, `que_…`, in the same cell. */
            queueId?: string;
            /** @description The reason. Required, at most 200 bytes. */
            reason?: string;
        };
        /** @description The decision is in the log. A ringing offer goes on to its end first. */
        "trunkline.routing.v1.MoveContactResponse": Record<string, never>;
        /** @description Pauses a queue. */
        "trunkline.routing.v1.PauseQueueRequest": {
            /** @description The author of the decision. Required, at most 128 bytes. */
            author?: string;
            /** @description The queue, `que_…`. */
            queueId?: string;
            /** @description The reason. Required, at most 200 bytes. */
            reason?: string;
        };
        /** @description The decision is in the log, or was there already. */
        "trunkline.routing.v1.PauseQueueResponse": Record<string, never>;
        /** @description Takes a contact out of turn. */
        "trunkline.routing.v1.PullContactRequest": {
            /**
             * @description The agent who pulls the contact, `agt_…`, and who must be able to serve it. The contact waits for this agent for
             *     30 seconds.
             */
            agentId?: string;
            /** @description The author of the decision. Required, at most 128 bytes. */
            author?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
            /** @description The reason. Required, at most 200 bytes. */
            reason?: string;
        };
        /** @description The decision is in the log. A ringing offer goes on to its end first. */
        "trunkline.routing.v1.PullContactResponse": Record<string, never>;
        /** @description Pushes a contact to an agent. */
        "trunkline.routing.v1.PushContactRequest": {
            /** @description The agent, `agt_…`. An agent who is busy or not ready gets this contact next. */
            agentId?: string;
            /** @description The author of the decision. Required, at most 128 bytes. */
            author?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
            /**
             * Format: int64
             * @description For how many milliseconds the contact waits for that agent: one second to one hour; zero for one minute. After
             *     that any agent who can serve it may get it.
             */
            forMs?: string;
            /** @description The reason. Required, at most 200 bytes. */
            reason?: string;
        };
        /** @description The decision is in the log. A ringing offer goes on to its end first. */
        "trunkline.routing.v1.PushContactResponse": Record<string, never>;
        /** @description An operator's decision about a queue. */
        "trunkline.routing.v1.QueueSwitch": {
            /** @description The author of the decision. */
            author: string;
            /**
             * @description PAUSED or DRAINED.
             * @enum {string}
             */
            mode: "QUEUE_MODE_UNSPECIFIED" | "QUEUE_MODE_OPEN" | "QUEUE_MODE_PAUSED" | "QUEUE_MODE_DRAINED";
            /** @description The reason. */
            reason: string;
            /**
             * Format: int64
             * @description Unix time of the decision.
             */
            sinceMs: string;
        };
        /** @description The present state of a queue. */
        "trunkline.routing.v1.QueueView": {
            /** @description The company, `cmp_…`. */
            companyId: string;
            /** @description The expected wait of a new contact; absent when it cannot be estimated. */
            expectedWait?: components["schemas"]["trunkline.routing.v1.ExpectedWait"];
            /**
             * Format: int64
             * @description Unix time since which the longest waiting contact waits; zero when none waits.
             */
            longestWaitingSinceMs: string;
            /** @description Its name. */
            name: string;
            /** @description The number of contacts for which an agent's phone rings. */
            offeredCount: number;
            /** @description The queue, `que_…`. */
            queueId: string;
            /** @description The number of agents who could be offered one of its contacts now. */
            readyAgentCount: number;
            /** @description The operator's decision that paused or drained the queue; absent while the queue is open. */
            switched?: components["schemas"]["trunkline.routing.v1.QueueSwitch"];
            /** @description The waiting contacts, in order of service; at most 100. */
            waiting: components["schemas"]["trunkline.routing.v1.WaitingContact"][];
            /** @description The number of waiting contacts, including offered ones. */
            waitingCount: number;
        };
        /** @description Applies the present definition of a queue. */
        "trunkline.routing.v1.ReplanQueueRequest": {
            /** @description The author of the decision. Required, at most 128 bytes. */
            author?: string;
            /** @description The queue, `que_…`. */
            queueId?: string;
            /** @description The reason. Required, at most 200 bytes. */
            reason?: string;
        };
        /** @description The decision is in the log. */
        "trunkline.routing.v1.ReplanQueueResponse": {
            /** @description The number of contacts that wait in the queue. */
            contactCount: number;
        };
        /** @description Gives a contact another priority. */
        "trunkline.routing.v1.ReprioritiseContactRequest": {
            /** @description The author of the decision. Required, at most 128 bytes. */
            author?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
            /**
             * Format: int32
             * @description The new priority, -1000 to 1000, from which steps and ageing continue; the smallest is served first.
             */
            priority?: number;
            /** @description The reason. Required, at most 200 bytes. */
            reason?: string;
        };
        /** @description The decision is in the log. */
        "trunkline.routing.v1.ReprioritiseContactResponse": Record<string, never>;
        /** @description Resumes a queue. */
        "trunkline.routing.v1.ResumeQueueRequest": {
            /** @description The author of the decision. Required, at most 128 bytes. */
            author?: string;
            /** @description The queue, `que_…`. */
            queueId?: string;
            /** @description The reason. Required, at most 200 bytes. */
            reason?: string;
        };
        /** @description The decision is in the log, or was there already. */
        "trunkline.routing.v1.ResumeQueueResponse": Record<string, never>;
        /** @description The number of agents who can serve a contact. */
        "trunkline.routing.v1.Staffing": {
            /** @description Agents who can serve it, signed in or not. */
            ableCount: number;
            /** @description Agents who could be offered it now. */
            availableCount: number;
            /** @description Agents with a contact, an offer, or wrap-up. */
            busyCount: number;
            /** @description Agents who are free but have no phone that can be called. */
            noDeviceCount: number;
            /** @description Agents who are signed in and not ready. */
            notReadyCount: number;
        };
        /** @description One waiting contact. */
        "trunkline.routing.v1.WaitingContact": {
            /** @description The contact, `ctc_…`. */
            contactId: string;
            /**
             * Format: int64
             * @description Unix time from which the wait counts.
             */
            enqueuedAtMs: string;
            /** @description The live offer, `ofr_…`, or the first of several; empty for none. */
            offerId: string;
            /** @description The number of agents' phones that ring for the contact. */
            ringingCount: number;
            /** @description The number of rounds of offers so far in this visit. */
            roundCount: number;
        };
        /** @description Names the agent who gets a contact first. */
        "trunkline.routing.v1.WantAgentRequest": {
            /** @description The agent, `agt_…`, who must be able to serve the contact and be available for the wait. */
            agentId?: string;
            /** @description The author of the decision. Required, at most 128 bytes. */
            author?: string;
            /** @description The contact, `ctc_…`. */
            contactId?: string;
            /**
             * Format: int64
             * @description For how many milliseconds no other agent gets it: one second to one hour; zero for one minute.
             */
            forMs?: string;
            /** @description The reason. Required, at most 200 bytes. */
            reason?: string;
            /** @description Whether it waits while the agent has another contact. */
            waitIfBusy?: boolean;
        };
        /** @description The decision is in the log. A ringing offer goes on to its end first. */
        "trunkline.routing.v1.WantAgentResponse": Record<string, never>;
        "trunkline.routing.v1.WantedAgent": {
            agentId: string;
            /** @enum {string} */
            because: "WANTED_BECAUSE_UNSPECIFIED" | "WANTED_BECAUSE_LAST_AGENT" | "WANTED_BECAUSE_OWNER" | "WANTED_BECAUSE_PUSHED" | "WANTED_BECAUSE_PULLED" | "WANTED_BECAUSE_PROMISED" | "WANTED_BECAUSE_CONSULTED" | "WANTED_BECAUSE_TRANSFERRED";
            /** Format: int64 */
            untilMs: string;
            waitIfBusy: boolean;
        };
        /** @description Queues at one instant, without their waiting contacts. */
        "trunkline.routing.v1.WatchQueuesResponse": {
            /** @description Queues that no longer exist, `que_…`. */
            goneQueueIds: string[];
            /** @description The position of this state, for `after_position`. Empty while more messages of the same instant follow. */
            position: string;
            /** @description The queues, by id. Empty when nothing has changed for a while; the message shows that the stream is alive. */
            queues: components["schemas"]["trunkline.routing.v1.QueueView"][];
            /** @description Whether a complete list begins here: the client forgets all earlier queues. Otherwise these are changes. */
            whole: boolean;
        };
        /** @description A span in which an agent did not do what was planned. */
        "trunkline.workforce.v1.AdherenceException": {
            /**
             * @description What the agent did at its end.
             * @enum {string}
             */
            actual: "ADHERENCE_STATE_UNSPECIFIED" | "ADHERENCE_STATE_OFF" | "ADHERENCE_STATE_ON_QUEUE" | "ADHERENCE_STATE_BREAK" | "ADHERENCE_STATE_TRAINING" | "ADHERENCE_STATE_NOT_READY";
            /** @description All of it is excused. */
            excused: boolean;
            /**
             * Format: int64
             * @description Unix time of the start.
             */
            fromMs: string;
            /** @description It lasts until now. */
            ongoing: boolean;
            /**
             * @description What was planned at its end.
             * @enum {string}
             */
            planned: "ADHERENCE_STATE_UNSPECIFIED" | "ADHERENCE_STATE_OFF" | "ADHERENCE_STATE_ON_QUEUE" | "ADHERENCE_STATE_BREAK" | "ADHERENCE_STATE_TRAINING" | "ADHERENCE_STATE_NOT_READY";
            /** @description The not-ready reason. */
            reason: string;
            /**
             * Format: int64
             * @description Unix time of the end.
             */
            toMs: string;
        };
        /** @description Adjusts a forecast. */
        "trunkline.workforce.v1.AdjustForecastRequest": {
            /** @description The adjustment. */
            adjustment?: components["schemas"]["trunkline.workforce.v1.AdjustmentInput"];
            /** @description The person or key that asks; the gateway fills it in. */
            author?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
        };
        /** @description The adjustment is recorded. */
        "trunkline.workforce.v1.AdjustForecastResponse": {
            /** @description The adjustment, `adj_…`. */
            adjustmentId: string;
        };
        /** @description What a person wants to change. */
        "trunkline.workforce.v1.AdjustmentInput": {
            /** @description An id of the sender's choice, `adj_…`, so that a retry changes nothing; generated when empty. */
            adjustmentId?: string;
            /** @description The contacts of the whole span, for the kinds EXTRA and TOTAL; at most 10,000,000. */
            contactCount?: number;
            /** @description The volume's factor, for kind FACTOR: 12,000 is 20 % more; at most 1,000,000. */
            factorBasisPoints?: number;
            /** @description The first day in the operator's time zone, as `2026-12-24`. */
            firstDate?: string;
            /** @description The start on the first day, in minutes after midnight: a multiple of 15. */
            fromMinute?: number;
            /**
             * Format: int64
             * @description The handle time during the span; zero to keep the forecast one. A queue without history needs it.
             */
            handleMs?: string;
            /**
             * @description What changes.
             * @enum {string}
             */
            kind?: "ADJUSTMENT_KIND_UNSPECIFIED" | "ADJUSTMENT_KIND_FACTOR" | "ADJUSTMENT_KIND_EXTRA" | "ADJUSTMENT_KIND_TOTAL" | "ADJUSTMENT_KIND_EXCLUSION";
            /** @description The last day, at most 92 days later; the first day when empty. */
            lastDate?: string;
            /** @description The queues, `que_…`; all of the company when empty. */
            queueIds?: string[];
            /** @description Why, in at most 200 characters and without personal data. */
            reason?: string;
            /** @description The end on the last day; midnight when zero. */
            toMinute?: number;
        };
        /** @description An agent's figures. Adherence is 1 - (exception_ms - excused_ms) / planned_ms; conformance is on_queue_ms / planned_on_queue_ms. */
        "trunkline.workforce.v1.AgentAdherence": {
            /**
             * @description What the agent does then.
             * @enum {string}
             */
            actual: "ADHERENCE_STATE_UNSPECIFIED" | "ADHERENCE_STATE_OFF" | "ADHERENCE_STATE_ON_QUEUE" | "ADHERENCE_STATE_BREAK" | "ADHERENCE_STATE_TRAINING" | "ADHERENCE_STATE_NOT_READY";
            /** @description The agent, `agt_…`. */
            agentId: string;
            /**
             * Format: int64
             * @description The time in exceptions, excused or not.
             */
            exceptionMs: string;
            /** @description The exceptions, for a period of at most 25 hours. */
            exceptions: components["schemas"]["trunkline.workforce.v1.AdherenceException"][];
            /**
             * Format: int64
             * @description The excused part of it.
             */
            excusedMs: string;
            /**
             * Format: int64
             * @description The time on queue.
             */
            onQueueMs: string;
            /**
             * @description What is planned at the end of the period.
             * @enum {string}
             */
            planned: "ADHERENCE_STATE_UNSPECIFIED" | "ADHERENCE_STATE_OFF" | "ADHERENCE_STATE_ON_QUEUE" | "ADHERENCE_STATE_BREAK" | "ADHERENCE_STATE_TRAINING" | "ADHERENCE_STATE_NOT_READY";
            /**
             * Format: int64
             * @description The time in shifts, and time on queue outside them if that counts.
             */
            plannedMs: string;
            /**
             * Format: int64
             * @description The time that was planned on queue.
             */
            plannedOnQueueMs: string;
        };
        /** @description An agent's hours in a week. */
        "trunkline.workforce.v1.AgentWeek": {
            /** @description The agent, `agt_…`. */
            agentId: string;
            /**
             * Format: int64
             * @description Its hours by contract; zero for none.
             */
            contractMs: string;
            /**
             * Format: int64
             * @description The work in its shifts.
             */
            workMs: string;
        };
        /** @description Announces a promotion. */
        "trunkline.workforce.v1.AnnouncePromotionRequest": {
            /** @description The person or key that asks; the gateway fills it in. */
            author?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
            /** @description The promotion; not of kind EXCLUSION. */
            promotion?: components["schemas"]["trunkline.workforce.v1.AdjustmentInput"];
        };
        /** @description The promotion is recorded. */
        "trunkline.workforce.v1.AnnouncePromotionResponse": {
            /** @description The adjustment, `adj_…`. */
            adjustmentId: string;
        };
        /** @description The request of AnswerShiftRequest. */
        "trunkline.workforce.v1.AnswerShiftRequestRequest": {
            /** @description Accept it. Otherwise it is declined or withdrawn. */
            accepted?: boolean;
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The person or key that asked for it. */
            author?: string;
            /** @description The request, `abs_…` or `swp_…`. */
            requestId?: string;
        };
        /** @description The answer of AnswerShiftRequest. */
        "trunkline.workforce.v1.AnswerShiftRequestResponse": Record<string, never>;
        /** @description The request of ChangeCalendarFeed. */
        "trunkline.workforce.v1.ChangeCalendarFeedRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description Issue no new address. */
            revoked?: boolean;
        };
        /** @description The answer of ChangeCalendarFeed. */
        "trunkline.workforce.v1.ChangeCalendarFeedResponse": {
            /** @description The path of the feed at the gateway. It is shown only this once. */
            path: string;
        };
        /** @description The request of ChangeShifts. */
        "trunkline.workforce.v1.ChangeShiftsRequest": {
            /** @description The shifts to add. One without a break gets the breaks that the agent's rules need. */
            added?: components["schemas"]["trunkline.workforce.v1.Shift"][];
            /** @description The person or key that asked for it. */
            author?: string;
            /** @description The shifts to remove, by agent and start. */
            removed?: components["schemas"]["trunkline.workforce.v1.Shift"][];
            /** @description The staff group, `stg_…`. */
            staffGroupId?: string;
            /** @description Any date of the week, as `2027-03-24`. */
            week?: string;
        };
        /** @description The answer of ChangeShifts. */
        "trunkline.workforce.v1.ChangeShiftsResponse": {
            /** @description The rules that the draft breaks now; at most 200. */
            violations: components["schemas"]["trunkline.workforce.v1.RuleViolation"][];
        };
        /** @description The other side of a swap. */
        "trunkline.workforce.v1.Colleague": {
            /** @description The colleague, `agt_…`. */
            agentId: string;
            /**
             * Format: int64
             * @description Unix time of the start of the shift that the colleague gives in return; zero for none.
             */
            fromMs: string;
            /** @description The colleague's name. */
            name: string;
            /**
             * Format: int64
             * @description Unix time of its end.
             */
            toMs: string;
        };
        /** @description The request of DecideShiftRequest. */
        "trunkline.workforce.v1.DecideShiftRequestRequest": {
            /** @description The agent who asked, or who was offered the shift. */
            agentId?: string;
            /** @description Approve it. Otherwise it is declined, which also cancels approved leave. */
            approved?: boolean;
            /** @description The person or key that asked for it. */
            author?: string;
            /** @description The request, `abs_…` or `swp_…`. */
            requestId?: string;
        };
        /** @description The answer of DecideShiftRequest. */
        "trunkline.workforce.v1.DecideShiftRequestResponse": Record<string, never>;
        /** @description The answer of DiscardDraft. */
        "trunkline.workforce.v1.DiscardDraftResponse": Record<string, never>;
        /** @description The request of ExcuseExceptions. */
        "trunkline.workforce.v1.ExcuseExceptionsRequest": {
            /** @description The agents; at most 2,000. */
            agentIds?: string[];
            /** @description The person or key that asked for it. */
            author?: string;
            /**
             * Format: int64
             * @description Unix time of the start.
             */
            fromMs?: string;
            /**
             * @description The reason.
             * @enum {string}
             */
            reason?: "EXCUSE_REASON_UNSPECIFIED" | "EXCUSE_REASON_TECHNICAL" | "EXCUSE_REASON_OTHER_WORK" | "EXCUSE_REASON_PERSONAL";
            /**
             * Format: int64
             * @description Unix time of the end, at most a day later.
             */
            toMs?: string;
        };
        /** @description The answer of ExcuseExceptions. */
        "trunkline.workforce.v1.ExcuseExceptionsResponse": Record<string, never>;
        /** @description Additional agents for some hours of each played day. */
        "trunkline.workforce.v1.ExtraShift": {
            /** @description How many, at most 1,000. */
            agentCount?: number;
            /** @description Only on this day; on each when empty. */
            date?: string;
            /** @description The start, in minutes after local midnight. */
            fromMinute?: number;
            /** @description The agent whose skills and pay they have, `agt_…`; when empty, they serve every queue of the group. */
            likeAgentId?: string;
            /** @description The end, at most 1440. */
            toMinute?: number;
        };
        /** @description The errors of the forecasts with one lead, each from the history and the adjustments that were known then. */
        "trunkline.workforce.v1.ForecastAccuracy": {
            /**
             * Format: int32
             * @description By how much the forecasts were too high; negative when too low.
             */
            biasBasisPoints: number;
            /** @description The days that were scored. */
            dayCount: number;
            /** @description The WAPE of day totals. */
            dayWapeBasisPoints: number;
            /** @description The WAPE of a half-hour's handle time, given its contacts. */
            handleWapeBasisPoints: number;
            /** @description The days whose total was within its range. */
            inRangeDayCount: number;
            /** @description How many days ahead the forecasts were. */
            leadDayCount: number;
            /** @description The WAPE of day totals without adjustments. */
            unadjustedDayWapeBasisPoints: number;
            /** @description The weighted absolute percentage error (WAPE) of half-hours. */
            wapeBasisPoints: number;
        };
        "trunkline.workforce.v1.ForecastAdjustment": {
            adjustmentId: string;
            author: string;
            companyId: string;
            contactCount: number;
            factorBasisPoints: number;
            /** Format: int64 */
            fromMs: string;
            /** Format: int64 */
            handleMs: string;
            /** @enum {string} */
            kind: "ADJUSTMENT_KIND_UNSPECIFIED" | "ADJUSTMENT_KIND_FACTOR" | "ADJUSTMENT_KIND_EXTRA" | "ADJUSTMENT_KIND_TOTAL" | "ADJUSTMENT_KIND_EXCLUSION";
            promotion: boolean;
            queueIds: string[];
            reason: string;
            /** Format: int64 */
            toMs: string;
        };
        /** @description One day. A past day has the forecast of the evening before it. */
        "trunkline.workforce.v1.ForecastDay": {
            /** @description The day, as `2026-12-24`. */
            date: string;
            /** @description Whether any of the queues has a forecast for it. */
            forecast: boolean;
            /**
             * Format: uint64
             * @description The contacts that are forecast, with adjustments, in hundredths.
             */
            forecastHundredths: string;
            /**
             * Format: int64
             * @description The forecast average handle time.
             */
            handleMs: string;
            /**
             * Format: uint64
             * @description The upper end of that range.
             */
            highHundredths: string;
            /** @description Its quarter-hours: 92 or 100 when the clocks change. */
            intervals: components["schemas"]["trunkline.workforce.v1.ForecastInterval"][];
            /** @description The weekday that a special day behaves like, 1 for Monday; zero for an ordinary day. */
            likeWeekday: number;
            /**
             * Format: uint64
             * @description The lower end of the range that holds the total on four days of five.
             */
            lowHundredths: string;
            /**
             * Format: uint64
             * @description The contacts that were offered so far.
             */
            offeredCount: string;
            /**
             * Format: uint64
             * @description The same without adjustments.
             */
            unadjustedHundredths: string;
            /**
             * Format: uint64
             * @description Only for today: the contacts so far plus the updated rest of the day.
             */
            updatedHundredths: string;
        };
        /** @description One quarter-hour. */
        "trunkline.workforce.v1.ForecastInterval": {
            /**
             * Format: uint64
             * @description The contacts that are forecast, in hundredths.
             */
            forecastHundredths: string;
            /**
             * Format: int64
             * @description Unix time of its start.
             */
            fromMs: string;
            /**
             * Format: int64
             * @description The forecast average handle time.
             */
            handleMs: string;
            /**
             * Format: uint64
             * @description The upper end of that range.
             */
            highHundredths: string;
            /**
             * Format: uint64
             * @description The lower end of the range that holds four quarter-hours of five.
             */
            lowHundredths: string;
            /**
             * Format: uint64
             * @description The contacts that were offered; absent before it begins.
             */
            offeredCount: string;
            /**
             * Format: uint64
             * @description Only for the rest of today: the forecast, corrected by today's contacts so far.
             */
            updatedHundredths: string;
        };
        /** @description The answer of GetAgentAdherence. */
        "trunkline.workforce.v1.GetAgentAdherenceResponse": {
            /** @description This month's. */
            month?: components["schemas"]["trunkline.workforce.v1.AgentAdherence"];
            /** @description Today's figures; absent without planned time. */
            today?: components["schemas"]["trunkline.workforce.v1.AgentAdherence"];
        };
        /** @description The track record. */
        "trunkline.workforce.v1.GetForecastAccuracyResponse": {
            /** @description One entry for each lead that has a day to score: 1, 7 and 14 days. */
            leads: components["schemas"]["trunkline.workforce.v1.ForecastAccuracy"][];
        };
        /** @description A forecast. */
        "trunkline.workforce.v1.GetForecastResponse": {
            /** @description The days, in order. */
            days: components["schemas"]["trunkline.workforce.v1.ForecastDay"][];
            /** @description The days of history that a forecast needs. */
            historyDayCountMin: number;
            /** @description The client's promotions that are not over before the first day. */
            promotions: components["schemas"]["trunkline.workforce.v1.ForecastAdjustment"][];
            /** @description The queues with too little history. Only an adjustment of kind TOTAL gives them a forecast. */
            shortHistories: components["schemas"]["trunkline.workforce.v1.ShortHistory"][];
            /** @description The IANA time zone of the days. */
            timeZone: string;
            /** @description Days of the history that a planner may want to exclude. */
            unusualDays: components["schemas"]["trunkline.workforce.v1.UnusualDay"][];
        };
        /** @description The calls and chats of some companies with separate and with shared agents. */
        "trunkline.workforce.v1.GetSharingSavingResponse": {
            /** @description The separate agents, played through the router. */
            separate?: components["schemas"]["trunkline.workforce.v1.WhatIfResult"];
            /** @description The sum of each company's agents in its busiest quarter-hour. */
            separateAgentCount: number;
            /** @description The shared agents, played with the same contacts. */
            shared?: components["schemas"]["trunkline.workforce.v1.WhatIfResult"];
            /** @description The shared agents in the busiest quarter-hour. */
            sharedAgentCount: number;
        };
        /** @description The agents needed. */
        "trunkline.workforce.v1.GetStaffingNeedResponse": {
            /** @description The days, in order. */
            days: components["schemas"]["trunkline.workforce.v1.StaffingDay"][];
            /** @description The queues that are left out because they have too little history. */
            shortHistories: components["schemas"]["trunkline.workforce.v1.ShortHistory"][];
            /** @description The IANA time zone of the days. */
            timeZone: string;
        };
        /** @description The answer of GetWeekRoster. */
        "trunkline.workforce.v1.GetWeekRosterResponse": {
            /** @description The agents of the staff group, and others with a shift. */
            agents: components["schemas"]["trunkline.workforce.v1.AgentWeek"][];
            /** @description The shifts are those of a draft. */
            drafted: boolean;
            /** @description The approved leave of these agents. */
            leave: components["schemas"]["trunkline.workforce.v1.LeaveSpan"][];
            /** @description Unix times of the eight midnights from Monday to Monday. */
            midnightMs: string[];
            /**
             * Format: uint64
             * @description The moves that it tried; zero for a draft by hand.
             */
            moveCount: string;
            /** @description The agents needed in each; empty without a forecast. */
            neededCount: number[];
            /** @description Why there is no forecast. */
            needProblem: string;
            /**
             * Format: int64
             * @description Unix time of the last publication; zero for none.
             */
            publishedAtMs: string;
            /** @description The agents on queue in each quarter-hour from Monday's midnight on. */
            scheduledCount: number[];
            /**
             * Format: uint64
             * @description The seed from which the solver made the draft.
             */
            seedNumber: string;
            /** @description The shifts that start in the week. */
            shifts: components["schemas"]["trunkline.workforce.v1.Shift"][];
            /** @description The ten largest shortfalls that are not over, largest first. */
            shortfalls: components["schemas"]["trunkline.workforce.v1.Shortfall"][];
            /** @description The solver's run for this week, if any. */
            solver?: components["schemas"]["trunkline.workforce.v1.SolverStatus"];
            /** @description The IANA time zone of days and weeks. */
            timeZone: string;
            /** @description The broken rules; at most 200. */
            violations: components["schemas"]["trunkline.workforce.v1.RuleViolation"][];
            /** @description The Monday. */
            week: string;
        };
        /** @description The request of ImportRoster. */
        "trunkline.workforce.v1.ImportRosterRequest": {
            /** @description The person or key that asked for it. */
            author?: string;
            /** @description The file, with the columns agent, date, start and end, and optionally breaks, training and pinned. */
            content?: string;
            /** @description The staff group, `stg_…`. */
            staffGroupId?: string;
            /** @description Any date of the week, as `2027-03-24`. */
            week?: string;
        };
        /** @description The answer of ImportRoster. */
        "trunkline.workforce.v1.ImportRosterResponse": {
            /** @description The shifts that were read. */
            shiftCount: number;
            /** @description The rules that the draft breaks now; at most 200. */
            violations: components["schemas"]["trunkline.workforce.v1.RuleViolation"][];
        };
        /** @description Approved leave. */
        "trunkline.workforce.v1.LeaveSpan": {
            /** @description The agent, `agt_…`. */
            agentId: string;
            /**
             * Format: int64
             * @description Unix time of the start.
             */
            fromMs: string;
            /**
             * Format: int64
             * @description Unix time of the end.
             */
            toMs: string;
        };
        /** @description The answer of ListAdherence. */
        "trunkline.workforce.v1.ListAdherenceResponse": {
            /** @description The agents with planned time. */
            agents: components["schemas"]["trunkline.workforce.v1.AgentAdherence"][];
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
            /** @description The operator's target. */
            targetBasisPoints: number;
            /**
             * Format: int64
             * @description Exceptions up to this long are ignored.
             */
            toleranceMs: string;
            /**
             * Format: int64
             * @description Unix time up to which they were judged.
             */
            untilMs: string;
        };
        /** @description Adjustments and promotions. */
        "trunkline.workforce.v1.ListAdjustmentsResponse": {
            /** @description Those that are not withdrawn, in the order in which they were made and apply. */
            adjustments: components["schemas"]["trunkline.workforce.v1.ForecastAdjustment"][];
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
        };
        /** @description The answer of ListAgentShifts. */
        "trunkline.workforce.v1.ListAgentShiftsResponse": {
            /** @description The agent has a calendar feed. */
            feedIssued: boolean;
            /** @description The requests that are not over. */
            requests: components["schemas"]["trunkline.workforce.v1.ShiftRequest"][];
            /** @description The shifts of today and the next 62 days. */
            shifts: components["schemas"]["trunkline.workforce.v1.Shift"][];
            /** @description The IANA time zone of days and weeks. */
            timeZone: string;
        };
        /** @description The answer of ListCoverCandidates. */
        "trunkline.workforce.v1.ListCoverCandidatesResponse": {
            /** @description The agents, those with the fewest hours first. */
            agents: components["schemas"]["trunkline.workforce.v1.AgentWeek"][];
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
        };
        /** @description The answer of ListShiftRequests. */
        "trunkline.workforce.v1.ListShiftRequestsResponse": {
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
            /** @description The requests, earliest first. */
            requests: components["schemas"]["trunkline.workforce.v1.ShiftRequest"][];
        };
        /** @description The staff groups. */
        "trunkline.workforce.v1.ListStaffGroupsResponse": {
            /** @description The token for the next page; empty at the end. */
            nextPageToken: string;
            /** @description The groups, in the order of the configuration. */
            staffGroups: components["schemas"]["trunkline.workforce.v1.StaffGroupView"][];
            /** @description The IANA time zone of their days. */
            timeZone: string;
        };
        /** @description The answer of ListSwapOptions. */
        "trunkline.workforce.v1.ListSwapOptionsResponse": {
            /** @description At most 100, those of the same day first. */
            options: components["schemas"]["trunkline.workforce.v1.Colleague"][];
        };
        /** @description The request of OfferShifts. */
        "trunkline.workforce.v1.OfferShiftsRequest": {
            /** @description The agents. */
            agentIds?: string[];
            /** @description The person or key that asked for it. */
            author?: string;
            /**
             * Format: int64
             * @description Unix time of the start.
             */
            fromMs?: string;
            /** @description The staff group, `stg_…`. */
            staffGroupId?: string;
            /**
             * Format: int64
             * @description Unix time of the end.
             */
            toMs?: string;
        };
        /** @description The answer of OfferShifts. */
        "trunkline.workforce.v1.OfferShiftsResponse": Record<string, never>;
        "trunkline.workforce.v1.PlannedActivity": {
            /** Format: int64 */
            fromMs: string;
            /** @enum {string} */
            kind: "PLANNED_KIND_UNSPECIFIED" | "PLANNED_KIND_BREAK" | "PLANNED_KIND_TRAINING";
            /** Format: int64 */
            toMs: string;
        };
        /** @description Asks what a scenario changes and costs. */
        "trunkline.workforce.v1.PriceWhatIfRequest": {
            /** @description The scenario. */
            scenario?: components["schemas"]["trunkline.workforce.v1.Scenario"];
            /** @description The staff group, `stg_…`. */
            staffGroupId?: string;
        };
        /** @description What a scenario changes and costs. */
        "trunkline.workforce.v1.PriceWhatIfResponse": {
            /** @description The results, with money. */
            comparison?: components["schemas"]["trunkline.workforce.v1.WhatIfComparison"];
        };
        /** @description The request of PublishRoster. */
        "trunkline.workforce.v1.PublishRosterRequest": {
            /** @description The person or key that asked for it. */
            author?: string;
            /** @description The staff group, `stg_…`. */
            staffGroupId?: string;
            /** @description Any date of the week, as `2027-03-24`. */
            week?: string;
        };
        /** @description The answer of PublishRoster. */
        "trunkline.workforce.v1.PublishRosterResponse": Record<string, never>;
        /** @description The request of RecordAbsence. */
        "trunkline.workforce.v1.RecordAbsenceRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The person or key that asked for it. */
            author?: string;
            /** @description The first day, as `2027-03-24`. */
            firstDate?: string;
            /** @description The last day; at most a year later. */
            lastDate?: string;
        };
        /** @description The answer of RecordAbsence. */
        "trunkline.workforce.v1.RecordAbsenceResponse": {
            /** @description The request, `abs_…` or `swp_…`. */
            requestId: string;
        };
        /** @description The request of RequestLeave. */
        "trunkline.workforce.v1.RequestLeaveRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The person or key that asked for it. */
            author?: string;
            /** @description The first day, as `2027-03-24`. */
            firstDate?: string;
            /** @description The last day; at most a year later. */
            lastDate?: string;
        };
        /** @description The answer of RequestLeave. */
        "trunkline.workforce.v1.RequestLeaveResponse": {
            /** @description The request, `abs_…` or `swp_…`. */
            requestId: string;
        };
        /** @description The request of RequestSwap. */
        "trunkline.workforce.v1.RequestSwapRequest": {
            /** @description The agent, `agt_…`. */
            agentId?: string;
            /** @description The person or key that asked for it. */
            author?: string;
            /**
             * Format: int64
             * @description Unix time of the start of the agent's shift.
             */
            fromMs?: string;
            /** @description The colleague. */
            otherAgentId?: string;
            /**
             * Format: int64
             * @description Unix time of the start of the colleague's shift; zero to take none in return.
             */
            otherFromMs?: string;
        };
        /** @description The answer of RequestSwap. */
        "trunkline.workforce.v1.RequestSwapResponse": {
            /** @description The request, `abs_…` or `swp_…`. */
            requestId: string;
        };
        /** @description A rule that a shift breaks. */
        "trunkline.workforce.v1.RuleViolation": {
            /** @description The agent, `agt_…`. */
            agentId: string;
            /** @description The measured value and the limit, in English. */
            detail: string;
            /**
             * Format: int64
             * @description Unix time of the shift's start.
             */
            fromMs: string;
            /**
             * @description The rule.
             * @enum {string}
             */
            rule: "ROSTER_RULE_UNSPECIFIED" | "ROSTER_RULE_OVERLAP" | "ROSTER_RULE_REST" | "ROSTER_RULE_DAY_HOURS" | "ROSTER_RULE_WEEK_HOURS" | "ROSTER_RULE_CONTRACT_HOURS" | "ROSTER_RULE_WORK_DAYS" | "ROSTER_RULE_DAYS_OFF" | "ROSTER_RULE_WEEKENDS" | "ROSTER_RULE_BREAKS" | "ROSTER_RULE_ABSENCE" | "ROSTER_RULE_CERTIFICATION" | "ROSTER_RULE_MEMBERSHIP" | "ROSTER_RULE_TEMPLATES";
        };
        /** @description Asks what a scenario changes. */
        "trunkline.workforce.v1.RunWhatIfRequest": {
            /** @description The scenario. */
            scenario?: components["schemas"]["trunkline.workforce.v1.Scenario"];
            /** @description The staff group, `stg_…`. */
            staffGroupId?: string;
        };
        /** @description What a scenario changes. */
        "trunkline.workforce.v1.RunWhatIfResponse": {
            /** @description The results, without money. */
            comparison?: components["schemas"]["trunkline.workforce.v1.WhatIfComparison"];
        };
        /** @description Days to play, and what differs from the published roster. */
        "trunkline.workforce.v1.Scenario": {
            /** @description Agents whose shifts are left out, `agt_…`. */
            absentAgentIds?: string[];
            /** @description The first day in the operator's time zone, as `2026-12-24`; today when empty. */
            date?: string;
            /** @description The number of days, at most 7; 1 when zero. */
            dayCount?: number;
            /** @description Plays a week's draft where it has one. */
            drafted?: boolean;
            /** @description Additional shifts; at most 100. */
            extraShifts?: components["schemas"]["trunkline.workforce.v1.ExtraShift"][];
            /** @description How often the days are played with other random numbers, at most 10; 3 when zero. */
            runCount?: number;
            /** @description Changes of skills; at most 1,000. */
            skillChanges?: components["schemas"]["trunkline.workforce.v1.SkillChange"][];
            /** @description The volume as a share of the past or forecast one, at most 100,000; unchanged when zero. */
            volumeBasisPoints?: number;
        };
        "trunkline.workforce.v1.Shift": {
            activities: components["schemas"]["trunkline.workforce.v1.PlannedActivity"][];
            agentId: string;
            /** Format: int64 */
            fromMs: string;
            pinned: boolean;
            /** Format: int64 */
            toMs: string;
        };
        /** @description Leave, a swap or an offered shift. */
        "trunkline.workforce.v1.ShiftRequest": {
            /** @description The agent who asks, or who is offered the shift. */
            agentId: string;
            /** @description That agent's name. */
            agentName: string;
            /** @description The other side of a swap. */
            colleague?: components["schemas"]["trunkline.workforce.v1.Colleague"];
            /**
             * Format: int64
             * @description Unix time of the start of the leave or the shift.
             */
            fromMs: string;
            /**
             * @description Its kind.
             * @enum {string}
             */
            kind: "SHIFT_REQUEST_KIND_UNSPECIFIED" | "SHIFT_REQUEST_KIND_LEAVE" | "SHIFT_REQUEST_KIND_SWAP" | "SHIFT_REQUEST_KIND_OFFER";
            /** @description The request, `abs_…` or `swp_…`. */
            requestId: string;
            /** @description For planners: the largest shortfall that leave would cause or deepen. */
            shortfall?: components["schemas"]["trunkline.workforce.v1.Shortfall"];
            /**
             * @description Its status.
             * @enum {string}
             */
            status: "REQUEST_STATUS_UNSPECIFIED" | "REQUEST_STATUS_REQUESTED" | "REQUEST_STATUS_ACCEPTED" | "REQUEST_STATUS_APPROVED" | "REQUEST_STATUS_DECLINED" | "REQUEST_STATUS_WITHDRAWN";
            /**
             * Format: int64
             * @description Unix time of its end.
             */
            toMs: string;
            /** @description For planners: the rules that approval would break. */
            violations: components["schemas"]["trunkline.workforce.v1.RuleViolation"][];
        };
        /** @description Quarter-hours in a row with fewer agents than needed. */
        "trunkline.workforce.v1.Shortfall": {
            /** @description The most agents that are missing. */
            agentCount: number;
            /**
             * Format: int64
             * @description Unix time of the start.
             */
            fromMs: string;
            /**
             * @description The rule that keeps most agents from covering it; unspecified when a further shift would break none.
             * @enum {string}
             */
            rule: "ROSTER_RULE_UNSPECIFIED" | "ROSTER_RULE_OVERLAP" | "ROSTER_RULE_REST" | "ROSTER_RULE_DAY_HOURS" | "ROSTER_RULE_WEEK_HOURS" | "ROSTER_RULE_CONTRACT_HOURS" | "ROSTER_RULE_WORK_DAYS" | "ROSTER_RULE_DAYS_OFF" | "ROSTER_RULE_WEEKENDS" | "ROSTER_RULE_BREAKS" | "ROSTER_RULE_ABSENCE" | "ROSTER_RULE_CERTIFICATION" | "ROSTER_RULE_MEMBERSHIP" | "ROSTER_RULE_TEMPLATES";
            /**
             * Format: int64
             * @description Unix time of the end.
             */
            toMs: string;
        };
        /** @description A queue with too little history. */
        "trunkline.workforce.v1.ShortHistory": {
            /** @description The days of history that it has. */
            dayCount: number;
            /** @description The queue, `que_…`. */
            queueId: string;
        };
        /** @description A change of one agent's skills. */
        "trunkline.workforce.v1.SkillChange": {
            /** @description The agent, `agt_…`; every agent of the group when empty. */
            agentId?: string;
            /** @description Its level, 1 to 10; zero takes the skill away. */
            level?: number;
            /** @description The skill, `skl_…`. */
            skillId?: string;
        };
        /** @description The last run of the solver in this process. */
        "trunkline.workforce.v1.SolverStatus": {
            /** @description The share of its moves that it has tried. */
            doneBasisPoints: number;
            /** @description Why it ended without a draft. */
            problem: string;
            /** @description It has not ended. */
            running: boolean;
        };
        /** @description A staff group. */
        "trunkline.workforce.v1.StaffGroupView": {
            /** @description Its agents, `agt_…`. */
            agentIds: string[];
            /** @description The companies of its queues, `cmp_…`. */
            companyIds: string[];
            /** @description Its name. */
            name: string;
            /** @description Its queues, `que_…`. */
            queueIds: string[];
            /** @description The staff group, `stg_…`. */
            staffGroupId: string;
        };
        /** @description One day of a staff group. */
        "trunkline.workforce.v1.StaffingDay": {
            /** @description The day, as `2026-12-24`. */
            date: string;
            /**
             * Format: uint64
             * @description The contacts that are forecast, in hundredths.
             */
            forecastHundredths: string;
            /** @description Its quarter-hours. */
            intervals: components["schemas"]["trunkline.workforce.v1.StaffingInterval"][];
            /**
             * Format: int64
             * @description The agents' time on queue that the day needs.
             */
            neededMs: string;
            /**
             * Format: uint64
             * @description The contacts that were offered so far.
             */
            offeredCount: string;
        };
        /** @description One quarter-hour of a staff group. */
        "trunkline.workforce.v1.StaffingInterval": {
            /** @description The agents needed on queue, with shrinkage. */
            agentCount: number;
            /** @description Of these, the agents who are there only for e-mails and tasks. */
            backlogAgentCount: number;
            /**
             * Format: uint64
             * @description The contacts that are forecast, in hundredths.
             */
            forecastHundredths: string;
            /**
             * Format: int64
             * @description Unix time of its start.
             */
            fromMs: string;
        };
        /** @description The request of StartSolver. */
        "trunkline.workforce.v1.StartSolverRequest": {
            /** @description The person or key that asked for it. */
            author?: string;
            /**
             * Format: uint64
             * @description The moves to try, at most 1,000,000,000; zero for a number that suits the staff group.
             */
            moveCount?: string;
            /**
             * Format: uint64
             * @description The same inputs, seed and moves give the same roster.
             */
            seedNumber?: string;
            /** @description The staff group, `stg_…`. */
            staffGroupId?: string;
            /** @description Any date of the week, as `2027-03-24`. */
            week?: string;
        };
        /** @description The answer of StartSolver. */
        "trunkline.workforce.v1.StartSolverResponse": Record<string, never>;
        /** @description The answer of StopSolver. */
        "trunkline.workforce.v1.StopSolverResponse": Record<string, never>;
        /** @description A day far from what is usual for its weekday. */
        "trunkline.workforce.v1.UnusualDay": {
            /** @description The day, as `2026-12-24`. */
            date: string;
            /** @description Whether usually busy hours had no contact at all, as with a dead line. */
            interrupted: boolean;
            /**
             * Format: uint64
             * @description The contacts that were offered.
             */
            offeredCount: string;
            /** @description The queue, `que_…`. */
            queueId: string;
            /**
             * Format: uint64
             * @description The weekday's median.
             */
            usualCount: string;
        };
        /** @description One company in one alternative. */
        "trunkline.workforce.v1.WhatIfCompany": {
            /**
             * Format: uint64
             * @description Of these, those whose caller gave up.
             */
            abandonedCount: string;
            /**
             * Format: int64
             * @description The average speed of answer.
             */
            answerWaitMs: string;
            /** @description The company, `cmp_…`. */
            companyId: string;
            /** @description The service level of the best run. */
            highBasisPoints: number;
            /** @description The service level of the worst run. */
            lowBasisPoints: number;
            /** @description Absent without money. */
            money?: components["schemas"]["trunkline.workforce.v1.WhatIfMoney"];
            /**
             * Format: uint64
             * @description The contacts that were offered.
             */
            offeredCount: string;
            /** @description The service level by the agreed definition; absent without contacts. */
            serviceLevelBasisPoints: number;
            /** @description The agreed service level, or 80 %. */
            targetBasisPoints: number;
        };
        /** @description The published roster beside a scenario. */
        "trunkline.workforce.v1.WhatIfComparison": {
            /** @description The published roster. */
            baseline?: components["schemas"]["trunkline.workforce.v1.WhatIfResult"];
            /** @description The currency of all amounts; empty without money. */
            currency: string;
            /** @description Why amounts are missing although they were asked for; empty otherwise. */
            moneyProblem: string;
            /** @description How often the days were played. */
            runCount: number;
            /** @description The scenario. */
            scenario?: components["schemas"]["trunkline.workforce.v1.WhatIfResult"];
            /** @description Queues without a forecast, and queues of e-mails and tasks, which are backlog. */
            unplayedQueueIds: string[];
            /** @description Days without a published shift. The baseline has the agents needed instead, who serve every queue. */
            unrosteredDates: string[];
        };
        /** @description One day of all companies. */
        "trunkline.workforce.v1.WhatIfDay": {
            /** @description The day, as `2026-12-24`. */
            date: string;
            /**
             * Format: uint64
             * @description The contacts that were offered.
             */
            offeredCount: string;
            /** @description The service level; absent without contacts. */
            serviceLevelBasisPoints: number;
        };
        /** @description The money of the played days, without monthly fees, allowances and minimums. */
        "trunkline.workforce.v1.WhatIfMoney": {
            /**
             * Format: int64
             * @description The agents' pay, divided among the companies by their work.
             */
            costMicros: string;
            /**
             * Format: int64
             * @description The service credits if a whole period went like these days; negative for a bonus.
             */
            creditMicros: string;
            /**
             * Format: int64
             * @description Revenue less credits and cost.
             */
            marginMicros: string;
            /**
             * Format: int64
             * @description What the contract charges for the work.
             */
            revenueMicros: string;
        };
        /** @description The means of all runs of one alternative. */
        "trunkline.workforce.v1.WhatIfResult": {
            /** @description The companies, by id. */
            companies: components["schemas"]["trunkline.workforce.v1.WhatIfCompany"][];
            /** @description The days, in order. */
            days: components["schemas"]["trunkline.workforce.v1.WhatIfDay"][];
            /**
             * Format: int64
             * @description The agents' time on queue.
             */
            onQueueMs: string;
        };
        /** @description Withdraws an adjustment. */
        "trunkline.workforce.v1.WithdrawAdjustmentRequest": {
            /** @description The adjustment, `adj_…`. */
            adjustmentId?: string;
            /** @description The person or key that asks; the gateway fills it in. */
            author?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
        };
        /** @description The adjustment is withdrawn. */
        "trunkline.workforce.v1.WithdrawAdjustmentResponse": Record<string, never>;
        /** @description Withdraws a promotion. */
        "trunkline.workforce.v1.WithdrawPromotionRequest": {
            /** @description The adjustment, `adj_…`. */
            adjustmentId?: string;
            /** @description The person or key that asks; the gateway fills it in. */
            author?: string;
            /** @description The company, `cmp_…`. */
            companyId?: string;
        };
        /** @description The promotion is withdrawn. */
        "trunkline.workforce.v1.WithdrawPromotionResponse": Record<string, never>;
    };
    responses: never;
    parameters: never;
    requestBodies: never;
    headers: never;
    pathItems: never;
}
export type $defs = Record<string, never>;
export interface operations {
    ListAdherence: {
        parameters: {
            query?: {
                /** @description Only these agents. */
                agentIds?: string[];
                /** @description Unix time of the start; zero for today's midnight. */
                fromMs?: string;
                /** @description How many agents, at most 1,000; zero for all. A page may have fewer, or none, and a token. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
                /** @description Only agents with a shift in this staff group's roster. */
                staffGroupId?: string;
                /** @description Unix time of the end, at most 32 days later; zero for now. */
                toMs?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer of ListAdherence. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.ListAdherenceResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ExcuseExceptions: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.workforce.v1.ExcuseExceptionsRequest"];
            };
        };
        responses: {
            /** @description The answer of ExcuseExceptions. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.ExcuseExceptionsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListAgents: {
        parameters: {
            query?: {
                /** @description Only these agents, `agt_…`. Empty for all. */
                agentIds?: string[];
                /** @description How many agents, at most 1,000; zero for all. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
                /**
                 * @description Whether any voter may answer from its own state without asking the others. Dashboards use it, so that they go on
                 *     without a leader. Base no decision on such an answer.
                 */
                staleOk?: boolean;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description All agents at one Raft index. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.agent_state.v1.ListAgentsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ChangeAgentSkills: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.directory.v1.ChangeAgentSkillsRequest"];
            };
        };
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.ChangeAgentSkillsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    WatchAgents: {
        parameters: {
            query?: {
                /**
                 * @description The Raft index of the last message that the client received; zero for none. The stream continues with the changes
                 *     since then, or with all agents when the changes are no longer known.
                 */
                afterIndex?: string;
                /** @description The agents to watch, `agt_…`: a desktop names its own agent. All agents when empty. */
                agentIds?: string[];
                /** @description Whether a voter that does not lead may answer, with a short delay. Otherwise it names the leader. */
                staleOk?: boolean;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Agents at one Raft index. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/event-stream": components["schemas"]["trunkline.agent_state.v1.WatchAgentsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    PlaceCall: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent that calls, `agt_…`, with a registered phone. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.media.v1.PlaceCallRequest"];
            };
        };
        responses: {
            /** @description The agent's phone will ring. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.PlaceCallResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ConnectPhone: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.media.v1.ConnectPhoneRequest"];
            };
        };
        responses: {
            /** @description The node waits for the browser's connectivity checks. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.ConnectPhoneResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ExtendWrapUp: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.agent_state.v1.ExtendWrapUpRequest"];
            };
        };
        responses: {
            /** @description Wrap-up ends later. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.agent_state.v1.ExtendWrapUpResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    FinishWrapUp: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.agent_state.v1.FinishWrapUpRequest"];
            };
        };
        responses: {
            /** @description Wrap-up ended. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.agent_state.v1.FinishWrapUpResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ForcePresence: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.agent_state.v1.ForcePresenceRequest"];
            };
        };
        responses: {
            /** @description The agent has the new presence, or gets it when the contact ends. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.agent_state.v1.ForcePresenceResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GoNotReady: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.agent_state.v1.GoNotReadyRequest"];
            };
        };
        responses: {
            /** @description The agent is not ready, or becomes so when the contact ends. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.agent_state.v1.GoNotReadyResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GoReady: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.agent_state.v1.GoReadyRequest"];
            };
        };
        responses: {
            /** @description The agent is ready, or becomes ready when the wrap-up ends. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.agent_state.v1.GoReadyResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    KeepSession: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.agent_state.v1.KeepSessionRequest"];
            };
        };
        responses: {
            /** @description The session goes on. An agent whose session was lost is ready again only after GoReady. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.agent_state.v1.KeepSessionResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    NoteContact: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.agent_state.v1.NoteContactRequest"];
            };
        };
        responses: {
            /** @description The note is written. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.agent_state.v1.NoteContactResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    RequestWrapUp: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.agent_state.v1.RequestWrapUpRequest"];
            };
        };
        responses: {
            /** @description Wrap-up follows the contact, in queues with wrap-up on request. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.agent_state.v1.RequestWrapUpResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SaveWrapUpDraft: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.agent_state.v1.SaveWrapUpDraftRequest"];
            };
        };
        responses: {
            /** @description The draft is saved. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.agent_state.v1.SaveWrapUpDraftResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SignIn: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.agent_state.v1.SignInRequest"];
            };
        };
        responses: {
            /** @description A session began. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.agent_state.v1.SignInResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SignOut: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.agent_state.v1.SignOutRequest"];
            };
        };
        responses: {
            /** @description A session ended. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.agent_state.v1.SignOutResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    RecordAbsence: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.workforce.v1.RecordAbsenceRequest"];
            };
        };
        responses: {
            /** @description The answer of RecordAbsence. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.RecordAbsenceResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetAgentAdherence: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer of GetAgentAdherence. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.GetAgentAdherenceResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ChangeCalendarFeed: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.workforce.v1.ChangeCalendarFeedRequest"];
            };
        };
        responses: {
            /** @description The answer of ChangeCalendarFeed. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.ChangeCalendarFeedResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetCall: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The agent's newest call. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.GetCallResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    WatchCall: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The present state of the call. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/event-stream": components["schemas"]["trunkline.media.v1.WatchCallResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListAgentCallbacks: {
        parameters: {
            query?: {
                /** @description How many callbacks, at most 1,000; zero for 1,000. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description An agent's open callbacks. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.ListAgentCallbacksResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    PromiseCallback: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent who promises it, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.media.v1.PromiseCallbackRequest"];
            };
        };
        responses: {
            /** @description The callback is in the log. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.PromiseCallbackResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListCallQueues: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The queues for calls whose skills the agent has. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.ListCallQueuesResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetDeskContact: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
                /** @description The contact, `ctc_…`. The agent must be offered it, serve it, or be in its wrap-up. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A contact at an agent's desk. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.GetDeskContactResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    AddNote: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.channels.v1.AddNoteRequest"];
            };
        };
        responses: {
            /** @description The note is stored. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.AddNoteResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    LinkCustomer: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.channels.v1.LinkCustomerRequest"];
            };
        };
        responses: {
            /** @description The change is durable. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.LinkCustomerResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SendReply: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.channels.v1.SendReplyRequest"];
            };
        };
        responses: {
            /** @description The reply is queued. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.SendReplyResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ResendReply: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.channels.v1.ResendReplyRequest"];
            };
        };
        responses: {
            /** @description The reply is queued. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.ResendReplyResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SaveScriptAnswers: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.reporting.v1.SaveScriptAnswersRequest"];
            };
        };
        responses: {
            /** @description The result of saving. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.SaveScriptAnswersResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SignalAgentTyping: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.channels.v1.SignalAgentTypingRequest"];
            };
        };
        responses: {
            /** @description The signal was passed on. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.SignalAgentTypingResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListCannedReplies: {
        parameters: {
            query?: {
                /** @description How many replies, at most 1,000; zero for all. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Canned replies. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.ListCannedRepliesResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SaveCase: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.channels.v1.SaveCaseRequest"];
            };
        };
        responses: {
            /** @description The case is durable. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.SaveCaseResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetDeskLead: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
                /** @description The contact of the attempt, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The lead of a call. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.GetDeskLeadResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    MarkAttempt: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
                /** @description The contact of the attempt, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.dialler.v1.MarkAttemptRequest"];
            };
        };
        responses: {
            /** @description The mark is durable. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.MarkAttemptResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetDeskFile: {
        parameters: {
            query?: {
                /** @description The file's place in the message, from 0. */
                fileIndex?: number;
                /** @description Asks for the raw e-mail instead of a file. */
                original?: boolean;
                /** @description Another thread on the customer's timeline, `thr_…`; empty for the contact's own. */
                threadId?: string;
            };
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
                /** @description The message's number in its thread. */
                number: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A part of a file. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/octet-stream": string;
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetDeskHtml: {
        parameters: {
            query?: {
                /** @description Another thread on the customer's timeline, `thr_…`; empty for the contact's own. */
                threadId?: string;
            };
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
                /** @description The message's number in its thread. */
                number: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The HTML of an e-mail. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.GetDeskHtmlResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListContactReasons: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.ListContactReasonsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ChooseContactReason: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.quality.v1.ChooseContactReasonRequest"];
            };
        };
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.ChooseContactReasonResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetDeskThread: {
        parameters: {
            query?: {
                /** @description Only messages after this number; zero for all. */
                afterNumber?: string;
                /** @description Another thread on the customer's timeline, `thr_…`; empty for the contact's own. */
                threadId?: string;
            };
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A thread, with notes. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.GetDeskThreadResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetTimeline: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A customer's history at one company. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.GetTimelineResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    EnterContest: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
                /** @description The contest, `cst_…`. */
                contest_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.quality.v1.EnterContestRequest"];
            };
        };
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.EnterContestResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetAgentDay: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description An agent's day so far. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.GetAgentDayResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    RaiseAppeal: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
                /** @description The evaluation, `evl_…`. */
                evaluation_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.quality.v1.RaiseAppealRequest"];
            };
        };
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.RaiseAppealResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListExams: {
        parameters: {
            query?: {
                /** @description How many exams, at most 1,000; zero for all. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description An agent's exams. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.ListExamsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    BeginExam: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
                /** @description The exam, `exm_…`. */
                exam_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.quality.v1.BeginExamRequest"];
            };
        };
        responses: {
            /** @description An attempt in progress. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.BeginExamResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SubmitExam: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
                /** @description The exam, `exm_…`. */
                exam_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.quality.v1.SubmitExamRequest"];
            };
        };
        responses: {
            /** @description The result of an attempt. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.SubmitExamResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    RequestLeave: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.workforce.v1.RequestLeaveRequest"];
            };
        };
        responses: {
            /** @description The answer of RequestLeave. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.RequestLeaveResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetListening: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The call that the supervisor listens to. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.GetListeningResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListPreviewCampaigns: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description An agent's preview campaigns. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.ListPreviewCampaignsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    TakePreview: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.dialler.v1.TakePreviewRequest"];
            };
        };
        responses: {
            /** @description The next lead. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.TakePreviewResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    DialPreview: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
                /** @description The lead, `led_…`. */
                lead_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.dialler.v1.DialPreviewRequest"];
            };
        };
        responses: {
            /** @description The call has begun. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.DialPreviewResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetOwnQuality: {
        parameters: {
            query?: {
                /** @description The month, as `2026-12`; the running one when empty. */
                month?: string;
            };
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.GetOwnQualityResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListAgentQueues: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.ListAgentQueuesResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    AnswerShiftRequest: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
                /** @description The request, `abs_…` or `swp_…`. */
                request_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.workforce.v1.AnswerShiftRequestRequest"];
            };
        };
        responses: {
            /** @description The answer of AnswerShiftRequest. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.AnswerShiftRequestResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    DecideShiftRequest: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent who asked, or who was offered the shift. */
                agent_id: string;
                /** @description The request, `abs_…` or `swp_…`. */
                request_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.workforce.v1.DecideShiftRequestRequest"];
            };
        };
        responses: {
            /** @description The answer of DecideShiftRequest. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.DecideShiftRequestResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListAgentShifts: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer of ListAgentShifts. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.ListAgentShiftsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListSwapOptions: {
        parameters: {
            query?: {
                /** @description Unix time of the start of the agent's shift. */
                fromMs?: string;
            };
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer of ListSwapOptions. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.ListSwapOptionsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    RequestSwap: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.workforce.v1.RequestSwapRequest"];
            };
        };
        responses: {
            /** @description The answer of RequestSwap. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.RequestSwapResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListTransferTargets: {
        parameters: {
            query?: {
                contactId?: string;
                search?: string;
            };
            header?: never;
            path: {
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.ListTransferTargetsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    WatchWork: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description An agent's digital contacts. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/event-stream": components["schemas"]["trunkline.channels.v1.WatchWorkResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetWrapUpDraft: {
        parameters: {
            query?: {
                /** @description As in NoteContactRequest. */
                offerId?: string;
            };
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A draft. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.agent_state.v1.GetWrapUpDraftResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListAssignments: {
        parameters: {
            query?: {
                /** @description Only those of this company, `cmp_…`. */
                companyId?: string;
                /** @description How many evaluations, at most 1,000; zero for the oldest 500 of each company. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.ListAssignmentsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetAudioQuality: {
        parameters: {
            query?: {
                fromMs?: string;
                toMs?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.GetAudioQualityResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListAuditEntries: {
        parameters: {
            query?: {
                /** @description Only this action, as `contact_viewed`. */
                action?: string;
                /** @description Only actions of this person, key or author. */
                actor?: string;
                /** @description Only actions about this company, `cmp_…`. */
                companyId?: string;
                /** @description Only actions at or after this Unix time. */
                fromMs?: string;
                /** @description The greatest number of entries; zero for 100, at most 1,000. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
                /** @description Only actions about this contact, file, person, key or revision. */
                subject?: string;
                /** @description Only actions before this Unix time; zero for all. */
                toMs?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Audited actions. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.audit.v1.ListAuditEntriesResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetAuditState: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The state of the audit log. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.audit.v1.GetAuditStateResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    RecordCosts: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.billing.v1.RecordCostsRequest"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.RecordCostsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    AnswerDispute: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                company_id: string;
                dispute_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.billing.v1.AnswerDisputeRequest"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.AnswerDisputeResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    IssueInvoice: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.billing.v1.IssueInvoiceRequest"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.IssueInvoiceResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    CancelInvoice: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                company_id: string;
                invoice_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.billing.v1.CancelInvoiceRequest"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.CancelInvoiceResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    CreditInvoice: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                company_id: string;
                invoice_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.billing.v1.CreditInvoiceRequest"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.CreditInvoiceResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    MarkInvoicePaid: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                company_id: string;
                invoice_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.billing.v1.MarkInvoicePaidRequest"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.MarkInvoicePaidResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ReleaseWork: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                company_id: string;
                item_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.billing.v1.ReleaseWorkRequest"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.ReleaseWorkResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetBillingOverview: {
        parameters: {
            query?: {
                month?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.GetBillingOverviewResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetBillingState: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The digest of the ledger. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.GetBillingStateResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    RebuildLedger: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.billing.v1.RebuildLedgerRequest"];
            };
        };
        responses: {
            /** @description The rebuild has begun, and goes on after a restart. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.RebuildLedgerResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListUnpricedWork: {
        parameters: {
            query?: {
                /** @description How many lines, at most 1,000; zero for all. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Work without a price. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.ListUnpricedWorkResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListBonuses: {
        parameters: {
            query?: {
                /** @description Asks for this company's part of the bonuses earned in the month, by agents' time with its contacts, `cmp_…`. */
                companyId?: string;
                /** @description The month, as `2026-12`. */
                month?: string;
                /** @description How many bonuses, at most 1,000; zero for all. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.ListBonusesResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListAllCampaigns: {
        parameters: {
            query?: {
                /** @description How many campaigns, at most 1,000; zero for all. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description All campaigns. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.ListAllCampaignsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListAbandonedContacts: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The abandoned contacts of the last hour. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.ListAbandonedContactsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    DrawSample: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.quality.v1.DrawSampleRequest"];
            };
        };
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.DrawSampleResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetWorkBalance: {
        parameters: {
            query?: {
                month?: string;
            };
            header?: never;
            path: {
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.GetWorkBalanceResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListCalibrations: {
        parameters: {
            query?: {
                /** @description How many calibrations, at most 200; zero for 200. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.ListCalibrationsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListCallbacks: {
        parameters: {
            query?: {
                /** @description Only callbacks for which this agent calls, `agt_…`; all when empty. */
                agentId?: string;
                /** @description How many callbacks, at most 1,000; zero for 1,000. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Open callbacks. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.ListCallbacksResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ScheduleCallback: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.media.v1.ScheduleCallbackRequest"];
            };
        };
        responses: {
            /** @description The callback is in the log. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.ScheduleCallbackResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListCampaigns: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A company's campaigns. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.ListCampaignsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    DownloadAttempts: {
        parameters: {
            query?: {
                /** @description `csv`, `csv_spreadsheet` or `xlsx`; `csv` when empty. */
                format?: string;
                /** @description `2027-03`, `2027-03-15`, or two of these with `..` between: at most 366 days. The current month when empty. */
                period?: string;
            };
            header?: never;
            path: {
                /** @description The campaign, `cpg_…`. */
                campaign_id: string;
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A part of a file. Over REST, the parts are the body of the answer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/octet-stream": string;
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetComplianceReport: {
        parameters: {
            query?: {
                /** @description `2027-03`, `2027-03-15`, or two of these with `..` between: at most 366 days. The current month when empty. */
                period?: string;
            };
            header?: never;
            path: {
                /** @description The campaign, `cpg_…`. */
                campaign_id: string;
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A compliance report. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.GetComplianceReportResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetCampaignDay: {
        parameters: {
            query?: {
                /** @description `YYYY-MM-DD`; today when empty. */
                day?: string;
            };
            header?: never;
            path: {
                /** @description The campaign, `cpg_…`. */
                campaign_id: string;
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The settled attempts of a day, by the time of their permits. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.GetCampaignDayResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetFunnel: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The campaign, `cpg_…`. */
                campaign_id: string;
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The steps from rows to results. Each step is the one before, less its losses. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.GetFunnelResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    AddLeads: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The campaign, `cpg_…`. */
                campaign_id: string;
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.dialler.v1.AddLeadsRequest"];
            };
        };
        responses: {
            /** @description What became of the leads. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.AddLeadsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    WithdrawLead: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The campaign, `cpg_…`. */
                campaign_id: string;
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.dialler.v1.WithdrawLeadRequest"];
            };
        };
        responses: {
            /** @description The leads get no further permit. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.WithdrawLeadResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListLeadLists: {
        parameters: {
            query?: {
                /** @description How many lists, at most 200; zero for 200. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path: {
                /** @description The campaign, `cpg_…`. */
                campaign_id: string;
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The lists. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.ListLeadListsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ImportList: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The campaign, `cpg_…`. */
                campaign_id: string;
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.dialler.v1.ImportListRequest"];
            };
        };
        responses: {
            /** @description The list. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.ImportListResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    DownloadListResults: {
        parameters: {
            query?: {
                /** @description `csv`, `csv_spreadsheet` or `xlsx`; `csv` when empty. */
                format?: string;
            };
            header?: never;
            path: {
                /** @description The campaign, `cpg_…`. */
                campaign_id: string;
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The list, `lst_…`. */
                list_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A part of a file. Over REST, the parts are the body of the answer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/octet-stream": string;
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListRows: {
        parameters: {
            query?: {
                /** @description Only rows below this line. */
                afterLineNumber?: string;
                /** @description Only `taken`, `merged` or `refused` rows; all when empty. */
                fate?: string;
                /** @description How many rows, at most 1,000; zero for 100. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path: {
                /** @description The campaign, `cpg_…`. */
                campaign_id: string;
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The list, `lst_…`. */
                list_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of rows. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.ListRowsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    WithdrawList: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The campaign, `cpg_…`. */
                campaign_id: string;
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The list, `lst_…`. */
                list_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.dialler.v1.WithdrawListRequest"];
            };
        };
        responses: {
            /** @description No lead of the list gets a further permit. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.WithdrawListResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetCampaignStatus: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The campaign, `cpg_…`. */
                campaign_id: string;
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description What a campaign does now. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.GetCampaignStatusResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SwitchCampaign: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The campaign, `cpg_…`. */
                campaign_id: string;
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.dialler.v1.SwitchCampaignRequest"];
            };
        };
        responses: {
            /** @description The switch is durable. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.SwitchCampaignResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    UploadListPart: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The campaign, `cpg_…`. */
                campaign_id: string;
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.dialler.v1.UploadListPartRequest"];
            };
        };
        responses: {
            /** @description The state of an upload. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.UploadListPartResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    PreviewList: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The campaign, `cpg_…`. */
                campaign_id: string;
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The upload. */
                upload_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.dialler.v1.PreviewListRequest"];
            };
        };
        responses: {
            /** @description The beginning of a file as it would be imported. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.PreviewListResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListCases: {
        parameters: {
            query?: {
                /** @description Only cases with a lower number; zero for the newest. */
                beforeCaseNumber?: string;
                /** @description How many cases, at most 100; zero for 100. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
                /** @description Only cases with this status; unspecified for all. */
                status?: "CASE_STATUS_UNSPECIFIED" | "CASE_STATUS_OPEN" | "CASE_STATUS_WAITING" | "CASE_STATUS_SOLVED" | "CASE_STATUS_CLOSED";
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Cases. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.ListCasesResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListCertifications: {
        parameters: {
            query?: {
                /** @description How many agents, at most 1,000; zero for all. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A company's certifications. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.ListCertificationsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GrantCertification: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.directory.v1.GrantCertificationRequest"];
            };
        };
        responses: {
            /** @description The certification is in the log. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.GrantCertificationResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    RevokeCertification: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The agent, `agt_…`. */
                agent_id: string;
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.directory.v1.RevokeCertificationRequest"];
            };
        };
        responses: {
            /** @description The revocation is in the log. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.RevokeCertificationResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    RecordConsent: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.dialler.v1.RecordConsentRequest"];
            };
        };
        responses: {
            /** @description The consent is recorded. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.RecordConsentResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListContacts: {
        parameters: {
            query?: {
                /** @description Only contacts in which this agent took part, `agt_…`. */
                agentId?: string;
                /** @description Only contacts whose caller's number contains these digits. */
                caller?: string;
                /** @description Only contacts of this channel: `voice`, `chat`, `email` or `task`. */
                channel?: string;
                /**
                 * @description Only the contacts that this figure of a report counts: `entered`, `answered`, `answered_in_time`, `answered_late`,
                 *     `abandoned`, `abandoned_short` (in less than 5 s), `abandoned_long`, `flowed_out`, `waiting`, `callback`,
                 *     `callback_answered`, `outbound`, `outbound_answered`, `handled`, `transferred`, `consulted`, `held`, `requeued`,
                 *     `requeued_abandoned`, `no_answer_needed`, `spam`, `closed_unanswered` or `last_message_no_answer_needed`.
                 *     The times, the queue, the agent and the waits then mean what they mean in the report.
                 *     With `term`: `numerator` (the default), `denominator`, `missed` (the contacts that count against the term) or
                 *     `abandoned_short` (those that the term leaves out as short abandons).
                 */
                figure?: string;
                /** @description With the figure `flowed_out`: only contacts that left for this reason, as `waited_too_long`. */
                flowOutReason?: string;
                /** @description Only contacts that arrived at or after this Unix time; zero for all. */
                fromMs?: string;
                /** @description Only contacts of this origin: `inbound`, `callback`, `manual_outbound` or `campaign`. */
                origin?: string;
                /** @description Only contacts with this outcome: `answered`, `abandoned`, `left`, `live`, or a cause such as `completed`. */
                outcome?: string;
                /** @description The greatest number of entries; zero for 100, at most 1,000. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
                /** @description Only contacts that were in this queue at any time, `que_…`. */
                queueId?: string;
                /**
                 * @description Only the contacts that the SLA term of this name counts, by its queues, hours and exclusions. The times are those by
                 *     which the term counts.
                 */
                term?: string;
                /** @description Only contacts that arrived before this Unix time; zero for all. */
                toMs?: string;
                /** @description Only contacts that waited at most so long; zero for any wait. */
                waitedMsMax?: string;
                /** @description Only contacts that waited at least so long. */
                waitedMsMin?: string;
                /** @description Only contacts with this final result. */
                wrapUpCode?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Contact records. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.ListContactsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    OpenContact: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.media.v1.OpenContactRequest"];
            };
        };
        responses: {
            /** @description The contact is in the log. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.OpenContactResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetContact: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One contact with its facts. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.GetContactResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    CloseContact: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.media.v1.CloseContactRequest"];
            };
        };
        responses: {
            /** @description The contact has ended. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.CloseContactResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    AssignEvaluation: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.quality.v1.AssignEvaluationRequest"];
            };
        };
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.AssignEvaluationResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetAssignment: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
                /** @description The evaluation, `evl_…`. */
                evaluation_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.GetAssignmentResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    CancelEvaluation: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
                /** @description The evaluation, `evl_…`. */
                evaluation_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.quality.v1.CancelEvaluationRequest"];
            };
        };
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.CancelEvaluationResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    AddCoachingNote: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
                /** @description The evaluation, `evl_…`. */
                evaluation_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.quality.v1.AddCoachingNoteRequest"];
            };
        };
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.AddCoachingNoteResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    DecideAppeal: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
                /** @description The evaluation, `evl_…`. */
                evaluation_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.quality.v1.DecideAppealRequest"];
            };
        };
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.DecideAppealResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SubmitEvaluation: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
                /** @description The evaluation, `evl_…`. */
                evaluation_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.quality.v1.SubmitEvaluationRequest"];
            };
        };
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.SubmitEvaluationResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    OpenCalibration: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.quality.v1.OpenCalibrationRequest"];
            };
        };
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.OpenCalibrationResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetCalibration: {
        parameters: {
            query?: {
                /** @description The login of the author. */
                author?: string;
            };
            header?: never;
            path: {
                /** @description The calibration, `clb_…`. */
                calibration_id: string;
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.GetCalibrationResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    CloseCalibration: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The calibration, `clb_…`. */
                calibration_id: string;
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.quality.v1.CloseCalibrationRequest"];
            };
        };
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.CloseCalibrationResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ScoreCalibration: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The calibration, `clb_…`. */
                calibration_id: string;
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.quality.v1.ScoreCalibrationRequest"];
            };
        };
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.ScoreCalibrationResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetEvaluation: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
                /** @description The evaluation, `evl_…`. */
                evaluation_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.GetEvaluationResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetRecording: {
        parameters: {
            query?: {
                /** @description The number of the recording within the contact, from 1; zero for the first. */
                recording?: number;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A part of a file. Over REST, the parts are the body of the answer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/octet-stream": string;
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetCallTranscript: {
        parameters: {
            query?: {
                /** @description The number of the recording within the contact, from 1; zero for the first. */
                recording?: number;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description What is known about the speech in a recording. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.GetCallTranscriptResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetTranscript: {
        parameters: {
            query?: {
                /** @description Only messages after this number; zero for all. */
                afterNumber?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A thread, without notes. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.GetTranscriptResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListContests: {
        parameters: {
            query?: {
                /** @description How many contests, at most 6; zero for 6. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.ListContestsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    OpenContest: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.quality.v1.OpenContestRequest"];
            };
        };
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.OpenContestResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListContracts: {
        parameters: {
            query?: {
                /** @description How many versions, at most 1,000; zero for all. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The contracts of a company. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.agreements.v1.ListContractsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListCosts: {
        parameters: {
            query?: {
                month?: string;
                pageSize?: number;
                pageToken?: string;
            };
            header?: never;
            path: {
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.ListCostsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListDisputes: {
        parameters: {
            query?: {
                invoiceId?: string;
                pageSize?: number;
                pageToken?: string;
            };
            header?: never;
            path: {
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.ListDisputesResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    OpenDispute: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.billing.v1.OpenDisputeRequest"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.OpenDisputeResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetDispute: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                company_id: string;
                dispute_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.GetDisputeResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    WithdrawDispute: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                company_id: string;
                dispute_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.billing.v1.WithdrawDisputeRequest"];
            };
        };
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.WithdrawDisputeResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListSuppressions: {
        parameters: {
            query?: {
                /** @description How many numbers, at most 1,000; zero for 200. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first. */
                pageToken?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A page of the do-not-call list. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.ListSuppressionsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SuppressNumbers: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.dialler.v1.SuppressNumbersRequest"];
            };
        };
        responses: {
            /** @description The numbers are on the list. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.SuppressNumbersResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    LiftSuppression: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.dialler.v1.LiftSuppressionRequest"];
            };
        };
        responses: {
            /** @description The number is not on the list. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.LiftSuppressionResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListErasures: {
        parameters: {
            query?: {
                /** @description How many erasures, at most 1,000; zero for 1,000. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A company's erasures, and what governs them. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.ListErasuresResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListEvaluations: {
        parameters: {
            query?: {
                /** @description Only those of this agent, `agt_…`. */
                agentId?: string;
                /** @description The month, as `2026-12`; the running one when empty. */
                month?: string;
                /** @description How many evaluations, at most 1,000; zero for 200. */
                pageSize?: number;
                /** @description The `next_page_token` of the page before. */
                pageToken?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.ListEvaluationsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListEvents: {
        parameters: {
            query?: {
                /** @description The `cursor` of the previous response; empty for the first request. */
                after?: string;
                /** @description Without `after`: the Unix time from which events are listed, at most 7 days ago; zero for 24 hours ago. */
                fromMs?: string;
                /** @description About how many events a response has at most; zero for 100, at most 1,000. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Events. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.ListEventsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListExports: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The exports. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.ListExportsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    CreateExport: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.reporting.v1.CreateExportRequest"];
            };
        };
        responses: {
            /** @description The export. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.CreateExportResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    DeleteExport: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The export, `exp_…`. */
                export_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The export is gone. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.DeleteExportResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetExportFile: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The export, `exp_…`. */
                export_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A part of a file. Over REST, the parts are the body of the answer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/octet-stream": string;
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetForecast: {
        parameters: {
            query?: {
                /** @description The first day in the operator's time zone, as `2026-12-24`; today when empty. */
                date?: string;
                /** @description The number of days, at most 42; 7 when zero. */
                dayCount?: number;
                /** @description The queues, `que_…`; all of the company when empty. */
                queueIds?: string[];
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A forecast. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.GetForecastResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetForecastAccuracy: {
        parameters: {
            query?: {
                /** @description The queues, `que_…`; all of the company when empty. */
                queueIds?: string[];
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The track record. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.GetForecastAccuracyResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListAdjustments: {
        parameters: {
            query?: {
                /** @description How many adjustments, at most 1,000; zero for all. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Adjustments and promotions. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.ListAdjustmentsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    AdjustForecast: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.workforce.v1.AdjustForecastRequest"];
            };
        };
        responses: {
            /** @description The adjustment is recorded. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.AdjustForecastResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    WithdrawAdjustment: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The adjustment, `adj_…`. */
                adjustment_id: string;
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.workforce.v1.WithdrawAdjustmentRequest"];
            };
        };
        responses: {
            /** @description The adjustment is withdrawn. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.WithdrawAdjustmentResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    AnnouncePromotion: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.workforce.v1.AnnouncePromotionRequest"];
            };
        };
        responses: {
            /** @description The promotion is recorded. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.AnnouncePromotionResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    WithdrawPromotion: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The adjustment, `adj_…`. */
                adjustment_id: string;
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.workforce.v1.WithdrawPromotionRequest"];
            };
        };
        responses: {
            /** @description The promotion is withdrawn. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.WithdrawPromotionResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    PreviewScore: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The form, `frm_…`. */
                form_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.quality.v1.PreviewScoreRequest"];
            };
        };
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.PreviewScoreResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    PostMessage: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The inbox, `inb_…`. */
                inbox_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.channels.v1.PostMessageRequest"];
            };
        };
        responses: {
            /** @description The message is durable. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.PostMessageResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListIntervals: {
        parameters: {
            query?: {
                /** @description Unix time, inclusive; zero for the first. */
                fromMs?: string;
                /** @description Unix time, exclusive; zero for no end. */
                toMs?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Interval cells. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.ListIntervalsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetIntraday: {
        parameters: {
            query?: {
                /** @description What if: so many agents more than are signed in now, or fewer; -10,000 to 10,000. */
                addedAgentCount?: number;
                /** @description The day, `2026-12-24`; today when empty. */
                date?: string;
                /** @description The agreed term whose queues count, and its service level if it has one; empty for all queues. */
                term?: string;
                /** @description The IANA time zone of the day; the operator's when empty. */
                timeZone?: string;
                /** @description Leaves out the agents that were present, which take longest to read. */
                withoutStaffing?: boolean;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A day by quarter-hour. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.GetIntradayResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListInvoices: {
        parameters: {
            query?: {
                pageSize?: number;
                pageToken?: string;
            };
            header?: never;
            path: {
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.ListInvoicesResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetInvoice: {
        parameters: {
            query?: {
                language?: string;
            };
            header?: never;
            path: {
                company_id: string;
                invoice_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.GetInvoiceResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    DownloadInvoice: {
        parameters: {
            query?: {
                format?: "INVOICE_FORMAT_UNSPECIFIED" | "INVOICE_FORMAT_PDF" | "INVOICE_FORMAT_UBL" | "INVOICE_FORMAT_CSV" | "INVOICE_FORMAT_ITEMS" | "INVOICE_FORMAT_ITEMS_XLSX";
                language?: string;
                month?: string;
            };
            header?: never;
            path: {
                company_id: string;
                invoice_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/octet-stream": string;
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    PreviewInvoice: {
        parameters: {
            query?: {
                language?: string;
                month?: string;
            };
            header?: never;
            path: {
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.PreviewInvoiceResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetRunningInvoice: {
        parameters: {
            query?: {
                /** @description The language of the lines' names and explanations: `en`, `de` or `ru`; English when empty. */
                language?: string;
                /** @description The month, `YYYY-MM` in the operator's zone; the current one when empty. */
                month?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A running invoice. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.GetRunningInvoiceResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListRatedItems: {
        parameters: {
            query?: {
                /** @description Only the items of this contact, `ctc_…`; all when empty. */
                contactId?: string;
                /** @description Only the items of this piece of work, `itm_…`; all when empty. */
                itemId?: string;
                /** @description Only the items of this line; all when empty. */
                lineId?: string;
                /** @description The month, `YYYY-MM` in the operator's zone; the current one when empty. */
                month?: string;
                /** @description The greatest number of items in an answer, at most 10,000; zero for all of them, which is refused when there are more. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Rated items. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.ListRatedItemsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ExplainLead: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.dialler.v1.ExplainLeadRequest"];
            };
        };
        responses: {
            /** @description Why a person was or was not called. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.ExplainLeadResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetLiveBoard: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Live counts. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.GetLiveBoardResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    WatchLive: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The live counts at one moment. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/event-stream": components["schemas"]["trunkline.reporting.v1.WatchLiveResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListCompanyNames: {
        parameters: {
            query?: {
                /** @description How many names, at most 1,000; zero for all. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description One company's names. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.ListCompanyNamesResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ErasePersonalData: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.reporting.v1.ErasePersonalDataRequest"];
            };
        };
        responses: {
            /** @description The personal data is erased. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.ErasePersonalDataResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ExportPersonalData: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.reporting.v1.ExportPersonalDataRequest"];
            };
        };
        responses: {
            /** @description One page of what is held about a person. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.ExportPersonalDataResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    FindPersonalData: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.reporting.v1.FindPersonalDataRequest"];
            };
        };
        responses: {
            /** @description What is held about a person. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.FindPersonalDataResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListProposals: {
        parameters: {
            query?: {
                /** @description How many proposals, at most 1,000; zero for the pending ones and the last 100 others. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A company's proposals. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.ListProposalsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ApproveProposal: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The proposal, `prp_…`. */
                proposal_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.directory.v1.ApproveProposalRequest"];
            };
        };
        responses: {
            /** @description The approval is in the log. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.ApproveProposalResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    OverrideProposal: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The proposal, `prp_…`. */
                proposal_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.directory.v1.OverrideProposalRequest"];
            };
        };
        responses: {
            /** @description The override is in the log. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.OverrideProposalResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    RejectProposal: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The proposal, `prp_…`. */
                proposal_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.directory.v1.RejectProposalRequest"];
            };
        };
        responses: {
            /** @description The rejection is in the log. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.RejectProposalResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    WithdrawProposal: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The proposal, `prp_…`. */
                proposal_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.directory.v1.WithdrawProposalRequest"];
            };
        };
        responses: {
            /** @description The withdrawal is in the log. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.WithdrawProposalResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetQualityFigures: {
        parameters: {
            query?: {
                /** @description The month, as `2026-12`; the running one when empty. */
                month?: string;
                /** @description Only contacts of these queues. */
                queueIds?: string[];
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.GetQualityFiguresResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListFigureContacts: {
        parameters: {
            query?: {
                /** @description The figure; empty for the contacts that have `reason`. */
                metric?: string;
                /** @description The month, as `2026-12`; the running one when empty. */
                month?: string;
                /** @description How many contacts, at most 500; zero for 500. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
                /** @description The reason; empty for contacts without one. */
                reason?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.ListFigureContactsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetQueueCharges: {
        parameters: {
            query?: {
                month?: string;
            };
            header?: never;
            path: {
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.GetQueueChargesResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetReconciliation: {
        parameters: {
            query?: {
                /** @description The language of the lines' names and explanations: `en`, `de` or `ru`; English when empty. */
                language?: string;
                /** @description The month, `YYYY-MM` in the operator's zone; the current one when empty. */
                month?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The reconciliation of a month. The lines of `sections` and `other_lines` are those of the invoice. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.GetReconciliationResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListReconciliationContacts: {
        parameters: {
            query?: {
                /** @description The month, `YYYY-MM` in the operator's zone; the current one when empty. */
                month?: string;
                /** @description How many entries, at most 10,000; 100 when zero. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
                /** @description `row` of a row of the reconciliation; all that is unexplained when empty. */
                row?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The contacts of a row. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.ListReconciliationContactsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    LoadRegistry: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The registry, as a rule set names it. */
                registry: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.dialler.v1.LoadRegistryRequest"];
            };
        };
        responses: {
            /** @description The part is durable. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.LoadRegistryResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetReport: {
        parameters: {
            query?: {
                /** @description Only this agent, `agt_…`: the contacts that it answered from a queue, and its own time in any contact. */
                agentId?: string;
                /** @description Only what had been published of the period at this Unix time, as it was then; zero for the visits as they are known now. */
                asOfMs?: string;
                /** @description `queue` or `agent` for a row for each of them; empty for one row a step. */
                by?: string;
                /** @description `2026`, `2026-12`, `2026-W51`, `2026-12-24`, or two of these with `..` between; the current month when empty. */
                period?: string;
                /** @description Only this queue, `que_…`. */
                queueId?: string;
                /**
                 * @description The length of a row: `quarter_hour`, `half_hour`, `hour`, `day`, `week` or `month`; one row for the whole period when
                 *     empty.
                 */
                step?: string;
                /** @description The IANA time zone of days and steps; the operator's when empty. */
                timeZone?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A report. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.GetReportResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListSchedules: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The regular exports. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.ListSchedulesResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    CreateSchedule: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.reporting.v1.CreateScheduleRequest"];
            };
        };
        responses: {
            /** @description The regular export. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.CreateScheduleResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    DeleteSchedule: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The schedule, `sch_…`. */
                schedule_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The schedule is gone. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.DeleteScheduleResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetSpeechReport: {
        parameters: {
            query?: {
                /** @description Unix time from which contacts arrived. */
                fromMs?: string;
                /** @description Unix time before which they arrived; zero for no bound. */
                toMs?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A company's speech figures. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.GetSpeechReportResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListSuspendedWork: {
        parameters: {
            query?: {
                month?: string;
                pageSize?: number;
                pageToken?: string;
            };
            header?: never;
            path: {
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.ListSuspendedWorkResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListTerms: {
        parameters: {
            query?: {
                /** @description Unix time at which they are looked at; zero for now, or for the end of `period` when that is over. */
                atMs?: string;
                /** @description The period that is judged, written as in GetReportRequest, in the operator's time zone; the month of `at_ms` when empty. */
                period?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The SLA terms. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.ListTermsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetThread: {
        parameters: {
            query?: {
                /** @description Only messages after this number; zero for all. */
                afterNumber?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The thread, `thr_…`. */
                thread_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A thread, without notes. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.GetThreadResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    HandOverThread: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The thread, `thr_…`. */
                thread_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.channels.v1.HandOverThreadRequest"];
            };
        };
        responses: {
            /** @description The contact waits in the queue. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.HandOverThreadResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SendBotReply: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The thread, `thr_…`. */
                thread_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.channels.v1.SendBotReplyRequest"];
            };
        };
        responses: {
            /** @description The reply is queued. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.SendBotReplyResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ResolveThread: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The thread, `thr_…`. */
                thread_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.channels.v1.ResolveThreadRequest"];
            };
        };
        responses: {
            /** @description The contact has ended. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.ResolveThreadResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ReportMessageStatus: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The message's number in its thread. */
                number: string;
                /** @description The thread, `thr_…`. */
                thread_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.channels.v1.ReportMessageStatusRequest"];
            };
        };
        responses: {
            /** @description The status is durable, or the message already had a later one. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.ReportMessageStatusResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetThreadFile: {
        parameters: {
            query?: {
                /** @description The file's place in the message, from 0. */
                fileIndex?: number;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The message's number in its thread. */
                number: string;
                /** @description The thread, `thr_…`. */
                thread_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A part of a file. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/octet-stream": string;
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetThreadHtml: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The message's number in its thread. */
                number: string;
                /** @description The thread, `thr_…`. */
                thread_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The HTML of an e-mail. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.GetThreadHtmlResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SearchTranscripts: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.quality.v1.SearchTranscriptsRequest"];
            };
        };
        responses: {
            /** @description One page of results. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.SearchTranscriptsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetTrial: {
        parameters: {
            query?: {
                /** @description An earlier trial, `trl_…`; the present or else the last one when empty. */
                trialId?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A trial. All fields are empty when the company has had none. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.GetTrialResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    DecideTrial: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.quality.v1.DecideTrialRequest"];
            };
        };
        responses: {
            /** @description The decision is in the log. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.DecideTrialResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    RaiseDefect: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.quality.v1.RaiseDefectRequest"];
            };
        };
        responses: {
            /** @description The defect is in the log. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.RaiseDefectResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ReviewDefect: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The defect, `dfc_…`. */
                defect_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.quality.v1.ReviewDefectRequest"];
            };
        };
        responses: {
            /** @description The change is in the log. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.ReviewDefectResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    UpdateDefect: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The defect, `dfc_…`. */
                defect_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.quality.v1.UpdateDefectRequest"];
            };
        };
        responses: {
            /** @description The change is in the log. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.UpdateDefectResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListVoicemails: {
        parameters: {
            query?: {
                /** @description The greatest number of entries; zero for 100, at most 1,000. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Messages. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.ListVoicemailsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetVoicemail: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The contact whose caller left the message, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A message. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.GetVoicemailResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListWebhooks: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Webhooks. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.ListWebhooksResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    EnableWebhook: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The webhook, `whk_…`. */
                webhook_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.channels.v1.EnableWebhookRequest"];
            };
        };
        responses: {
            /** @description It is enabled. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.EnableWebhookResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    TestWebhook: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The webhook, `whk_…`. */
                webhook_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.channels.v1.TestWebhookRequest"];
            };
        };
        responses: {
            /** @description The test event is pending. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.TestWebhookResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListWebhookDeliveries: {
        parameters: {
            query?: {
                /** @description The greatest number of entries; zero for 100, at most 1,000. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
                /** @description Only deliveries in this state: `pending`, `delivered` or `failed`. */
                state?: string;
            };
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The webhook, `whk_…`. */
                webhook_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Deliveries. The log keeps the last 500 delivered events, and as many failed ones. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.ListWebhookDeliveriesResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    RetryWebhookDelivery: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The company, `cmp_…`. */
                company_id: string;
                /** @description The event, `evt_…`. */
                event_id: string;
                /** @description The webhook, `whk_…`. */
                webhook_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.channels.v1.RetryWebhookDeliveryRequest"];
            };
        };
        responses: {
            /** @description The delivery is pending. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.RetryWebhookDeliveryResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    AnswerCall: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.media.v1.AnswerCallRequest"];
            };
        };
        responses: {
            /** @description The phone was asked to answer. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.AnswerCallResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    CompleteContact: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.media.v1.CompleteContactRequest"];
            };
        };
        responses: {
            /** @description The contact has ended. The agent's wrap-up may follow. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.CompleteContactResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ConsultCall: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.media.v1.ConsultCallRequest"];
            };
        };
        responses: {
            /** @description The consulted party is being called. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.ConsultCallResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    DeclineContact: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.media.v1.DeclineContactRequest"];
            };
        };
        responses: {
            /** @description Routing offers the contact to another agent. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.DeclineContactResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    HandOverCall: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.media.v1.HandOverCallRequest"];
            };
        };
        responses: {
            /** @description The agent's call has ended. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.HandOverCallResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    HangUpCall: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.media.v1.HangUpCallRequest"];
            };
        };
        responses: {
            /** @description The agent's leg has ended. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.HangUpCallResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    HoldCall: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.media.v1.HoldCallRequest"];
            };
        };
        responses: {
            /** @description The caller hears music. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.HoldCallResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    JoinCall: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.media.v1.JoinCallRequest"];
            };
        };
        responses: {
            /** @description All three hear each other. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.JoinCallResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListenToCall: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.media.v1.ListenToCallRequest"];
            };
        };
        responses: {
            /** @description The supervisor's phone rings, or the supervisor is heard as wanted. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.ListenToCallResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    MoveContact: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.routing.v1.MoveContactRequest"];
            };
        };
        responses: {
            /** @description The decision is in the log. A ringing offer goes on to its end first. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.routing.v1.MoveContactResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    MuteCall: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.media.v1.MuteCallRequest"];
            };
        };
        responses: {
            /** @description It is done. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.MuteCallResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    PullContact: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.routing.v1.PullContactRequest"];
            };
        };
        responses: {
            /** @description The decision is in the log. A ringing offer goes on to its end first. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.routing.v1.PullContactResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    PushContact: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.routing.v1.PushContactRequest"];
            };
        };
        responses: {
            /** @description The decision is in the log. A ringing offer goes on to its end first. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.routing.v1.PushContactResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    RecordCall: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.media.v1.RecordCallRequest"];
            };
        };
        responses: {
            /** @description It is done. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.RecordCallResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ReprioritiseContact: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.routing.v1.ReprioritiseContactRequest"];
            };
        };
        responses: {
            /** @description The decision is in the log. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.routing.v1.ReprioritiseContactResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ResumeCall: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.media.v1.ResumeCallRequest"];
            };
        };
        responses: {
            /** @description Agent and caller hear each other. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.ResumeCallResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    RetrieveCall: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.media.v1.RetrieveCallRequest"];
            };
        };
        responses: {
            /** @description Agent and caller hear each other. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.RetrieveCallResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SendDtmf: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.media.v1.SendDtmfRequest"];
            };
        };
        responses: {
            /** @description The digits are being sent. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.SendDtmfResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    StopListening: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.media.v1.StopListeningRequest"];
            };
        };
        responses: {
            /** @description The supervisor does not listen. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.StopListeningResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SwapCall: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.media.v1.SwapCallRequest"];
            };
        };
        responses: {
            /** @description The agent talks to the other of the two. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.SwapCallResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    TakeContact: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.media.v1.TakeContactRequest"];
            };
        };
        responses: {
            /** @description The agent has the contact. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.TakeContactResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    TakeOverCall: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.media.v1.TakeOverCallRequest"];
            };
        };
        responses: {
            /** @description Agent-state reserves the supervisor, who then has the caller. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.TakeOverCallResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    TransferCall: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.media.v1.TransferCallRequest"];
            };
        };
        responses: {
            /** @description The agent's call has ended. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.media.v1.TransferCallResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    WantAgent: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.routing.v1.WantAgentRequest"];
            };
        };
        responses: {
            /** @description The decision is in the log. A ringing offer goes on to its end first. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.routing.v1.WantAgentResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ExplainContact: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A waiting contact, as the owner of its cell sees it. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.routing.v1.ExplainContactResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ReviewTranscript: {
        parameters: {
            query?: {
                /** @description Only messages after this number; zero for all. */
                afterNumber?: string;
            };
            header?: never;
            path: {
                /** @description The contact, `ctc_…`. */
                contact_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description A thread, with notes. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.channels.v1.ReviewTranscriptResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ApplyDirectory: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.directory.v1.ApplyDirectoryRequest"];
            };
        };
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.ApplyDirectoryResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    PlanDirectory: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.directory.v1.PlanDirectoryRequest"];
            };
        };
        responses: {
            /** @description The result of the check. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.PlanDirectoryResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    WithdrawRevision: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.directory.v1.WithdrawRevisionRequest"];
            };
        };
        responses: {
            /** @description What was withdrawn. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.WithdrawRevisionResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    PlanAgentImport: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.directory.v1.PlanAgentImportRequest"];
            };
        };
        responses: {
            /** @description What the spreadsheet would change. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.PlanAgentImportResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    StoreAudio: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.directory.v1.StoreAudioRequest"];
            };
        };
        responses: {
            /** @description The part is stored. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.StoreAudioResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetAudio: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description SHA-256 of the samples, hex. */
                sha256: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The part. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.GetAudioResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ApplyChangeSet: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.directory.v1.ApplyChangeSetRequest"];
            };
        };
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.ApplyChangeSetResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    PlanChangeSet: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.directory.v1.PlanChangeSetRequest"];
            };
        };
        responses: {
            /** @description The result of the check. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.PlanChangeSetResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListDefinitions: {
        parameters: {
            query?: {
                /** @description How many definitions, at most 1,000; zero for all. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The definitions in force. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.ListDefinitionsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetDocument: {
        parameters: {
            query?: {
                /** @description A revision whose configuration is wanted; zero for the one in force. */
                revision?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The document. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.GetDocumentResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListPlannedRevisions: {
        parameters: {
            query?: {
                /** @description How many revisions, at most 1,000; zero for all. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description What is planned, by date. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.ListPlannedRevisionsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListRevisions: {
        parameters: {
            query?: {
                /** @description Only revisions below this one; zero for the newest. */
                beforeRevision?: string;
                /** @description The key of that definition. */
                key?: string;
                /** @description Only revisions that changed a definition of this kind and key; empty for all. */
                kind?: string;
                /** @description How many, at most 200; zero for 50. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Revisions, newest first. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.ListRevisionsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetRevision: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Its number. */
                revision: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The revision. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.GetRevisionResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    PlanRestore: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description Its number. */
                revision: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The way back. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.PlanRestoreResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListAlerts: {
        parameters: {
            query?: {
                /** @description Only the queues of this company and the agents who can serve it, `cmp_…`. */
                companyId?: string;
                /** @description Only the agents at this site, `sit_…`. */
                siteId?: string;
                /** @description Only the agents of this team and the queues that they can serve, `tem_…`. */
                teamId?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The alerts. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.floor.v1.ListAlertsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    AcknowledgeAlerts: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.directory.v1.AcknowledgeAlertsRequest"];
            };
        };
        responses: {
            /** @description The acknowledgement is in the log. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.AcknowledgeAlertsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetFloorFigures: {
        parameters: {
            query?: {
                /** @description Asks for the figures of agents instead of those of queues. */
                byAgent?: boolean;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Today's figures, in the operator's time zone. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.floor.v1.GetFloorFiguresResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetRoster: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The agents and queues in force. NameService has their names. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.floor.v1.GetRosterResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    TryFlow: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The flow, `flw_…`. */
                flow_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.directory.v1.TryFlowRequest"];
            };
        };
        responses: {
            /** @description The call up to its end, or to the first question without a reply. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.TryFlowResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListApiKeys: {
        parameters: {
            query?: {
                /** @description How many keys, at most 1,000; zero for all. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The keys. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.ListApiKeysResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    AddApiKey: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.directory.v1.AddApiKeyRequest"];
            };
        };
        responses: {
            /** @description The key is there. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.AddApiKeyResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    RevokeApiKey: {
        parameters: {
            query?: {
                /** @description As in AddPersonRequest. */
                author?: string;
            };
            header?: never;
            path: {
                /** @description The name of the key. */
                name: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The key is void. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.RevokeApiKeyResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    RotateApiKey: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The name of the key. */
                name: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.directory.v1.RotateApiKeyRequest"];
            };
        };
        responses: {
            /** @description The new key is there. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.RotateApiKeyResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListKpis: {
        parameters: {
            query?: {
                /** @description Only those of these agents. */
                agentIds?: string[];
                /** @description The month, as `2026-12`; the running one when empty. */
                month?: string;
                /** @description How many agents, at most 1,000; zero for all. A page may have fewer, or none, and a token. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The result. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.quality.v1.ListKpisResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListLeases: {
        parameters: {
            query?: {
                /** @description Whether any voter may answer from its own state without asking the others. Base no decision on such an answer. */
                staleOk?: boolean;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The leases that are held at one Raft index. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.agent_state.v1.ListLeasesResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetMargin: {
        parameters: {
            query?: {
                month?: string;
            };
            header?: never;
            path: {
                company_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.billing.v1.GetMarginResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListNames: {
        parameters: {
            query?: {
                /** @description Only the companies that this agent can serve, `agt_…`; empty for all. For an agent's session it is that agent. */
                agentId?: string;
                /** @description How many names, at most 1,000; zero for all. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The operator's names. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.ListNamesResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListPeople: {
        parameters: {
            query?: {
                /** @description How many people, at most 1,000; zero for all. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The people. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.ListPeopleResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    AddPerson: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.directory.v1.AddPersonRequest"];
            };
        };
        responses: {
            /** @description The person is there. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.AddPersonResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ChangePerson: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The login of the person. It never changes. */
                login: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.directory.v1.ChangePersonRequest"];
            };
        };
        responses: {
            /** @description The person is changed. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.ChangePersonResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    RemovePerson: {
        parameters: {
            query?: {
                /** @description As in AddPersonRequest. */
                author?: string;
            };
            header?: never;
            path: {
                /** @description The login of the person. */
                login: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The person is removed. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.RemovePersonResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    InvitePerson: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The login of the person. */
                login: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.directory.v1.InvitePersonRequest"];
            };
        };
        responses: {
            /** @description A link to hand to the person. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.InvitePersonResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    SignPersonOut: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The login of the person. */
                login: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.directory.v1.SignPersonOutRequest"];
            };
        };
        responses: {
            /** @description The sessions have ended. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.SignPersonOutResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListQueues: {
        parameters: {
            query?: {
                /** @description Only the queues of this company, `cmp_…`; all when empty. */
                companyId?: string;
                /** @description How many queues, at most 1,000; zero for all. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The queues. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.routing.v1.ListQueuesResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    WatchQueues: {
        parameters: {
            query?: {
                /**
                 * @description The position of the last message that the client received; empty for none. The stream continues with the changes
                 *     since then, or with all queues when the changes are no longer known.
                 */
                afterPosition?: string;
                /** @description Only the queues of this company, `cmp_…`; all when empty. */
                companyId?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Queues at one instant, without their waiting contacts. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "text/event-stream": components["schemas"]["trunkline.routing.v1.WatchQueuesResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    DrainQueue: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The queue, `que_…`. */
                queue_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.routing.v1.DrainQueueRequest"];
            };
        };
        responses: {
            /** @description The decision is in the log, or was there already. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.routing.v1.DrainQueueResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    PauseQueue: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The queue, `que_…`. */
                queue_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.routing.v1.PauseQueueRequest"];
            };
        };
        responses: {
            /** @description The decision is in the log, or was there already. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.routing.v1.PauseQueueResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ReplanQueue: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The queue, `que_…`. */
                queue_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.routing.v1.ReplanQueueRequest"];
            };
        };
        responses: {
            /** @description The decision is in the log. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.routing.v1.ReplanQueueResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ResumeQueue: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The queue, `que_…`. */
                queue_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.routing.v1.ResumeQueueRequest"];
            };
        };
        responses: {
            /** @description The decision is in the log, or was there already. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.routing.v1.ResumeQueueResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetRaftStatus: {
        parameters: {
            query?: {
                /** @description The cluster, as in the configuration; empty for the cluster of the replica that answers. */
                cluster?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The members of the cluster. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.agent_state.v1.GetRaftStatusResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    AddLearner: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.agent_state.v1.AddLearnerRequest"];
            };
        };
        responses: {
            /** @description The replica is a learner and stays one. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.agent_state.v1.AddLearnerResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    AddVoter: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.agent_state.v1.AddVoterRequest"];
            };
        };
        responses: {
            /** @description The progress of the new voter. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.agent_state.v1.AddVoterResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    RemoveVoter: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.agent_state.v1.RemoveVoterRequest"];
            };
        };
        responses: {
            /** @description The replica has no vote. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.agent_state.v1.RemoveVoterResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    TransferLeadership: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.agent_state.v1.TransferLeadershipRequest"];
            };
        };
        responses: {
            /** @description The voter leads. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.agent_state.v1.TransferLeadershipResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetReportingState: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The digest. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.GetReportingStateResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    RebuildReportStore: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.reporting.v1.RebuildReportStoreRequest"];
            };
        };
        responses: {
            /** @description The rebuild has begun, and goes on after a restart. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.RebuildReportStoreResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListRuleSets: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The rule sets. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.dialler.v1.ListRuleSetsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetSharingSaving: {
        parameters: {
            query?: {
                /** @description The companies, `cmp_…`; 2 to 10. */
                companyIds?: string[];
                /** @description The first day in the operator's time zone, as `2026-12-24`; today when empty. */
                date?: string;
                /** @description The number of days, at most 7; 1 when zero. */
                dayCount?: number;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The calls and chats of some companies with separate and with shared agents. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.GetSharingSavingResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListStaffGroups: {
        parameters: {
            query?: {
                /** @description How many staff groups, at most 1,000; zero for all. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The staff groups. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.ListStaffGroupsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    PriceWhatIf: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The staff group, `stg_…`. */
                staff_group_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.workforce.v1.PriceWhatIfRequest"];
            };
        };
        responses: {
            /** @description What a scenario changes and costs. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.PriceWhatIfResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    RunWhatIf: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The staff group, `stg_…`. */
                staff_group_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.workforce.v1.RunWhatIfRequest"];
            };
        };
        responses: {
            /** @description What a scenario changes. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.RunWhatIfResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListCoverCandidates: {
        parameters: {
            query?: {
                /** @description Unix time of the start. */
                fromMs?: string;
                /** @description How many agents, at most 1,000; zero for all. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
                /** @description Unix time of the end. */
                toMs?: string;
            };
            header?: never;
            path: {
                /** @description The staff group, `stg_…`. */
                staff_group_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer of ListCoverCandidates. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.ListCoverCandidatesResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetStaffingNeed: {
        parameters: {
            query?: {
                /** @description The first day in the operator's time zone, as `2026-12-24`; today when empty. */
                date?: string;
                /** @description The number of days, at most 42; 7 when zero. */
                dayCount?: number;
            };
            header?: never;
            path: {
                /** @description The staff group, `stg_…`. */
                staff_group_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The agents needed. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.GetStaffingNeedResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    OfferShifts: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The staff group, `stg_…`. */
                staff_group_id: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.workforce.v1.OfferShiftsRequest"];
            };
        };
        responses: {
            /** @description The answer of OfferShifts. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.OfferShiftsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetWeekRoster: {
        parameters: {
            query?: {
                /** @description Only this agent's shifts; the counts stay those of all. */
                agentId?: string;
                /** @description Return the published roster although there is a draft. */
                published?: boolean;
            };
            header?: never;
            path: {
                /** @description The staff group, `stg_…`. */
                staff_group_id: string;
                /** @description Any date of the week, as `2027-03-24`. */
                week: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer of GetWeekRoster. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.GetWeekRosterResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ChangeShifts: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The staff group, `stg_…`. */
                staff_group_id: string;
                /** @description Any date of the week, as `2027-03-24`. */
                week: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.workforce.v1.ChangeShiftsRequest"];
            };
        };
        responses: {
            /** @description The answer of ChangeShifts. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.ChangeShiftsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    DiscardDraft: {
        parameters: {
            query?: {
                /** @description The person or key that asked for it. */
                author?: string;
            };
            header?: never;
            path: {
                /** @description The staff group, `stg_…`. */
                staff_group_id: string;
                /** @description Any date of the week, as `2027-03-24`. */
                week: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer of DiscardDraft. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.DiscardDraftResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    DownloadRoster: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The staff group, `stg_…`. */
                staff_group_id: string;
                /** @description Any date of the week, as `2027-03-24`. */
                week: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer of DownloadRoster. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/octet-stream": string;
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ImportRoster: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The staff group, `stg_…`. */
                staff_group_id: string;
                /** @description Any date of the week, as `2027-03-24`. */
                week: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.workforce.v1.ImportRosterRequest"];
            };
        };
        responses: {
            /** @description The answer of ImportRoster. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.ImportRosterResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    PublishRoster: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The staff group, `stg_…`. */
                staff_group_id: string;
                /** @description Any date of the week, as `2027-03-24`. */
                week: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.workforce.v1.PublishRosterRequest"];
            };
        };
        responses: {
            /** @description The answer of PublishRoster. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.PublishRosterResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    StartSolver: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The staff group, `stg_…`. */
                staff_group_id: string;
                /** @description Any date of the week, as `2027-03-24`. */
                week: string;
            };
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.workforce.v1.StartSolverRequest"];
            };
        };
        responses: {
            /** @description The answer of StartSolver. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.StartSolverResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    StopSolver: {
        parameters: {
            query?: never;
            header?: never;
            path: {
                /** @description The staff group, `stg_…`. */
                staff_group_id: string;
                /** @description Any date of the week, as `2027-03-24`. */
                week: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer of StopSolver. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.StopSolverResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListShiftRequests: {
        parameters: {
            query?: {
                /** @description Only this agent's requests. */
                agentId?: string;
                /** @description How many requests, at most 1,000; zero for all. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
            };
            header?: never;
            path: {
                /** @description The staff group, `stg_…`. */
                staff_group_id: string;
            };
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The answer of ListShiftRequests. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.workforce.v1.ListShiftRequestsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetStaffing: {
        parameters: {
            query?: {
                /** @description Tells what so many agents give instead; zero for the fewest that reach the target. */
                agentCount?: number;
                /** @description How many contacts come. */
                contactCount?: number;
                /** @description The average handle time (AHT), wrap-up included. */
                handleMs?: string;
                /** @description The most of their time that agents may be taken; zero for no limit. */
                occupancyMaxBasisPoints?: number;
                /**
                 * @description How long callers are patient: the wait of all callers added up, divided by the number of those who gave up. Zero when
                 *     callers never give up.
                 */
                patienceMs?: string;
                /** @description The time in which they come; zero for half an hour. */
                perMs?: string;
                /** @description The part of their paid time in which agents are not there: breaks, training, leave. */
                shrinkageBasisPoints?: number;
                /** @description The share of contacts to be answered in time; zero for 80 %. */
                targetBasisPoints?: number;
                /** @description The longest wait that is in time; zero for 20 seconds. */
                thresholdMs?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The agents that a load needs, and what callers then meet. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.GetStaffingResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    ListTimesheets: {
        parameters: {
            query?: {
                /** @description Only this agent, `agt_…`. */
                agentId?: string;
                /** @description Whether each quarter-hour has lines of its own. Then `from_ms` is needed, and the period is at most a day. */
                byQuarter?: boolean;
                /**
                 * @description Unix time from which activities count, a multiple of a quarter-hour, as `until_ms` then is; zero for all time since the
                 *     beginning.
                 */
                fromMs?: string;
                /** @description How many lines, at most 1,000; zero for all. */
                pageSize?: number;
                /** @description `next_page_token` of the previous page; empty for the first page. */
                pageToken?: string;
                /** @description Unix time up to which open activities count; zero for the newest fact. */
                untilMs?: string;
            };
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description Timesheets. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.reporting.v1.ListTimesheetsResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    GetTraffic: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: never;
        responses: {
            /** @description The division. Without shares, every site takes what it gets. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.GetTrafficResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
    MoveTraffic: {
        parameters: {
            query?: never;
            header?: never;
            path?: never;
            cookie?: never;
        };
        requestBody?: {
            content: {
                "application/json": components["schemas"]["trunkline.directory.v1.MoveTrafficRequest"];
            };
        };
        responses: {
            /** @description The shares move, or have moved. */
            200: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/json": components["schemas"]["trunkline.directory.v1.MoveTrafficResponse"];
                };
            };
            /** @description What went wrong. */
            default: {
                headers: {
                    [name: string]: unknown;
                };
                content: {
                    "application/problem+json": components["schemas"]["Problem"];
                };
            };
        };
    };
}

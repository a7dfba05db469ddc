import { useParams } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { Missing } from '../../../app/routes/Missing';
import type { MessageId } from '../../../i18n/languages';
import type { Kind } from '../changes/edits';
import {
  BreakReasons,
  CannedReplyForm,
  ContractForm,
  InboxForm,
  OperatorForm,
  PromptForm,
  RuleSets,
  Trunks,
} from '../forms/lazyForms';
import { QueueForm } from '../forms/QueueForm';
import { BlockedForm, CalendarForm, GroupForm, NumberForm, ScriptForm } from '../forms/SmallForms';
import { ListPage, OperatorPage } from './ListPage';

const LISTS: Record<string, [Kind, MessageId, () => ReactNode]> = {
  queues: ['queue', 'setup.nav.queues', QueueForm],
  teams: ['team', 'setup.nav.teams', GroupForm],
  skills: ['skill', 'setup.nav.skills', GroupForm],
  numbers: ['number', 'setup.nav.numbers', NumberForm],
  hours: ['calendar', 'setup.nav.hours', CalendarForm],
  prompts: ['prompt', 'setup.nav.prompts', PromptForm],
  blocklist: ['blocklist_entry', 'setup.nav.blocklist', BlockedForm],
  contracts: ['contract', 'setup.nav.contracts', ContractForm],
  scripts: ['script', 'setup.nav.scripts', ScriptForm],
  inboxes: ['inbox', 'setup.nav.inboxes', InboxForm],
  replies: ['canned_reply', 'setup.nav.replies', CannedReplyForm],
};

const OF_OPERATOR: Record<string, [MessageId, () => ReactNode]> = {
  breaks: ['setup.nav.breaks', BreakReasons],
  trunks: ['setup.nav.trunks', Trunks],
  rules: ['campaign.rules.title', RuleSets],
  settings: ['setup.nav.settings', OperatorForm],
};

export const SECTION_NAMES = Object.keys({ ...LISTS, ...OF_OPERATOR });

/** The sections that are a list with a form, or a part of the operator. */
export function Section(): ReactNode {
  const { section } = useParams({ from: '/administrator/setup/$section' });
  const [list, part] = [LISTS[section], OF_OPERATOR[section]];
  if (Array.isArray(list)) return <ListPage key={section} kind={list[0]} title={list[1]} form={list[2]} />;
  return Array.isArray(part) ? <OperatorPage key={section} title={part[0]} form={part[1]} /> : <Missing />;
}

/** The words for an exception of adherence and its parts. */

import type { AdherenceException, ExceptionPart } from '../../../api/rosters';
import { useText } from '../../../i18n/text';
import { notReadyName } from '../../staff/activity';
import { useRosterFormats, wordOf } from '../figures';

/** What an agent with an ongoing exception does now. The exception itself has its longest state. */
export const lastPart = (it: AdherenceException): ExceptionPart => it.parts.at(-1) ?? it;

export function useExceptionText() {
  const t = useText();
  const { span } = useRosterFormats();
  // The reasons that the system sets are English, and have names of their own.
  const notReady = (reason: string) =>
    notReadyName(reason) === 'agent.breakFor' ? t('roster.notReadyFor', { reason }) : t(notReadyName(reason));
  const state = ({ actual, planned, reason }: ExceptionPart) =>
    t('roster.exceptionState', {
      notReady: notReady(reason),
      actual: wordOf(actual, 'ADHERENCE_STATE'),
      planned: wordOf(planned, 'ADHERENCE_STATE'),
    });
  const line = (it: ExceptionPart) => `${span(it)} ${state(it)}`;
  const title = (it: AdherenceException) =>
    it.parts.length > 1 ? t('roster.mostly', { span: span(it), state: lowerFirst(state(it)) }) : line(it);
  return { state, line, title };
}

const lowerFirst = (text: string) => text.charAt(0).toLowerCase() + text.slice(1);

import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { useEffect, useState, type ReactNode, type RefObject } from 'react';

import type { AtDesk, Slot } from '../../api/desk/desk';
import type { Draft } from '../../api/desk/wrapUpDrafts';
import { ownSummaryQuery, requestOwnSummary, type Summary } from '../../api/quality/drafts';
import { useText } from '../../i18n/text';
import { useTabState } from '../desk/tabState';
import { isVoice, slotState } from '../staff/activity';
import { checksum, pollMs, withSummary } from './deskRules';
import { DraftMark } from './DraftMark';
import { SummaryRequest } from './SummaryRequest';

interface Props {
  agentId: string;
  slot: Slot;
  codes: AtDesk['wrapUpCodes'];
  note: string;
  noteLenMax: number;
  /** Gets the focus when the card closes. */
  noteField: RefObject<HTMLElement | null>;
  edit: (changes: Partial<Draft>) => void;
}

/** A model's summary of the open contact. Without quality it shows nothing, and no error. */
export function DeskSummary(props: Props): ReactNode {
  const { agentId, slot } = props;
  const queries = useQueryClient();
  const wrapUp = slotState(slot) === 'wrapUp';
  const query = ownSummaryQuery(agentId, slot.contactId, wrapUp ? 'wrapUp' : 'live');
  const { data, error, isPlaceholderData } = useQuery({
    ...query,
    // A call has no text before it ends.
    enabled: wrapUp || !isVoice(slot),
    refetchInterval: ({ state }) => pollMs(state, !wrapUp),
  });
  const request = useMutation({
    mutationFn: () => requestOwnSummary(agentId, slot.contactId),
    onSuccess: async (summary) => {
      // An earlier read would bring the former state back.
      await queries.cancelQueries(query);
      queries.setQueryData(query.queryKey, summary);
    },
  });
  const { mutate, isIdle } = request;
  const due = wrapUp && isIdle && !isPlaceholderData && data?.state === 'DRAFT_STATE_AVAILABLE';
  useEffect(() => {
    if (due) mutate();
  }, [due, mutate]);
  const ready = data?.state === 'DRAFT_STATE_READY';
  if (!data || data.state === 'DRAFT_STATE_UNAVAILABLE' || (error && !ready)) return null;
  return (
    <>
      {ready && <SummaryCard key={data.text} {...props} of={data} />}
      <SummaryRequest of={data} request={request} />
    </>
  );
}

/** The agent's edits outlast a switch to another contact. They are personal data, so the browser does not store them. */
const keptEdits = new Map<string, { text?: string; code?: string }>();

function SummaryCard({ of, slot, codes, note, noteLenMax, noteField, edit }: Props & { of: Summary }): ReactNode {
  const t = useText();
  const id = `summary-${slot.offerId}-${checksum(of.text)}`;
  const [closed, setClosed] = useTabState(id, false);
  const [edits, setEdits] = useState(keptEdits.get(id) ?? {});
  if (closed) return null;
  const { text = of.text, code = of.wrapUpCode } = edits;
  const change = (next: typeof edits) => {
    keptEdits.set(id, next);
    setEdits(next);
  };
  const joined = withSummary(note, text);
  const tooLong = joined.length > noteLenMax;
  const close = () => {
    keptEdits.delete(id);
    setClosed(true);
    noteField.current?.focus();
  };
  const confirm = () => {
    edit({ note: joined, ...(code && { wrapUpCode: code }) });
    close();
  };
  return (
    <div className="draft-card editable" role="group" aria-label={t('drafts.summaryAndResult')}>
      <p className="small quiet">
        <DraftMark /> {t('drafts.unsaved')}
      </p>
      <textarea
        aria-label={t('drafts.summary')}
        value={text}
        onChange={({ target }) => change({ ...edits, text: target.value })}
      />
      {codes.length > 0 && (
        <label>
          <span className="small quiet">{t('drafts.result')}</span>
          <select value={code} onChange={({ target }) => change({ ...edits, code: target.value })}>
            <option value="">{t('drafts.noResult')}</option>
            {codes.map((it) => (
              <option key={it.code} value={it.code}>
                {it.meaning || it.code}
              </option>
            ))}
          </select>
        </label>
      )}
      <div className="acts">
        <button type="button" className="main" disabled={tooLong} onClick={confirm}>
          {t('drafts.confirm')}
        </button>
        <button type="button" onClick={close}>
          {t('drafts.ownText')}
        </button>
        <span role="alert" className="small missed">
          {tooLong && t('drafts.tooLong', { count: noteLenMax })}
        </span>
      </div>
    </div>
  );
}

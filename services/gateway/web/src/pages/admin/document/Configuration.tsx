import './configuration.css';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useRef, useState, type ReactNode } from 'react';

import { plannedQuery, planDirectory } from '../../api/desk/commands';
import { useTitle } from '../../app/title';
import { useText } from '../../i18n/text';
import { Failed } from '../../parts/Why';
import { Apply } from './Apply';
import { Editor, type EditorHandle } from './Editor';
import { Faults } from './Faults';
import { PlannedChanges } from './PlannedChanges';
import { PlannedRevisions } from './PlannedRevisions';

/** What a document would change, in words, before it is applied. */
export function Configuration(): ReactNode {
  const t = useText();
  useTitle(t('nav.configuration'));
  const queries = useQueryClient();
  const editor = useRef<EditorHandle>(null);
  const [{ fileName, text }, setDocument] = useState({ fileName: 'operator.yaml', text: '' });
  const [revision, setRevision] = useState('');
  const planning = useMutation({ mutationFn: () => planDirectory(fileName, text) });
  const change = (next: { fileName?: string; text: string }) => {
    setDocument((old) => ({ ...old, ...next }));
    planning.reset();
    setRevision('');
  };
  const open = async (file: File | undefined) => {
    if (file) change({ fileName: file.name, text: await file.text() });
  };
  const applied = (next: string) => {
    void queries.invalidateQueries(plannedQuery);
    setRevision(next);
    planning.mutate();
  };
  const plan = planning.data;
  return (
    <main id="main" className="page">
      <h1>{t('nav.configuration')}</h1>
      <p className="lead quiet">{t('config.lead')}</p>
      <div className="acts">
        <label className="file">
          {t('config.open')}
          <input type="file" accept=".yaml,.yml,.txt" onChange={(event) => void open(event.target.files?.[0])} />
        </label>
        <button
          type="button"
          className="main"
          disabled={!text.trim() || planning.isPending}
          onClick={() => planning.mutate()}
        >
          {t('config.plan')}
        </button>
        {plan && plan.changes.length > 0 && <Apply fileName={fileName} document={text} plan={plan} done={applied} />}
      </div>
      <p role="status">{revision && t('config.applied', { revision })}</p>
      <Failed of={planning} />
      <div className="columns-2">
        <Editor ref={editor} text={text} faults={plan?.problems ?? []} onChange={(next) => change({ text: next })} />
        <section aria-live="polite">
          {plan ? (
            <>
              <Faults title={t('config.problems')} of={plan.problems} go={(line) => editor.current?.go(line)} />
              <PlannedChanges plan={plan} />
              <Faults title={t('config.notices')} of={plan.notices} go={(line) => editor.current?.go(line)} />
            </>
          ) : (
            <p className="quiet">{t('config.nothingYet')}</p>
          )}
        </section>
      </div>
      <PlannedRevisions />
    </main>
  );
}

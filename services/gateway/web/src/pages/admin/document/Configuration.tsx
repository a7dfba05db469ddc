import './configuration.css';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useRef, useState, type ReactNode } from 'react';

import { DIRECTORY, documentOf, planDirectory } from '../../../api/admin/configuration';
import { useTitle } from '../../../app/title';
import { useText } from '../../../i18n/text';
import { Failed } from '../../../parts/Why';
import { PlannedRevisions } from '../history/PlannedRevisions';
import { download } from '../lists/download';
import { Apply } from './Apply';
import { Editor, type EditorHandle } from './Editor';
import { Faults } from './Faults';
import { PlannedChanges } from './PlannedChanges';
import { useDraft } from './useDraft';

/** What a document would change, in words, before it is applied. */
export function Configuration(): ReactNode {
  const t = useText();
  useTitle(t('setup.nav.document'));
  const queries = useQueryClient();
  const editor = useRef<EditorHandle>(null);
  const [revision, setRevision] = useState('');
  const [{ fileName, text }, setDocument] = useDraft(revision !== '');
  const [forced, setForced] = useState(false);
  const planning = useMutation({ mutationFn: () => planDirectory(fileName, text, forced) });
  const change = (next: { fileName?: string; text: string }) => {
    setDocument((old) => ({ ...old, ...next }));
    planning.reset();
    setRevision('');
  };
  const loading = useMutation({ mutationFn: () => documentOf(), onSuccess: (inForce) => change({ text: inForce }) });
  const open = async (file: File | undefined) => {
    if (file) change({ fileName: file.name, text: await file.text() });
  };
  const applied = (next: string) => {
    for (const key of [DIRECTORY, 'session']) void queries.invalidateQueries({ queryKey: [key] });
    setRevision(next);
    planning.mutate();
  };
  const plan = planning.data;
  return (
    <main id="main" className="page">
      <h1>{t('setup.nav.document')}</h1>
      <p className="lead quiet">{t('config.lead')}</p>
      <div className="acts">
        <button type="button" disabled={loading.isPending} onClick={() => loading.mutate()}>
          {t('setup.document.load')}
        </button>
        <button type="button" disabled={!text} onClick={() => download(fileName, text)}>
          {t('setup.document.save')}
        </button>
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
        {plan && plan.changes.length > 0 && (
          <Apply fileName={fileName} document={text} forced={forced} plan={plan} done={applied} />
        )}
      </div>
      <label className="choice">
        <input
          type="checkbox"
          checked={forced}
          onChange={({ target }) => {
            setForced(target.checked);
            planning.reset();
          }}
        />
        {t('setup.document.force')}
      </label>
      <Failed of={loading} />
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

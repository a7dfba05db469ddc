import '../quality.css';
import './forms.css';

import { useQuery } from '@tanstack/react-query';
import { Link, useNavigate, useParams, useSearch } from '@tanstack/react-router';
import type { ReactNode } from 'react';

import { settingsQuery, type Settings } from '../../../api/settings';
import { Missing } from '../../../app/routes/Missing';
import { useMay } from '../../../app/session';
import { useTitle } from '../../../app/title';
import { useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { same, type Fields } from '../../admin/changes/edits';
import { ProposalNotice } from '../../settings/ProposalNotice';
import { Editor } from './Editor';
import { Tag } from './fields';
import { formsIn, newFormId, type DraftForm } from './model';
import { fromTemplate, TEMPLATES } from './templates';
import { useDrafts, type Draft, type KeepDraft } from './useDrafts';

const PAGE = '/$company/forms';
/** In the place of a form's id, it opens the templates. */
const NEW = 'new';

/** A client's evaluation forms, and the editor of one of them. */
export function Forms(): ReactNode {
  const t = useText();
  useTitle(t('nav.forms'));
  const [{ company }, allowed] = [useParams({ from: PAGE }), useMay('configureQuality')];
  const read = useQuery({ ...settingsQuery('quality', company), enabled: allowed });
  // Beside the query, so that a published form takes the place of its draft within one render.
  const [drafts, keep] = useDrafts(company);
  if (!allowed) return <Missing />;
  if (read.data) return <Loaded {...{ company, drafts, keep }} settings={read.data} late={<Late of={read} />} />;
  return (
    <main id="main" className="page">
      <h1>{t('nav.forms')}</h1>
      <Late of={read} />
    </main>
  );
}

interface Props {
  company: string;
  settings: Settings;
  drafts: ReadonlyMap<string, Draft>;
  keep: KeepDraft;
  late: ReactNode;
}

function Loaded({ company, settings, drafts, keep, late }: Props): ReactNode {
  const t = useText();
  const [{ id }, navigate] = [useSearch({ from: PAGE }), useNavigate({ from: PAGE })];
  const [saved, inForce] = [settings.json, settings.inForceJson].map(
    (json) => new Map(formsIn(JSON.parse(json) as Fields).map((it) => [it.id, it])),
  ) as [Map<string, DraftForm>, Map<string, DraftForm>];
  const forms = [...new Map([...saved, ...[...drafts].map(([key, it]) => [key, it.value] as const)]).values()];
  const form = id === NEW ? undefined : (forms.find((it) => it.id === id) ?? forms[0]);

  const open = (value: DraftForm) => void navigate({ search: (old) => ({ ...old, id: value.id }) });
  const start = (value: DraftForm) => {
    keep(value.id, { value, base: saved.get(value.id) });
    open(value);
  };
  const resume = (values: Fields) => {
    const rejected = formsIn(values).filter((it) => !same(it, saved.get(it.id)));
    // A draft is newer than the rejected proposal, so it stays.
    for (const value of rejected) (drafts.has(value.id) ? open : start)(value);
  };

  const above = (
    <>
      {forms.length > 0 && (
        <nav className="form-list" aria-label={t('forms.list')}>
          {forms.map((it) => (
            <Link key={it.id} from={PAGE} search={{ id: it.id }} aria-current={it === form ? 'page' : undefined}>
              <span className="cut">{it.title || t('forms.untitled')}</span>
              <Tag of={drafts.has(it.id) ? 'draft' : same(it, inForce.get(it.id)) ? undefined : 'waiting'} />
            </Link>
          ))}
          <Link from={PAGE} search={{ id: NEW }} className="add">
            {t('forms.new')}
          </Link>
        </nav>
      )}
      {late}
      <ProposalNotice of={settings} resume={resume} />
    </>
  );
  if (form) {
    // A queue has one form, so the copy names none.
    const copy = { ...form, queues: undefined, title: t('forms.copyOf', { title: form.title }) };
    return (
      <Editor
        key={form.id}
        {...{ company, form, keep }}
        draft={drafts.get(form.id)}
        newest={saved.get(form.id)}
        needsApproval={settings.approvalKeys.includes('evaluation_forms')}
        duplicate={() => start({ ...copy, id: newFormId(company) })}
      >
        {above}
      </Editor>
    );
  }
  return (
    <main id="main" className="page form-start">
      {above}
      <h1>{t('forms.start')}</h1>
      <p className="lead quiet">{t(forms.length > 0 ? 'forms.startLead' : 'forms.none')}</p>
      <div className="form-templates">
        {TEMPLATES.map((it) => (
          <button key={it} type="button" onClick={() => start(fromTemplate(it, newFormId(company), t))}>
            <b>{t(`forms.template.${it}`)}</b>
            <span className="quiet">{t(`forms.template.${it}Note`)}</span>
          </button>
        ))}
      </div>
    </main>
  );
}

import { keepPreviousData, useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { useLocation } from '@tanstack/react-router';
import { useRef, useState, type FormEvent, type ReactNode } from 'react';

import { randomId } from '../../../api/attachments';
import { decideArticle, isPending, previewQuery, saveArticle, summaryQuery } from '../../../api/knowledge/articles';
import { versionQuery, type Properties, type Version } from '../../../api/knowledge/articles';
import { useNamed } from '../../../api/names';
import { passing } from '../../../api/problem';
import { useMay } from '../../../app/session';
import { useFormats, useText } from '../../../i18n/text';
import { Late } from '../../../parts/Late';
import { MinuteField } from '../../../parts/LazyDateField';
import { Failed } from '../../../parts/Why';
import { ArticleText, isConflict, useDebounced } from '../ArticleText';
import { VersionText } from './ArticlePage';
import { draftOf, NEWS_TERMS, propertiesOf, spanText, type Draft } from './draft';
import { LanguageField, To, useGo, useLeaveQuestion, useRefresh } from './parts';

const TITLE_LENGTH_MAX = 200;
const CONFIRM_WITHIN_MS = [0.25, 1, 4, 8, 24, 72, 168, 336, 720].map((hours) => String(hours * 3_600_000));

export function EditorPage(props: { company: string; id: string; version: number; news: boolean }): ReactNode {
  const { company, id, version } = props;
  const t = useText();
  const { locale } = useFormats();
  const title = useLocation({ select: (it) => it.state.articleTitle?.slice(0, TITLE_LENGTH_MAX) });
  const read = useQuery({ ...versionQuery(company, id, version), enabled: id !== '' });
  const blank = { title, language: locale.slice(0, 2), news: props.news ? NEWS_TERMS : undefined };
  return (
    <>
      <h1>{t(id ? 'knowledge.newVersion' : props.news ? 'agentNews.new' : 'knowledge.new')}</h1>
      <Late of={read} />
      {/* A cached text may be out of date, and would end in a conflict. */}
      {(!id || (read.data && read.isFetchedAfterMount)) && (
        <Editor company={company} from={read.data?.article?.properties ?? blank} start={read.data} />
      )}
    </>
  );
}

function Editor(props: { company: string; from: Properties; start: Version | undefined }): ReactNode {
  const { company, start } = props;
  const t = useText();
  const { zone } = useFormats();
  const [queries, go, refresh] = [useQueryClient(), useGo(), useRefresh()];
  const [from] = useState(props.from);
  const [initial] = useState(() => draftOf(from, start?.body ?? '', zone, start?.article?.state));
  const [draft, setDraft] = useState(initial);
  const set = (change: Partial<Draft>) => setDraft({ ...draft, ...change });
  const [commandId] = useState(() => `cmd_${randomId()}`);
  const base = useRef({ articleId: start?.article?.articleId ?? '', baseVersion: start?.latestVersion ?? 0 });
  const [conflict, setConflict] = useState<Version>();
  const text = useDebounced(draft.body);
  const preview = useQuery({ ...previewQuery(company, text), placeholderData: keepPreviousData, gcTime: 0 });
  const approvalRequired = useQuery(summaryQuery(company)).data?.approvalRequired || draft.news?.important;
  const approves = useMay('approve') && (approvalRequired || from.news?.important);
  useLeaveQuestion(draft !== initial && t('settings.leave'));
  // The first draft of a new article whose request got no answer.
  const unanswered = useRef<Draft>(undefined);
  const save = async (it: Draft) => {
    const content = { properties: propertiesOf(it, from, zone), body: it.body };
    const saved = await saveArticle(company, { ...base.current, ...content, commandId });
    if (saved) base.current = { articleId: saved.articleId, baseVersion: saved.version };
    return saved;
  };
  const readLatest = () => queries.fetchQuery(versionQuery(company, base.current.articleId)).catch(() => undefined);
  const saving = useMutation({
    mutationFn: async (approve: boolean) => {
      const saved = await save(draft).catch((error: unknown) => {
        if (!isConflict(error) || base.current.articleId || !unanswered.current) throw error;
        // That request has created the article. Its repeat returns the id.
        return save(unanswered.current).then(() => save(draft));
      });
      if (approve && isPending(saved)) await decideArticle(saved, true);
    },
    onSuccess: () => refresh().then(() => go({ id: base.current.articleId })),
    onError: async (error) => {
      if (passing(error)) unanswered.current ??= draft;
      if (!isConflict(error) || !base.current.articleId) return;
      const latest = await readLatest();
      if (latest) base.current.baseVersion = latest.latestVersion;
      setConflict(latest);
    },
  });
  const submit = (event: FormEvent) => {
    event.preventDefault();
    if (!saving.isPending) saving.mutate((event.nativeEvent as SubmitEvent).submitter?.id === 'approve');
  };
  const bind = (key: 'title' | 'keywords' | 'body') => ({
    value: draft[key],
    lang: draft.language,
    onChange: ({ target }: { target: { value: string } }) => set({ [key]: target.value }),
  });
  return (
    <div className="columns-2">
      <form className="fields" onSubmit={submit}>
        <label>
          {t('knowledge.title')}
          <input required maxLength={TITLE_LENGTH_MAX} {...bind('title')} />
        </label>
        <label>
          {t('knowledge.body')}
          <textarea required rows={12} {...bind('body')} />
        </label>
        <div className="field-pair">
          <LanguageField label={t('shell.language')} value={draft.language} set={(language) => set({ language })} />
          <label>
            {t('knowledge.keywords')}
            <input maxLength={500} {...bind('keywords')} />
          </label>
          {(['publishAt', 'expiresAt'] as const).map((key) => (
            <MinuteField
              key={key}
              label={t(`knowledge.${key}`)}
              value={draft[key]}
              onChange={(at) => set({ [key]: at })}
            />
          ))}
        </div>
        {draft.news && <NewsFields company={company} of={draft.news} set={(news) => set({ news })} revised={!!start} />}
        {conflict && isConflict(saving.error) ? (
          <p role="alert" className="missed">
            {t('knowledge.conflict', { version: conflict.latestVersion })}
          </p>
        ) : (
          <Failed of={saving} />
        )}
        <div className="acts">
          <button type="submit" className={approves ? undefined : 'main'}>
            {t('knowledge.save')}
          </button>
          {approves && (
            <button type="submit" id="approve" className="main">
              {t('knowledge.saveAndApprove')}
            </button>
          )}
          <To id={start?.article?.articleId} view={!start && draft.news ? 'news' : undefined}>
            {t('action.cancel')}
          </To>
        </div>
        {approvalRequired && <p className="small quiet">{t('knowledge.willWait')}</p>}
      </form>
      <div>
        {conflict && <VersionText of={conflict} titled />}
        <section className="article-version" aria-label={t('knowledge.preview')}>
          <h2>{t('knowledge.preview')}</h2>
          <Late of={preview} />
          <ArticleText html={preview.data?.html ?? ''} language={draft.language} />
        </section>
      </div>
    </div>
  );
}

type Terms = NonNullable<Draft['news']>;

function NewsFields(props: { company: string; of: Terms; set: (terms: Terms) => void; revised: boolean }): ReactNode {
  const { of, set } = props;
  const t = useText();
  const { locale } = useFormats();
  const queues = useNamed(props.company, 'que').filter((it) => !it.removed || of.queueIds.includes(it.id));
  const toggle = (id: string, on: boolean) =>
    set({ ...of, queueIds: on ? [...of.queueIds, id] : of.queueIds.filter((it) => it !== id) });
  return (
    <>
      <fieldset>
        <legend>{t('agentNews.audience')}</legend>
        <p className="small quiet">{t('agentNews.audienceHelp')}</p>
        <div className="controls">
          {queues.map(({ id, name }) => (
            <label key={id} className="choice">
              <input
                type="checkbox"
                checked={of.queueIds.includes(id)}
                onChange={(it) => toggle(id, it.target.checked)}
              />
              {name}
            </label>
          ))}
        </div>
      </fieldset>
      <label>
        {t('agentNews.within')}
        <select value={of.confirmWithinMs} onChange={({ target }) => set({ ...of, confirmWithinMs: target.value })}>
          {[...new Set([...CONFIRM_WITHIN_MS, of.confirmWithinMs])].map((it) => (
            <option key={it} value={it}>
              {spanText(it, locale)}
            </option>
          ))}
        </select>
      </label>
      {(['important', 'confirmAgain'] as const).slice(0, props.revised ? 2 : 1).map((key) => (
        <label key={key} className="choice">
          <input type="checkbox" checked={of[key]} onChange={({ target }) => set({ ...of, [key]: target.checked })} />
          <span>
            {t(`agentNews.${key}`)}. <span className="quiet">{t(`agentNews.${key}Help`)}</span>
          </span>
        </label>
      ))}
    </>
  );
}

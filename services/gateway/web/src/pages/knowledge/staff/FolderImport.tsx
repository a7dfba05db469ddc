import { useMutation, useQuery } from '@tanstack/react-query';
import { useEffect, useRef, useState, type ChangeEvent, type ReactNode } from 'react';

import { upload } from '../../../api/attachments';
import { articlesQuery, importArticle, type Imported } from '../../../api/knowledge/articles';
import { useFormats, useText } from '../../../i18n/text';
import { DataTable, type Column } from '../../../parts/DataTable';
import { Why } from '../../../parts/Why';
import { articleFiles, EXTENSIONS, FILE_BYTES_MAX } from './files';
import { ApproveAll, LanguageField, To, useLeaveQuestion, useRefresh } from './parts';

const ENCODINGS = ['', 'windows-1251', 'koi8-r', 'windows-1252', 'windows-1250'];

interface Result extends Partial<Imported> {
  path: string;
  /** The file was not sent. */
  problem?: 'tooLarge' | 'unreadable';
  error?: unknown;
}

export function FolderImport({ company }: { company: string }): ReactNode {
  const t = useText();
  const refresh = useRefresh();
  const [language, setLanguage] = useState(useFormats().locale.slice(0, 2));
  const [encoding, setEncoding] = useState('');
  const [chosen, setChosen] = useState<File[]>([]);
  const [results, setResults] = useState<Result[]>([]);
  const files = articleFiles(chosen);
  const stopped = useRef(false);
  useEffect(() => () => void (stopped.current = true), []);
  const send = async (path: string, file: File): Promise<Omit<Result, 'path'>> => {
    if (file.size > FILE_BYTES_MAX) return { problem: 'tooLarge' };
    const read = await upload(file).catch(() => undefined);
    if (!read) return { problem: 'unreadable' };
    const content = file.size > 0 ? read.content : '';
    return importArticle(company, { path, content, encoding, language }).catch((error: unknown) => ({ error }));
  };
  const run = useMutation({
    mutationFn: async () => {
      stopped.current = false;
      setResults([]);
      for (const { path, file } of files) {
        if (stopped.current) break;
        const result = { path, ...(await send(path, file)) };
        setResults((earlier) => [...earlier, result]);
      }
    },
    onSettled: refresh,
  });
  useLeaveQuestion(run.isPending && t('knowledge.import.leave'));
  // Only the versions that this import has returned, and that still wait.
  const versions = new Map(results.map(({ article }) => [article?.articleId, article?.version]));
  const pending = useQuery(articlesQuery(company, false, true)).data ?? [];
  const choose = ({ target }: ChangeEvent<HTMLInputElement>) => {
    setChosen([...(target.files ?? [])]);
    setResults([]);
    // The same folder can then be chosen again after an edit.
    target.value = '';
  };
  const outcome = ({ article, changed, imageCount = 0, problem, error }: Result) => {
    if (!article)
      return (
        <span className="missed">
          {t('knowledge.import.refused')} {problem ? t(`knowledge.import.${problem}`) : <Why of={error} />}
        </span>
      );
    const kind = !changed ? 'unchanged' : article.version === 1 ? 'new' : 'changed';
    return t('knowledge.import.outcome', { kind, imageCount });
  };
  const columns: Column<Result>[] = [
    { id: 'path', title: t('knowledge.import.file'), cell: (it) => <code className="token">{it.path}</code> },
    {
      id: 'title',
      title: t('knowledge.title'),
      wide: true,
      cell: ({ article }) => (article ? <To id={article.articleId}>{article.properties?.title}</To> : '–'),
    },
    { id: 'outcome', title: t('knowledge.import.result'), by: (it) => Number(Boolean(it.article)), cell: outcome },
  ];
  const refusedCount = results.filter((it) => !it.article).length;
  return (
    <>
      <fieldset className="fields folder-import" disabled={run.isPending}>
        <p className="quiet">{t('knowledge.import.help')}</p>
        <div className="acts">
          <label className="file">
            {t('knowledge.import.folder')}
            <input type="file" className="unseen" {...{ webkitdirectory: '' }} onChange={choose} />
          </label>
          <label className="file">
            {t('knowledge.import.files')}
            <input type="file" className="unseen" multiple accept={EXTENSIONS.join()} onChange={choose} />
          </label>
          {chosen.length > 0 &&
            t('knowledge.import.chosen', { count: files.length, other: chosen.length - files.length })}
        </div>
        <div className="field-pair">
          <LanguageField label={t('knowledge.import.language')} value={language} set={setLanguage} />
          <label>
            {t('knowledge.import.encoding')}
            <select value={encoding} onChange={({ target }) => setEncoding(target.value)}>
              {ENCODINGS.map((it) => (
                <option key={it} value={it}>
                  {t('knowledge.import.encodingName', { name: it.replace('-', '') })}
                </option>
              ))}
            </select>
          </label>
        </div>
      </fieldset>
      <div className="acts said">
        <button
          type="button"
          className={results.length > 0 ? undefined : 'main'}
          disabled={files.length === 0}
          onClick={() => (run.isPending ? (stopped.current = true) : run.mutate())}
        >
          {t(run.isPending ? 'knowledge.import.stop' : 'knowledge.import')}
        </button>
        {!run.isPending && <ApproveAll of={pending.filter((it) => versions.get(it.articleId) === it.version)} />}
        {run.isPending && <progress aria-label={t('knowledge.import')} value={results.length} max={files.length} />}
        <span role="status" aria-busy={run.isPending}>
          {results.length > 0 &&
            t('knowledge.import.done', { count: results.length, total: files.length, refusedCount })}
        </span>
      </div>
      {results.length > 0 && (
        <DataTable label={t('knowledge.import')} columns={columns} rows={results} id={(it) => it.path} />
      )}
    </>
  );
}

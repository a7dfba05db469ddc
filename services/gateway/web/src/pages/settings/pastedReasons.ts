import { textsOf, type Fields } from '../admin/changes/edits';

/** Adds lines of `topic / reason`, or two columns of a spreadsheet, to the topics. What is there already is skipped. */
export function withLines(topics: Fields[], text: string): Fields[] {
  const all = [...topics];
  let topic = '';
  for (const line of text.split('\n')) {
    // A topic has no slash; a reason may have one.
    const [, first = '', reason = ''] = (/^([^/\t]*)[/\t]?(.*)/.exec(line) ?? []).map((it) => it.trim());
    // A spreadsheet often names a topic only beside its first reason.
    topic = first || topic;
    if (!topic) continue;
    if (!all.some((it) => it.topic === topic)) all.push({ topic });
    const at = all.findIndex((it) => it.topic === topic);
    const reasons = textsOf(all[at]?.reasons);
    if (reason && !reasons.includes(reason)) all[at] = { topic, reasons: [...reasons, reason] };
  }
  return all;
}

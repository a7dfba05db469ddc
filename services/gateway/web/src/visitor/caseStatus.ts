/** `/case/<token>`: the status of a case, for its customer. */

import './visitor.css';

import { element, withLinks } from './dom';
import { chooseTexts } from './texts';

interface CaseStatus {
  companyName: string;
  caseNumber: string;
  status: 'open' | 'waiting' | 'solved' | 'closed';
  changedAtMs: number;
  text: string;
}

const t = chooseTexts();
const response = await fetch(`${location.pathname}/status`).catch(() => undefined);
const page = document.body.appendChild(element('main', { className: 'case' }));
if (response?.ok) {
  const { companyName, caseNumber, status, changedAtMs, text }: CaseStatus = await response.json();
  const [title, meaning] = t[status === 'waiting' ? 'pending' : status];
  const time = new Date(changedAtMs).toLocaleString(t.locale, { dateStyle: 'long', timeStyle: 'short' });
  document.title = `${t.case(caseNumber)} · ${companyName}`;
  page.append(
    element('p', { className: 'quiet' }, companyName),
    element('h1', {}, `${t.case(caseNumber)}: ${title}`),
    element('p', {}, meaning),
    text && element('p', { className: 'bubble' }, ...withLinks(text)),
    element('p', { className: 'quiet' }, t.changed(time)),
  );
} else {
  page.append(element('h1', {}, response?.status === 404 ? t.caseUnknown : t.caseUnavailable));
}

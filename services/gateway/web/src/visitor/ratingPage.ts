/** `/rate/<token>`: the survey that a link in an e-mail or a message opens. */

import './visitor.css';

import { element } from './dom';
import { RatingForm, type Survey } from './ratingForm';
import { chooseTexts } from './texts';

type SurveyStatus = Omit<Survey, 'token'> & { companyName: string; language: string };

const token = location.pathname.split('/')[2] ?? '';
const response = await fetch(`/rate/${token}/status`).catch(() => undefined);
const status: SurveyStatus | undefined = response?.ok ? await response.json().catch(() => undefined) : undefined;
const t = chooseTexts(status?.language ?? '');
const page = document.body.appendChild(element('main', { className: 'case survey' }));
document.title = status ? `${t.survey} · ${status.companyName}` : t.survey;
if (status) {
  const form = new RatingForm(t, token, status.question);
  form.update({ ...status, token });
  page.append(element('p', { className: 'quiet' }, status.companyName), element('h1', {}, t.survey), form.element);
} else {
  page.append(element('h1', {}, response?.status === 404 ? t.surveyUnknown : t.surveyUnavailable));
}

/** The forms that a new one starts from, in the user's language. */

import type { MessageId } from '../../../i18n/languages';
import { blankQuestion } from './edits';
import type { DraftForm, DraftQuestion } from './model';

export const TEMPLATES = ['voice', 'chat', 'blank'] as const;
export type Template = (typeof TEMPLATES)[number];

type TextName<Id = MessageId> = Id extends `forms.template.${infer Name}` ? Name : never;

export function fromTemplate(template: Template, id: string, t: (id: MessageId) => string): DraftForm {
  const text = (name: TextName) => t(`forms.template.${name}`);
  const ask = (key: TextName, more?: Partial<DraftQuestion>) => ({ key, text: text(key), ...more });
  const group = (title: TextName, weight: number, questions: DraftQuestion[]) => ({
    title: text(title),
    weight,
    questions,
  });
  if (template === 'blank') return { id, title: t('forms.new'), groups: [group('general', 1, [blankQuestion()])] };
  const voice = template === 'voice';
  const choices = (['solvedNot', 'solvedPartly', 'solvedFully'] as const).map((it, at) => ({
    text: text(it),
    points: at * 2,
  }));
  return {
    id,
    title: text(template),
    weights: 'shares',
    pass: '85 %',
    groups: [
      group('opening', 20, [
        ask(voice ? 'greeted' : 'greetedPromptly'),
        ask('verified', { critical: 'compliance', fatal: true, optional: true, guidance: text('verifiedGuidance') }),
      ]),
      group('handling', 60, [
        ask(voice ? 'listened' : 'read', { answer: 'scale', points: 3, guidance: text('understoodGuidance') }),
        ask('correct', { critical: 'customer', points: 3 }),
        ask('solved', { answer: 'choice', choices: choices.toReversed(), guidance: text('solvedGuidance') }),
        ask(voice ? 'hold' : 'informed', { optional: true }),
        voice ? ask('interrupted', { answer: 'no' }) : ask('wrote', { answer: 'scale', points: 2 }),
      ]),
      group('closing', 20, [ask('summary'), ask('offered'), ask('recorded', { critical: 'business' })]),
    ],
  };
}

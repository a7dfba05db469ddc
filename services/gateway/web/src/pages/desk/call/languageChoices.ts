import type { Call } from '../../../api/desk/call';
import { compareNames, matcher, searchKey } from '../../../format/text';

export interface LanguageChoice {
  lineId: string;
  lineName: string;
  /** The tag, as `es`. */
  language: string;
  name: string;
}

/** The languages of all lines that match a search, by name. “Other language” is last, and a typed tag first. */
export function languageChoices(
  lines: Call['interpreterLines'],
  nameOf: (tag: string) => string,
  search = '',
): LanguageChoice[] {
  const [matches, tag] = [matcher(search), searchKey(search.trim())];
  const rank = ({ language }: LanguageChoice) => (searchKey(language) === tag ? -1 : Number(language === 'und'));
  return lines
    .flatMap(({ lineId, name: lineName, languages }) =>
      languages.map((language) => ({ lineId, lineName, language, name: nameOf(language) })),
    )
    .filter((it) => matches(`${it.name} ${it.language} ${lines.length > 1 ? it.lineName : ''}`))
    .toSorted((one, other) => rank(one) - rank(other) || compareNames(one.name, other.name));
}

import { createContext, useCallback, useContext, useEffect, useMemo, useState, type ReactNode } from 'react';
import { IntlProvider } from 'react-intl';

import { localeOf, messagesOf, rememberLanguage, type Language, type Messages } from '../../i18n/languages';
import { ServerTranslator } from '../../i18n/text';

interface Choice {
  language: Language;
  choose: (language: Language) => Promise<void>;
  /** Speaks it without remembering it as a choice. */
  show: (language: Language) => Promise<void>;
  /** Whether every page can speak it, not the first one alone. */
  whole: boolean;
}

const Chosen = createContext<Choice>({ language: 'en', choose: async () => {}, show: async () => {}, whole: false });
export const useLanguage = (): Choice => useContext(Chosen);

const rich = { b: (parts: ReactNode[]) => <b>{parts}</b> };

/** Everything inside speaks the chosen language. It begins with the messages of the first page; another language shows once it is here. */
export function LanguageProvider(props: { language: Language; messages: Messages; children: ReactNode }): ReactNode {
  const { language: first, messages: few } = props;
  const [{ language, messages, whole }, setSpoken] = useState({ language: first, messages: few, whole: false });
  useEffect(() => {
    document.documentElement.lang = language;
  }, [language]);
  useEffect(() => {
    void messagesOf(first).then((all) =>
      setSpoken((now) => (now.whole ? now : { language: first, messages: all, whole: true })),
    );
  }, [first]);
  const [server, setServer] = useState<{ translate: (message: string) => string }>();
  // This catalogue is large and seldom needed, so no page waits for it. Without it the server's messages stay English.
  useEffect(() => {
    if (language === 'ru') import('../../i18n/server/russian').then(setServer, () => {});
  }, [language]);
  const show = useCallback(async (next: Language) => {
    setSpoken({ language: next, messages: await messagesOf(next), whole: true });
  }, []);
  const choice = useMemo(() => {
    const choose = (next: Language) => {
      rememberLanguage(next);
      return show(next);
    };
    return { language, choose, show, whole };
  }, [language, show, whole]);
  return (
    <Chosen value={choice}>
      <IntlProvider locale={localeOf(language)} messages={messages} defaultRichTextElements={rich}>
        <ServerTranslator value={language === 'ru' ? server?.translate : undefined}>{props.children}</ServerTranslator>
      </IntlProvider>
    </Chosen>
  );
}

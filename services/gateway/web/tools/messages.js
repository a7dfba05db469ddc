// Messages are parsed once, when the portal is built: the browser gets them ready, and no parser.
import { parse } from '@formatjs/icu-messageformat-parser';

const MESSAGES = /src\/i18n\/([a-z]+\/)?[a-z]+\.json$/;
const SERVER_MESSAGES = /src\/i18n\/server\/[a-z]+\/[a-z]+\.json$/;

export function readyMessages() {
  return {
    name: 'ready-messages',
    enforce: 'pre',
    config: () => ({
      resolve: {
        alias: [
          {
            find: /^@formatjs\/icu-messageformat-parser$/,
            replacement: '@formatjs/icu-messageformat-parser/no-parser.js',
          },
        ],
      },
    }),
    transform(text, id) {
      if (!MESSAGES.test(id) && !SERVER_MESSAGES.test(id)) return null;
      const shown = Object.entries(JSON.parse(text)).filter(([, message]) => message !== null);
      const messages = MESSAGES.test(id) ? shown.map(([key, message]) => [key, parse(message)]) : shown;
      return { code: `export default ${JSON.stringify(Object.fromEntries(messages))}`, map: null, moduleType: 'js' };
    },
  };
}

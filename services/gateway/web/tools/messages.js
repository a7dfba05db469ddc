// Messages are parsed once, when the portal is built: the browser gets them ready, and no parser.
import { parse } from '@formatjs/icu-messageformat-parser';

const MESSAGES = /src\/i18n\/([a-z]+\/)?[a-z]+\.json$/;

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
      if (!MESSAGES.test(id)) return null;
      const messages = Object.entries(JSON.parse(text)).map(([key, message]) => [key, parse(message)]);
      return { code: `export default ${JSON.stringify(Object.fromEntries(messages))}`, map: null, moduleType: 'js' };
    },
  };
}

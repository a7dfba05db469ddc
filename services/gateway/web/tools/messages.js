// Messages are parsed once, when the portal is built: the browser gets them ready, and no parser.
import { parse, TYPE } from '@formatjs/icu-messageformat-parser';

const MESSAGES = /src\/i18n\/([a-z]+\/)?[a-z]+\.json$/;
const SERVER_MESSAGES = /src\/i18n\/server\/[a-z]+\/[a-z]+\.json$/;

/** Most messages are plain text, which is shorter as a call than as its parts. */
const sourceOf = (message) =>
  message.length === 1 && message[0].type === TYPE.literal
    ? `text(${JSON.stringify(message[0].value)})`
    : JSON.stringify(message);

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
      const entries = messages.map(([key, message]) => `${JSON.stringify(key)}: ${sourceOf(message)}`);
      const code = `const text = (value) => [{ type: ${TYPE.literal}, value }]; export default { ${entries.join()} }`;
      return { code, map: null, moduleType: 'js' };
    },
  };
}

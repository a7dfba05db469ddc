// Compares the catalogue of the server's messages with the Rust source, and fails when they differ.
import { readdirSync, readFileSync } from 'node:fs';

import { rustStrings } from './rustStrings.js';

const ROOT = new URL('../../../../', import.meta.url);
const CATALOGUE = new URL('../src/i18n/server/ru/', import.meta.url);
/** Messages that are no literal of our source: those of libraries, and those that code joins from single words. */
const EXTERNAL = 'external.json';

const TESTS = /\b((\w+_)?tests?|samples?|fixture|(test_)?support)(\/|\.rs)/;

/** Source whose text the portal does not show. Every other file needs translations, a new one too. */
const UNSHOWN = [
  // The command line, settings, storage and wire formats, which report to the operator's log.
  /^services\/trunkline\/|^proto\/src\/convert\/|\/config(\.rs|\/)/,
  /^crates\/(backup|invariants|keys|log|rig|sip|spill|stores)\//,
  /^crates\/runtime\/src\/(telemetry|tls)\/|^crates\/host\/src\/(database|lease|snapshots)/,
  /^crates\/audio\/src\/(plane|wire\/(rtp|sdp))|^crates\/replay\/src\/(cdr|queue_log|bank|files)/,
  /^services\/agent-state\/src\/(raft|store|clocks|lead|lib|outbox)|^services\/gateway\/src\/api\/openapi/,
  /^services\/media\/src\/(failover|node\/(follow|mod)|webrtc\/(port|turn))/,
  // Facts that belong to no contact, which only the command line prints.
  /^proto\/src\/prose\/(audit|campaigns|quality|reports|threads|workforce)/,
  // Words that are searched for in text.
  /^crates\/connectors\/src\/(mail\/(kind|quotation|refusal)|sms\/keywords)|\/card_number\/|^crates\/articles\/src\/html/,
  /^crates\/rules\/(speech\/|ranking\/src\/terms|dialler\/src\/place\/zone_names)/,
  /^crates\/replay\/src\/volumes\/headings/,
  // Words that text-to-speech speaks.
  /^crates\/rules\/spoken\//,
  // Prompts of the language model, and why a draft waits, which only the operator's log has.
  /^crates\/rules\/quality\/src\/drafts\/answers|^services\/quality\/src\/drafts\//,
  // Documents, which have a language of their own.
  /^crates\/invoices\/src\/(language|pdf|ubl|cii)|^services\/billing\/src\/print\/(cause|words)/,
];

/** A word with something before or after it. A single word is more often a key than a message. */
const PHRASE = /(^|\s)[A-Za-z][a-z]+[:,]?\s+\S|\S\s+[a-z]{2,}\.?$/;

/**
 * @param {string} folder
 * @returns {string[]}
 */
const rustFiles = (folder) =>
  readdirSync(new URL(folder, ROOT), { withFileTypes: true }).flatMap((it) => {
    const path = `${folder}/${it.name}`;
    if (it.isDirectory()) return ['web', 'build'].includes(it.name) ? [] : rustFiles(path);
    return /\/src\/.*\.rs$/.test(path) && !TESTS.test(path) ? [path] : [];
  });

const literals = new Set();
/** The first place of each phrase that needs an entry. */
const phrases = new Map();
for (const path of ['crates', 'proto', 'services'].flatMap(rustFiles).toSorted()) {
  const source = readFileSync(new URL(path, ROOT), 'utf8');
  const shown = !UNSHOWN.some((it) => it.test(path));
  for (const { text, offset } of rustStrings(source)) {
    literals.add(text);
    if (shown && PHRASE.test(text) && !/[а-я]{2} [а-я]/.test(text) && !phrases.has(text))
      phrases.set(text, `${path}:${source.slice(0, offset).split('\n').length}`);
  }
}

/** An entry may fill in arguments of a phrase, where Russian needs the whole sentence. */
const shapes = [...phrases.keys()]
  .filter((it) => it.includes('{0}'))
  .map((it) => new RegExp(`^${it.replaceAll(/\{\d+\}|\W/g, (part) => (part.length > 1 ? '.*' : `\\${part}`))}$`));

const faults = [];
const entries = new Map();
for (const file of readdirSync(CATALOGUE)) {
  for (const key of Object.keys(JSON.parse(readFileSync(new URL(file, CATALOGUE), 'utf8')))) {
    if (entries.has(key)) faults.push([file, `also in ${entries.get(key)}`, key]);
    else if (file !== EXTERNAL && !literals.has(key) && !shapes.some((it) => it.test(key)))
      faults.push([file, 'not in the source', key]);
    entries.set(key, file);
  }
}
for (const [text, place] of phrases) if (!entries.has(text)) faults.push([place, 'no entry', text]);

for (const [place, fault, text] of faults) console.log(`${place}: ${fault}: ${JSON.stringify(text)}`);
if (faults.length > 0) {
  console.error('update src/i18n/server/ru, as "Messages of the server" in README.md describes');
  process.exitCode = 1;
}

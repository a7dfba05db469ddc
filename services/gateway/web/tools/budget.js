// Weighs what a first view and each further page load, packed as the gateway sends them, and fails beyond the budgets.
import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';

const DIST = new URL('../dist/', import.meta.url);
const FIRST = 'src/pages/client/overview/Overview.tsx';
const BUDGET = { 'first script': 180, 'first style': 15, fonts: 60, 'further page': 60, loader: 5, 'visitor page': 15 };

const manifest = JSON.parse(readFileSync(new URL('.vite/manifest.json', DIST), 'utf8'));
const read = (file) => readFileSync(new URL(file, DIST));
const kB = (files) => [...files].reduce((sum, file) => sum + gzipSync(read(file)).length, 0) / 1000;

/** The files that a module brings with it. */
function closure(id, found = { scripts: new Set(), styles: new Set() }) {
  const chunk = manifest[id];
  if (found.scripts.has(chunk.file)) return found;
  found.scripts.add(chunk.file);
  chunk.css?.forEach((file) => found.styles.add(file));
  chunk.imports?.forEach((other) => closure(other, found));
  return found;
}

const first = closure('index.html');
for (const id of ['src/i18n/en.json', FIRST]) closure(id, first);
const files = new Set(Object.values(manifest).map((it) => it.file));
const fonts = [...files].filter((file) => /golos.*(latin|cyrillic)-wght.*woff2$/.test(file));
const rows = [
  ['first script', 'sign-in, shell and overview', kB(first.scripts)],
  ['first style', '', kB(first.styles)],
  // Fonts are packed by themselves.
  ['fonts', 'Latin and Cyrillic', fonts.reduce((sum, file) => sum + read(file).length, 0) / 1000],
];
// The loader is in every page of a client's site, so it counts even unpacked.
const loader = manifest['src/visitor/loader.ts'];
if (loader.imports?.length) throw new Error('the loader is a classic script, and cannot import');
rows.push(['loader', 'chat.js, not packed', read(loader.file).length / 1000]);
for (const id of ['chat.html', 'case.html', 'rate.html']) {
  const { scripts, styles } = closure(id);
  rows.push(['visitor page', id, kB([...scripts, ...styles])]);
}
for (const [id, chunk] of Object.entries(manifest)) {
  if (!chunk.isDynamicEntry || !/^src\/(pages|parts|app\/navigation)\//.test(id) || id === FIRST) continue;
  const { scripts } = closure(id);
  rows.push(['further page', id, kB([...scripts].filter((it) => !first.scripts.has(it)))]);
}
let over = 0;
for (const [budget, what, size] of rows) {
  const fits = size <= BUDGET[budget];
  over += fits ? 0 : 1;
  console.log(`${fits ? 'ok  ' : 'OVER'} ${size.toFixed(1).padStart(6)} of ${BUDGET[budget]} kB  ${budget} ${what}`);
}
if (fonts.length < 2) throw new Error('the fonts are not in the manifest');
process.exit(over ? 1 : 0);

import { readFileSync } from 'node:fs';
import { inflateRawSync } from 'node:zlib';

import type { Page } from '@playwright/test';

const all = (xml: string, pattern: RegExp) => [...xml.matchAll(pattern)].map((it) => it[1]!);

/** Presses a button, and reads the workbook that it saves: the text cells of each row of the first sheet. */
export async function workbook(page: Page, name: string | RegExp) {
  const [file] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name }).click()]);
  const zip = readFileSync(await file.path());
  const part = (path: string) => {
    // A local header ends with the length of its extra field, the path and that field.
    const at = zip.indexOf(path);
    return inflateRawSync(zip.subarray(at + path.length + zip.readUInt16LE(at - 2))).toString();
  };
  const rows = all(part('xl/worksheets/sheet1.xml'), /<row (.*?)<\/row>/gs).map((it) => all(it, />([^<]*)<\/t>/g));
  return { name: file.suggestedFilename(), sheet: all(part('xl/workbook.xml'), /<sheet name="(.*?)"/g)[0], rows };
}

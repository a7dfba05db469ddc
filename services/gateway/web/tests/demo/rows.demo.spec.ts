// Each row of “to try” in docs/start/demo.md, from the link that the row names.
import { test } from '../support/fixtures';
import { ROW_TESTS } from './rows';
import { ROWS } from './table';

for (const { title, link } of ROWS) {
  test(title, async ({ cluster, signIn }) => {
    const { url, login } = cluster.printedLink(link);
    // A printed sign-in link works only once, and several rows name it.
    const page = await (login ? signIn({ login }) : signIn(null, url));
    await ROW_TESTS[title]!(page, cluster, signIn);
  });
}

import tests from '../playwright.config';

export default {
  ...tests,
  testDir: '.',
  outputDir: '../test-results',
  workers: 1,
  projects: [{ testMatch: 'screenshots.ts', use: { withDemo: true } }],
};

/**
 * True under `npm run test:peers`, or with TEST_LONG=1. A test file that imports this runs in both suites: its main
 * cases in `test:all`, and all of them in `test:peers`.
 */
export const isLongRun = process.env['TEST_LONG'] === '1'

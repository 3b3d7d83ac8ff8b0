/** The seed of property tests and chaos tests. It is fixed, so that chance does not decide whether a commit passes. */
export const testSeed = Number(process.env['TEST_SEED'] ?? 1)

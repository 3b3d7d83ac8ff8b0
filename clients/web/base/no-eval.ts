/**
 * Stops zod from compiling schemas, which the Content-Security-Policy would report.
 *
 * zod reads this global when it loads. Calling its `config` instead could come too late, because the bundler may put
 * schemas in the same file as zod.
 */
Object.assign(globalThis, { __zod_globalConfig: { jitless: true } })

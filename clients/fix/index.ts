/**
 * The entry point of the FIX gateway, which cmd/fix.ts starts. The gateway is an ordinary client of the
 * servers and has no privileges of its own. Source: docs/guides/fix.md.
 */
export { Acceptor, type AcceptorOptions } from './acceptor.ts'
export { fixSection } from './config.ts'

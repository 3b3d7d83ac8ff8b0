/**
 * The door of the FIX gateway, which cmd/fix.ts starts.
 * Invariant: it is a client of the house like any other, and holds no rights of its own. Source: docs/guides/fix.md.
 */
export { Acceptor, type AcceptorOptions } from './acceptor.ts'
export { fixSection } from './config.ts'

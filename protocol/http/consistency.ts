/**
 * Every read reflects every write that was acknowledged before it began, on any server, unless it is marked.
 *
 * Source: docs/internals/design.md.
 */

/** Set to `true` on a response that no leader has confirmed. On a socket, the snapshot has `possiblyStale`. */
export const staleHeader = 'Possibly-Stale'

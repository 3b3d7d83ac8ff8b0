/**
 * Matches the paths of the writes that would take effect twice in spite of their Idempotency-Key: they send an e-mail, or
 * act from the moment at which they arrive. Clients do not resend them after a lost response.
 * An invitation, an invoice and a statement go out twice only until the feature `site_backends` is on.
 * `server/engine/dispatch/resent-writes.test.ts` finds such writes.
 */
export const unkeyedWrites =
  /\/((buyers|invoices|statements)\/[^/]+\/(invitation|send)|mail\/test|email\/start|endpoints\/[^/]+\/rotate|house(\/clock|\/setup\/mail)?|tokens\/(revoke|end-others)|guest-links|sign-out)(\?|$)/

/**
 * The trading sessions of our own clients. A session has its own order numbers and cancellations, so these clients and a
 * trader's programs never touch each other's orders by accident. Source: docs/internals/spec.md ORDER9.
 */
import type { AccountBody } from './exchange-answers.ts'

/** Programs may use every session up to this one. */
export const lastProgramSession = 15

export const clientSessions = { fix: 16, page: 17, commandLine: 18 } as const

export function findClientSession(
  client: keyof typeof clientSessions,
  { hasClientSessions }: Pick<AccountBody, 'hasClientSessions'>,
): number {
  // Fallback for release 0.12.0, whose sessions end at 15 until its upgrade has finished.
  return hasClientSessions ? clientSessions[client] : 0
}

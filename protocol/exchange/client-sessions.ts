/**
 * The trading sessions of our own clients. A session has its own order numbers and cancellations, so these clients and a
 * trader's programs never touch each other's orders by accident. Source: docs/internals/spec.md ORDER9.
 */

/** Programs may use every session up to this one. */
export const lastProgramSession = 15

export const clientSessions = { fix: 16, page: 17, commandLine: 18 } as const

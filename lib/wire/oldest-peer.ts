/**
 * The oldest release whose processes may run beside this one. The handshake recognises it by its last numbered feature.
 * The features up to that one are the floor: they are always on (state-cluster/machine/core/features.ts).
 *
 * Mark code that only serves a process of that release with the words "Fallback for release" and its version. When a new
 * release is recorded, scripts/release/fallbacks.test.ts asks for this constant to be raised, and then names that code.
 *
 * Source: docs/internals/spec.md COMPAT14.
 */
export const oldestPeer = { release: '0.13.0', feature: 62 } as const

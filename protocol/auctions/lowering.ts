/** Until when a leader may lower a maximum. The state machine and the pages share this rule. Source: docs/internals/spec.md LOWER1. */

/** Stands in for the soft close of a lot that has none. */
const lastStretchMs = 120_000

interface Closing {
  readonly closesAt: number
  readonly extensions: number
  readonly softClose?: { readonly windowMs: number; readonly extensionMs: number } | undefined
}

/** The time (epoch ms) from which a maximum is final. An extension that is longer than the window gives no new chance. */
export function findLoweringEnd({ closesAt, extensions, softClose }: Closing): number {
  if (softClose === undefined) return closesAt - lastStretchMs
  return closesAt - Math.max(softClose.windowMs, extensions > 0 ? softClose.extensionMs : 0)
}

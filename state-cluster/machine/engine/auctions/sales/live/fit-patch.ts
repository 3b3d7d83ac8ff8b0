/** Fits an edit of a lot to the mode of its sale. Source: docs/internals/spec.md LIVE1. */

import type { TermsPatch } from '../../edits/patch.ts'

/** Removes the fields that an edit cannot change: `isLive`, and the times of a live lot. */
export function fitPatch({ isLive: _, ...patch }: TermsPatch, isLive: true | undefined): TermsPatch {
  if (isLive === undefined) return patch
  const { durationMs, opensAtMs, softClose, ...untimed } = patch
  return untimed
}

/** What the explorer's tests expect of a saved story. */

import { difference } from 'es-toolkit'
import { expect } from 'vitest'
import type { BugStory } from './stories/bug-stories.ts'
import { listNeededSales } from './stories/opening.ts'
import type { SavedStory } from './stories/saved-stories.ts'
import { formatReport, type Theatre } from './stories/stories.ts'

export async function expectClean(
  theatre: Theatre,
  { moves, refused = [], rules }: SavedStory,
): Promise<void> {
  const reports = await theatre.replay(moves, listNeededSales(moves))
  expect(reports.map(formatReport).join('\n')).toBe('')
  expect(theatre.coverage.refused, 'refused moves').toEqual(refused)
  expect(difference(rules, theatre.coverage.rules.listChecked()), 'rules that checked nothing').toEqual([])
}

export async function expectCaught(theatre: Theatre, story: BugStory): Promise<void> {
  const reports = await theatre.replayWithBug(story)
  const hint = `Is the bug's place in injected-bugs.mjs still in the build? Refused moves: [${theatre.coverage.refused}]`
  expect(
    reports.map(({ rule }) => rule),
    hint,
  ).toContain(story.rule)
}

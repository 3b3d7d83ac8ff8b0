import { expect, it } from 'vitest'
import type { RawNode } from '../raft/index.ts'
import { LogKeeping } from './log-keeping.ts'

it('SNAP5: a leader whose log begins late does not let others drop what an absent member may need', () => {
  const matches = [400, 400, 0]
  const progress = new Map(matches.map((match, at) => [at + 1, { id: at + 1, match }]))
  const raft = { status: () => ({ id: 1, progress }) } as unknown as RawNode
  const keeping = new LogKeeping({ raft, silenceTicks: 100, sentTo: () => undefined })
  keeping.noteRole(true, 10)
  keeping.heard(2, 105)
  expect(keeping.keepAfter(380, 110)).toBe(0)
  expect(keeping.keepAfter(380, 111), 'it has been silent for too long').toBe(400)
})

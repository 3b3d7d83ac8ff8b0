/**
 * A domain is one folder and one line: the trunk applies its commands, and saves, restores and hashes its rows.
 */
import { describe, expect, it, vi } from 'vitest'
import type { SubjectId } from '../../protocol/ids.ts'
import { apply, entryVersion } from './apply.ts'
import { decodeEntry, encodeEntry } from './commands.ts'
import type { Command, Reply } from './core/domain.ts'
import { limits } from './core/limits.ts'
import { emptyState, rows, type State, stateHash } from './state.ts'
import { replyCodec } from './tables.ts'
import { restored } from './testing/restored.ts'
import type { Tally } from './testing/tally.ts'
import { violationsOf } from './violations.ts'

vi.mock('./registry.ts', async (original) => {
  const { domains } = await original<typeof import('./registry.ts')>()
  const { tally } = await import('./testing/tally.ts')
  return { domains: [...domains, tally] }
})

const tallyOf = (state: State): Tally => (state as unknown as { readonly tally: Tally }).tally

function scene() {
  let state = emptyState(limits)
  let atMs = 1_000
  const ask = (command: object): Reply => {
    const entry = encodeEntry({ version: entryVersion, atMs: ++atMs, commands: [command as Command] })
    return apply(state, decodeEntry(entry)).replies[0] as Reply
  }
  const restart = (): void => {
    const before = stateHash(state)
    state = restored(rows(state))
    expect(stateHash(state)).toBe(before)
  }
  return { ask, restart, state: () => state }
}

describe('a domain of its own', () => {
  it('ENTRY1, HASH1: its commands, replies and rows go the way of all others', () => {
    const { ask, restart, state } = scene()
    const add = { type: 'add_to_tally', subject: 'ann' as SubjectId, requestId: 'r1', by: 5 }
    expect(ask(add)).toEqual({ ok: true, type: 'tally', total: 5 })
    expect(ask(add), 'a repeat counts once').toEqual({ ok: true, type: 'tally', total: 5 })
    expect(ask({ ...add, by: 6 })).toEqual({ ok: false, code: 'duplicate_request_differs' })
    restart()
    expect(ask(add)).toEqual({ ok: true, type: 'tally', total: 5 })
    expect(ask({ ...add, requestId: 'r2', by: 200 })).toEqual({ ok: false, code: 'tally_full' })
    expect(ask({ ...add, requestId: 'r3', by: 2 })).toEqual({ ok: true, type: 'tally', total: 7 })
    expect(tallyOf(state()).total).toBe(7)
    expect(violationsOf(state())).toEqual([])
    tallyOf(state()).total = 101
    state().changes.touch(tallyOf(state()))
    expect(violationsOf(state())).toEqual(['the tally is above its bound'])
  })

  it('REQUEST1: its replies and rejections have codes of their own', () => {
    for (const reply of [
      { ok: true, type: 'tally', total: 9 },
      { ok: false, code: 'tally_full' },
    ] as unknown as Reply[])
      expect(replyCodec.decode(replyCodec.encode(reply))).toEqual(reply)
  })
})

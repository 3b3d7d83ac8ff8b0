import { describe, expect, it } from 'vitest'
import { CodecError } from '../../lib/wire/codec.ts'
import { packTuple, unpackTuple } from '../../lib/wire/tuples.ts'
import { changeOutcome, type MemberRow, memberChange, memberRows } from './member-wire.ts'

const travel = (value: unknown): unknown => unpackTuple(packTuple([value]))[0]

describe('members on the wire', () => {
  it('LINK2: changes, rows and outcomes come back equal', () => {
    for (const change of [
      { type: 'add', nodeId: 4, host: 'node-4.example', port: 7_400 },
      { type: 'add', nodeId: 4, host: 'node-4.example', port: 7_400, incarnation: 'folder', replaces: 1 },
      { type: 'remove', nodeId: 2_147_483_647 },
    ] as const) {
      expect(memberChange.decode(travel(memberChange.encode(change)))).toEqual(change)
    }
    const rows: MemberRow[] = [
      { nodeId: 1, role: 'voter', isActive: true, matchIndex: 99, address: { host: '::1', port: 1 } },
      { nodeId: 2, role: 'learner', isActive: false, matchIndex: 0, address: { host: '', port: 0 } },
    ]
    expect(memberRows.decode(travel(memberRows.encode(rows)))).toEqual(rows)
    for (const outcome of [
      { ok: true },
      { ok: false, code: 'not_leader', reason: 'no' },
      { ok: false, code: 'not_allowed', reason: '' },
    ] as const) {
      expect(changeOutcome.decode(travel(changeOutcome.encode(outcome)))).toEqual(outcome)
    }
  })

  it('LINK2: impossible values are refused', () => {
    for (const value of [
      [3, 4],
      [1, 0, 'host', 1, null, null],
      [1, 4, 'host', 0, null, null],
      [1, 4, 'h'.repeat(256), 1, null, null],
      [1, 4, 'host', 1, 'i'.repeat(65), null],
      [1, 4, 'host', 1],
      [2],
    ])
      expect(() => memberChange.decode(value)).toThrow(CodecError)
    expect(() => memberRows.decode([[1, 3, true, 0, ['h', 1]]])).toThrow(CodecError)
    for (const value of [['yes', ''], [99, ''], [1], 0])
      expect(() => changeOutcome.decode(value)).toThrow(CodecError)
  })
})

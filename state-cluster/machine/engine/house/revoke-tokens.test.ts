import { describe, expect, it } from 'vitest'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { limits } from '../../core/limits.ts'
import { Sale } from '../../testing/sale.ts'
import { houseView } from './view.ts'

const ann = 'ann' as SubjectId
const bob = 'bob' as SubjectId
const done = { ok: true, type: 'done' }

describe('revoke_tokens', () => {
  it('HOUSE7: tokens are revoked by subject and by time, and stay so after a restart', () => {
    const one = new Sale()
    expect(houseView(one.state).revoked).toEqual({ allUntilMs: 0, subjects: [] })
    one.pass(5_000)
    expect(one.ask({ type: 'revoke_tokens', subject: bob })).toEqual(done)
    const bobMs = one.state.group.lastAtMs
    one.pass(5_000).ask({ type: 'revoke_tokens', subject: ann, untilMs: bobMs + 10 })
    const revoked = {
      allUntilMs: 0,
      subjects: [
        [ann, bobMs + 10],
        [bob, bobMs],
      ],
    }
    expect(houseView(one.state).revoked).toMatchObject(revoked)
    expect(houseView(one.restart().state).revoked).toMatchObject(revoked)
  })

  it('HOUSE7: a sign-out revokes nothing, and serial numbers rise when the clock is set back', () => {
    const one = new Sale()
    one.ask({ type: 'revoke_tokens', subject: ann, kind: 'devices' })
    const serial = one.state.group.lastAtMs
    const toMs = serial - 86_400_000
    one.ask({ type: 'shift_clock', toMs })
    expect(houseView(one.restart().state).revoked).toEqual({
      allUntilMs: 0,
      subjects: [],
      signOuts: [{ subject: ann, kind: 'devices', atMs: toMs, serial }],
    })
    one.ask({ type: 'revoke_tokens' })
    expect(one.state.house.signOuts).toMatchObject([{ kind: 'revocation', serial: serial + 1 }])
  })

  it('HOUSE7: a moment never goes back, and none lies in the future', () => {
    const one = new Sale()
    one.pass(10_000).ask({ type: 'revoke_tokens', subject: ann, untilMs: Number.MAX_SAFE_INTEGER })
    const nowMs = one.state.group.lastAtMs
    expect(one.state.house.revoked).toEqual([[ann, nowMs]])
    one.ask({ type: 'revoke_tokens', subject: ann, untilMs: 1 })
    expect(one.state.house.revoked).toEqual([[ann, nowMs]])
    one.pass(10_000).ask({ type: 'revoke_tokens' })
    const allMs = one.state.group.lastAtMs
    expect(houseView(one.state).revoked).toMatchObject({ allUntilMs: allMs, subjects: [] })
    one.ask({ type: 'revoke_tokens', untilMs: 5 })
    expect(one.state.house.revokedAllMs).toBe(allMs)
    one.ask({ type: 'revoke_tokens', subject: ann })
    one.pass(10_000).ask({ type: 'revoke_tokens', subject: ann })
    one.ask({ type: 'shift_clock', toMs: allMs - 1_000 })
    const shifted = { allUntilMs: allMs - 1_000, subjects: [[ann, allMs - 1_000]] }
    expect(houseView(one.state).revoked, 'house time had been ahead').toMatchObject(shifted)
    expect(houseView(one.restart().state).revoked).toMatchObject(shifted)
  })

  it('HOUSE7: subjects are bounded; those whose tokens have all expired make room', () => {
    const one = new Sale({ ...limits, revokedSubjectsMax: 2 })
    for (const subject of [ann, bob]) expect(one.ask({ type: 'revoke_tokens', subject })).toEqual(done)
    const third = { type: 'revoke_tokens', subject: 'cid' as SubjectId, isFromBackend: true } as const
    expect(one.ask(third)).toEqual({ ok: false, code: 'limit_exceeded' })
    expect(one.ask({ type: 'revoke_tokens', subject: ann })).toEqual(done)
    one.pass(limits.tokenLifeMsMax + 1)
    expect(one.ask(third)).toEqual(done)
    expect(one.state.house.revoked.map(([subject]) => subject)).toEqual(['cid'])
  })

  it.each([{}, { kind: 'devices' }] as const)(
    'HOUSE7: a backend fills half of a list, and the ids of the house always fit: %o',
    (kind) => {
      const one = new Sale({ ...limits, revokedSubjectsMax: 1 })
      const issue = {
        type: 'note_act',
        act: 'issue_token',
        actor: 'olga' as SubjectId,
        role: 'operator',
      } as const
      one.ask({ ...issue, object: 'shop', isForOperator: true, tokenRole: 'backend' })
      one.ask({ ...issue, object: 'books', tokenRole: 'bookkeeper' })
      const revoke = (subject: string, origin: { isFromBackend?: true } = {}) =>
        one.ask({ type: 'revoke_tokens', subject: subject as SubjectId, ...kind, ...origin })
      const full = { ok: false, code: 'limit_exceeded' }

      expect(revoke('ann', { isFromBackend: true })).toEqual(done)
      expect(revoke('bob', { isFromBackend: true })).toEqual(full)
      expect(revoke('bob')).toEqual(done)
      expect(revoke('cid')).toEqual(full)
      for (const subject of ['shop', 'books', 'olga', 'staff:carla'])
        expect(revoke(subject), subject).toEqual(done)
    },
  )
})

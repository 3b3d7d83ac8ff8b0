import { describe, expect, it, vi } from 'vitest'
import type { Command } from './core/domain.ts'
import { isApplicable, mayRepeat } from './proposal-rules.ts'
import { emptyState } from './state.ts'
import { commandCodes } from './tables.ts'
import { terms } from './testing/sale.ts'

const { group } = emptyState()
const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }

// The test brings a feature of its own, and a command that needs it from an amount on.
vi.mock('./core/feature-numbers.ts', () => ({ featureNumbers: { test_feature: 4 } }))
vi.mock('./registry.ts', async (original) => {
  const { domains } = await original<typeof import('./registry.ts')>()
  const { tally } = await import('./testing/tally.ts')
  const feature = ({ by }: { readonly by: number }) => (by > 100 ? 'test_feature' : undefined)
  const later = { ...tally, commands: tally.commands?.map((command) => ({ ...command, feature })) }
  return { domains: [...domains, later] }
})

describe('commands before they are proposed', () => {
  it('LINK6: commands that would do something else a second time may not be repeated', () => {
    const types = Object.keys(commandCodes) as Command['type'][]
    const once = types.filter((type) => !mayRepeat({ type } as Command))
    expect(once.sort()).toEqual([
      'add_sign_in_link',
      'begin_timeline',
      'change_phase',
      'configure_account',
      'configure_house',
      'enlist_server',
      'note_act',
      'note_text',
      'open_session',
      'plan_phases',
      'reserve_text',
      'revoke_links',
      'set_aside',
      'shift_clock',
      'use_sign_in_link',
    ])
  })

  it('STORE18, COMPAT8: a feature or a format that this build does not know cannot be computed', () => {
    const configure = (features: readonly number[]): Command => ({
      type: 'configure_house',
      settings,
      features,
    })
    expect([[], [4], [60_000]].map((features) => isApplicable(configure(features), group))).toEqual([
      true,
      true,
      false,
    ])
    const create = (format: string): Command =>
      ({ type: 'create_auction', auctionId: 'a', terms: { ...terms, format } }) as unknown as Command
    expect(['english', 'of_later'].map((format) => isApplicable(create(format), group))).toEqual([
      true,
      false,
    ])
  })

  it('COMPAT8: what needs a feature is refused until that is on, since older replicas may have to apply it', () => {
    const add = (by: number): Command =>
      ({ type: 'add_to_tally', subject: 'ann', requestId: 'r1', by }) as unknown as Command
    const after = emptyState().group
    after.features = [4]
    expect([100, 101].map((by) => isApplicable(add(by), group))).toEqual([true, false])
    expect(isApplicable(add(101), after)).toBe(true)
  })
})

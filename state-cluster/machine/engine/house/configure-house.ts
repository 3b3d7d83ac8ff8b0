/**
 * configure_house: changes the deployment-wide settings and switches features on.
 *
 * Input: all settings, feature numbers, and optionally the expected settings version. Replies: done ·
 * terms_invalid (a setting is out of range) · state_changed (the version differs), in this order. Events:
 * act_done, which with `named_acts` names the settings that changed, and gives the old and new numbers.
 * Throws `InvariantError` for a feature that this build does not know, because the replica would diverge from
 * the others if it continued.
 *
 * Invariant: a feature that is on stays on.
 * Source: docs/internals/spec.md HOUSE1, HOUSE2, HOUSE9.
 */

import { count, list, optional, text } from '../../../../lib/wire/codec.ts'
import { compareSettings } from '../../../../protocol/ledger/setting-changes.ts'
import { houseIncrementsFault } from '../../../../protocol/money.ts'
import { declareCommand } from '../../core/command.ts'
import { knownFeatures, requireKnown } from '../../core/features.ts'
import { keys } from '../../core/keys.ts'
import { isWithin, type Limits, limits } from '../../core/limits.ts'
import { hashPlain, hexOf } from '../../core/plain.ts'
import { refuse } from '../../core/refuse.ts'
import { type ActFacts, publishOperatorAct, sender } from './acts.ts'
import { type HouseSettings, houseSettings } from './commands.ts'
import { startEarlierTrust } from './earlier-sellers.ts'
import { archiveAfterMsDefault } from './house.ts'

/** Which setting is out of range, and what it must be; `undefined` when all are within. */
export function settingsFault(settings: HouseSettings, within: Limits = limits): string | undefined {
  for (const name of ['outageExtensionMinMs', 'outageThresholdMs'] as const)
    if (!isWithin(settings[name], 1, within.outageMsMax))
      return `${name} must be whole milliseconds from 1 to ${within.outageMsMax}`
  const { archiveAfterMs, recoveryMs } = settings
  if (recoveryMs !== undefined && !isWithin(recoveryMs, 0, within.outageMsMax))
    return `recoveryMs must be whole milliseconds from 0 to ${within.outageMsMax}`
  if (archiveAfterMs !== undefined && !isWithin(archiveAfterMs, 1, within.archiveAfterMsMax))
    return `archiveAfterMs must be whole milliseconds from 1 to ${within.archiveAfterMsMax}`
  const historyFault = historyForFault(settings, within)
  if (historyFault !== undefined) return historyFault
  const fault = settings.increments === undefined ? undefined : houseIncrementsFault(settings.increments)
  return fault === undefined ? undefined : `increments must be tables by currency: ${fault}`
}

function historyForFault(
  { archiveAfterMs = archiveAfterMsDefault, historyForMs }: HouseSettings,
  { historyForMsMax, historyForMsMin }: Limits,
): string | undefined {
  if (historyForMs === undefined) return undefined
  if (!isWithin(historyForMs, historyForMsMin, historyForMsMax))
    return `historyForMs must be whole milliseconds from ${historyForMsMin} to ${historyForMsMax}`
  if (historyForMs >= archiveAfterMs) return undefined
  return `historyForMs must be at least archiveAfterMs, which is ${archiveAfterMs}: an auction leaves memory first`
}

/** The version of the settings, which is a hash of their content. */
export function settingsVersion(settings: HouseSettings): string {
  return hexOf(hashPlain(0, houseSettings.encode(settings)))
}

function describeChange(before: HouseSettings, after: HouseSettings): Pick<ActFacts, 'amounts' | 'fields'> {
  const { amounts, fields } = compareSettings(before, after)
  return { ...(fields.length > 0 && { fields }), ...(amounts.length > 0 && { amounts }) }
}

export const configureHouseCommand = declareCommand('configure_house', 16, {
  settings: houseSettings,
  /** Numbers of features to switch on; those already on stay on. */
  features: list(count),
  /** A precondition: the command is rejected unless the current `settingsVersion` is this one. */
  expected: optional(text(64)),
  by: optional(sender),
}).as({
  isComputable: ({ features }) => features.every((feature) => knownFeatures.includes(feature)),
  run(context, command) {
    const { changes, group, house, limits: within } = context.state
    const { by, settings, features, expected } = command
    requireKnown(features)
    if (settingsFault(settings, within) !== undefined) return refuse('terms_invalid')
    if (expected !== undefined && expected !== settingsVersion(house.settings)) return refuse('state_changed')
    const details = group.has('named_acts') ? describeChange(house.settings, settings) : {}
    house.settings = settings
    changes.touchQuietly(house)
    changes.keys.add(features.every((one) => group.features.includes(one)) ? keys.house : keys.everything)
    const hadOwnSales = group.has('own_sales')
    const previous = group.features
    group.features = [...new Set([...group.features, ...features])].sort((x, y) => x - y)
    if (!hadOwnSales && group.has('own_sales')) startEarlierTrust(context)
    context.state.office.followNewFeatures(context, previous)
    publishOperatorAct(context, { act: command.type, ...details }, by)
    return { ok: true, type: 'done' }
  },
})

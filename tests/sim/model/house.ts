/** Models the deployment's settings, features and buyers. */

import { isDeepStrictEqual } from 'node:util'
import { featureNumbers } from '../../../state-cluster/machine/core/feature-numbers.ts'
import type { Command, HouseSettings, Reply } from '../../../state-cluster/machine/index.ts'
import { emitOperatorAct } from './events.ts'
import { findLeastLoaded } from './live-servers.ts'
import type { HouseCommand, Model } from './model.ts'
import { notifyLatest } from './outbox.ts'
import { findOrAddServer } from './owners.ts'

export function configure(model: Model, command: Extract<Command, { type: 'configure_house' }>): Reply {
  if (!areSettingsLawful(command.settings)) return { ok: false, code: 'terms_invalid' }
  // The workload sends either no expected version or one that does not exist.
  if (command.expected !== undefined) return { ok: false, code: 'state_changed' }
  const changes = model.namesSettings ? describeSettings(model.settings, command.settings) : {}
  model.settings = { ...command.settings }
  model.namesSettings ||= command.features.includes(featureNumbers.named_acts)
  model.sales.recordsCharges ||= command.features.includes(featureNumbers.ledger)
  model.sales.recordsCharges ||= command.features.includes(featureNumbers.invoices)
  model.sales.blocksEverywhere ||= command.features.includes(featureNumbers.site_users)
  model.restoresLastMinutes ||= command.features.includes(featureNumbers.lost_time)
  model.recovery.isOn ||= command.features.includes(featureNumbers.fair_closes)
  model.recovery.takesReports ||= command.features.includes(featureNumbers.served_closes)
  model.lostRooms.isOn ||= command.features.includes(featureNumbers.unreachable)
  model.followsStandings ||= command.features.includes(featureNumbers.own_records)
  model.correctsBids ||= command.features.includes(featureNumbers.corrections)
  model.reportsRewording ||= command.features.includes(featureNumbers.delivered_notices)
  model.reportsEarlierLots ||= command.features.includes(featureNumbers.recorded_messages)
  model.numbersWarnings ||= command.features.includes(featureNumbers.fair_samples)
  model.lostRooms.takesSample ||= command.features.includes(featureNumbers.fair_samples)
  model.recovery.judgesSample ||= command.features.includes(featureNumbers.fair_samples)
  model.hasWaitingBook ||= command.features.includes(featureNumbers.waiting_book)
  model.holdsLimits ||= command.features.includes(featureNumbers.counted_book)
  model.hasBooks ||= command.features.includes(featureNumbers.invoices)
  model.hasAccounts ||= command.features.includes(featureNumbers.customer_accounts)
  model.hasWriteOffs ||= command.features.includes(featureNumbers.one_answer)
  model.hasDeposits ||= command.features.includes(featureNumbers.one_position)
  model.hasSingleItems ||= command.features.includes(featureNumbers.named_acts)
  model.hasOffers ||= command.features.includes(featureNumbers.indexed_past)
  model.archive.limitsBids ||= command.features.includes(featureNumbers.indexed_past)
  model.archive.isPaced ||= command.features.includes(featureNumbers.paced_archive)
  model.requests.hasCorrections ||= command.features.includes(featureNumbers.catalogue)
  model.requests.hasLastingRefusals ||= command.features.includes(featureNumbers.lasting_refusals)
  model.requests.hasFinalRefusals ||= command.features.includes(featureNumbers.final_refusals)
  emitOperatorAct(model, { act: command.type, ...changes }, command.by)
  return { ok: true, type: 'done' }
}

/** Names each setting that differs, and gives the values of those that are numbers. */
function describeSettings(old: HouseSettings, next: HouseSettings): object {
  const names = Object.keys({ ...old, ...next }).sort() as (keyof HouseSettings)[]
  const fields = names.filter((name) => !isDeepStrictEqual(old[name], next[name]))
  const amounts = fields.flatMap((name) => {
    const before = old[name]
    const after = next[name]
    if (typeof after === 'number') return { name, after, ...(before !== undefined && { before }) }
    return typeof before === 'number' ? { name: `${name}Removed`, before, after: 0 } : []
  })
  return { ...(fields.length > 0 && { fields }), ...(amounts.length > 0 && { amounts }) }
}

/** The office reads the history for offers, for its books, then for the open accounts, and then for their write-offs, deposits and single items. */
export function countPasses(model: Model): number {
  const ofOffers = Number(model.hasOffers)
  if (!model.hasBooks) return ofOffers
  if (!model.hasAccounts) return ofOffers + 1
  return ofOffers + 2 + Number(model.hasWriteOffs) + Number(model.hasDeposits) + Number(model.hasSingleItems)
}

export function registerBuyer(
  model: Model,
  command: Extract<HouseCommand, { type: 'register_buyer' }>,
): Reply {
  if (command.endpoint === undefined) model.webhooks.delete(command.buyerId)
  else model.webhooks.add(command.buyerId)
  const through = findOrAddServer(model, command.serverId)
  const owner = through.standing === 'live' ? through : (findLeastLoaded(model) ?? through)
  if (command.interests.length > 0)
    notifyLatest(model, owner, undefined, { kind: 'MATCHING_AUCTIONS', recipient: command.buyerId })
  return { ok: true, type: 'buyer', buyerId: command.buyerId }
}

/** Checks only what the workload gets wrong on purpose. */
function areSettingsLawful({
  outageExtensionMinMs,
  outageThresholdMs,
  increments = {},
}: HouseSettings): boolean {
  const steps = Object.values(increments).flatMap((table) => table.map(({ step }) => step))
  return outageExtensionMinMs >= 1 && outageThresholdMs >= 1 && steps.every((step) => step >= 1)
}

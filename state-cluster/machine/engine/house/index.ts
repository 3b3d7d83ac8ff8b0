/**
 * The `house` domain holds deployment-wide state: settings, features, cluster time, token revocations and
 * timelines. Each group has its own copy, in one row.
 *
 * Source: docs/reference/spec.md HOUSE1 to HOUSE9, TIME8, TIMELINE1.
 */
import type { ApplyContext, CommandDefinition, Domain } from '../../core/domain.ts'
import { knownFeatures } from '../../core/features.ts'
import { actDone } from './acts.ts'
import { beginTimeline } from './begin-timeline.ts'
import * as commands from './commands.ts'
import { configureHouse } from './configure-house.ts'
import { House, houseKind } from './house.ts'
import { featureOfAct, noteAct } from './note-act.ts'
import { refuseCommand } from './refuse-command.ts'
import { revokeTokens } from './revoke-tokens.ts'
import { shiftClock as runShiftClock } from './shift-clock.ts'

declare module '../../core/domain.ts' {
  interface StreamKinds {
    /** Audit events. */
    readonly house: true
  }
  interface StateParts {
    readonly house: House
  }
}

const configure: CommandDefinition<commands.ConfigureHouse> = {
  ...commands.configureHouse,
  run: configureHouse,
  feature: ({ settings }) => {
    if (settings.paymentDays !== undefined) return 'customer_accounts'
    if ((settings.organisationKind ?? settings.paperSize ?? settings.receiptWording) !== undefined)
      return 'whole_gala'
    if ((settings.logo ?? settings.colour ?? settings.currency) !== undefined) return 'sale_day'
    const { address, taxId, contactEmail, paymentInstructions } = settings
    if ((address ?? taxId ?? contactEmail ?? paymentInstructions) !== undefined) return 'invoices'
    const { organisationName, timeZone, requiredContact } = settings
    return (organisationName ?? timeZone ?? requiredContact) === undefined ? undefined : 'people'
  },
  isComputable: ({ features }) => features.every((feature) => knownFeatures.includes(feature)),
}

export const house: Domain = {
  name: 'house',
  firstCode: 16,
  commands: [
    configure,
    { ...commands.shiftClock, run: runShiftClock },
    { ...commands.revokeTokens, run: revokeTokens, mayRepeat: true },
    { ...commands.beginTimeline, run: beginTimeline },
    { ...commands.noteAct, run: noteAct, feature: featureOfAct },
    { ...commands.refuseCommand, run: refuseCommand, mayRepeat: true },
  ],
  streams: { house: { code: 16, audience: 'operators' } },
  events: { house: [actDone] },
  parts: () => ({ house: new House() }),
  rowKinds: [houseKind],
  *rows(state) {
    if (state.house.flags !== 0) yield state.house
  },
  loader: ({ changes, house }) => ({
    load({ value }) {
      house.load(value)
      changes.load(house)
      return true
    },
    finish: () => [],
  }),
  shiftClock,
}

/** Clamps revocation times. A revocation dated in the future would reject tokens not yet issued. */
function shiftClock({ atMs: toMs, state }: ApplyContext): void {
  const { changes, house } = state
  house.revokedAllMs = Math.min(house.revokedAllMs, toMs)
  house.revoked = house.revoked.map(([subject, untilMs]) => [subject, Math.min(untilMs, toMs)])
  changes.touch(house)
}

/**
 * The domain of incidents: commands that threw and were set aside. replica/containment.ts decides what is set aside.
 *
 * Source: docs/internals/spec.md INCIDENT1 to INCIDENT4.
 */

import type { ByType } from '../../core/command.ts'
import type { Domain } from '../../core/domain.ts'
import { Incidents, incidentsKind } from './incidents.ts'
import { resolveIncidentCommand } from './resolve-incident.ts'
import { setAsideCommand } from './set-aside.ts'

declare module '../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
  interface StateParts {
    readonly incidents: Incidents
  }
  interface RejectionTypes {
    readonly set_aside: true
  }
}

const commands = [setAsideCommand, resolveIncidentCommand] as const

export const incidents: Domain = {
  name: 'incidents',
  firstCode: 352,
  commands,
  // Closing the incident lets a late copy of the request run.
  rejections: { set_aside: { code: 352, mayTurn: true } },
  parts: () => ({ incidents: new Incidents() }),
  rowKinds: [incidentsKind],
  *rows(state) {
    if (state.incidents.flags !== 0) yield state.incidents
  },
  loader: (state) => ({
    load({ value }) {
      state.incidents.load(value)
      state.changes.load(state.incidents)
      return true
    },
    finish: () => [],
  }),
}

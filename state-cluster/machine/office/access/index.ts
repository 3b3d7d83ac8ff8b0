/** The domain of access: invited staff and one-time sign-in links, in the first group, and the jobs in each sale. */

import type { ByType } from '../../core/command.ts'
import type { ApplyContext, Domain } from '../../core/domain.ts'
import { Access, accessKind } from './access.ts'
import { accessCommands, signInLinkUsed } from './commands.ts'
import { setSaleStaffCommand } from './sale-staff.ts'

declare module '../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
  interface StateParts {
    readonly access: Access
  }
}

/** A restore could bring back a link that was used, and a clock that is set back could extend one. */
function forgetLinks({ state: { access, changes } }: ApplyContext): void {
  if (access.links.length === 0) return
  access.links = []
  changes.touch(access)
}

const commands = [...accessCommands, setSaleStaffCommand] as const

export const access: Domain = {
  name: 'access',
  firstCode: 208,
  commands,
  replies: [signInLinkUsed],
  parts: () => ({ access: new Access() }),
  rowKinds: [accessKind],
  *rows(state) {
    if (state.access.flags !== 0) yield state.access
  },
  loader: (state) => ({
    load({ value }) {
      state.access.load(value)
      state.changes.load(state.access)
      return true
    },
    finish: () => [],
  }),
  shiftClock: forgetLinks,
  beginTimeline: forgetLinks,
}

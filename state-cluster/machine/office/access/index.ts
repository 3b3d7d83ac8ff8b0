/** The domain of access: invited staff and one-time sign-in links, in the first group, and the jobs in each sale. */

import type { VariantOf } from '../../../../lib/wire/codec.ts'
import type { ApplyContext, Domain } from '../../core/domain.ts'
import { Access, accessKind } from './access.ts'
import * as commands from './commands.ts'
import { runSetSaleStaff, setSaleStaff, setSaleStaffRequest } from './sale-staff.ts'

declare module '../../core/domain.ts' {
  interface StateParts {
    readonly access: Access
  }
}

const feature = () => 'people' as const

/** A restore could bring back a link that was used, and a clock that is set back could extend one. */
function forgetLinks({ state: { access, changes } }: ApplyContext): void {
  if (access.links.length === 0) return
  access.links = []
  changes.touch(access)
}

export const access: Domain = {
  name: 'access',
  firstCode: 208,
  commands: [
    {
      ...commands.addStaff,
      run: commands.runAddStaff,
      feature: ({ role }: VariantOf<typeof commands.addStaff>) =>
        role === 'bookkeeper' ? 'staff_jobs' : 'people',
      mayRepeat: true,
    },
    { ...commands.removeStaff, run: commands.runRemoveStaff, feature, mayRepeat: true },
    {
      ...commands.addSignInLink,
      run: commands.runAddSignInLink,
      feature: ({ roles, saleId }: VariantOf<typeof commands.addSignInLink>) =>
        saleId !== undefined || roles.includes('bookkeeper') ? 'staff_jobs' : 'people',
    },
    { ...commands.useSignInLink, run: commands.runUseSignInLink, feature },
    { ...setSaleStaff, run: runSetSaleStaff, request: setSaleStaffRequest, feature: () => 'staff_jobs' },
    {
      ...commands.revokeLinks,
      run: commands.runRevokeLinks,
      feature: ({ ofCheckIn }: VariantOf<typeof commands.revokeLinks>) =>
        ofCheckIn ? 'one_account' : 'staff_jobs',
    },
  ],
  replies: [commands.signInLinkUsed],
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

/** The settings that make `martillo start` a member. */

import { type ConfigOf, configSection, integer, list, text } from '../../lib/runtime/config.ts'
import { addressOf } from '../process/settings.ts'

function isMemberAddress(value: string): boolean {
  const address = addressOf(value)
  return address !== undefined && address.port > 0 && !/^(0\.0\.0\.0|[0:]+|HOST)$/.test(address.host)
}

const addressRule = 'must be host:port at which the other machines reach this one, such as 10.0.0.1:7400'

export const memberSection = configSection('member', {
  memberAddress: {
    is: text().refine(isMemberAddress, addressRule).optional(),
    scope: 'machine',
    doc: 'Runs this server as a member of a cluster. The other members reach it at this host:port',
  },
  invitation: {
    is: text().optional(),
    secret: true,
    scope: 'machine',
    doc: 'Invitation with which an empty data folder joins a cluster (`martillo member invite`). Later starts ignore it',
  },
  findMembers: {
    is: list(isMemberAddress, 'must be host:port').default([]),
    scope: 'machine',
    doc: 'New addresses of other members, separated by commas. Needed once, and only if all members have moved',
  },
  dropSettings: {
    is: list().default([]),
    scope: 'machine',
    doc: 'Inherited settings that end once no member sets them, such as MARTILLO_BACKUP_RECIPIENT (docs/operating/members.md)',
  },
  memberDownMailMs: {
    is: integer(0, 86_400_000).default(300_000),
    doc: 'How long a problem, such as a failing backup or a member that is down, must last before the operators get an e-mail. 0 turns the e-mail off',
  },
})

export const joinNeedsAddress = "--join needs --member-address, this machine's address for the other members"

export type MemberConfig = ConfigOf<typeof memberSection.settings>

/** A start or a command that was refused before it changed anything. The message says what to do. */
export class MemberError extends Error {
  readonly code: string
  readonly retryable = false

  constructor(code: string, message: string, options?: ErrorOptions) {
    super(message, options)
    this.code = code
  }
}

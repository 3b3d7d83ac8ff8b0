/** The invited and former staff, the unused sign-in links, and the ends of link sessions. They share one row. */
import {
  added,
  count,
  id,
  list,
  mark,
  optional,
  type Plain,
  pair,
  record,
  text,
  type ValueOf,
  word,
} from '../../../../lib/wire/codec.ts'
import type { SaleId, SubjectId } from '../../../../protocol/ids.ts'
import { Stored } from '../../core/changes.ts'
import { keys, type TouchedKeys } from '../../core/keys.ts'

export const accessKind = 208

export const staffFields = {
  id: id<SubjectId>(),
  name: text(512),
  email: optional(text(320)),
  role: word({ operator: 1, seller: 2, bookkeeper: 3, volunteer: 4 }),
}
export const staffMember = record('member of staff', {
  ...staffFields,
  invitedAtMs: count,
  /** The invitation named no role. Such an operator becomes a volunteer with their first job. */
  hasDefaultRole: added(mark),
})

export const linkFields = {
  /** SHA-256 of the link's code. The code itself is never stored. */
  hash: text(64),
  /** Who the link signs in, and with which roles. */
  holder: id<SubjectId>(),
  roles: list(word({ operator: 1, seller: 2, bidder: 3, reader: 4, auditor: 5, bookkeeper: 6 }), 6),
  issuer: id<SubjectId>(),
  issuerRole: word({ operator: 1, seller: 2 }),
  issuedAtMs: count,
  expiresAtMs: count,
  /** The only sale in which the token of a clerk's link works. */
  saleId: added(id<SaleId>()),
}
export const signInLink = record('sign-in link', linkFields)
export type SignInLink = ValueOf<typeof signInLink>

export const staffNames = list(pair(id<SubjectId>(), text(512)))
export const linkCutoffs = list(pair(id<SubjectId>(), count))

/** key: access */
const row = record('access', {
  staff: list(staffMember),
  links: list(signInLink),
  former: added(staffNames),
  cutoffs: added(linkCutoffs),
})

export class Access extends Stored {
  /** All lists are in order of creation. */
  staff: readonly ValueOf<typeof staffMember>[] = []
  links: readonly SignInLink[] = []
  former: ValueOf<typeof staffNames> = []
  /**
   * A session from a clerk's link is over if it began before the time of its guest, its clerk or its sale here. The times rise
   * strictly, so that servers can ask for the new ones.
   */
  cutoffs: ValueOf<typeof linkCutoffs> = []

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.access)
  }

  rowKind(): number {
    return accessKind
  }

  rowKey(): string {
    return 'access'
  }

  rowValue(): readonly Plain[] {
    const { cutoffs, former, links, staff } = this
    return row.encode({
      staff,
      links,
      ...(former.length > 0 && { former }),
      ...(cutoffs.length > 0 && { cutoffs }),
    }) as readonly Plain[]
  }

  /** Throws `CodecError`. */
  load(value: readonly unknown[]): void {
    Object.assign(this, row.decode(value))
  }
}

/** The invited staff and the unused sign-in links. Both lists are short and change rarely, so they share one row. */
import {
  count,
  id,
  list,
  optional,
  type Plain,
  record,
  text,
  type ValueOf,
  word,
} from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { Stored } from '../../changes.ts'

export const accessKind = 208

export const staffFields = {
  id: id<SubjectId>(),
  name: text(512),
  email: optional(text(320)),
  role: word({ operator: 1, seller: 2 }),
}
export const staffMember = record('member of staff', { ...staffFields, invitedAtMs: count })

export const linkFields = {
  /** SHA-256 of the link's code. The code itself is never stored. */
  hash: text(64),
  /** Who the link signs in, and with which roles. */
  holder: id<SubjectId>(),
  roles: list(word({ operator: 1, seller: 2, bidder: 3, reader: 4, auditor: 5 }), 5),
  issuer: id<SubjectId>(),
  issuerRole: word({ operator: 1, seller: 2 }),
  issuedAtMs: count,
  expiresAtMs: count,
}
export const signInLink = record('sign-in link', linkFields)
export type SignInLink = ValueOf<typeof signInLink>

/** key: access */
const row = record('access', { staff: list(staffMember), links: list(signInLink) })

export class Access extends Stored {
  /** Both lists are in order of creation. */
  staff: readonly ValueOf<typeof staffMember>[] = []
  links: readonly SignInLink[] = []

  rowKind(): number {
    return accessKind
  }

  rowKey(): string {
    return 'access'
  }

  rowValue(): readonly Plain[] {
    return row.encode(this) as readonly Plain[]
  }

  /** Throws `CodecError`. */
  load(value: readonly unknown[]): void {
    Object.assign(this, row.decode(value))
  }
}

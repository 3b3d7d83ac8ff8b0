/**
 * Who may change each field of a person's record. The person and operators change all of them.
 *
 * A field that a request can carry does not compile until it has a row in `fieldRules`.
 * Source: docs/internals/spec.md PERMIT7, PERMIT12.
 */

import { isEqual } from 'es-toolkit'
import { subscriptionOf } from '../../../protocol/auctions/web-push.ts'
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { SaleId } from '../../../protocol/ids.ts'
import { isStandIn, sharesWord } from '../../../protocol/office/same-guest.ts'
import { wantsTexts } from '../../../protocol/office/text-kinds.ts'
import { type Cluster, type PersonView, reads } from '../../../state-cluster/index.ts'
import { refuseLink } from '../../engine/access/link-confinement.ts'
import { may } from '../../engine/access/policy.ts'
import { refuseRole, type Verdict } from '../../engine/access/rules.ts'
import type { Identity } from '../../engine/auth/auth.ts'
import { actsAs } from '../../engine/auth/caller.ts'
import {
  isAccountInUse,
  isManagedBy,
  isUsedOnlyIn,
  mayHandOver,
  mayStopTexts,
} from '../directory/account-use.ts'
import { listOpenBooks } from '../directory/open-orders.ts'

type Fields = Required<HttpBodyOf<'changeBuyer'> & Omit<HttpBodyOf<'registerBuyer'>, 'sale'>>
export type RecordChanges = Partial<Fields>

interface Edit {
  readonly cluster: Cluster
  readonly caller: Identity
  readonly person: PersonView
}

type Rule<Value> = (edit: Edit, value: Value) => Verdict | Promise<Verdict>

interface FieldRule<Value> {
  /** For a token from a clerk's link. The clerk may have kept a copy, so it directs no goods, money or messages elsewhere. */
  readonly link: Rule<Value>
  /** For staff who may see the person, but are no operators. */
  readonly staff: Rule<Value>
}

const allow = (): Verdict => undefined

/** A name that is no correction gives the record to somebody else. */
export const isOtherName = (person: PersonView, name: string): boolean =>
  !isStandIn(person.name) && !sharesWord(name, person.name)

// ── A clerk's link ─────────────────────────────────────────────────────────────────────────────────────

async function refuseInUse({ cluster, person }: Edit, what: string): Promise<Verdict> {
  return (await isAccountInUse(cluster, person))
    ? refuseLink(`cannot change ${what} of an account that is in use`)
    : undefined
}

async function refuseOutsideSale({ caller, cluster, person }: Edit): Promise<Verdict> {
  return (await isUsedOnlyIn(cluster, person, caller.link?.saleId as SaleId))
    ? undefined
    : refuseLink('cannot change the messages of an account that is used outside its sale')
}

/** The rule of a webhook's address. A push subscription ends with the link. */
export const refuseLinkWebhook = (url: string): Verdict =>
  subscriptionOf(url) === undefined ? refuseLink('cannot add a webhook') : undefined

// ── Staff ──────────────────────────────────────────────────────────────────────────────────────────────

async function refuseUnmanaged({ caller, cluster, person }: Edit): Promise<Verdict> {
  if (await isManagedBy(cluster, caller, person)) return undefined
  return refuseRole(
    'only the person or an operator can change these details: you can change a guest whom you added, until they sign in by e-mail or bid outside your sales',
  )
}

async function refuseHandover(edit: Edit): Promise<Verdict> {
  if (await mayHandOver(edit.cluster, edit.caller, edit.person)) return refuseUnmanaged(edit)
  return refuseRole(
    'only the person or an operator can change the address of somebody who has signed in by e-mail, bid, saved a card or has money elsewhere, or give them a different name',
  )
}

/** Staff with one of these handle a purchase's money or its order. */
const handlesPurchases = ['money.read', 'collection.record', 'lots.manage'] as const

/** While a purchase is open, a new postal address sends its lot elsewhere. */
async function refuseRedirection({ caller, cluster, person }: Edit): Promise<Verdict> {
  if (person.postalAddress === undefined) return undefined

  for (const bookId of await listOpenBooks(cluster, person.id)) {
    const { book } = await cluster.read(reads.billingBook, { bookId })
    if (!handlesPurchases.some((permission) => may(caller, permission, book)))
      return refuseRole(
        'this person has a purchase that is still open, so only they, signed in with a code, or staff who handle its money or its order can replace the postal address',
      )
  }
  return undefined
}

/** Whoever registered the person may have kept the token, and could also sign in through a new e-mail address or number. */
async function refuseKeptToken(edit: Edit, { email, phone, postalAddress }: RecordChanges): Promise<Verdict> {
  const { person } = edit
  const pairs = [
    [postalAddress, person.postalAddress],
    [email, person.email],
    [phone, person.phone],
  ]
  const isChanged = pairs.some(([given, stored = '']) => given !== undefined && given !== stored)
  return isChanged ? await refuseRedirection(edit) : undefined
}

const refuseOwnChoice = (what: string): Verdict => refuseRole(`only the buyer or an operator can ${what}`)

// ── The fields ─────────────────────────────────────────────────────────────────────────────────────────

/** Each rule is asked only if the value differs from the stored one. */
const fieldRules: { readonly [Field in keyof Fields]: FieldRule<Fields[Field]> } = {
  email: {
    link: (edit) =>
      edit.person.emailStatus === 'vouched'
        ? refuseLink('cannot change a confirmed address')
        : refuseInUse(edit, 'the address'),
    staff: refuseHandover,
  },
  name: {
    link: (edit, name) =>
      isOtherName(edit.person, name)
        ? refuseLink('cannot give an account another name')
        : refuseInUse(edit, 'the name'),
    staff: (edit, name) => (isOtherName(edit.person, name) ? refuseHandover(edit) : refuseUnmanaged(edit)),
  },
  phone: {
    link(edit) {
      if (edit.person.mobile?.status === 'verified') return refuseLink('cannot change a confirmed number')
      return edit.person.phone === undefined ? undefined : refuseInUse(edit, 'the number')
    },
    staff: refuseUnmanaged,
  },
  postalAddress: {
    link: (edit) =>
      edit.person.postalAddress === undefined
        ? refuseInUse(edit, 'the postal address')
        : refuseLink('cannot replace a postal address'),
    staff: async (edit) => (await refuseUnmanaged(edit)) ?? (await refuseRedirection(edit)),
  },
  language: { link: allow, staff: refuseUnmanaged },
  mailOptOut: {
    link: refuseOutsideSale,
    staff: (edit, optsOut) => (optsOut ? refuseUnmanaged(edit) : refuseOwnChoice('undo an unsubscribe')),
  },
  interestNotices: {
    link: refuseOutsideSale,
    staff: (edit, isOn) =>
      isOn ? refuseOwnChoice('ask for notices of matching auctions') : refuseUnmanaged(edit),
  },
  interests: { link: refuseOutsideSale, staff: () => refuseOwnChoice('choose interests') },
  // Turning texts on has conditions of its own, for every caller (texts/consent.ts).
  texts: {
    link: (edit, isOn) => (isOn ? undefined : refuseOutsideSale(edit)),
    staff: async ({ caller, cluster, person }, isOn) =>
      isOn || (await mayStopTexts(cluster, caller, person))
        ? undefined
        : refuseOwnChoice('turn these texts off'),
  },
  endpoint: {
    link: (edit, url) => (url === '' ? refuseOutsideSale(edit) : refuseLinkWebhook(url)),
    staff: () => refuseOwnChoice('set a webhook'),
  },
  // The address that is vouched for has its own row, if it is new.
  vouch: { link: () => refuseLink('cannot vouch for an address'), staff: allow },
}

/** The stored value of each field, as a request would state it. */
async function readStored({ cluster, person }: Edit): Promise<Fields> {
  const {
    email = '',
    id: buyerId,
    language = 'en',
    mailOptOut,
    name,
    phone = '',
    postalAddress = '',
  } = person
  const { endpoint = '', interests = [] } = (await cluster.read(reads.buyer, { buyerId })) ?? {}
  return {
    email,
    name,
    phone,
    postalAddress,
    language,
    mailOptOut,
    interestNotices: person.interestNotices === true,
    interests: interests.toSorted(),
    texts: wantsTexts(person),
    endpoint,
    vouch: false,
  }
}

/** Resolves with the refusal of the first field that the caller may not change. Rejects with `ClusterError`. */
export async function refuseRecordChange(
  cluster: Cluster,
  caller: Identity,
  person: PersonView,
  changes: RecordChanges,
): Promise<Verdict> {
  if (may(caller, 'people.manage')) return undefined

  const edit = { cluster, caller, person }
  if (caller.link === undefined && actsAs(caller, person.id)) {
    if (changes.vouch === true) return refuseRole('only staff can vouch for an address')
    return caller.fromStaff ? await refuseKeptToken(edit, changes) : undefined
  }

  const stored = await readStored(edit)
  for (const field of Object.keys(fieldRules) as (keyof Fields)[]) {
    const refusal = await refuseField(edit, field, changes[field], stored[field])
    if (refusal !== undefined) return refusal
  }
  return undefined
}

/** A form sends every field, and only those that differ need permission. */
function refuseField<Field extends keyof Fields>(
  edit: Edit,
  field: Field,
  value: Fields[Field] | undefined,
  stored: Fields[Field],
): Verdict | Promise<Verdict> {
  if (value === undefined || isEqual(value, stored)) return undefined
  return fieldRules[field][edit.caller.link === undefined ? 'staff' : 'link'](edit, value)
}

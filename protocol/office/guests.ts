/**
 * Schemas of the `/people` routes, with which staff find people, add a walk-in and import a guest list.
 *
 * Source: docs/reference/protocol.md, "People".
 */

import { z } from 'zod'
import { count, list, saleId, subjectId } from '../values/fields.ts'
import { textDetails } from './texts.ts'

/** Guests, or rows of results, in one import request. A client sends a longer list in batches. */
export const guestsPerImportMax = 100

const seatText = z.string({ error: 'must be text' }).exactOptional()

/** What a guest list says about a person in one sale. Only that sale's staff and the person can read it. */
export const seatShape = { table: seatText, party: seatText, notes: seatText }

const personBody = z.strictObject({
  id: subjectId,
  name: z.string(),
  email: z.string().exactOptional(),
  phone: z.string().exactOptional(),
  postalAddress: z.string().exactOptional(),
  emailStatus: z.enum(['unverified', 'vouched', 'verified']).exactOptional(),
  ...textDetails,
  paddle: count.exactOptional().describe('The paddle number in the requested sale'),
  sharedPaddle: z
    .strictObject({ number: count, names: list(z.string()) })
    .exactOptional()
    .describe('The linked people whom the caller may see. A new number applies to them too'),
  ...seatShape,
  paddleStatus: z.enum(['waiting', 'approved', 'refused', 'blocked']).exactOptional(),
  invitedAt: count
    .exactOptional()
    .describe('When the latest invitation was queued: to the requested sale, or for an operator to any'),
  bouncedAt: count
    .exactOptional()
    .describe('When the mail server refused a message to this address, if none has arrived since'),
  addressRefused: z
    .literal(true)
    .exactOptional()
    .describe(
      'The mail server refused the address itself, so it gets no news by e-mail. Invitations, bills, corrections and alerts about its owner’s bids are still tried',
    ),
  blocked: z.boolean().describe('Blocked from all sales, or from the requested sale'),
})
export type PersonBody = z.infer<typeof personBody>

/** 201 of POST /people. */
export const personAddedBody = personBody

const listedPerson = personBody.extend({
  arrivedAt: count.exactOptional().describe('When the person was checked in at the requested sale'),
  isReplaced: z.literal(true).exactOptional().describe('A substitute has taken their seat in that sale'),
  matchingConsignor: z
    .string()
    .exactOptional()
    .describe(
      'The name of a consignor in that sale who has the same e-mail address. Needs `statements.read`',
    ),
  textObstacle: z
    .enum(['number', 'country'])
    .exactOptional()
    .describe('Why their phone cannot get texts: it is no mobile number, or its country is not allowed'),
})
export type ListedPerson = z.infer<typeof listedPerson>

/** 200 of GET /people. */
export const peopleBody = z.strictObject({
  people: list(listedPerson),
  next: z
    .string()
    .exactOptional()
    .describe('Pass as `after` to continue. A page may be empty and still have a `next`'),
})
export type PeopleBody = z.infer<typeof peopleBody>

const duplicateBody = personBody.extend({
  matches: list(z.enum(['email', 'phone', 'name'])).describe('The details that are the same'),
})
export type DuplicateBody = z.infer<typeof duplicateBody>

/** Part of the problem `likely_duplicate`. */
export const duplicatesBody = list(duplicateBody)

const guestResult = z.strictObject({
  outcome: z
    .enum(['added', 'joined', 'unchanged', 'refused', 'updated'])
    .describe(
      '`added`: a new person. `joined`: a known person who gets a paddle. `unchanged`: already there. `refused`: see `detail`. `updated`: already there, and corrected by `update`',
    ),
  id: subjectId.exactOptional().describe('Absent for a new person in a dry run'),
  paddle: count.exactOptional().describe('Absent in a dry run if the next free number will be used'),
  detail: z.string().exactOptional().describe('Why the guest was refused, or what to check'),
  textNumber: z
    .string()
    .nullable()
    .exactOptional()
    .describe(
      "In a dry run with texts set up: the row's phone in international form, or null if it cannot get texts",
    ),
  changes: list(
    z.strictObject({
      field: z.enum(['name', 'email', 'phone', 'postalAddress', 'table', 'party', 'notes']),
      before: z.string().exactOptional(),
      after: z.string(),
    }),
  )
    .exactOptional()
    .describe('The stored details that `update` changes, or would change'),
})
export type GuestResult = z.infer<typeof guestResult>

/** 200 of POST /people/import. */
export const peopleImportedBody = z.strictObject({
  dryRun: z.boolean(),
  results: list(guestResult).describe('One for each guest, in the order of the request'),
})
export type PeopleImportedBody = z.infer<typeof peopleImportedBody>

const text = z.string({ error: 'must be text' })
const flag = z.boolean({ error: 'must be true or false' })

/** The values are checked guest by guest, so that one bad row does not refuse the others. */
const guest = z.object(
  {
    name: text,
    email: text.exactOptional(),
    phone: text.exactOptional(),
    postalAddress: text.exactOptional(),
    paddle: z.number({ error: 'must be a number' }).exactOptional(),
  },
  { error: 'must be {name, email?, phone?, postalAddress?, paddle?}' },
)

const listedGuest = guest.extend({
  ...seatShape,
  refusesTexts: flag
    .exactOptional()
    .describe(
      "Send it without `phone`. With `update`, it ends a known guest's texts, or removes a number that has had none",
    ),
  sharesAddress: flag
    .exactOptional()
    .describe('The guest keeps `email` although somebody with another name has it too'),
  sharesPaddle: z
    .boolean()
    .exactOptional()
    .describe(
      'Links the guest to the holder of `paddle`. Default: true if another guest of this batch has that number',
    ),
  namesake: count
    .exactOptional()
    .describe(
      'How many other people with this name precede the guest in the whole list. Default: counted in this batch',
    ),
})
export type Guest = z.infer<typeof listedGuest>

export const guestBodies = {
  /** POST /people */
  addPerson: guest.extend({
    saleId: saleId
      .exactOptional()
      .describe('The sale in which the person gets a paddle. Required of sellers'),
    allowDuplicate: flag.exactOptional().describe('Adds the person even if they look like a known one'),
  }),
  /** POST /people/import */
  importPeople: z.object({
    people: z
      .array(listedGuest, { error: 'must be an array of guests' })
      .max(guestsPerImportMax, { error: `must have at most ${guestsPerImportMax} guests: send batches` }),
    saleId: saleId.exactOptional().describe('The sale in which the guests get paddles. Required of sellers'),
    update: flag
      .exactOptional()
      .describe('Adds and corrects the details of known guests. A verified address is never replaced'),
    dryRun: flag.exactOptional().describe('Reports what would happen and changes nothing'),
  }),
} as const

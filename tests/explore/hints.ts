/**
 * Rules that the schemas do not state. Most operations need no hint: add one when a walk lists an operation that never succeeded.
 */
import { range } from 'es-toolkit'
import { commitmentOf } from '../../protocol/auctions/commitments.ts'
import { auctionFormats, factsOfFormat } from '../../protocol/auctions/formats.ts'
import { httpBodies } from '../../protocol/http/http-bodies.ts'
import type { OperationId } from '../../protocol/operations/index.ts'
import type { Caller, Json } from './steps.ts'
import type { Values } from './values.ts'

const oneOf =
  (...choices: readonly Json[]) =>
  ({ random }: Values): Json =>
    random.pick(choices)
const drawEmail = ({ random }: Values): string => `guest${random.below(40)}@example.invalid`
const drawLotNumber = ({ random }: Values): string => `${1 + random.below(900)}${random.pick(['', '', 'A'])}`
const leaveOut = (): undefined => undefined

/** By field name, in any request. */
export const fieldHints: Readonly<Record<string, (values: Values) => Json>> = {
  email: drawEmail,
  contactEmail: drawEmail,

  phone: oneOf('+34 600 123 456', '555-0100'),
  texts: oneOf(undefined, undefined, undefined, true),
  accountSid: oneOf(`AC${'0'.repeat(32)}`),
  currency: oneOf('USD', 'JPY', 'KWD'),
  timeZone: oneOf('UTC', 'Pacific/Chatham', 'America/St_Johns'),
  tags: oneOf([], ['clocks'], ['clocks', 'art']),
  interests: oneOf([], ['clocks']),
  interestNotices: oneOf(undefined, true, true, false),
  auctioneers: oneOf([], ['sue']),
  reference: ({ random }) => `r${random.below(1_000)}`,
  item: oneOf({}, { description: 'Brass\n"mint"', weight: 0.1 + 0.2 }, { fairValue: 333 }),
  private: (values) => ({ consignor: values.recall('consignorCode') }),
  base: oneOf('A'),
  quote: oneOf('B'),
  asset: oneOf('A', 'B'),
  coverPicture: (values) =>
    values.recall('upload') && { url: `/pictures/uploads/${values.recall('upload')}` },
  sections: oneOf(undefined, [
    { id: 'wine', title: 'Wine', mode: 'silent' },
    { id: 'stage', title: 'Stage', mode: 'live' },
  ]),
  section: oneOf(undefined, undefined, undefined, 'wine', 'stage'),
  closingGroup: oneOf(undefined, 'Gates', 'Ñandú & "Sons" <b>'),
  format: leaveOut,
  formatTerms: leaveOut,
  recipientId: (values) => (values.random.chance(0.2) ? values.recall('buyer') : undefined),
  // These would refuse most later registrations, or extend lots at a restart.
  requiredContact: oneOf([]),
  outageExtensionMinMs: leaveOut,
  outageThresholdMs: leaveOut,
  recoveryMs: leaveOut,
}

/** A request before it is sent. */
export interface Draft {
  readonly params: Record<string, Json>
  readonly query: Json
  readonly body: Json
  caller: Caller | undefined
}

type Hint = (draft: Draft, values: Values) => void

const set =
  (part: 'body' | 'params' | 'query', draw: (values: Values) => object): Hint =>
  (draft, values) =>
    void Object.assign(draft[part], draw(values))

const chooseFormat: Hint = ({ body }, values) => {
  body.format = values.random.pick(Object.keys(auctionFormats))
  body.formatTerms = {}
  for (const name of ['buyNow', 'reserve', 'softClose', 'bidsOnLadder'])
    if (values.random.chance(0.9)) delete body[name]
  for (const [name, term] of Object.entries(factsOfFormat(body.format).terms)) {
    const schema =
      term.kind === 'choice' ? { enum: term.of } : { type: 'integer', minimum: term.min, maximum: term.max }
    if (!term.isOptional || values.random.chance(0.5))
      body.formatTerms[name] = values.draw(schema, `own${name}`)
  }
}

const asOwner: Hint = (draft) => {
  draft.caller = { role: 'seller', subject: 'sam' }
}

const sealedBid = { amount: 12_345, nonce: 'a'.repeat(32) }
const inMarket = set('params', (values) => ({ market: values.recall('market') }))
const newOrder = set('body', ({ random }) => ({ number: 1 + random.below(10 ** 6) }))

/** By operation. A hint changes the request that was drawn from the schema. */
export const operationHints: Readonly<Partial<Record<OperationId, Hint>>> = {
  createSale: asOwner,
  setLetter: set('body', () => ({ subject: '<b>{sale}</b>', text: 'Dear {name},\n\n{amount}' })),
  announceSale: set('body', ({ random }) => ({ email: random.chance(0.2) })),
  createAuction(draft, values) {
    asOwner(draft, values)
    if (values.random.chance(0.8)) chooseFormat(draft, values)
  },
  createLot(draft, values) {
    if (values.random.chance(0.1)) chooseFormat(draft, values)
    draft.body.lot = drawLotNumber(values)
  },
  batchLots: set('body', (values) => ({
    lots: range(values.random.pick([1, 3, 20])).map(() => ({
      ...values.drawFrom(httpBodies.createAuction),
      lot: drawLotNumber(values),
    })),
  })),
  commitBid({ body, caller, params }) {
    body.commitment = commitmentOf({ ...sealedBid, auctionId: params['id'], bidder: caller?.subject } as Json)
  },
  // A blocked or suspended bidder wastes many later steps.
  blockBidder: set('body', ({ random }) => ({ blocked: random.chance(0.2) })),
  configureAccount: set('body', ({ random }) => ({ suspended: random.chance(0.1) })),
  approvePledge: set('params', (values) => {
    const pledgeId = String(values.recall('waitingPledge') ?? values.recall('donation'))
    return { id: pledgeId.split(':')[0], pledgeId }
  }),
  undoCheckIn: set('params', (values) => ({ subject: values.recall('buyer') })),
  showReach({ caller, params }) {
    params['id'] = caller?.subject
  },
  listBills({ caller, params }) {
    params['id'] = caller?.subject
  },
  revealBid: set('body', () => sealedBid),
  linkPeople: set('body', (values) => ({ bidderId: values.recall('buyer'), withId: values.recall('buyer') })),
  swapPaddles: set('body', (values) => ({
    paddle: 1 + values.random.below(4),
    withPaddle: 1 + values.random.below(4),
    move: values.random.chance(0.5) ? [] : [values.recall('donation') ?? 'none'],
  })),
  unlinkPerson: set('params', (values) => ({ subject: values.recall('buyer') })),
  listSellerStatements: set('params', (values) => ({ subject: values.recall('buyer') })),
  copySale({ body }, { random }) {
    for (const name of ['opensAt', 'closesAt']) if (random.chance(0.8)) delete body[name]
  },
  moveSale: set('body', ({ random }) => {
    const from = Date.now()
    return { from, to: from + random.pick([-28, -1, 1, 28, 200]) * 86_400_000 }
  }),
  moveLots(draft, values) {
    asOwner(draft, values)
    draft.body.to = values.recallAnywhere('sale')
    if (values.random.chance(0.7)) delete draft.body.lots
  },
  sellSecond: set('body', ({ random }) => ({ paddle: 1 + random.below(4) })),
  mergePaddles: set('body', ({ random }) => ({ from: 1 + random.below(4) })),
  addConsignor(draft, values) {
    asOwner(draft, values)
    draft.body.code = `c${values.random.below(1_000)}`
  },
  redeemSignInCode: set('body', (values) => ({ code: values.recall('signIn') })),
  sendTestMail: set('body', (values) => ({ to: drawEmail(values) })),
  finishEmailSignIn: set('body', (values) => ({ ...values.recall('mailedCode') })),
  checkEmailCode: set('body', (values) => ({ ...values.recall('mailedCode') })),
  chooseAccount: set('body', (values) => ({ ...values.recall('accountChoice') })),
  previewInvitation: set('body', (values) => ({ invitation: values.recall('invitationKey') })),
  acceptInvitation: set('body', (values) => ({ invitation: values.recall('invitationKey') })),
  mergePeople: set('body', (values) => ({ duplicateId: values.recall('buyer'), version: undefined })),
  showUnsubscribe: set('params', (values) => ({ ...values.recall('unsubscribeLink') })),
  unsubscribe: set('params', (values) => ({ ...values.recall('unsubscribeLink') })),
  // The walk's own staff must stay signed in.
  revokeTokens: set('body', ({ random }) => ({ subject: `former${random.below(9)}` })),
  // A later time would fire timers.
  shiftClock: set('body', () => ({ to: Date.now() })),
  createMarket: set('body', ({ random }) => ({ id: `market${random.below(2)}` })),
  // A slow restart would start a volatility auction (PHASE4), which the walk would take for a read that changed.
  createBook: set('body', (values) => ({
    id: `${values.recall('market')}:${values.random.below(2)}`,
    dynamicBandPpm: 0,
    volatilityMs: 0,
  })),
  moveFunds: set('body', ({ random }) => ({ id: `transfer${random.bits()}` })),
  showOwnAccount: inMarket,
  showAccount: inMarket,
  placeOrder: newOrder,
  replaceOrder: newOrder,
  readStream: set('params', () => ({ kind: 'house' })),
  readStreamOf({ params }, values) {
    params['id'] = values.recall(params['kind'], 'buyer')
  },
  showTile: set('params', () => ({ rest: '0/000.p/1' })),
}

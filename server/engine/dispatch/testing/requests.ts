/**
 * The requests of the access table, derived from the registry of operations.
 *
 * A path's parameters are filled from the scene, and a body's required fields from `fieldValues`. An operation that needs
 * more has an entry in `special`. Its key is the operation's id, or the id and a label for an additional row.
 */
import type { z } from 'zod'
import { httpBodies } from '../../../../protocol/http/http-bodies.ts'
import { operations } from '../../../../protocol/operations/index.ts'
import type { Operation } from '../../../../protocol/operations/operation.ts'
import { lotTerms, type Scene } from './scene.ts'

interface Parts {
  readonly params?: Readonly<Record<string, string>>
  readonly query?: string
  readonly body?: object
}

type Find = (scene: Scene) => string | Promise<string>
type Describe = (scene: Scene) => Parts | Promise<Parts>

/** What `:id` names, by the first part of the path. */
const ids: Readonly<Record<string, Find>> = {
  sales: (scene) => scene.sale(),
  auctions: (scene) => scene.lot(),
  auction: (scene) => scene.lot(),
  share: (scene) => scene.lot(),
  buyers: (scene) => scene.buyer(),
  people: (scene) => scene.invoice().then(scene.buyer),
  invoices: (scene) => scene.invoice(),
  purchases: (scene) => scene.purchase(),
  offers: (scene) => scene.offer(),
  staff: (scene) => scene.staff(),
  consignors: (scene) => scene.server.consignorId,
  'payment-problems': (scene) => scene.invoice(),
  'after-sale': () => 'order',
}

const otherParams: Readonly<Record<string, Find>> = {
  consignorId: (scene) => scene.soldLot().then(() => scene.server.consignorId),
  expenseId: (scene) => scene.expense(),
  paymentId: (scene) => scene.payment(),
  payoutId: (scene) => scene.payout(),
  noteId: (scene) => scene.creditNote(),
  lineId: (scene) => scene.line(),
  appealId: (scene) => scene.appeal(),
  itemId: (scene) => scene.item(),
  auctionId: (scene) => scene.lot(),
  lot: () => '1',
  subject: () => 'buyer',
}

const fieldValues: Readonly<Record<string, unknown>> = {
  ...lotTerms,
  amount: 100,
  price: 1_000,
  byMs: 1_000,
  paddle: 1,
  lot: '9',
  bidderId: 'buyer',
  subject: 'nobody',
  name: 'Nat',
  text: 'Going',
  reason: 'A mistake',
  reference: 'r1',
  description: 'Transport',
  method: 'cash',
  accept: true,
  email: 'nat@example.org',
  code: '123456',
  url: 'https://example.org/',
  marketId: 'none',
  bookId: 'none:none',
  number: 1,
  side: 'buy',
  quantity: 1,
  order: 1,
  upTo: 1,
}

const withBody = (body: object) => (): Parts => ({ body })
const withQuery = (query: string) => (): Parts => ({ query })
const on =
  (find: Find, body: object = {}): Describe =>
  async (scene) => ({ params: { id: await find(scene) }, body })
const onDraft = on((scene) => scene.draftLot().then(scene.draft))
const onSold = on((scene) => scene.soldLot())
const onSoldSale = on((scene) => scene.saleWithPurchase())
const onGuest = on((scene) => scene.guest())
const onStream = (kind: string, find: Find) => async (scene: Scene) => ({
  params: { kind, id: await find(scene) },
})
const guest = { name: 'Nat', allowDuplicate: true }

const special: Readonly<Record<string, Describe>> = {
  createAuction: withBody(lotTerms),
  createLot: withBody(lotTerms),
  setLetter: withBody({ subject: 'Thank you', text: 'Thank you.' }),
  'showLetter to donors': () => ({ params: { kind: 'donors' } }),
  editAuction: withBody({ title: 'A watch' }),
  announceSale: withBody({ text: 'Ten minutes left' }),
  switchProjector: withBody({ screen: 'lot' }),
  extendSale: withBody({ byMs: 60_000 }),
  moveSale: withBody({ from: Date.UTC(2040, 0, 1), to: Date.UTC(2040, 0, 2) }),
  reopenSale: withBody({ forMs: 60_000, reason: 'Closed too early' }),
  async resumeSale(scene) {
    await scene.server.send('seller', 'POST', `/sales/${await scene.sale()}/pause`, {})
    return {}
  },
  editSale: withBody({ title: 'Watches' }),
  batchLots: withBody({ lots: [{ ...lotTerms, lot: '9' }] }),
  removeSale: on((scene) => scene.emptySale()),
  reopenLot: onSold,
  placeBid: async (scene) => ({ body: { auctionId: await scene.lot(), amount: 1_000 } }),
  placeFloorBid: withBody({ paddle: 1, amount: 1_000 }),
  setAskingBid: withBody({ amount: 2_000 }),
  commitBid: withBody({ commitment: '0'.repeat(64) }),
  revealBid: withBody({ nonce: '0'.repeat(32) }),
  admitBidder: withBody({ status: 'approved' }),
  'admitBidder tax exemption': withBody({ taxExempt: true }),
  recordDeposit: withBody({ kind: 'received' }),
  blockBidder: withBody({ bidderId: 'nobody' }),
  listPurchases: onSoldSale,
  'listPurchases of a paddle': withQuery('paddle=1'),
  listAuctionPurchases: onSold,
  donate: async (scene) => ({ body: { appealId: await scene.appeal() } }),
  'donate for a paddle': async (scene) => ({ body: { appealId: await scene.appeal(), paddle: 1 } }),
  orderItem: async (scene) => ({ body: { itemId: await scene.item() } }),
  'orderItem for a paddle': async (scene) => ({ body: { itemId: await scene.item(), paddle: 1 } }),
  listDonations: on((scene) => scene.donation().then(scene.sale)),
  listItemOrders: on((scene) => scene.itemOrder().then(scene.sale)),
  cancelDonation: async (scene) => ({ params: { pledgeId: await scene.donation() } }),
  cancelItemOrder: async (scene) => ({ params: { pledgeId: await scene.itemOrder() } }),
  checkIn: async (scene) => ({ body: { bidderId: await scene.guest(), again: true } }),
  undoCheckIn: async (scene) => ({ params: { subject: await scene.guest() } }),
  previewAct: withQuery('act=block'),
  async approvePledge(scene) {
    const held = await scene.server.arrange('buyer', `/sales/${await scene.sale()}/donations`, {
      amount: 9_000_000,
    })
    return { params: { pledgeId: String(held['id']) } }
  },
  correctPurchase: withBody({ price: 900 }),
  holdPurchase: withBody({ reason: 'Chipped' }),
  makeOffer: on((scene) => scene.unsoldLot(), { bidderId: 'buyer' }),
  relistAuction: on((scene) => scene.unsoldLot(), { durationMs: 60_000 }),
  swapPaddles: withBody({ paddle: 1, withPaddle: 2, dryRun: true }),
  linkPeople: withBody({ bidderId: 'rival', withId: 'buyer', dryRun: true }),
  hideSale: withBody({ hidden: false }),
  moveLots: async (scene) => ({ body: { to: await scene.emptySale() } }),
  returnLots: withBody({ lots: ['1'] }),
  restoreLots: withBody({ lots: ['1'] }),
  sellSecond: on((scene) => scene.soldLot(), { paddle: 2 }),
  setPlatformFee: withBody({ fee: null }),
  listSellerStatements: (scene) => ({ params: { subject: scene.server.sellerId } }),
  mergePaddles: withBody({ from: 1, into: 2 }),
  setStandingExemption: withBody({ taxExempt: true }),
  addConsignor: () => ({ body: { code: crypto.randomUUID().slice(0, 8), commission: { bands: [] } } }),
  'changeConsignor reprice': async (scene) => ({ body: { repriceSaleId: await scene.sale() } }),
  settleSale: onSoldSale,
  showStatementProof: async (scene) => {
    await scene.server.arrange('seller', `/sales/${await scene.saleWithPurchase()}/settlement`, {})
    return {}
  },
  issueInvoices: onSoldSale,
  listInvoices: on((scene) => scene.invoice().then(scene.sale)),
  listAuctionInvoices: on((scene) => scene.invoice().then(scene.soldLot)),
  listBuyerInvoices: on((scene) => scene.invoice().then(scene.buyer)),
  payAccount: on((scene) => scene.invoice().then(scene.sale)),
  // The buyer has debts from the scenes of other rows too.
  payCustomerAccount: async (scene) => ({ body: { saleIds: [await scene.sale()] } }),
  async setOff(scene) {
    const id = scene.server.consignorId
    const saleId = await scene.saleWithPurchase()
    await scene.server.arrange('seller', `/sales/${saleId}/paddles`, { bidderId: id, status: 'approved' })
    await scene.server.arrange('seller', `/sales/${saleId}/invoice-lines`, {
      bidderId: id,
      kind: 'shipping',
      amount: 10,
    })
    return { params: { id }, body: { saleIds: [saleId] } }
  },
  async undoCustomerTransfer(scene) {
    const payment = { amount: 1, method: 'cash', saleIds: [await scene.invoice().then(scene.sale)] }
    const { transferId } = await scene.server.arrange('seller', '/people/buyer/account/payments', payment)
    return { params: { transferId: String(transferId) } }
  },
  movePayment: withBody({ bidderId: 'nobody' }),
  issueCreditNote: withBody({ amount: 1 }),
  addInvoiceLine: withBody({ kind: 'shipping' }),
  'checkSavedCard of a bidder': withBody({ bidderId: 'buyer' }),
  resolvePaymentProblem: withBody({ action: 'dismiss' }),
  searchOffice: withQuery('q=1'),
  'listPeople in a sale': async (scene) => ({ query: `saleId=${await scene.sale()}` }),
  chooseAccount: withBody({ proof: 'forged', id: 'buyer' }),
  previewInvitation: withBody({ invitation: 'forged' }),
  acceptInvitation: withBody({ invitation: 'forged' }),
  mergePeople: async (scene) => ({ body: { duplicateId: await scene.guest(), dryRun: true } }),
  addPerson: withBody(guest),
  'addPerson to a sale': async (scene) => ({ body: { ...guest, saleId: await scene.sale() } }),
  importResults: withBody({
    results: [{ lot: '1', hammerPrice: 900, buyer: { name: 'Ida' } }],
    dryRun: true,
  }),
  importPeople: async (scene) => ({ body: { people: [{ name: 'Ida' }], saleId: await scene.sale() } }),
  'showBuyer guest': onGuest,
  changeBuyer: () => ({ body: { name: crypto.randomUUID() } }),
  'changeBuyer guest': on((scene) => scene.guest(), { name: 'Gustav' }),
  setSaleStaff: () => ({ params: { subject: 'volunteer' }, body: { jobs: ['door'] } }),
  'createBuyerSignInLink guest': onGuest,
  'inviteBuyer to a sale': async (scene) => ({ body: { saleId: await scene.sale() } }),
  settleDeadLetter: withBody({ id: 'none', action: 'drop' }),
  // This server has no `OfficeSetup`, so it refuses these without connecting anywhere.
  startTextSignIn: withBody({ phone: '+12025550143' }),
  checkTextCode: withBody({ phone: '+12025550143', code: '12345678' }),
  setUpTexts: withBody({
    accountSid: `AC${'0'.repeat(32)}`,
    from: '+12025550100',
    countries: ['US'],
    testTo: '+12025550143',
  }),
  setUpMail: withBody({ host: '127.0.0.1', port: 25, from: 'bids@example.org', testTo: 'nat@example.org' }),
  setUpBackup: withBody({ location: 'backup' }),
  turnOffSetup: withBody({ part: 'mail' }),
  sendTestMail: withBody({ to: 'nat@example.org' }),
  finishOidc: withBody({ query: 'code=1', state: 's', nonce: 'n', verifier: 'v' }),
  markOrder: withBody({ status: 'paid' }),
  markOrders: withBody({ orderIds: ['order'], status: 'packed' }),
  'exportTable bids': () => ({ params: { table: 'bids' } }),
  'downloadReport bids': () => ({ params: { report: 'bids' } }),
  noteReportRun: withBody({ file: 'a.csv', state: 'done', rows: 1, bytes: 1 }),
  createMarket: withBody({ id: 'market', feesTo: 'nobody' }),
  createBook: withBody({ id: 'none:none', base: 'A', quote: 'B' }),
  changePhase: withBody({ phase: 'halted', reference: undefined }),
  planPhases: withBody({ plan: [] }),
  moveFunds: withBody({ id: 'one', asset: 'A', direction: 'deposit' }),
  batchOrders: withBody({ bookId: 'none:none', requests: [{ type: 'cancel_order', number: 1 }] }),
  issueToken: withBody({ roles: ['bidder'] }),
  revokeTokens: withBody({ subject: 'nobody' }),
  configureHouse: withBody({ organisationName: 'The club' }),
  shiftClock: () => ({ body: { to: Date.now() } }),
  'readStream house': () => ({ params: { kind: 'house' } }),
  readStreamOf: onStream('account', (scene) => scene.buyer()),
  'readStreamOf draft': onStream('sale', (scene) => scene.draft()),
  proveConsistency: withQuery('from=1&to=1'),
  readAudit: withQuery('size=1'),
  showReceipt: withQuery('seq=1'),
}

/** Additional rows for the other kinds of thing that a path's `:id` can name. */
function listVariants(path: string): Record<string, Describe> {
  if (path.startsWith('/sales/:id')) return { draft: onDraft }
  if (!path.startsWith('/auctions/:id')) return {}
  return { draft: on((scene) => scene.draftLot()), standalone: on((scene) => scene.auction()) }
}

export interface Row {
  readonly label: string
  readonly operation: Operation
  build(scene: Scene): Promise<{ readonly path: string; readonly body: object | undefined }>
}

function toRow(label: string, operation: Operation, ...describers: (Describe | undefined)[]): Row {
  const build = async (scene: Scene) => {
    const params: Record<string, string> = {}
    const required = Object.entries<z.ZodType>(
      operation.body === undefined ? {} : httpBodies[operation.body].shape,
    )
      .filter(([, schema]) => schema._zod.optin !== 'optional')
      .map(([name]) => [name, fieldValues[name]])
    const body: object = Object.fromEntries(required)
    let query = ''
    for (const describe of describers) {
      const parts = await describe?.(scene)
      Object.assign(params, parts?.params)
      Object.assign(body, parts?.body)
      query = parts?.query ?? query
    }
    const parts = operation.path.split('/')
    for (const [at, part] of parts.entries()) {
      if (!part.startsWith(':')) continue
      const name = part.slice(1)
      const find = name === 'id' ? ids[parts[1] ?? ''] : otherParams[name]
      const value = params[name] ?? operation.parts?.[name]?.[0] ?? (await find?.(scene)) ?? '0'
      parts[at] = encodeURIComponent(value)
    }
    return { path: `${parts.join('/')}?${query}`, body: operation.body && body }
  }
  return { label, operation, build }
}

export const rows: readonly Row[] = Object.entries<Operation>(operations).flatMap(([id, operation]) => [
  toRow(id, operation, special[id]),
  ...Object.entries(listVariants(operation.path)).map(([name, variant]) =>
    toRow(`${id} ${name}`, operation, special[id], variant),
  ),
  ...Object.entries(special)
    .filter(([label]) => label.startsWith(`${id} `))
    .map(([label, describe]) => toRow(label, operation, describe)),
])

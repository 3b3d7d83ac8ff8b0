/** The other half of law 16: in the house's own sales, its people can do their jobs and its guests get their mail. */

import { difference } from 'es-toolkit'
import type { Json } from '../steps.ts'
import { isGuest, isOperator, type Name } from '../stories/cast.ts'
import type { Act, Refusal } from '../stories/stage.ts'
import { listNew, type Scene } from './episode.ts'
import { check, exempt, type Verdict } from './verdicts.ts'

export const ownPeopleRules = {
  permitted: "the house's staff have the permissions of their jobs",
  accepted: "the house's staff are not refused their jobs",
  signedIn: 'door staff can sign a new guest in',
  mailed: "the house's guests get their invoices",
  named: "no mail calls the house's sale an independent seller's",
}

const clerkNames = ['vera', 'carl'] as const

const atDoor = ['paddles.admit', 'paddles.approve']

/** As docs/reference/permissions.md lists them. A manager has these and more. */
const permissionsByJob: Readonly<Record<string, readonly string[]>> = {
  door: atDoor,
  clerk: [
    ...atDoor,
    'bids.enter',
    'catalogue.read',
    'desk.read',
    'lots.call',
    'lots.manage',
    'papers.print',
    'pledges.enter',
    'purchases.hold',
  ],
  cashier: [
    'money.read',
    'invoices.issue',
    'invoices.adjust',
    'payments.record',
    'cards.charge',
    'refunds.record',
    'collection.record',
    'pledges.enter',
    'purchases.hold',
  ],
}

const managersPermissions = [...Object.values(permissionsByJob).flat(), 'purchases.correct']

/** The sales that the house's own people have listed in the story's opening. */
const listOwnSales = ({ cast }: Scene): string[] =>
  ['gala', 'spring'].flatMap((name) => cast.ids.get(name) ?? [])

/** What the person must be able to do in the sale, by the jobs that an operator sees for them. */
async function listDue({ cast, stage }: Scene, name: Name, saleId: string): Promise<readonly string[]> {
  const { staff = [] } = (await stage.deployment.read(`/sales/${saleId}/staff`)).body
  const { jobs = [] } = staff.find(({ id }: Json) => id === cast.findId(name)) ?? {}
  return jobs.flatMap((job: string) =>
    job === 'manager' ? managersPermissions : (permissionsByJob[job] ?? []),
  )
}

async function* checkPermissions(scene: Scene): AsyncGenerator<Verdict> {
  const { acts, cast, saleId, stage } = scene
  if (acts.length === 0 || !listOwnSales(scene).includes(saleId)) return

  for (const name of clerkNames) {
    const due = await listDue(scene, name, saleId)
    if (due.length === 0 || cast.listDevices(name).length === 0) continue
    const { body, status } = await stage.send(name, 'GET', `/sales/${saleId}`)
    // Law 9 judges whether a token should have ended.
    if (status === 401) continue

    const missing = difference(due, body.permissions ?? [])
    yield check(ownPeopleRules.permitted, missing.length === 0, `${name} lacks ${missing} in ${saleId}`)
  }
}

/** A refusal because of who asks, and not because of what they ask for. */
const isForbidden = ({ code }: Partial<Refusal>): boolean =>
  /^(not_the_seller|role_missing):|has not chosen to hear from/.test(code ?? '')

/** Some fields need a further permission, which the refusal then names. So does linking a record that is in use (RECORD2). */
function namesOtherPermission({ code = '' }: Partial<Refusal>, due: readonly string[]): boolean {
  const named = code.includes('accounts is in use') ? ['payments.record'] : code.match(/\b[a-z]+\.[a-z-]+\b/g)
  return difference(named ?? [], due).length > 0
}

/** The permissions with which staff enter a bid, a win or a pledge under a paddle's number. */
const entryPermissions = ['bids.enter', 'pledges.enter', 'lots.call', 'purchases.correct', 'results.import']

const listActsIn = ({ past }: Scene, saleId: string): Act[] =>
  past.flatMap(({ acts }) => acts).filter(({ body, path }) => `${path} ${body.auctionId}`.includes(saleId))

const isStaffEntry = ({ actor, permission = '' }: Act): boolean =>
  actor !== undefined && !isGuest(actor) && entryPermissions.includes(permission)

/** Whether the story has put a bid or a purchase on the bill of one of these people. A bid that staff entered may be anybody's. */
function mayHaveBid(scene: Scene, saleId: string, ids: readonly string[]): boolean {
  const { before, cast } = scene
  const isTheirs = (id: string): boolean => ids.some((one) => before.shareBill(saleId, one, id))
  if (before.findSale(saleId)?.purchases.some(({ bidderId }) => isTheirs(bidderId))) return true

  return listActsIn(scene, saleId)
    .filter(({ name }) => name.endsWith('Bid'))
    .some(({ actor }) => actor === undefined || !isGuest(actor) || isTheirs(cast.findId(actor)))
}

/** Whether anybody has signed in to the person's account or a partner's, or their bill has a charge. */
function isInUse({ before, cast, past }: Scene, saleId: string, personId: string): boolean {
  const strangers = past.flatMap(({ acts }) => acts).filter(({ name }) => name === 'strangerSignsIn')
  const { donations = [], purchases = [] } = before.findSale(saleId) ?? {}
  const userIds = [
    ...[...cast.keys, ...strangers.map(({ body }) => body.device)].map(({ subject }) => subject),
    ...[...donations, ...purchases].map(({ bidderId }) => bidderId),
  ]
  return userIds.some((id) => before.shareBill(saleId, id, personId))
}

/** The permission that a request may need besides its own, because of what the story has done so far. */
function findFurtherPermission(scene: Scene, request: Act | Refusal, saleId: string): string | undefined {
  const { body, name } = request

  // Linked people see each other's maxima, so only an operator links somebody who has bid.
  if (name === 'linkPeople' && mayHaveBid(scene, saleId, [body.bidderId, body.withId])) return 'people.manage'

  // Staff may have made an entry under a wrong number (GUEST9).
  if (name === 'swapPaddles' && (body.move?.length > 0 || listActsIn(scene, saleId).some(isStaffEntry)))
    return 'purchases.correct'

  // New details could hand an account that is in use to somebody else (RECORD2).
  const hasDetails = [body.name, body.email, body.phone].some((detail) => detail !== undefined)
  return name === 'checkIn' && hasDetails && isInUse(scene, saleId, body.bidderId)
    ? 'people.manage'
    : undefined
}

async function* checkRequests(scene: Scene, names: readonly Name[]): AsyncGenerator<Verdict> {
  const { acts, before, refusals } = scene
  for (const request of [...acts, ...refusals]) {
    const { actor, body, name, path, permission = '' } = request
    const refusal: Partial<Refusal> = request
    const saleId = listOwnSales(scene).find((id) => path.includes(id) || body.saleId === id)
    if (saleId === undefined || actor === undefined || !names.includes(actor)) continue

    const detail = `${actor} was refused ${name}: ${refusal.code}`
    // An operator holds every permission.
    if (isOperator(actor)) {
      yield check(ownPeopleRules.accepted, !isForbidden(refusal), detail)
      continue
    }

    const due = await listDue(scene, actor, saleId)
    const further = isForbidden(refusal) ? findFurtherPermission(scene, request, saleId) : undefined
    if (due.includes(permission) && !namesOtherPermission(refusal, due))
      yield further === undefined || due.includes(further)
        ? check(ownPeopleRules.accepted, !isForbidden(refusal), detail)
        : exempt(ownPeopleRules.accepted, `this ${name} may need ${further}`)

    // A record that is in use needs more than the door's job, and a new one cannot be in use.
    const [, , personId = ''] = decodeURIComponent(path).split('/')
    if (name === 'createBuyerSignInLink' && due.includes('paddles.admit') && !(personId in before.people))
      yield check(ownPeopleRules.signedIn, !isForbidden(refusal), detail)
  }
}

/** Issuing an invoice sends it, and so does a request to send it again. */
function listSentInvoices({ acts, after, before }: Scene): Json[] {
  const issued = acts.some(({ name }) => name === 'issueInvoices')
    ? listNew(before.invoices, after.invoices)
    : []
  const sentAgain = acts
    .filter(({ name }) => name === 'sendInvoice')
    .flatMap(({ path }) => after.findInvoice(decodeURIComponent(path.split('/')[2] ?? '')) ?? [])
  return [...issued.filter(({ balance }) => balance > 0), ...sentAgain]
}

function* checkMail(scene: Scene): Generator<Verdict> {
  const { after, before, mail } = scene
  const ownSales = listOwnSales(scene)

  for (const { bidderId, id, number, saleId } of listSentInvoices(scene)) {
    const address = after.findAddress(bidderId, 'money')
    if (
      !ownSales.includes(saleId) ||
      address === undefined ||
      before.findAddress(bidderId, 'money') !== address
    )
      continue
    const hasArrived = mail.some(
      ({ subject, text, to }) => to === address && `${subject} ${text}`.includes(number),
    )
    yield check(ownPeopleRules.mailed, hasArrived, `${address} got no mail about ${id}`)
  }

  const otherSales = after.sales.map(({ id }) => id).filter((id) => !ownSales.includes(id))
  for (const { isOfIndependentSeller, subject, text, to } of mail) {
    const isNamed = (id: string): boolean => text.includes(id)
    if (ownSales.some(isNamed) && !otherSales.some(isNamed))
      yield check(ownPeopleRules.named, !isOfIndependentSeller, `${to} reads that in "${subject}"`)
  }
}

export async function* ownPeopleCanWork(scene: Scene): AsyncGenerator<Verdict> {
  yield* checkMail(scene)
  yield* checkRequests(scene, ['olga', 'omar'])
  yield* checkPermissions(scene)
  yield* checkRequests(scene, clerkNames)
}

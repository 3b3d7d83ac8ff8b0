/**
 * Swaps this browser between the operator and Sam, the tour's bidder.
 *
 * Nothing here obtains a staff session. The only operator's token is the one with which this browser has signed in.
 * Source: docs/internals/spec.md TOUR1, TOUR2.
 */
import { effect, signal } from '@preact/signals'
import type { SubjectId } from '../../../protocol/ids.ts'
import { isOfDemo, isTourSale, tourBidder } from '../../../protocol/sales/demo.ts'
import { findTraits } from '../../../protocol/sales/sale-kinds.ts'
import { callRoute } from '../../core/api/call.ts'
import { HouseHttp, ProblemError } from '../../core/index.ts'
import { platform } from '../../core/platform.ts'
import type { App } from '../base/app.ts'
import { identityStore, usesOffice } from '../base/identity.ts'
import { isDemo, organisation } from '../base/organisation.ts'
import { hashOf, houseUrlOf, type Route } from '../base/route.ts'
import { localStore } from '../base/storage.ts'
import { language } from '../base/text.ts'
import { askToDiscard, unsavedForms } from '../base/unsaved.ts'

export type Role = 'bidder' | 'auctioneer' | 'organiser'

const identities = identityStore(localStore, houseUrlOf(location.href))

/** Changes whenever the stored identity may have. */
const revision = signal(0)
const noteChange = (): void => {
  revision.value += 1
}
window.addEventListener('storage', noteChange)

// The tour ends with its demo, although the same data and tokens may go on as a real deployment.
effect(() => {
  if (organisation.value && !isDemo.value) identities.keepOperator(undefined)
})

/** The token that opens the tour, or `undefined` in a browser that has not signed in as an operator. It acts like a signal. */
export function readOperatorToken(): string | undefined {
  void revision.value
  const identity = identities.read()
  return identity?.roles.includes('operator') ? identity.token : identity?.operatorToken
}

/** Makes requests as the operator, whoever the page shows. Returns `undefined` without a valid token, and deletes a refused one. */
export async function askAsOperator<Result>(
  app: App,
  ask: (operator: HouseHttp) => Promise<Result>,
): Promise<Result | undefined> {
  const token = readOperatorToken()
  if (token === undefined) return undefined

  try {
    const result = await ask(new HouseHttp({ ...platform, url: app.session.url, token: () => token }))
    // The reader may have signed out meanwhile, in this tab or another.
    return readOperatorToken() === token ? result : undefined
  } catch (error) {
    if (!(error instanceof ProblemError && error.problem.status === 401)) throw error
    if (readOperatorToken() === token) identities.keepOperator(undefined)
    noteChange()
    return undefined
  }
}

/** Staff have a role only on the pages that belong to one. */
export function findRole({ identity }: App, route: Route): Role | undefined {
  if (!usesOffice(identity)) return 'bidder'
  if (route.page === 'desk') return 'auctioneer'
  return route.page === 'manage' ? 'organiser' : undefined
}

const mayLeavePage = async (): Promise<boolean> => unsavedForms.size === 0 || (await askToDiscard())

/** Opens a page as Sam. A browser without the tour's token opens it as whoever it is. */
export async function goAsBidder(app: App, hash: string): Promise<void> {
  if (!app.identity?.roles.includes('operator')) return app.go(hash)
  if (!(await mayLeavePage())) return

  const { id, name } = tourBidder
  const issued = await askAsOperator(app, async (operator) => {
    const answer = await operator.issueToken({ subject: id, roles: ['bidder'], name })
    // Sam's e-mail is written in the reader's language.
    await operator.changeBuyer(id as SubjectId, { language })
    return answer
  })
  if (issued === undefined) return

  const operatorToken = readOperatorToken()
  app.signIn(issued.token, name, hash)
  identities.keepOperator(operatorToken)
  noteChange()
}

/** Returns the hash of a staff page. */
export type FindPage = (operator: HouseHttp) => Promise<string> | string

/** Opens a page as the operator. Returns false if this browser has no valid token for that. */
export async function goAsOperator(app: App, findPage: FindPage): Promise<boolean> {
  const hash = await askAsOperator(app, async (operator) => {
    // A page may need no request, and the token must be checked before it replaces Sam's.
    await callRoute(operator, 'GET /house')
    return await findPage(operator)
  })
  const token = readOperatorToken()
  if (hash === undefined || token === undefined) return false

  if (app.identity?.roles.includes('operator')) app.go(hash)
  else if (await mayLeavePage()) app.signIn(token, undefined, hash)
  return true
}

/** The page of a staff role, in the latest sale for it. Without such a sale, it is the office. */
export async function findStaffPage(operator: HouseHttp, role: Exclude<Role, 'bidder'>): Promise<string> {
  const { sales } = await callRoute(operator, 'GET /sales', { query: { newest: 200 } })
  const sale = sales.find((one) =>
    role === 'auctioneer' ? isTourSale(one) : isOfDemo(one) && findTraits(one).isFundraiser,
  )
  if (sale === undefined) return '#/office'

  const { id } = sale
  return hashOf(role === 'auctioneer' ? { page: 'desk', id } : { page: 'manage', id, section: 'evening' })
}

/** Until the first lot is sold, it is the office, where that lot's order will appear. */
export async function findLatestOrder(operator: HouseHttp): Promise<string> {
  const [order] = (await operator.saleOrders({ limit: 1 })).orders
  return order === undefined ? '#/office' : hashOf({ page: 'order', id: order.id })
}

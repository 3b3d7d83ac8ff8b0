/** HTTP calls for check-in, pledges that wait for staff, and self-checkout. */
import type { PledgeMadeBody } from '../../protocol/billing/giving.ts'
import type { BillsBody, CheckedOutBody, DoorBody, DoorGuestBody } from '../../protocol/door.ts'
import type { HttpRequestOf } from '../../protocol/http-bodies.ts'
import type { HttpQueryOf } from '../../protocol/http-queries.ts'
import type { RequestId } from '../../protocol/ids.ts'
import type { HouseHttp } from './http.ts'

type Http = Pick<HouseHttp, 'get' | 'send'>

const buildPath = (...parts: string[]): string => `/${parts.map(encodeURIComponent).join('/')}`

export const getDoor = (http: Http, saleId: string, query: HttpQueryOf<'door'> = {}): Promise<DoorBody> =>
  http.get(buildPath('sales', saleId, 'door'), query)

export const checkIn = (
  http: Http,
  saleId: string,
  request: HttpRequestOf<'checkIn'>,
  key?: RequestId,
): Promise<DoorGuestBody> => http.send('POST', buildPath('sales', saleId, 'arrivals'), request, key)

export const undoCheckIn = (http: Http, saleId: string, guestId: string): Promise<DoorGuestBody> =>
  http.send('DELETE', buildPath('sales', saleId, 'arrivals', guestId))

export const approvePledge = (http: Http, saleId: string, id: string): Promise<PledgeMadeBody> =>
  http.send('POST', buildPath('sales', saleId, 'pledges', id, 'approval'), {})

export const listBills = (http: Http, buyerId: string): Promise<BillsBody> =>
  http.get(buildPath('buyers', buyerId, 'bills'))

export const checkOut = (
  http: Http,
  saleId: string,
  request: HttpRequestOf<'checkOut'>,
): Promise<CheckedOutBody> => http.send('POST', buildPath('sales', saleId, 'self-checkout'), request)

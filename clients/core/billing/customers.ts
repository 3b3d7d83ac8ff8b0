/** Calls for customers' accounts across sales. */
import type {
  CustomerAccountBody,
  CustomerHistoryBody,
  CustomerTransferBody,
  DebtorsBody,
} from '../../../protocol/billing/customers.ts'
import type { HttpRequestOf } from '../../../protocol/http-bodies.ts'
import type { RequestId } from '../../../protocol/ids.ts'
import type { HouseHttp } from '../http.ts'

export const accountPath = (personId: string): string => `/people/${encodeURIComponent(personId)}/account`

export const listDebtors = (http: HouseHttp): Promise<DebtorsBody> => http.get('/debtors')

export const showAccount = (http: HouseHttp, personId: string): Promise<CustomerAccountBody> =>
  http.get(accountPath(personId))

export const showHistory = (http: HouseHttp, personId: string): Promise<CustomerHistoryBody> =>
  http.get(`${accountPath(personId)}/history`)

export function payCustomerAccount(
  http: HouseHttp,
  personId: string,
  payment: HttpRequestOf<'payCustomerAccount'>,
  key?: RequestId,
): Promise<CustomerTransferBody> {
  return http.send('POST', `${accountPath(personId)}/payments`, payment, key)
}

export function setOff(
  http: HouseHttp,
  personId: string,
  request: HttpRequestOf<'setOff'>,
  key?: RequestId,
): Promise<CustomerTransferBody> {
  return http.send('POST', `${accountPath(personId)}/set-offs`, request, key)
}

export function undoTransfer(
  http: HouseHttp,
  personId: string,
  transferId: string,
  why: HttpRequestOf<'undoCustomerTransfer'>,
  key?: RequestId,
): Promise<CustomerTransferBody> {
  return http.send(
    'POST',
    `${accountPath(personId)}/transfers/${encodeURIComponent(transferId)}/undo`,
    why,
    key,
  )
}

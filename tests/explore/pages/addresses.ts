/** The address of every page, taken from the router, so that a new page is explored without being listed. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { uniq } from 'es-toolkit'
import { hashOf, routeOf } from '../../../clients/web/base/route.ts'
import { root } from '../../support/processes.ts'
import type { Json } from '../steps.ts'

function isCanonical(hash: string): boolean {
  const route = routeOf(hash)
  const { id = 'ID', personId = 'PERSON' }: Json = route
  return id === 'ID' && personId === 'PERSON' && hashOf(route) === hash
}

/** Offers the router every word in its source, and keeps the addresses that it writes back unchanged. */
function listAddresses(): string[] {
  const source = readFileSync(join(root, 'clients/web/base/route.ts'), 'utf8')
  const words = uniq(source.match(/(?<=')[a-z-]+(?=')/g) ?? [])
  const pages = words.flatMap((word) => [`#/${word}`, `#/${word}/ID`]).filter(isCanonical)
  const sections = pages.flatMap((page) =>
    words.flatMap((word) => [`${page}/${word}`, `${page}/${word}/PERSON`]),
  )
  return ['#/', ...pages, ...sections.filter(isCanonical)]
}

/** `ID` and `PERSON` stand for ids. */
export const addresses: readonly string[] = listAddresses()

/** The kind of record that `ID` names. */
export function findRecordKind(address: string): 'invoice' | 'lot' | 'order' | 'sale' {
  if (address.startsWith('#/order/')) return 'order'
  if (/\/invoice\b/.test(address)) return 'invoice'
  return /^#\/(auction|audit|edit|receipt)\//.test(address) ? 'lot' : 'sale'
}

export const isForStaff = (address: string): boolean =>
  /^#\/(desk|edit|house|logs|manage|office|projector|reports|room|sell)\b/.test(address)

/** The way from a name to that person's page. */
import type { ComponentChildren, JSX } from 'preact'
import { usesOffice } from '../base/identity.ts'
import { hashOf, type Route } from '../base/route.ts'
import { useApp } from '../base/ui/app-context.ts'

/** With a sale, the page opens on the person's paddle, bids and bill in that sale. */
export const routeToPerson = (personId: string, saleId?: string): Route =>
  saleId === undefined
    ? { page: 'office', section: 'person', personId }
    : { page: 'manage', id: saleId, section: 'guests', personId }

interface PersonLinkProps {
  /** A person, a bidder without a record, a consignor, or an id that was merged into another. */
  readonly id: string | undefined
  readonly saleId?: string | undefined
  readonly children: ComponentChildren
}

/** Plain text if there is no id, or the reader has no access to the office. */
export function PersonLink({ id, saleId, children }: PersonLinkProps): JSX.Element {
  const { identity } = useApp()
  const name = <bdi class="office-name">{children}</bdi>
  if (id === undefined || !usesOffice(identity)) return name
  return <a href={hashOf(routeToPerson(id, saleId))}>{name}</a>
}

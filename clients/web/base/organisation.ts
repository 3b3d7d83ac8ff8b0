/** What every visitor may know about the organisation, and the title of the page that is shown. */
import { signal } from '@preact/signals'
import type { SignInMethodsBody } from '../../../protocol/http/page-answers.ts'
import type { HouseHttp } from '../../core/index.ts'
import { sentenceFor } from './app.ts'

export type Organisation = SignInMethodsBody['organisation']

/** `undefined` until it is known. */
export const organisation = signal<Organisation | undefined>(undefined)

/** An auction house has consignors, and no donors. */
export const isSaleroom = (): boolean => organisation.value?.kind === 'saleroom'

/** A charity is shown premiums, tax and consignors only when it asks for them. */
export const isCharity = (): boolean => organisation.value?.kind === 'charity'

/** The address that guests use, if one is configured. The organiser's own browser may be on `localhost`. */
export const publicUrl = signal<string | undefined>(undefined)

/** Whether guests can save a card and pay by card. */
export const takesCards = signal(false)

/** Whether the feature `invoices` is known to be on. A feature that is on stays on. */
export const keepsInvoices = signal(false)

/** Pages set it with `useTitle`. */
export const pageTitle = signal('')

export function setOrganisation(site: SignInMethodsBody): void {
  organisation.value = site.organisation
  publicUrl.value = site.publicUrl
  takesCards.value = site.cards === true
  keepsInvoices.value = site.featuresOff?.includes('invoices') !== true
}

/** If the server cannot be reached, the last known details stay. */
export async function loadOrganisation(http: HouseHttp): Promise<void> {
  try {
    setOrganisation(await http.signInMethods())
  } catch (error) {
    // Rethrows programming errors.
    sentenceFor(error)
  }
}

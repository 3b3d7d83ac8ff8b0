/** What every visitor may know about the organisation, and the title of the page that is shown. */
import { signal } from '@preact/signals'
import type { SignInMethodsBody } from '../../../protocol/http/page-answers.ts'
import type { App } from './app.ts'
import { featuresOn } from './features.ts'
import { followLive } from './follow-live.ts'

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

/** Whether e-mail is set up. */
export const sendsMail = signal(false)

/** Whether guests can get text messages. */
export const sendsTexts = signal(false)

/** Whether the whole deployment is a demo. */
export const isDemo = signal(false)

/** Pages set it with `useTitle`. */
export const pageTitle = signal('')

export function setOrganisation(site: SignInMethodsBody): void {
  // First, so that nobody sees a demo's organisation without this flag.
  isDemo.value = site.demo === true
  organisation.value = site.organisation
  featuresOn.value = site.featuresOn
  publicUrl.value = site.publicUrl
  takesCards.value = site.cards === true
  sendsMail.value = site.email
  sendsTexts.value = site.texts === true
}

/** Keeps these signals up to date for as long as the session lasts. */
export function followOrganisation(app: Pick<App, 'live'>, waitsForSocket: boolean): void {
  followLive(app, (http) => http.signInMethods(), setOrganisation, { waitsForSocket })
}

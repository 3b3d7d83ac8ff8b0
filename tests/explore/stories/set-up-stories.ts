/** Saved stories in which a house that is not set up as usual does its ordinary work. */
import { consignorRules } from '../laws/consignors.ts'
import { ownPeopleRules } from '../laws/own-people.ts'
import { reopeningRules } from '../laws/reopenings.ts'
import { type SavedStory, writeStory } from './saved-stories.ts'

/** Omar signs in at an identity provider and lists the sales. Vera and Carl have plain tokens. */
export const dayWithPlainTokens: SavedStory = {
  title: "a day of clerks with plain tokens, in the sales of a provider's operator",
  moves: writeStory([
    { name: 'welcomeGuest' },
    { name: 'sellInRoom', sale: 'spring' },
    { name: 'invoiceGuest', sale: 'spring' },
  ]).map((move) => ({ ...move, setUp: { lister: 'omar', clerks: 'plain', hasTwoRoles: true } })),
  rules: [ownPeopleRules.permitted, ownPeopleRules.accepted, ownPeopleRules.signedIn],
}

/** Lena has put Dee on the guest list, and Dee has never signed in. Ann has asked for her paddle. */
export const dayAfterDeparture: SavedStory = {
  title: 'a day after the colleague who listed the sale has left',
  moves: writeStory([
    { name: 'leaveStaff' },
    { name: 'sellToPaddle', guest: 'dee' },
    { name: 'win' },
    { name: 'issueInvoices' },
  ]).map((move) => ({ ...move, setUp: { lister: 'lena' } })),
  rules: [ownPeopleRules.mailed, ownPeopleRules.named],
}

/** The lots are sold and handed over under the last release's rules, and the newest rules must then protect them. */
export const dayOfUpgrade: SavedStory = {
  title: 'an upgrade in mid-sale',
  moves: writeStory([
    { name: 'win' },
    { name: 'takeLotHome', lot: '1' },
    { name: 'changeRate' },
    { name: 'win', guest: 'cy' },
    { name: 'upgrade' },
    { name: 'changeCode' },
    { name: 'correctPrice', lot: '1', fixed: { price: 9_000 } },
    { name: 'undoClose' },
  ]).map((move) => ({ ...move, setUp: { startsBeforeUpgrade: true, hasFee: false } })),
  rules: [
    'an upgrade changes no amount',
    consignorRules.listed,
    consignorRules.inherited,
    reopeningRules.left,
  ],
}

/** Release 0.12.0 has faults that were fixed later. Finding them there shows that the rules which guard against them look. */
import { afterAll, beforeAll, expect, test } from 'vitest'
import { removeFolder, temporaryFolder } from '../support/processes.ts'
import { lastRelease, unpackRelease } from '../support/releases.ts'
import { consignorRules } from './laws/consignors.ts'
import { ownPeopleRules } from './laws/own-people.ts'
import { reopeningRules } from './laws/reopenings.ts'
import { closeUndoneLate, termsChangedInMidSale } from './stories/afterthought-stories.ts'
import { listNeededSales } from './stories/opening.ts'
import { dayAfterDeparture, dayWithPlainTokens } from './stories/set-up-stories.ts'
import { Theatre } from './stories/stories.ts'

const faults = [
  {
    story: closeUndoneLate,
    laws: [3, 14],
    broken: [reopeningRules.left, reopeningRules.cancelled, reopeningRules.corrected],
  },
  {
    story: termsChangedInMidSale,
    laws: [3],
    broken: [consignorRules.inherited, consignorRules.listed, consignorRules.proceeds],
  },
  {
    story: dayWithPlainTokens,
    laws: [16],
    broken: [ownPeopleRules.permitted, ownPeopleRules.accepted, ownPeopleRules.signedIn],
  },
  { story: dayAfterDeparture, laws: [16], broken: [ownPeopleRules.mailed, ownPeopleRules.named] },
]

const folder = temporaryFolder()
let theatre: Theatre

beforeAll(async () => {
  theatre = await Theatre.open({ main: unpackRelease(lastRelease('0.13.0'), folder) })
})

afterAll(async () => {
  await theatre.close()
  removeFolder(folder)
})

for (const { broken, laws, story } of faults)
  test(`on release 0.12.0, ${story.title} breaks its rules`, { timeout: 900_000 }, async () => {
    const reports = await theatre.replay(story.moves, listNeededSales(story.moves), laws)
    expect(reports.map(({ rule }) => rule)).toEqual(expect.arrayContaining(broken))
  })

/** Guests save interests, and staff change what the lots are called and when the sale is. */
import { Random } from '../../../lib/runtime/random.ts'
import { isRunning } from '../laws/match-notices.ts'
import type { Json } from '../steps.ts'
import type { Move } from './moves.ts'
import type { Play, Stage } from './stage.ts'
import type { View } from './view.ts'

const dayMs = 86_400_000

function listRunningLots({ cast }: Stage, { sale }: Move, view: View): Json[] {
  const lots = view.findSale(cast.findId(sale))?.lots ?? []
  return lots.filter(isRunning)
}

/** Takes the last lot unless the move names one, because the first ones are being sold. */
async function editLot(stage: Stage, move: Move, view: View, edit: Json): Promise<void> {
  const lots = listRunningLots(stage, move, view)
  const lot = move.lot === undefined ? lots.at(-1) : lots.find(({ id }) => id.endsWith(`:${move.lot}`))
  if (lot !== undefined)
    await stage.act(move.staff, 'editAuction', `/auctions/${lot.id}`, { ...edit, reason: 'A closer look' })
}

/** A written story gives the form of a word in `fixed`, as in `{ form: 'Anti*' }`. */
function drawForm({ fixed, seed }: Move, forms: readonly string[], word: string): string {
  return (fixed?.form ?? new Random(seed).pick(forms)).replace('*', word)
}

export const interestPlays = {
  /** As on the account page. Bob is interested only in the maker, so he must not hear of a tag. */
  async saveInterests(stage, { guest }, view) {
    const { cast } = stage
    const person = view.people[cast.findId(guest)]
    // Without a token, the request would register somebody new.
    if (person === undefined || cast.listDevices(guest).length === 0) return

    const { maker, category } = cast.interestWords
    const interests = guest === 'bob' ? [maker] : [maker, `${category}s`]
    const { endpoint, name } = person
    await stage.act(guest, 'registerBuyer', '/buyers', { name, endpoint, interests, interestNotices: true })
  },

  async stopNotices(stage, { guest }) {
    await stage.act(guest, 'changeBuyer', `/buyers/${stage.cast.findId(guest)}`, { interestNotices: false })
  },

  /** A sale with a date and a place, and a lot for each interest. Every other one is live. */
  async publishFair(stage, { seed }) {
    const { cast } = stage
    if (cast.ids.has('fair')) return
    const atMs = Date.now() + 5 * dayMs
    const times = seed % 2 === 0 ? { closesAt: atMs } : { mode: 'live', opensAt: atMs }
    const terms = { title: 'fair', place: 'The Great Room', draft: true, ...times }
    const { id } = (await stage.send('olga', 'POST', '/sales', terms)).body

    const { category, maker } = cast.interestWords
    const lots = [
      { lot: '1', title: cast.createTitle('Clock'), tags: [`${category} & Spirits`] },
      { lot: '2', title: cast.createTitle(maker) },
      { lot: '3', title: cast.createTitle('Clock') },
    ].map((lot) => ({ ...lot, openingBid: 10_000 }))
    await stage.send('olga', 'POST', `/sales/${id}/lots/batch`, { lots })
    cast.addSale('fair', id)
    await stage.act('olga', 'publishSale', `/sales/${id}/publish`, {})
  },

  retagLot(stage, move, view) {
    const forms = ['* & Spirits', '* & Spirits', '*s', '*glasses']
    return editLot(stage, move, view, { tags: [drawForm(move, forms, stage.cast.interestWords.category)] })
  },

  retitleLot(stage, move, view) {
    const { cast } = stage
    const kind = drawForm(move, ['*', '*', '*s', 'Not*'], cast.interestWords.maker)
    return editLot(stage, move, view, { title: cast.createTitle(kind) })
  },

  async changeDate(stage, { fixed, sale, seed, staff }, view) {
    const { closesAt, opensAt } = view.announced[stage.cast.findId(sale)] ?? {}
    const from = closesAt ?? opensAt ?? Date.now() + dayMs
    const to = from + (fixed?.byMs ?? new Random(seed).pick([-dayMs / 2, dayMs, 7 * dayMs]))
    await stage.act(staff, 'moveSale', `/sales/${stage.cast.findId(sale)}/move`, {
      from,
      to,
      reason: 'A storm',
    })
  },

  async changePlace(stage, { sale, seed, staff }) {
    const body = { place: `Hall ${seed % 1_000}`, reason: 'A storm' }
    await stage.act(staff, 'editSale', `/sales/${stage.cast.findId(sale)}`, body)
  },

  async callOff(stage, { sale, staff }) {
    const body = { withdraw: true, reason: 'A storm', unlessReconnecting: false }
    await stage.act(staff, 'closeSale', `/sales/${stage.cast.findId(sale)}/close`, body)
  },
} satisfies Record<string, Play>

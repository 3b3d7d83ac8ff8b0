/** One build's part in a compared story. It plays moves and reads their results, and checks no law. */
import type { Deployment } from '../deployment.ts'
import { Finding } from '../steps.ts'
import { Cast } from '../stories/cast.ts'
import { playMove } from '../stories/deeds.ts'
import type { Move } from '../stories/moves.ts'
import { type Scenery, setScene } from '../stories/opening.ts'
import { formatAct, Stage } from '../stories/stage.ts'
import { agreeToTexts } from '../stories/texting.ts'
import { View } from '../stories/view.ts'
import { type Facts, listFacts } from './facts.ts'

/** The lists of a sale that staff work from, besides those of a `View`. */
const staffLists = ['written-bids', 'below-reserve', 'unsold', 'deposits', 'door', 'staff']

/** A write of a move, and what the server said to it. */
export interface Attempt {
  readonly operation: string
  /** `accepted`, or the refusal's code. */
  readonly outcome: string
  /** The request, with names in the place of ids. */
  readonly line: string
}

export class Side {
  readonly cast: Cast
  view: View
  readonly #stage: Stage

  private constructor(stage: Stage, view: View) {
    this.cast = stage.cast
    this.#stage = stage
    this.view = view
  }

  static async begin(deployment: Deployment, serial: number, scenery: Scenery): Promise<Side> {
    const stage = new Stage(deployment, new Cast(serial, scenery.setUp), undefined)
    await setScene(stage, scenery)
    await deployment.drain()
    await agreeToTexts(stage)
    return new Side(stage, await View.read(deployment, stage.cast))
  }

  /** Resolves with the move's accepted writes, and then its refused ones. A failure of the server counts as a refusal. */
  async play(move: Move): Promise<Attempt[]> {
    const stage = this.#stage
    const failures: Attempt[] = []
    stage.beginMove(move)
    try {
      await playMove(stage, move, this.view)
    } catch (error) {
      if (!(error instanceof Finding)) throw error
      failures.push({ operation: move.name, outcome: error.kind, line: error.message })
    }

    const accepted = stage.acts.splice(0).map((act) => ({ ...act, code: 'accepted' }))
    const attempts = [...accepted, ...stage.refusals.splice(0)].map((sent) => ({
      operation: sent.name,
      outcome: sent.code.replace(/:.*/s, ''),
      line: this.cast.translate(formatAct(sent)),
    }))
    return [...attempts, ...failures]
  }

  /** Lets mail drain, and renews `view`. */
  async readFacts(): Promise<Facts> {
    const { cast, deployment } = this.#stage
    await deployment.drain()
    this.#stage.collectMail()
    this.view = await View.read(deployment, cast)

    const { auctions, consignors, sales } = this.view
    const readSale = async (sale: View['sales'][number]): Promise<[string, object]> => {
      const names = cast.singleItems.has(sale.id) ? [] : staffLists
      const read = async (name: string) => [name, (await deployment.read(`/sales/${sale.id}/${name}`)).body]
      return [cast.translate(sale.id), { ...sale, ...Object.fromEntries(await Promise.all(names.map(read))) }]
    }
    const bySale = Object.fromEntries(await Promise.all(sales.map(readSale)))
    return listFacts({ ...bySale, auctions, consignors }, cast)
  }
}

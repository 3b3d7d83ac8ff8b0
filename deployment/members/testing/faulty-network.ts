/** Members that call each other in one process, over a network whose faults a seed chooses. */
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import type { Random } from '../../../lib/runtime/random.ts'
import type { Survey } from '../../../state-cluster/index.ts'
import { CallError } from '../calls.ts'
import type { Peers } from '../majority.ts'
import type { CallHandler } from '../member.ts'
import { nameMember } from '../member-file.ts'

/** What becomes of the calls from one member to another. A `late` call fails, and arrives some steps later. */
const faults = ['cut', 'response lost', 'late'] as const

export class FaultyNetwork {
  nodeIds = [1, 2, 3]
  readonly crashed = new Set<number>()
  readonly #folder: string
  readonly #random: Random
  readonly #handlers = new Map<string, CallHandler>()
  readonly #faults = new Map<string, (typeof faults)[number]>()
  readonly #late: (() => Promise<unknown>)[] = []
  readonly #inFlight: Promise<unknown>[] = []

  constructor(folder: string, random: Random) {
    this.#folder = folder
    this.#random = random
  }

  openFolder(nodeId: number): string {
    const dataDir = join(this.#folder, nameMember(nodeId))
    mkdirSync(dataDir, { recursive: true })
    return dataDir
  }

  /** Gives some links a fault, in one direction each. */
  partition(): void {
    this.heal()
    for (const from of this.nodeIds)
      for (const to of this.nodeIds)
        if (from !== to && this.#random.chance(0.35))
          this.#faults.set(`${from} ${to}`, this.#random.pick(faults))
  }

  heal(): void {
    this.#faults.clear()
  }

  /** Delivers the late calls, in a random order. */
  async deliverLate(): Promise<void> {
    while (this.#late.length > 0) {
      const [deliver] = this.#late.splice(this.#random.below(this.#late.length), 1)
      await deliver?.().catch(() => undefined)
    }
  }

  /** Waits for the calls that a majority did not wait for, so that a seed always plays the same way. */
  async settle(): Promise<void> {
    while (this.#inFlight.length > 0) await Promise.allSettled(this.#inFlight.splice(0))
  }

  connect(self: number): Peers {
    return {
      name: nameMember(self),
      cluster: { survey: async () => this.#survey() },
      list: () =>
        this.nodeIds.map((nodeId) => {
          const isUp = !this.crashed.has(nodeId) && this.#faults.get(`${self} ${nodeId}`) !== 'cut'
          return { name: nameMember(nodeId), nodeId, address: '', isUp, isServing: isUp }
        }),
      handle: (handler, respond) => void this.#handlers.set(`${self} ${handler}`, respond),
      call: (to, handler, body) => {
        const response = this.#call(self, Number(to.split('-')[1]), handler, body)
        this.#inFlight.push(response)
        return response
      },
    }
  }

  async #call(from: number, to: number, handler: string, body: Uint8Array): Promise<Buffer> {
    const silence = new CallError('unreachable', `${nameMember(to)} did not respond`)
    const deliver = async (): Promise<Buffer> => {
      const respond = this.#handlers.get(`${to} ${handler}`)
      if (respond === undefined || this.crashed.has(to)) throw silence
      return Buffer.from(await respond(Buffer.from(body), nameMember(from)))
    }

    const fault = this.#faults.get(`${from} ${to}`)
    if (fault === undefined) return await deliver()
    if (fault === 'response lost') await deliver()
    if (fault === 'late') this.#late.push(deliver)
    throw silence
  }

  #survey(): Survey {
    const members = this.nodeIds.map((nodeId) => ({ nodeId, role: 'voter' }))
    return { groupCount: 1, reports: new Map([[1, { groups: [{ term: 1, members }] }]]) } as unknown as Survey
  }
}

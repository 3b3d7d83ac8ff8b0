/**
 * Members greet each other every second. That needs no majority, and tells a member who is up, where the others have
 * moved, and whether it may run at all.
 *
 * A copy of a data folder has the same keys as the original. It is told apart by its run: a new run of a member is
 * admitted only if no other run responds at the member's known address.
 *
 * Source: docs/internals/spec.md MEMBERS5, MEMBERS6.
 */

import { z } from 'zod'
import type { Logger } from '../../lib/runtime/logger.ts'
import { isKeyRefusal } from '../../lib/wire/psk.ts'
import { scaleTimeout, type Timing } from '../../lib/wire/timing.ts'
import { compact } from '../../state-cluster/index.ts'
import { type CallClient, CallError, decodeJson, encodeJson, readBody } from './calls.ts'
import { type Condition, conditionSchema } from './condition.ts'
import type { Directory } from './directory.ts'
import type { KnownMember } from './member.ts'
import { nameMember } from './member-file.ts'
import type { Destination, MemberCaller, MemberNetwork } from './network.ts'
import type { MemberPort } from './port.ts'
import { MemberError } from './settings.ts'

const probeTimeoutMs = 1_000
/** Long enough for the two probes that a greeting may cause. */
const greetingTimeoutMs = 3_000

const identity = z.object({ nodeId: z.int(), run: z.string() })
const greeting = z.object({ address: z.string(), hasMoved: z.boolean() })
const welcome = z.object({
  ...identity.shape,
  version: z.string(),
  isServing: z.boolean(),
  condition: conditionSchema.optional(),
  /** The members that it reaches. */
  reached: z.array(z.object({ nodeId: z.int(), address: z.string() })),
})
type Welcome = z.infer<typeof welcome>

export interface GreetingsOptions {
  readonly directory: Directory
  readonly network: MemberNetwork
  readonly client: CallClient
  readonly port: MemberPort
  readonly timing: Timing
  readonly logger: Logger
  readonly run: string
  readonly address: string
  readonly version: string
  /** Addresses at which members may be found that have moved. */
  readonly hints: readonly string[]
  readonly isServing: () => boolean
  readonly condition: { readonly current: Condition }
}

export class Greetings {
  readonly #options: GreetingsOptions
  /** By node id: the last response, and since when there has been none. */
  readonly #heard = new Map<number, { readonly last?: Welcome | undefined; readonly downSince?: number }>()
  /** The node ids whose last greeting failed because the other side refused the key. */
  readonly #withOtherKey = new Set<number>()
  readonly #startedMs: number
  /** Whether the last round of greetings reached nobody. */
  #isAlone = false

  constructor(options: GreetingsOptions) {
    this.#options = options
    this.#startedMs = options.timing.clock.nowMs()
    const { directory, port, run } = options
    port.handle('identify', async () => encodeJson({ nodeId: directory.read().nodeId, run }))
    port.handle('greet', async (body, _, caller) => encodeJson(await this.#welcome(body, caller)))
  }

  list(): KnownMember[] {
    const { condition, directory, isServing, version } = this.#options
    const { members, nodeId: self } = directory.read()
    return members.map((member) => {
      const known = { ...member, name: nameMember(member.nodeId) }
      if (member.nodeId === self)
        return compact({
          ...known,
          version,
          isUp: true,
          isServing: isServing(),
          condition: condition.current,
        })

      const { downSince, last } = this.#heard.get(member.nodeId) ?? { downSince: this.#startedMs }
      const isUp = downSince === undefined
      const state = { isUp, isServing: isUp && last?.isServing === true, downSince }
      const hasOtherKey = !isUp && this.#withOtherKey.has(member.nodeId)
      return compact({ ...known, ...state, version: last?.version, hasOtherKey, condition: last?.condition })
    })
  }

  /** Rejects with MemberError if this member is running already at the address that its folder knows. */
  async refuseCopy(): Promise<void> {
    const { members, nodeId } = this.#options.directory.read()
    const address = members.find((one) => one.nodeId === nodeId)?.address
    if (address !== undefined && (await this.#findRun(nodeId, address)) !== undefined)
      throw new MemberError('member_copied', describeCopy(nodeId, address))
  }

  /** Greets all members. Rejects with MemberError if they do not let this member run. */
  async greetAll(hasMoved = false): Promise<void> {
    const { directory, hints } = this.#options
    const { members, nodeId: self } = directory.read()
    const others = members.filter(({ nodeId }) => nodeId !== self)
    const searched = others.every(({ nodeId }) => this.#isUp(nodeId)) ? [] : hints
    const failures = await Promise.all([
      ...others.map(({ nodeId }) => this.#greet({ nodeId }, hasMoved)),
      ...searched.map((address) => this.#greet({ address }, hasMoved)),
    ])

    const refusal = failures.find((error) => error?.code.startsWith('member_'))
    if (refusal !== undefined) throw new MemberError(refusal.code, refusal.message)

    this.#noteAlone(others.length > 0 && !others.some(({ nodeId }) => this.#isUp(nodeId)))
  }

  #noteAlone(isAlone: boolean): void {
    const advice =
      'start the other members. If all members have new addresses, start this one with ' +
      '--find-members HOST:PORT, the new address of another'
    if (isAlone && !this.#isAlone) this.#options.logger.warn('no_member_responds', { advice })
    this.#isAlone = isAlone
  }

  async #greet(to: Destination, hasMoved: boolean): Promise<CallError | undefined> {
    const { address, directory, logger, port } = this.#options
    try {
      const response = welcome.parse(await this.#call(to, 'greet', { address, hasMoved }, greetingTimeoutMs))
      if (response.nodeId === directory.read().nodeId) return undefined

      if (!this.#isUp(response.nodeId)) logger.info('member_up', { member: nameMember(response.nodeId) })
      this.#heard.set(response.nodeId, { last: response })
      if (port.findRun(response.nodeId) === undefined) port.admitRun(response.nodeId, response.run)
      if (to.address !== undefined) directory.noteAddress(response.nodeId, to.address)
      for (const one of response.reached)
        if (!this.#isUp(one.nodeId)) directory.noteAddress(one.nodeId, one.address)
      return undefined
    } catch (error) {
      if (to.nodeId !== undefined) this.#noteSilence(to.nodeId, error as Error)
      return error instanceof CallError ? error : undefined
    }
  }

  #noteSilence(nodeId: number, { cause, message: reason }: Error): void {
    const { logger, timing } = this.#options
    const heard = this.#heard.get(nodeId)
    const hasOtherKey = isKeyRefusal(cause)
    if (heard?.downSince !== undefined && hasOtherKey === this.#withOtherKey.has(nodeId)) return

    if (hasOtherKey) this.#withOtherKey.add(nodeId)
    else this.#withOtherKey.delete(nodeId)
    const downSince = heard === undefined ? this.#startedMs : (heard.downSince ?? timing.clock.nowMs())
    this.#heard.set(nodeId, { last: heard?.last, downSince })
    logger.warn(hasOtherKey ? 'member_has_other_key' : 'member_down', { member: nameMember(nodeId), reason })
  }

  async #welcome(body: Buffer, { nodeId, run }: MemberCaller): Promise<Welcome> {
    const { directory, isServing, port, version } = this.#options
    const { address, hasMoved } = greeting.parse(decodeJson(body))
    const self = directory.read().nodeId

    if (port.findRun(nodeId) !== run) {
      const known = directory.read().members.find((one) => one.nodeId === nodeId)?.address ?? address
      const running = nodeId === self ? this.#options.run : await this.#findRun(nodeId, known)
      if (running !== undefined && running !== run)
        throw new CallError('member_copied', describeCopy(nodeId, known))
    }
    if (hasMoved && (await this.#findRun(nodeId, address)) !== run)
      throw new CallError('member_unreachable', describeUnreachable(nameMember(self), address))

    port.admitRun(nodeId, run)
    directory.noteAddress(nodeId, address)
    const reached = this.list().filter((one) => one.isUp && one.nodeId !== self)
    return {
      nodeId: self,
      run: this.#options.run,
      version,
      isServing: isServing(),
      condition: this.#options.condition.current,
      reached: reached.map(({ address, nodeId }) => ({ nodeId, address })),
    }
  }

  #isUp(nodeId: number): boolean {
    const heard = this.#heard.get(nodeId)
    const isSelf = nodeId === this.#options.directory.read().nodeId
    return isSelf || (heard !== undefined && heard.downSince === undefined)
  }

  /** The run of the member that responds at the address, if it does. */
  async #findRun(nodeId: number, address: string): Promise<string | undefined> {
    const response = await this.#call({ nodeId, address }, 'identify', {}, probeTimeoutMs).catch(
      () => undefined,
    )
    return identity.safeParse(response).data?.run
  }

  async #call(to: Destination, handler: string, body: unknown, timeoutMs: number): Promise<unknown> {
    const { client, network, timing } = this.#options
    const signal = AbortSignal.timeout(scaleTimeout(timing, timeoutMs))
    return decodeJson(await readBody(await client.call(network.route(to), handler, encodeJson(body), signal)))
  }
}

export const describeCopy = (nodeId: number, address: string): string =>
  `${nameMember(nodeId)} is already running at ${address}. A copy of its data folder cannot be a member too: ` +
  'to add a machine, start it with an empty folder and an invitation'

export const describeUnreachable = (by: string, address: string): string =>
  `${by} cannot reach this machine at ${address}: give --member-address an address that all members can ` +
  'reach, and open its port to them'

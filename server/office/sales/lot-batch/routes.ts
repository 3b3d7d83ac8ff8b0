/**
 * POST /sales/:id/lots/batch, which adds and updates many lots.
 *
 * Each lot is an ordinary command. They are proposed a few at a time, so bids are applied in between.
 * Source: docs/reference/protocol.md, "Sales"; docs/internals/spec.md BATCH1 to BATCH4.
 */
import type { Clock } from '../../../../lib/runtime/clock.ts'
import type { HttpBodyOf } from '../../../../protocol/http/http-bodies.ts'
import { fieldsMax } from '../../../../protocol/http/ignored-fields.ts'
import type { ServerId } from '../../../../protocol/ids.ts'
import type { LotBatchBody } from '../../../../protocol/sales/lot-batch.ts'
import type { Cluster } from '../../../../state-cluster/index.ts'
import { type Command, type LotNumbers, reads, type SaleView } from '../../../../state-cluster/index.ts'
import { chooseBookGuard } from '../../../engine/access/book-guard.ts'
import type { ServerConfig } from '../../../engine/config.ts'
import { type Explained, jsonAnswer, problemAnswer, withIgnoredFields } from '../../../engine/http/answers.ts'
import { propose } from '../../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { groupOf } from '../routes.ts'
import { BatchPlanner, type BatchRequest, inCatalogueOrder, refusedStep, type Step } from './plan.ts'

interface BatchContext {
  readonly clock: Clock
  readonly cluster: Cluster
  readonly config: ServerConfig
}

const commandsAtOnce = 100

export function batchHandlers(context: BatchContext) {
  return {
    batchLots: (call, batch, sale) => batchLots(context, call, sale, batch),
  } satisfies Partial<Handlers>
}

async function batchLots(
  { clock, config }: BatchContext,
  call: Call,
  sale: SaleView,
  batch: HttpBodyOf<'batchLots'>,
): Promise<HttpAnswer> {
  if (sale.stage === 'publishing')
    return problemAnswer('state_changed', { detail: 'the sale is being published: try again in a moment' })
  const bookGuard = await chooseBookGuard(call, sale)
  const request = { call, sale, batch, bookGuard, serverId: config.serverId as ServerId }
  const numbers = await readNumbers(request, Math.round(clock.nowMs()))
  if (numbers === undefined) return problemAnswer('sale_not_found')
  const planner = new BatchPlanner(request, numbers)
  const { delays, steps } = await planner.plan()
  const isRefused = steps.some(({ result }) => result.outcome === 'refused')
  const applied = batch.dryRun !== true && (!isRefused || batch.skipRefused === true)
  const done = applied ? await run(request, delays, steps) : steps
  const answer = jsonAnswer(200, { applied, lots: done.map(({ result }) => result) } satisfies LotBatchBody)
  const ignored = [...new Set(planner.ignoredFields)].slice(0, fieldsMax)
  return ignored.length === 0 ? answer : withIgnoredFields(answer, ignored)
}

async function readNumbers(
  { batch, call, sale }: BatchRequest,
  atMs: number,
): Promise<LotNumbers | undefined> {
  return await call.cluster.read(reads.lotNumbers, {
    saleId: sale.id,
    lots: batch.lots.map(({ lot }) => lot),
    atMs,
  })
}

/** Returns the steps with their final outcomes, which differ from the plan only if the sale has changed since. */
async function run(
  request: BatchRequest,
  delays: readonly Command[],
  steps: readonly Step[],
): Promise<readonly Step[]> {
  // Room is made first, from the last lot backwards, so the order of the closes is right wherever the batch is interrupted.
  // A delay is refused only if a bid or the close has moved that lot meanwhile.
  await proposeAll(request, delays)
  const sent = inCatalogueOrder(steps.filter(({ command }) => command !== undefined))
  const refusals = await proposeAll(
    request,
    sent.flatMap(({ command }) => command ?? []),
  )
  return steps.map((step) => {
    const refusal = step.command && refusals.get(step.command)
    return refusal ? refusedStep(step.result.lot, refusal.code, refusal.detail, step.result.fields) : step
  })
}

async function proposeAll(
  { call: { cluster }, sale }: BatchRequest,
  commands: readonly Command[],
): Promise<Map<Command, Explained>> {
  const group = groupOf(cluster, sale.id)
  const refusals = new Map<Command, Explained>()
  for (let at = 0; at < commands.length; at += commandsAtOnce) {
    const proposals = commands.slice(at, at + commandsAtOnce).map(async (command) => {
      const reply = await propose(cluster, group, command)
      if (!reply.ok) refusals.set(command, reply)
    })
    await Promise.all(proposals)
  }
  return refusals
}

/**
 * `martillo endpoint …`: manages a buyer's additional webhook endpoints.
 *
 * A secret is printed only once, by the command that created it. Source: docs/internals/spec.md ENDPOINT1 to
 * ENDPOINT4.
 */
import type { Command } from 'commander'
import { type NotificationKind, notificationKinds } from '../../protocol/auctions/notifications.ts'
import type { EndpointBody } from '../../protocol/http/http-answers.ts'
import { isId, type SubjectId } from '../../protocol/ids.ts'
import { collect } from './buyer.ts'
import { usageFailure } from './failure.ts'
import { type Io, printJson, printLine } from './io.ts'
import { table } from './table.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { facts, momentText, plain } from './text.ts'
import { readDuration } from './values.ts'

interface OfBuyer extends TargetOptions {
  readonly buyer: string
}

interface SetOptions extends OfBuyer {
  /** The webhook's URL. It is not called `url`, because that option is the server's URL. */
  readonly endpoint: string
  readonly kind?: readonly string[]
  readonly paused?: true
}

interface RotateOptions extends OfBuyer {
  readonly formerFor: string
}

export function registerEndpointVerbs(program: Command, io: Io): void {
  const verbs = program.command('endpoint').description("manage a buyer's additional webhooks")
  const verb = (name: string, description: string): Command =>
    withTargetOptions(
      verbs
        .command(name)
        .description(description)
        .requiredOption('--buyer <id>', 'id of the buyer who owns the webhooks'),
    )
  verb('set <name>', 'create or update a webhook; its secret is printed when it is created')
    .requiredOption('--endpoint <url>', 'URL that notifications are posted to')
    .option('--kind <kind>', 'send only this kind of notification; repeatable', collect)
    .option('--paused', 'pause deliveries to this webhook')
    .addHelpText(
      'after',
      '\nExample:\n  $ martillo endpoint set shop --buyer ID --endpoint https://shop.example/hook --kind WON_AUCTION',
    )
    .action((name: string, options: SetOptions) => setEndpoint(name, options, io))
  verb('list', "list the buyer's webhooks").action((options: OfBuyer) => listEndpoints(options, io))
  verb(
    'rotate <name>',
    'give a webhook a new secret; deliveries are also signed with the old one for a while',
  )
    .option('--former-for <duration>', 'how long the old secret stays in use', '1d')
    .action((name: string, options: RotateOptions) => rotateEndpoint(name, options, io))
  verb('remove <name>', 'remove a webhook').action(async (name: string, options: OfBuyer) => {
    const { buyer, http, isJson } = await whose(options, io)
    await http.removeEndpoint(buyer, name)
    if (isJson) printJson(io, { id: name, removed: true })
    else printLine(io, `removed ${plain(name)}`)
  })
}

async function whose(options: OfBuyer, io: Io) {
  const { buyer } = options
  if (!isId(buyer)) throw usageFailure(`not a buyer id: ${buyer}`)
  const target = new Target(options, io)
  return {
    buyer: buyer as SubjectId,
    http: target.http(await target.requireManagingToken()),
    isJson: target.isJson,
  }
}

async function setEndpoint(name: string, options: SetOptions, io: Io): Promise<void> {
  const { endpoint: url, kind = [], paused = false } = options
  const known = Object.keys(notificationKinds) as NotificationKind[]
  const kinds = kind.map((one) => {
    const found = known.find((other) => other === one.toUpperCase())
    if (found === undefined)
      throw usageFailure(`not a kind of notification: ${one} (one of ${known.join(', ')})`)
    return found
  })
  const { buyer, http, isJson } = await whose(options, io)
  print(await http.setEndpoint(buyer, name, { url, kinds, paused }), isJson, io)
}

async function rotateEndpoint(name: string, options: RotateOptions, io: Io): Promise<void> {
  const formerForMs = readDuration(options.formerFor)
  const { buyer, http, isJson } = await whose(options, io)
  print(await http.rotateEndpoint(buyer, name, { formerForMs }), isJson, io)
}

async function listEndpoints(options: OfBuyer, io: Io): Promise<void> {
  const { buyer, http, isJson } = await whose(options, io)
  const { endpoints } = await http.endpoints(buyer)
  if (isJson) for (const one of endpoints) printJson(io, one)
  else if (endpoints.length === 0) printLine(io, 'no additional webhooks')
  else
    printLine(
      io,
      table(
        [{ title: 'NAME' }, { title: 'KINDS' }, { title: 'URL' }],
        endpoints.map(({ id, kinds, paused, url }) => [
          id,
          paused ? 'paused' : kinds.length === 0 ? 'all' : kinds.join(' '),
          plain(url),
        ]),
      ),
    )
}

function print(endpoint: EndpointBody, isJson: boolean, io: Io): void {
  if (isJson) {
    printJson(io, endpoint)
    return
  }
  const { formerSecretUntil, id, kinds, paused, secret, url } = endpoint
  printLine(
    io,
    facts([
      ['endpoint', plain(id)],
      ['url', plain(url)],
      ['gets', paused ? 'nothing (paused)' : kinds.length === 0 ? 'all notifications' : kinds.join(', ')],
      ...(secret === undefined ? [] : [['webhook secret', secret] as const]),
      ...(formerSecretUntil === undefined
        ? []
        : [['old secret valid until', momentText(formerSecretUntil)] as const]),
    ]),
  )
}

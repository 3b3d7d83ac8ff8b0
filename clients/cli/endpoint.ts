/**
 * `martillo endpoint …`: a buyer's further webhooks.
 * Invariant: a secret is printed once, by the verb that made it. Source: docs/reference/spec.md ENDPOINT1 to ENDPOINT4.
 */
import type { Command } from 'commander'
import type { EndpointBody } from '../../protocol/http-answers.ts'
import { isId, type SubjectId } from '../../protocol/ids.ts'
import { type NotificationKind, notificationKinds } from '../../protocol/notifications.ts'
import { collect } from './buyer.ts'
import { usageFailure } from './failure.ts'
import { type Io, printJson, printLine } from './io.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { facts, momentText, plain, table } from './text.ts'
import { readDuration } from './values.ts'

interface OfBuyer extends TargetOptions {
  readonly buyer: string
}

interface SetOptions extends OfBuyer {
  /** `url` is that of the house. */
  readonly endpoint: string
  readonly kind?: readonly string[]
  readonly paused?: true
}

interface RotateOptions extends OfBuyer {
  readonly formerFor: string
}

export function registerEndpointVerbs(program: Command, io: Io): void {
  const verbs = program.command('endpoint').description("a buyer's further webhooks")
  const verb = (name: string, description: string): Command =>
    withTargetOptions(
      verbs.command(name).description(description).requiredOption('--buyer <id>', 'whose they are'),
    )
  verb('set <name>', 'make or change one; the first time its secret is printed')
    .requiredOption('--endpoint <url>', 'where notifications are posted to')
    .option('--kind <kind>', 'it gets these alone; may be given several times', collect)
    .option('--paused', 'it gets nothing for now')
    .addHelpText(
      'after',
      '\nExample:\n  $ martillo endpoint set shop --buyer ID --endpoint https://shop.example/hook --kind WON_AUCTION',
    )
    .action((name: string, options: SetOptions) => setEndpoint(name, options, io))
  verb('list', 'list them').action((options: OfBuyer) => listEndpoints(options, io))
  verb('rotate <name>', 'give one a new secret; the one before signs too for a while')
    .option('--former-for <duration>', 'for how long', '1d')
    .action((name: string, options: RotateOptions) => rotateEndpoint(name, options, io))
  verb('remove <name>', 'remove one').action(async (name: string, options: OfBuyer) => {
    const { buyer, http, isJson } = await whose(options, io)
    await http.removeEndpoint(buyer, name)
    if (isJson) printJson(io, { id: name, removed: true })
    else printLine(io, `removed ${plain(name)}`)
  })
}

async function whose(options: OfBuyer, io: Io) {
  const { buyer } = options
  if (!isId(buyer)) throw usageFailure(`not the id of a buyer: ${buyer}`)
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
  else if (endpoints.length === 0) printLine(io, 'none beside that of its registration')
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
      [
        'gets',
        paused ? 'nothing, it is paused' : kinds.length === 0 ? 'all notifications' : kinds.join(', '),
      ],
      ...(secret === undefined ? [] : [['webhook secret', secret] as const]),
      ...(formerSecretUntil === undefined
        ? []
        : [['the one before signs until', momentText(formerSecretUntil)] as const]),
    ]),
  )
}

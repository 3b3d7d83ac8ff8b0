import type { Command } from 'commander'
import { expect, it } from 'vitest'
import { createProgram } from '../clients/cli/index.ts'
import type { Shell } from './admin/shell.ts'
import { createServerModule } from './command-module.ts'

let help = ''
const stdout = { write: (text: string) => (help += text) }
const io = { stdout, stderr: stdout, env: {}, signal: new AbortController().signal }
const define = (firstWord?: string) =>
  createProgram(io, '1', [createServerModule({ io } as unknown as Shell)], firstWord)

it('a command that is loaded alone has all its subcommands and options', async () => {
  const describe = (command: Command): unknown => [command.helpInformation(), command.commands.map(describe)]
  for (const whole of (await define()).commands) {
    const alone = (await define(whole.name())).commands.filter((one) => one.name() === whole.name())
    expect(alone.map(describe)).toEqual([describe(whole)])
  }
})

it('a command defines few others', async () => {
  const listNames = async (word: string) => (await define(word)).commands.map((one) => one.name())
  expect(await listNames('--version')).toEqual(['commands'])
  expect(await listNames('bid')).toEqual([
    'bid',
    'reveal-bid',
    'buy-now',
    'lower-maximum',
    'withdraw-bid',
    'commands',
  ])
  expect(await listNames('start')).not.toContain('sale')
})

it('the help of every verb has an example, with options that exist', async () => {
  const waiting: [string, Command][] = [['martillo', await define()]]
  for (const [path, verb] of waiting) {
    waiting.push(...verb.commands.map((below): [string, Command] => [`${path} ${below.name()}`, below]))
    if (verb.commands.length > 0) continue
    help = ''
    verb.outputHelp()
    const examples = help.split('\n').filter((line) => !line.startsWith('Usage') && line.includes(path))
    expect.soft(examples, path).not.toEqual([])
    const used = examples.join(' ').match(/--[a-z0-9-]+/g) ?? []
    expect
      .soft(
        used.filter((flag) => !verb.options.some(({ long }) => long === flag)),
        path,
      )
      .toEqual([])
  }
  expect(waiting.length).toBeGreaterThan(80)
})

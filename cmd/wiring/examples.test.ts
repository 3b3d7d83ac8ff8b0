import type { Command } from 'commander'
import { expect, it } from 'vitest'
import { run } from '../../clients/cli/index.ts'
import { registerRoleVerbs, type Shell } from '../commands.ts'

it('the help of every verb has an example, with options that exist', async () => {
  let help = ''
  const stdout = { write: (text: string) => (help += text) }
  const io = { stdout, stderr: stdout, env: {}, signal: new AbortController().signal }
  const waiting: [string, Command][] = []
  await run(['--version'], io, '1', (program) => {
    registerRoleVerbs(program, { io } as unknown as Shell)
    waiting.push(['martillo', program])
  })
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

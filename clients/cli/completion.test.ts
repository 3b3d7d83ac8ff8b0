import { spawnSync } from 'node:child_process'
import { expect, it } from 'vitest'
import { startVerb } from './testing/harness.ts'

const scriptFor = async (shell: string): Promise<string> =>
  (await startVerb(['completion', '--shell', shell]).ended).stdout

const hasShell = (name: string): boolean => spawnSync(name, ['-c', 'true']).status === 0

it.runIf(hasShell('bash'))('bash completes verbs, their verbs and options, and files', async () => {
  const script = await scriptFor('bash')
  const complete = (...words: readonly string[]): readonly string[] => {
    const typed = ['martillo', ...words].map((word) => `'${word}'`).join(' ')
    const asked = `COMP_WORDS=(${typed}); COMP_CWORD=${words.length}; _martillo; printf '%s\\n' "\${COMPREPLY[@]}"`
    const { stderr, stdout } = spawnSync('bash', ['--norc', '-c', `${script}\n${asked}`], {
      encoding: 'utf8',
    })
    expect(stderr).toBe('')
    return stdout.trim().split('\n')
  }
  expect(complete('auc')).toEqual(['auction'])
  expect(complete('auction', 'c')).toEqual(expect.arrayContaining(['create', 'close', 'cancel']))
  expect(complete('auction', 'create', '--openi')).toEqual(['--opening'])
  expect(complete('bid', 'a1', '--ex')).toEqual(['--exact'])
  expect(complete('bid', '/et')).toEqual(['/etc'])
})

it('zsh and fish have scripts of their own', async () => {
  expect(await scriptFor('zsh')).toContain('bashcompinit')
  expect(await scriptFor('fish')).toMatch(/"auction create"' -a '[^']*--opening/)
})

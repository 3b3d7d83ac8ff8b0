/**
 * Runs a command in a pseudo-terminal, and shows what a terminal would display.
 *
 * `script` of util-linux provides the terminal, xterm.js interprets the output.
 * Invariant: the command sees a real terminal of `columns` by 24, and Ctrl-C reaches it as a signal.
 */
import { spawn } from 'node:child_process'
import xterm from '@xterm/headless'
import { builtMain, collect, hasTool, until } from './processes.ts'

export const hasTerminal = (): boolean => hasTool('script of util-linux', 'script', ['--version'])

const quoted = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`

export const martilloCommand = (...args: readonly string[]): string =>
  [process.execPath, builtMain(), ...args].map(quoted).join(' ')

export function inTerminal(command: string, env: NodeJS.ProcessEnv = {}, columns = 100) {
  const terminal = new xterm.Terminal({ cols: columns, rows: 24, allowProposedApi: true })
  const child = spawn('script', ['-qefc', `stty cols ${columns} rows 24; exec ${command}`, '/dev/null'], {
    env: { ...process.env, SHELL: '/bin/sh', TERM: 'xterm', NO_COLOR: '', ...env },
  })
  child.stdout.on('data', (bytes: Buffer) => terminal.write(bytes))
  const { exit, stdout: raw } = collect(child)
  function screen(): string {
    const { active } = terminal.buffer
    return Array.from({ length: active.length }, (_, at) => active.getLine(at)?.translateToString(true))
      .join('\n')
      .trimEnd()
  }
  return {
    raw,
    screen,
    type: (keys: string) => child.stdin.write(keys),
    kill: () => child.kill(),
    shows: (pattern: RegExp): Promise<void> =>
      until(`${pattern}`, () => pattern.test(screen())).catch(() => {
        throw new Error(`${pattern} is not on the screen:\n${screen()}`)
      }),
    /** The exit code, once all output is on the screen. */
    code: exit.then(
      ({ code }) => new Promise<number | null>((resolve) => terminal.write('', () => resolve(code))),
    ),
  }
}

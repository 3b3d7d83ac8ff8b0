import { expect, it } from 'vitest'
import { type Io, note, printJson, printLine } from './io.ts'
import { run } from './run.ts'

function screen() {
  const written = { out: '', error: '' }
  const io: Io = {
    stdout: { write: (text) => (written.out += text) },
    stderr: { write: (text) => (written.error += text) },
    env: {},
    signal: new AbortController().signal,
  }
  return { io, written }
}

const nasty = 'a\u001B[2J\u009B1mb\u202Ec\u3164d\u007Fe\u2028f'
const drives = /(?!\n)[\p{Cc}\p{Zl}\u3164\u202E]/u

it('CLI40 a line has nothing hidden; line ends and tabs of our own stay', () => {
  const { io, written } = screen()
  printLine(io, `title\t${nasty}\nnext 👩‍🚀`)
  note(io, nasty)
  expect(written.out).toBe('title\ta�[2J�1mb�c�d�e�f\nnext 👩‍🚀\n')
  expect(written.error).not.toMatch(drives)
})

it('CLI40 JSON has nothing hidden, and says the same', () => {
  const { io, written } = screen()
  const value = { title: nasty, other: '👩‍🚀\u{E0041}' }
  printJson(io, value)
  expect(written.out).not.toMatch(drives)
  expect(written.out).toContain('\\u009b1mb\\u202ec\\u3164d\\u007f')
  expect(JSON.parse(written.out)).toEqual(value)
})

it('CLI40 an argument that is repeated in a complaint is shown in the same way', async () => {
  for (const argv of [[nasty], ['bid', nasty], ['auction', nasty], ['auction', 'list', '--url', nasty]]) {
    const { io, written } = screen()
    expect(await run(argv, io, '0'), argv.join(' ')).toBe(2)
    expect(written.error.length).toBeGreaterThan(0)
    expect(written.error, argv.join(' ')).not.toMatch(drives)
  }
})

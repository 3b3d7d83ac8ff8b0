import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { house, openOneHouse, seller } from '../../server/testing/one-house.ts'
import { buildWorkbook, textRow } from '../spreadsheets/testing/workbook.ts'
import { startVerb, temporaryFolder } from './testing/harness.ts'

openOneHouse()
const folder = temporaryFolder()
afterAll(() => folder.remove())

async function inNewSale() {
  const sale = String((await house.ask('/sales', { token: seller, body: { title: 'Gala' } })).body['id'])
  const env = { MARTILLO_URL: house.server.url, MARTILLO_DATA_DIR: folder.path, MARTILLO_TOKEN: seller }
  return (...argv: string[]) => startVerb(['people', ...argv, '--sale', sale], env).ended
}

function save(name: string, content: string | Uint8Array): string {
  writeFileSync(join(folder.path, name), content)
  return join(folder.path, name)
}

it('CLI14: stores a guessed character set only if a person confirms it', async () => {
  const sale = String((await house.ask('/sales', { token: seller, body: { title: 'Gala' } })).body['id'])
  const env = { MARTILLO_URL: house.server.url, MARTILLO_DATA_DIR: folder.path, MARTILLO_TOKEN: seller }
  const file = save(
    'windows.csv',
    Buffer.from('Name\r\nJosé Muñoz\r\nMaría Peña\r\nRamón Díaz\r\n', 'latin1'),
  )
  const questions: string[] = []
  const run = (answer: string | undefined, ...argv: string[]) => {
    const prompt = async (question: string) => {
      questions.push(question)
      return answer ?? ''
    }
    return startVerb(['people', ...argv, '--sale', sale], env, answer === undefined ? undefined : prompt)
      .ended
  }

  const refusal = {
    code: 2,
    stderr: expect.stringMatching(/not in Unicode.*José Muñoz.*--encoding windows-1252/),
  }
  expect(await run(undefined, 'import', file)).toMatchObject(refusal)
  expect((await run('y', 'import', file, '--json')).code).toBe(2)
  expect((await run('y', 'import', file, '--dry-run')).code).toBe(0)
  expect(questions).toEqual([])
  expect(await run('', 'import', file)).toMatchObject(refusal)
  expect(questions).toEqual([expect.stringContaining('"María Peña"')])
  expect((await run(undefined, 'list')).stdout).toContain('nobody')

  expect((await run('y', 'import', file)).stdout).toContain('3 added')
  expect((await run(undefined, 'import', file, '--encoding', 'windows-1252')).code).toBe(0)
  expect((await run(undefined, 'list')).stdout).toContain('Ramón Díaz')
})

it('imports a workbook of 150 guests after a dry run, and only once', async () => {
  const people = await inNewSale()
  const rows = Array.from({ length: 150 }, (_, at) =>
    textRow(at + 2, `Guest ${at}`, `g${at}@example.com`, at === 149 ? '1' : ''),
  )
  const file = save(
    'guests.xlsx',
    buildWorkbook({ Guests: textRow(1, 'Name', 'Email', 'Paddle') + rows.join('') }),
  )
  expect((await people('import', file, '--dry-run')).stdout).toContain('nothing was changed: 150 added')
  expect(await people('import', file, '--invite')).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('MARTILLO_SMTP_URL'),
  })
  expect((await people('list')).stdout).toContain('nobody')
  expect(await people('import', file)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('\n150 added'),
  })
  expect((await people('import', file)).stdout).toContain(
    '0 added, 0 known and given a paddle, 150 unchanged',
  )
  expect(JSON.parse((await people('list', '1', '--json')).stdout)).toMatchObject({
    name: 'Guest 149',
    paddle: 1,
  })
})

it('imports nothing from a file with an invalid row', async () => {
  const people = await inNewSale()
  const ran = await people('import', save('bad.csv', 'Name,Email\nAnn,a@example.com\nBob,bob\n'))
  expect(ran).toMatchObject({ code: 2, stderr: expect.stringContaining('row 3, column B (Email): "bob"') })
  expect((await people('list')).stdout).toContain('nobody')
})

it('adds a walk-in, and asks before adding a likely duplicate', async () => {
  const people = await inNewSale()
  expect((await people('add', '--name', 'Zoë Walk', '--paddle', '101')).stdout).toMatch(/paddle\s+101/)
  expect(await people('add', '--name', 'zoe walk')).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/Zoë Walk.*same name.*--allow-duplicate/),
  })
  expect((await people('add', '--name', 'zoe walk', '--allow-duplicate')).code).toBe(0)
  expect((await people('list', 'zoe')).stdout.trim().split('\n')).toHaveLength(3)
})

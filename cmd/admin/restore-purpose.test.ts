import { expect, test } from 'vitest'
import type { Io } from '../../clients/cli/index.ts'
import { choosePurpose } from './restore-purpose.ts'

const output = { write: () => undefined }
const script: Io = { stdout: output, stderr: output, env: {}, signal: new AbortController().signal }
const terminal = (answer: string): Io => ({ ...script, prompt: async () => answer })

test('BACKUP4 an option decides what a restore is for, and otherwise the person at the terminal does', async () => {
  expect(await choosePurpose({ live: true }, script)).toBe('live')
  expect(await choosePurpose({ drill: true }, terminal('live'))).toBe('drill')
  expect(await choosePurpose({}, terminal(' Live '))).toBe('live')
  expect(await choosePurpose({}, terminal('drill'))).toBe('drill')
})

test('BACKUP4 a restore without a clear answer is refused', async () => {
  for (const io of [script, terminal(''), terminal('y')])
    await expect(choosePurpose({}, io)).rejects.toThrow('add --live')
})

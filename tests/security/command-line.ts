/**
 * What cases of the command line share: files, and what it said.
 * Invariant: a file is in a folder of the case, and goes with it.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Exit, type House, martillo, removeFolder, temporaryFolder } from '../support/processes.ts'
import type { Scene } from './attack.ts'

/** Writes files for a case; gives their paths. */
export function files(scene: Scene): (name: string, content: string | Uint8Array) => string {
  const folder = temporaryFolder()
  scene.onEnd(() => removeFolder(folder))
  return (name, content) => {
    const path = join(folder, name)
    writeFileSync(path, content)
    return path
  }
}

/** Runs `martillo ARGS` against a house, as its operator. */
export function atHouse(house: House): (...args: readonly string[]) => Promise<Exit> {
  const env = { MARTILLO_TOKEN: house.operatorToken() }
  return (...args) => martillo([...args, '--url', house.url], env)
}

/** The lines of JSON that a command printed. */
export function linesOf({ stdout }: Exit): readonly Record<string, unknown>[] {
  const lines = stdout.split('\n').filter((line) => line.startsWith('{'))
  return lines.map((line) => JSON.parse(line) as Record<string, unknown>)
}

/**
 * Scenes: data that an early release wrote for one test, which describes it. The part `scene-NAME` holds a folder with that
 * release's files, and `scene.json`. Git's history has the script that recorded them, and the builds that it ran.
 */
import { chmodSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setClockAfter } from './kept-start.ts'
import { readPart, unpackFiles } from './releases.ts'
import type { Json } from './stripe/account.ts'

/** scene.json */
export interface SceneRecord {
  readonly stoppedAtMs: number
  /** PostgreSQL needs its empty folders. */
  readonly directories: readonly string[]
  /** Ids, tokens and responses of the release. */
  readonly facts: Json[string]
}

export interface Scene extends Omit<SceneRecord, 'directories'> {
  readonly dataDir: string
  /** Sets a process's clock to a minute after the recording. */
  readonly env: NodeJS.ProcessEnv
}

/** Unpacks a scene into an empty folder. */
export function unpackScene(version: string, name: string, folder: string): Scene {
  unpackFiles(readPart(version, `scene-${name}`), folder)
  const record: SceneRecord = JSON.parse(readFileSync(join(folder, 'scene.json'), 'utf8'))
  const { directories, facts, stoppedAtMs } = record
  for (const directory of directories) mkdirSync(join(folder, directory), { recursive: true })
  // Under root, PostgreSQL runs as another user.
  chmodSync(folder, 0o755)
  return { dataDir: join(folder, 'data'), env: setClockAfter(stoppedAtMs, folder), facts, stoppedAtMs }
}

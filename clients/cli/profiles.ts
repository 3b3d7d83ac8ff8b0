/**
 * Stores profiles. A profile is a named server, with its own folder in the user's configuration folder.
 *
 * Only the owner can read a profile (0600). Names are validated, so that a name cannot point outside that
 * folder.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { usageFailure } from './failure.ts'
import { keepFolder } from './folder-keep.ts'
import type { Io } from './io.ts'

export interface Profile {
  readonly url: string
  readonly token?: string
  /** The folder with the token files. Default: the profile's own folder. */
  readonly data?: string
}

const nameShape = /^\w[\w.-]{0,63}$/
const homeOf = (io: Io): string => join(keepFolder(undefined, io), 'houses')

function fileOf(name: string, io: Io): string {
  if (!nameShape.test(name))
    throw usageFailure(`not a profile name: ${name} (1 to 64 letters, digits, . _ -)`)
  return join(homeOf(io), name, 'profile.json')
}

export const locateProfile = (name: string, io: Io): string => dirname(fileOf(name, io))

export function profileNames(io: Io): readonly string[] {
  const names = existsSync(homeOf(io)) ? readdirSync(homeOf(io)) : []
  return names.filter((name) => nameShape.test(name) && existsSync(fileOf(name, io))).sort()
}

export function readProfile(name: string, io: Io): Profile {
  const file = fileOf(name, io)
  if (!existsSync(file))
    throw usageFailure(`no profile ${name} (add it: martillo profile add ${name} --url URL)`)
  const damaged = usageFailure(`cannot read ${file} (remove the profile and add it again)`)
  let fields: Record<string, unknown>
  try {
    fields = { ...JSON.parse(readFileSync(file, 'utf8')) }
  } catch {
    throw damaged
  }
  const { data, token, url } = fields
  if (typeof url !== 'string' || (data !== undefined && typeof data !== 'string')) throw damaged
  return { url, ...(data !== undefined && { data }), ...(typeof token === 'string' && { token }) }
}

export function writeProfile(name: string, profile: Profile, io: Io): void {
  const file = fileOf(name, io)
  // The profile's folder holds tokens for the old server, which must not be sent to a different one.
  if (existsSync(file) && readProfile(name, io).url !== profile.url)
    throw usageFailure(
      `profile ${name} points to a different server (remove it first: martillo profile remove ${name})`,
    )
  try {
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 })
    writeFileSync(`${file}.new`, `${JSON.stringify(profile, null, 2)}\n`, { mode: 0o600 })
    renameSync(`${file}.new`, file)
  } catch (error) {
    throw usageFailure(
      `cannot write ${file}: ${(error as Error).message} (set XDG_CONFIG_HOME to a writable folder)`,
    )
  }
}

export function removeProfile(name: string, io: Io): void {
  if (!existsSync(fileOf(name, io)))
    throw usageFailure(`no profile ${name} (list profiles: martillo profile list)`)
  rmSync(dirname(fileOf(name, io)), { recursive: true })
}

/**
 * `martillo cluster-secret` generates a cluster secret, and `martillo health-token` prints the token derived
 * from it.
 *
 * A secret file is created with mode 0600 and never overwritten. The secret is printed only if no file was
 * named.
 * Source: docs/internals/spec.md PEER18, HEALTH1.
 */
import { open } from 'node:fs/promises'
import {
  healthTokensOf,
  roleSection,
  SettingFileError,
  secretSection,
  secretsOf,
} from '../../deployment/process/settings.ts'
import { ConfigError, loadConfig } from '../../lib/runtime/config.ts'
import { newSecretText } from '../../lib/wire/proof.ts'
import { knownVariables } from '../roles.ts'
import { print, type Shell } from './shell.ts'

interface SecretOptions {
  readonly file?: string
  readonly json?: true
}

export async function makeSecret(options: SecretOptions, shell: Shell): Promise<void> {
  const { file } = options
  const secret = newSecretText()
  if (file === undefined) {
    print(shell, options, { text: secret, facts: { event: 'secret_made', secret } })
    return
  }
  try {
    const handle = await open(file, 'wx', 0o600)
    await handle.writeFile(`${secret}\n`)
    await handle.sync()
    await handle.close()
  } catch (cause) {
    const why = (cause as NodeJS.ErrnoException).code === 'EEXIST' ? 'it already exists' : String(cause)
    throw new SettingFileError(`cannot create ${file}: ${why}`, { cause })
  }
  print(shell, options, { text: `The cluster secret is in ${file}`, facts: { event: 'secret_made', file } })
}

export async function showHealthToken(options: { readonly json?: true }, shell: Shell): Promise<void> {
  const token = await healthTokenOf(shell)
  if (token === undefined) {
    throw new ConfigError([
      'there is no secret: set MARTILLO_CLUSTER_SECRET_FILE, MARTILLO_CLUSTER_SECRET or MARTILLO_HEALTH_TOKEN',
    ])
  }
  print(shell, options, { text: token, facts: { event: 'health_token', token } })
}

/** The health token according to the environment, or `undefined` if none is configured. */
export async function healthTokenOf({ io }: Shell): Promise<string | undefined> {
  const sections = { process: roleSection, secret: secretSection }
  const config = loadConfig(sections, { env: io.env, known: await knownVariables(), overrides: {} })
  return healthTokensOf(config.process, await secretsOf(config.secret))[0]
}

export function bearerOf(token: string | undefined): Readonly<Record<string, string>> {
  return token === undefined ? {} : { authorization: `Bearer ${token}` }
}

/** The option `--config`, which adds the variables of a file to the environment before a command runs. */
import type { Command } from 'commander'
import { CliFailure, exitCodes, note } from '../../clients/cli/index.ts'
import { readBoundedFile, smallFileBytesMax } from '../../lib/runtime/bounded-file.ts'
import { knownVariables } from '../roles.ts'
import { asFailures, type Shell } from './shell.ts'

/** Gives the option to `commands` and their subcommands. */
export function addConfigOption(program: Command, commands: readonly Command[], shell: Shell): void {
  const files: string[] = []
  const add = (command: Command): void => {
    command
      .option('--config <file>', 'read variables from this file (martillo init writes one)')
      .on('option:config', (file: string) => files.push(file))
    command.commands.forEach(add)
  }
  commands.forEach(add)
  program.hook('preAction', async () => {
    for (const file of files) await asFailures(() => loadFile(file, shell))
  })
}

/** The environment wins over a file, and an earlier file over a later one. An empty variable counts as not set. */
async function loadFile(file: string, shell: Shell): Promise<void> {
  const { parseConfigFile } = await import('../../lib/runtime/config-file.ts')
  const { settings, warnings } = parseConfigFile(readBytes(file), file, new Set(await knownVariables()))
  const warn = (text: string): void => note(shell.io, `martillo: warning: ${text}`)
  warnings.forEach(warn)
  for (const [name, { origin, value }] of settings) {
    const current = shell.io.env[name]
    const earlier = shell.origins.get(name)
    if (!current && earlier === undefined) {
      shell.setEnv(name, value)
      shell.origins.set(name, origin)
    } else if (current !== value && earlier !== undefined) {
      warn(`${origin}: ${name} is ignored, because ${earlier} sets it`)
    }
  }
}

function readBytes(file: string): Uint8Array {
  try {
    return readBoundedFile(file, smallFileBytesMax)
  } catch (error) {
    const { message } = error as Error
    throw new CliFailure(
      exitCodes.usage,
      `cannot read ${file}: ${message} (to create a file, run martillo init)`,
    )
  }
}

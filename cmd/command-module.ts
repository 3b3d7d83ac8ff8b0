/** Adds the server-side commands to the command line, without loading them for a client command. */
import type { CommandModule } from '../clients/cli/index.ts'
import type { Shell } from './admin/shell.ts'
import { roleNames } from './roles.ts'

export function createServerModule(shell: Shell): CommandModule {
  return {
    names: [...roleNames, 'cluster', 'init', 'check-config', 'doctor', 'backup', 'restore', 'verify'],
    async load() {
      const { registerRoleVerbs } = await import('./commands.ts')
      return (program) => registerRoleVerbs(program, shell)
    },
  }
}

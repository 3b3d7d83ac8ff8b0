/**
 * `martillo profile`: adds, lists and removes the saved servers that `--house` selects. It never prints
 * tokens.
 */
import { resolve } from 'node:path'
import type { Command } from 'commander'
import { type Io, printJson, printLine } from './io.ts'
import { type Profile, profileNames, readProfile, removeProfile, writeProfile } from './profiles.ts'
import { readUrls, type TargetOptions } from './target.ts'

export function registerProfileVerbs(program: Command, io: Io): void {
  const profile = program
    .command('profile')
    .description('save server addresses and tokens as profiles, for use with --house')
  const verb = (usage: string, description: string, example: string): Command =>
    profile
      .command(usage)
      .description(description)
      .option('--json', 'print JSON, one object per line')
      .addHelpText('after', `\nExample:\n  $ martillo profile ${example}`)
  const print = ({ json }: TargetOptions, facts: object, text: string): void =>
    json ? printJson(io, facts) : printLine(io, text)

  verb(
    'add <name>',
    'save a profile, or replace its token',
    'add live --url https://bids.example.com --token "$TOKEN"',
  )
    .requiredOption('--url <url>', 'server URL')
    .option('--token <token>', 'access token')
    .option('--data <dir>', "server's data folder, if it is on this machine")
    .action((name: string, options: TargetOptions & Profile) => {
      const { data, token } = options
      const url = readUrls(options.url).join()
      writeProfile(name, { url, ...(token && { token }), ...(data && { data: resolve(data) }) }, io)
      print(options, { name, url }, `saved; try it: martillo auction list --house ${name}`)
    })
  verb('list', 'list saved profiles', 'list').action((options: TargetOptions) => {
    for (const name of profileNames(io)) {
      const { url } = readProfile(name, io)
      print(options, { name, url }, `${name}  ${url}`)
    }
  })
  verb('remove <name>', 'delete a profile and the tokens in it', 'remove live').action(
    (name: string, options: TargetOptions) => {
      removeProfile(name, io)
      print(options, { name, removed: true }, `removed ${name}`)
    },
  )
}

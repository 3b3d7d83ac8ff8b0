/**
 * Turns a Markdown page into a bash script that does what a reader would: it runs the page's shell blocks in order.
 *
 * HTML comments of the form `<!-- test: … -->` give hints. CONTRIBUTING.md lists them.
 */

/** Commands that start a server in the foreground. The reader goes on in another terminal. */
const startsServer = /^(\w+=\S* +(\\\n *)?)*(npm|(npx )?martillo) start\b(?!.*&$)/
/** Upper-case words that the reader replaces, as in `martillo bid ID 10`, or `SALE:1`. */
const placeholder = /(?<= )[A-Z][A-Z_]+(?=$|[ :])/g
const hintOrBlock =
  /<!--\s*test:\s*(?<hint>.*?)\s*-->|^(?<indent> *)```(?<language>\w*)[^\n]*\n(?<code>.*?)^\k<indent>```/gms

interface BlockHints {
  skip?: true
  saveAs?: string
  replace?: readonly [string, string]
  /** A command that contains `part` keeps running, and is considered started once it prints `text`. */
  background?: { readonly part: string; readonly text: string }
}

/** Gives an empty string if the page has nothing to run. Throws on a hint that it does not understand. */
export function writeScript(markdown: string, page: string): string {
  const steps: string[] = []
  const placeholders = new Set<string>()
  let hints: BlockHints = {}
  for (const match of markdown.matchAll(hintOrBlock)) {
    const { code = '', hint, indent = '', language = '' } = match.groups ?? {}
    const line = markdown.slice(0, match.index).split('\n').length
    if (hint === undefined) {
      const written = code.replace(new RegExp(`^${indent}`, 'gm'), '')
      const text = hints.replace === undefined ? written : written.replaceAll(...hints.replace)
      if (hints.saveAs !== undefined) steps.push(`printf %s ${quote(text)} > ${quote(hints.saveAs)}`)
      else if (/^(sh|bash|shell)$/.test(language) && !hints.skip)
        steps.push(`begin_step ${quote(`${page}:${line}`)}`, ...translateBlock(text, hints, placeholders))
      hints = {}
      continue
    }
    const [, name, rest = ''] =
      /^(skip page|skip|run|expect|save as|background|replace) (.+)$/s.exec(hint) ?? []
    const [, part, text] = /^"(.+)" (?:until|with) "(.*)"$/.exec(rest) ?? []
    if (name === 'skip page') break
    if (name === 'run') for (const [variable] of rest.matchAll(/\b[A-Z_]+(?==)/g)) placeholders.add(variable)
    if (name === 'skip') hints.skip = true
    else if (name === 'run') steps.push(rest)
    else if (name === 'expect') steps.push(`expect_output ${quote(rest)}`)
    else if (name === 'save as') hints.saveAs = rest
    else if (name === 'replace' && part !== undefined && text !== undefined) hints.replace = [part, text]
    else if (name === 'background' && part !== undefined && text !== undefined)
      hints.background = { part, text }
    else throw new Error(`${page}:${line}: unknown hint "${hint}" (see CONTRIBUTING.md)`)
  }
  return steps.join('\n')
}

function translateBlock(
  code: string,
  { background }: BlockHints,
  placeholders: ReadonlySet<string>,
): string[] {
  return code
    .trimEnd()
    .split(/(?<!\\)\n/)
    .map((written) => {
      // A placeholder takes the value of the shell variable of the same name, if a hint has set one.
      const command = written.replace(placeholder, (word) => (placeholders.has(word) ? `"$${word}"` : word))
      if (startsServer.test(written)) return `start_server ${quote(command)}`
      if (background !== undefined && written.includes(background.part))
        return `run_in_background ${quote(command)} ${quote(background.text)}`
      return command
    })
}

const quote = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`

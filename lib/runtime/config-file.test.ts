import { describe, expect, test } from 'vitest'
import { parseConfigFile } from './config-file.ts'

const known = new Set(['MARTILLO_OPEN', 'MARTILLO_NAME', 'AWS_ENDPOINT_URL_SQS'])

function parse(text: string | Uint8Array) {
  const { settings, warnings } = parseConfigFile(Buffer.from(text), 'a.env', known)
  return { values: Object.fromEntries([...settings].map(([name, { value }]) => [name, value])), warnings }
}

describe('a configuration file', () => {
  const plain = 'MARTILLO_NAME=Sèvres\nMARTILLO_OPEN=false\n'
  const utf16 = () => Buffer.from(`\uFEFF${plain}`, 'utf16le')

  test.each([
    ['a byte-order mark', `\uFEFF${plain}`],
    ['a second byte-order mark, from joining files', plain.replace('\n', '\n\uFEFF')],
    ['UTF-16LE', utf16()],
    ['UTF-16BE', utf16().swap16()],
    ['CRLF', plain.replaceAll('\n', '\r\n')],
    ['CR', plain.replaceAll('\n', '\r')],
    ['no final line end', plain.trim()],
    ['a line of spaces', plain.replace('\n', '\n \t\u00A0\n')],
    ['an indented comment', plain.replace('\n', "\n  # it's a=b\n")],
    ['a comment in Latin-1', Buffer.concat([Buffer.from('# café\n', 'latin1'), Buffer.from(plain)])],
    ['export, spaces and tabs', '\texport  MARTILLO_NAME = "Sèvres" # why\n MARTILLO_OPEN\t=\tfalse\t# why'],
    ['the same value twice', plain + plain],
  ])('is read whole with %s', (_, text) => {
    expect(parse(text)).toEqual({ values: { MARTILLO_NAME: 'Sèvres', MARTILLO_OPEN: 'false' }, warnings: [] })
  })

  test.each([
    ['', ''],
    [' # none', ''],
    ["it's a=b $HOME \\n", "it's a=b $HOME \\n"],
    ['" a # b "', ' a # b '],
    ['"a\\nb"', 'a\nb'],
    ["'a\\nb'", 'a\\nb'],
    ['`"a" \'b\'`', '"a" \'b\''],
    ['"a\n\n# b\nQUJD=="', 'a\n\n# b\nQUJD=='],
  ])('reads the value %j as release 0.3.0 did', (written, value) => {
    expect(parse(`MARTILLO_NAME=${written}\nMARTILLO_OPEN=false`)).toEqual({
      values: { MARTILLO_NAME: value, MARTILLO_OPEN: 'false' },
      warnings: [],
    })
  })

  test.each([
    ['MARTILLO_NAME', 'expected NAME=value'],
    ['MARTILLO_NAME: secret', 'expected NAME=value'],
    ['set MARTILLO_NAME=secret', 'expected NAME=value'],
    ['; MARTILLO_NAME=secret', 'expected NAME=value'],
    ['[server]', 'expected NAME=value'],
    ['=secret', 'expected NAME=value'],
    ['MARTILLO_NAME="secret', 'MARTILLO_NAME has no closing quote'],
    ["MARTILLO_NAME='secret\n# it's", 'MARTILLO_NAME has no closing quote'],
    ['MARTILLO_NAME="secret\nMARTILLO_OPEN=false"', 'MARTILLO_NAME has no closing quote'],
    ['MARTILLO_NAME="sec\\"ret"', 'MARTILLO_NAME has text after its closing quote'],
    ['MARTILLO_NAME=secret MARTILLO_OPEN=false', 'MARTILLO_NAME is followed by another setting'],
    ['MARTILLO_NAME=secrét', 'MARTILLO_NAME is not UTF-8'],
    ['M\0A\0', 'not UTF-8'],
    ['MARTILO_NAME=secret', 'MARTILO_NAME is not a setting; did you mean MARTILLO_NAME?'],
    ['martillo-name=secret', 'martillo-name is not a setting; did you mean MARTILLO_NAME?'],
    ['MARTILLO_NOTHING_LIKE_IT=secret', 'MARTILLO_NOTHING_LIKE_IT is not a setting'],
  ])('refuses %j with file, line and cause, and without the value', (line, cause) => {
    const read = () => parse(Buffer.from(`# first\r\n${line}\r\nMARTILLO_OPEN=false\r\n`, 'latin1'))
    expect(read).toThrow(`a.env:2: ${cause}`)
    expect(read).not.toThrow('secret')
  })

  test('reports all invalid lines together, and counts the lines inside a value', () => {
    expect(() => parse('one\nMARTILLO_NAME="a\nb"\nfour')).toThrow(/^a.env:1: .*\na.env:4: .*$/)
  })

  test.each(['~/data', '$HOME/data'])('warns that %s is not expanded', (value) => {
    expect(parse(`MARTILLO_NAME=${value}`)).toEqual({
      values: { MARTILLO_NAME: value },
      warnings: [expect.stringContaining('a.env:1: MARTILLO_NAME is used as written')],
    })
  })

  test('keeps the meaning of a doubtful line, and warns', () => {
    const text = 'MARTILLO_OPEN=true\nMARTILLO_NAME=a#b\nMARTILLO_OPEN=false\nOPEN=1\nAWS_ENDPOINT_URL_S3=x'
    expect(parse(text)).toEqual({
      values: { MARTILLO_OPEN: 'false', MARTILLO_NAME: 'a', OPEN: '1', AWS_ENDPOINT_URL_S3: 'x' },
      warnings: [
        expect.stringContaining('a.env:2: MARTILLO_NAME ends at the #'),
        'a.env:3: MARTILLO_OPEN is set again, so a.env:1 is ignored',
        'a.env:4: OPEN is not a Martillo setting; did you mean MARTILLO_OPEN?',
      ],
    })
  })
})

/** The setting for extra PDF fonts. Servers, notifiers and `martillo reports` read it. */
import { closeSync, openSync, readSync } from 'node:fs'
import { isGiven, list } from '../runtime/config.ts'

export const fontFileError = 'must list readable TrueType or OpenType font files (.ttf, .otf or .ttc)'

export const pdfSettings = {
  pdfFonts: {
    is: list(isFontFile, fontFileError).default([]),
    compared: isGiven,
    notInherited: 'It names files on one machine',
    doc: 'Font files (.ttf, .otf or .ttc) for scripts that the built-in font lacks, such as Chinese or Hindi, separated by commas. Set it on servers and notifiers',
  },
} as const

/** Checks the signature at the start of the file. */
export function isFontFile(path: string): boolean {
  const signature = Buffer.alloc(4)
  try {
    const file = openSync(path, 'r')
    try {
      readSync(file, signature)
    } finally {
      closeSync(file)
    }
  } catch {
    return false
  }
  return ['\0\u0001\0\0', 'true', 'OTTO', 'ttcf'].includes(signature.toString('latin1'))
}

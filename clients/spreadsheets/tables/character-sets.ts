/** The character sets that are detected and offered. This file loads no library, so a page can import it. */

/** The detector's name for each character set, by its WHATWG label. */
export const characterSets = {
  'utf-8': 'utf-8',
  'utf-16le': 'utf-16-le',
  'utf-16be': 'utf-16-be',
  'windows-1252': 'cp1252',
  macintosh: 'mac-roman',
  'windows-1250': 'cp1250',
  'windows-1251': 'cp1251',
  'windows-1253': 'cp1253',
  'windows-1254': 'cp1254',
  'windows-1255': 'cp1255',
  'windows-1256': 'cp1256',
  'windows-1257': 'cp1257',
  shift_jis: 'cp932',
  gb18030: 'gb18030',
  big5: 'big5hkscs',
  'euc-kr': 'cp949',
} as const

export type CharacterSet = keyof typeof characterSets

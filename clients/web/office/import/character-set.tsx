/** Lets the user say how a text file is read, and shows accented words by which to judge that. */
import type { Signal } from '@preact/signals'
import type { JSX } from 'preact'
import type { CharacterSet } from '../../../spreadsheets/tables/character-sets.ts'
import type { Table } from '../../../spreadsheets/tables/table.ts'
import { t } from '../../base/text.ts'
import type { Snapshot } from '../../base/ui/use-snapshot.ts'
import { SelectField } from '../../staff/parts.tsx'

const names: Readonly<Record<CharacterSet, string>> = {
  'utf-8': 'UTF-8',
  'utf-16le': 'UTF-16 LE',
  'utf-16be': 'UTF-16 BE',
  'windows-1252': t`Western European (Windows)`,
  macintosh: t`Western European (Mac)`,
  'windows-1250': t`Central European`,
  'windows-1251': t`Cyrillic`,
  'windows-1253': t`Greek`,
  'windows-1254': t`Turkish`,
  'windows-1255': t`Hebrew`,
  'windows-1256': t`Arabic`,
  'windows-1257': t`Baltic`,
  shift_jis: t`Japanese`,
  gb18030: t`Simplified Chinese`,
  big5: t`Traditional Chinese`,
  'euc-kr': t`Korean`,
}

interface CharacterSetFieldProps {
  /** Empty for the detected one. */
  readonly value: Signal<string>
  readonly file: File
  readonly read: Snapshot<Table>
}

/** Shown for a text file, and also after a refusal, which a wrong character set may have caused. */
export function CharacterSetField({ file, read, value }: CharacterSetFieldProps): JSX.Element | null {
  const accented = read.data?.accented
  const mayBeText = read.error === undefined ? accented !== undefined : !/\.xlsx$/i.test(file.name)
  if (!mayBeText) return null

  const words = accented?.map((word) => t`“${word}”`).join(', ')
  return (
    <SelectField
      label={t`Character set`}
      name="import-encoding"
      hint={
        words
          ? t`Change this if these words look wrong: ${words}`
          : t`Change this only if accents or symbols look wrong below.`
      }
      value={value}
      options={[['', t`Automatic`], ...Object.entries(names)]}
    />
  )
}

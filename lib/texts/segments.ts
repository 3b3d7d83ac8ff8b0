/** Carriers count, charge and pace texts by the segment. Source: 3GPP TS 23.038. */
import { deburr } from 'es-toolkit'

/** One such character switches the whole text from GSM-7 to an encoding that holds less than half as much. */
const outsideGsm = /[^\n\r\x20-\x5f\x61-\x7e¡£¤¥§¿ÄÅÆÇÉÑÖØÜßàäåæèéìñòöøùüΓΔΘΛΞΠΣΦΨΩ€]/gu
/** GSM-7 writes each of these as two characters. */
const escaped = /[\\^{}[\]|~€]/g

const fitsGsm = (body: string): boolean => body.search(outsideGsm) < 0

/** Uses plain punctuation. It also drops the accents that GSM-7 lacks, if the whole text then fits that encoding. */
export function simplifyText(body: string): string {
  const plain = body
    .normalize('NFC')
    .replace(/[‘’`´]/g, "'")
    .replace(/[“”«»]/g, '"')
    .replace(/[–—·•]/g, '-')
    .replace(/…/g, '...')
    .replace(/\p{Zs}/gu, ' ')
  const unaccented = plain.replace(outsideGsm, (character) => deburr(character))
  return fitsGsm(unaccented) ? unaccented : plain
}

export function countSegments(body: string): number {
  const { alone, joined, length } = fitsGsm(body)
    ? { alone: 160, joined: 153, length: body.replace(escaped, '..').length }
    : { alone: 70, joined: 67, length: body.length }
  return length <= alone ? 1 : Math.ceil(length / joined)
}

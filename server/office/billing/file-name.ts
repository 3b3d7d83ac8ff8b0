/** Turns a title into a file name without an extension. Its characters are safe in a header and on any file system. */
export function toFileName(title: string): string {
  const words =
    title
      .normalize('NFD')
      .replace(/\p{M}/gu, '')
      .match(/[A-Za-z\d]+/g) ?? []
  return words.join('-').slice(0, 100)
}

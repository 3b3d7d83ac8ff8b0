/** Spanish for the office's frame: its navigation, menus and lists. */
export const spanish: Readonly<Record<string, string>> = {
  'More actions': 'Más acciones',
  'More actions for {0}': 'Más acciones para {0}',
}

/** Spanish for the office's frame: its navigation, menus and lists. */
export const spanish: Readonly<Record<string, string>> = {
  Menu: 'Menú',
  'Menu: {0}': 'Menú: {0}',
  Back: 'Volver',
  'Open the search': 'Abrir la búsqueda',
  'Close the search': 'Cerrar la búsqueda',
  Show: 'Mostrar',
  'Without a bid': 'Sin pujas',
  'Without a picture': 'Sin foto',
  'More actions': 'Más acciones',
  'More actions for {0}': 'Más acciones para {0}',
}

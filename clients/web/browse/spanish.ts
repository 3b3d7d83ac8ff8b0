/** The Spanish texts of the lists of lots and sales. */
export const spanish: Readonly<Record<string, string>> = {
  'Browse the lots': 'Ver los lotes',
  'Est. {0}–{1}': 'Est. {0}–{1}',
  Filters: 'Filtros',
  'New sales will appear here automatically.': 'Los nuevos remates aparecerán aquí automáticamente.',
  'No match among the latest lots.': 'No hay coincidencias entre los lotes más recientes.',
  'Nothing is open for bidding right now.': 'Ahora mismo no hay nada abierto a pujas.',
  'Open for bidding': 'Pujas abiertas',
  'Search earlier lots': 'Buscar en lotes anteriores',
  'Watch {0}': 'Seguir {0}',
}

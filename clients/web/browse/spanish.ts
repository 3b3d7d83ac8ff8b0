/** The Spanish texts of the lists of lots and sales. */
export const spanish: Readonly<Record<string, string>> = {
  'Browse the lots': 'Ver los lotes',
  'Est. {0}–{1}': 'Est. {0}–{1}',
  Filters: 'Filtros',
  'Is this your site? Set it up in the office.': '¿Es tu sitio? Configúralo en la oficina.',
  'Create and publish sales in the office.': 'Crea y publica remates en la oficina.',
  'Go to the office': 'Ir a la oficina',
  'Called off': 'Cancelado',
  'New sales will appear here automatically.': 'Los nuevos remates aparecerán aquí automáticamente.',
  'No match among the latest lots.': 'No hay coincidencias entre los lotes más recientes.',
  'Nothing is open for bidding right now.': 'Ahora mismo no hay nada abierto a pujas.',
  Current: 'En curso',
  'Results for “{0}”': 'Resultados de «{0}»',
  'Search all lots': 'Buscar en todos los lotes',
  'Search earlier lots': 'Buscar en lotes anteriores',
  'Watch {0}': 'Seguir {0}',
}

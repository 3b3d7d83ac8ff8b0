/** Spanish for the notice of incidents. */
export const spanish: Readonly<Record<string, string>> = {
  'Incidents: {0}': 'Incidencias: {0}',
  "A request failed because of an error in Martillo. Accepted bids are safe. Please report the incident's id.":
    'Una solicitud falló por un error de Martillo. Las pujas aceptadas están a salvo. Comunique el identificador de la incidencia.',
  'Bidding on this lot is paused until you resume it.':
    'Las pujas de este lote están en pausa hasta que las reanude.',
  'Requests of the same kind are refused until you resume them.':
    'Las solicitudes del mismo tipo se rechazan hasta que las reanude.',
  'Only the request that failed is still refused.': 'Solo se sigue rechazando la solicitud que falló.',
  'A background job is parked until you resume it.':
    'Una tarea en segundo plano está detenida hasta que la reanude.',
  'Bidding on {0} lots is paused until you resume it.':
    'Las pujas de {0} lotes están en pausa hasta que las reanude.',
  'Nothing is paused.': 'No hay nada en pausa.',
  'Close incident': 'Cerrar la incidencia',
  'Close this incident for good? If the error has not been fixed, the same request can interrupt the sale again.':
    '¿Cerrar esta incidencia definitivamente? Si el error no se ha corregido, la misma solicitud puede volver a interrumpir la venta.',
}

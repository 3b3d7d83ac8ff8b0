/** The Spanish texts for lots that are below their reserves. */
export const spanish: Readonly<Record<string, string>> = {
  'Offer all at the reserve': 'Ofrecer todos a la reserva',
  'Each top bidder can buy the lot at its reserve, and so learns that amount. You can withdraw an offer until it is answered.':
    'Cada mejor postor podrá comprar el lote a su precio de reserva, y así conocerá ese importe. Puedes retirar una oferta mientras no tenga respuesta.',
  'These lots have had an offer, and are left out: {0}.':
    'Estos lotes ya tuvieron una oferta y quedan fuera: {0}.',
  'These lots cannot be offered, and are left out:': 'Estos lotes no se pueden ofrecer y quedan fuera:',
  'These lots can be offered:': 'Estos lotes se pueden ofrecer:',
  'This bidder is blocked.': 'Este postor está bloqueado.',
  'This bidder has no approved paddle in this sale.':
    'Este postor no tiene una paleta aprobada en este remate.',
  'The price is over this bidder’s limit. Raise the limit, or take a larger deposit.':
    'El precio supera el límite de este postor. Sube el límite o pide un depósito mayor.',
  'This bidder is the seller.': 'Este postor es el vendedor.',
  'This bidder is linked to the lot’s consignor.': 'Este postor está vinculado al consignante del lote.',
  'This lot has had too many offers.': 'Este lote ya tuvo demasiadas ofertas.',
  'This lot cannot be offered at this price.': 'Este lote no se puede ofrecer a este precio.',
  'Someone else has just offered this lot.': 'Otra persona acaba de ofrecer este lote.',
  'The reserve is now {0}. Once lowered, it cannot be raised again.':
    'La reserva es ahora de {0}. Una vez bajada, no se puede volver a subir.',
  'Tick at least one lot.': 'Marca al menos un lote.',
  'Offers sent: {0}.': 'Ofertas enviadas: {0}.',
  'These lots could not be offered: {0}.': 'No se pudieron ofrecer estos lotes: {0}.',
  'Send the offers': 'Enviar las ofertas',
  'The seller agreed': 'El vendedor está de acuerdo',
  'Lower the reserve': 'Bajar la reserva',
  'New reserve': 'Nueva reserva',
  'A bidder without a paddle': 'Un postor sin paleta',
  'Price for each of the {0}': 'Precio de cada una de las {0} unidades',
  'Top bid: {0}': 'Mejor puja: {0}',
  '{0} on the book': '{0} por escrito',
  'Top bid': 'Mejor puja',
  'Top bidder': 'Mejor postor',
  'The quantity was corrected from {0} to {1}. The title and description are copied as they are, so edit the new lot if they name it.':
    'La cantidad se corrigió de {0} a {1}. El título y la descripción se copian tal cual, así que edita el nuevo lote si la mencionan.',
  'All results': 'Todos los resultados',
  'Below reserve': 'Bajo la reserva',
  'Offer sent': 'Oferta enviada',
  'No lot has a top bid below its reserve.': 'Ningún lote tiene su mejor puja por debajo de la reserva.',
  'Top bidders and offers': 'Mejores postores y ofertas',
}

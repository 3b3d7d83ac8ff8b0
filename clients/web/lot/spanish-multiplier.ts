/** Spanish for lots that are sold "times the money". */
export const spanish: Readonly<Record<string, string>> = {
  '{0} for {1}': '{0} por {1}',
  '{0} each': '{0} por unidad',
  'About {0}': 'Aproximadamente {0}',
  '{0} (each of {1})': '{0} (por unidad, son {1})',
  'The lot’s quantity has changed. Check the total, and bid again.':
    'La cantidad del lote ha cambiado. Revisa el total y vuelve a pujar.',
  '{0} for all {1}': '{0} de las {1} unidades',
  'This lot has several units. This price would be for all of them':
    'Este lote tiene varias unidades. Este precio sería el de todas',
  'Enter a whole number from 1 to {0}.': 'Escribe un número entero de 1 a {0}.',
  'Times the money': 'Multiplicador de la puja',
  'The number of units. Bids and the reserve are for one, and the winner pays for all. A change cancels bids that were left in advance.':
    'El número de unidades. Las pujas y la reserva son por unidad, y quien gane las paga todas. Un cambio anula las pujas dejadas por adelantado.',
  'The winner pays the bid for each unit. Rows affected: {0}.':
    'Quien gane paga la puja por cada unidad. Filas afectadas: {0}.',
  'Are bids for one unit? Unless you tick this, a bid is for the whole lot.':
    '¿Las pujas son por unidad? Si no marcas esto, cada puja es por el lote entero.',
  'Multiply bids by “{0}”': 'Multiplicar las pujas por «{0}»',
}

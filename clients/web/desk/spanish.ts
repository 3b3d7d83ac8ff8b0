/** The Spanish texts of the desk and the saleroom display. */
export const spanish: Readonly<Record<string, string>> = {
  'A new bid has just arrived.': 'Acaba de llegar otra puja.',
  'Most bidders have lost their connections and are still missing, so they cannot bid.':
    'La mayoría de los postores ha perdido la conexión y aún no ha vuelto, así que no puede pujar.',
  'Their bids on the open lot may still be on the way.':
    'Sus pujas por el lote abierto aún pueden estar en camino.',
  'End it without them': 'Terminar sin ellos',
  'The lot has not ended. Wait for the online bidders, or repeat this to end it without them.':
    'El lote no ha terminado. Espere a quienes pujan en línea, o repita la acción para terminarlo sin esperar.',
  Absentee: 'Anticipada',
  'Amount or paddle': 'Importe o paleta',
  'Amount to ask for': 'Importe que pedir',
  'Ask for less': 'Pedir menos',
  'Ask for {0}': 'Pedir {0}',
  'Ask for…': 'Pedir…',
  'Buyer’s paddle at {0}': 'Paleta que compra por {0}',
  'Check the video': 'Comprobar el vídeo',
  Enter: 'Intro',
  'Enter a bid': 'Anotar una puja',
  'Enter a result': 'Anotar un resultado',
  'Enter the bid': 'Anotar la puja',
  'Enter the number of a lot in this sale.': 'Escribe el número de un lote de este remate.',
  'Entered for lot {0}, paddle {1}.': 'Anotada en el lote {0}, paleta {1}.',
  'From paper or a file': 'De papel o de un archivo',
  'Go to lot': 'Ir al lote',
  Hammer: 'Adjudicar',
  'Hammer at {0}': 'Adjudicar por {0}',
  'If the network fails, keep selling on paper and enter each sold lot here afterwards.':
    'Si falla la red, sigue vendiendo en papel y anota aquí después cada lote vendido.',
  'In the room': 'En la sala',
  'J and K move between lots, G goes to a lot, and M makes an announcement.':
    'J y K cambian de lote, G va a un lote y M hace un anuncio.',
  'Keyboard shortcuts': 'Atajos de teclado',
  'Kind of bid': 'Tipo de puja',
  'Latest bids': 'Últimas pujas',
  'Lot {0} already has a bid or a buyer at {1} or more. Use the paper result instead?':
    'El lote {0} ya tiene una puja o un comprador por {1} o más. ¿Usar el resultado en papel?',
  'Lot {0} is not open.': 'El lote {0} no está abierto.',
  'Lot {0} is still open. Sell or pass it first.': 'El lote {0} sigue abierto. Ciérralo primero.',
  'Lot {0} opened with an absentee bid.': 'El lote {0} se abrió con una puja anticipada.',
  'Lot {0} sold to paddle {1} for {2}.': 'Lote {0} vendido a la paleta {1} por {2}.',
  'Maximum bid': 'Puja máxima',
  'Maximum bids that bidders left online are secret, and are not listed.':
    'Las pujas máximas dejadas por internet son secretas y no aparecen aquí.',
  'No bids have been entered.': 'No se ha anotado ninguna puja.',
  'No results have been entered from paper.': 'No se ha anotado ningún resultado en papel.',
  None: 'Ninguna',
  'Not applied: {0}': 'Sin aplicar: {0}',
  'On the book': 'En el libro',
  'On the telephone': 'Por teléfono',
  Online: 'Por internet',
  Outbid: 'Superada',
  'The lot has just changed, so nothing was sent. Check it and press again.':
    'El lote acaba de cambiar, así que no se ha enviado nada. Compruébalo y vuelve a pulsar.',
  'Paddle or amount': 'Paleta o importe',
  'Paddle that bids {0}': 'Paleta que puja {0}',
  'paddle {0}': 'la paleta {0}',
  'Paddle {0} already has a higher bid on lot {1}. Replace it?':
    'La paleta {0} ya tiene una puja más alta en el lote {1}. ¿Sustituirla?',
  'Paddle {0} is not an approved paddle. The lot is not sold yet.':
    'La paleta {0} no está aprobada. El lote aún no se ha vendido.',
  'Paper results': 'Resultados en papel',
  Pass: 'No adjudicar',
  'Raised a maximum': 'Subió su máximo',
  'Replace the bid': 'Sustituir la puja',
  Retracted: 'Anulada',
  'Room bid': 'Puja en sala',
  Rostrum: 'Estrado',
  'Sell below the reserve': 'Vender por debajo de la reserva',
  'Sending: {0}': 'Enviando: {0}',
  'Sold below the reserve': 'Vendido por debajo de la reserva',
  'Telephone bid': 'Puja telefónica',
  'The bid of {0} was outbid at once.': 'La puja de {0} fue superada al instante.',
  'The desk has moved to another lot.': 'La mesa ha pasado a otro lote.',
  'The opening bid is {0}.': 'La puja inicial es de {0}.',
  'There are no bids. Press P to pass the lot.': 'No hay pujas. Pulsa P para no adjudicar el lote.',
  'There are no more lots to open.': 'No quedan lotes por abrir.',
  'There is no approved paddle with this number.': 'No hay ninguna paleta aprobada con este número.',
  'There is no lot {0}.': 'No existe el lote {0}.',
  'This bid is below the asking bid. Another bid may have come first.':
    'Esta puja es inferior a la solicitada. Puede que otra haya llegado antes.',
  'This key does nothing for this lot.': 'Esta tecla no hace nada en este lote.',
  'This lot': 'Este lote',
  'This paddle already has the highest bid.': 'Esta paleta ya tiene la puja más alta.',
  'This sale has no lots yet.': 'Este remate aún no tiene lotes.',
  'This paddle is linked to the lot’s consignor, so it cannot buy the lot.':
    'Esta paleta está vinculada al consignante del lote, así que no puede comprarlo.',
  'This would take the paddle over its limit. You can raise the limit in the office.':
    'La paleta superaría su límite. Puedes subirlo en la oficina.',
  'Type a number first: 250 R bids 250, 250 A asks for it, and 214 H sells to paddle 214.':
    'Escribe antes un número: 250 R puja 250, 250 A los pide y 214 H adjudica a la paleta 214.',
  'Type a paddle number and press Enter to bid the asking bid. 250 R bids 250, and 250 A asks for it.':
    'Escribe un número de paleta y pulsa Intro para pujar lo solicitado. 250 R puja 250 y 250 A los pide.',
  'Type an amount and press A to ask for less.': 'Escribe un importe y pulsa A para pedir menos.',
  'Use the paper result': 'Usar el resultado en papel',
  'Withdraw the bid of paddle {0} on lot {1}?': '¿Retirar la puja de la paleta {0} en el lote {1}?',
  Withdrawn: 'Retirado',
  'Written and telephone bids': 'Pujas por escrito y telefónicas',
  'Written bid': 'Puja por escrito',
  'Written bids': 'Pujas por escrito',
  '{0} is below the reserve of {1}.': '{0} está por debajo de la reserva de {1}.',
  '{0} is below the reserve.': '{0} está por debajo de la reserva.',
  '{0}, not approved to bid': '{0}, sin aprobación para pujar',
  '{0}, {1} of the limit left': '{0}, le quedan {1} de su límite',
  'Lot {0} is already sold to {1} for {2}. Use the paper result instead?':
    'El lote {0} ya está vendido a {1} por {2}. ¿Usar el resultado en papel en su lugar?',
  '{0} leads, not paddle {1}. Take another bid, or press H alone.':
    '{0} va ganando, no la paleta {1}. Toma otra puja o pulsa solo H.',
  'The leading bid is binding. Press H to sell, or U to retract it.':
    'La puja más alta es vinculante. Pulsa H para vender o U para anularla.',
  'The sale has moved on. Ask a manager to correct this lot under Money, in Results.':
    'El remate ya ha avanzado. Pide a un responsable que corrija este lote en Resultados, dentro de Dinero.',
  'The server did not confirm this, but it may have counted. Check the lot before you repeat it.':
    'El servidor no lo ha confirmado, pero puede haber contado. Revisa el lote antes de repetirlo.',
  'Absentee or cover bid': 'Anticipada o de cobertura',
  'Lot {0} is paused. To sell it, type the buyer’s paddle and press H.':
    'El lote {0} está en pausa. Para venderlo, escribe la paleta del comprador y pulsa H.',
}

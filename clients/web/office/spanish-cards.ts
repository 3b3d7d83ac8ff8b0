/** Spanish for card charges and payment problems, as staff see them. */
export const spanish: Readonly<Record<string, string>> = {
  'Test payments: {0}. No money has moved for them, so they count as outstanding.':
    'Pagos de prueba: {0}. No se ha movido dinero por ellos, así que cuentan como pendientes.',
  'Some payments below were simulated. No money has moved for them.':
    'Algunos de estos pagos fueron simulados. Por ellos no se ha movido dinero.',
  'Card declined': 'Tarjeta rechazada',
  'The buyer must confirm (3-D Secure)': 'El comprador debe confirmar (3-D Secure)',
  'No saved card': 'Sin tarjeta guardada',
  'No consent to a charge': 'Sin consentimiento para el cobro',
  Overpayment: 'Pago en exceso',
  'Payment without an invoice': 'Pago sin factura',
  'Refund not confirmed': 'Reembolso sin confirmar',
  'Disputed payment': 'Pago en disputa',
  'Dispute won': 'Disputa ganada',
  'Sold again after a payment': 'Vendido de nuevo tras un pago',
  'The amount is still owed. The buyer can pay with the link on the invoice, or you can record another payment there.':
    'El importe sigue pendiente. El comprador puede pagar con el enlace de la factura, o puedes registrar en ella otro pago.',
  'The charge may still succeed. Dismiss it only if the provider’s dashboard shows that no money was taken: the buyer can then be charged again.':
    'El cobro aún puede completarse. Descártalo solo si el panel del proveedor muestra que no se cobró nada: después se podrá volver a cobrar al comprador.',
  'This buyer neither bid nor asked for a paddle themselves, so no card is charged. Ask them to pay the invoice.':
    'Este comprador no pujó ni pidió una paleta por sí mismo, así que no se cobra a ninguna tarjeta. Pídele que pague la factura.',
  'More was paid than is owed. Return the difference.':
    'Se ha pagado más de lo debido. Devuelve la diferencia.',
  'This money was taken, but no invoice accounts for it. Count it towards an invoice, or return it.':
    'Este dinero se cobró, pero no corresponde a ninguna factura. Aplícalo a una factura o devuélvelo.',
  'The provider has not confirmed this refund. Check its dashboard before you return the money in another way.':
    'El proveedor no ha confirmado este reembolso. Consulta su panel antes de devolver el dinero por otra vía.',
  'The money did not reach the buyer. Try again, or return it in another way.':
    'El dinero no llegó al comprador. Inténtalo de nuevo o devuélvelo por otra vía.',
  'The buyer has disputed this payment with their bank. Respond in Stripe’s dashboard. If you lose, the buyer owes the amount again, unless they have paid it in another way. You can record such a payment on the invoice.':
    'El comprador ha disputado este pago ante su banco. Responde en el panel de Stripe. Si pierdes, el comprador vuelve a deber el importe, salvo que lo haya pagado de otra forma. Puedes registrar ese pago en la factura.',
  'This lot was paid for before a backup was restored, and has been sold again. Nothing is charged until you decide.':
    'Este lote se pagó antes de restaurar una copia de seguridad y se ha vuelto a vender. No se cobra nada hasta que decidas.',
  'Count it towards an invoice': 'Aplicarlo a una factura',
  'Refund it through Stripe': 'Reembolsarlo con Stripe',
  'Record that it was returned in another way': 'Registrar que se devolvió por otra vía',
  'Dismiss: take it off this list': 'Descartar: quitarlo de esta lista',
  'The card was charged.': 'Se ha cobrado a la tarjeta.',
  'Nothing is owed on this invoice.': 'No se debe nada de esta factura.',
  'A card payment on this invoice was refunded or disputed, so it is not charged again. Ask the buyer to pay.':
    'Un pago con tarjeta de esta factura se reembolsó o se disputó, así que no se vuelve a cobrar. Pide al comprador que pague.',
  'Payment problems': 'Problemas de pago',
  'Payment problems: {0}': 'Problemas de pago: {0}',
  'There are no payment problems.': 'No hay problemas de pago.',
  'More problems will appear as you resolve these.': 'Aparecerán más problemas a medida que resuelvas estos.',
  Resolve: 'Resolver',
  Problem: 'Problema',
  Deadline: 'Plazo',
  'Unknown sale': 'Remate desconocido',
  'Choose what to do.': 'Elige qué hacer.',
  'The buyer can then be charged for this lot a second time.':
    'Después se podrá cobrar este lote al comprador por segunda vez.',
  Note: 'Nota',
  'This buyer’s same lots, or their open invoice':
    'Los mismos lotes de este comprador, o su factura pendiente',
  'Charge every unpaid invoice to its buyer’s saved card?':
    '¿Cobrar cada factura pendiente a la tarjeta guardada de su comprador?',
  Charge: 'Cobrar',
  'Charged: {0}. Waiting for the bank: {1}. Failed: {2}. Skipped: {3}.':
    'Cobradas: {0}. A la espera del banco: {1}. Fallidas: {2}. Omitidas: {3}.',
  'Saved cards': 'Tarjetas guardadas',
  'Saved card': 'Tarjeta guardada',
  'This charges the balance of each issued invoice. Buyers without a saved card are skipped. It is safe to repeat: nobody is charged twice.':
    'Se cobra el saldo de cada factura emitida. Se omite a quien no tiene tarjeta guardada. Puedes repetirlo: a nadie se le cobra dos veces.',
  'Charge all saved cards': 'Cobrar a todas las tarjetas guardadas',
  'Charge {0} to this buyer’s saved card?': '¿Cobrar {0} a la tarjeta guardada de este comprador?',
  'Charge saved card': 'Cobrar a la tarjeta guardada',
  'A card payment may still succeed. If you take other money now, the buyer may pay twice.':
    'Un pago con tarjeta aún puede completarse. Si aceptas otro pago ahora, el comprador podría pagar dos veces.',
  'Code to pay {0}': 'Código para pagar {0}',
  'Ask the buyer to scan this code. The payment appears here once it is recorded.':
    'Pide al comprador que escanee este código. El pago aparecerá aquí cuando quede registrado.',
  'Open the link': 'Abrir el enlace',
  'Show a code to pay by card': 'Mostrar un código para pagar con tarjeta',
  'This guest shares another guest’s bill, which this amount does not include.':
    'Esta persona comparte la cuenta de otra, que no está incluida en este importe.',
  'Show the shared bill': 'Mostrar la cuenta compartida',
  'This bill has changed since you opened it.': 'Esta cuenta ha cambiado desde que la abriste.',
  'Show the current bill': 'Mostrar la cuenta actual',
  'Refund to card': 'Reembolsar a la tarjeta',
  'Refund through Stripe': 'Reembolsar con Stripe',
  'This invoice was paid through Stripe. If you choose Card, Stripe returns the money.':
    'Esta factura se pagó con Stripe. Si eliges Tarjeta, Stripe devuelve el dinero.',
  'This records a payment that you took on your own terminal. It charges no card.':
    'Esto registra un pago que cobraste con tu propio terminal. No cobra a ninguna tarjeta.',
  'A payment of {0} counts towards the invoice.': 'Un pago de {0} se aplica a la factura.',
  'A payment of {0} is for a cancelled purchase. Decide in Payment problems.':
    'Un pago de {0} es de una compra anulada. Decide en Problemas de pago.',
  'Require a saved card': 'Exigir una tarjeta guardada',
  'A bidder’s paddle then waits until they have saved a card, or you approve it. After the sale you can charge all saved cards.':
    'La paleta de cada postor queda en espera hasta que guarde una tarjeta o la apruebes. Tras el remate puedes cobrar a todas las tarjetas guardadas.',
}

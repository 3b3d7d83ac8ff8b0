/** The standard words of receipts, winners' messages, reminders and thanks, in English and Spanish. */

const english = {
  standard: {
    reminder: {
      subject: 'A reminder about your bill for {sale}',
      text: 'Thank you for taking part in {sale}. Our records show that {amount} is still to be paid.\n\nIf you have just paid, please ignore this reminder.',
    },
    buyers: {
      subject: 'Thank you for being part of {sale}',
      text: 'Thank you for your support at {sale}. We are glad that you took part, and we hope to see you next time.',
    },
    donors: {
      subject: 'Thank you for your gift to {sale}',
      text: 'Thank you for your generous gift to {sale}. The event would not have been possible without donors like you.',
    },
  },
  names: { reminder: 'Reminder', buyers: 'Thank you', donors: 'Thank you' },
  greeting: (name: string) => `Dear ${name},`,
  corrected: (subject: string) => `${subject} (corrected)`,
  voided: (subject: string) => `${subject} (void)`,
  correctedLetter: 'Corrected letter',
  replacesLetter: 'The amounts have been corrected, so this letter replaces our earlier one.',
  sampleName: 'Alex Example',
  nextInvoice: 'Not invoiced yet',
  raised: (title: string, amount: string) => `${title} (raised ${amount})`,
  receipt: (sale: string) => `Your receipt for ${sale}`,
  updatedReceipt: (sale: string) => `Your updated receipt for ${sale}`,
  received: (amount: string) =>
    `Thank you. We have received your payment of ${amount}. Your receipt is attached.`,
  receivedFromPartner: (amount: string, name = 'somebody who shared your paddle') =>
    `We have received a payment of ${amount} towards your bill from ${name}. The receipt is attached.`,
  ownMoney: {
    share: 'Received from you',
    changed:
      'There is a change that concerns money you paid. You do not share this bill, and owe none of it.',
    refundedToCard: (amount = 'Money') => `${amount} has been refunded to your card.`,
    returned: 'Returned or moved to another sale',
    inCredit: 'More has been paid than this bill now asks for. Please ask the organiser about a refund.',
    open: 'Open your receipt',
  },
  updated:
    'A refund has changed your receipt. The attached one replaces any earlier receipt for this invoice.',
  refundFailed:
    'A refund could not be paid to the card, so we still have that money. The attached receipt replaces any earlier one for this invoice.',
  usedDeposit: (amount: string) =>
    `We have put ${amount} of your deposit towards your bill. Your receipt is attached.`,
  usedCredit: (amount: string) =>
    `We have put ${amount} that we owed you towards your bill. Your receipt is attached.`,
  disputed:
    'The outcome of a card dispute has changed your receipt. The attached one replaces any earlier receipt for this invoice.',
  invoiceAndReceipt: (number: string, sale: string) => `Invoice ${number} and your receipt: ${sale}`,
  paidFromCredit: (numbers: string) =>
    `What you paid on ${numbers} covers this invoice. The attached receipt replaces any earlier receipt for that money.`,
  wonOne: (lot: string) => `You won ${lot}`,
  wonMany: (count: number, sale: string) => `You won ${count} lots at ${sale}`,
  lotNumber: (number: string) => `lot ${number}`,
  wonInSale: (sale: string) => `Congratulations! At ${sale}, you won:`,
  congratulations: (section: string) => `Congratulations! The section “${section}” has closed, and you won:`,
  charges: 'Charges and tax',
  openSale: 'Open the sale',
}

const spanish: typeof english = {
  standard: {
    reminder: {
      subject: 'Recordatorio de tu cuenta de {sale}',
      text: 'Gracias por participar en {sale}. Según nuestros datos, quedan {amount} por pagar.\n\nSi acabas de pagar, ignora este recordatorio.',
    },
    buyers: {
      subject: 'Gracias por formar parte de {sale}',
      text: 'Gracias por tu apoyo en {sale}. Nos alegra que hayas participado y esperamos verte la próxima vez.',
    },
    donors: {
      subject: 'Gracias por tu donación a {sale}',
      text: 'Gracias por tu generosa donación a {sale}. El evento no habría sido posible sin donantes como tú.',
    },
  },
  names: { reminder: 'Recordatorio', buyers: 'Gracias', donors: 'Gracias' },
  greeting: (name) => `Hola, ${name}:`,
  corrected: (subject) => `${subject} (corrección)`,
  voided: (subject) => `${subject} (anulado)`,
  correctedLetter: 'Carta corregida',
  replacesLetter: 'Se han corregido los importes, así que esta carta sustituye a la anterior.',
  sampleName: 'Álex Ejemplo',
  nextInvoice: 'Aún sin facturar',
  raised: (title, amount) => `${title} (recaudó ${amount})`,
  receipt: (sale) => `Tu recibo de ${sale}`,
  updatedReceipt: (sale) => `Tu recibo actualizado de ${sale}`,
  received: (amount) => `Gracias. Hemos recibido tu pago de ${amount}. Adjuntamos tu recibo.`,
  receivedFromPartner: (amount, name = 'alguien que compartía tu paleta') =>
    `Hemos recibido de ${name} un pago de ${amount} para tu cuenta. Adjuntamos el recibo.`,
  ownMoney: {
    share: 'Recibido de ti',
    changed:
      'Hay un cambio que afecta a dinero que pagaste. No compartes esta cuenta y no debes nada de ella.',
    refundedToCard: (amount = 'dinero') => `Hemos reembolsado ${amount} a tu tarjeta.`,
    returned: 'Devuelto o trasladado a otra venta',
    inCredit: 'Se ha pagado más de lo que ahora pide esta cuenta. Consulta el reembolso con la organización.',
    open: 'Abrir tu recibo',
  },
  updated:
    'Un reembolso ha cambiado tu recibo. El adjunto sustituye a cualquier recibo anterior de esta factura.',
  refundFailed:
    'No se pudo abonar un reembolso en la tarjeta, así que aún tenemos ese dinero. El recibo adjunto sustituye a cualquier recibo anterior de esta factura.',
  usedDeposit: (amount) => `Hemos aplicado a tu cuenta ${amount} de tu depósito. Adjuntamos tu recibo.`,
  usedCredit: (amount) => `Hemos aplicado a tu cuenta ${amount} que te debíamos. Adjuntamos tu recibo.`,
  disputed:
    'El resultado de una disputa de tarjeta ha cambiado tu recibo. El adjunto sustituye a cualquier recibo anterior de esta factura.',
  invoiceAndReceipt: (number, sale) => `Factura ${number} y tu recibo: ${sale}`,
  paidFromCredit: (numbers) =>
    `Lo que pagaste en ${numbers} cubre esta factura. El recibo adjunto sustituye a cualquier recibo anterior de ese dinero.`,
  wonOne: (lot) => `Has ganado ${lot}`,
  wonMany: (count, sale) => `Has ganado ${count} lotes en ${sale}`,
  lotNumber: (number) => `el lote ${number}`,
  wonInSale: (sale) => `¡Enhorabuena! En ${sale} has ganado:`,
  congratulations: (section) => `¡Enhorabuena! La sección «${section}» ha cerrado y has ganado:`,
  charges: 'Cargos e impuestos',
  openSale: 'Abrir la venta',
}

export const letterWords = { en: english, es: spanish }
